# Creates the cluster and lets the missing machines join.
- name: Set up the cluster
  holdfast_setup:
    cluster: "{{ holdfast_cluster }}"
    arbiter: "{{ holdfast_arbiter_address }}"
    lease: "{{ holdfast_lease }}"
    replace: "{{ holdfast_replace }}"
    leader: "{{ inventory_hostname }}"
    machines: "{{ _holdfast_plan.machines }}"
  register: _holdfast_setup
  # The result contains the tokens. no_log would also hide an error, so the next task reports it.
  no_log: true
  failed_when: false
  when: _holdfast_leads | bool

- name: Report a failed setup
  ansible.builtin.fail:
    msg: "{{ _holdfast_setup.msg }}"
  when: _holdfast_leads | bool and 'tokens' not in _holdfast_setup

- name: Join the cluster
  holdfast_join:
    token: "{{ hostvars[_holdfast_plan.leader]['_holdfast_setup'].tokens[inventory_hostname] }}"
  throttle: 1
  when: inventory_hostname in hostvars[_holdfast_plan.leader]['_holdfast_setup'].tokens

- name: Wait for the new machines
  holdfast_ready:
    timeout: "{{ holdfast_timeout }}"
    leases: "{{ _holdfast_plan.creates and _holdfast_hosts | length > 2 }}"
  when: _holdfast_leads | bool and _holdfast_setup is changed and not ansible_check_mode
