/* tools_unit.c - see tools_unit.h.
 *
 * The name is an alias of holdfast-pacemaker.service. The alias is at the path that Pacemaker's package uses,
 * so installing that package replaces it, and holdfastd can never start the real Pacemaker. It is not an
 * alias of holdfastd.service, because a running unit that gains an alias can be reported as inactive. */
#include "cli/commands/tools_unit.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/process/program.h"

#define UNIT "holdfast-pacemaker.service"
#define UNITS "/usr/lib/systemd/system"
#define ALIAS UNITS "/pacemaker.service"
#define DROP_INS UNITS "/holdfastd.service.d"
#define DROP_IN DROP_INS "/pacemaker.conf"

enum { SYSTEMCTL_MS = 90000 };

static bool has_alias(void)
{
    char target[sizeof(UNIT) + 1] = "";

    return readlink(ALIAS, target, sizeof(UNIT)) > 0 && strcmp(target, UNIT) == 0;
}

/* Does nothing unless systemd runs. No other unit is started or stopped. */
static struct hf_error *systemctl(const char *verb, const char *unit)
{
    const char *argv[] = {"systemctl", "--job-mode=ignore-dependencies", verb, unit, NULL};

    return access("/run/systemd/system", F_OK) != 0
               ? NULL
               : program_call((char *const *)argv, NULL, SYSTEMCTL_MS, NULL);
}

static struct hf_error *write_files(void)
{
    FILE *file;

    if (!has_alias() && symlink(UNIT, ALIAS) != 0)
        return hf_error_errno(errno, "cannot create %s", ALIAS);
    mkdir(DROP_INS, 0755);
    file = fopen(DROP_IN, "we");
    if (file != NULL)
        fputs("# Created by 'holdfast tools on'.\n[Unit]\nWants=" UNIT "\nPartOf=" UNIT "\n", file);
    return file != NULL && fclose(file) == 0 ? NULL : hf_error_errno(errno, "cannot write %s", DROP_IN);
}

struct hf_error *tools_unit_install(struct hf_writer *writer)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *inactive = NULL;
    const char *other = "/etc/systemd/system/pacemaker.service";
    struct hf_error *error;

    if (access(UNITS, F_OK) != 0)
        return NULL;
    if (access(other, F_OK) != 0)
        other = !has_alias() && access(ALIAS, F_OK) == 0 ? ALIAS : NULL;
    if (other != NULL) {
        hf_write_line(writer, "Not replaced: %s. crmsh 5 will report the cluster as stopped.", other);
        return NULL;
    }
    error = write_files();
    if (error == NULL)
        error = systemctl("daemon-reload", NULL);
    inactive = systemctl("is-active", "holdfastd.service");
    if (error == NULL && inactive == NULL)
        error = systemctl("start", UNIT);
    if (error == NULL)
        hf_write_line(writer, "pacemaker.service now starts and stops together with holdfastd.");
    return error;
}

struct hf_error *tools_unit_remove(struct hf_writer *writer)
{
    bool aliased = has_alias();
    struct hf_error *error;

    if (!aliased && access(DROP_IN, F_OK) != 0)
        return NULL;
    if (unlink(DROP_IN) != 0 && errno != ENOENT)
        return hf_error_errno(errno, "cannot remove %s", DROP_IN);
    rmdir(DROP_INS);
    if (aliased && unlink(ALIAS) != 0)
        return hf_error_errno(errno, "cannot remove %s", ALIAS);
    error = systemctl("daemon-reload", NULL);
    if (error == NULL)
        error = systemctl("stop", UNIT);
    if (error == NULL && aliased)
        hf_write_line(writer, "Removed pacemaker.service.");
    return error;
}
