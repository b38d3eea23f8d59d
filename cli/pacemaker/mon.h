/* mon.h - the interface between crm_mon's option handling (mon.c) and its output (mon_print.c). */
#ifndef HF_CLI_PACEMAKER_MON_H
#define HF_CLI_PACEMAKER_MON_H

#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/lookup.h"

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
    MON_FENCING_FAILED = 1 << 13,
    MON_FENCING_PENDING = 1 << 14,
    MON_FENCING_SUCCEEDED = 1 << 15,
    MON_FENCING = MON_FENCING_FAILED | MON_FENCING_PENDING | MON_FENCING_SUCCEEDED,
    MON_MAINTENANCE = 1 << 16,
    MON_ALL = (1 << 17) - 1,
    MON_USUAL = (MON_SUMMARY & ~MON_OPTIONS) | MON_MAINTENANCE | MON_NODES | MON_RESOURCES | MON_FAILURES |
                MON_FENCING_FAILED | MON_FENCING_PENDING,
};

struct mon_view {
    enum mon_format format;
    unsigned sections;
    bool inactive, by_node, detail, brief, timing;
    const char *node, *resource; /* see struct filter */
    const char *ban_prefix;      /* only constraints whose ids begin like this; NULL: all */
    const char *title;           /* of an HTML page */
    xmlNode *envelope;           /* an empty <pacemaker-result> */
    int refresh_s;               /* reload interval of an HTML page; 0: none */
};

/* Prints the cluster's state.  *code is the exit code for --simple-status, and otherwise COMPAT_OK. */
struct hf_error *mon_print(struct compat *compat, const struct mon_view *view, struct hf_buf *out,
                           int *code) HF_MUST_CHECK;

/* The layout of text and HTML: headings with nested lists. */
struct outline {
    const struct mon_view *view;
    struct hf_buf *out;
    unsigned sections; /* which of the scheduler's sections are being added */
    int open_lists;    /* in HTML */
};

/* Adds a heading if depth is 0, and otherwise a list item. */
void outline_add(struct outline *outline, int depth, const char *format, ...) HF_PRINTF(3, 4);
/* Adds a heading that may follow other content. */
void outline_section(struct outline *outline, const char *title);

/* mon_history.c; history is a <node_history> or a <fence_history>, and may be NULL. */
void mon_restrict_history(xmlNode *history, const struct filter *filter);
void mon_outline_history(struct outline *outline, const xmlNode *history, const xmlNode *cib);
void mon_add_fencing(xmlNode *parent, const struct mon_view *view, const xmlNode *cib);
void mon_outline_fencing(struct outline *outline, const xmlNode *history, unsigned sections,
                         const char *title);

#endif
