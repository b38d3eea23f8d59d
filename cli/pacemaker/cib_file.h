/* cib_file.h - CIBs in files, as CIB_file and CIB_shadow name them. */
#ifndef HF_CLI_PACEMAKER_CIB_FILE_H
#define HF_CLI_PACEMAKER_CIB_FILE_H

#include "lib/xml.h"

/* The schema that a running cluster names in validate-with. */
#define CIB_FILE_SCHEMA "pacemaker-3.9"

/* Returns a CIB without content. A NULL schema means CIB_FILE_SCHEMA. */
xmlDoc *cib_file_empty(const char *schema);
/* Writes the file in place, because pcs reads the result through a descriptor that it opened earlier. */
struct hf_error *cib_file_write(const char *path, const xmlNode *cib) HF_MUST_CHECK;

#endif
