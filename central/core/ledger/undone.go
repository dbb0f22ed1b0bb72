package ledger

import (
	"slices"

	"meridian/internal/pure/journal"
)

// Undone returns the sales of events that are refunded among some records, and the records without the usage records of
// those refunds, which no version prices.
func Undone(records []Record) (sales map[journal.SessionKey]bool, rest []Record) {
	undoes := func(r Record) bool { return r.Entry != nil && r.Entry.Undoes() }
	if !slices.ContainsFunc(records, undoes) {
		return nil, records
	}
	sales = map[journal.SessionKey]bool{}
	for i := range records {
		if undoes(records[i]) {
			sales[records[i].Entry.Session] = true
		} else {
			rest = append(rest, records[i])
		}
	}
	return sales, rest
}
