/* rule.c - crm_rule, which tells whether a rule with a date has expired; see compat.h. */
#include <string.h>
#include <time.h>

#include "cli/pacemaker/arguments.h"
#include "cli/pacemaker/compat.h"
#include "daemon/sched/dates.h"
#include "lib/print.h"
#include "lib/zone.h"

enum { INPUT_LIMIT = 256 << 20 };

struct rule_request {
    bool check;
    const char *date, *text;
    const char **ids;
    size_t count;
};

/* Counts the descendants with this name, and with this id unless it is NULL. *found is the last one. */
static int count_below(const xmlNode *parent, const char *name, const char *id, const xmlNode **found)
{
    int count = 0;

    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, name) && (id == NULL || strcmp(hf_xml_get_or(child, "id", ""), id) == 0)) {
            *found = child;
            count++;
        }
        count += count_below(child, name, id, found);
    }
    return count;
}

static int check_rule(const struct compat *compat, const xmlNode *cib, const char *id, int64_t when)
{
    static const struct {
        int code;
        const char *text;
    } verdicts[] = {
        [SCHED_DATE_FUTURE] = {COMPAT_NOT_YET, "has not yet taken effect"},
        [SCHED_DATE_CURRENT] = {COMPAT_OK, "is still in effect"},
        [SCHED_DATE_PAST] = {COMPAT_EXPIRED, "is expired"},
    };
    const xmlNode *rule = NULL, *expression = NULL, *spec;
    enum sched_date state;

    if (count_below(cib, "rule", id, &rule) == 0)
        return compat_fail(compat, COMPAT_NO_SUCH, "there is no rule '%s'", id);
    if (count_below(rule, "date_expression", NULL, &expression) != 1)
        return compat_fail(compat, COMPAT_UNIMPLEMENTED, "rule '%s' must have exactly one date expression",
                           id);
    spec = hf_xml_child(expression, "date_spec");
    if (spec != NULL && hf_xml_get(spec, "years") == NULL)
        return compat_fail(compat, COMPAT_UNIMPLEMENTED,
                           "rule '%s' recurs, because its date_spec has no years", id);
    state = sched_date_state(expression, when, hf_utc_offset(when));
    if (compat->result == NULL)
        hf_print_data("Rule %s %s\n", id,
                      spec != NULL && state == SCHED_DATE_CURRENT ? "satisfies conditions"
                                                                  : verdicts[state].text);
    return verdicts[state].code;
}

/* Returns the code of the last rule that is not in effect. */
static int check_rules(const struct compat *compat, const xmlNode *cib, const struct rule_request *request,
                       int64_t when)
{
    int last = COMPAT_OK;

    for (size_t i = 0; i < request->count; i++) {
        int code = check_rule(compat, cib, request->ids[i], when);

        if (compat->result != NULL) {
            xmlNode *check = hf_xml_add(compat->result, "rule-check");

            hf_xml_set(check, "rule-id", request->ids[i]);
            hf_xml_setf(check, "rc", "%d", code);
        }
        if (code != COMPAT_OK)
            last = code;
    }
    return last;
}

static int check_text(const struct compat *compat, const struct rule_request *request, int64_t when)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (strcmp(request->text, "-") == 0)
        error = hf_xml_parse_file("/dev/stdin", INPUT_LIMIT, &cib);
    else
        error = hf_xml_parse(request->text, strlen(request->text), "--xml-text", &cib);
    if (error != NULL)
        return compat_fail(compat, COMPAT_BAD_DATA, "%s", hf_error_text(error));
    return check_rules(compat, xmlDocGetRootElement(cib), request, when);
}

static int take_option(struct compat *compat, void *context, int option)
{
    struct rule_request *request = context;

    if (option == 'c')
        request->check = true;
    else if (option == 'd')
        request->date = optarg;
    else if (option == 'X')
        request->text = optarg;
    else
        request->ids[request->count++] = optarg;
    return COMPAT_OK;
}

int compat_run_rule(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"check", no_argument, NULL, 'c'},
        {"date", required_argument, NULL, 'd'},
        {"rule", required_argument, NULL, 'r'},
        {"xml-text", required_argument, NULL, 'X'},
        {NULL, 0, NULL, 0},
    };
    const struct arguments arguments = {argc, argv, "cd:r:X:", known, take_option};
    HF_CLEANUP(hf_freep) const char **ids = hf_calloc((size_t)argc, sizeof(*ids));
    struct rule_request request = {.ids = ids};
    int64_t when = time(NULL);
    struct hf_error *error;
    xmlNode *cib;
    int code;

    if (!arguments_read(compat, &arguments, &request, &code))
        return code;
    if (!request.check || request.count == 0)
        return compat_fail(compat, COMPAT_USAGE, "--check and --rule are required");
    if (request.date != NULL && !sched_date_parse(request.date, when, hf_utc_offset(when), &when))
        return compat_fail(compat, COMPAT_BAD_DATA,
                           "invalid date '%s'\nhint: use the form 2030-01-31 12:00:00", request.date);
    if (request.text != NULL)
        return check_text(compat, &request, when);
    error = compat_cib(compat, &cib);
    return error != NULL ? compat_fail_error(compat, error) : check_rules(compat, cib, &request, when);
}
