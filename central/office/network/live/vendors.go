package live

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// What the user replaces in a vendor's settings, where the page does not know the value.
const (
	unknownServer = "SERVER-ADDRESS"
	unknownSecret = "SHARED-SECRET"
)

// vendorSettings are the lines that make a vendor's NAS use Meridian. A line with {coa} is left out if the NAS has no
// CoA address. No line sets the source address, because the registered one may be that of a NAT.
var vendorSettings = map[string]string{
	"mikrotik": `/radius add service=ppp,hotspot address={server} secret={secret} authentication-port={auth} accounting-port={acct} timeout=3s
/radius incoming set accept=yes port={coa}
/ppp aaa set use-radius=yes accounting=yes
/ip hotspot profile set default use-radius=yes radius-interim-update=received
/ip firewall filter disable [find action=fasttrack-connection]`,

	"accel-ppp": `[radius]
nas-identifier=accel-ppp
server={server},{secret},auth-port={auth},acct-port={acct}
dae-server=0.0.0.0:{coa},{secret}

[shaper]
attr=Filter-Id`,

	"pppd": `# radiusclient.conf
authserver {server}:{auth}
acctserver {server}:{acct}

# servers
{server} {secret}`,

	"coovachilli": `radiusserver1  {server}
radiusserver2  {server}
radiusauthport {auth}
radiusacctport {acct}
radiussecret   {secret}
coaport        {coa}`,

	"cisco": `aaa new-model
radius server meridian
 address {family} {server} auth-port {auth} acct-port {acct}
 key {secret}
aaa group server radius meridian
 server name meridian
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

	"nokia": `/configure router radius-server server meridian address {server} secret {secret} auth-port {auth} acct-port {acct} create
    accept-coa
/configure aaa radius-coa-port {coa}
/configure aaa radius-server-policy meridian create
    servers router Base
    servers server 1 name meridian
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

// plainSecret matches the secrets that no vendor's syntax needs quoted.
var plainSecret = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// ports returns the RADIUS ports, or the standard ones if the region has not named its own.
func (c NASContact) ports() (auth, acct string) {
	return strconv.Itoa(int(cmp.Or(c.AuthPort, 1812))), strconv.Itoa(int(cmp.Or(c.AcctPort, 1813)))
}

// settings returns the lines to copy into the NAS, or "" for a vendor that has none. secret may be empty.
func (c NASContact) settings(secret string) string {
	if !plainSecret.MatchString(secret) {
		secret = unknownSecret
	}
	var kept strings.Builder
	for line := range strings.Lines(vendorSettings[c.Vendor]) {
		if c.CoA != "" || !strings.Contains(line, "{coa}") {
			kept.WriteString(line)
		}
	}
	family := "ipv4"
	if c.firstAddress().Is6() {
		family = "ipv6"
	}
	auth, acct := c.ports()
	return strings.NewReplacer("{server}", cmp.Or(c.Server, unknownServer), "{secret}", secret, "{auth}", auth, "{acct}", acct,
		"{coa}", c.coaPort(), "{family}", family).Replace(strings.TrimSpace(kept.String()))
}

func (n NAS) coaPort() string { return n.CoA[strings.LastIndex(n.CoA, ":")+1:] }
