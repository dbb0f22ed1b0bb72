package parallel

import (
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// Causes in a Line's Note.
const (
	causeOther    = "one-off charges are not rated"
	causePrice    = "the offering's price differs from the old plan's"
	causeFree     = "a free period"
	causeJoined   = "service began in this period"
	causeStopped  = "service is stopped"
	causeUnmapped = "the plan is not mapped"
)

// expectation is the range in which an account's old charges are explained.
type expectation struct {
	least, most money.Amount
	causes      []string
}

func (e *expectation) because(applies bool, cause string) {
	if applies && !slices.Contains(e.causes, cause) {
		e.causes = append(e.causes, cause)
	}
}

// compare classes an account. A cause explains only the amount that it can account for.
func (r *run) compare(a *account, closed bool) Line {
	line := Line{Class: Unexplained, Old: a.old}
	e := expectation{least: a.other, most: a.other}
	e.because(a.other != 0, causeOther)
	for _, s := range a.subscriptions {
		if s.offering == nil {
			if !s.closed && !closed {
				line.Note = causeUnmapped
			}
			continue
		}
		s.active = s.active && !closed
		amount, err := r.expect(s, &e)
		if err != nil {
			line.Note, _, _ = strings.Cut("rating failed: "+err.Error(), "\n")
		}
		r.add(&line.New, amount)
	}
	tolerance := money.Amount(max(a.charges, 1)) * money.Currency(r.p.Branch.Currency).MinorUnit()
	switch {
	case line.Note != "":
	case line.Old == line.New:
		line.Class = Equal
	case line.Old >= line.New-tolerance && line.Old <= line.New+tolerance:
		line.Class = Rounding
	case line.Old >= e.least-tolerance && line.Old <= e.most+tolerance:
		line.Class, line.Note = Explained, strings.Join(e.causes, "; ")
	}
	return line
}

// expect returns what Meridian charges a subscription, and adds to e what the old system should have charged.
func (r *run) expect(s *subscription, e *expectation) (money.Amount, error) {
	now, err := s.offering.rate(s)
	old := now
	if err == nil && s.plan != nil {
		old, err = s.plan.rate(s)
	}
	if err != nil {
		return 0, err
	}
	e.because(old.total != now.total, causePrice)
	e.because(old.free != 0, causeFree)
	least, most := old.total-old.free, old.total
	// The package says neither when service stopped, nor how the old system charged for part of a period.
	switch {
	case !s.active:
		e.because(true, causeStopped)
		least, most = old.total-old.fees, most+old.lapsed
	case s.since > r.from && s.since < r.until:
		e.because(true, causeJoined)
		least = max(least-old.first, 0)
	}
	r.add(&e.least, least)
	r.add(&e.most, most)
	return now.total, nil
}
