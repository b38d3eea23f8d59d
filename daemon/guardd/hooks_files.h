/* hooks_files.h - the files that holdfast-vip and holdfast-hookd share, until the next boot.
 *
 * They are not in HF_RUNDIR, which the guard may write: a process that reads packets from the network must
 * not be able to change what runs as root. */
#ifndef GUARDD_HOOKS_FILES_H
#define GUARDD_HOOKS_FILES_H

#include "proto/guard/hooks_options.h"
#include "proto/guard/step_options.h"

/* A request is one packet of such a byte and a VIP's id.  The answer repeats the byte. */
enum hooks_request {
    HOOKS_CONFIGURE = 'c', /* its file has been written or removed; answered once the guard is followed */
    HOOKS_MONITORED = 'm', /* answered once the guard is followed */
    HOOKS_STOPPED = 's',   /* answered once its hooks have ended */
};

/* Keeps the words that hooks and steps depend on, or removes the file if the VIP has neither. */
struct hf_error *hooks_file_write(const char *id, char *const *words, int count) HF_MUST_CHECK;
bool hooks_file_exists(const char *id);
/* Adds to *set; a missing file has no hooks. */
void hooks_file_read(const char *id, struct hook_set *set);
void hooks_file_read_steps(const char *id, struct step_set *set);

/* The text of hooks_save(). */
struct hf_error *hooks_states_write(const struct hf_buf *text) HF_MUST_CHECK;
void hooks_states_read(struct hf_buf *text);

#endif
