"""Other cluster managers in Holdfast's place.  Without fencing they have split-brain after a cut, which the checkers must see."""
from . import scenario
from .report import CampaignError, wait_for

KEEPALIVED = """vrrp_instance control {{
    state BACKUP
    interface eth0
    virtual_router_id 77
    advert_int 1
    priority {priority}
    virtual_ipaddress {{
        {0}/24
        {1}/24
    }}
}}
"""


def configure_keepalived(machines):
    for number, node in enumerate(machines.nodes):
        machines.put(node, "/etc/keepalived/keepalived.conf", KEEPALIVED.format(*scenario.ADDRESSES, priority=100 - 10 * number))
        machines.lab("start", node)


def primitive(name, provider, agent, **parameters):
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>' for key, value in parameters.items())
    return (f'<primitive id="{name}" class="ocf" provider="{provider}" type="{agent}">'
            f'<instance_attributes id="{name}-parameters">{pairs}</instance_attributes>'
            f'<operations><op id="{name}-monitor" name="monitor" interval="5s" timeout="20s"/></operations></primitive>')


def configure_pacemaker(machines):
    def problems():
        status, output = machines.run("n1", "crmadmin", "--dc_lookup", "--quiet")
        return [] if status == 0 and output.strip() in machines.nodes else [output]

    if last := wait_for(120, problems):
        raise CampaignError("Pacemaker elected no DC: " + last[0])
    resources = [primitive(f"vip{number}", "heartbeat", "IPaddr2", ip=address, nic="eth0", cidr_netmask=24)
                 for number, address in enumerate(scenario.ADDRESSES, 1)]
    resources += [primitive(name, "campaign", "state") for name in scenario.STATEFUL]
    machines.must_run("n1", "crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", "false")
    machines.must_run("n1", "cibadmin", "-o", "resources", "-M", "-c", "-p", text=f"<resources>{''.join(resources)}</resources>")


CONFIGURE = {"keepalived": configure_keepalived, "pacemaker": configure_pacemaker}
