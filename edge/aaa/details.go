package aaa

import (
	"bytes"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/uptime"
	"meridian/radius"
	"meridian/radius/attr"
)

// Attributes that tell a service session from a session of its own.
const (
	vendorCisco   = 9
	vendorJuniper = 4874
	vendorNokia   = 6527

	ciscoAVPair           = 1
	juniperServiceSession = 83  // ERX-Service-Session
	nokiaServiceActivate  = 151 // Alc-Sub-Serv-Activate

	portTypeWireless = 19 // NAS-Port-Type IEEE 802.11
)

const (
	acctLinkCount   attr.Type = 51 // RFC 2866 section 5.12
	framedIPv6Route attr.Type = 99 // RFC 3162 section 2.5
)

// Vendors' attributes with a subscriber's IPv6 address.
const (
	huaweiIPv6Address = 158 // Huawei-Framed-IPv6-Address
	nokiaIPv6Address  = 99  // Alc-Ipv6-Address
)

// maxPrefixes bounds the IPv6 prefixes of one kind that a session keeps.
const maxPrefixes = 4

// level is the region's feature level, which says what every node can read. It never falls, so the replica is asked
// only until it has the highest.
func (h *Handler) level() uint64 {
	if h.knownLevel.Load() < command.Level {
		h.log.View(func(s *fsm.State) { h.knownLevel.Store(s.Level) })
	}
	return h.knownLevel.Load()
}

// details returns what a login and an accounting request have in common.
func (h *Handler) details(req *radius.Request) command.Details {
	level := h.level()
	if level < command.LevelIdentity {
		return command.Details{}
	}
	d := command.Details{Present: true, Attributes: attributesOf(req.Attributes)}
	protocol, _ := req.Attributes.Uint32(attr.FramedProtocol)
	d.PPP = protocol == attr.ProtocolPPP && level >= command.LevelLines
	if level >= command.LevelOutages {
		d.Circuit = uptime.Circuit(agentIDs(req.Attributes))
	}
	if req.Client.Shared {
		d.Source = req.Source.Addr().Unmap().WithZone("").String()
	}
	if nas := h.registry.nas(req.Client.ID); nas != nil && nas.coa.IsValid() {
		p := h.replies.snap.Load().profile(req.Client)
		d.RaisesVolume, d.RaisesTime = p.RaisesVolume(), p.RaisesTime()
	}
	return d
}

// accountingDetails returns the details of an accounting request whose event time is event.
func (h *Handler) accountingDetails(req *radius.Request, a *attr.Accounting, event int64) command.Details {
	d := h.details(req)
	if !d.Present {
		return d
	}
	l := req.Attributes
	d.Dated = !a.EventTime.IsZero() && a.EventTime.Unix() == event
	d.Delay, d.HasDelay = a.DelayS, l.Has(attr.AcctDelayTime)
	if a.Class != nil {
		d.Subscription = subscriptionOfClass(l)
		d.HasClass = d.Subscription != "" && h.level() >= command.LevelAuthenticated
		d.InGarden = inGarden(l)
		d.NotInGarden = !d.InGarden && d.Subscription != "" && h.replies.snap.Load().hadGarden
	}
	d.Parent, d.IsService = parentOf(l, a)
	if h.level() >= command.LevelGiven {
		d.Routes = routesOf(l, &d.Attributes)
	}
	if h.level() >= command.LevelQuirks {
		d.Quirks = h.quirksOf(req)
	}
	return d
}

// routesOf lists the routed blocks of a request, and the addresses and prefixes for which a has no room.
func routesOf(l attr.List, a *command.Attributes) string {
	var list []string
	for t, v := range l.All() {
		var network, kept string
		switch {
		case t == attr.FramedRoute || t == framedIPv6Route:
			if p, ok := pool.ParseRoute(string(v)); ok {
				network = p.String()
			}
		case t == attr.FramedIPv6Address && len(v) == 16:
			network, kept = addressText(v), a.FramedIPv6
		case t == attr.FramedIPv6Prefix:
			network, kept = appendPrefix("", v), a.FramedPrefix
		case t == attr.DelegatedIPv6Prefix:
			network, kept = appendPrefix("", v), a.DelegatedPrefix
		}
		if network != "" && network != kept && !slices.Contains(strings.Split(kept, ","), network) {
			list = append(list, network)
		}
	}
	for _, id := range [...]struct {
		vendor uint32
		number uint8
	}{{vendorHuawei, huaweiIPv6Address}, {vendorNokia, nokiaIPv6Address}} {
		if v, ok := l.VSA(id.vendor, id.number); ok && len(v) == 16 {
			if address := addressText(v); address != "" && address != a.FramedIPv6 {
				list = append(list, address)
			}
		}
	}
	slices.Sort(list)
	return strings.Join(slices.Compact(list), ",")
}

func attributesOf(l attr.List) (a command.Attributes) {
	var framed, delegated int
	for t, v := range l.All() {
		switch {
		case t == attr.NASIdentifier && a.NASIdentifier == "":
			a.NASIdentifier = text(v)
		case t == attr.NASPortID && a.NASPortID == "":
			a.NASPortID = text(v)
		case t == attr.NASIPAddress && len(v) == 4:
			a.NASIP = addressText(v)
		case t == attr.NASIPv6Address && len(v) == 16:
			a.NASIPv6 = addressText(v)
		case t == attr.FramedIPv6Address && len(v) == 16:
			a.FramedIPv6 = addressText(v)
		case t == attr.FramedIPv6Prefix && framed < maxPrefixes:
			a.FramedPrefix, framed = appendPrefix(a.FramedPrefix, v), framed+1
		case t == attr.DelegatedIPv6Prefix && delegated < maxPrefixes:
			a.DelegatedPrefix, delegated = appendPrefix(a.DelegatedPrefix, v), delegated+1
		}
	}
	if port, ok := l.Uint32(attr.NASPort); ok {
		a.NASPort = strconv.FormatUint(uint64(port), 10)
	}
	return a
}

// addressText returns "" for the address of all zeros, which a NAS sends when it has none.
func addressText(v []byte) string {
	addr, ok := netip.AddrFromSlice(v)
	if !ok || addr.IsUnspecified() {
		return ""
	}
	return addr.String()
}

// appendPrefix adds a prefix in the form of RFC 3162 section 2.3 to a list. A malformed or empty one is left out.
func appendPrefix(list string, v []byte) string {
	if len(v) < 2 || len(v) > 18 || v[1] == 0 || int(v[1]) > 8*(len(v)-2) {
		return list
	}
	var addr [16]byte
	copy(addr[:], v[2:])
	if list != "" {
		list += ","
	}
	return list + netip.PrefixFrom(netip.AddrFrom16(addr), int(v[1])).Masked().String()
}

// subscriptionOfClass reads the subscription from a Class that classOf made. Proxies may add others.
func subscriptionOfClass(l attr.List) string {
	for v := range l.Values(attr.Class) {
		if slash := bytes.LastIndexByte(v, '/'); slash > 0 && bytes.IndexByte(v[slash:], '@') > 0 && clean(v) {
			return string(v[:slash])
		}
	}
	return ""
}

// parentOf returns the session of which a request's session may be a service, and whether a vendor
// attribute says that it is one. Without such an attribute the state machine decides, since multilink PPP
// and Wi-Fi roaming use Acct-Multi-Session-Id too.
func parentOf(l attr.List, a *attr.Accounting) (parent string, certain bool) {
	for t, v := range l.VSAs(vendorCisco) {
		if id, ok := bytes.CutPrefix(v, []byte("parent-session-id=")); ok && t == ciscoAVPair && len(id) > 0 && !bytes.Equal(id, a.SessionID) {
			return text(id), true
		}
	}
	prefix := a.SessionID[:max(bytes.LastIndexByte(a.SessionID, ':'), 0)]
	if len(prefix) > 0 {
		if _, ok := l.VSA(vendorJuniper, juniperServiceSession); ok {
			return text(prefix), true
		}
	}
	if len(a.MultiSessionID) == 0 || bytes.Equal(a.MultiSessionID, a.SessionID) {
		return text(prefix), false
	}
	if _, ok := l.VSA(vendorNokia, nokiaServiceActivate); ok {
		return text(a.MultiSessionID), true
	}
	if links, _ := l.Uint32(acctLinkCount); links > 1 || wireless(l, a.CalledStation) {
		return "", false
	}
	return text(a.MultiSessionID), false
}

// wireless reports whether a request is of Wi-Fi: by its port type, or by a Called-Station-Id of the form
// BSSID:SSID (RFC 3580 section 3.20).
func wireless(l attr.List, called []byte) bool {
	const bssid = len("00-10-A4-23-19-C0")
	kind, _ := l.Uint32(attr.NASPortType)
	return kind == portTypeWireless || len(called) > bssid && called[bssid] == ':' && called[2] == called[bssid-3]
}
