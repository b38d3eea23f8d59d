/* facts.h - collects facts about this machine, in the line format of judge.h. */
#ifndef HF_CLI_CHECK_FACTS_H
#define HF_CLI_CHECK_FACTS_H

#include <libxml/tree.h>

#include "lib/buf.h"

/* Runs other programs, so it takes a second or two. cib is NULL if it is unavailable. said, if not NULL, is
 * called after each batch of facts and may empty the buffer. */
void check_facts(const xmlDoc *cib, struct hf_buf *facts, void (*said)(struct hf_buf *facts));

/* Appends one line: the keyword and its fields, separated by tabs. No field contains a tab. */
void check_fact(struct hf_buf *facts, const char *word, const char *const *fields, size_t count);
#define CHECK_FACT(facts, word, ...)                                                                         \
    check_fact((facts), (word), (const char *const[]){__VA_ARGS__},                                          \
               HF_ARRAY_LENGTH(((const char *const[]){__VA_ARGS__})))
/* Appends the digest and modification time of a file that must be equal on all nodes. resource is the
 * resource that needs the file, or "". */
void check_fact_file(struct hf_buf *facts, const char *path, const char *resource);

/* facts_services.c: what the resources of cib need here. */
void check_facts_services(const xmlDoc *cib, struct hf_buf *facts);
/* facts_network.c: corosync.conf, its links, and what the firewall does to them. */
void check_facts_network(const xmlDoc *cib, struct hf_buf *facts);

#endif
