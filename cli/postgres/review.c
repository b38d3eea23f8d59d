/* review.c - see review.h. */
#include "cli/postgres/review.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/postgres/helpers.h"
#include "daemon/cib/databases.h"
#include "proto/database.h"

static long review_promoted_max(const xmlNode *primitive)
{
    const char *value = cib_meta(primitive, "promoted-max");

    return value != NULL ? strtol(value, NULL, 10) : 1;
}

static long review_port(const xmlNode *primitive)
{
    const char *value = cib_parameter(primitive, "port");

    return strtol(value != NULL ? value : "5432", NULL, 10);
}

/* Returns the data directory with a final slash.  Links are resolved as on this node. */
static char *review_directory(const xmlNode *primitive)
{
    const char *path = cib_parameter(primitive, "pgdata");
    HF_CLEANUP(hf_freep) char *resolved = path != NULL ? realpath(path, NULL) : NULL;

    return hf_asprintf("%s/", resolved != NULL ? resolved
                              : path != NULL   ? path
                                               : hf_xml_get(primitive, "id"));
}

static bool review_overlaps(const xmlNode *one, const xmlNode *other)
{
    HF_CLEANUP(hf_freep) char *first = review_directory(one), *second = review_directory(other);

    return review_port(one) == review_port(other) || strncmp(first, second, strlen(first)) == 0 ||
           strncmp(first, second, strlen(second)) == 0;
}

struct hf_error *postgres_review_overlap(const xmlNode *configuration, const xmlNode *primitive)
{
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        const char *name = hf_xml_get_or(node, "uname", "");

        CIB_EACH_DATABASE (other, configuration)
            if (other != primitive && cib_database_has_node(other, name) &&
                cib_database_has_node(primitive, name) && review_overlaps(primitive, other))
                return hf_error_new(
                    HF_REFUSED, "the database %s has the same directory or port\nhint: set pgdata= and port=",
                    hf_xml_get(other, "id"));
    }
    return NULL;
}

static bool review_needs_restart(const xmlNode *old, const xmlNode *new)
{
    static const char *const names[] = {"bindir", "config", "logfile", "pgdata", "port", "user"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++) {
        const char *before = cib_parameter(old, names[i]), *after = cib_parameter(new, names[i]);

        if (before == NULL || after == NULL ? before != after : strcmp(before, after) != 0)
            return true;
    }
    return false;
}

static struct hf_error *review_ask_nodes(struct session *session, const xmlNode *configuration,
                                         const xmlNode *primitive)
{
    const char *id = hf_xml_get(primitive, "id");
    HF_CLEANUP(hf_buf_free) struct hf_buf given = {0};

    CIB_EACH_PAIR (pair, primitive, CIB_PARAMETERS)
        database_answer_put(&given, pair.name, "%s", pair.value);
    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        const char *name = hf_xml_get_or(node, "uname", "");
        struct hf_error *error = cib_database_has_node(primitive, name)
                                     ? helpers_ask(session, name, id, "review", hf_buf_text(&given), NULL)
                                     : NULL;

        if (hf_error_kind(error) == HF_REFUSED)
            return hf_error_wrap(error,
                                 "refused (--force overrides): cannot restart %s with these parameters", id);
        hf_error_free(error);
    }
    return NULL;
}

/* Returns the last primary or its synchronous standby if the parameter `nodes' lists it, or else NULL. */
static const char *review_find_current_copy(const xmlNode *configuration, const xmlNode *primitive)
{
    HF_CLEANUP(hf_freep) char *floor = hf_asprintf(DATABASE_FLOOR, hf_xml_get(primitive, "id"));
    HF_CLEANUP(hf_freep) char *grant = hf_asprintf(DATABASE_SCORE, hf_xml_get(primitive, "id"));

    HF_XML_EACH (node, hf_xml_child(configuration, "nodes"), "node") {
        const char *name = hf_xml_get_or(node, "uname", ""), *score = cib_node_attribute(node, grant);

        if (cib_database_has_node(primitive, name) &&
            (cib_node_attribute(node, floor) != NULL ||
             (score != NULL && strcmp(score, DATABASE_INELIGIBLE) != 0)))
            return name;
    }
    return NULL;
}

static struct hf_error *review_database(struct session *session, const xmlNode *configuration,
                                        const xmlNode *old, const xmlNode *new)
{
    const char *current = review_find_current_copy(configuration, old);
    struct hf_error *error;

    if (current != NULL && review_find_current_copy(configuration, new) == NULL)
        return hf_error_new(HF_REFUSED,
                            "refused (--force overrides): no remaining node is known to have every commit of "
                            "%s\nhint: keep %s in the list until you have switched over",
                            hf_xml_get(new, "id"), current);
    if (review_promoted_max(new) > 1 && review_promoted_max(old) <= 1)
        return hf_error_new(HF_REFUSED, "refused (--force overrides): %s can have only one primary",
                            hf_xml_get(new, "id"));
    if (!review_needs_restart(old, new))
        return NULL;
    error = postgres_review_overlap(configuration, new);
    return error != NULL ? error : review_ask_nodes(session, configuration, new);
}

struct hf_error *postgres_review(struct session *session, const xmlNode *before, const xmlNode *after)
{
    struct hf_error *error = NULL;

    if (session->force || session->file != NULL || session->dry_run || geteuid() != 0)
        return NULL;
    CIB_EACH_DATABASE (primitive, after) {
        const xmlNode *old = cib_database(before, hf_xml_get_or(primitive, "id", ""));

        if (error == NULL && cib_parameter(old, "replication_user") != NULL)
            error = review_database(session, after, old, primitive);
    }
    return error;
}
