// Package parallel rates a branch's fees and usage for a past period, and compares the result with what the old
// system charged. It stores nothing. It also drafts offerings from old plans.
package parallel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// Classes of an account.
const (
	Equal       = "equal"
	Rounding    = "rounding"  // within one minor unit for each old charge
	Explained   = "explained" // known causes account for the whole difference
	Unexplained = "unexplained"
)

// MaxDays bounds a period.
const MaxDays = 366

// Line compares one account's charges.
type Line struct {
	Account, Number, Customer string
	Class                     string
	Note                      string // causes, separated by "; "
	Old, New                  money.Amount
}

// Total sums the accounts of one class.
type Total struct {
	Class    string
	Accounts int64
	Old, New money.Amount
}

// Summary is the result of a run.
type Summary struct {
	Classes []Total      // equal, rounding, explained, unexplained
	Gap     money.Amount // the unexplained differences without their signs, so that they cannot cancel out
	Notes   []string
}

// Period returns the start of the first day and the end of the last. Without days, it is the last whole month before
// the extract.
func Period(b pack.Branch, zone *time.Location, first, last string) (from, until time.Time, err error) {
	year, month, _ := b.ExtractedAt.In(zone).Date()
	from, until = time.Date(year, month-1, 1, 0, 0, 0, 0, zone), time.Date(year, month, 1, 0, 0, 0, 0, zone)
	if first != "" || last != "" {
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

// Run compares the charges dated from the time from, and before until. offeringOf returns nil for a subscription whose
// plan is not mapped. emit receives every account, in the order of the file.
func Run(
	ctx context.Context, p *pack.Package, from, until time.Time, offeringOf func(pack.Subscription) *tariff.Offering,
	emit func(Line) error,
) (Summary, error) {
	r := &run{p: p, from: from.Unix(), until: until.Unix(), offeringOf: offeringOf,
		accounts: map[string]*account{}, mapped: map[string]*rater{}, drafts: map[pack.Plan]*rater{}}
	s := Summary{Classes: []Total{{Class: Equal}, {Class: Rounding}, {Class: Explained}, {Class: Unexplained}}}
	if err := r.read(ctx); err != nil {
		return s, err
	}
	err := each(ctx, r, func(row pack.Account) error {
		line := r.compare(cmp.Or(r.accounts[row.ID], &account{}), row.Closed || !row.ClosedAt.IsZero())
		line.Account, line.Number, line.Customer = row.ID, row.Number, row.Customer
		delete(r.accounts, row.ID)
		for i := range s.Classes {
			if t := &s.Classes[i]; t.Class == line.Class {
				t.Accounts++
				r.add(&t.Old, line.Old)
				r.add(&t.New, line.New)
			}
		}
		if line.Class == Unexplained {
			r.add(&s.Gap, max(line.Old-line.New, line.New-line.Old))
		}
		return emit(line)
	})
	for _, a := range r.accounts {
		r.skipped += a.charges + len(a.subscriptions)
	}
	if r.skipped > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("%d rows were not compared, because they are malformed or have no account: the dry run lists them", r.skipped))
	}
	if err == nil && r.overflow {
		err = errors.New("the charges are too large to add up: correct the amounts in the package")
	}
	return s, err
}

// NoGo returns the reasons against a cut-over. The thresholds are percentages, as decimals.
func (s Summary) NoGo(maxAccounts, maxMoney string) (reasons []string, err error) {
	accountLimit, err1 := money.Parse(maxAccounts)
	moneyLimit, err2 := money.Parse(maxMoney)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, fmt.Errorf("read the thresholds: %w", err)
	}
	var accounts, unexplained int64
	var old money.Amount
	for _, t := range s.Classes {
		accounts, old = accounts+t.Accounts, old+t.Old
		if t.Class == Unexplained {
			unexplained = t.Accounts
		}
	}
	if old <= 0 {
		return []string{"the old system charged nothing in this period, so there is nothing to compare"}, nil
	}
	if exceeds(unexplained, accounts, accountLimit) {
		reasons = append(reasons, "too many accounts have an unexplained difference"+fmt.Sprintf(": %d / %d > %s%%", unexplained, accounts, maxAccounts))
	}
	if exceeds(int64(s.Gap), int64(old), moneyLimit) {
		reasons = append(reasons, "too much money is unexplained"+fmt.Sprintf(": %s / %s > %s%%", s.Gap, old, maxMoney))
	}
	return reasons, nil
}

func exceeds(part, whole int64, percent money.Amount) bool {
	return big.NewRat(part, whole).Cmp(big.NewRat(int64(percent), 100*money.Micro)) > 0
}
