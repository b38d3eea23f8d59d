/* arbiter_health.c - see arbiter_health.h. */
#include "setup/arbiter_health.h"

#include <stdlib.h>
#include <unistd.h>

#include "lib/firewall.h"
#include "lib/print.h"
#include "lib/process/program.h"
#include "proto/lock/command.h"
#include "proto/lock/config.h"
#include "setup/machine.h"
#include "status/arbiter.h"
#include "status/render/findings.h"
#include "status/render/nagios.h"

enum { NFT_MS = 10000 };

static unsigned port_of(const struct arbiter_config *config)
{
    char host[256], port[8];

    if (config->listen_count == 0 || !arbiter_address_parse(config->listen[0], host, port))
        return ARBITER_PORT;
    return (unsigned)strtoul(port, NULL, 10);
}

static char *firewall_remedy(unsigned port)
{
    char *argv[] = {(char *)"nft", (char *)"--terse", (char *)"list", (char *)"ruleset", NULL};
    const struct firewall_packet packet = {
        .protocol = "tcp", .port = port, .service = port == ARBITER_PORT ? "holdfast-arbiter" : NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf rules = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = program_call(argv, NULL, NFT_MS, &rules);

    return error == NULL ? firewall_cure(hf_buf_text(&rules), &packet) : NULL;
}

static struct findings inspect(struct lock_summary *server)
{
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL, *silent = NULL;
    HF_CLEANUP(hf_freep) char *remedy = NULL;

    arbiter_config_init(&config);
    if (access(ARBITER_CONFIG, R_OK) == 0)
        invalid = arbiter_config_read(ARBITER_CONFIG, &config);
    silent = arbiter_summary(config.status_socket, server);
    remedy = firewall_remedy(port_of(&config));
    return arbiter_findings(&(struct arbiter_facts){
        .server = silent == NULL ? server : NULL,
        .config_error = invalid != NULL ? hf_error_text(invalid) : NULL,
        .unit_disabled = machine_has_systemd() && !machine_unit_is_enabled(ARBITER_UNIT),
        .port = port_of(&config),
        .firewall_remedy = remedy});
}

static void write_clusters(struct hf_writer *writer, const struct lock_summary *server)
{
    hf_write_line(writer, "This machine is an arbiter. 'holdfast arbiter status' lists its locks.");
    hf_write_list(writer, "clusters");
    for (size_t i = 0; i < server->count; i++) {
        const struct lock_summary_cluster *cluster = &server->clusters[i];

        hf_write_object(writer, NULL);
        hf_write_string(writer, "cluster", NULL, cluster->identity);
        hf_write_int(writer, "nodes", NULL, cluster->nodes);
        hf_write_int(writer, "connected", NULL, cluster->connected);
        hf_write_end(writer);
        hf_write_line(writer, "  * cluster %s: %u of %u nodes connected", cluster->identity,
                      cluster->connected, cluster->nodes);
    }
    hf_write_end(writer);
}

static void write_check_json(struct hf_writer *writer, const struct findings *findings)
{
    hf_write_string(writer, "verdict", NULL, verdict_name(findings_verdict(findings)));
    hf_write_list(writer, "findings");
    for (size_t i = 0; i < findings->count; i++)
        finding_write_check_json(writer, findings->item[i]);
    hf_write_end(writer);
    hf_write_list(writer, "unknown");
    hf_write_end(writer);
}

int arbiter_health_write(struct hf_writer *writer, enum arbiter_view view)
{
    HF_CLEANUP(lock_summary_clear) struct lock_summary server = {0};
    HF_CLEANUP(findings_clear) struct findings findings = inspect(&server);
    enum verdict verdict = findings_verdict(&findings);
    bool healthy = verdict == VERDICT_HEALTHY;

    hf_write_string(writer, "role", NULL, "arbiter");
    if (view == ARBITER_VIEW_NAGIOS)
        return nagios_write(writer, "the arbiter", &findings, "");
    if (view == ARBITER_VIEW_CHECK)
        write_check_json(writer, &findings);
    else
        findings_write_json(writer, &findings);
    if (view == ARBITER_VIEW_BRIEF) {
        hf_write_bool(writer, "well", NULL, healthy);
        hf_write_line(writer, "%s: this arbiter is %s", healthy ? "Well" : "TROUBLE", verdict_name(verdict));
        findings_write_problems(writer, &findings);
        return HF_OK;
    }
    findings_write_section(writer, &findings);
    write_clusters(writer, &server);
    if (view == ARBITER_VIEW_FULL)
        return HF_OK;
    hf_write_bool(writer, "ready", NULL, healthy);
    hf_write_bool(writer, "healthy", NULL, healthy);
    hf_write_line(writer, "%s", healthy ? "Ready." : "Not ready.");
    return healthy ? HF_OK : HF_FAILED;
}

bool arbiter_health_warn_of_stop(void)
{
    HF_CLEANUP(lock_summary_clear) struct lock_summary server = {0};
    HF_CLEANUP(arbiter_config_free) struct arbiter_config config = {0};
    bool is_needed = false;

    arbiter_config_here(&config);
    hf_error_free(arbiter_summary(config.status_socket, &server));
    for (size_t i = 0; i < server.count; i++) {
        if (server.clusters[i].connected != 1)
            continue;
        hf_print_message(
            "holdfast: warning: this probably takes the service down: only one node of cluster %s "
            "is connected to this arbiter\n"
            "hint: 'holdfast status' on that node shows whether the other lock servers answer\n",
            server.clusters[i].identity);
        is_needed = true;
    }
    return is_needed;
}
