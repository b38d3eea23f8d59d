/* agentlog.h - captures the log messages of one agent run, which cannot be read back from syslog.
 *
 * The file has its own directory.  Once that is removed, a process that the agent left running cannot
 * recreate the file. */
#ifndef HF_RUNNER_AGENTLOG_H
#define HF_RUNNER_AGENTLOG_H

/* Creates the directory and returns the log's path; the agent may never create the file.  Returns NULL on
 * failure, in which case only the agent's exit reason is available. */
char *runner_agentlog_open(void);
/* Returns the beginning of the log, or "".  The caller frees it. */
char *runner_agentlog_read(const char *path) __attribute__((returns_nonnull));
/* The path for a note about this agent, which is removed with the log.  The caller frees it. */
char *runner_agentlog_note(const char *path) __attribute__((returns_nonnull));
/* Removes the log and its directory, and frees path.  NULL is fine. */
void runner_agentlog_close(char *path);

#endif
