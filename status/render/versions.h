/* versions.h - the versions of Holdfast that the members run, for `holdfast status'.
 *
 * node is the <node> that holdfastd answers to <query what="node"/>, or NULL where a file is read. */
#ifndef HF_STATUS_VERSIONS_H
#define HF_STATUS_VERSIONS_H

#include <libxml/tree.h>

#include "lib/writer.h"

/* JSON always lists the members' versions; text does so only if they differ. */
void versions_write(struct hf_writer *writer, const xmlNode *node);

#endif
