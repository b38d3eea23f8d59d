/* kind.c - see kind.h.  The content decides, because files are renamed and come through pipes. */
#include "cli/import/kind.h"

#include <string.h>
#include <strings.h>

#include "cli/import/expand.h"
#include "cli/import/words.h"

#define BLANKS " \t\r\v\f"

typedef bool line_test(const char *line);

/* Whether a line that is neither blank nor a comment passes the test. */
static bool has_line(const char *text, line_test *test)
{
    for (size_t length; *(text += strspn(text, BLANKS "\n")) != '\0'; text += length) {
        length = strcspn(text, "\n");

        HF_CLEANUP(hf_freep) char *line = hf_strndup(text, length);

        if (*line != '#' && *line != '!' && test(line))
            return true;
    }
    return false;
}

static bool is_anything(const char *line)
{
    return true;
}

static bool starts_with(const char *line, const char *start)
{
    return strncasecmp(line, start, strlen(start)) == 0;
}

static bool opens_keepalived_block(const char *line)
{
    return starts_with(line, "vrrp_instance") || starts_with(line, "virtual_server") ||
           starts_with(line, "global_defs");
}

/* A part of a keepalived.conf counts, too.  Other programs share some keywords, but they end a line with ';'
 * or put '=' before the value. */
static bool has_keepalived_keyword(const char *line)
{
    if (*line == '@')
        line += strcspn(line, BLANKS);
    line += strspn(line, BLANKS);

    size_t length = strcspn(line, BLANKS "{");
    HF_CLEANUP(hf_freep) char *word = hf_strndup(line, length);

    if (strchr(line, ';') != NULL || line[length + strspn(line + length, BLANKS)] == '=')
        return false;
    return starts_with(word, "include") || starts_with(word, "~SEQ") || opens_keepalived_block(word) ||
           import_word_in(BLOCK_TOP, word) != NULL ||
           (strchr(word, '_') != NULL && import_word_anywhere(word) != NULL);
}

static bool opens_virtual_section(const char *line)
{
    if (!starts_with(line, "virtual"))
        return false;
    line += strlen("virtual");
    line += *line == '6';
    return line[strspn(line, BLANKS)] == '=';
}

static bool is_real_server(const char *line)
{
    return starts_with(line, "real") || starts_with(line, "fallback") || starts_with(line, "protocol");
}

static bool has_word(const char *line, const char *word)
{
    size_t length = strlen(word);

    for (const char *at = line; (at = strstr(at, word)) != NULL; at += length)
        if ((at == line || strchr(" \t/=\"'#$(", at[-1]) != NULL) && strchr(" \t\"')", at[length]) != NULL)
            return true;
    return false;
}

static bool names_ipvsadm(const char *line)
{
    return has_word(line, "ipvsadm") || has_word(line, "ipvsadm-restore");
}

static bool adds_service(const char *line)
{
    return has_word(line, "-A") || has_word(line, "-At") || has_word(line, "-Au") || has_word(line, "-Af") ||
           has_word(line, "--add-service") || has_word(line, "-R") || has_word(line, "--restore") ||
           has_word(line, "ipvsadm-restore");
}

static bool names_ucarp(const char *line)
{
    return has_word(line, "ucarp");
}

static bool has_ucarp_address(const char *line)
{
    return strstr(line, "--addr") != NULL || strstr(line, "-a") != NULL;
}

static bool has_ucarp_setting(const char *line)
{
    return starts_with(line, "BIND_INTERFACE=") || starts_with(line, "SOURCE_ADDRESS=");
}

static bool is_more_than_assignment(const char *line)
{
    line += starts_with(line, "export ") ? strlen("export ") : 0;
    return line[expand_name_length(line)] != '=';
}

static bool is_ucarp(const char *text)
{
    return has_line(text, import_is_ucarp_option) ||
           (has_line(text, import_sets_ucarp_address) && !has_line(text, is_more_than_assignment)) ||
           (has_line(text, names_ucarp) && has_line(text, has_ucarp_address));
}

static bool is_ipvsadm_listing(const char *line)
{
    return starts_with(line, "Prot LocalAddress:Port");
}

static const char *hint_for(const char *text)
{
    if (has_line(text, is_ipvsadm_listing))
        return "this is a listing of 'ipvsadm -L'; import the output of 'ipvsadm -Sn'";
    if (has_line(text, has_ucarp_setting))
        return "this looks like ucarp's vip-common.conf; import a vip-NNN.conf next to it, which reads both";
    return "the supported formats are keepalived.conf, haresources, ldirectord.cf, a CIB, crm and pcs "
           "commands, ipvsadm rules and ucarp settings";
}

static bool recognise(const char *file, const char *text, enum import_kind *kind)
{
    const char *slash = strrchr(file, '/');

    if (text[strspn(text, BLANKS "\n")] == '<')
        *kind = IMPORT_CIB;
    else if (strstr(slash == NULL ? file : slash + 1, "haresources") != NULL)
        *kind = IMPORT_HARESOURCES;
    else if (has_line(text, opens_keepalived_block))
        *kind = IMPORT_KEEPALIVED;
    else if (has_line(text, opens_virtual_section) && has_line(text, is_real_server))
        *kind = IMPORT_LDIRECTORD;
    else if (import_is_commands(text))
        *kind = IMPORT_COMMANDS;
    else if (is_ucarp(text))
        *kind = IMPORT_UCARP;
    else if (has_line(text, import_is_ipvsadm_rule) ||
             (has_line(text, names_ipvsadm) && has_line(text, adds_service)))
        *kind = IMPORT_IPVSADM;
    else if (has_line(text, has_keepalived_keyword))
        *kind = IMPORT_KEEPALIVED;
    else if (import_is_haresources(text))
        *kind = IMPORT_HARESOURCES;
    else
        return false;
    return true;
}

struct hf_error *import_kind_of(const struct import_source *source, enum import_kind *kind)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(source->text);

    import_undo_typography(text);
    if (!has_line(text, is_anything))
        return hf_error_new(HF_REFUSED, "%s is empty%s", source->file,
                            text[strspn(text, BLANKS "\n")] == '\0' ? "" : " except for comments");
    if (recognise(source->file, text, kind))
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s has an unknown format\n"
                        "hint: %s",
                        source->file, hint_for(text));
}

struct hf_error *import_read(enum import_kind kind, const struct import_input *input, struct import **import)
{
    static struct hf_error *(*const readers[])(const struct import_input *, struct import **) = {
        [IMPORT_KEEPALIVED] = import_keepalived, [IMPORT_HARESOURCES] = import_haresources,
        [IMPORT_COMMANDS] = import_commands,     [IMPORT_IPVSADM] = import_ipvsadm,
        [IMPORT_LDIRECTORD] = import_ldirectord, [IMPORT_UCARP] = import_ucarp,
    };

    return readers[kind](input, import);
}
