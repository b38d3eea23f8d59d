# Installs or upgrades Holdfast's packages on the host _holdfast_target.
- name: Install the packages
  delegate_to: "{{ _holdfast_target }}"
  vars:
    _holdfast_machine: "{{ _holdfast_plan.machines[_holdfast_target] }}"
  environment:
    DEBIAN_FRONTEND: noninteractive
    # The packages restart the daemons without moving resources. A restart by needrestart would move them.
    NEEDRESTART_SUSPEND: "1"
  block:
    - name: Report the packages
      ansible.builtin.debug:
        msg: "Would install {{ (_holdfast_machine.files or _holdfast_machine.packages) | map('basename') | join(', ') }} on {{ _holdfast_target }}."
      changed_when: true
      when: ansible_check_mode

    - name: Install from the repositories
      ansible.builtin.package:
        name: "{{ _holdfast_machine.packages }}"
        state: "{{ holdfast_package_state }}"
        # Without facts, Ansible 2.14 cannot detect the package manager of a delegated host.
        use: "{{ _holdfast_machine.manager }}"
      when: not ansible_check_mode and not _holdfast_machine.files

    - name: Install from files
      when: not ansible_check_mode and _holdfast_machine.files | length > 0
      block:
        - name: Copy the package files
          ansible.builtin.copy:
            src: "{{ _holdfast_file }}"
            dest: "{{ _holdfast_cache }}/"
            mode: "0644"
          diff: false
          loop: "{{ _holdfast_machine.files }}"
          loop_control:
            loop_var: _holdfast_file

        # Unlike the apt module, apt-get also installs what a package file recommends.
        - name: Install the package files
          ansible.builtin.shell: >-
            apt-get install --yes --no-remove -o DPkg::Lock::Timeout={{ holdfast_timeout | int }}
            {% for file in _holdfast_machine.files %}{{ _holdfast_cache }}/{{ file | basename | quote }} {% endfor %}
            && rm -r {{ _holdfast_cache }}
          changed_when: true
