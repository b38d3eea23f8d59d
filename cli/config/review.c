/* review.c - see review.h. */
#include "cli/config/review.h"

#include <stdio.h>
#include <string.h>

#include "daemon/cib/query.h"
#include "proto/checkd/words.h"
#include "cli/crm/acl_rules.h"
#include "cli/crm/edit.h"
#include "proto/runner/protocol.h"
#include "lib/balancer.h"
#include "lib/xml.h"

enum { CALL_OVERHEAD = 1024 /* bytes of an agent call besides the resource's parameters */ };

typedef struct hf_error *reviewer(const xmlNode *before, const xmlNode *primitive);

/* cli/config/balancers.c is not used here, because it would link every command into programs that only need a
 * session. */
static bool is_ipvs(const xmlNode *primitive)
{
    return strcmp(hf_xml_get_or(primitive, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(primitive, "type", ""), "IPVS") == 0;
}

static const char *parameter(const xmlNode *primitive, const char *name)
{
    const char *value = cib_parameter(primitive, name);

    return value == NULL ? "" : value;
}

static struct hf_error *each_primitive(const xmlNode *before, const xmlNode *element, reviewer *review)
{
    struct hf_error *error = NULL;

    HF_XML_EACH_ANY (child, element)
        if (error == NULL)
            error =
                hf_xml_is(child, "primitive") ? review(before, child) : each_primitive(before, child, review);
    return error;
}

static const xmlNode *find_primitive(const xmlNode *element, const char *id)
{
    HF_XML_EACH_ANY (child, element) {
        const xmlNode *found = hf_xml_is(child, "primitive") ? child : find_primitive(child, id);

        if (found != NULL && strcmp(hf_xml_get_or(found, "id", ""), id) == 0)
            return found;
    }
    return NULL;
}

/* The same resource before the change, or NULL. */
static const xmlNode *earlier(const xmlNode *before, const xmlNode *primitive)
{
    return find_primitive(hf_xml_child(before, "resources"), hf_xml_get_or(primitive, "id", ""));
}

/* --- size --- */

/* Sets with rules are alternatives, so the largest one counts. */
static size_t size_of(const xmlNode *primitive)
{
    size_t largest = 0;

    HF_XML_EACH (set, primitive, "instance_attributes") {
        size_t size = 0;

        CIB_EACH_IN_SET (pair, set)
            size += strlen(pair.value);
        largest = size > largest ? size : largest;
    }
    return largest;
}

static bool grows_beyond(const xmlNode *before, const xmlNode *primitive, size_t limit)
{
    size_t size = size_of(primitive);

    return size > limit && size > size_of(earlier(before, primitive));
}

static struct hf_error *refuse_size(const xmlNode *before, const xmlNode *primitive)
{
    if (!is_ipvs(primitive) || !grows_beyond(before, primitive, HF_BALANCER_BYTES_MAX))
        return NULL;
    return hf_error_new(HF_REFUSED, "%s: " HF_BALANCER_TOO_LARGE, hf_xml_get_or(primitive, "id", ""),
                        size_of(primitive), HF_BALANCER_BYTES_MAX);
}

struct hf_error *review_refuse(const xmlNode *before, const xmlNode *after)
{
    return each_primitive(before, hf_xml_child(after, "resources"), refuse_size);
}

/* --- warnings --- */

/* The number of `script' checks without the word `dynamic'. */
static int count_scripts(const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep)
    char *text =
        hf_asprintf("%s check %s", parameter(primitive, "real_servers"), parameter(primitive, "check"));
    struct words words = {.text = text};
    bool kind_follows = false;
    int count = 0;

    for (char *word; (word = words_keyword(&words)) != NULL;) {
        word[strcspn(word, ",")] = '\0'; /* a comma separates servers */
        count += kind_follows && strcmp(word, "script") == 0;
        count -= strcmp(word, "dynamic") == 0;
        kind_follows = strcmp(word, "check") == 0 || strcmp(word, "own-check") == 0;
    }
    return count;
}

static bool has_new_script(const xmlNode *before, const xmlNode *primitive)
{
    int count = is_ipvs(primitive) ? count_scripts(primitive) : 0;
    const xmlNode *old = count > 0 ? earlier(before, primitive) : NULL;

    return count > 0 && (old == NULL || count > count_scripts(old) ||
                         strcmp(parameter(old, "check"), parameter(primitive, "check")) != 0);
}

static struct hf_error *warn(const xmlNode *before, const xmlNode *primitive)
{
    const char *id = hf_xml_get_or(primitive, "id", "");

    if (has_new_script(before, primitive))
        fprintf(stderr,
                "holdfast: warning: %s: 'check script' treats most exit statuses from 2 on as \"up\" with a "
                "weight, "
                "so a failing command such as curl leaves the server in use\n"
                "hint: use 'check command', or add 'dynamic' after the script if the weights are intended\n",
                id);
    if (grows_beyond(before, primitive, RUNNER_FRAME_MAX - CALL_OVERHEAD))
        fprintf(stderr,
                "holdfast: warning: %s will not start: its parameters take %zu bytes, and the limit is %d\n",
                id, size_of(primitive), RUNNER_FRAME_MAX - CALL_OVERHEAD);
    return NULL;
}

void review_warn(const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf warnings = {0};

    crm_acl_rules_warn(before, after, &warnings);
    fputs(hf_buf_text(&warnings), stderr);
    hf_error_free(each_primitive(before, hf_xml_child(after, "resources"), warn));
}
