# Upgrades the centre's servers, and then region by region one node at a time. It stops at the first failure.
# "Upgrading with Ansible" in docs/admin/compatibility.md explains the variables.
#
#   ansible-playbook -i inventory.yml upgrade.yml -e meridian_package=$PWD/meridian.deb -e meridian_hold_level=9

- name: Check the regions before anything is changed
  hosts: centre:nodes
  any_errors_fatal: true
  gather_facts: false
  tasks:
    - name: Check the feature levels
      run_once: true
      delegate_to: localhost
      become: false
      block:
        - ansible.builtin.import_tasks: tasks/levels.yml

- name: Upgrade the centre
  hosts: centre
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  become: true
  tasks:
    - name: Replace the server
      when: meridian_back_to_level is not defined
      block:
        - ansible.builtin.import_tasks: tasks/install.yml
        - ansible.builtin.import_tasks: tasks/restart.yml

- name: Order the nodes
  hosts: nodes
  any_errors_fatal: true
  gather_facts: false
  tasks:
    - name: Sort them by region
      run_once: true
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: nodes_by_region
      loop: >-
        {{ ansible_play_hosts_all | map('extract', hostvars) | sort(attribute='meridian_region')
           | map(attribute='inventory_hostname') | list }}
      changed_when: false

- name: Upgrade the regions
  hosts: nodes_by_region
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  become: true
  vars:
    ctl_edge: ["{{ meridian_program | default('meridian') }}", ctl, edge, --json, --url, "{{ meridian_url }}"]
    config: "{{ meridian_node_config | default('/var/lib/meridian/node.yaml') }}"
  tasks:
    - name: Check that the earlier release supports the region's feature level
      when: meridian_back_to_level is defined
      delegate_to: localhost
      become: false
      ansible.builtin.command:
        argv: "{{ ctl_edge + ['members'] }}"
      register: members
      changed_when: false
      failed_when: members.rc != 0 or (members.stdout | from_json).level > meridian_back_to_level | int

    - ansible.builtin.import_tasks: tasks/install.yml

    - name: Hold the feature level
      when: meridian_hold_level is defined and meridian_back_to_level is not defined
      ansible.builtin.lineinfile:
        path: "{{ config }}"
        regexp: "^hold_level:"
        line: "hold_level: {{ meridian_hold_level | int }}"

    - name: Remove the hold, which the earlier release does not need
      when: meridian_back_to_level is defined
      ansible.builtin.lineinfile:
        path: "{{ config }}"
        regexp: "^hold_level:"
        state: absent

    - name: Wait until the node can be stopped, and hand over its leadership
      when: not meridian_downtime | default(false) | bool
      delegate_to: localhost
      become: false
      ansible.builtin.command:
        argv: "{{ ctl_edge + ['prepare-stop', '--wait', meridian_wait | default(600) ~ 's'] }}"

    - ansible.builtin.import_tasks: tasks/restart.yml
