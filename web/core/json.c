/* json.c - see json.h. */
#include "web/core/json.h"

#include <string.h>

#include "lib/utf8.h"

const char *js_text(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));

    return text != NULL ? text : "";
}

long long js_number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

bool js_flag(const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);

    return json_is_true(value);
}

bool js_is(const json_t *object, const char *key, const char *text)
{
    return strcmp(js_text(object, key), text) == 0;
}

json_t *js_find(const json_t *array, const char *key, const char *text)
{
    JS_EACH (item, array)
        if (js_is(item, key, text))
            return item;
    return NULL;
}

bool js_has(const json_t *array, const char *text)
{
    JS_EACH (item, array)
        if (json_is_string(item) && strcmp(json_string_value(item), text) == 0)
            return true;
    return false;
}

json_t *js_string(const char *text)
{
    json_t *string = json_string(text);
    HF_CLEANUP(hf_freep) char *plain = NULL;

    if (string != NULL)
        return string;
    plain = hf_utf8_clean(hf_strdup(text), HF_CHARS_ANY);
    return json_string(plain);
}

json_t *js_error(struct hf_error *error)
{
    json_t *object = json_pack("{ss so}", "status", hf_error_kind_name(hf_error_kind(error)), "message",
                               js_string(hf_error_text(error)));

    hf_error_free(error);
    return object;
}
