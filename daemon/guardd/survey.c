/* survey.c - collects the state of the interfaces for the guard's events. */
#include "daemon/guardd/guardd.h"

#include <string.h>

struct guard_interface *survey_interface(struct survey *survey, const char *name)
{
    struct guard_interface *interface;
    struct network_interface found;

    for (size_t i = 0; i < survey->seen.count; i++)
        if (strcmp(survey->interfaces[i].name, name) == 0)
            return &survey->interfaces[i];
    if (!network_find(survey->network, name, &found))
        found = (struct network_interface){0};
    hf_grow(&survey->interfaces, &survey->capacity, survey->seen.count + 1, sizeof(*interface));
    survey->seen.interfaces = survey->interfaces;
    interface = &survey->interfaces[survey->seen.count++];
    *interface = (struct guard_interface){.ifindex = found.ifindex, .up = found.up, .carrier = found.carrier};
    memcpy(interface->mac, found.mac, sizeof(interface->mac));
    guard_copy(interface->name, sizeof(interface->name), name);
    return interface;
}

void survey_vip(struct survey *survey, const struct vip_config *config)
{
    struct guard_interface *interface;

    survey_interface(survey, config->interface);
    interface = survey_interface(survey, vip_advert_interface(config));
    if (interface->ifindex != 0 && interface->addresses == NULL) {
        const struct gate_address *addresses;

        interface->address_count =
            network_addresses(survey->network, interface->name, interface->ifindex, &addresses);
        if (interface->address_count > 0)
            interface->addresses = hf_memdup(addresses, interface->address_count * sizeof(*addresses));
    }
    for (unsigned i = 0; i < config->track_count; i++)
        if (config->tracks[i].kind == VIP_TRACK_INTERFACE)
            survey_interface(survey, config->tracks[i].name);
}

void survey_free(struct survey *survey)
{
    for (size_t i = 0; i < survey->seen.count; i++)
        free((void *)survey->interfaces[i].addresses);
    free(survey->interfaces);
}
