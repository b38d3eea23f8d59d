# Installs what a machine lacks. No Holdfast daemon is restarted, so all machines do this at once.
- name: Update the package lists
  ansible.builtin.command: apt-get update
  changed_when: false
  when: _holdfast_inspected.machine.manager == 'apt'

- name: Install Holdfast
  ansible.builtin.import_tasks: packages.yml
  vars:
    _holdfast_target: "{{ inventory_hostname }}"
  when: inventory_hostname in _holdfast_plan.installs

# In check mode, the package lists may still be empty.
- name: Report the missing proxies
  ansible.builtin.debug:
    msg: "Would install {{ _holdfast_inspected.machine.missing_proxies | join(', ') }}."
  changed_when: true
  when: ansible_check_mode and _holdfast_inspected.machine.missing_proxies | length > 0

- name: Install the proxies
  ansible.builtin.package:
    name: "{{ _holdfast_inspected.machine.missing_proxies }}"
  when: not ansible_check_mode and _holdfast_inspected.machine.missing_proxies | length > 0

- name: Disable the proxies' own units
  ansible.builtin.systemd:
    name: "{{ _holdfast_proxy }}"
    enabled: false
    # On a cluster member, a running unit may be a resource that serves clients.
    state: "{{ omit if _holdfast_inspected.machine.member and _holdfast_proxy in _holdfast_inspected.machine.enabled_proxies else 'stopped' }}"
  loop: "{{ _holdfast_inspected.machine.enabled_proxies + ([] if ansible_check_mode else _holdfast_inspected.machine.missing_proxies) }}"
  loop_control:
    loop_var: _holdfast_proxy
