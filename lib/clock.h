/* clock.h - reading the system's clocks, and sleeping.  Pure code receives the time as a parameter instead.
 */
#ifndef HF_LIB_CLOCK_H
#define HF_LIB_CLOCK_H

#include <stdint.h>

/* CLOCK_MONOTONIC, for timeouts.  It stands still while the machine is suspended. */
int64_t hf_monotonic_ms(void);

/* CLOCK_BOOTTIME, for leases and other deadlines that must also expire during a suspension. */
int64_t hf_boottime_ms(void);
int64_t hf_boottime_ns(void);

/* CLOCK_REALTIME, the time since 1970.  It can jump, so use it for timestamps only. */
int64_t hf_realtime_ms(void);
int64_t hf_realtime_ns(void);

/* Returns early if a signal handler runs. */
void hf_sleep_ms(int64_t ms);

#endif
