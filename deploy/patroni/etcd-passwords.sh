#!/usr/bin/env bash
# Makes a new etcd cluster ask for passwords. Run it once, on one of its machines: etcd-passwords.sh ADDRESS
# It reads two lines: the password of etcd's user root, and that of the user patroni, who gets only Patroni's keys.
set -euo pipefail
if (($# != 1)); then
	echo "usage: $0 ADDRESS" >&2
	exit 2
fi
read -rsp $'Password for root:\n' root
read -rsp $'Password for patroni:\n' patroni
if [[ -z $root || -z $patroni || $root$patroni == *[[:space:]]* ]]; then
	echo "$0: give two passwords without spaces" >&2
	exit 2
fi

tls=${TLS_DIR:-/etc/etcd/tls}
ctl=(etcdctl --endpoints "https://$1:2379" --cacert "$tls/ca.crt" --cert "$tls/machine.crt" --key "$tls/machine.key")
"${ctl[@]}" user add root --interactive=false <<<"$root"
"${ctl[@]}" user add patroni --interactive=false <<<"$patroni"
"${ctl[@]}" role add patroni
"${ctl[@]}" role grant-permission patroni --prefix readwrite /service/
"${ctl[@]}" user grant-role patroni patroni
"${ctl[@]}" auth enable
