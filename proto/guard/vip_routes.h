/* vip_routes.h - parses the parameters virtual_routes and virtual_rules, whose syntax is that of ip(8). */
#ifndef HF_PROTO_GUARD_VIP_ROUTES_H
#define HF_PROTO_GUARD_VIP_ROUTES_H

#include "proto/guard/vip.h"

/* Both append the entries of a parameter to the VIP and overwrite its value.  An error is HF_REFUSED and
 * begins with the parameter's name. */
struct hf_error *vip_routes_parse(const char *name, char *value, struct vip_config *vip) HF_MUST_CHECK;
struct hf_error *vip_rules_parse(const char *name, char *value, struct vip_config *vip) HF_MUST_CHECK;

#endif
