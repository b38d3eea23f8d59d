# The role's variables. ansible.md in the Holdfast manual describes them.
holdfast_cluster: ""
holdfast_nodes: "{{ groups['nodes'] | default([]) }}"
holdfast_arbiter: "{{ (groups['arbiter'] | default([]) + ['']) | first }}"
holdfast_arbiter_address: "{{ (hostvars[holdfast_arbiter].ansible_host | default(holdfast_arbiter)) if holdfast_arbiter else '' }}"
holdfast_lease: ""
holdfast_replace: ""

holdfast_package_dir: ""
holdfast_package_state: present
holdfast_proxies: []

holdfast_files: []
holdfast_configuration: []
holdfast_rollback_after: ""
holdfast_timeout: 180
