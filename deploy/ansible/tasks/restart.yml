- name: Restart Meridian
  ansible.builtin.command:
    cmd: "{{ meridian_restart | default('systemctl restart meridian') }}"

- name: Wait until it is ready
  delegate_to: localhost
  become: false
  ansible.builtin.uri:
    url: "{{ meridian_url }}/readyz"
    ca_path: "{{ lookup('env', 'SSL_CERT_FILE') | default(omit, true) }}"
    use_proxy: false
  register: ready
  until: ready.status == 200
  retries: "{{ (meridian_wait | default(600) | int) // 2 }}"
  delay: 2
