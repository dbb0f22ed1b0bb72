package parallel

import (
	"context"
	"errors"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// run is the state of one comparison. Times are Unix seconds, and 0 is none.
type run struct {
	p           *pack.Package
	from, until int64
	offeringOf  func(pack.Subscription) *tariff.Offering

	accounts map[string]*account
	mapped   map[string]*rater // by offering
	drafts   map[pack.Plan]*rater
	skipped  int
	overflow bool
}

type account struct {
	old, other    money.Amount // other is the part of old that is neither fee nor usage
	charges       int
	subscriptions []*subscription
}

type subscription struct {
	offering, plan              *rater // either may be nil
	since, paidUntil, freeUntil int64
	lastLogin                   int64
	active, closed              bool
	sessions                    []session // only where usage has a price
}

// session is usage at the time when it ended, which is when old systems charge for it.
type session struct{ at, seconds, up, down int64 }

// maxSum leaves room for adding and subtracting a few sums unchecked.
const maxSum = 1 << 60

func (r *run) add(sum *money.Amount, more money.Amount) {
	next, err := money.Add(*sum, more)
	if err != nil || next > maxSum || next < -maxSum {
		r.overflow = true
		return
	}
	*sum = next
}

// each visits the rows of a table, and counts the malformed ones.
func each[T pack.Row](ctx context.Context, r *run, visit func(T) error) error {
	for row, err := range pack.Rows[T](ctx, r.p) {
		if err == nil {
			err = visit(row)
		} else if _, bad := errors.AsType[*pack.RowError](err); bad {
			r.skipped++
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func unix(t time.Time) int64 { return max(t.Unix(), 0) }

func (r *run) account(id string) *account {
	if r.accounts[id] == nil {
		r.accounts[strings.Clone(id)] = &account{}
	}
	return r.accounts[id]
}

func (r *run) login(text string) string {
	if r.p.Branch.IgnoreCase {
		return strings.ToLower(strings.TrimRight(text, " "))
	}
	return text
}

func (r *run) read(ctx context.Context) error {
	logins, err := r.readSubscriptions(ctx)
	if err != nil {
		return err
	}
	err = each(ctx, r, func(row pack.Session) error {
		s, start, stop := logins[r.login(row.Login)], unix(row.Start), unix(row.Stop)
		if s == nil || start >= r.until {
			return nil
		}
		s.lastLogin = max(s.lastLogin, start)
		if stop >= start && stop < r.until && (s.offering.meters(s, stop) || s.plan.meters(s, stop)) {
			s.sessions = append(s.sessions, session{stop, stop - start, row.UpBytes, row.DownBytes})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return each(ctx, r, func(row pack.Charge) error {
		if at := row.Time.Unix(); at >= r.from && at < r.until {
			a := r.account(row.Account)
			a.charges++
			r.add(&a.old, row.Amount)
			if strings.EqualFold(row.Kind, "other") {
				r.add(&a.other, row.Amount)
			}
		}
		return nil
	})
}

func (r *run) readSubscriptions(ctx context.Context) (map[string]*subscription, error) {
	plans, logins := map[string]pack.Plan{}, map[string]*subscription{}
	if err := each(ctx, r, func(row pack.Plan) error { plans[row.ID] = row; return nil }); err != nil {
		return nil, err
	}
	return logins, each(ctx, r, func(row pack.Subscription) error {
		s := &subscription{since: unix(row.Since), paidUntil: unix(row.PaidUntil), freeUntil: unix(row.FreeUntil),
			active: row.Status == "" || strings.EqualFold(row.Status, "active") ||
				strings.EqualFold(row.Status, "suspended"), closed: strings.EqualFold(row.Status, "closed")}
		if o := r.offeringOf(row); o != nil {
			if r.mapped[o.ID] == nil {
				r.mapped[o.ID] = r.newRater(*o)
			}
			s.offering = r.mapped[o.ID]
		}
		if plan, known := plans[row.Plan]; known {
			plan.Price = row.OldPrice(plan, time.Unix(r.from, 0), r.p.Branch.Currency)
			plan.Arrears = plan.Arrears || row.Arrears
			s.plan = r.draft(plan)
		}
		if s.closed && s.offering == nil { // its plan need not be mapped
			s.offering = s.plan
		}
		a := r.account(row.Account)
		a.subscriptions = append(a.subscriptions, s)
		if login := r.login(row.Login); logins[login] == nil || logins[login].closed {
			logins[strings.Clone(login)] = s
		}
		return nil
	})
}

// draft returns the rater of an old plan's own prices, or nil if they cannot be expressed.
func (r *run) draft(plan pack.Plan) *rater {
	known, tried := r.drafts[plan]
	if !tried {
		if o, err := Draft("old", plan, money.Currency(r.p.Branch.Currency), r.p.Branch.Zone); err == nil {
			known = r.newRater(o)
		}
		r.drafts[plan] = known
	}
	return known
}
