#!/usr/bin/env bash
# Installs Meridian from this checkout, or packs it. Run it through make:
#
#   install    the program, shell completion and manual, below $DESTDIR$PREFIX
#   uninstall  removes those files, and no data
#   deb        a Debian package in $DEB_DIR
#
# Exit status: 0 done, 2 wrong use, 3 something that is needed is missing.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022

GO=${GO:-go}
PREFIX=${PREFIX:-/usr/local}
PREFIX=${PREFIX/#\~\//$HOME/}
target=${DESTDIR:-}$PREFIX

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
	printf 'package: %s\n' "$@" >&2
	exit 3
}

program=bin/meridian
bash_completion=share/bash-completion/completions/meridian
zsh_completion=share/zsh/site-functions/_meridian
fish_completion=share/fish/vendor_completions.d/meridian.fish
manual=share/doc/meridian

# stage DIR builds everything that is installed into DIR, laid out like a prefix.
stage() {
	local dir=$1
	command -v "$GO" >/dev/null || fail "$GO was not found in PATH." \
		"Install Go 1.26 or newer. If you have it, run make without sudo: it asks for root when it needs to."
	mkdir -p "$dir"/{"${program%/*}","${bash_completion%/*}","${zsh_completion%/*}","${fish_completion%/*}","$manual"}
	echo "package: building meridian"
	# A static program runs on any Linux, whatever the builder's C library.
	CGO_ENABLED=0 "$GO" build -trimpath -o "$dir/$program" ./cmd/meridian
	"$dir/$program" completion bash >"$dir/$bash_completion"
	"$dir/$program" completion zsh >"$dir/$zsh_completion"
	"$dir/$program" completion fish >"$dir/$fish_completion"
	# The checkout's layout is kept, so that links and the paths in alerts resolve.
	find ./*.md LICENSE docs ops/runbooks ops/alerts ops/grafana/meridian.json deploy/catalog deploy/systemd \
		-type f ! -name '*.go' ! -name '*_test.yml' -exec cp --parents --no-preserve=mode -t "$dir/$manual" {} +
}

# write COMMAND... runs a command that changes $target, through sudo if this user may not.
write() {
	local dir=$target/bin
	while [[ ! -e $dir ]]; do dir=$(dirname "$dir"); done
	if [[ -w $dir ]]; then
		"$@"
	elif command -v sudo >/dev/null; then
		sudo "$@"
	else
		fail "$dir is not writable and there is no sudo." "Run as root, or use another prefix: make install PREFIX=~/.local"
	fi
}

install_files() {
	local file
	stage "$work"
	# install replaces the file, so a running Meridian is not disturbed.
	write install -D -m 0755 "$work/$program" "$target/$program"
	for file in "$bash_completion" "$zsh_completion" "$fish_completion"; do
		write install -D -m 0644 "$work/$file" "$target/$file"
	done
	write rm -rf "$target/$manual"
	write install -d "$target/$manual"
	write cp -R "$work/$manual/." "$target/$manual"
	write chmod -R a+rX "$target/$manual"
	echo "Installed $target/$program. The manual is in $target/$manual."
	[[ -z ${DESTDIR:-} ]] || return 0
	[[ :$PATH: == *:$PREFIX/bin:* ]] || echo "Add $PREFIX/bin to your PATH."
	[[ ${POSTGRESQL:-yes} == no ]] || ops/setup.sh --runtime
}

uninstall_files() {
	write rm -f "$target"/{"$program","$bash_completion","$zsh_completion","$fish_completion"}
	write rm -rf "$target/$manual"
	echo "Removed Meridian from $target. Data directories were not touched."
}

# version prints a Debian version that grows with every commit.
version() {
	local tag
	if tag=$(git describe --tags --match 'v[0-9]*' 2>/dev/null); then
		sed -E 's/^v//; s/-([0-9]+)-(g[0-9a-f]+)$/+\1.\2/; s/-/~/g' <<<"$tag"
	else
		TZ=UTC git log -1 --date=format-local:%Y%m%d%H%M%S --format='0~git%cd.%h' 2>/dev/null || echo '0~unknown'
	fi
}

build_deb() {
	command -v dpkg-deb >/dev/null || fail "dpkg-deb was not found in PATH." "Build the package on Debian or Ubuntu."
	local root=$work/root out=${DEB_DIR:-bin} version=${VERSION:-$(version)} arch control
	arch=$(dpkg --print-architecture)
	zsh_completion=share/zsh/vendor-completions/_meridian
	stage "$root/usr"
	install -D -m 0644 -t "$root/usr/lib/systemd/system" deploy/systemd/*.service
	mv "$root/usr/$manual/LICENSE" "$root/usr/$manual/copyright"
	ln -s copyright "$root/usr/$manual/LICENSE"

	control=$(<deploy/debian/control)
	control=${control/@VERSION@/"$version"}
	control=${control/@ARCH@/"$arch"}
	control=${control/@MAINTAINER@/"${DEBFULLNAME:-Meridian} <${DEBEMAIL:-root@localhost}>"}
	control=${control/@SIZE@/"$(du -sk "$root" | cut -f1)"}
	install -D -m 0755 -t "$root/DEBIAN" deploy/debian/{postinst,prerm,postrm}
	printf '%s\n' "$control" >"$root/DEBIAN/control"
	(cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)

	mkdir -p "$out"
	out=$out/meridian_${version}_$arch.deb
	dpkg-deb --root-owner-group -Zgzip --build "$root" "$out" >/dev/null
	echo "Built $out. Install it with: sudo apt-get install $(realpath "$out")"
}

case ${1:-} in
install) install_files ;;
uninstall) uninstall_files ;;
deb) build_deb ;;
*)
	echo "usage: ops/package.sh install|uninstall|deb" >&2
	exit 2
	;;
esac
