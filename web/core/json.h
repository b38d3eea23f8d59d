/* json.h - reading Jansson's values without asking at each step whether they are there. */
#ifndef WEB_JSON_H
#define WEB_JSON_H

#include <jansson.h>
#include <stdbool.h>

#include "lib/error.h"

/* Members of an object, which may be NULL; what is missing or of another type is "", 0 and false. */
const char *js_text(const json_t *object, const char *key);
long long js_number(const json_t *object, const char *key);
bool js_flag(const json_t *object, const char *key);
bool js_is(const json_t *object, const char *key, const char *text);

/* The first object of an array whose member key is this text; NULL. */
json_t *js_find(const json_t *array, const char *key, const char *text);
/* Whether an array has this text. */
bool js_has(const json_t *array, const char *text);

/* A string of any bytes: where they are not UTF-8, those beyond ASCII become '?'. */
json_t *js_string(const char *text);
/* An error as `holdfast --json' prints one; takes it. */
json_t *js_error(struct hf_error *error);

/* `break' does not leave it. */
#define JS_EACH(item, array)                                                                                 \
    for (size_t at_##item = 0; at_##item < json_array_size(array); at_##item++)                              \
        for (json_t * (item) = json_array_get((array), at_##item); (item) != NULL; (item) = NULL)

#endif
