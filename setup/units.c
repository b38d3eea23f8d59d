/* units.c - see units.h.
 *
 * holdfast-checkd and holdfast-hookd are not listed. The resource agents start them on demand. */
#include "setup/units.h"

#include <stdbool.h>
#include <unistd.h>

#include "lib/process/program.h"
#include "proto/conf/web_conf.h"
#include "setup/machine.h"

enum { UNITS_MAX = 6, STOP_RESOURCES_MS = 31 * 60 * 1000 };

struct unit_list {
    const char *name[UNITS_MAX];
    size_t count;
};

/* The units that take this machine out of service when they stop. */
static struct unit_list main_units(void)
{
    if (machine_is_arbiter())
        return (struct unit_list){{"holdfast-arbiterd"}, 1};
    return (struct unit_list){{"holdfastd", "holdfast-runner", "corosync"}, 3};
}

/* The guard's unit pulls in the node's lock server. */
static struct unit_list all_units(void)
{
    struct unit_list units = main_units();

    if (access(GUARD_CONF, F_OK) == 0)
        units.name[units.count++] = "holdfast-guard";
    if (HF_WITH_WEB && access(WEB_CONFIG, F_OK) == 0)
        units.name[units.count++] = "holdfast-webd";
    if (machine_unit_is_enabled("holdfast-metrics"))
        units.name[units.count++] = "holdfast-metrics";
    return units;
}

static struct hf_error *systemctl(const char *verb, struct unit_list units, struct hf_buf *names)
{
    char *argv[UNITS_MAX + 3] = {(char *)"systemctl", (char *)verb};

    for (size_t i = 0; i < units.count; i++) {
        argv[i + 2] = (char *)units.name[i];
        if (names != NULL)
            hf_buf_printf(names, "%s%s", i > 0 ? ", " : "", units.name[i]);
    }
    return program_call(argv, NULL, STOP_RESOURCES_MS, NULL);
}

/* The resources stop first, while the guard is still there for them. */
static struct hf_error *restart(struct hf_buf *names)
{
    struct hf_error *error = systemctl("stop", main_units(), NULL);

    return error != NULL ? error : systemctl("restart", all_units(), names);
}

/* systemd reports success even if the guard then refuses its configuration. */
static struct hf_error *check_guard_config(void)
{
    HF_CLEANUP(guard_config_free) struct guard_config config = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = machine_guard(&config);

    if (error == NULL)
        error = guard_config_check_name(&config, GUARD_CONF);
    if (error == NULL || access(GUARD_CONF, R_OK) != 0)
        return NULL;
    return hf_error_new(hf_error_kind(error),
                        "%s\n"
                        "hint: no daemon was stopped or started; correct the file, then repeat the command",
                        hf_error_text(error));
}

struct hf_error *units_apply(enum units_action action, struct hf_buf *names)
{
    struct hf_error *error = action == UNITS_START || action == UNITS_RESTART ? check_guard_config() : NULL;

    if (error != NULL)
        return error;
    if (!machine_has_systemd())
        return hf_error_new(HF_FAILED, "this machine does not run systemd\n"
                                       "hint: manage the daemons with your init system; see doc/setup.md");
    switch (action) {
    case UNITS_START:
        return systemctl("start", all_units(), names);
    case UNITS_STOP:
        return systemctl("stop", main_units(), names);
    case UNITS_ENABLE:
        return systemctl("enable", all_units(), names);
    case UNITS_DISABLE:
        return systemctl("disable", main_units(), names);
    case UNITS_RESTART:
        break;
    }
    return restart(names);
}
