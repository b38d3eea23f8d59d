/* distribution.c - see distribution.h. */
#include "lib/distribution.h"

#include <string.h>

#include "lib/alloc.h"
#include "lib/ini.h"

enum { OS_RELEASE_LIMIT = 64 * 1024 };

/* Derivatives name one of these in ID_LIKE. */
static const struct {
    const char *id, *manager;
} distributions[] = {{"debian", "apt"}, {"ubuntu", "apt"},  {"fedora", "dnf"},  {"rhel", "dnf"},
                     {"centos", "dnf"}, {"suse", "zypper"}, {"sles", "zypper"}, {"opensuse", "zypper"}};

/* The manager of the first known distribution in a value such as "rhel centos fedora", quotes included. */
static const char *distribution_manager(const char *value)
{
    for (value += strspn(value, "\"' "); *value != '\0' && *value != '\n'; value += strspn(value, "\"' ")) {
        size_t length = strcspn(value, "\"' \n");

        for (size_t i = 0; i < HF_ARRAY_LENGTH(distributions); i++)
            if (strlen(distributions[i].id) == length && strncmp(value, distributions[i].id, length) == 0)
                return distributions[i].manager;
        value += length;
    }
    return "";
}

/* The value of the line that begins with "KEY=", with the lines after it. */
static const char *distribution_value(const char *text, const char *key)
{
    for (; *text != '\0'; text += strspn(text, "\n")) {
        if (strncmp(text, key, strlen(key)) == 0)
            return text + strlen(key);
        text += strcspn(text, "\n");
    }
    return "";
}

const char *hf_package_manager_of(const char *os_release)
{
    const char *manager = distribution_manager(distribution_value(os_release, "ID="));

    return *manager != '\0' ? manager : distribution_manager(distribution_value(os_release, "ID_LIKE="));
}

const char *hf_package_manager(void)
{
    static const char *const paths[] = {"/etc/os-release", "/usr/lib/os-release"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(paths); i++) {
        HF_CLEANUP(hf_freep) char *text = NULL;
        struct hf_error *error = hf_ini_read(paths[i], OS_RELEASE_LIMIT, &text);

        if (error == NULL)
            return hf_package_manager_of(text);
        hf_error_free(error);
    }
    return "";
}

char *hf_install_command(const char *manager, const char *package)
{
    return *manager == '\0' ? NULL : hf_asprintf("%s install %s", manager, package);
}

char *hf_install_hint(const char *package)
{
    HF_CLEANUP(hf_freep) char *command = hf_install_command(hf_package_manager(), package);

    return command != NULL ? hf_asprintf("run '%s'", command)
                           : hf_asprintf("install the package %s", package);
}
