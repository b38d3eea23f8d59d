/* mailbox.c - see mailbox.h. */
#include "daemon/node/alert/mailbox.h"

#include <string.h>

#include "lib/secret.h"

enum {
    FIRST_PAUSE_MS = 10000,
    LONGEST_PAUSE_MS = 300000,
    TOLD_MAX = 512,          /* failures that are remembered */
    TOLD_AGAIN_MS = 3600000, /* a persistent failure is reported again after this time */
};

enum mail_state { COLLECTING, SENDING, WAITING };

struct mail {
    enum mail_state state;
    uint64_t number;
    char *alert;
    struct hf_buf head; /* holdfast-mail's header lines, without the subject */
    struct hf_buf body;
    char *subject; /* the cluster and the first event */
    size_t lines;
    int64_t began, due, pause;
};

/* A resource failure that a mail has already reported. */
struct told {
    char *alert, *resource, *text;
    int64_t at;
};

struct mailbox {
    struct told told[TOLD_MAX];
    size_t n_told;
    struct mail *mails; /* oldest first */
    size_t count, capacity;
    uint64_t numbers;
};

static void free_mail(struct mail *mail)
{
    free(mail->alert);
    free(mail->subject);
    hf_buf_free(&mail->head);
    hf_buf_free(&mail->body);
}

static void drop(struct mailbox *box, size_t i)
{
    free_mail(&box->mails[i]);
    box->count--;
    memmove(&box->mails[i], &box->mails[i + 1], (box->count - i) * sizeof(*box->mails));
}

/* Replaces control characters, so that user input cannot start a new line. */
static void put_text(struct hf_buf *buf, const char *text)
{
    for (const char *c = text; *c != '\0'; c++)
        hf_buf_putc(buf, (unsigned char)*c < ' ' || *c == 0x7f ? ' ' : *c);
}

static void put_line(struct hf_buf *buf, const char *name, const char *value)
{
    if (value == NULL || *value == '\0')
        return;
    hf_buf_printf(buf, "%s ", name);
    put_text(buf, value);
    hf_buf_putc(buf, '\n');
}

static void write_head(struct mail *mail, const struct alert_call *call)
{
    static const char *const settings[] = {"server", "from", "tls", "user", "password_file", "ca_file"};
    HF_CLEANUP(hf_freep) char *recipients = hf_strdup(call->recipient);
    char *rest = recipients, *to;

    hf_buf_reset(&mail->head);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(settings); i++)
        put_line(&mail->head, settings[i], alert_call_get(call, settings[i], NULL));
    while ((to = strsep(&rest, " ,")) != NULL)
        put_line(&mail->head, "to", to);
}

static struct mail *open_mail(struct mailbox *box, const struct alert_call *call, int64_t now)
{
    for (size_t i = 0; i < box->count; i++)
        if (box->mails[i].state == COLLECTING && strcmp(box->mails[i].alert, call->alert) == 0)
            return &box->mails[i];
    if (box->count == MAILBOX_WAITING)
        drop(box, 0);
    hf_grow(&box->mails, &box->capacity, box->count + 1, sizeof(*box->mails));

    struct mail *mail = &box->mails[box->count++];

    *mail = (struct mail){
        .number = ++box->numbers, .alert = hf_strdup(call->alert), .began = now, .pause = FIRST_PAUSE_MS};
    return mail;
}

/* --- persistent failures --- */

static void forget_told(struct mailbox *box, size_t i)
{
    free(box->told[i].alert);
    free(box->told[i].resource);
    free(box->told[i].text);
    box->n_told--;
    memmove(&box->told[i], &box->told[i + 1], (box->n_told - i) * sizeof(*box->told));
}

/* A resource that is being retried fails and is stopped repeatedly.  Repeats are suppressed until it works,
 * or for TOLD_AGAIN_MS. */
static bool is_old(struct mailbox *box, const struct alert_call *call, int64_t now)
{
    const char *resource = alert_call_get(call, "CRM_alert_rsc", NULL),
               *task = alert_call_get(call, "CRM_alert_task", "");
    bool done = strcmp(alert_call_get(call, "CRM_alert_status", ""), "0") == 0 &&
                strcmp(alert_call_get(call, "CRM_alert_rc", ""),
                       alert_call_get(call, "CRM_alert_target_rc", "")) == 0;
    bool works = done && strcmp(task, "stop") != 0;

    if (resource == NULL)
        return false;
    for (size_t i = box->n_told; i-- > 0;) {
        const struct told *told = &box->told[i];

        if (strcmp(told->alert, call->alert) != 0 || strcmp(told->resource, resource) != 0)
            continue;
        if (!works && strcmp(told->text, call->text) == 0 && now - told->at < TOLD_AGAIN_MS)
            return true;
        if (works || strcmp(told->text, call->text) == 0)
            forget_told(box, i);
    }
    if (works)
        return false;
    if (box->n_told == TOLD_MAX)
        forget_told(box, 0);
    box->told[box->n_told++] = (struct told){.alert = hf_strdup(call->alert),
                                             .resource = hf_strdup(resource),
                                             .text = hf_strdup(call->text),
                                             .at = now};
    return false;
}

void mailbox_add(struct mailbox *box, const struct alert_call *call, const char *when, const char *cluster,
                 int64_t now)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct mail *mail;
    int64_t last;

    if (is_old(box, call, now))
        return;
    text = hf_secret_masked(call->text);
    mail = open_mail(box, call, now);
    last = mail->began + MAILBOX_COLLECT_MS;

    write_head(mail, call);
    mail->due = now + MAILBOX_QUIET_MS < last ? now + MAILBOX_QUIET_MS : last;
    if (mail->subject == NULL)
        mail->subject = hf_asprintf("%s: %s", *cluster != '\0' ? cluster : "cluster", text);
    if (mail->lines++ >= MAILBOX_LINES)
        return;
    hf_buf_printf(&mail->body, "%s  ", when);
    put_text(&mail->body, text);
    hf_buf_putc(&mail->body, '\n');
}

int64_t mailbox_deadline(const struct mailbox *box)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < box->count; i++)
        if (box->mails[i].state != SENDING && box->mails[i].due < deadline)
            deadline = box->mails[i].due;
    return deadline;
}

static char *write_mail(const struct mail *mail)
{
    struct hf_buf text = {0};

    hf_buf_add(&text, mail->head.data, mail->head.length);
    hf_buf_puts(&text, "subject ");
    put_text(&text, mail->subject);
    if (mail->lines > 1)
        hf_buf_printf(&text, " (and %zu more)", mail->lines - 1);
    hf_buf_puts(&text, "\n\n");
    hf_buf_add(&text, mail->body.data, mail->body.length);
    if (mail->lines > MAILBOX_LINES)
        hf_buf_printf(&text, "... and %zu more events\n", mail->lines - MAILBOX_LINES);
    return hf_buf_take(&text);
}

char *mailbox_due(struct mailbox *box, int64_t now, bool coordinates, uint64_t *number)
{
    for (size_t i = 0; i < box->count;) {
        struct mail *mail = &box->mails[i];

        if (mail->state == SENDING || mail->due > now) {
            i++;
        } else if (mail->state == COLLECTING && !coordinates) {
            drop(box, i);
        } else {
            mail->state = SENDING;
            *number = mail->number;
            return write_mail(mail);
        }
    }
    return NULL;
}

const char *mailbox_alert(const struct mailbox *box, uint64_t number)
{
    for (size_t i = 0; i < box->count; i++)
        if (box->mails[i].number == number)
            return box->mails[i].alert;
    return "";
}

bool mailbox_result(struct mailbox *box, uint64_t number, enum mailbox_result result, int64_t now)
{
    for (size_t i = 0; i < box->count; i++) {
        struct mail *mail = &box->mails[i];

        if (mail->number != number)
            continue;
        if (result != MAILBOX_AGAIN || now - mail->began > MAILBOX_KEEP_MS) {
            drop(box, i);
            return result == MAILBOX_SENT;
        }
        mail->state = WAITING;
        mail->due = now + mail->pause;
        mail->pause = mail->pause * 2 < LONGEST_PAUSE_MS ? mail->pause * 2 : LONGEST_PAUSE_MS;
        return true;
    }
    return false;
}

struct mailbox *mailbox_new(void)
{
    return hf_calloc(1, sizeof(struct mailbox));
}

void mailbox_free(struct mailbox *box)
{
    if (box == NULL)
        return;
    while (box->count > 0)
        drop(box, box->count - 1);
    while (box->n_told > 0)
        forget_told(box, box->n_told - 1);
    free(box->mails);
    free(box);
}
