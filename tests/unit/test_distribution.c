/* test_distribution.c - which package manager an os-release file stands for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "lib/alloc.h"
#include "lib/distribution.h"

static void known_distributions(void **state)
{
    static const char *const cases[][2] = {
        {"apt", "NAME=\"Debian GNU/Linux\"\nVERSION_ID=\"13\"\nID=debian\n"},
        {"apt", "ID=raspbian\nID_LIKE=debian"},
        {"apt", "ID_LIKE='ubuntu debian'\n\nID=linuxmint\n"},
        {"dnf", "ID=\"rhel\"\nID_LIKE=\"fedora\"\n"},
        {"dnf", "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n"},
        {"zypper", "ID=\"sles\"\n"},
        {"zypper", "ID=\"opensuse-leap\"\nID_LIKE=\"suse opensuse\"\n"},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        assert_string_equal(hf_package_manager_of(cases[i][1]), cases[i][0]);
}

static void other_distributions(void **state)
{
    static const char *const cases[] = {"",       "ID=",          "ID=\"",           "ID=alpine\n",
                                        "ID=deb", "#ID=debian\n", "VARIANT_ID=rhel", "ID=\ndebian\n"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++)
        assert_string_equal(hf_package_manager_of(cases[i]), "");
}

static void commands(void **state)
{
    HF_CLEANUP(hf_freep) char *command = hf_install_command("dnf", "corosync");

    assert_string_equal(command, "dnf install corosync");
    assert_null(hf_install_command("", "corosync"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_distributions),
        cmocka_unit_test(other_distributions),
        cmocka_unit_test(commands),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
