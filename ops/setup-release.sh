#!/usr/bin/env bash
# Installs what make test-release needs beyond ops/setup.sh, as root, and starts none of its services.
# Exit status: 0 ready, 3 something could not be installed.
set -euo pipefail

missing=()
for package in patroni python3-etcd etcd-server etcd-client pgbouncer podman runc systemd-container debootstrap \
	qemu-system-x86 kmod ansible-core keepalived; do
	[[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] || missing+=("$package")
done
((${#missing[@]})) || exit 0

echo "setup: installing ${missing[*]}"
# A masked unit is neither enabled nor started by its package.
for service in patroni:patroni etcd-server:etcd pgbouncer:pgbouncer keepalived:keepalived; do
	if [[ -d /run/systemd/system && " ${missing[*]} " == *" ${service%:*} "* ]]; then
		systemctl mask "${service#*:}.service"
	fi
done
apt-get update -qq || true
DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}" || exit 3
