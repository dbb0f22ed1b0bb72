package whatif

import (
	"context"
	"strconv"
	"time"

	"meridian/central/core/ledger"
	"meridian/central/core/statements/usage"
	"meridian/internal/pure/journal"
)

// MaxEntries bounds the ledger entries that are read of one account.
const MaxEntries = 50_000

// Entries returns an account's entries in a time, without the usage of sales that were undone. If there are more than
// MaxEntries, it returns none, and complete is false.
func Entries(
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

// Recorded turns metered usage into usage to price.
func Recorded(events []usage.Event) (list []Use) {
	for _, x := range events {
		list = append(list, Use{
			Subscription: x.Subscription, Component: x.Usage, Session: x.Session, Start: instant(x.Start), End: instant(x.End),
			Quantity: x.Quantity, Destination: x.Destination, Zone: x.Zone, Weight: x.Weight,
		})
	}
	return list
}

// Again returns recorded usage as it would happen at another time, in a session that is numbered by the repetition.
func (u Use) Again(at time.Time, repetition int) Use {
	u.Session += " " + strconv.Itoa(repetition)
	u.Start, u.End = at, at.Add(u.End.Sub(u.Start))
	return u
}
