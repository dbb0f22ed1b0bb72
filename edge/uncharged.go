package edge

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

// UnchargedList is the response of GET /v1/uncharged.
type UnchargedList struct {
	Uncharged []UnchargedUsage `json:"uncharged"` // newest first
	Total     int              `json:"total"`     // that match, also beyond the limit
}

// UnchargedUsage is usage that the region acknowledged to a NAS and did not charge.
type UnchargedUsage struct {
	At           time.Time `json:"at"`
	Login        string    `json:"login,omitempty"`
	NAS          string    `json:"nas"`
	ID           string    `json:"id"` // Acct-Session-Id
	In           uint64    `json:"in"`
	Out          uint64    `json:"out"`
	Seconds      int64     `json:"seconds"`
	Reason       string    `json:"reason"`
	Message      string    `json:"message"`
	Subscription string    `json:"subscription,omitempty"`
	Address      string    `json:"address,omitempty"`
	Entry        string    `json:"entry,omitempty"` // absent for an open session whose usage is not in the ledger yet
}

// unknownLoginDetail begins the detail of an entry that goes on with the login.
const unknownLoginDetail = "no subscription or offering for login "

// unchargedCauses rewords the details of ledger entries, which cannot change because replicas hash them.
var unchargedCauses = [...]struct{ prefix, reason, message string }{
	{unknownLoginDetail, "unknown_login", "No subscription with an offering in force has this login."},
	{"subscription ", "not_served", "The subscription has ended or moved to another region."},
	{"the offering has no service ", "no_service", "The offering does not include the service that this NAS provides."},
	{"no rate for calls to ", "destination", "The offering has no price for the called number."},
	{"no number is called", "destination", "The offering prices calls, and the NAS sent no called number."},
	{"no such time", "bad_time", "The times in the accounting are impossible: check the clock of the NAS."},
	{"the price of so much", "bad_counters", "The counters are too large to be real: check the NAS."},
	{journal.DetailBadCounters, "bad_counters", "The counters are too large to be real: check the NAS."},
	{journal.DetailBadTime, "bad_time", "The times in the accounting are impossible: check the clock of the NAS."},
	{"older than closed sessions", "too_late", "The accounting is older than the region remembers closed sessions."},
	{"usage of a session that was closed", "too_late", "The usage was reported too long after the session was closed."},
	{"the session was closed", "too_late", "The usage was reported too long after the session was closed."},
	{"the session began in an epoch", "old_epoch", "The session began before the region started a new epoch."},
	{"a second service of a session", "second_service", "The NAS reports several services of a session but not the session: only one is charged."},
	{"the NAS has as many", "sessions_full", "The NAS has reached the limit MaxNASSessions."},
	{"the region has as many", "sessions_full", "The region has reached the limit MaxSessions."},
	{"the region remembers as many", "sessions_full", "The region has reached the limit MaxTombstones."},
}

func (u *UnchargedUsage) explain(detail string) {
	u.Reason, u.Message = "other", detail
	for _, c := range &unchargedCauses {
		if strings.HasPrefix(detail, c.prefix) {
			u.Reason, u.Message = c.reason, c.message
			break
		}
	}
	if login, ok := strings.CutPrefix(detail, unknownLoginDetail); ok {
		u.Login = login
	}
}

func unchargedEntry(e *journal.Entry, logins map[string]string) UnchargedUsage {
	u := UnchargedUsage{
		At: unixTime(e.At / 1_000_000), Login: logins[e.Subscription], NAS: e.Session.NAS, ID: e.Session.ID, Subscription: e.Subscription,
		In: e.Usage.InOctets, Out: e.Usage.OutOctets, Seconds: e.Usage.Seconds, Address: e.Usage.FramedIP, Entry: viewEntry(e).Entry,
	}
	u.explain(e.Detail)
	return u
}

func unchargedSession(o *fsm.UnchargedSession) UnchargedUsage {
	u := UnchargedUsage{
		At: unixTime(o.Seen), Login: o.Login, NAS: o.Key.NAS, ID: o.Key.ID, Subscription: o.Subscription,
		In: o.In, Out: o.Out, Seconds: o.Seconds, Address: o.FramedIP,
	}
	u.explain(o.Detail)
	return u
}

// getUncharged lists recent ledger entries of uncharged usage, and the open sessions that will produce one.
func (n *Node) getUncharged(w http.ResponseWriter, r *http.Request) {
	s, ok := n.readSearch(w, r, "login", "ip", "nas")
	if !ok {
		return
	}
	entries, err := n.store.Uncharged()
	if err != nil {
		n.refuseEntry(w, err)
		return
	}
	found := newest[UnchargedUsage]{limit: s.Limit, items: []UnchargedUsage{}, order: func(a, b UnchargedUsage) int {
		return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.NAS, b.NAS), cmp.Compare(a.ID, b.ID), cmp.Compare(b.Entry, a.Entry))
	}}
	add := func(u UnchargedUsage) {
		if s.hasLogin(u.Login) && s.hasNAS(u.NAS) && s.hasIP(u.Address) {
			found.add(u)
		}
	}
	logins := map[string]string{} // by subscription
	n.store.View(func(state *fsm.State) {
		for _, e := range entries {
			if sub, ok := state.Subscription(e.Subscription); ok {
				logins[sub.ID] = sub.Login
			}
		}
		state.EachUncharged(func(o *fsm.UnchargedSession) bool {
			add(unchargedSession(o))
			return true
		})
	})
	for _, e := range entries {
		add(unchargedEntry(e, logins))
	}
	n.answer(w, UnchargedList{Uncharged: found.sorted(), Total: found.total})
}

// unchargedWatch is the last search of the open sessions for uncharged usage. Only the alarms' goroutine uses it.
type unchargedWatch struct {
	found bool
	next  time.Time
}

// searchRest is how many times its own duration the search of all open sessions rests, since it holds up the log.
const searchRest = 2000

// usageUncharged is a problem while an open session is not charged, and for eventHold after a ledger entry of uncharged
// usage. It goes by the entry's time, so that replaying the log after a restart does not raise it again.
func (n *Node) usageUncharged() error {
	var now int64
	n.store.View(func(s *fsm.State) {
		now = s.Now
		began := time.Now()
		if began.Before(n.uncharged.next) {
			return
		}
		n.uncharged.found = false
		s.EachUncharged(func(*fsm.UnchargedSession) bool {
			n.uncharged.found = true
			return false
		})
		n.uncharged.next = began.Add(min(searchRest*time.Since(began), eventHold))
	})
	if e := n.store.LastUncharged(); e != nil && now-e.At < eventHold.Microseconds() {
		return fmt.Errorf("the last was recorded at %s from NAS %s: see meridian ctl edge uncharged",
			unixTime(e.At/1_000_000).Format(time.RFC3339), e.Session.NAS)
	}
	if n.uncharged.found {
		return errors.New("an open session has usage without a price: see meridian ctl edge uncharged")
	}
	return nil
}
