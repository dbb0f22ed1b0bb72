package assurance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// Below feature level 10 an allowance kept its own calendar and amount, whatever became of its fee. Usage was then
// charged although a paid period included it.

// includedBy returns the allowance that a fee pays for, or nil. It leaves out those whose use the ledger's sums do not give.
func includedBy(o *tariff.Offering, fee string) *tariff.Allowance {
	for i := range o.Allowances {
		a := &o.Allowances[i]
		plain := a.Unit != tariff.Money && a.Factor == (tariff.Ratio{}) && len(a.Filter.Zones)+len(a.Filter.Windows) == 0
		if r := o.PayerOf(a); plain && r != nil && r.Name == fee && r.Every == *a.Every {
			return a
		}
	}
	return nil
}

// including lists the offerings of which a fee pays for an allowance.
func (all versions) including() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(id string) bool {
		return !slices.ContainsFunc(all[id], func(v version) bool {
			return slices.ContainsFunc(v.Recurring, func(r tariff.Recurring) bool { return includedBy(v.Offering, r.Name) != nil })
		})
	})
}

// lacksAllowance reports whether a fee's days began without an allocation of what the fee includes.
func (h *history) lacksAllowance(f *verify.Fee) bool {
	a := includedBy(f.Offering, f.Terms.Name)
	return a != nil && f.Until > f.From && !slices.ContainsFunc(h.given, func(e journal.Entry) bool {
		grant, _ := e.Grant()
		if grant.Until != 0 {
			return grant.Until > f.From && grant.From < f.To
		}
		at := e.At / 1_000_000
		return e.Detail == a.Name && at > f.From-secondsPerDay && at < f.From+secondsPerDay
	})
}

// continued returns the fee with an allowance whose period another one has cut short and taken over, or nil.
func (h *history) continued(f *verify.Fee) *verify.Fee {
	for _, before := range slices.Backward(h.review.Fees) {
		if before.From < f.From && before.Until <= f.From && f.From < before.To && includedBy(before.Offering, before.Terms.Name) != nil {
			return before
		}
	}
	return nil
}

// readUsage gives a subscription its usage records for the fees that lack their allowance, if any usage had a price.
func (s *scan) readUsage(ctx context.Context, h *history) error {
	var from, to int64
	for _, f := range h.review.Fees {
		if !h.PaysUsage || !h.lacksAllowance(f) {
			continue
		}
		for to = max(to, f.Until); f != nil; f = h.continued(f) {
			if from == 0 || f.From < from {
				from = f.From
			}
		}
	}
	if to == 0 {
		return nil
	}
	rows, err := query[struct{ Raw []byte }](ctx, s, `SELECT raw FROM ledger_entries
		WHERE account = $1 AND account <> '' AND at_us >= $2 AND at_us < $3 AND subscription = $4 AND kind = 2 AND NOT suspense`,
		h.Account, from*1_000_000, (to+secondsPerDay)*1_000_000, h.ID)
	if err != nil {
		return err
	}
	for _, row := range rows {
		e, err := journal.DecodeEntry(row.Raw)
		if err != nil {
			return fmt.Errorf("read a usage record of subscription %s: %w", h.ID, err)
		}
		h.usage = append(h.usage, e.Usage)
	}
	return nil
}

// usedIn sums a fee's usage that its allowance is for: what the allowance has paid, and what had a price.
func (h *history) usedIn(f *verify.Fee) (covered, priced int64, price money.Amount) {
	a := includedBy(f.Offering, f.Terms.Name)
	for _, u := range h.usage {
		if u.From < f.From || u.From >= f.Until || u.Offering != f.Offering.ID {
			continue
		}
		for _, part := range u.Parts {
			isFor := func(x tariff.Usage) bool { return x.Name == part.Component && f.Offering.Covers(a, &x) }
			if !slices.ContainsFunc(f.Offering.Usage, isFor) {
				continue
			}
			price += journal.SumOf(part.Slices)
			for _, x := range part.Slices {
				if x.Kind == rating.KindCovered && x.Rule == a.Name {
					covered += x.Quantity
				} else if x.Kind == rating.KindUsage && x.Amount > 0 {
					priced += x.Quantity
				}
			}
		}
	}
	return covered, priced, price
}

// volumeOf is what a fee's days include: the whole allowance, or each plan's share less what was used before.
func (c *feeCheck) volumeOf(h *history, f *verify.Fee) int64 {
	a := includedBy(f.Offering, f.Terms.Name)
	before := h.continued(f)
	if before == nil || includedBy(before.Offering, before.Terms.Name).Unit != a.Unit {
		return a.Amount
	}
	share := func(x *verify.Fee) int64 {
		_, days := c.between(x, f.From, x.To)
		return int64(scale(money.Amount(includedBy(x.Offering, x.Terms.Name).Amount), days, c.periodDays(x)))
	}
	covered, _, _ := h.usedIn(before)
	return c.volumeOf(h, before) - share(before) - covered + share(f)
}

// periodDays is the length of the whole period that ends with a fee.
func (all versions) periodDays(f *verify.Fee) int64 {
	every, end := f.Terms.Every, time.Unix(f.To, 0).In(all.of(f.Offering).zone)
	if every.Unit != tariff.Month {
		return max(int64(every.NominalDays()), int64(len(all.dayEnds(f))))
	}
	return contract.Days(end.AddDate(0, -every.Count, 0), end, f.Terms.Anchor)
}

// oldAllowances finds the usage that was charged although its period included it, at the period's mean price.
func (c *feeCheck) oldAllowances(h *history) {
	for _, f := range h.review.Fees {
		if !h.lacksAllowance(f) {
			continue
		}
		c.waits = c.waits || f.Until+secondsPerDay > c.now // more usage may come
		if len(h.usage) == 0 {
			continue
		}
		covered, priced, price := h.usedIn(f)
		if included := min(c.volumeOf(h, f)-covered, priced); included > 0 {
			c.add(h, causeAllowance, f.From, scale(price, included, priced))
		}
	}
}
