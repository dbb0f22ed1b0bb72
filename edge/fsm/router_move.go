package fsm

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/region/routermove"
)

// While a NAS moves, two regions serve it. Each answers only for the accounts that it has, so that the NAS asks the
// other one.

// routerMove returns the latest move of a NAS, or nil.
func (s *State) routerMove(nas string) *routermove.Move { return s.routerMoves[nas] }

// indexRouterMove follows the setting of a NAS. The index is not part of the dump.
func (s *State) indexRouterMove(nas, value string) {
	var m routermove.Move
	if json.Unmarshal([]byte(value), &m) != nil { // it was removed
		delete(s.routerMoves, nas)
		return
	}
	if s.routerMoves == nil {
		s.routerMoves = map[string]*routermove.Move{}
	}
	s.routerMoves[nas] = &m
}

// sharesNAS reports whether another region serves a NAS too.
func (s *State) sharesNAS(nas string) bool {
	m := s.routerMove(nas)
	return m != nil && !m.Done && s.Level >= command.LevelMoves
}

// LeavesUnknownAt reports whether a NAS's requests for unknown logins are left to another region. That is also so for
// those that a node had taken just before the NAS left.
func (s *State) LeavesUnknownAt(nas string) bool {
	if s.settings[routermove.Kind] == nil || s.Level < command.LevelMoves {
		return false
	}
	n := s.nas[nas]
	return s.sharesNAS(nas) || n != nil && n.Address == "" && n.BootAt != 0
}

// goesWith reports whether an account's way is that of a NAS.
func (s *State) goesWith(way *move, nas string) bool {
	return routermove.IsOrder(way.order) && s.sharesNAS(nas) && s.routerMove(nas).To == way.to
}

// carries reports whether a session goes on in its account's next home.
func (s *State) carries(way *move, sess *Session) bool {
	return sess.credit == nil && !sess.ofFlows() && s.goesWith(way, sess.nas())
}

// endsByMove reports whether a session must end because its account moves.
func (s *State) endsByMove(sub *Subscription, sess *Session) bool {
	way := sub.seldom().move
	return way != nil && !s.carries(way, sess)
}

// lastSession is the session of a line that began last, or nil.
func (s *State) lastSession(sub *Subscription) (last *Session) {
	for _, sess := range slices.Concat(sub.open(), s.closed[sub.ID]) {
		if !s.isLine(sess) || sess.Key.NAS == eventsNAS {
			continue
		}
		if last == nil || cmp.Or(cmp.Compare(sess.Key.Start, last.Key.Start), compareSession(sess.Key, last.Key)) > 0 {
			last = sess
		}
	}
	return last
}

// RouterLines answers routermove.Query.
func (s *State) RouterLines(q routermove.Question) routermove.Answer {
	var out routermove.Answer
	if q.Status {
		out.Shared, out.Online = s.sharesNAS(q.NAS), s.OnlineAt(q.NAS)
		out.Listens = out.Shared && s.routerMove(q.NAS).To == s.Region && !s.routerMove(q.NAS).Heard
		return out
	}
	for _, account := range q.Accounts {
		for _, sub := range s.subscriptionsOf(account) {
			out.Lines = append(out.Lines, s.placesOf(sub)...)
		}
	}
	if q.NAS != "" {
		out.Lines = slices.DeleteFunc(s.linesAt(q.NAS), func(l routermove.Line) bool { return l.Session <= q.After })
		slices.SortFunc(out.Lines, func(a, b routermove.Line) int { return strings.Compare(a.Session, b.Session) })
		out.Lines = out.Lines[:min(len(out.Lines), routermove.PageSize)]
	}
	return out
}

// placesOf lists where a subscription is online or logs in, and where its last session was.
func (s *State) placesOf(sub *Subscription) (lines []routermove.Line) {
	if last := s.lastSession(sub); last != nil && !last.Open {
		lines = append(lines, sessionLine(last))
	}
	for _, sess := range sub.open() {
		if !sess.ofFlows() {
			lines = append(lines, sessionLine(sess))
		}
	}
	for _, r := range s.pending.of(sub) {
		lines = append(lines, loginLine(sub, r))
	}
	return lines
}

// linesAt lists the open sessions of a NAS, and also its logins and the sessions that have just ended: a line that
// redials may not be in the centre's records yet.
func (s *State) linesAt(nas string) (lines []routermove.Line) {
	if n := s.nas[nas]; n != nil {
		for sess := range n.open {
			lines = append(lines, sessionLine(sess))
		}
	}
	for _, closed := range s.closed {
		if last := closed[len(closed)-1]; last.nas() == nas && !s.gone(last) {
			lines = append(lines, sessionLine(last))
		}
	}
	for _, r := range s.reservations {
		if sub := s.subscriptions.get(r.Subscription); r.NAS == nas && sub != nil {
			lines = append(lines, loginLine(sub, r))
		}
	}
	return lines
}

func sessionLine(sess *Session) routermove.Line {
	l := routermove.Line{Session: sess.Key.String(), NAS: sess.nas(), Account: sess.Account, Subscription: sess.Subscription}
	if sess.Open {
		l.Addresses = prefixesOf(sess)
	}
	return l
}

func loginLine(sub *Subscription, r *Reservation) routermove.Line {
	return routermove.Line{Session: "login/" + r.Key, NAS: r.NAS, Account: sub.Account, Subscription: sub.ID}
}
