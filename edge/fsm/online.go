package fsm

import (
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// causeAdminReset is the Acct-Terminate-Cause of a session that staff cleared (RFC 2866 section 5.10).
const causeAdminReset = 6

// OnlineSession is a copy of an open session for staff to read.
type OnlineSession struct {
	Key            journal.SessionKey
	NAS            string // that carries it now; after a roam it is not the key's
	Login          string
	Subscription   string // "" when the login is unknown
	Account        string
	Service        string // "" = the subscription's main one
	Called         string
	FramedIP       string
	CallingStation string
	NASPort        string // NAS-Port-Id, or else NAS-Port
	Sent           Sent
	Seen           int64 // region time of the newest accounting request, Unix seconds
	In, Out        uint64
	Seconds        int64
	Disconnect     bool // a Disconnect is queued or was sent
	Garden         bool // it is in the walled garden

	Networks []string // see journal.Remarks.Networks
	Clock    journal.Clock
}

func (sess *Session) online() OnlineSession {
	return OnlineSession{
		Key: sess.Key, NAS: sess.nas(), Login: sess.Login, Subscription: sess.Subscription, Account: sess.Account, Service: sess.Service, Called: sess.Called,
		FramedIP: sess.FramedIP, CallingStation: sess.CallingStation, NASPort: sess.NASPort, Sent: sess.Sent(),
		Seen: sess.Seen, In: sess.Meter.In, Out: sess.Meter.Out, Seconds: sess.Meter.Seconds, Disconnect: sess.Disconnect, Garden: sess.walled(),
		Networks: sess.otherNetworks(), Clock: sess.clock(),
	}
}

// EachOnline calls fn for the open sessions of a NAS, or of all NAS if nas is "", until fn returns false.
// The order is arbitrary, so commands must not use it.
func (s *State) EachOnline(nas string, fn func(OnlineSession) bool) {
	for id, n := range s.nas {
		if nas != "" && id != nas {
			continue
		}
		for sess := range n.open {
			if !fn(sess.online()) {
				return
			}
		}
	}
}

// OnlineAt returns the number of open sessions of a NAS.
func (s *State) OnlineAt(nas string) int {
	if n := s.nas[nas]; n != nil {
		return len(n.open)
	}
	return 0
}

// OnlineOf returns the open sessions of a subscription, ordered by key.
func (s *State) OnlineOf(subscription string) []OnlineSession {
	sub := s.subscriptions.get(subscription)
	if sub == nil {
		return nil
	}
	var out []OnlineSession
	for _, sess := range sub.open() {
		out = append(out, sess.online())
	}
	return out
}

// Online returns one open session.
func (s *State) Online(key journal.SessionKey) (OnlineSession, bool) {
	sess := s.sessions[key]
	if sess == nil || !sess.Open {
		return OnlineSession{}, false
	}
	return sess.online(), true
}

// DisconnectQueued reports whether a Disconnect for the session still waits for its NAS.
func (s *State) DisconnectQueued(key journal.SessionKey) bool {
	sess := s.sessions[key]
	return sess != nil && s.disconnectQueued(sess)
}

// Prefixes returns the IPv6 prefixes of a session: those of its link, then the delegated ones.
func (x *Sent) Prefixes() []string {
	if x.FramedPrefix == "" && x.DelegatedPrefix == "" {
		return nil
	}
	return strings.FieldsFunc(x.FramedPrefix+","+x.DelegatedPrefix, func(r rune) bool { return r == ',' })
}

func (s *State) applyEndSession(c *command.EndSession) command.Result {
	sess := s.sessions[c.Session]
	switch {
	case s.Level < command.LevelEndSession:
		return command.Result{Code: command.OutOfOrder}
	case sess == nil || !sess.Open:
		return command.Result{Code: command.Refused, Reason: command.ReasonUnknown}
	case c.Clear:
		s.close(sess, causeAdminReset, false)
	case s.disconnectQueued(sess):
		return command.Result{Code: command.Repeated}
	case !s.queueFor(sess, &Effect{Kind: EffectDisconnect}):
		return command.Result{Code: command.Overloaded}
	default:
		s.beforeSession(sess)
		if sess.Disconnect = true; s.Level >= command.LevelIgnored {
			sess.unusual().byStaff = true
		}
	}
	return command.Result{}
}

func (s *State) disconnectQueued(sess *Session) bool {
	if sess.credit != nil {
		return s.abortQueued(sess)
	}
	return sess.Disconnect && slices.ContainsFunc(s.effectsOf[sess.nas()], func(e *Effect) bool {
		if e.Kind != EffectDisconnect || sess.legs() == nil {
			return e.Kind == EffectDisconnect && e.Session == sess.Key
		}
		named, _ := s.sessionNamed(e.Session)
		return named == sess
	})
}
