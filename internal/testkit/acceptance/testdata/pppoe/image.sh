#!/usr/bin/env bash
# Builds vmlinuz and initrd in the current directory from Debian's packages, which it unpacks and does not install.
# The guest runs init beside this file, and server.sh from the current directory.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
here=$(dirname "${BASH_SOURCE[0]}")

kernel=$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image/ {print $2}')
apt-get download -qq "$kernel" ppp pppoe busybox-static
mkdir -p kernel root/{dev,proc,run,sys,tmp,var/log,modules}
dpkg -x linux-image-*.deb kernel
for package in ppp_*.deb pppoe_*.deb busybox-static_*.deb; do dpkg -x "$package" root; done

version=$(ls kernel/lib/modules)
cp "kernel/boot/vmlinuz-$version" vmlinuz
depmod -b kernel "$version"
modprobe -a -d kernel -S "$version" --show-depends virtio_pci virtio_net veth bridge ppp_async pppoe |
	awk '$1 == "insmod" && !seen[$2]++ {print $2}' >modules
number=100
while read -r module; do cp "$module" "root/modules/$((number++)).ko"; done <modules

cp "$(command -v ip)" root/ip # BusyBox's knows no namespaces
ldd root/usr/sbin/{pppd,pppoe-server} root/ip | grep -o '/lib[^ ]*' | sort -u | xargs cp -L --parents -t root
rm -rf root/usr/share root/etc/ppp/ip*
: >root/etc/ppp/options
ln -sfn /run root/var/run
echo 'root:x:0:0::/:/bin/sh' >root/etc/passwd
echo '192.0.2.1 bras' >root/etc/hosts
install -m 755 "$here/init" server.sh root
(cd root && find . | bin/busybox cpio -o -H newc) >initrd
