package branches

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/check"
)

// maxPeriodsPaid bounds the periods that the fees of one day pay for.
const maxPeriodsPaid = 366

// pastService is a service as the reports see it before the takeover.
type pastService struct {
	*oldSubscription
	id, offering string    // in Meridian; a former service has an id, but no subscription
	began, ended time.Time // began is zero if unknown, and ended if the service has moved
}

// formerID names an account's former services. The view former_services makes the same id for an account without any.
func formerID(account string) string { return "former-" + account }

// pastServices returns the services that have moved, as their links say, and the other closed ones, without their ends.
func (l *loader) pastServices(u *unit, links []link) (moved, closed []*pastService) {
	links, seen := slices.Clone(links), map[string]bool{}
	rows := slices.Concat(u.subscriptions, u.closed)
	for i := range rows {
		s := &pastService{oldSubscription: &rows[i]}
		s.began = cmp.Or(l.happened(s.Since), l.happened(s.StartsAt))
		if o := cmp.Or(l.offeringOf[s.Key], l.offeringOf[s.ListKey]); o != nil {
			s.offering = o.ID
		}
		if k := slices.IndexFunc(links, func(k link) bool { return k.Source == s.ID }); k >= 0 {
			s.id = links[k].ID
			moved, links = append(moved, s), slices.Delete(links, k, k+1)
		} else if i >= len(u.subscriptions) && !seen[s.ID] {
			s.id = formerID(u.target.ID) + "-" + digest(u.target.ID, s.ID)
			closed = append(closed, s)
		}
		seen[s.ID] = true
	}
	return moved, closed
}

// happened returns zero for a time that stands for none, or is after the extract.
func (l *loader) happened(t time.Time) time.Time {
	if t.Unix() <= 0 || t.After(l.pack.Branch.ExtractedAt) {
		return time.Time{}
	}
	return t
}

// earliest ignores zero times.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// convertHistory finds an account's former services, and what each charge was for. The entries are newest first.
func (l *loader) convertHistory(u *unit) {
	moved, closed := l.pastServices(u, u.links())
	u.services = moved
	for _, s := range closed {
		l.dateClosed(u, s)
		if !s.ended.IsZero() { // otherwise nothing shows that it ever ran
			u.services = append(u.services, s)
		}
	}
	u.assignCharges(len(u.services) == 0)
	l.coverFees(u)
}

// dateClosed sets when a closed service began and ended. Where the package does not say, its charges do.
func (l *loader) dateClosed(u *unit, s *pastService) {
	var opened, first, last, paid time.Time
	for i := range u.entries {
		e := &u.entries[i]
		if e.Side != charge {
			continue
		}
		opened = e.At
		if e.Subscription == s.ID || e.Subscription == "" && len(u.subscriptions) == 0 {
			first, last = e.At, later(last, e.At)
			if e.isFee() && e.Amount > 0 && !s.Terms.Arrears {
				paid = later(paid, periodEnd(e.At.In(l.pack.Location()), s.Period))
			}
		}
	}
	if s.began.IsZero() && first.After(periodEnd(opened, s.Period)) { // it was added to an older account
		s.began = first
	}
	s.ended = earliest(l.happened(s.EndsAt), l.happened(u.ClosedAt))
	if guess := cmp.Or(l.happened(s.PaidUntil), later(paid, last), s.PaidUntil); s.ended.IsZero() && guess.Unix() > 0 {
		s.ended = earliest(guess, l.pack.Branch.ExtractedAt)
	}
}

func (e *oldEntry) isFee() bool { return e.Side == charge && e.Kind == "fee" }

// candidates returns the services that a charge may be for: the one that it names, or else those that ran at its time.
func (u *unit) candidates(e *oldEntry) (found []*pastService) {
	for _, s := range u.services {
		if e.Subscription == s.ID {
			return []*pastService{s}
		}
		begun := e.At.AddDate(0, 0, 1).After(s.began) // a charge may have only a date
		running := begun && (s.ended.IsZero() || e.At.Before(s.ended))
		if e.Subscription == "" && (running || len(u.services) == 1) {
			found = append(found, s)
		}
	}
	return found
}

// assignCharges gives each charge its service, if only one can be meant. An account that came
// without any service counts as one former service.
func (u *unit) assignCharges(withoutServices bool) {
	for i := range u.entries {
		e := &u.entries[i]
		if e.Side != charge {
			continue
		}
		if found := u.candidates(e); len(found) == 1 {
			e.service, e.offering = found[0].id, found[0].offering
		} else if withoutServices {
			e.service = formerID(u.target.ID)
		}
	}
}

// coverFees sets until when each fee in advance has paid. A fee that several services may have caused follows the
// periods of the one with that price, or else of the first. The fees of an unknown service count as monthly.
func (l *loader) coverFees(u *unit) {
	known, unknown := map[*pastService][]*oldEntry{}, map[string][]*oldEntry{}
	for i := len(u.entries) - 1; i >= 0; i-- {
		e := &u.entries[i]
		if !e.isFee() {
			continue
		}
		if found := u.candidates(e); len(found) > 0 {
			s := found[max(slices.IndexFunc(found, func(s *pastService) bool { return s.Pays == e.Amount }), 0)]
			known[s] = append(known[s], e)
		} else {
			unknown[e.Subscription] = append(unknown[e.Subscription], e)
		}
	}
	for s, charged := range known {
		if !s.Terms.Arrears {
			l.cover(s.oldSubscription, charged)
		}
	}
	for _, charged := range unknown {
		l.cover(&oldSubscription{}, charged)
	}
}

// feeDay is the fees that a service was charged on one day, and the refunds until its next fee.
type feeDay struct {
	at      time.Time
	sum     money.Amount // of that day
	entries []*oldEntry
}

// feeDays groups fees that are sorted oldest first.
func (l *loader) feeDays(charged []*oldEntry) (days []*feeDay) {
	day := &feeDay{} // takes the refunds of fees from before the history
	for _, e := range charged {
		if l.midnight(e.At).Equal(l.midnight(day.at)) {
			day.sum += e.Amount
		} else if e.Amount > 0 {
			day = &feeDay{at: e.At.In(l.pack.Location()), sum: e.Amount}
			days = append(days, day)
		}
		day.entries = append(day.entries, e)
	}
	return days
}

// cover lets a service's fees last until its next ones, but for no more periods than they pay for. The last ones reach
// the paid-until date, where Meridian's first fee begins, unless that date stands for "never".
func (l *loader) cover(sub *oldSubscription, charged []*oldEntry) {
	days, price := l.feeDays(charged), sub.Terms.WithTax(sub.Terms.Price, l.pack.Branch.Currency)
	for i, day := range days {
		end := periodEnd(day.at, sub.Period)
		for n := money.Amount(1); price > 0 && n < min(day.sum/price, maxPeriodsPaid); n++ {
			end = periodEnd(end, sub.Period)
		}
		if i+1 < len(days) {
			end = earliest(end, days[i+1].at)
		} else if sub.PaidUntil.After(day.at) && sub.PaidUntil.Before(end.AddDate(1, 0, 0)) {
			end = sub.PaidUntil
		}
		for _, e := range day.entries {
			if end.After(e.At) {
				e.coversUntil = earliest(end, e.At.AddDate(maxPaidYears, 0, 0))
			}
		}
	}
}

// monthly returns a former service's last price for an average month, after its discount and with tax.
func (s *pastService) monthly(currency string) money.Amount {
	length, _ := check.PeriodLength(s.Period) // one that cannot be read counts as a month
	fee := s.OldFee(s.Terms, s.ended.Add(-time.Second), currency)
	monthly, _ := money.MulDiv(int64(max(fee, 0)), check.Month, length, money.HalfUp) // an overflow gives 0: unknown
	return min(money.Amount(monthly), tariff.MaxPrice)
}
