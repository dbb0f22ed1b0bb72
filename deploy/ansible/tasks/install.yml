# Installs the package. The running program is not restarted.
- name: Make a private directory
  ansible.builtin.tempfile:
    state: directory
  register: upload

- name: Install from it
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ meridian_package }}"
        dest: "{{ upload.path }}/package"
        mode: "0600"

    - name: Install the package
      ansible.builtin.command:
        cmd: "{{ meridian_install | default('dpkg --install package') }}"
        chdir: "{{ upload.path }}"
  always:
    - name: Remove the directory
      ansible.builtin.file:
        path: "{{ upload.path }}"
        state: absent
