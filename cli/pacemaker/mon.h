/* mon.h - the interface between crm_mon's option handling (mon.c) and its output (mon_print.c). */
#ifndef HF_CLI_PACEMAKER_MON_H
#define HF_CLI_PACEMAKER_MON_H

#include "cli/pacemaker/compat.h"

enum mon_format { MON_TEXT, MON_XML, MON_OLD_XML, MON_HTML, MON_LINE };

/* Parts of the output, as --include and --exclude name them. */
enum mon_section {
    MON_STACK = 1 << 0,
    MON_DC = 1 << 1,
    MON_TIMES = 1 << 2,
    MON_COUNTS = 1 << 3,
    MON_OPTIONS = 1 << 4,
    MON_SUMMARY = MON_STACK | MON_DC | MON_TIMES | MON_COUNTS | MON_OPTIONS,
    MON_NODES = 1 << 5,
    MON_RESOURCES = 1 << 6,
    MON_ATTRIBUTES = 1 << 7,
    MON_FAILCOUNTS = 1 << 8,
    MON_OPERATIONS = 1 << 9,
    MON_TICKETS = 1 << 10,
    MON_BANS = 1 << 11,
    MON_FAILURES = 1 << 12,
    MON_FENCING = 1 << 13,
    MON_ALL = (1 << 14) - 1,
    MON_USUAL = (MON_SUMMARY & ~MON_OPTIONS) | MON_NODES | MON_RESOURCES | MON_FAILURES,
};

struct mon_view {
    enum mon_format format;
    unsigned sections;
    bool inactive, by_node, detail;
    const char *ban_prefix; /* only constraints whose ids begin like this; NULL: all */
    const char *title;      /* of an HTML page */
    const char *request;    /* the command line */
    int refresh_s;          /* reload interval of an HTML page; 0: none */
};

/* Prints the cluster's state.  *code is the exit code for --simple-status, and otherwise COMPAT_OK. */
struct hf_error *mon_print(struct compat *compat, const struct mon_view *view, struct hf_buf *out,
                           int *code) HF_MUST_CHECK;

#endif
