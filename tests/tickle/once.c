/* once.c - the two halves of holdfast-tickle without corosync and the guard, for tests/tickle/kernel.
 *
 *     tickle-once list ADDRESS          writes the owner's list to standard output, as one message
 *     tickle-once send ADDRESS NIC      reads such a message, sends the first round, and prints its size
 *     tickle-once ready ADDRESS NIC     succeeds if the kernel accepts packets to the address */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/tickle/scan.h"
#include "daemon/tickle/sender.h"
#include "lib/file.h"
#include "lib/program.h"

static struct hf_error *list(struct lists *lists)
{
    HF_CLEANUP(tickle_set_free) struct tickle_set found = {0};
    struct scan_gaps gaps;
    struct hf_error *error = scan_connections(lists, &(struct scan_memory){0}, &found, &gaps);
    const struct hf_buf *message;

    lists_set_members(lists, true, true);
    lists_scanned(lists, &found, 0, LISTS_SCAN_MS);
    message = tickle_outbox_peek(&lists->outbox);
    fwrite(message->data, 1, message->length, stdout);
    return error;
}

static struct hf_error *send_round(struct lists *lists, const char *nic)
{
    const struct tickle_interface interface = sender_find_interface(nic);
    HF_CLEANUP(hf_buf_free) struct hf_buf message = {0};
    HF_CLEANUP(sender_close) struct sender sender = {0};
    struct hf_error *error = sender_open(&sender);
    struct tickle_connection connection;
    unsigned round, count = 0;

    hf_read_all(STDIN_FILENO, TICKLE_MESSAGE_MAX, &message);
    lists_receive(lists, 1, message.data, message.length, LISTS_SCAN_MS);
    while (error == NULL && tickle_queue_next(&lists->queue, LISTS_SCAN_MS, &connection, &round)) {
        int number = sender_send(&sender, &connection, round, &interface);

        error = number == 0 ? NULL : hf_error_errno(number, "cannot send");
        count++;
    }
    printf("%u\n", count);
    return error;
}

static bool is_ready(const struct gate_address *vip, const char *nic)
{
    const struct tickle_interface interface = sender_find_interface(nic);

    return sender_is_ready(vip, &interface);
}

int main(int argc, char **argv)
{
    HF_CLEANUP(lists_free) struct lists lists = {0};
    struct lists_address vip = {.owned = true};
    struct hf_error *error = guard_address_parse(argc > 2 ? argv[2] : "", &vip.address);

    lists_set_addresses(&lists, &vip, 1, 0);
    if (error == NULL && argc > 3 && strcmp(argv[1], "ready") == 0)
        return is_ready(&vip.address, argv[3]) ? 0 : 1;
    if (error == NULL)
        error = argc > 3 && strcmp(argv[1], "send") == 0 ? send_round(&lists, argv[3]) : list(&lists);
    return hf_program_fail("tickle-once", error);
}
