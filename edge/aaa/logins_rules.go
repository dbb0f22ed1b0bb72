package aaa

import (
	"bytes"
	"cmp"
	"sync"
	"sync/atomic"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/region/uptime"
	"meridian/radius"
	"meridian/radius/attr"
)

// Attributes that identify a line or a SIM.
const (
	vendorDSLForum = 3561 // RFC 4679
	vendorRedback  = 2352 // also sent by RouterOS
	vendor3GPP     = 10415

	dslCircuitID, dslRemoteID         = 1, 2
	redbackCircuitID, redbackRemoteID = 97, 96
	gppIMSI                           = 1

	serviceAuthorizeOnly = 17 // RFC 5176 section 3.2
)

// loginRules follows the region's login rules.
type loginRules struct {
	mu     sync.Mutex // one refresh at a time
	stored *settings.Cache[loginrule.Rules]
	byNAS  atomic.Pointer[map[string]*loginrule.Rules] // "" has the region's; nil while the region has no use for rules
}

func (r *loginRules) refresh(s *fsm.State) {
	r.mu.Lock()
	defer r.mu.Unlock()
	changed := r.stored.Refresh(s)
	used := s.SettingsVersion(loginrule.KindRules)|s.SettingsVersion(loginrule.KindAlias)|s.SettingsVersion(loginrule.KindBinding) != 0
	if !used || s.Level < command.LevelLoginRules || !changed && r.byNAS.Load() != nil {
		return
	}
	byNAS := map[string]*loginrule.Rules{"": {}}
	for key, rules := range r.stored.All() {
		byNAS[loginrule.NASOfKey(key)] = rules
	}
	r.byNAS.Store(&byNAS)
}

// of returns the rules of a NAS. It is nil if the region has neither rules, aliases nor bindings.
func (r *loginRules) of(nas string) *loginrule.Rules {
	byNAS := r.byNAS.Load()
	if byNAS == nil {
		return nil
	}
	return cmp.Or((*byNAS)[nas], (*byNAS)[""])
}

// mayOmit reports whether the rules of its NAS can excuse a request for which checkForm gave this reason.
func (h *Handler) mayOmit(req *radius.Request, why Reject) bool {
	rules := h.rules.of(req.Client.ID)
	if rules == nil {
		return false
	}
	if why == RejectNoCredential {
		return rules.NoPassword || authorizesOnly(rules, req.Attributes)
	}
	return why == RejectNoUserName && len(rules.IdentifyBy) > 0
}

// authorizesOnly demands a Message-Authenticator: nothing else in such a request proves that it is the NAS's.
func authorizesOnly(rules *loginrule.Rules, l attr.List) bool {
	if !rules.AuthorizeOnly {
		return false
	}
	service, _ := l.Uint32(attr.ServiceType)
	return service == serviceAuthorizeOnly && l.Credential() == attr.CredentialNone && l.Has(attr.MessageAuthenticator)
}

// identifyByRules is identify at a NAS that has rules. v.user is the name as it was sent.
func (h *Handler) identifyByRules(req *radius.Request, rules *loginrule.Rules, v candidate) (candidate, Reject) {
	h.log.View(func(s *fsm.State) {
		who, byIdentifier := resolve(s, rules, req, v.user)
		v.user = cmp.Or(who.Login, v.user)
		if v.found = s.FindLogin(v.user, req.Client.ID, v.called); v.found.Subscription == "" {
			return
		}
		v.trusted = byIdentifier && rules.NoPassword || authorizesOnly(rules, req.Attributes)
		learn, allowed := checkBinding(s, rules, req, v.found.Subscription)
		if v.learn = learn; !allowed {
			v.found.Reason = command.ReasonBound
		}
		// Accounting may have neither the identifier nor a Class. Then only a reservation says whose it is.
		v.found.MustReserve = v.found.MustReserve || byIdentifier || learn != (loginrule.Learned{})
	})
	if v.found.Subscription == "" {
		return v, rejectOf(v.found.Reason)
	}
	return v, verified
}

// resolve finds the subscription of a request, and reports whether one of its identifiers has matched. A name wins
// over another subscription's identifier, unless the name is a MAC address or a terminated subscription's.
func resolve(s *fsm.State, rules *loginrule.Rules, req *radius.Request, name string) (who fsm.Subscriber, byIdentifier bool) {
	named := byName(s, rules, name, deviceMAC(req.Attributes))
	if len(rules.IdentifyBy) == 0 || req.Attributes.Has(attr.EAPMessage) {
		return named, false
	}
	identified := identifiedBy(s, rules, req, name)
	switch {
	case identified.ID == "":
	case named.ID == "", named == identified, !identified.Terminated && (named.Terminated || loginrule.MACOfLogin(name) != ""):
		return identified, true
	}
	return named, false
}

// byName prefers the name's service at the device, and then an exact match of any form of the name to one in another
// letter case.
func byName(s *fsm.State, rules *loginrule.Rules, name, mac string) fsm.Subscriber {
	var space [3]string
	forms := rules.Forms(space[:0], name)
	for i := 0; i < len(forms) && mac != ""; i++ {
		login := loginrule.AtDevice(forms[i], mac)
		found := s.Named(login)
		if found.ID == "" && rules.IgnoreCase {
			found = s.NamedInAnyCase(login)
		}
		if found.ID != "" && !found.Terminated {
			return found
		}
	}
	for _, form := range forms {
		if found := s.Named(form); found.ID != "" {
			return found
		}
	}
	if rules.IgnoreCase {
		for _, form := range forms {
			if found := s.NamedInAnyCase(form); found.ID != "" {
				return found
			}
		}
	}
	return fsm.Subscriber{}
}

// identifiedBy returns the holder of the request's first identifier that has one, a terminated one last.
func identifiedBy(s *fsm.State, rules *loginrule.Rules, req *radius.Request, name string) (ended fsm.Subscriber) {
	l := req.Attributes
	circuit, remote := agentIDs(l)
	imsi, _ := l.VSA(vendor3GPP, gppIMSI)
	for _, id := range [...]loginrule.Identifier{
		{Type: loginrule.Circuit, Value: circuit, Within: remote},
		{Type: loginrule.Circuit, Value: circuit},
		{Type: loginrule.Remote, Value: remote},
		{Type: loginrule.Port, Value: portOf(l), Within: req.Client.ID},
		{Type: loginrule.IMSI, Value: loginrule.ParseNumber(string(imsi))},
		{Type: loginrule.MSISDN, Value: loginrule.ParseNumber(l.Text(attr.CallingStationID))},
		{Type: loginrule.MAC, Value: macOf(l, name)},
	} {
		if id.Value == "" || !rules.Uses(id.Type) || id.Type == loginrule.Port && req.Client.Shared { // devices have the same ports
			continue
		}
		found := s.Identified(id)
		if found.ID != "" && !found.Terminated {
			return found
		}
		ended = cmp.Or(ended, found)
	}
	return ended
}

// macOf returns the MAC address of the subscriber's device, or "". Calling-Station-Id comes first, and the name of a
// PPP login does not count, because a subscriber can type any name.
func macOf(l attr.List, name string) string {
	if mac := deviceMAC(l); mac != "" {
		return mac
	}
	if protocol, _ := l.Uint32(attr.FramedProtocol); protocol == attr.ProtocolPPP {
		return ""
	}
	return loginrule.ParseMAC(name)
}

// deviceMAC returns the MAC address that the NAS has seen, or "". Cisco may give it only in an AVPair.
func deviceMAC(l attr.List) string {
	if mac := loginrule.ParseMAC(l.Text(attr.CallingStationID)); mac != "" {
		return mac
	}
	return loginrule.ParseMAC(ciscoPair(l, "client-mac-address="))
}

// ciscoPair returns the rest of the first Cisco-AVPair that has a prefix, or "".
func ciscoPair(l attr.List, prefix string) string {
	for t, v := range l.VSAs(vendorCisco) {
		if rest, ok := bytes.CutPrefix(v, []byte(prefix)); ok && t == ciscoAVPair {
			return string(rest)
		}
	}
	return ""
}

// agentIDs returns the circuit and remote id of DHCP option 82 or of a PPPoE intermediate agent.
func agentIDs(l attr.List) (circuit, remote string) {
	find := func(dsl, redback uint8, cisco string) string {
		if v, ok := l.VSA(vendorDSLForum, dsl); ok {
			return loginrule.AgentID(string(v))
		}
		if v, ok := l.VSA(vendorRedback, redback); ok {
			return loginrule.AgentID(string(v))
		}
		return loginrule.AgentID(ciscoPair(l, cisco))
	}
	return find(dslCircuitID, redbackCircuitID, "circuit-id-tag="), find(dslRemoteID, redbackRemoteID, "remote-id-tag=")
}

// lineOf names the subscriber's line, or returns "". NAS-Port is left out, since most NAS number sessions with it.
func lineOf(req *radius.Request) string {
	if circuit := uptime.Circuit(agentIDs(req.Attributes)); circuit != "" {
		return circuit
	}
	if port := req.Attributes.Bytes(attr.NASPortID); len(port) > 0 {
		if req.Client.Shared {
			return req.Source.Addr().Unmap().String() + " / " + text(port)
		}
		return req.Client.ID + " / " + text(port)
	}
	return ""
}

// checkBinding reports whether a subscription may log in from the request's place, and returns what is to be learned
// if the login is granted. It changes nothing.
func checkBinding(s *fsm.State, rules *loginrule.Rules, req *radius.Request, subscription string) (learn loginrule.Learned, allowed bool) {
	b := s.Binding(subscription)
	if b.Exempt || b.MAC == "" && !rules.BindMAC && !rules.BindLine {
		return learn, true
	}
	known := s.Learned(subscription).Under(b.Reset)
	mac := macOf(req.Attributes, req.Attributes.Text(attr.UserName))
	allowed = true
	check := func(known, seen string) (unknown string) {
		if known == "" {
			return seen
		}
		allowed = allowed && known == seen
		return ""
	}
	if rules.BindMAC || b.MAC != "" && mac != "" {
		learn.MAC = check(cmp.Or(b.MAC, known.MAC), mac)
	}
	if rules.BindLine {
		learn.Line = check(known.Line, lineOf(req))
	}
	if learn.Place != (loginrule.Place{}) {
		learn.Reset = b.Reset
	}
	return learn, allowed
}

// resolveAccounting names the subscription of an accounting request whose User-Name is not its login. An echoed Class
// is what the login resolved to, so it wins.
func (h *Handler) resolveAccounting(req *radius.Request, c *command.Accounting) {
	rules := h.rules.of(req.Client.ID)
	if rules == nil || !c.Details.Present {
		return
	}
	h.log.View(func(s *fsm.State) {
		if who, _ := resolve(s, rules, req, c.Login); who.ID != "" && who.Login != c.Login {
			c.Details.Subscription, c.Details.Resolved = cmp.Or(c.Details.Subscription, who.ID), true
		}
	})
}

// chargeTo makes an accounting request that of a login. Where it can, it keeps User-Name as it was sent, because a NAS
// refuses a Disconnect with any other.
func (h *Handler) chargeTo(c *command.Accounting, login string) {
	if c.Login != login && c.Details.Present {
		h.log.View(func(s *fsm.State) {
			sub, found := s.Subscription(c.Details.Subscription)
			c.Details.Resolved = found && sub.Login == login
		})
	}
	if !c.Details.Resolved {
		c.Login = login
	}
}
