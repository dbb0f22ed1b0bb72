package ledger

import "meridian/internal/pure/journal"

// Counted says when the newest usage record was written of a component that a subscription
// counts by period.
type Counted struct {
	Subscription, Offering, Component string

	Account string
	Region  string
	Epoch   uint64
	At      int64 // region time, Unix microseconds
}

// CountedIn lists what records count by period, each component of a subscription once.
func CountedIn(records []Record) (out []Counted) {
	type key struct{ subscription, offering, component string }
	at := map[key]int{}
	for i := range records {
		r := &records[i]
		if r.Suspense || r.Entry == nil || r.Entry.Kind != journal.KindUsage {
			continue
		}
		e := r.Entry
		if e.Undoes() && e.Returned() == 0 { // it changes no count
			continue
		}
		for k := range e.Usage.Parts {
			p := &e.Usage.Parts[k]
			if p.Period == 0 {
				continue
			}
			c := Counted{e.Subscription, e.Usage.Offering, p.Component, e.Account, r.Region, r.Epoch, e.At}
			if n, known := at[key{c.Subscription, c.Offering, c.Component}]; known {
				out[n] = c
				continue
			}
			at[key{c.Subscription, c.Offering, c.Component}] = len(out)
			out = append(out, c)
		}
	}
	return out
}
