package throttle

import (
	"context"
	"net/netip"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// Failed sign-ins that one window allows. No limit closes a login to every address, so a stranger
// who guesses cannot lock its user out.
const (
	perDevice  = 10 // from a browser in which the user has signed in; no other limit applies to it
	perPair    = 5  // for one login from one network
	perNetwork = 50 // for all logins from one network
	perLogin   = 20 // for one login from all networks; after that, each network gets underAttack
	// underAttack leaves a user on a new device room for one typing error.
	underAttack = 2
	// codesPerHour limits wrong TOTP codes from all networks. Only the password's holder gets that far.
	codesPerHour = 10
)

// Anonymous is the audit log's user for what nobody authenticated. No login has a space.
const Anonymous = "(not signed in)"

// Attempt is one try at a password or a code.
type Attempt struct {
	Login  string // as typed
	From   string // the client's address
	Device string // identifies the browser if this user has signed in with it before
	Code   bool   // it is the second step
}

// Ticket is an attempt that counts as failed until Succeeded is called. Counting first keeps
// parallel guesses within the limits.
type Ticket struct {
	Attempt
	counters []*counter
}

// Begin admits an attempt or returns an *Error.
func (g *Guard) Begin(ctx context.Context, a Attempt) (Ticket, error) {
	return store.Run(ctx, g.env.DB, "throttle.begin", func(ctx context.Context, tx store.Tx) (Ticket, error) {
		counters, err := g.admit(ctx, tx, a)
		if err != nil {
			return Ticket{}, err
		}
		return Ticket{a, counters}, g.add(ctx, tx, 1, counters...)
	})
}

// admit returns the counters that an attempt counts against.
func (g *Guard) admit(ctx context.Context, tx store.Tx, a Attempt) ([]*counter, error) {
	if a.Device != "" {
		device := newCounter(perDevice, window, "device", a.Device)
		if err := g.load(ctx, tx, device); err != nil || !device.full() {
			return []*counter{device}, err
		}
	}
	from := network(a.From)
	login, pair := newCounter(perLogin, window, "login", a.Login), newCounter(perPair, window, "pair", a.Login, from)
	counters := []*counter{login, pair, newCounter(perNetwork, window, "network", from)}
	if a.Code {
		counters = append(counters, newCounter(codesPerHour, time.Hour, "code", a.Login))
	}
	if err := g.load(ctx, tx, counters...); err != nil {
		return nil, err
	}
	if login.full() {
		pair.limit = underAttack
	}
	var until time.Time
	for _, c := range counters[1:] {
		if c.full() && c.EndsAt.After(until) {
			until = c.EndsAt
		}
	}
	if !until.IsZero() {
		g.refusedSignIns.Add(1)
		return nil, g.refusal(until, "there were too many failed sign-ins", "try again in %d min, or use a browser in which you have signed in before")
	}
	return counters, nil
}

// Succeeded takes the attempt off the counters. Earlier failures stay, so that signing in again
// with a stolen password buys no more guesses at the code.
func (g *Guard) Succeeded(ctx context.Context, tx store.Tx, t Ticket) error {
	if err := g.load(ctx, tx, t.counters...); err != nil {
		return err
	}
	return g.add(ctx, tx, -1, t.counters...)
}

// Failed audits an attempt. user is its login if that exists, and empty otherwise: an unknown
// login may be a password in the wrong field.
func (g *Guard) Failed(ctx context.Context, t Ticket, user, reason string) error {
	row := access.Audit{Operator: Anonymous, From: t.From, Object: "address/" + network(t.From)}
	if user != "" {
		row.Object = "user/" + user
	}
	var reached *counter
	for _, c := range t.counters {
		if c.Used == c.limit {
			reached = c
		}
	}
	if reached != nil {
		g.refusedSignIns.Add(1)
	}
	// A client that hangs up must not escape the audit log.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
	defer cancel()
	return g.env.DB.Do(ctx, "throttle.failed", func(ctx context.Context, tx store.Tx) error {
		row.Action = "sign-in failed"
		if err := g.auditBounded(ctx, tx, row, map[string]any{"reason": reason}); err != nil || reached == nil {
			return err
		}
		row.Action = "sign-in throttled"
		return g.auditBounded(ctx, tx, row, map[string]any{"failures": reached.Used, "until": reached.EndsAt.UTC().Format(time.RFC3339)})
	})
}

// network returns an IPv4 address, or the /64 of an IPv6 address, since one host has all of that.
func network(from string) string {
	addr, err := netip.ParseAddr(from)
	if err != nil {
		return "unknown"
	}
	if addr = addr.Unmap(); addr.Is4() {
		return addr.String()
	}
	return netip.PrefixFrom(addr, 64).Masked().String()
}
