/* keepalive.h - shows systemd that a daemon's main loop is running, so that it restarts a hung daemon.
 *
 * The unit's WatchdogSec= is the limit.  Without that setting, or without systemd, nothing is sent.  No
 * function blocks or allocates memory. */
#ifndef HF_LIB_KEEPALIVE_H
#define HF_LIB_KEEPALIVE_H

#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <qb/qbloop.h>

struct hf_keepalive {
    struct sockaddr_un manager;
    socklen_t manager_length;
    int64_t limit_ms; /* 0: systemd expects no message */
    int64_t extra_ms;
    int messages; /* within the limit; more of them make the time until a restart more predictable */
    int64_t due;  /* CLOCK_BOOTTIME, ns; INT64_MAX if systemd expects no message */
    qb_loop_t *loop;
};

/* Reads the environment.  Until the next message, systemd allows two more minutes, because a daemon's start
 * may wait for DNS or a disk. */
void hf_keepalive_init(struct hf_keepalive *keepalive);

/* Removes systemd's variables from the environment, so that child processes do not take them for their own.
 * Call it before the first thread starts. */
void hf_keepalive_hide(void);

/* Sends the message if keepalive->due has come. */
void hf_keepalive_step(struct hf_keepalive *keepalive, int64_t now);

/* Lets a libqb loop send the messages instead.  keepalive must last as long as the loop runs. */
void hf_keepalive_attach(struct hf_keepalive *keepalive, qb_loop_t *loop);

/* From now on, systemd waits this much longer than the unit says. */
void hf_keepalive_allow(struct hf_keepalive *keepalive, int64_t extra_ms);

#endif
