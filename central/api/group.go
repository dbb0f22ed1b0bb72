package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/invariant"
)

// Limits of groups.
const (
	groupAbove   = 4                      // requests of one user that run side by side before groups form
	maxGroup     = 24                     // requests in one; with more, a stock PostgreSQL locks whole tables
	groupWait    = 100 * time.Millisecond // for the group before; then both run
	groupTimeout = 2 * time.Second        // of a group's transaction; then its requests run alone
)

// GroupWriter does for several requests of one user what the route's Writer does for each, and returns their responses
// in order. Of each Call it may set Object. After any error, each request runs alone.
type GroupWriter[In, Out any] func(ctx context.Context, tx store.Tx, calls []*Call, in []In) ([]Out, error)

// Group lets simultaneous requests to a registered write share a transaction and its statements. Each keeps its own
// idempotency record and audit row. The requests of a user with any limit always run alone.
func Group[In, Out any](a *API, path string, fn GroupWriter[In, Out]) {
	i := slices.IndexFunc(a.table, func(r *Route) bool { return r.Path == path && r.Changes })
	invariant.Check(i >= 0 && a.table[i].refine == nil && !a.table[i].DualApproval, "%s is no write that can be grouped", path)
	route := a.table[i]
	input := a.newInput(route)
	route.groups = &groups{lanes: map[string]*lane{}, write: func(ctx context.Context, tx store.Tx, members []*member) ([]outcome, error) {
		calls, in := make([]*Call, len(members)), make([]In, len(members))
		for i, m := range members {
			if err := input.read(m.req, &in[i]); err != nil {
				return nil, err
			}
			calls[i] = m.req.call()
		}
		out, err := fn(ctx, tx, calls, in)
		did := make([]outcome, len(out))
		for i := range out {
			did[i] = outcome{object: calls[i].Object, after: out[i]}
		}
		return did, err
	}}
}

// groups are a route's groups.
type groups struct {
	write func(context.Context, store.Tx, []*member) ([]outcome, error)

	mu    sync.Mutex
	lanes map[string]*lane // by user, while the user has requests
}

// lane is the requests of one user.
type lane struct {
	requests int
	grouping bool
	turn     chan struct{} // has an element while a group runs
	open     *group        // takes members; may be nil
}

// group is run by its first member.
type group struct {
	members []*member
	done    chan struct{}
	slow    bool // it ran out of time or attempts, which says nothing of its keys
}

type member struct {
	r      *http.Request
	req    request
	record access.Answer
	answer *access.Answer // set once it is committed
}

// enter counts a request until leave. It returns the request's group, or nil if the user has few requests.
func (gs *groups) enter(m *member) (l *lane, g *group, first bool) {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	if l = gs.lanes[m.req.user.ID]; l == nil {
		l = &lane{turn: make(chan struct{}, 1)}
		gs.lanes[m.req.user.ID] = l
	}
	// Once groups have formed, a request that ran beside them would only conflict with them.
	l.requests++
	if l.grouping = l.grouping || l.requests > groupAbove; !l.grouping {
		return l, nil, false
	}
	if first = l.open == nil || len(l.open.members) == maxGroup; first {
		l.open = &group{done: make(chan struct{})}
	}
	l.open.members = append(l.open.members, m)
	return l, l.open, first
}

func (gs *groups) leave(l *lane, user string) {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	if l.requests--; l.requests == 0 {
		delete(gs.lanes, user)
	}
}

// changeInGroup is change for a route with groups.
func (a *API) changeInGroup(r *http.Request, route *Route, req request, record access.Answer) (access.Answer, error) {
	if route.groups == nil || req.user.Limited() || len(req.user.Limits) > 0 {
		return a.change(r, route, req, record)
	}
	m := &member{r: r, req: req, record: record}
	l, g, first := route.groups.enter(m)
	defer route.groups.leave(l, req.user.ID)
	switch {
	case first:
		a.lead(r.Context(), route, l, g)
	case g != nil:
		<-g.done
	}
	if m.answer != nil {
		a.stats.Grouped.Add(1)
		return *m.answer, nil
	}
	if g == nil || g.slow {
		// Few keys are repeated. Reading them would cost statements, and abort the requests beside this one.
		answer, err := a.change(r.WithContext(store.AssumeNewKeys(r.Context())), route, req, record)
		_, unknown := errors.AsType[*store.UnknownOutcomeError](err)
		if err == nil || store.CauseOf(err) != "" || unknown && g == nil {
			return answer, err
		}
	}
	// If the group's outcome is unknown, the idempotency record decides.
	return a.change(r, route, req, record)
}

// lead collects members while the group before runs, and then commits them.
func (a *API) lead(ctx context.Context, route *Route, l *lane, g *group) {
	defer close(g.done)
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-time.After(groupWait):
	}
	route.groups.mu.Lock()
	if l.open == g {
		l.open = nil
	}
	route.groups.mu.Unlock()

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), groupTimeout)
	defer cancel()
	perform := func(ctx context.Context, tx store.Tx) (map[*member]access.Answer, error) {
		return a.performGroup(ctx, tx, route, g.members)
	}
	answers, err := store.Run(store.AssumeNewKeys(ctx), a.Runner, route.Pattern(), perform)
	if errors.Is(err, store.ErrExists) {
		answers, err = store.Run(ctx, a.Runner, route.Pattern(), perform)
	}
	if err != nil {
		a.stats.GroupsFailed.Add(1)
		g.slow = ctx.Err() != nil || store.CauseOf(err) == store.Contended
	}
	for m, answer := range answers {
		m.answer = &answer
	}
}

// performGroup leaves out the requests whose keys have been used.
func (a *API) performGroup(ctx context.Context, tx store.Tx, route *Route, members []*member) (map[*member]access.Answer, error) {
	used, looks := make([]*access.Answer, len(members)), make([]func() error, len(members))
	for i, m := range members {
		looks[i] = func() (err error) {
			used[i], err = a.Access.Replay(ctx, tx, m.record)
			return err
		}
	}
	if err := store.Together(ctx, tx, looks...); err != nil {
		return nil, err
	}
	var fresh []*member
	for i, m := range members {
		if used[i] == nil {
			fresh = append(fresh, m)
		}
	}
	did, err := route.groups.write(ctx, tx, fresh)
	if err != nil || len(fresh) == 0 {
		return nil, err
	}
	answers := make(map[*member]access.Answer, len(fresh))
	var kept records
	for i, m := range fresh {
		if answers[m], err = kept.add(m.r, m.req, m.record, did[i]); err != nil {
			return nil, err
		}
	}
	return answers, a.Access.KeepAll(ctx, tx, kept.answers, kept.lines)
}
