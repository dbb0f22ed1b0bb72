#!/usr/bin/env bash
# Makes the certificates of etcd and Patroni: certificates.sh DIRECTORY ADDRESS...
# DIRECTORY gets a CA, unless it has one, and for each machine's IP address a folder to copy to that machine.
set -euo pipefail
if (($# < 2)); then
	echo "usage: $0 DIRECTORY ADDRESS..." >&2
	exit 2
fi
umask 077
mkdir -p "$1"
cd "$1"
shift

request=(openssl req -x509 -days 3650 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc)
[[ -f ca.key ]] || "${request[@]}" -subj "/CN=Meridian database CA" -addext keyUsage=critical,keyCertSign -keyout ca.key -out ca.crt
for address; do
	mkdir -p "$address"
	cp ca.crt "$address"
	# Patroni uses etcd's HTTP gateway, which refuses a client certificate that has a common name.
	"${request[@]}" -CA ca.crt -CAkey ca.key -subj "/O=Meridian database/OU=$address" \
		-addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=IP:$address" \
		-keyout "$address/machine.key" -out "$address/machine.crt"
done
