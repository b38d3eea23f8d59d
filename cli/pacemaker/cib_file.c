/* cib_file.c - creates and writes CIBs in files; see cib_file.h. */
#include "cli/pacemaker/cib_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/cib/document.h"
#include "lib/file.h"
#include "lib/xml_copy.h"

xmlDoc *cib_file_empty(const char *schema)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *document = cib_document_new(NULL);
    xmlDoc *cib = hf_xml_copy_as_document(cib_document_root(document));

    hf_xml_set(xmlDocGetRootElement(cib), "validate-with", schema != NULL ? schema : CIB_FILE_SCHEMA);
    return cib;
}

/* Returns 0 or an errno value. The space is reserved first, so that a full disk leaves the old content. */
static int overwrite(int fd, const char *text)
{
    size_t length = strlen(text);
    struct stat file;
    int number;

    if (fstat(fd, &file) != 0)
        return errno;
    if (!S_ISREG(file.st_mode))
        return hf_write_all(fd, text, length);
    if (fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, (off_t)length) != 0 && (errno == ENOSPC || errno == EDQUOT))
        return errno;
    number = hf_write_all(fd, text, length);
    if (number == 0 && (ftruncate(fd, (off_t)length) != 0 || fsync(fd) != 0))
        return errno;
    return number;
}

struct hf_error *cib_file_write(const char *path, const xmlNode *cib)
{
    HF_CLEANUP(hf_freep) char *xml = hf_xml_text(cib, true), *text = hf_asprintf("%s\n", xml);
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
    int number = fd < 0 ? errno : overwrite(fd, text);

    if (fd >= 0)
        close(fd);
    return number == 0 ? NULL : hf_error_errno(number, "cannot write %s", path);
}
