/* json.h - accessors for Jansson values that tolerate missing members. */
#ifndef WEB_JSON_H
#define WEB_JSON_H

#include <jansson.h>
#include <stdbool.h>

#include "lib/error.h"

/* These read a member of an object, which may be NULL. A missing or mistyped member gives "", 0 or false. */
const char *js_text(const json_t *object, const char *key);
long long js_number(const json_t *object, const char *key);
bool js_flag(const json_t *object, const char *key);
bool js_is(const json_t *object, const char *key, const char *text);

/* Returns the first object in the array whose member `key' equals text, or NULL. */
json_t *js_find(const json_t *array, const char *key, const char *text);
/* Whether an array has this text. */
bool js_has(const json_t *array, const char *text);

/* Creates a string from any bytes. If they are not valid UTF-8, non-ASCII bytes become '?'. */
json_t *js_string(const char *text);
/* Converts an error to the format of `holdfast --json', and frees it. */
json_t *js_error(struct hf_error *error);

/* `break' does not leave this loop. */
#define JS_EACH(item, array)                                                                                 \
    for (size_t at_##item = 0; at_##item < json_array_size(array); at_##item++)                              \
        for (json_t * (item) = json_array_get((array), at_##item); (item) != NULL; (item) = NULL)

#endif
