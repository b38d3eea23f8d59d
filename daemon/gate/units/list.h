/* list.h - the units that holdfastd has asked this program to watch (proto/systemd/watch.h). */
#ifndef HF_GATE_UNITS_LIST_H
#define HF_GATE_UNITS_LIST_H

#include <stddef.h>

struct listed_unit {
    enum { UNIT_UNGATED, UNIT_GATED, UNIT_UNDECIDED } mode;
    const char *resource, *name;
};

struct unit_list {
    struct listed_unit *at;
    size_t count, capacity;
};

/* Splits the text in place, and borrows from it.  Invalid lines are skipped.  The caller frees `at'. */
struct unit_list unit_list_parse(char *text);

#endif
