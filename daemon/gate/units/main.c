/* main.c - holdfast-units: keeps units that the cluster did not start inside their gates, and reports them.
 *
 *   watch                 sets up the standing gates and watches the units (proto/systemd/watch.h)
 *   close RESOURCE UNIT   closes a standing gate; systemd runs this before it starts the unit
 *   clear                 removes all standing gates
 *   inspect               says what could make the unit named on standard input unsafe */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/gate/cgroup.h"
#include "daemon/gate/programs.h"
#include "daemon/gate/units/bypass.h"
#include "daemon/gate/units/leftovers.h"
#include "daemon/gate/units/standing.h"
#include "daemon/gate/units/watcher.h"
#include "lib/file.h"
#include "proto/conf/guard_conf.h"
#include "proto/guard/gate_map.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

enum { INPUT_MAX = 16 * 1024 * 1024 };

static int finish(struct hf_error *error)
{
    int code = (int)hf_error_kind(error);

    if (error != NULL)
        fprintf(stderr, "holdfast-units: %s\n", hf_error_text(error));
    hf_error_free(error);
    return code;
}

static bool sync_gates(const struct unit_list *units)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = standing_sync(units);

    if (error != NULL)
        printf(UNITS_PROBLEM "%s\n", hf_error_text(error));
    return error == NULL;
}

/* `systemctl revert' removes a standing gate, and reloads systemd.  A failed attempt to restore it reloads
 * systemd too, so it is not repeated. */
static int watch(char *input)
{
    struct unit_list units = unit_list_parse(input);
    bool is_synced = sync_gates(&units);

    if (units.count > 0)
        watcher_run(&units, is_synced ? sync_gates : NULL);
    free(units.at);
    return HF_OK;
}

/* The guard's own gate may work even if the service gate does not. */
static char *find_gate_obstacle(void)
{
    HF_CLEANUP(guard_config_free) struct guard_config guard = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = cgroup_check();

    guard_config_init(&guard);
    hf_error_free(guard_config_read(GUARD_CONFIG, &guard)); /* the guard reports a broken file */
    if (error == NULL)
        error = programs_check_pins(guard.pins != NULL ? guard.pins : GATE_PINS);
    if (error == NULL)
        error = programs_try();
    return error == NULL ? NULL : hf_strdup(hf_error_text(error));
}

/* Takes ownership of clause, which may be NULL. */
static void print_clause(const char *key, char *clause)
{
    if (clause != NULL)
        printf("%s%s\n", key, clause);
    free(clause);
}

static char *find_activity(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "ActiveState");

    return state != NULL && (strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0)
               ? HF_STEAL(state)
               : NULL;
}

static char *find_load_failure(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *state = systemd_get_text(bus, path, SYSTEMD_UNIT, "LoadState");

    if (state == NULL || strcmp(state, "loaded") == 0)
        return NULL;
    return hf_asprintf("the unit %s is %s", unit,
                       strcmp(state, "not-found") == 0 ? "not installed"
                       : strcmp(state, "masked") == 0  ? "masked"
                                                       : "invalid");
}

static int describe(char *input)
{
    HF_CLEANUP(hf_freep) char *unit = unit_name(strsep(&input, "\n"));
    HF_CLEANUP(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;

    if (!unit_name_is_valid(unit) || systemd_connect(&bus) < 0)
        return HF_OK;
    if (unit_is_service(unit)) {
        print_clause(UNITS_NO_GATE, find_gate_obstacle());
        print_clause(UNITS_BYPASS, bypass_find(bus, unit));
    }
    print_clause(UNITS_UNLOADED, find_load_failure(bus, unit));
    print_clause(UNITS_RUNNING, find_activity(bus, unit));
    print_clause(UNITS_LEFTOVERS, leftovers_find_processes(bus, unit));
    if (unit_is_target(unit))
        print_clause(UNITS_SURVIVORS, leftovers_find_units(bus, unit));
    return HF_OK;
}

static int with_input(int (*run)(char *input))
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    int failure = hf_read_all(STDIN_FILENO, INPUT_MAX, &bytes);
    HF_CLEANUP(hf_freep) char *input = hf_buf_take(&bytes);

    return failure != 0 ? finish(hf_error_errno(failure, "cannot read standard input")) : run(input);
}

int main(int argc, char **argv)
{
    umask(022); /* systemd warns about unit files that only root can read */
    if (argc == 2 && strcmp(argv[1], "watch") == 0)
        return with_input(watch);
    if (argc == 2 && strcmp(argv[1], "inspect") == 0)
        return with_input(describe);
    if (argc == 2 && strcmp(argv[1], "clear") == 0)
        return finish(standing_sync(&(struct unit_list){0}));
    if (argc == 4 && strcmp(argv[1], "close") == 0)
        return finish(standing_close(argv[2], argv[3]));
    fprintf(stderr, "usage: holdfast-units watch | close RESOURCE UNIT | clear | inspect\n");
    return HF_USAGE;
}
