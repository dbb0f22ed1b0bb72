// Package replay rates subscribers' recorded usage under another plan. The launch preview replays it in its own month,
// and a plan forecast in the months to come.
package replay

import (
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"meridian/central/core/ledger"
	"meridian/central/core/statements/usage"
	"meridian/internal/pure/journal"
	"meridian/internal/trial"
)

// MaxEntries bounds the ledger entries that are read of one account.
const MaxEntries = 50_000

// Read returns an account's entries in a time, without the usage of sales that were undone. If there are more than
// MaxEntries, it returns none, and complete is false.
func Read(
	ctx context.Context, from ledger.Store, account string, since, until time.Time,
) (entries []*journal.Entry, complete bool, _ error) {
	records, err := from.EntriesOf(ctx, account, since.UnixMicro(), until.UnixMicro(), MaxEntries+1)
	if err != nil {
		return nil, false, err
	}
	if len(records) > MaxEntries {
		return nil, false, nil
	}
	undone, records := ledger.Undone(records)
	for _, r := range records {
		if r.Entry != nil && !undone[r.Entry.Session] {
			entries = append(entries, r.Entry)
		}
	}
	return entries, true, nil
}

// Event turns metered usage into an event to rate.
func Event(x *usage.Event) trial.Event {
	return trial.Event{Subscription: x.Subscription, Offering: x.Offering, Usage: x.Usage, Session: x.Session,
		Start: x.Start, End: x.End, Quantity: x.Quantity, Destination: x.Destination, Zone: x.Zone, Weight: x.Weight}
}

// Stamp writes the time of an event.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Subscriber is a service with the facts that a plan's promotions ask for.
type Subscriber struct {
	ID, Account, Birthday string
	Promotion             string    // that was sold with the plan
	Since                 int64     // the start of tenure in Unix seconds, or 0
	Holds                 []string  // the account's other offerings
	Start                 time.Time // when it gets the plan
}

func (s *Subscriber) activation() trial.Event {
	e := trial.Event{Subscription: s.ID, Account: s.Account, Event: "activate", Start: Stamp(s.Start),
		Holds: strings.Join(s.Holds, " "), Promotion: s.Promotion}
	if s.Since != 0 {
		e.Since = Stamp(time.Unix(s.Since, 0))
	}
	if s.Birthday != "" {
		e.Born = "2000-" + s.Birthday // a leap year
	}
	return e
}

// Step is an event with what it was charged, and what fell due before it.
type Step struct {
	Event   trial.Event
	Results []trial.Rated
	Err     error // the plan cannot price the event
}

// Run activates subscribers, rates their usage, and renews them up to an instant. t must be fresh.
func Run(t *trial.Trial, all []Subscriber, used []trial.Event, last time.Time) iter.Seq[Step] {
	var starts, ends []trial.Event
	for i := range all {
		starts = append(starts, all[i].activation())
		ends = append(ends, trial.Event{Subscription: all[i].ID, Event: "renew", Start: Stamp(last)})
	}
	return func(yield func(Step) bool) {
		for _, e := range slices.Concat(starts, used, ends) {
			results, err := t.Rate("", []trial.Event{e}, "")
			if !yield(Step{e, results, err}) {
				return
			}
		}
	}
}
