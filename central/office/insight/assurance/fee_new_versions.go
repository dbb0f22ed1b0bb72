package assurance

import (
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// laterPrices finds the days in arrears that were charged by a version that took effect after them.
func (c *feeCheck) laterPrices(h *history) {
	for _, f := range h.review.Fees {
		v := c.of(f.Offering)
		if f.Terms.Due != tariff.Arrears || v.since <= f.From {
			continue
		}
		ends, charged := c.dayEnds(f), yearly(*f.Terms)
		var right money.Amount // the yearly prices of all days
		for _, end := range ends {
			right += c.priceOfDay(f, end, charged)
		}
		if all := charged * money.Amount(len(ends)); right != all {
			c.add(h, causeLaterPrice, f.From, f.Value()-scale(f.Value(), int64(right), int64(all)))
		}
	}
}

// priceOfDay returns the yearly price of a fee on one of its days. The day on which a version takes effect belongs to
// that version.
func (c *feeCheck) priceOfDay(f *verify.Fee, end int64, charged money.Amount) money.Amount {
	midnight := end
	if f.Terms.Anchor != tariff.Calendar { // an anniversary day has the date on which it begins
		t := time.Unix(end, 0).In(c.of(f.Offering).zone)
		midnight = time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location()).Unix()
	}
	old := c.at(f.Offering.ID, max(midnight-1, f.From))
	if old.Version >= f.Offering.Version {
		return charged
	}
	if r := counterpart(old, f.Offering, f.Terms); r != nil {
		return yearly(*r)
	}
	return charged
}

// droppedFees finds the days in arrears that nobody charged, because a version renamed or removed their fee.
func (c *feeCheck) droppedFees(h *history) {
	next := map[string]int64{} // by component: the start of its uncharged days
	for i := range h.entries {
		if e := &h.entries[i]; e.Kind == journal.KindBegun && e.Detail == "" {
			name, from := feeOf(e)
			next[name] = max(next[name], from)
		}
	}
	for _, f := range h.review.Fees {
		if f.Terms.Due == tariff.Arrears {
			next[f.Terms.Name] = max(next[f.Terms.Name], f.To)
		}
	}
	for name, from := range next {
		c.droppedFee(h, name, from)
	}
}

// droppedFee checks a fee in arrears whose uncharged days begin at an instant.
func (c *feeCheck) droppedFee(h *history, name string, from int64) {
	all := c.versions[h.offeringAt(from)]
	i := slices.IndexFunc(all, func(v version) bool { return v.since > from && feeNamed(v.Offering, name) == nil })
	if i < 1 {
		return
	}
	old, v := all[i-1], all[i]
	r := feeNamed(old.Offering, name)
	if r == nil || r.Due != tariff.Arrears || old.Grandfathered || old.IsAddOn() {
		return
	}
	continues := slices.ContainsFunc(v.Recurring, func(x tariff.Recurring) bool {
		return feeNamed(old.Offering, x.Name) == nil && h.starts(x.Name, from, v.since)
	})
	if continues || !c.servedThroughout(h, from, v.since) || !h.movedTo(v, old.Offering) {
		return
	}
	start, end := time.Unix(from, 0).In(v.zone), time.Unix(v.since, 0).In(v.zone)
	days := contract.Days(start, end.Add(time.Second), tariff.Calendar) - 1
	c.add(h, causeDropped, from, -periodShare(r, start, days))
}

// servedThroughout reports whether nothing suggests a stop within a time. A fee that was paid late suggests one.
func (c *feeCheck) servedThroughout(h *history, from, to int64) bool {
	ordered := slices.ContainsFunc(h.orders, func(o executed) bool { return from < o.second() && o.second() <= to })
	paidLate := slices.ContainsFunc(h.review.Fees, func(f *verify.Fee) bool {
		return f.To <= to && f.At > max(f.To, from)+secondsPerDay && f.At > to
	})
	return !ordered && !paidLate && c.stateAt(h, from) == served && c.stateAt(h, to-1) == served
}

// periodShare is the list price of a fee for some days, of a period that is as long as one from start.
func periodShare(r *tariff.Recurring, start time.Time, days int64) money.Amount {
	if r.Every.Unit != tariff.Month {
		return listPrice(yearly(*r), days)
	}
	if r.Anchor == tariff.Calendar {
		start = start.AddDate(0, 0, 1-start.Day())
	}
	return scale(r.Price, days, contract.Days(start, start.AddDate(0, max(r.Every.Count, 1), 0), tariff.Anniversary))
}

// feeOf returns the component and the start that an entry names.
func feeOf(e *journal.Entry) (component string, from int64) {
	from, err := journal.PeriodOf(e.Ref)
	if err != nil {
		return "", 0
	}
	return (&journal.Entry{Kind: journal.KindRecurring, Subscription: e.Subscription, Ref: e.Ref}).Component(), from
}

// starts reports whether an entry names a component with a start in a range, without its end.
func (h *history) starts(component string, from, to int64) bool {
	return slices.ContainsFunc(h.entries, func(e journal.Entry) bool {
		name, start := feeOf(&e)
		return name == component && from <= start && start < to
	})
}

// movedTo reports whether the ledger shows that the subscription has gone from one version to another.
func (h *history) movedTo(v version, old *tariff.Offering) bool {
	return slices.ContainsFunc(h.entries, func(e journal.Entry) bool {
		name, from := feeOf(&e)
		begun := e.Kind == journal.KindBegun && from >= v.since && feeNamed(v.Offering, name) != nil &&
			feeNamed(old, name) == nil
		return begun || e.Offering == v.ID && e.Version >= v.Version
	})
}

// chargedTwice values the days that a second fee has charged again, but for the first fees that are reported already.
func (c *feeCheck) chargedTwice(h *history, reported map[*verify.Fee]bool) {
	overlaps := map[*verify.Fee][]verify.Overlap{}
	for _, o := range h.review.Twice {
		if !reported[o.First] || o.First.Offering.ID == o.Second.Offering.ID {
			overlaps[o.Second] = append(overlaps[o.Second], o)
		}
	}
	for f, list := range overlaps {
		value, _ := c.share(f, func(end int64) bool {
			return slices.ContainsFunc(list, func(o verify.Overlap) bool { return o.From < end && min(end, f.To) <= o.To })
		})
		c.add(h, causeTwice, f.From, value)
	}
}

// laterSetUps finds the one-time charges of a version that took effect after the sale.
func (c *feeCheck) laterSetUps(h *history) {
	for i := range h.entries {
		e := &h.entries[i]
		o := c.numbered(e.Offering, e.Version)
		name, sold := feeOf(e)
		if o == nil || e.Kind == journal.KindCredit || e.Quantity != 0 ||
			!slices.ContainsFunc(o.OneTime, func(x tariff.OneTime) bool { return x.Name == name }) {
			continue
		}
		// A sale whose own set-up charges were still unpaid owes those of the new version.
		settled := slices.ContainsFunc(h.entries, func(x journal.Entry) bool {
			_, from := feeOf(&x)
			return x.Offering == o.ID && x.Version < o.Version && from >= sold && x.At < e.At
		})
		if settled || c.of(o).since > sold && len(c.at(o.ID, sold).OneTime) == 0 {
			c.add(h, causeSetUp, time.UnixMicro(e.At).Unix(), money.Amount(e.Amount))
		}
	}
}
