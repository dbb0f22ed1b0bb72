package ledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// ErrArchived is wrapped by the refusal of a read that needs archived entries.
var ErrArchived = errors.New("the entries are archived")

type archivedError struct{ fault *fault.Error }

func (e archivedError) Error() string   { return e.fault.Error() }
func (e archivedError) Unwrap() []error { return []error{e.fault, ErrArchived} }

// Archived refuses a read that needs the archived entries of the days first to last.
func Archived(first, last time.Time) error {
	from, days := first.Format(time.DateOnly), first.Format(time.DateOnly)
	if last.After(first) {
		days += " to " + last.Format(time.DateOnly)
	}
	return archivedError{fault.New(fault.Conflict, "", "", "the usage records of "+days+" are archived, and only their daily sums are in the database",
		fmt.Sprintf("run meridian archive restore --from %s --to %s, then try again", from, last.AddDate(0, 0, 1).Format(time.DateOnly)))}
}

// SumKey is what the entries of one Sum have in common.
type SumKey struct {
	Kind         journal.Kind
	Subscription string
	Bucket       string
	Unit         journal.Unit
	Ref          string // of a charge or a refund
	Month        int64  // MonthEnd of the entries, so that no sum lies across a checkpoint

	// Of usage records. A sum with a Component has only that component's prices.
	Service, Offering string
	Version           uint32
	Component         string
}

// Sum stands for an account's archived entries of one day and key.
type Sum struct {
	SumKey
	Day                 time.Time // a date in the installation's zone
	First, Last         int64     // Unix microseconds
	Entries             int64
	Amount              int64 // of usage records: their price
	InOctets, OutOctets uint64
	Seconds             int64
}

// MonthEnd returns the start of the next month in UTC. Both are Unix microseconds.
func MonthEnd(at int64) int64 {
	const latest = 1 << 61 // so that the result cannot overflow
	t := time.UnixMicro(min(at, latest)).UTC()
	return max(time.Date(t.Year(), t.Month()+1, 1, 0, 0, 0, 0, time.UTC).UnixMicro(), min(at, 1<<63-2)+1)
}

// Record returns the sum as one entry of an account at an instant. It has no place in a ledger.
func (s *Sum) Record(account string, at int64) Record {
	e := &journal.Entry{At: at, Kind: s.Kind, Account: account, Subscription: s.Subscription, Bucket: s.Bucket, Unit: s.Unit, Ref: s.Ref}
	if s.Kind != journal.KindUsage {
		e.Amount = s.Amount
		return Record{Entry: e}
	}
	e.Usage = &journal.UsageRecord{
		InOctets: s.InOctets, OutOctets: s.OutOctets, Seconds: s.Seconds, Service: s.Service, Offering: s.Offering,
		OfferingVersion: s.Version,
	}
	if s.Component == "" {
		e.Usage.Slices = []rating.Slice{{Amount: money.Amount(s.Amount)}}
	} else {
		e.Usage.Parts = []journal.UsagePart{{Component: s.Component, Slices: []journal.PaidSlice{{Amount: money.Amount(s.Amount)}}}}
	}
	return Record{Entry: e}
}

// Whole refuses sums that lie partly outside [from, to).
func Whole(sums []Sum, from, to int64) error {
	for i := range sums {
		if s := &sums[i]; s.First < from || s.Last >= to {
			return Archived(s.Day, s.Day)
		}
	}
	return nil
}

// Summarised is a Store from which entries can be archived. Its Store methods refuse with ErrArchived
// where they would need such entries.
type Summarised interface {
	// SumsOf lists the sums of an account that overlap [from, to), by day.
	SumsOf(ctx context.Context, account string, from, to int64) ([]Sum, error)
	// RemainingOf is EntriesOf without the archived entries.
	RemainingOf(ctx context.Context, account string, from, to int64, limit int) ([]Record, error)
}

// EntriesAndSums is EntriesOf with sums in place of archived entries. A sum may lie partly outside [from, to).
func EntriesAndSums(ctx context.Context, st Store, account string, from, to int64, limit int) ([]Record, []Sum, error) {
	s, ok := st.(Summarised)
	if !ok {
		records, err := st.EntriesOf(ctx, account, from, to, limit)
		return records, nil, err
	}
	sums, err := s.SumsOf(ctx, account, from, to)
	if err != nil {
		return nil, nil, err
	}
	records, err := s.RemainingOf(ctx, account, from, to, limit)
	return records, sums, err
}

// Outline is EntriesOf for a caller that needs no more of usage than when it began and under which offering. Each
// sum of archived usage records appears as one record, at the time of its first. Archived charges are left out.
func Outline(ctx context.Context, st Store, account string, from, to int64, limit int) ([]Record, error) {
	records, sums, err := EntriesAndSums(ctx, st, account, from, to, limit)
	if err != nil || len(sums) == 0 {
		return records, err
	}
	for i := range sums {
		if s := &sums[i]; s.Kind == journal.KindUsage && s.Component == "" {
			records = append(records, s.Record(account, max(s.First, from)))
		}
	}
	slices.SortStableFunc(records, func(a, b Record) int { return cmp.Compare(a.Entry.At, b.Entry.At) })
	return records[:min(len(records), limit)], nil
}
