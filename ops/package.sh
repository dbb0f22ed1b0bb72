#!/usr/bin/env bash
# Installs Meridian from this checkout, or packs it. Run it through make:
#
#   install    the program, shell completion and manual, below $DESTDIR$PREFIX
#   uninstall  removes those files, and no data
#   deb        a Debian package in $DEB_DIR
#   release    archives, packages, an image, a list of components and checksums in $RELEASE_DIR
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

# stage DIR [ARCH] builds everything that is installed into DIR, laid out like a prefix.
stage() {
	local dir=$1 arch=${2:-}
	command -v "$GO" >/dev/null || fail "$GO was not found in PATH." \
		"Install Go 1.26 or newer. If you have it, run make without sudo: it asks for root when it needs to."
	mkdir -p "$dir"/{"${program%/*}","${bash_completion%/*}","${zsh_completion%/*}","${fish_completion%/*}","$manual"}
	echo "package: building meridian"
	# A static program runs on any Linux, whatever the builder's C library.
	CGO_ENABLED=0 "$GO" build -trimpath -o "$dir/$program" ./cmd/meridian
	"$dir/$program" completion bash >"$dir/$bash_completion"
	"$dir/$program" completion zsh >"$dir/$zsh_completion"
	"$dir/$program" completion fish >"$dir/$fish_completion"
	if [[ $arch && $arch != "$("$GO" env GOHOSTARCH)" ]]; then
		echo "package: building meridian for $arch"
		CGO_ENABLED=0 GOARCH=$arch "$GO" build -trimpath -o "$dir/$program" ./cmd/meridian
	fi
	# The checkout's layout is kept, so that links and the paths in alerts resolve.
	find ./*.md LICENSE docs ops/runbooks ops/alerts ops/grafana/meridian.json deploy/{ansible,catalog,cockroach,kubernetes,patroni,systemd} \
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

# version prints the Debian version: the release's number, or between releases one that grows with every commit.
version() {
	local number
	number=$(<cmd/meridian/cli/VERSION)
	if [[ $number != *-dev ]]; then
		echo "$number"
	else
		TZ=UTC git log -1 --date=format-local:%Y%m%d%H%M%S --format="${number%-dev}~dev%cd.%h" 2>/dev/null || echo "${number%-dev}~dev"
	fi
}

# build_deb DIR [ARCH] builds a package into DIR.
build_deb() {
	command -v dpkg-deb >/dev/null || fail "dpkg-deb was not found in PATH." "Build the package on Debian or Ubuntu."
	local out=$1 arch=${2:-$(dpkg --print-architecture)} version=${VERSION:-$(version)} control
	local root=$work/deb-$arch zsh_completion=share/zsh/vendor-completions/_meridian
	stage "$root/usr" "${2:-}"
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
	dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$out" >/dev/null
	echo "Built $out. Install it with: sudo apt-get install $(realpath "$out")"
}

build_release() {
	command -v podman >/dev/null || fail "podman was not found in PATH." "Install it: apt-get install podman"
	local out=${RELEASE_DIR:-bin/release} version=${VERSION:-$(version)} files=$work/release arch
	mkdir -p "$files"
	for arch in ${ARCHES:-amd64 arm64}; do
		stage "$work/$arch" "$arch"
		tar -C "$work/$arch" --owner=0 --group=0 --sort=name -czf "$files/meridian_${version}_linux_$arch.tar.gz" bin share
		build_deb "$files" "$arch" >/dev/null
	done
	(cd "$work/$arch" && "$GO" version -m "$program") | grep -v $'^\tbuild\t' >"$files/components.txt"
	local image=localhost/meridian:${version//[~+]/-}
	# shellcheck disable=SC2086 # IMAGE_ARGS holds several words
	podman build ${IMAGE_ARGS:-} --tag "$image" .
	podman save --quiet --output "$files/meridian_${version}_image.tar" "$image"
	(cd "$files" && sha256sum -- * >"$work/SHA256SUMS")
	install -D -m 0644 -t "$out" "$files"/* "$work/SHA256SUMS"
	echo "Built release $version in $out."
}

case ${1:-} in
install) install_files ;;
uninstall) uninstall_files ;;
deb) build_deb "${DEB_DIR:-bin}" ;;
release) build_release ;;
*)
	echo "usage: ops/package.sh install|uninstall|deb|release" >&2
	exit 2
	;;
esac
