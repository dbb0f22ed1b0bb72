# The centre holds the feed of a region below level 9. See ops/runbooks/feed_held.md.
# --limit does not narrow this list, because the centre serves all regions.
- name: Ask every node for its region's level
  ansible.builtin.uri:
    url: "{{ hostvars[item].meridian_url }}/status"
    ca_path: "{{ lookup('env', 'SSL_CERT_FILE') | default(omit, true) }}"
    use_proxy: false
  loop: "{{ groups.nodes }}"
  loop_control:
    label: "{{ item }}"
  register: statuses
  failed_when: false
  check_mode: false

# A node of 0.1.0 states no level. A region that does not respond stops only a run that includes the centre.
- name: Check that every region has level 9
  vars:
    members: >-
      {{ groups.nodes | map('extract', hostvars) | selectattr('meridian_region', 'eq', region)
         | map(attribute='inventory_hostname') | list }}
    responses: "{{ statuses.results | selectattr('item', 'in', members) | selectattr('status', 'eq', 200) | list }}"
    level: "{{ (responses | map(attribute='json.feature_level', default=0) | list + [0]) | max }}"
    with_centre: "{{ ansible_play_hosts_all | intersect(groups.centre | default([])) | length > 0 }}"
  ansible.builtin.assert:
    that: level | int >= 9 or (responses | length == 0 and not with_centre | bool)
    quiet: true
    fail_msg: >-
      Region {{ region }} {{ 'is below feature level 9' if responses else 'does not respond' }}.
      No payment reaches a region below level 9 once the centre is upgraded.
      See "Upgrading" in docs/admin/compatibility.md.
  loop: "{{ groups.nodes | map('extract', hostvars, 'meridian_region') | unique | list }}"
  loop_control:
    loop_var: region
