/* vip_parameters.h - the table of the parameters of ocf:holdfast:VIP.
 *
 * vip_options.c takes the syntax and the defaults from the table, and its test tries each row's examples.
 * After a change, run `make vip-parameters' to regenerate the manual; `make check'
 * fails until then.  The names follow IPaddr2 and keepalived. */
#ifndef HF_PROTO_GUARD_VIP_PARAMETERS_H
#define HF_PROTO_GUARD_VIP_PARAMETERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* How a value is parsed.  The table row fully describes the first three.  The others have their own
 * parsers. */
enum vip_syntax {
    VIP_SYNTAX_NUMBER, /* least to most, into the uint8_t at offset */
    VIP_SYNTAX_TIME,   /* as milliseconds, into the uint32_t at offset */
    VIP_SYNTAX_FLAG,   /* a boolean, into the bit `flag' of vip_config.flags */
    VIP_SYNTAX_ADDRESSES,
    VIP_SYNTAX_NETMASK,
    VIP_SYNTAX_INTERFACE,
    VIP_SYNTAX_INTERVAL,
    VIP_SYNTAX_LOCK,
    VIP_SYNTAX_ANNOUNCE,
    VIP_SYNTAX_PORT,
    VIP_SYNTAX_GROUP,
    VIP_SYNTAX_PEERS,
    VIP_SYNTAX_SOURCES,
    VIP_SYNTAX_PASSWORD,
    VIP_SYNTAX_CHECKSUM,
    VIP_SYNTAX_TRACKED_INTERFACES,
    VIP_SYNTAX_TRACKED_SCRIPTS,
    VIP_SYNTAX_TRACKED_CHECKS,
    VIP_SYNTAX_TRACKED_ATTRIBUTES,
    VIP_SYNTAX_ROUTES,
    VIP_SYNTAX_RULES,
    VIP_SYNTAX_PREPARE_STEP,
    VIP_SYNTAX_ANNOUNCE_STEP,
    VIP_SYNTAX_HOOK,       /* for holdfast-hookd, not for the guard */
    VIP_SYNTAX_AGENT_FLAG, /* a boolean for the agent, not for the guard */
};

struct vip_parameter {
    const char *name;
    const char *by_default;  /* as a user would write it; NULL: none, or the description tells */
    const char *example;     /* a value other than the default */
    const char *needs;       /* NAME=VALUE without which the example is refused; or NULL */
    const char *wrong;       /* a value that is refused */
    const char *summary;     /* one line */
    const char *description; /* NULL: the summary is enough */
    size_t offset;           /* in struct vip_config */
    enum vip_syntax syntax;
    uint8_t least, most, flag;
    bool identifies; /* no two VIPs have the same value */
    bool restarts;   /* a change restarts the VIP, because it changes the lock */
    bool hosts;      /* the command line accepts host names for addresses */
};

extern const struct vip_parameter vip_parameters[];
extern const size_t vip_parameter_count;

/* The parameter whose name is these length bytes, or NULL. */
const struct vip_parameter *vip_parameter_named(const char *name, size_t length);
/* Its type in OCF meta-data. */
const char *vip_parameter_type(const struct vip_parameter *parameter);

#endif
