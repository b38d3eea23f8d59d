/* run.c - see run.h. */
#include "web/broker/run.h"

#include <errno.h>
#include <ftw.h>
#include <string.h>

#include "lib/process/program.h"
#include "lib/control.h"
#include "lib/durable.h"
#include "lib/xml.h"
#include "web/core/outlook.h"

enum {
    REQUEST_MS = 12000,  /* longer than the timeout for the nodes' answers */
    COMMAND_MS = 300000, /* long enough for a move and its rollback */
    OUTPUT_MOST = 64 * 1024 * 1024,
};

xmlDoc *run_request(const char *request)
{
    HF_CLEANUP(hf_control_closep) struct hf_control *control = NULL;
    struct hf_error *error = hf_control_connect(&control);
    xmlDoc *reply = NULL;

    hf_error_free(error != NULL ? error : hf_control_call(control, request, REQUEST_MS, &reply));
    return reply;
}

const xmlNode *run_cib_in(const xmlDoc *reply)
{
    return reply == NULL ? NULL : hf_xml_child(xmlDocGetRootElement(reply), "cib");
}

json_t *run_failure(struct hf_error *error)
{
    int code = (int)hf_error_kind(error);

    return json_pack("{si so}", "code", code, "answer", js_error(error));
}

json_t *run_success(json_t *answer)
{
    return json_pack("{si so}", "code", HF_OK, "answer", answer);
}

/* file is a CIB to use instead of the live cluster, or NULL. */
static json_t *run_holdfast(const json_t *words, const char *file, bool text)
{
    HF_CLEANUP(hf_freep) char *cib = hf_asprintf("CIB_file=%s", file != NULL ? file : "");
    char *environment[] = {(char *)"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", cib,
                           NULL};
    char *argv[WEB_WORDS_MOST + 3] = {(char *)"holdfast", (char *)"--json"};
    const struct hf_child_spec spec = {
        .path = HF_BINDIR "/holdfast", .argv = argv, .environment = environment};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error;
    json_t *answer;

    for (size_t i = 0; i < json_array_size(words) && i < WEB_WORDS_MOST; i++)
        argv[(text ? 1 : 2) + i] = (char *)json_string_value(json_array_get(words, i));
    error = program_run(&spec, COMMAND_MS, OUTPUT_MOST, &result);
    if (error != NULL)
        return run_failure(error);
    answer = text ? js_string(hf_buf_text(&result.output)) : json_loads(hf_buf_text(&result.output), 0, NULL);
    if (answer == NULL && result.code != HF_OK)
        return run_failure(
            hf_error_new(result.code <= HF_CONFLICT ? (enum hf_error_kind)result.code : HF_FAILED, "%s",
                         hf_buf_text(&result.errors)));
    return json_pack("{si so}", "code", result.code, "answer", answer != NULL ? answer : json_object());
}

json_t *run_command(const struct web_command *command, const json_t *words)
{
    return run_holdfast(words, NULL, (command->flags & WEB_TEXT) != 0);
}

/* --- previews --- */

/* Returns the operations that a user would notice. */
static json_t *run_steps(const json_t *simulated)
{
    json_t *steps = json_array();

    JS_EACH (decision, json_object_get(simulated, "decisions"))
        JS_EACH (action, json_object_get(decision, "actions"))
            if (!js_is(action, "kind", "pseudo") && !js_is(action, "task", "monitor") &&
                !js_is(action, "task", "cancel") && !js_is(action, "task", "notify"))
                json_array_append_new(steps, json_pack("{ss ss ss}", "task", js_text(action, "task"),
                                                       "resource", js_text(action, "resource"), "node",
                                                       js_text(action, "node")));
    return steps;
}

static json_t *run_foresight(const json_t *words, const char *effect, json_t *outlook,
                             const json_t *simulated)
{
    HF_CLEANUP(hf_freep) char *line = web_command_line(words);

    return run_success(json_pack("{ss ss so so}", "command", line, "effect", effect, "outlook", outlook,
                                 "steps", run_steps(simulated)));
}

/* Runs the command on the CIB copy in file, and simulates the result. */
static json_t *run_on_copy(const struct web_command *command, const json_t *words, const char *file)
{
    json_auto_t *ask_status = json_pack("[s]", "status");
    json_auto_t *ask_simulate = json_pack("[ssss]", "simulate", "-S", "-x", file);
    json_auto_t *status = run_holdfast(ask_status, NULL, false);
    json_auto_t *done = run_holdfast(words, file, false);
    json_auto_t *simulated =
        js_number(done, "code") == HF_OK ? run_holdfast(ask_simulate, NULL, false) : json_incref(done);
    const json_t *answer = json_object_get(simulated, "answer");

    return run_foresight(words, command->effect, outlook_compare(json_object_get(status, "answer"), answer),
                         answer);
}

static int run_remove(const char *path, const struct stat *status, int type, struct FTW *place)
{
    return remove(path);
}

json_t *run_preview(const struct web_command *command, const json_t *words)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    HF_CLEANUP(hf_freep) char *file = NULL, *text = NULL;
    char directory[] = "/tmp/holdfast-web.XXXXXX";
    json_t *preview;
    int number;

    if ((command->flags & WEB_SIMULATE) != 0)
        reply = run_request(RUN_CIB);
    if (run_cib_in(reply) == NULL)
        return run_foresight(words, command->effect, json_array(), NULL);
    if (mkdtemp(directory) == NULL)
        return run_failure(hf_error_errno(errno, "cannot create a directory in /tmp"));
    file = hf_asprintf("%s/cib.xml", directory);
    text = hf_xml_text(run_cib_in(reply), false);
    number = hf_replace_file(file, text, strlen(text), 0600, (gid_t)-1);
    preview = number == 0 ? run_on_copy(command, words, file)
                          : run_failure(hf_error_errno(number, "cannot write %s", file));
    nftw(directory, run_remove, 1, FTW_DEPTH | FTW_PHYS);
    return preview;
}

json_t *run_what_if(const json_t *status, const char *node)
{
    const struct web_command *command = web_command_find("simulate");
    json_auto_t *parameters = json_pack("{ss}", "node-fail", node);
    json_auto_t *words = NULL;
    json_auto_t *simulated = NULL;
    struct hf_error *error;
    const json_t *answer;

    if (js_find(json_object_get(status, "nodes"), "name", node) == NULL)
        return run_failure(hf_error_new(HF_REFUSED, "node '%s' does not exist", node));
    error = web_command_words(command, parameters, &words);
    if (error != NULL)
        return run_failure(error);
    simulated = run_command(command, words);
    answer = json_object_get(simulated, "answer");
    return run_foresight(words, "", outlook_of_death(status, answer, node), answer);
}
