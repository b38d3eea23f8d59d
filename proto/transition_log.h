/* transition_log.h - the log lines about a transition, as formats for both printf() and scanf().
 *
 * The coordinator writes them, and `holdfast history' finds them in the system log, which also has the lines
 * of released versions. They must therefore never change. */
#ifndef HF_PROTO_TRANSITION_LOG_H
#define HF_PROTO_TRANSITION_LOG_H

/* Begins every line. The argument is the transition's number. */
#define TRANSITION_LOG_PREFIX "transition %d: "
/* Follows the prefix in the transition's last line. */
#define TRANSITION_LOG_END "%d of %d actions done"

#endif
