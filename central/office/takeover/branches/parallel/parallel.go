// Package parallel replays an old account's past months under Meridian's rules: its own payments on their days, from the
// balance that it had. It compares the charges and the days online with the old system's, and finds the way of charging
// that fits each plan. It stores nothing. It also drafts offerings from old plans.
package parallel

import (
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// Classes of an account.
const (
	Equal       = "equal"
	Rounding    = "rounding"  // within one minor unit for each old charge
	Explained   = "explained" // its cause needs no decision
	Unexplained = "unexplained"
)

const (
	// MaxDays bounds a period.
	MaxDays       = 366
	defaultMonths = 12
)

// Line compares one account with the old system.
type Line struct {
	Account, Number, Customer string
	Class, Cause, Note        string
	Old, New                  money.Amount // the charges
	Gap                       money.Amount // the months' differences without their signs, so that they cannot cancel out
	CutOff, Served            int          // days on which only the old system served, and only Meridian would have
	Months                    []Pair       // the charges of the months that were compared
	Balances                  []Pair       // at the end of each day; only the first account of each cause has them
}

// Pair is an amount in both systems, for the day or the month that begins at an instant.
type Pair struct {
	At       int64
	Old, New money.Amount
}

// Period returns the start of the first day and the end of the last. Without days, it has the last twelve whole months
// before the extract, or as many as the package's history covers.
func Period(b pack.Branch, zone *time.Location, first, last string) (from, until time.Time, err error) {
	year, month, _ := b.ExtractedAt.In(zone).Date()
	from, until = time.Date(year, month-1, 1, 0, 0, 0, 0, zone), time.Date(year, month, 1, 0, 0, 0, 0, zone)
	if first == "" && last == "" {
		for n := 1; n < defaultMonths && !from.AddDate(0, -1, 0).Before(b.HistoryFrom); n++ {
			from = from.AddDate(0, -1, 0)
		}
	} else {
		const remedy = "give both the first and the last day, like 2026-11-30"
		if from, err = time.ParseInLocation(time.DateOnly, first, zone); err != nil || from.Year() < 2000 {
			return from, until, fault.Bad("from", first, "this is not a valid date", remedy)
		}
		if until, err = time.ParseInLocation(time.DateOnly, last, zone); err != nil {
			return from, until, fault.Bad("to", last, "this is not a valid date", remedy)
		}
		until = until.AddDate(0, 0, 1)
	}
	switch {
	case !until.After(from) || until.After(from.AddDate(0, 0, MaxDays)):
		err = fault.Bad("to", last, fmt.Sprintf("a period has 1 to %d days", MaxDays), "choose another last day")
	case until.After(b.ExtractedAt):
		err = fault.Bad("to", last, "the period ends after the extract", "choose an earlier day, or upload a newer package")
	case from.Before(b.HistoryFrom):
		err = fault.Bad("from", first, "the period begins before the package's history", "choose a later day, or extract more history")
	}
	return from, until, err
}

// Replay replays the accounts of one package.
type Replay struct {
	from, until, extracted int64
	zone                   *time.Location
	currency               money.Currency
	termsOf                func(*pack.Subscription, time.Time) *Terms
	prices                 []money.Amount // of all plans, with tax

	days      []int64 // the start of each day, and the end of the last
	monthEnds []int   // the last day of each month
	offerings map[string]*pricer
	drafts    map[pack.Plan]*pricer

	overdraws bool // the old system has charged prepaid accounts into debt
	onlyVotes bool
	tallies   map[string]*tally // by the plan's key
	votes     [wayCount]int     // of all plans
	drawn     map[string]bool   // the causes that have an example
}

// New prepares the replay of a period. termsOf returns nil for a subscription whose plan is unknown.
func New(
	b *pack.Branch, plans map[string]pack.Plan, from, until time.Time, termsOf func(*pack.Subscription, time.Time) *Terms,
) *Replay {
	r := &Replay{
		from: from.Unix(), until: until.Unix(), extracted: b.ExtractedAt.Unix(), zone: from.Location(),
		currency: money.Currency(b.Currency), termsOf: termsOf,
		offerings: map[string]*pricer{}, drafts: map[pack.Plan]*pricer{}, tallies: map[string]*tally{}, drawn: map[string]bool{},
	}
	for _, p := range plans {
		r.prices = append(r.prices, p.WithTax(p.Price, b.Currency))
	}
	for d := 0; from.AddDate(0, 0, d).Before(until); d++ {
		r.days = append(r.days, from.AddDate(0, 0, d).Unix())
		if next := from.AddDate(0, 0, d+1); next.Day() == 1 || !next.Before(until) {
			r.monthEnds = append(r.monthEnds, d)
		}
	}
	r.days = append(r.days, r.until)
	return r
}

// From returns the start of the period.
func (r *Replay) From() time.Time { return time.Unix(r.from, 0).In(r.zone) }

// dayOf returns the number of the period's day that is closest to an instant.
func (r *Replay) dayOf(at int64) int {
	d, exact := slices.BinarySearch(r.days, at)
	if !exact {
		d--
	}
	return min(max(d, 0), len(r.days)-2)
}

// Compare replays a batch of accounts, and returns a line for each. The larger the batch, the better it can tell a way of
// charging from an odd account.
func (r *Replay) Compare(accounts []Account) []Line {
	lines := make([]Line, len(accounts))
	for i, v := range r.judgeAll(accounts) {
		lines[i] = v.line()
	}
	return lines
}

// Fit replays only as many accounts of a batch as Proposals needs.
func (r *Replay) Fit(accounts []Account) {
	r.onlyVotes = true
	r.judgeAll(accounts)
	r.onlyVotes = false
}

func (r *Replay) judgeAll(accounts []Account) []verdict {
	const leastShare = 50 // one account in so many; fewer may have had credit
	overdrawn := 0
	for i := range accounts {
		if accounts[i].sort(); accounts[i].overdrawn() {
			overdrawn++
		}
	}
	r.overdraws = r.overdraws || overdrawn*leastShare > len(accounts)
	verdicts := make([]verdict, len(accounts))
	for i := range accounts {
		verdicts[i] = r.judge(&accounts[i])
	}
	return verdicts
}
