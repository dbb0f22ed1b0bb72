package fsm

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
)

// A NAS need not repeat in accounting what its Access-Accept gave a session. From command.LevelGiven on, the session
// keeps those networks for its usage records, and the routed blocks that the NAS reports.

// kindOffering is the setting with an offering's extra reply attributes. Package reply defines it.
const kindOffering feed.SettingKind = "reply-offering"

// mostGiven bounds the networks that a session keeps from its Access-Accept, which has room for hardly more.
const mostGiven = 256

// otherNetworks lists what a session has beside its own addresses and prefixes.
func (sess *Session) otherNetworks() []string {
	if sess.remarks == nil {
		return nil
	}
	return sess.remarks.Networks()
}

func (sess *Session) give(p netip.Prefix) {
	if reports(sess, p) {
		return
	}
	x, text := sess.remark(), p.String()
	if len(x.Given) < mostGiven && !slices.Contains(x.Given, text) {
		x.Given = append(x.Given, text)
	}
}

// startNetworks gives a new session the networks of its reply attributes, and the routes of its first request.
func (s *State) startNetworks(sess *Session, c *command.Accounting) {
	if s.Level < command.LevelGiven {
		return
	}
	sess.keepRoutes(c)
	s.giveAttributes(sess, c, kindNAS, sess.Key.NAS)
	sub := s.subscriptionOf(sess)
	if sub == nil || sess.walled() || c.Details.InGarden {
		return
	}
	s.giveAttributes(sess, c, kindSubscription, sub.ID)
	if o := s.inForce(sub, s.seconds()); o != nil {
		s.giveAttributes(sess, c, kindOffering, o.ID)
	}
}

func (s *State) giveAttributes(sess *Session, c *command.Accounting, kind feed.SettingKind, key string) {
	value, ok := s.Setting(kind, key)
	if !ok {
		return
	}
	var extra struct {
		Attributes []string `json:"attributes"`
	}
	_ = json.Unmarshal([]byte(value), &extra) // the centre has validated it
	for _, p := range pool.NetworksIn(extra.Attributes) {
		sess.give(p)
	}
	if block, ok := pool.MaskedBlock(extra.Attributes, c.FramedIP); ok && c.Details.PPP {
		sess.give(block)
	}
}

// reroutes reports whether a request has other routes than its session. One without routes keeps them.
func (sess *Session) reroutes(c *command.Accounting) bool {
	return c.Details.Routes != "" && (sess.remarks == nil || sess.remarks.Routes != c.Details.Routes)
}

func (sess *Session) keepRoutes(c *command.Accounting) {
	if sess.reroutes(c) {
		sess.remark().Routes = strings.Clone(c.Details.Routes)
	}
}

// withRoutes returns the routes of a session and of a leg's request, since each leg reports only its own.
func (sess *Session) withRoutes(c *command.Accounting) string {
	if c.Details.Routes == "" || sess.remarks == nil || sess.remarks.Routes == "" {
		return c.Details.Routes
	}
	all := strings.Split(sess.remarks.Routes+","+c.Details.Routes, ",")
	slices.Sort(all)
	all = slices.Compact(all)
	return strings.Join(all[:min(len(all), mostGiven)], ",")
}

// followNetworks takes a request whose addresses the session has stored. The session has its login's pool addresses
// until the NAS reports one of the same family.
func (s *State) followNetworks(sess *Session, c *command.Accounting) {
	if s.Level < command.LevelGiven {
		return
	}
	sess.keepRoutes(c)
	if !s.hasPools() {
		return
	}
	if x := sess.remarks; x != nil {
		x.Given = slices.DeleteFunc(x.Given, func(text string) bool {
			p, _ := netip.ParsePrefix(text) // give wrote it
			return s.replaced(sess, p)
		})
	}
	for _, h := range s.pools.held[sess.Subscription] {
		if sess.Open && h.until > sess.Key.Start && !s.replaced(sess, h.prefix) && mayUse(sess, h) {
			sess.give(h.prefix)
		}
	}
}

// replaced reports whether a prefix is a pool's, and the NAS has reported one of its family.
func (s *State) replaced(sess *Session, prefix netip.Prefix) bool {
	p, family := s.poolOf(prefix)
	switch {
	case p == nil:
		return false
	case family == pool.IPv4:
		return sess.FramedIP != "" && !strings.Contains(sess.FramedIP, ":")
	case family == pool.IPv6:
		return sess.Sent().FramedPrefix != ""
	}
	return sess.Sent().DelegatedPrefix != ""
}

// quarantineRef is the Ref of a request that goes to quarantine without a session.
func (s *State) quarantineRef(c *command.Accounting) string {
	if s.Level < command.LevelGiven {
		return ""
	}
	sess := Session{details: &details{Sent: Sent{Attributes: c.Details.Attributes}}}
	sess.details.Circuit = ""
	sess.keepRoutes(c)
	s.startClock(&sess, c, session.Report{Event: c.Event}, nil)
	return sess.ref()
}
