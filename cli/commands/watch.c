/* watch.c - see watch.h. */
#include "cli/commands/watch.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "cli/session/snapshot.h"
#include "cli/shell/screen.h"

#define SCREEN_BEGIN "\033[?1049h\033[?25l"
#define SCREEN_END "\033[?25h\033[?1049l"

enum { NEWS_KEPT = 10, SHARE = 10 }; /* polling takes at most 1/SHARE of the time */

bool watch_has_colour(void)
{
    const char *refused = getenv("NO_COLOR"), *terminal = getenv("TERM");

    return isatty(STDOUT_FILENO) && (refused == NULL || *refused == '\0') && terminal != NULL &&
           strcmp(terminal, "dumb") != 0;
}

static char *text_of(const struct session *session, const struct brief *brief, bool colour)
{
    struct hf_writer *writer = hf_writer_new(session->json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    char *text;

    brief_write(writer, brief, colour);
    text = hf_writer_finish(writer);
    hf_writer_free(writer);
    return text;
}

static void clock_text(char *text, size_t size)
{
    time_t now = time(NULL);
    struct tm parts;

    *text = '\0';
    if (localtime_r(&now, &parts) != NULL)
        strftime(text, size, "%H:%M:%S", &parts);
}

/* --- into a file or a pipe --- */

/* A failure to read the status is shown like any other state. */
static char *look_as_text(struct session *session)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    struct hf_error *error = snapshot_take_promptly(session, &snapshot);
    struct brief brief = error == NULL ? brief_of(snapshot.report) : (struct brief){0};
    char *text;

    if (error != NULL)
        brief.summary = hf_asprintf("TROUBLE: %s", hf_error_text(error));
    text = text_of(session, &brief, false);
    hf_error_free(error);
    brief_free(&brief);
    return text;
}

static struct hf_error *watch_lines(struct session *session, int64_t interval_ms)
{
    HF_CLEANUP(hf_freep) char *last = NULL;

    for (;;) {
        int64_t begun = hf_monotonic_ms(), pause;
        HF_CLEANUP(hf_freep) char *text = look_as_text(session);
        struct hf_error *error = NULL;
        char when[16];

        if (last == NULL || strcmp(text, last) != 0) {
            HF_CLEANUP(hf_freep) char *whole = NULL;

            clock_text(when, sizeof(when));
            whole = session->json ? hf_strdup(text) : hf_asprintf("--- %s\n%s", when, text);
            error = session_write_text("-", whole);
            free(last);
            last = HF_STEAL(text);
        }
        if (error != NULL)
            return error;
        pause = (hf_monotonic_ms() - begun) * SHARE;
        hf_sleep_ms((int)(pause > interval_ms ? pause : interval_ms));
    }
}

/* --- at a terminal --- */

/* The saved terminal settings, which the handler of a terminating signal restores. */
static struct termios watch_terminal;

static void put(const char *text, size_t length)
{
    while (length > 0) {
        ssize_t written = write(STDOUT_FILENO, text, length);

        if (written < 0 && errno != EINTR)
            return;
        text += written > 0 ? written : 0;
        length -= written > 0 ? (size_t)written : 0;
    }
}

static void leave_screen(void)
{
    put(SCREEN_END, strlen(SCREEN_END));
    tcsetattr(STDIN_FILENO, TCSANOW, &watch_terminal);
}

static void on_end(int number)
{
    leave_screen();
    signal(number, SIG_DFL);
    raise(number);
}

static void on_resize(int number)
{
    (void)number; /* interrupts poll(), so that the screen is redrawn */
}

static const int watch_signals[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGWINCH};

static void enter_screen(struct sigaction *before)
{
    struct termios raw;

    tcgetattr(STDIN_FILENO, &watch_terminal);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(watch_signals); i++) {
        int number = watch_signals[i];
        struct sigaction action = {.sa_handler = number == SIGWINCH  ? on_resize
                                                 : number == SIGTSTP ? SIG_IGN
                                                                     : on_end};

        sigaction(number, &action, &before[i]);
    }
    raw = watch_terminal;
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    tcsetattr(STDIN_FILENO, TCSANOW, &raw);
    put(SCREEN_BEGIN, strlen(SCREEN_BEGIN));
}

/* The changes seen while watching, newest first. */
struct news {
    char *line[NEWS_KEPT];
    size_t count;
};

static void news_add(struct news *news, const char *lines)
{
    char when[16];

    clock_text(when, sizeof(when));
    for (size_t length; *lines != '\0'; lines += length + 1) {
        length = strcspn(lines, "\n");
        if (news->count == NEWS_KEPT)
            free(news->line[--news->count]);
        memmove(news->line + 1, news->line, news->count * sizeof(*news->line));
        news->line[0] = hf_asprintf("%s  %.*s", when, (int)length, lines);
        news->count++;
    }
}

static void draw(const char *text, const struct news *news, const char *error)
{
    struct winsize size = {0};
    struct hf_buf whole = {0}, screen = {0};
    char when[16];

    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0)
        size = (struct winsize){.ws_row = 24, .ws_col = 80};
    clock_text(when, sizeof(when));
    hf_buf_printf(&whole, "%s  (q to quit)\n", when);
    if (error != NULL)
        hf_buf_printf(&whole, "%s%s%s\n", watch_has_colour() ? "\033[1;31m" : "", error,
                      text != NULL ? "; last known state:" : "");
    hf_buf_puts(&whole, text != NULL ? text : "");
    for (size_t i = 0; i < news->count; i++)
        hf_buf_printf(&whole, "%s%s\n", i == 0 ? "\n" : "", news->line[i]);
    hf_buf_puts(&screen, "\033[H");
    screen_fit(hf_buf_text(&whole), size.ws_row, size.ws_col, &screen);
    hf_buf_puts(&screen, "\033[J");
    put(screen.data, screen.length);
    hf_buf_free(&whole);
    hf_buf_free(&screen);
}

/* Waits for the next refresh. Returns true if the user quits. */
static bool is_ended(int64_t pause_ms)
{
    struct pollfd keyboard = {.fd = STDIN_FILENO, .events = POLLIN};
    char key = 0;

    if (poll(&keyboard, 1, (int)pause_ms) <= 0)
        return false;
    return read(STDIN_FILENO, &key, 1) <= 0 || key == 'q' || key == 'Q' || key == 4;
}

static void watch_screen(struct session *session, int64_t interval_ms)
{
    struct brief last = {0};
    struct news news = {0};
    int64_t pause;

    do {
        int64_t begun = hf_monotonic_ms();
        HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
        struct hf_error *error = snapshot_take_promptly(session, &snapshot);
        HF_CLEANUP(hf_freep) char *text = NULL;

        if (error == NULL) {
            HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0};
            struct brief brief = brief_of(snapshot.report);

            brief.findings = NULL; /* the screen outlives the snapshot */
            if (last.summary != NULL)
                brief_changes(&last, &brief, &lines);
            news_add(&news, hf_buf_text(&lines));
            brief_free(&last);
            last = brief;
        }
        if (last.summary != NULL)
            text = text_of(session, &last, watch_has_colour());
        draw(text, &news, error != NULL ? hf_error_text(error) : NULL);
        hf_error_free(error);
        pause = (hf_monotonic_ms() - begun) * SHARE;
    } while (!is_ended(pause > interval_ms ? pause : interval_ms));
    brief_free(&last);
    for (size_t i = 0; i < news.count; i++)
        free(news.line[i]);
}

struct hf_error *watch_run(struct session *session, int64_t interval_ms)
{
    struct sigaction before[HF_ARRAY_LENGTH(watch_signals)];

    if (!isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO) || session->json)
        return watch_lines(session, interval_ms);
    enter_screen(before);
    watch_screen(session, interval_ms);
    leave_screen();
    for (size_t i = 0; i < HF_ARRAY_LENGTH(watch_signals); i++)
        sigaction(watch_signals[i], &before[i], NULL);
    return NULL;
}
