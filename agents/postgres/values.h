/* values.h - refuses a setting's new value if the server, its standbys or its clients could not work with it.
 */
#ifndef HF_AGENTS_POSTGRES_VALUES_H
#define HF_AGENTS_POSTGRES_VALUES_H

#include "agents/postgres/settings.h"

struct hf_error *values_check(const struct instance *pg, const struct setting *setting) HF_MUST_CHECK;
/* Checks the whole configuration as it would be after these changes, of which there may be none. */
struct hf_error *values_check_start(const struct instance *pg, const struct setting *settings,
                                    size_t count) HF_MUST_CHECK;
/* Returns a file that the running server would need at its next start and cannot read, or NULL. */
const char *values_find_unreadable_file(struct sql *sql);
/* Checks the value that applies once the setting is removed from postgresql.auto.conf. */
struct hf_error *values_check_default(const struct instance *pg, const char *name) HF_MUST_CHECK;
struct hf_error *values_check_client_rules(const struct instance *pg) HF_MUST_CHECK;
/* Looks in the configuration files for the common mistakes that make a start fail. */
struct hf_error *values_check_files(const struct instance *pg) HF_MUST_CHECK;

#endif
