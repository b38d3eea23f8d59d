- name: Manage the cluster
  any_errors_fatal: true
  block:
    - name: Check the variables
      ansible.builtin.assert:
        quiet: true
        that:
          - holdfast_cluster | string | length > 0
          - inventory_hostname in _holdfast_hosts
          - holdfast_arbiter not in holdfast_nodes
        fail_msg: "set holdfast_cluster, and put each host in exactly one of the groups 'nodes' and 'arbiter'"

    - name: Inspect the machine
      holdfast_machine:
        host: "{{ inventory_hostname }}"
        cluster: "{{ holdfast_cluster }}"
        role: "{{ 'arbiter' if inventory_hostname == holdfast_arbiter else 'node' }}"
        offered: "{{ query('ansible.builtin.fileglob', holdfast_package_dir ~ '/holdfast*.deb') if holdfast_package_dir else omit }}"
        proxies: "{{ holdfast_proxies }}"
      register: _holdfast_inspected

    - name: Look for a newer version in the repositories
      ansible.builtin.package:
        name: "{{ _holdfast_inspected.machine.packages }}"
        state: "{{ holdfast_package_state }}"
      check_mode: true
      register: _holdfast_newer
      when: not holdfast_package_dir and holdfast_package_state != 'present' and not _holdfast_inspected.machine.outdated

    - name: Plan the changes
      ansible.builtin.set_fact:
        _holdfast_plan: "{{ lookup('holdfast_plan', *_holdfast_hosts, inventory=_holdfast_arbiters + holdfast_nodes) }}"

    - name: Prepare new machines
      ansible.builtin.include_tasks: prepare.yml
      when: >-
        inventory_hostname in _holdfast_plan.installs or
        (_holdfast_inspected.machine.missing_proxies + _holdfast_inspected.machine.enabled_proxies) | length > 0

    - name: Form the cluster
      ansible.builtin.import_tasks: cluster.yml

    # The leader delegates each upgrade, so the upgrades are sequential and the first failure ends them.
    - name: Upgrade one machine at a time
      ansible.builtin.include_tasks: upgrade.yml
      loop: "{{ _holdfast_plan.upgrades }}"
      loop_control:
        loop_var: _holdfast_target
      when: _holdfast_leads | bool

    - name: Push the files
      holdfast_files:
        files: "{{ query('holdfast_contents', *holdfast_files) }}"
        deferred: "{{ ansible_check_mode and not _holdfast_plan.can_preview }}"
      register: _holdfast_pushed
      when: _holdfast_leads | bool and holdfast_files | length > 0

    - name: Apply the configuration
      holdfast_apply:
        files: "{{ query('holdfast_contents', *([holdfast_configuration] | flatten)) }}"
        rollback_after: "{{ holdfast_rollback_after }}"
        timeout: "{{ holdfast_timeout }}"
        deferred: "{{ ansible_check_mode and not _holdfast_plan.can_preview }}"
        files_missing: "{{ _holdfast_pushed.missing | default(false) }}"
      when: _holdfast_leads | bool and holdfast_configuration | length > 0
