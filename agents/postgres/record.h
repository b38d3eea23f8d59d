/* record.h - what this node remembers about its copy of the database.
 *
 * The record survives a reboot.  It is outside the data directory, so that a restore does not replace it.
 * doc/internals/databases.md describes the format. */
#ifndef HF_AGENTS_POSTGRES_RECORD_H
#define HF_AGENTS_POSTGRES_RECORD_H

#include "agents/database/history.h"
#include "agents/database/rules.h"
#include "agents/postgres/instance.h"

struct record {
    enum data_kind kind;   /* DATA_PRIMARY, DATA_STANDBY, DATA_UNFINISHED, or DATA_NONE without a record */
    bool is_old_copying;   /* version 0.3.0 began a copy, and may or may not have written anything */
    uint64_t system;       /* 0 if it is unknown */
    const char *successor; /* the only node that may have a grant from this primary, or NULL */
    const char *files;     /* identifies the files; NULL in a record of version 0.3.0 */
    uint64_t checkpoint;
    struct mark reached;      /* the copy had this record on disk */
    struct mark acknowledged; /* clients may have been told of every commit up to this record */
    bool is_sealed;           /* the server was stopped, and `reached' was its last record */
    const char *text;         /* as it was read */
};

struct record record_parse(const struct instance *pg, const char *text);
struct record record_read(const struct instance *pg);
/* Whether the record was written after the last change of this file. */
bool record_is_newer(const struct instance *pg, const char *path);
/* Writes the record durably. */
struct hf_error *record_write(const struct instance *pg, struct record *record) HF_MUST_CHECK;
/* Writes newer positions, unless another process has changed the record since it was read.  A power cut may
 * undo this. */
void record_update(const struct instance *pg, struct record *record);
/* Takes over the record that these files have under an earlier id of the resource. */
void record_inherit(const struct instance *pg, const char *files);
void record_remove(const struct instance *pg);

#endif
