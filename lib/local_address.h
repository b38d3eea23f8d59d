/* local_address.h - whether an IP address belongs to this machine. */
#ifndef HF_LOCAL_ADDRESS_H
#define HF_LOCAL_ADDRESS_H

#include <stdbool.h>

/* The address must be spelled as `ip address' shows it.  Host names are not resolved. */
bool hf_is_local_address(const char *address);

#endif
