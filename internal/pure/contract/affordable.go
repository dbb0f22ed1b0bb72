package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Affordable returns the start of the first day after an instant on which an amount pays for resuming a paused contract.
// Such a day can come because the rest of a prorated period costs less each day. The search covers the longest period
// and one more month, whose days may be cheaper. Regions act on it from feature level 9 on.
func (p *Plan) Affordable(s *State, f *Facts, have money.Amount, after int64) (at int64, ok bool) {
	clocks := p.proratedClocks(s)
	if have <= 0 || len(clocks) == 0 {
		return 0, false
	}
	horizon := after + (LongestMonths(p.Offering)+1)*31*secondsPerDay
	for at = nextDay(clocks, after); at <= horizon; at = nextDay(clocks, at) {
		price, err := p.resumePrice(s.Clone(), f.ahead(), at)
		if err != nil {
			return 0, false
		}
		if price <= have {
			return at, true
		}
	}
	return 0, false
}

// proratedClocks returns the clocks of the fees in advance whose price depends on the day of resuming.
func (p *Plan) proratedClocks(s *State) (clocks []clock) {
	for _, l := range p.terms(s) {
		varies := l.fee.InShares() || !daily(l.fee) && prorates(l.rule(l.fee))
		if l.fee.Due != tariff.Arrears && varies {
			clocks = append(clocks, p.clock(l.fee, l.Anchor))
		}
	}
	return clocks
}

// nextDay returns the first instant after at on which a day of one of the clocks begins.
func nextDay(clocks []clock, at int64) int64 {
	next := at + 2*secondsPerDay
	for _, c := range clocks {
		begins := c.instant(c.day(at) + 1)
		if c.dates {
			begins = c.p.Instant(c.day(at)+1, 0)
		}
		if begins > at {
			next = min(next, begins)
		}
	}
	return next
}

// resumePrice resumes a contract at an instant, and returns all that is then due.
func (p *Plan) resumePrice(s *State, f *Facts, at int64) (money.Amount, error) {
	owed, err := p.takeDue(s, f, at)
	if err != nil {
		return 0, err
	}
	p.Resume(s, at)
	opening, err := p.takeDue(s, f, at)
	if err != nil {
		return 0, err
	}
	return Total(linesOf(append(owed, opening...))), nil
}
