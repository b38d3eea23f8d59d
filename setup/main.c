/* main.c - holdfast-join, which runs both sides of `holdfast join'. It is a separate program so that the CLI
 * need not link TLS. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/program.h"
#include "setup/address.h"
#include "setup/arbiter_paths.h"
#include "setup/join.h"
#include "setup/lease.h"
#include "setup/leave.h"
#include "setup/majority.h"
#include "setup/members.h"
#include "setup/rekey.h"
#include "setup/servers.h"
#include "setup/token_input.h"
#include "setup/watchdog.h"

#define NAME "holdfast-join"

static const char usage_text[] =
    "usage: holdfast-join TOKEN | -\n"
    "       holdfast-join --listen | --forget NODE | --follow CHANGE\n"
    "       holdfast-join --take | --taken | --blank | --servers | --arbiter | --address |\n"
    "                     --corosync-key | --lock-key | --leave | --arbiter-paths | --lease |\n"
    "                     --majority | --watchdog | --watchdog-state\n"
    "  -l, --listen   accept joining machines while an unused token exists\n"
    "      --forget   remove a node from the cluster once it has stopped\n"
    "      --follow   change a node's address once it has stopped\n"
    "holdfastd uses these options for requests from other nodes, which it passes on standard input:\n"
    "      --take     write a new corosync.conf\n"
    "      --taken    report whether corosync has loaded the new file\n"
    "      --blank    note that a lock server starts again without its state\n"
    "      --servers  change the lock servers\n"
    "      --arbiter  change the arbiter\n"
    "      --arbiter-paths\n"
    "                 change the addresses of the current arbiter\n"
    "      --address  change a node's address\n"
    "      --corosync-key, --lock-key\n"
    "                 install a new key\n"
    "      --lease    carry out one step of a change of the lease\n"
    "      --leave    arrange for a node to be removed once it has stopped\n"
    "      --majority report whether this node can spare a lock server\n"
    "      --watchdog turn the watchdog on or off\n"
    "      --watchdog-state\n"
    "                 report the state of the watchdog\n"
    "  -V, --version\n"
    "Example: holdfast-join arbiter@192.0.2.1/m2fzd-90tqv-rr4xk-c8a1h\n";

static int join_with(char *word)
{
    struct setup_token token;
    struct hf_error *error = token_input(1, &word, &token);

    memset(word, '*', strlen(word)); /* ps shows the arguments to every user. */
    if (error == NULL)
        error = join_cluster(&token, watchdog_adapt);
    token_free(&token);
    return hf_program_fail(NAME, error);
}

/* Reports the result to the requesting node. */
static int answer(struct hf_error *error)
{
    members_answer(error);
    hf_error_free(error);
    return 0;
}

int main(int argc, char **argv)
{
    bool listens = false, takes = false, looks = false, leaves = false, blanks = false, serves = false,
         arbiter = false, address = false, corosync_key = false, lock_key = false, paths = false,
         lease = false, majority = false, watchdog = false, watchdog_state = false;
    const char *gone = NULL, *change = NULL;
    const struct hf_option known[] = {{.name = "listen", .letter = 'l', .flag = &listens},
                                      {.name = "take", .flag = &takes},
                                      {.name = "taken", .flag = &looks},
                                      {.name = "blank", .flag = &blanks},
                                      {.name = "servers", .flag = &serves},
                                      {.name = "arbiter", .flag = &arbiter},
                                      {.name = "arbiter-paths", .flag = &paths},
                                      {.name = "address", .flag = &address},
                                      {.name = "corosync-key", .flag = &corosync_key},
                                      {.name = "lock-key", .flag = &lock_key},
                                      {.name = "follow", .text = &change},
                                      {.name = "lease", .flag = &lease},
                                      {.name = "majority", .flag = &majority},
                                      {.name = "watchdog", .flag = &watchdog},
                                      {.name = "watchdog-state", .flag = &watchdog_state},
                                      {.name = "leave", .flag = &leaves},
                                      {.name = "forget", .text = &gone}};
    const struct hf_program program = {.name = NAME,
                                       .usage = usage_text,
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known),
                                       .words = HF_WORDS_AMONG};
    int code = hf_program_options(&program, argc, argv);

    if (code >= 0)
        return code;
    signal(SIGPIPE, SIG_IGN); /* the peer may be gone when a failure is reported to it */
    if (listens) {
        hf_daemon_begin(NAME, true, false);
        code = hf_daemon_fail(NAME, join_listen());
        hf_log_close();
        return code;
    }
    if (watchdog)
        return watchdog_answer_order();
    if (watchdog_state)
        return watchdog_answer_state();
    if (majority)
        return answer(majority_answer());
    if (leaves)
        return answer(leave_take());
    if (lease)
        return answer(lease_take_step());
    if (corosync_key)
        return answer(rekey_take_corosync());
    if (lock_key)
        return answer(rekey_take_lock());
    if (address)
        return answer(address_take());
    if (gone != NULL || change != NULL) {
        hf_daemon_begin(NAME, false, false);
        code = hf_daemon_fail(NAME, gone != NULL ? leave_forget(gone) : address_follow(change));
        hf_log_close();
        return code;
    }
    if (takes)
        return answer(members_take());
    if (looks)
        return answer(members_taken());
    if (blanks)
        return answer(servers_blank());
    if (serves)
        return answer(servers_take());
    if (paths)
        return answer(arbiter_paths_take());
    if (arbiter)
        return answer(servers_take_arbiter());
    if (optind != argc - 1) {
        fputs(usage_text, stderr);
        return HF_USAGE;
    }
    return join_with(argv[optind]);
}
