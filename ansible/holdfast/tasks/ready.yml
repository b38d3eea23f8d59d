# Every node is asked, because each node has its own connections to the lock servers.
- name: Wait until all nodes and lock servers are ready
  holdfast_ready:
    timeout: "{{ holdfast_timeout }}"
    serving: true
  delegate_to: "{{ _holdfast_node }}"
  loop: "{{ _holdfast_plan.nodes }}"
  loop_control:
    loop_var: _holdfast_node
  when: not ansible_check_mode
