# Upgrades the host _holdfast_target. Runs on the leader.
- name: Check the cluster before the first upgrade
  ansible.builtin.import_tasks: ready.yml
  when: _holdfast_target == _holdfast_plan.upgrades[0]

- name: Upgrade the packages
  ansible.builtin.import_tasks: packages.yml

- name: Check the cluster after the upgrade
  ansible.builtin.import_tasks: ready.yml
