/* vip_parameters.h - the parameters of ocf:holdfast:VIP, in one table.
 *
 * vip_options.c reads values and takes defaults by it, and its test tries each row's examples.
 * `make vip-parameters' writes the agent's meta-data and the manual from it; `make check' fails until then.
 * The names are those that users of IPaddr2 and keepalived know. */
#ifndef GUARD_VIP_PARAMETERS_H
#define GUARD_VIP_PARAMETERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* How a value is read.  For the first three the row says all; each of the others has a reader of its own. */
enum vip_syntax {
    VIP_SYNTAX_NUMBER, /* least to most, into the uint8_t at offset */
    VIP_SYNTAX_TIME,   /* as milliseconds, into the uint32_t at offset */
    VIP_SYNTAX_FLAG,   /* a boolean, as flag of the flags */
    VIP_SYNTAX_ADDRESSES,
    VIP_SYNTAX_NETMASK,
    VIP_SYNTAX_INTERFACE,
    VIP_SYNTAX_INTERVAL,
    VIP_SYNTAX_LOCK,
    VIP_SYNTAX_GROUP,
    VIP_SYNTAX_PEERS,
    VIP_SYNTAX_SOURCES,
    VIP_SYNTAX_PASSWORD,
    VIP_SYNTAX_CHECKSUM,
    VIP_SYNTAX_TRACKED_INTERFACES,
    VIP_SYNTAX_TRACKED_SCRIPTS,
    VIP_SYNTAX_TRACKED_ATTRIBUTES,
    VIP_SYNTAX_ROUTES,
    VIP_SYNTAX_RULES,
    VIP_SYNTAX_HOOK, /* for holdfast-hookd, not for the guard */
};

struct vip_parameter {
    const char *name;
    const char *by_default;  /* as a user would write it; NULL: none, or the description tells */
    const char *example;     /* a value other than the default */
    const char *needs;       /* NAME=VALUE without which the example is refused; or NULL */
    const char *wrong;       /* a value that is refused */
    const char *summary;     /* one line */
    const char *description; /* NULL: the summary says all */
    size_t offset;           /* in struct vip_config */
    enum vip_syntax syntax;
    uint8_t least, most, flag;
    bool identifies; /* no two VIPs have the same value */
    bool restarts;   /* a change restarts the VIP, because its lock would be another */
    bool hosts;      /* the command line takes hosts' names for its addresses */
};

extern const struct vip_parameter vip_parameters[];
extern const size_t vip_parameter_count;

/* The parameter whose name is these length bytes, or NULL. */
const struct vip_parameter *vip_parameter_named(const char *name, size_t length);

#endif
