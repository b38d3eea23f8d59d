/* dns.c - the protocol of DNS checks (RFC 1035): one query over UDP.  libresolv parses the answer. */
#include "daemon/checkd/check/dns.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <resolv.h>
#include <string.h>
#include <strings.h>

#include "daemon/checkd/check/protocol.h"

int dns_type(const char *name)
{
    static const struct {
        const char *name;
        int type;
    } types[] = {{"A", ns_t_a},     {"AAAA", ns_t_aaaa}, {"ANY", ns_t_any}, {"CNAME", ns_t_cname},
                 {"MX", ns_t_mx},   {"NS", ns_t_ns},     {"PTR", ns_t_ptr}, {"SOA", ns_t_soa},
                 {"SRV", ns_t_srv}, {"TXT", ns_t_txt}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(types); i++)
        if (strcasecmp(types[i].name, name) == 0)
            return types[i].type;
    return -1;
}

static void put_number(struct hf_buf *out, unsigned number)
{
    hf_buf_putc(out, (char)(number >> 8));
    hf_buf_putc(out, (char)number);
}

static void dns_begin(struct protocol_state *dialogue)
{
    const struct check *check = dialogue->check;
    struct hf_buf *out = &dialogue->out;
    unsigned char name[NS_MAXCDNAME];
    int length = dn_comp(check->argument, name, sizeof(name), NULL, NULL);

    if (length < 0) {
        protocol_bad(dialogue, "'%s' is not a valid DNS name", check->argument);
        return;
    }
    put_number(out, dialogue->number);
    put_number(out, 0x0100); /* recursion desired */
    put_number(out, 1);
    hf_buf_add(out, "\0\0\0\0\0\0", 6);
    hf_buf_add(out, name, (size_t)length);
    put_number(out, (unsigned)dns_type(check->type != NULL ? check->type : "A"));
    put_number(out, ns_c_in);
}

static const char *code_name(unsigned code)
{
    static const char *const names[] = {"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};

    return code < HF_ARRAY_LENGTH(names) ? names[code] : "an error";
}

/* Appends the data of a record: an address, a name, "10 mail.example.com", or a text. */
static void put_record(struct hf_buf *text, const ns_msg *message, const ns_rr *record)
{
    const unsigned char *data = ns_rr_rdata(*record);
    size_t length = ns_rr_rdlen(*record);
    char name[NS_MAXDNAME] = "";
    bool is_mx = ns_rr_type(*record) == ns_t_mx;

    switch (ns_rr_type(*record)) {
    case ns_t_a:
    case ns_t_aaaa:
        if (length == (ns_rr_type(*record) == ns_t_a ? 4 : 16))
            inet_ntop(length == 4 ? AF_INET : AF_INET6, data, name, sizeof(name));
        break;
    case ns_t_mx:
    case ns_t_ns:
    case ns_t_cname:
    case ns_t_ptr:
    case ns_t_soa:
        if (length > 2 && dn_expand(ns_msg_base(*message), ns_msg_end(*message), data + (is_mx ? 2 : 0), name,
                                    sizeof(name)) < 0)
            name[0] = '\0';
        if (is_mx && length > 2)
            hf_buf_printf(text, "%u ", ns_get16(data));
        break;
    case ns_t_txt:
        for (size_t i = 0; i < length && i + 1 + data[i] <= length; i += 1U + data[i])
            hf_buf_add(text, data + i + 1, data[i]);
        break;
    default:
        break;
    }
    hf_buf_printf(text, "%s\n", name);
}

static void read_records(struct protocol_state *dialogue, ns_msg *message)
{
    ns_rr record;

    for (int i = 0; i < ns_msg_count(*message, ns_s_an); i++)
        if (ns_parserr(message, ns_s_an, i, &record) == 0)
            put_record(&dialogue->in, message, &record);
}

static void dns_take(struct protocol_state *dialogue, const char *bytes, size_t length)
{
    ns_msg message;

    if (length < NS_HFIXEDSZ || ns_get16((const unsigned char *)bytes) != dialogue->number)
        return; /* not the answer to our query */
    if (ns_initparse((const unsigned char *)bytes, (int)length, &message) != 0) {
        protocol_bad(dialogue, "the answer is not DNS");
        return;
    }
    if (ns_msg_getflag(message, ns_f_qr) == 0)
        return;
    if (ns_msg_getflag(message, ns_f_rcode) != ns_r_noerror) {
        protocol_bad(dialogue, "the answer is %s", code_name((unsigned)ns_msg_getflag(message, ns_f_rcode)));
        return;
    }
    read_records(dialogue, &message);
    protocol_judge(dialogue, 0, true);
}

const struct protocol dns_protocol = {dns_begin, dns_take, NULL};
