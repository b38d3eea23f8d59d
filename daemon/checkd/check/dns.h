/* dns.h - types of DNS records by name. */
#ifndef HF_CHECKD_CHECK_DNS_H
#define HF_CHECKD_CHECK_DNS_H

/* Returns the number of a type such as "A", ignoring case, or -1 if it is unknown. */
int dns_type(const char *name);

#endif
