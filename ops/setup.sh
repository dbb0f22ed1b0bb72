#!/usr/bin/env bash
# Makes this machine ready to build, test and demonstrate Meridian: checks the
# tools that a person brings, installs what is missing from Debian's packages.
# DuckDB, which Debian lacks, comes from conda-forge through micromamba.
# Running it again changes nothing. Exit status: 0 ready, 3 something is missing
# that could not be installed; what to run is then the last line.
#
# PostgreSQL is installed for its programs alone: Meridian starts private
# servers from them. The distribution's own cluster is neither created nor
# started. With --runtime, nothing else is installed: that is all `meridian up`,
# `make demo` and `make test` need.
# With --peer, FreeRADIUS is installed too, for `meridian bench peer`. Debian starts it as a service.
set -euo pipefail

fail() {
	printf 'setup: %s\n' "$@" >&2
	exit 3
}

# program PATH...: is one of these an executable?
found() {
	local path
	for path in "$@"; do
		if [[ $path == /* ]]; then
			[[ -x $path ]] && return 0
		elif command -v "$path" >/dev/null 2>&1; then
			return 0
		fi
	done
	return 1
}

shopt -s nullglob
missing=()
want_promtool=
want_freeradius=
freeradius_root=/usr/local/lib/meridian-freeradius
want_postfix=
postfix_root=/usr/local/lib/meridian-postfix
want_diameter=
diameter_root=/usr/local/lib/meridian-diameter
want_duckdb=
duckdb_root=/usr/local/lib/meridian-duckdb
servers=() # packages that would start a service: only the daemon is taken out of each
needed="initdb and postgres"
found /usr/lib/postgresql/*/bin/initdb initdb || missing+=(postgresql)
if [[ ${1:-} != --runtime ]]; then
	for tool in go gcc git; do
		found "$tool" || fail "$tool was not found in PATH." \
			"Install it: Go 1.26 or newer from https://go.dev/dl/, gcc and git by: apt-get install -y gcc libc6-dev git"
	done
	needed+=", FreeRADIUS with its PostgreSQL driver, radclient, eapol_test, radsecproxy, hostapd, strongSwan, MariaDB, Postfix, ip, nft, openvpn with its RADIUS plugin, Chromium's headless shell with Arabic fonts, qpdf, pdftotext, zbarimg, hb-shape, Perl's Net::SMPP, and promtool"
	found radclient || missing+=(freeradius-utils)
	driver=usr/lib/freeradius/rlm_sql_postgresql.so
	[[ -e /$driver || -e $freeradius_root/$driver ]] || { want_freeradius=1; missing+=(libpq5 libsystemd0); }
	found $postfix_root/usr/lib/postfix/sbin/master || want_postfix=1
	needed+=", and for Diameter: Kamailio with its IMS modules, sipp, freeDiameter and Erlang"
	found python3 || missing+=(python3) # for the script in the page about Open5GS
	found sipp || missing+=(sip-tester)
	found $diameter_root/usr/sbin/kamailio || { want_diameter=1; missing+=(libfdcore6 libmnl0 libpcre3 libxml2); }
	found eapol_test || missing+=(eapoltest)
	found radsecproxy /usr/sbin/radsecproxy || servers+=(radsecproxy)
	found hostapd /usr/sbin/hostapd || { servers+=(hostapd); missing+=(libnl-genl-3-200 libnl-route-3-200 libsqlite3-0); }
	found charon /usr/lib/ipsec/charon || servers+=(strongswan-charon)
	# Flow exporters.
	found softflowd /usr/sbin/softflowd || { servers+=(softflowd); missing+=(libpcap0.8); }
	found pmacctd /usr/sbin/pmacctd ||
		{ servers+=(pmacct); missing+=(libjansson4 libmariadb3 libmaxminddb0 libpcap0.8 libpq5 librabbitmq4 librdkafka1 libsqlite3-0 libzmq5); }
	found nfcapd || servers+=(nfdump) # `meridian bench flows` compares with its collector
	# These hold the programs and no service.
	for plugin in vici:strongswan-swanctl socket-default:strongswan-libcharon openssl:libstrongswan-standard-plugins \
		eap-radius:libcharon-extra-plugins eap-mschapv2:libcharon-extauth-plugins; do
		[[ -e /usr/lib/ipsec/plugins/libstrongswan-${plugin%:*}.so ]] || missing+=("${plugin#*:}")
	done
	found mariadbd /usr/sbin/mariadbd || missing+=(mariadb-server-core)
	found mariadb || missing+=(mariadb-client-core)
	found ip /usr/sbin/ip /sbin/ip || missing+=(iproute2)
	found nft /usr/sbin/nft /sbin/nft || missing+=(nftables)
	found curl || missing+=(curl)
	found openvpn /usr/sbin/openvpn || missing+=(openvpn)
	[[ -e /usr/lib/openvpn/radiusplugin.so ]] || missing+=(openvpn-auth-radius)
	found /usr/lib/chromium/chromium-headless-shell || missing+=(chromium-headless-shell)
	# The tests of PDF files read them with these.
	found qpdf || missing+=(qpdf)
	found pdftotext || missing+=(poppler-utils)
	found zbarimg || missing+=(zbar-tools)
	found hb-shape || missing+=(libharfbuzz-bin)
	# The SMPP tests send to an SMSC built on this.
	perl -MNet::SMPP -e 1 2>/dev/null || missing+=(libnet-smpp-perl)
	# For the browser tests' screenshots. Other systems keep their fonts elsewhere.
	if found apt-get; then
		[[ -e /usr/share/fonts/truetype/noto/NotoSansArabic-Regular.ttf ]] || missing+=(fonts-noto-core)
		[[ -d /usr/share/fonts/opentype/inter ]] || missing+=(fonts-inter)
	fi
	# promtool is one program of a package whose server is not wanted here.
	found promtool || want_promtool=1
	needed+=", and DuckDB's command line"
	found duckdb || want_duckdb=1
fi
if [[ ${1:-} == --peer ]]; then
	[[ -e /usr/lib/freeradius/rlm_sql_postgresql.so ]] || missing+=(freeradius freeradius-postgresql)
fi
((${#missing[@]} + ${#servers[@]})) || [[ $want_promtool$want_postfix$want_duckdb ]] || exit 0

wanted="${missing[*]}${want_promtool:+ promtool}${want_freeradius:+ freeradius}${want_postfix:+ postfix}${servers[*]:+ ${servers[*]}}"
wanted+=${want_duckdb:+ duckdb}
command_line="ops/setup.sh${1:+ $1}"
found apt-get || fail "missing: $wanted; this is not a Debian system." \
	"Install what provides $needed."

as_root=()
if ((EUID != 0)); then
	found sudo || fail "missing: $wanted; installing them needs root." "Run as root: $command_line"
	if [[ -t 0 ]]; then
		as_root=(sudo)
	else
		sudo -n true 2>/dev/null || fail "missing: $wanted; sudo asks for a password and there is no terminal." \
			"Run: sudo $command_line"
		as_root=(sudo -n)
	fi
fi
root() { "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive "$@"; }
install() { root apt-get install -y -q -o DPkg::Lock::Timeout=120 --no-install-recommends "$@"; }

echo "setup: installing $wanted"
root apt-get update -qq || echo "setup: the package lists could not be refreshed, trying with the old ones" >&2
if [[ " ${missing[*]} " == *" postgresql "* ]]; then
	# Before the server's package, which would create and start a cluster.
	install postgresql-common || fail "could not install postgresql-common." "Run as root: $command_line"
	root mkdir -p /etc/postgresql-common/createcluster.d
	root sh -c 'echo "create_main_cluster = false" > /etc/postgresql-common/createcluster.d/meridian.conf'
fi
if ((${#missing[@]})); then
	install "${missing[@]}" || fail "could not install ${missing[*]}." "Run as root: $command_line"
fi
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
for server in "${servers[@]}"; do
	(cd "$tmp" && apt-get download -qq "$server" && dpkg-deb -x "$server"_*.deb .) ||
		fail "could not get $server out of Debian's package." "Run: $command_line"
	daemon=usr/sbin/$server
	[[ $server != strongswan-charon ]] || daemon=usr/lib/ipsec/charon
	[[ $server != pmacct ]] || daemon=usr/sbin/pmacctd
	[[ $server != nfdump ]] || daemon=usr/bin/nfcapd
	root install -m 0755 "$tmp/$daemon" /usr/local/bin/
done
if [[ $want_freeradius ]]; then
	# Its packages would start a service too, so they are only unpacked.
	for package in freeradius freeradius-postgresql; do
		(cd "$tmp" && apt-get download -qq "$package" && root dpkg-deb -x "$package"_*.deb "$freeradius_root") ||
			fail "could not unpack Debian's package $package." "Run: $command_line"
	done
fi
if [[ $want_postfix ]]; then
	# Its package would ask questions and replace the machine's mail server, so it is only unpacked.
	mapfile -t libraries < <(apt-cache depends postfix | awk '$1 == "Depends:" && $2 ~ /^lib/ {print $2}')
	install --no-upgrade "${libraries[@]}" || fail "could not install ${libraries[*]}." "Run as root: $command_line"
	(cd "$tmp" && apt-get download -qq postfix && root dpkg-deb -x postfix_*.deb "$postfix_root") ||
		fail "could not unpack Debian's package postfix." "Run: $command_line"
fi
if [[ $want_diameter ]]; then
	# Kamailio, freeDiameter and Erlang would each start a service, so they are only unpacked.
	for package in erlang-{base,diameter,examples,syntax-tools} freediameterd kamailio-ims-modules kamailio; do
		(cd "$tmp" && apt-get download -qq "$package" && root dpkg-deb -x "$package"_*.deb "$diameter_root") ||
			fail "could not unpack Debian's package $package." "Run: $command_line"
	done
fi
if [[ $want_promtool ]]; then
	# The package would start a server: only its checker is taken out of it.
	(cd "$tmp" && apt-get download -qq prometheus && dpkg-deb -x prometheus_*.deb .) ||
		fail "could not get promtool out of Debian's package prometheus." "Run: $command_line"
	root install -m 0755 "$tmp/usr/bin/promtool" /usr/local/bin/promtool
fi
if [[ $want_duckdb ]]; then
	found micromamba || fail "missing: duckdb, which Debian does not have." \
		"Put DuckDB's command line or micromamba into PATH, and run: $command_line"
	root "$(command -v micromamba)" create -y -q -p "$duckdb_root" --override-channels -c conda-forge duckdb-cli ||
		fail "could not install duckdb-cli from conda-forge." "Run: $command_line"
	root ln -sf "$duckdb_root/bin/duckdb" /usr/local/bin/duckdb
fi
echo "setup: done"
