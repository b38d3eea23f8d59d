/* fuzz_web.c - libFuzzer target that parses its input as a DNS query, HAProxy's statistics, web.conf, a Host
 * header, a token and a zone. */
#include <string.h>

#include "web/core/admission.h"
#include "proto/conf/web_conf.h"
#include "web/core/dns.h"
#include "web/core/page.h"
#include "web/core/services.h"
#include "proto/conf/web_settings.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_freep) char *text = hf_strndup((const char *)data, size);
    HF_CLEANUP(hf_freep)
    char *stat = hf_asprintf(
        "# pxname,svname,status,weight,addr,check_status,last_chk\nw,a,UP,1,10.0.0.1:80\n%s", text);
    HF_CLEANUP(web_config_free) struct web_config config = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0}, page = {0};
    json_auto_t *news = json_pack("{s[] s[]}", "services", "nodes");
    json_t *services = json_object_get(news, "services");
    struct directory *directory = directory_new();

    services_add_haproxy(services, "p", stat);
    directory_hear(directory, SOURCE_HAPROXY, news, 0);
    dns_answer(&(struct dns_zone){.directory = directory, .domain = "d"}, data, size, true, &answer);
    directory_free(directory);
    page_write(&page, &(struct page){.status = news, .services = services});
    if (answer.length > 1232 || strstr(hf_buf_text(&page), "<x") != NULL ||
        strchr(hf_buf_text(&page), '\n') != NULL)
        abort();

    hf_error_free(web_config_parse(text, "web.conf", &config));
    admission_knows_host(text, config.names);
    admission_is_foreign("a", text, NULL);
    web_token_parse(text, &(struct web_token){0});
    web_networks_match(text, "10.0.0.1");
    return 0;
}
