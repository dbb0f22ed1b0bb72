package sim

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// patience is how long something may take to happen in a calm world: an interim
// interval, a tick, and the NAS's answer.
const patience = 100 * time.Second

// standing looks at who is online while the world is calm: nobody who is barred,
// and nobody who has nothing left to pay with, for longer than it takes to
// disconnect. Nothing is said of a session that has not reported in that time: the
// region may have closed it, and nobody can disconnect what does not speak.
func (a *auditor) standing() {
	lasting := map[string]time.Duration{}
	for _, p := range a.w.people {
		r := p.region
		if !p.online || r.leader < 0 || p.spoke < a.w.calmFrom {
			continue
		}
		s := r.lead().state
		why := ""
		sub, ok := s.Subscription(p.id)
		money := moneyOf(s, p.account)
		switch {
		case !ok, a.w.office.mayBeLifted(s, p.id):
		case sub.Barred:
			why = "is barred"
		case len(sub.Pauses) > 0:
			why = "is paused"
		case sub.Terminated:
			why = "is terminated"
		case (sub.Offering == "volume" || p.phone) && len(money) == 1 && money[0].Available+money[0].Held == 0:
			why = "has nothing left"
		}
		if why == "" {
			continue
		}
		what := fmt.Sprintf("session %s: the subscriber %s and is online", p.session, why)
		lasting[what] = a.w.now
		if since, known := a.since[what]; known {
			lasting[what] = since
		}
		if a.w.now-lasting[what] > patience+a.w.cfg.Habits.wait() {
			a.fail("%s since %s", what, lasting[what])
		}
	}
	a.since = lasting
}

// moneyOf is what a replica knows of an account's money.
func moneyOf(s *fsm.State, account string) []fsm.AccountView {
	return slices.DeleteFunc(s.Account(account), func(v fsm.AccountView) bool { return v.Unit == tariffBytes })
}

// atRest holds every node against the naive account: a subscriber has what was
// paid in less what was spent, nothing is held or uncut, and may log in exactly
// when the naive rules say so.
func (a *auditor) atRest(b *books) {
	a.balances(b, "at rest")
	a.statements()
	held := map[string]bool{}
	for _, p := range a.w.people {
		offering := p.offering
		if o := b.offering[p.id]; o != "" {
			offering = o
		}
		if offering == "volume" || p.phone {
			if held[p.account] {
				continue // what is held for another subscription of the account is not free
			}
			held[p.account] = true
		}
		a.probe(b, p, offering)
	}
	a.w.runUntil(a.w.now + 3*time.Minute) // the reservations of the probes end
	a.balances(b, "after the last reservations")
}

func (a *auditor) balances(b *books, when string) {
	for _, r := range a.w.regions {
		r.level()
		now := a.w.clock().UnixMicro()
		for _, n := range r.nodes {
			if off := n.state.Now - now; off > 1_000_000 || off < -3_000_000 {
				a.fail("%s: node %s has region time %d, true time is %d", when, n.id, n.state.Now, now)
			}
		}
		for _, p := range r.people() {
			if b.closed[p.id] && !a.gone(b, p.account) { // the others may have moved since
				continue
			}
			left := a.left(b, p.account)
			open := int64(a.w.office.claimed[p.account]) + b.claimed[p.account] - (b.served[p.account] - b.repaid[p.account] - b.lateOut[p.account])
			lent := b.lent[p.account] - b.repaid[p.account]
			for _, n := range r.nodes {
				v := moneyOf(n.state, p.account)
				if open > 0 && left > 0 {
					a.fail("%s: account %s has %d left although claims lack %d", when, p.account, left, open)
				} else if a.gone(b, p.account) {
					if len(v) > 1 || len(v) == 1 && (v[0].Available != 0 || v[0].LentUnpaid != 0 || v[0].Held != 0 || v[0].Uncut != 0) {
						a.fail("%s: account %s has closed everything, node %s has %+v", when, p.account, n.id, v)
					}
				} else if len(v) != 1 {
					a.fail("%s: node %s has %d buckets of account %s", when, n.id, len(v), p.account)
				} else if v[0].Available != max(left, 0) || v[0].LentUnpaid+lent != max(-left, 0) || v[0].Held != 0 || v[0].Uncut != 0 {
					a.fail("%s: account %s paid in %s and spent %d, node %s has %+v", when, p.account, a.w.office.deposits[p.account], b.spent[p.account], n.id, v[0])
				}
			}
		}
	}
}

// left is what an account has by the naive count: paid in, sent and given, less what was spent and
// what served claims.
func (a *auditor) left(b *books, account string) int64 {
	return int64(a.w.office.deposits[account]) + b.received[account] + b.bonus[account] + b.lateIn[account] - b.spent[account] - (b.served[account] - b.repaid[account])
}

// probe logs a subscriber in, as a NAS would, and expects what follows from the
// books alone.
func (a *auditor) probe(b *books, p *subscriber, offering string) {
	r := p.region
	left := a.left(b, p.account)
	now := a.w.unix()
	want := command.ReasonNone
	switch from, ever := b.paidFrom[p.id]; {
	case b.closed[p.id]:
		want = command.ReasonUnknown
	case b.over[p.id]:
		want = command.ReasonTerminated
	case b.barred[p.id]:
		want = command.ReasonBarred
	case b.pausesOf(p.id).refusal() != command.ReasonNone:
		want = b.pausesOf(p.id).refusal()
	case offering == "flat" && (!ever || from+day <= now):
		want = command.ReasonUnpaid
		if left >= dayPrice {
			a.fail("subscriber %s has %s and its day is not paid", p.login, money.Amount(left))
		}
	case offering == "volume" && left <= 0, p.phone && left < nearSecond:
		want = command.ReasonNoBalance
	}
	called := ""
	if p.phone {
		called = "+49"
	}
	key := fsm.ReserveKey(r.nas, "probe", "", "", p.login)
	res, err := r.do(&command.Reserve{NAS: r.nas, Key: key, SessionID: "probe", Login: p.login, Called: called})
	if err != nil || res.Reason != want || (res.Code == command.OK) != (want == command.ReasonNone) {
		a.fail("subscriber %s with %s left: a login gives code %d (%s), %v; expected %s", p.login, money.Amount(left), res.Code, res.Reason, err, want)
	}
}

// statements holds each account's statement against what the books owe it, less what it
// owes by open claims.
func (a *auditor) statements() {
	o, seen := a.w.office, map[string]bool{}
	for _, p := range a.w.people {
		if seen[p.account] {
			continue
		}
		seen[p.account] = true
		s, err := o.services.Statement.Of(context.Background(), p.account, 0, 0)
		if err != nil {
			a.fail("statement: %v", err)
			continue
		}
		var books int64
		err = o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
			code := journal.CustomerPrepaid + p.account
			sums, err := o.store.Ledger(tx).BalancesOf(ctx, []string{code}, "EUR")
			if err != nil {
				return err
			}
			credit, err := o.notMoney(ctx, tx, p.account)
			if err != nil {
				return err
			}
			books = -sums[code] - credit
			if o.restore.done { // a statement leaves out what no payment explains
				excess, err := o.store.Ledger(tx).BalancesOf(ctx, []string{journal.RestoreExcess + p.account}, "EUR")
				if err != nil {
					return err
				}
				books -= excess[journal.RestoreExcess+p.account]
			}
			list, err := o.store.Buckets(tx).ClaimsOf(ctx, p.account, 0, math.MaxInt64, 1<<20)
			for i := range list {
				books -= list[i].Open()
			}
			return err
		})
		if err != nil || int64(s.Closing) != books {
			a.fail("account %s: its statement closes with %s, the books owe it %s, %v", p.account, s.Closing, money.Amount(books), err)
		}
	}
}
