package days

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

const (
	hour = 3600
	day  = 24 * hour
)

// fee is one charge of a recurring fee. Times are Unix seconds.
type fee struct {
	*plan
	rule        *tariff.Recurring
	from, until int64
	stop        int64 // when a refund or a change of plan cut it short; otherwise until

	paid     money.Amount // in money
	value    money.Amount // with the unused days of an earlier plan
	refunded money.Amount
}

// readFees returns a service's fees, oldest first. It returns none if its ledger or the catalog is incomplete.
func (c *checker) readFees(ctx context.Context, subscription string) (fees []*fee, _ error) {
	late, err := c.database.Regions(c.tx).LateService(ctx, []string{subscription})
	if err != nil {
		return nil, err
	}
	if len(late) > 0 {
		return nil, nil
	}
	entries, err := c.database.Ledger(c.tx).ServiceOf(ctx, []string{subscription})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(entries, func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
	for i := range entries {
		e := &entries[i]
		if !e.Kind.Fee() && e.Carried() == 0 {
			continue
		}
		p, err := c.planOf(ctx, e)
		if err != nil {
			return nil, err
		}
		if p == nil && e.Kind.Fee() {
			return nil, nil
		}
		fees = withEntry(fees, e, p)
	}
	return fees, nil
}

// withEntry applies a charge, a refund or a carried amount. The last has no plan.
func withEntry(fees []*fee, e *journal.Entry, p *plan) []*fee {
	at, err := journal.PeriodOf(e.Ref)
	if err != nil { // it is for no period
		return fees
	}
	name := strings.TrimSuffix(strings.TrimPrefix(e.Ref, e.Subscription+"/"), fmt.Sprint("/", at))
	running := &fee{}
	for _, f := range fees {
		if f.rule.Name == name && f.from <= at && at <= f.until {
			running = f
		}
	}
	amount := money.Amount(e.Amount)
	switch {
	case e.ReturnsPausedDays():
		running.refunded += amount
	case e.Carried() > 0:
		running.stop = min(running.stop, at)
	case e.Kind == journal.KindCredit:
		running.stop = min(running.stop, at)
		running.refunded += amount
	case running.plan == p && running.from == at && running.stop == running.until: // a second balance pays the rest
		running.paid += amount
		running.value += amount
	case e.Quantity > 0:
		rule := slices.IndexFunc(p.Recurring, func(r tariff.Recurring) bool { return r.Name == name })
		if rule < 0 { // a minimum charge
			return fees
		}
		until := at + e.Quantity
		f := &fee{plan: p, rule: &p.Recurring[rule], from: at, until: until, stop: until}
		f.paid, f.value = amount, amount+e.Counted()
		return append(fees, f)
	}
	return fees
}

// begunDays counts the fee's days that have begun before an instant.
func (f *fee) begunDays(at int64) int64 {
	if at <= f.from {
		return 0
	}
	if f.rule.Anchor == tariff.Calendar {
		return f.date(at-1) - f.date(f.from) + 1
	}
	return (at - f.from + day - 1) / day
}

// plan is a version of an offering.
type plan struct {
	*tariff.Offering
	zone *time.Location
}

type planKey struct {
	id      string
	version uint32
}

// date numbers the calendar day of an instant.
func (p *plan) date(at int64) int64 {
	_, offset := time.Unix(at, 0).In(p.zone).Zone()
	return (at + int64(offset)) / day
}

// planOf returns the version that an entry names, or nil.
func (c *checker) planOf(ctx context.Context, e *journal.Entry) (*plan, error) {
	key := planKey{e.Offering, e.Version}
	if p := c.plans[key]; p != nil || e.Version == 0 {
		return p, nil
	}
	found, err := c.database.Catalog(c.tx).Versions(ctx, e.Offering, e.Version-1, 1)
	if err != nil {
		return nil, err
	}
	if len(found) > 0 && key == (planKey{found[0].Offering.ID, found[0].Offering.Version}) {
		p := &plan{Offering: &found[0].Offering}
		if p.zone, err = zones.Load(p.TZData, p.Zone); err != nil {
			return nil, fmt.Errorf("read the time zone of offering %s: %w", p.ID, err)
		}
		c.plans[key] = p
	}
	return c.plans[key], nil
}

// share returns a fraction of an amount, from none to all of it.
func share(amount money.Amount, part, whole int64) money.Amount {
	whole = max(whole, 1)
	out, _ := money.MulDiv(int64(amount), min(max(part, 0), whole), whole, money.HalfUp) // it is at most amount
	return money.Amount(out)
}
