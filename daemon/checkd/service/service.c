/* service.c - see service.h. */
#include "daemon/checkd/service/service.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

char *service_text(const struct service *service)
{
    return service->ranges.count > 0 ? address_group_text(&service->ranges) : service_name(&service->key);
}

static int compare_with_server(const void *at, const void *server)
{
    return memcmp(at, &((const struct real_server *)server)->at, sizeof(struct endpoint));
}

const struct real_server *service_server(const struct service *service, const struct endpoint *at)
{
    return bsearch(at, service->servers, service->count, sizeof(*service->servers), compare_with_server);
}

static void free_notifies(struct notify notify[2])
{
    for (int up = 0; up < 2; up++) {
        free(notify[up].command);
        free(notify[up].user);
    }
}

void service_free(struct service *service)
{
    if (service == NULL)
        return;
    for (size_t i = 0; i < service->count; i++) {
        check_release(service->servers[i].check);
        free_notifies(service->servers[i].notify);
    }
    free_notifies(service->notify);
    free_notifies(service->quorum);
    address_group_free(&service->ranges);
    free(service->attribute);
    free(service->servers);
    free(service);
}
