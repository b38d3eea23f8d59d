# Internal variables. The leader is the node that runs the commands which affect the whole cluster.
_holdfast_arbiters: "{{ [holdfast_arbiter] | select | list }}"
_holdfast_hosts: "{{ (_holdfast_arbiters + holdfast_nodes) | select('in', ansible_play_batch) | list }}"
_holdfast_leads: "{{ inventory_hostname == _holdfast_plan.leader }}"
_holdfast_cache: /var/cache/holdfast-ansible
