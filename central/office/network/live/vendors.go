package live

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// What the user replaces in a vendor's settings, where the page does not know the value.
const (
	unknownServer = "SERVER-ADDRESS"
	unknownSecret = "SHARED-SECRET"
)

// vendorSettings are the lines that make a vendor's NAS use Meridian. A line with {coa} is left out if the NAS has no
// CoA address, and one with {many} if there are at most two servers. One with {server} or {name} is repeated for each
// server. No line sets the source address, because the registered one may be that of a NAT.
var vendorSettings = map[string]string{
	"mikrotik": `/radius add service=ppp,hotspot address={server} secret={secret} authentication-port={auth} accounting-port={acct} timeout=3s
/radius incoming set accept=yes port={coa}
/ppp aaa set use-radius=yes accounting=yes
/ip hotspot profile set default use-radius=yes radius-interim-update=received
/ip firewall filter disable [find action=fasttrack-connection]`,

	"accel-ppp": `[radius]
nas-identifier=accel-ppp
gw-ip-address=10.255.255.254
server={server},{secret},auth-port={auth},acct-port={acct},fail-timeout=15,max-fail=3
acct-timeout=0
acct-delay-time=1
dae-server=0.0.0.0:{coa},{secret}

[shaper]
attr=Filter-Id`,

	"pppd": `# radiusclient.conf
authserver {auth list}
acctserver {acct list}

# servers
{server} {secret}`,

	"coovachilli": `radiusserver1  {first}
radiusserver2  {second}
radiusauthport {auth}
radiusacctport {acct}
radiussecret   {secret}
coaport        {coa}
swapoctets
coanoipcheck{many}`,

	"cisco": `aaa new-model
radius server {name}
 address {family} {server} auth-port {auth} acct-port {acct}
 key {secret}
aaa group server radius meridian
 server name {name}
aaa authentication ppp default group meridian
aaa authorization network default group meridian
aaa accounting network default start-stop group meridian
aaa accounting update periodic 5
aaa server radius dynamic-author
 client {server} server-key {secret}
 port {coa}`,

	"juniper": `set access radius-server {server} port {auth} accounting-port {acct} secret {secret}
set access radius-server {server} dynamic-request-port {coa}
set access profile meridian authentication-order radius
set access profile meridian radius authentication-server {server}
set access profile meridian radius accounting-server {server}
set access profile meridian accounting order radius
set access profile meridian accounting update-interval 10
set access profile meridian accounting statistics volume-time
set access-profile meridian`,

	"huawei": `radius-server group meridian
 radius-server authentication {server} {auth}
 radius-server accounting {server} {acct}
 radius-server shared-key-cipher {secret}
 quit
radius-server authorization {server} shared-key-cipher {secret} server-group meridian
commit`,

	"nokia": `/configure router radius-server server {name} address {server} secret {secret} auth-port {auth} acct-port {acct} create
    accept-coa
/configure aaa radius-coa-port {coa}
/configure aaa radius-server-policy meridian create
    servers router Base
    servers server {n} name {name}
/configure subscriber-mgmt authentication-policy meridian create
    radius-server-policy meridian
    pppoe-access-method pap-chap
    accept-authorization-change
    include-radius-attribute calling-station-id mac
/configure subscriber-mgmt radius-accounting-policy meridian create
    radius-server-policy meridian
    no queue-instance-accounting
    session-accounting interim-update
    update-interval 5
    include-radius-attribute user-name
    include-radius-attribute calling-station-id mac
    include-radius-attribute framed-ip-addr
    include-radius-attribute delegated-ipv6-prefix
    include-radius-attribute std-acct-attributes`,
}

// maxListed is how many servers pppd takes on a line. It does not check that itself.
const maxListed = 8

// plainSecret matches the secrets that no vendor's syntax needs quoted.
var plainSecret = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

func (s RADIUSServer) address() string { return cmp.Or(s.Address, unknownServer) }

// auth and acct return the standard ports if the region has not named its own.
func (s RADIUSServer) auth() string { return strconv.Itoa(int(cmp.Or(s.AuthPort, 1812))) }
func (s RADIUSServer) acct() string { return strconv.Itoa(int(cmp.Or(s.AcctPort, 1813))) }

// settings returns the lines to copy into the NAS, or "" for a vendor that has none. secret may be empty.
func (c NASContact) settings(secret string) string {
	if !plainSecret.MatchString(secret) {
		secret = unknownSecret
	}
	servers := c.servers()
	lines := slices.DeleteFunc(strings.Split(vendorSettings[c.Vendor], "\n"), func(line string) bool {
		return c.CoA == "" && strings.Contains(line, "{coa}") || len(servers) <= 2 && strings.Contains(line, "{many}")
	})
	family := "ipv4"
	if c.firstAddress().Is6() {
		family = "ipv6"
	}
	var auths, accts []string
	for _, s := range servers[:min(len(servers), maxListed)] {
		auths, accts = append(auths, s.address()+":"+s.auth()), append(accts, s.address()+":"+s.acct())
	}
	first, second := servers[0], servers[min(1, len(servers)-1)]
	return strings.NewReplacer(
		"{secret}", secret, "{coa}", c.coaPort(), "{family}", family, "{many}", "",
		"{first}", first.address(), "{second}", second.address(), "{auth}", first.auth(), "{acct}", first.acct(),
		"{auth list}", strings.Join(auths, ","), "{acct list}", strings.Join(accts, ","),
	).Replace(strings.TrimSpace(strings.Join(forEachServer(lines, servers), "\n")))
}

// forEachServer repeats each line that names a server, together with the lines that are indented below it.
func forEachServer(lines []string, servers []RADIUSServer) (out []string) {
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
	for len(lines) > 0 {
		if !strings.Contains(lines[0], "{server}") && !strings.Contains(lines[0], "{name}") {
			out, lines = append(out, lines[0]), lines[1:]
			continue
		}
		end := 1
		for end < len(lines) && indent(lines[end]) > indent(lines[0]) {
			end++
		}
		for i, s := range servers {
			name, number := "meridian", strconv.Itoa(i+1)
			if i > 0 {
				name += "-" + number
			}
			fill := strings.NewReplacer("{server}", s.address(), "{auth}", s.auth(), "{acct}", s.acct(), "{name}", name, "{n}", number)
			out = append(out, fill.Replace(strings.Join(lines[:end], "\n")))
		}
		lines = lines[end:]
	}
	return out
}

func (n NAS) coaPort() string { return n.CoA[strings.LastIndex(n.CoA, ":")+1:] }
