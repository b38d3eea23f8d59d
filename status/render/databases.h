/* databases.h - writes the state of PostgreSQL resources. */
#ifndef HF_STATUS_RENDER_DATABASES_H
#define HF_STATUS_RENDER_DATABASES_H

#include "lib/writer.h"
#include "status/report.h"

/* JSON only: adds the list "databases".  With `only', it has just that database. */
void databases_write_json(struct hf_writer *writer, const struct status_report *report,
                          const struct status_database *only);
/* Text only: the output of `holdfast postgres status' for one database. */
void database_write_text(struct hf_writer *writer, const struct status_report *report,
                         const struct status_database *database);

#endif
