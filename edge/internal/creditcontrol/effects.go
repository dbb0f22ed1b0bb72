package creditcontrol

import (
	"strings"
	"sync"
	"time"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/diameter"
)

const (
	effectsEvery         = 100 * time.Millisecond
	effectsWindow        = 4096            // the oldest, which are looked at
	effectsPerConnection = 256             // waiting to be written; the others wait for the next look
	othersWait           = 2 * time.Second // before a node sends what the session's own node has not
	effectTimeout        = 5 * time.Second
	effectTries          = 3
)

// effects are the aborts and re-authorisations that this node could send. Each is sent at least once.
type effects struct {
	mu     sync.Mutex
	items  map[uint64]*effect
	byHop  map[uint32]*effect
	looks  uint64
	taking bool // outcomes are with the log
}

type effect struct {
	seen  uint64 // the last look that found it
	due   time.Time
	tries int
	on    *conn // where it was sent last
	hop   uint32

	finished bool
	outcome  command.EffectOutcome
}

// sendEffects sends what is due, and hands outcomes to the log. It reports whether a peer is connected.
func (s *Server) sendEffects(now time.Time) bool {
	open := s.open()
	var queue []fsm.CreditEffect
	if len(open) > 0 {
		s.log.View(func(state *fsm.State) {
			queue = state.CreditEffects(effectsWindow, func(nas string) bool { return len(open[nas]) > 0 })
		})
	}
	if done := s.dispatch(queue, open, now); len(done) > 0 {
		// An effect stays in the queue until the log has its outcome, so an error needs no handling.
		s.log.Propose(&command.EffectsDone{Meta: s.cfg.Meta(), Done: done}, func(command.Result, error) {
			s.effects.mu.Lock()
			defer s.effects.mu.Unlock()
			s.effects.taking = false
		})
	}
	return len(open) > 0
}

func (s *Server) dispatch(queue []fsm.CreditEffect, open map[string][]*conn, now time.Time) (done []command.EffectResult) {
	e, node := &s.effects, s.cfg.Meta().Node
	e.mu.Lock()
	defer e.mu.Unlock()
	e.looks++
	for i := range queue {
		q := &queue[i]
		it := e.items[q.ID]
		if it == nil {
			it = &effect{due: now}
			if e.items[q.ID] = it; q.Node != node {
				it.due = now.Add(othersWait)
			}
		}
		switch it.seen = e.looks; {
		case it.finished || now.Before(it.due):
		case it.tries == effectTries:
			it.finished, it.outcome = true, command.EffectFailed
			s.stats.effectsFailed.Add(1)
		default:
			s.send(q, it, open[q.NAS], now)
		}
		if it.finished && !e.taking && len(done) < outcomesAtOnce {
			done = append(done, command.EffectResult{ID: q.ID, Outcome: it.outcome})
		}
	}
	for id, it := range e.items {
		if it.seen != e.looks {
			delete(e.items, id)
			delete(e.byHop, it.hop)
		}
	}
	e.taking = e.taking || len(done) > 0
	return done
}

const outcomesAtOnce = 1000

// send uses the connection of the session's client, or else a relay's. Another device of the same NAS would deny
// having the session.
func (s *Server) send(q *fsm.CreditEffect, it *effect, conns []*conn, now time.Time) {
	const authorizeOnly = 0 // Re-Auth-Request-Type
	host, realm, _ := strings.Cut(q.Origin, " ")
	var to *conn
	for _, c := range conns {
		if c.who.Load().host == host || to == nil && c.relays.Load() {
			to = c
		}
	}
	if to == nil {
		return
	}
	id := s.ids.Add(1)
	h := diameter.Header{
		Flags: diameter.FlagRequest | diameter.FlagProxiable, Command: diameter.ReAuth,
		Application: diameter.AppCreditControl, HopByHop: id, EndToEnd: id,
	}
	if q.Abort {
		h.Command = diameter.AbortSession
	}
	var w diameter.Writer
	at := w.Begin(h)
	w.Text(avp.SessionID, q.SessionID)
	origin(&w, &to.node)
	w.Text(avp.DestinationRealm, realm)
	w.Text(avp.DestinationHost, host)
	w.Uint32(avp.AuthApplicationID, diameter.AppCreditControl)
	if !q.Abort {
		w.Uint32(avp.ReAuthRequestType, authorizeOnly)
	}
	w.End(at)
	select {
	case to.requests <- w.B:
		delete(s.effects.byHop, it.hop)
		it.tries, it.due, it.on, it.hop = it.tries+1, now.Add(effectTimeout), to, id
		s.effects.byHop[id] = it
		s.stats.effectsSent.Add(1)
	default:
	}
}

// answered notes a client's answer. After a protocol error, such as a relay's, the request is sent again when due.
func (s *Server) answered(c *conn, hop, code uint32) {
	s.effects.mu.Lock()
	defer s.effects.mu.Unlock()
	it := s.effects.byHop[hop]
	switch {
	case it == nil || it.on != c || it.finished || code/1000 == 3 && code != diameter.CommandUnsupported:
		return
	case code/1000 == 2:
		it.outcome = command.EffectDone
	case code == diameter.UnknownSession:
		it.outcome = command.EffectNoSession
	default:
		it.outcome = command.EffectFailed
		s.stats.effectsFailed.Add(1)
	}
	it.finished = true
}
