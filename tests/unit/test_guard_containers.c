/* test_guard_containers.c - compares the sorted set with a plain array under random inserts and removals. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "daemon/guard/containers.h"
#include "lib/alloc.h"

enum { KEYS = 256, KEY_SIZE = 16, STEPS = 5000 };

static void assert_same(const struct sorted *set, char keys[KEYS][KEY_SIZE], char *const present[KEYS])
{
    size_t count = 0;

    for (size_t i = 0; i < KEYS; i++) {
        assert_ptr_equal(sorted_find(set, keys[i]), present[i]);
        if (present[i] != NULL)
            assert_ptr_equal(set->items[count++], present[i]);
    }
    assert_int_equal(set->count, count);
}

/* keys must be sorted. */
static void shuffle(size_t key_size, char keys[KEYS][KEY_SIZE])
{
    struct sorted set = {.key_size = key_size};
    char *present[KEYS] = {0};
    uint32_t seed = 1;

    assert_same(&set, keys, present);
    for (unsigned step = 0; step < STEPS; step++) {
        size_t i;

        seed = seed * 1664525 + 1013904223;
        i = (seed >> 16) % KEYS;
        if (present[i] == NULL) {
            present[i] = hf_memdup(keys[i], KEY_SIZE);
            sorted_reserve(&set, 1);
            sorted_insert(&set, present[i]);
        } else {
            sorted_remove(&set, present[i]);
            free(present[i]);
            present[i] = NULL;
        }
        assert_same(&set, keys, present);
    }
    sorted_free(&set);
}

static void names_are_found_and_in_order(void **state)
{
    char keys[KEYS][KEY_SIZE] = {0};

    for (unsigned i = 0; i < KEYS; i++)
        snprintf(keys[i], KEY_SIZE, "vip/%03u", i);
    shuffle(0, keys);
}

static void addresses_that_begin_with_zeros_are_found_and_in_order(void **state)
{
    char keys[KEYS][KEY_SIZE] = {0};

    for (unsigned i = 0; i < KEYS; i++)
        keys[i][KEY_SIZE - 1] = (char)i;
    shuffle(KEY_SIZE, keys);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_are_found_and_in_order),
        cmocka_unit_test(addresses_that_begin_with_zeros_are_found_and_in_order),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
