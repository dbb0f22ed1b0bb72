package cgnat

import (
	"cmp"
	"slices"
	"time"

	"meridian/internal/pure/journal"
)

// Operations of an Event.
const (
	Allocated = int(journal.BlockAllocated)
	Released  = int(journal.BlockReleased)
	Held      = int(journal.BlockHeld)
	Ended     = Held + 1 // the block's RADIUS session has ended

	Translated = Ended + 1 // see journal.MarkTranslated
	Unread     = Ended + 2 // see journal.MarkUnread
)

// LookBack is how long before its first report a block may have been held, if its allocation is missing.
const LookBack = 7 * 24 * time.Hour

// Event is a report about a block of one public address. A release without ports is of all blocks of its private
// address or session.
type Event struct {
	Region, NAS         string
	Private, SessionID  string // only RADIUS gives a session
	FirstPort, LastPort int    // LastPort is 0 if it was not reported
	At                  time.Time
	Op                  int
	Epoch, Seq, Place   int64 // in the ledger
	Timely              bool  // it reached the collector at about its own time
}

func (e *Event) ofAll() bool { return e.FirstPort == 0 && e.LastPort == 0 }
func (e *Event) ends() bool  { return e.Op == Released || e.Op == Ended }

func (e *Event) covers(port int) bool {
	return e.FirstPort <= port && port <= max(e.FirstPort, e.LastPort)
}

func inOrder(a, b Event) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Place, b.Place))
}

// block is what one holder's reports say about one range of ports.
type block struct {
	Event          // the first report, with the highest LastPort of all
	events []Event // in order
}

func (b *block) owns(e *Event) bool {
	if e.Region != b.Region || e.NAS != b.NAS || e.SessionID != b.SessionID {
		return false
	}
	same := e.Private == b.Private || e.ends() && e.Private == ""
	return same && (e.ofAll() || e.FirstPort == b.FirstPort)
}

func (b *block) overlaps(o *block) bool { return b.covers(o.FirstPort) || o.covers(b.FirstPort) }

// blocksOf groups events. A release that names no private address belongs to each block that it may be of.
func blocksOf(events []Event) (blocks []*block) {
	events = slices.SortedFunc(slices.Values(events), inOrder)
	for _, e := range events {
		if !e.ofAll() && !slices.ContainsFunc(blocks, func(b *block) bool { return b.owns(&e) }) {
			blocks = append(blocks, &block{Event: e})
		}
	}
	for _, b := range blocks {
		for _, e := range events {
			if b.owns(&e) {
				b.events, b.LastPort = append(b.events, e), max(b.LastPort, e.LastPort)
			}
		}
		all := slices.Clone(b.events)
		b.events = slices.DeleteFunc(b.events, func(e Event) bool { // a Stop that released the block says more than the session's end
			return e.Op == Ended && slices.ContainsFunc(all, func(r Event) bool { return r.Op == Released && Near(r.At, e.At) })
		})
	}
	return blocks
}

// Blocks returns who may have had a port at a time, or any port if it is 0. The events must include those around the
// time for each block of the address. The caller still has to judge each translation's Stretch.
func Blocks(events []Event, port int, at time.Time) (out []NATTranslation) {
	blocks := blocksOf(events)
	for _, b := range blocks {
		// A block without a last port may reach up to the next one.
		open := b.LastPort == 0 && b.FirstPort < port && !slices.ContainsFunc(blocks, func(o *block) bool {
			return o.FirstPort > b.FirstPort && o.FirstPort <= port
		})
		if port != 0 && !open && !b.covers(port) {
			continue
		}
		var others []Event
		for _, o := range blocks {
			if o != b && o.overlaps(b) {
				others = append(others, o.events...)
			}
		}
		if t, ok := b.judge(slices.DeleteFunc(others, func(e Event) bool { return e.ofAll() }), at); ok {
			t.DoubtIf(open, SizeUnknown)
			out = append(out, t)
		}
	}
	slices.SortStableFunc(out, func(a, b NATTranslation) int { return cmp.Compare(a.FirstPort, b.FirstPort) })
	return out
}

// around returns the last event up to a time and the first one after it.
func around(events []Event, at time.Time) (before, after *Event) {
	for i := range events {
		if events[i].At.After(at) {
			return before, &events[i]
		}
		before = &events[i]
	}
	return before, nil
}

// judge says whether the block may have been held at a time. others are the reports of its ports for other holders.
func (b *block) judge(others []Event, at time.Time) (t NATTranslation, ok bool) {
	t = NATTranslation{Source: ByIPFIX, Region: b.Region, NAS: b.NAS, Private: b.Private, SessionID: b.SessionID, FirstPort: b.FirstPort, LastPort: b.LastPort}
	if b.SessionID != "" {
		t.Source = ByRADIUS
	}
	before, after := around(b.events, at)
	if before == nil || before.ends() {
		return t, b.judgeFree(&t, before, after, others, at)
	}
	// taken reports whether another holder had the ports between the last report and a time.
	taken := func(until time.Time) bool {
		return slices.ContainsFunc(others, func(e Event) bool {
			return inOrder(e, *before) > 0 && e.At.Before(until) && (!e.ends() || !Near(e.At, before.At))
		})
	}
	// IPFIX reports an allocation once, so a second one follows a lost release.
	proved := after != nil && after.Op != Ended && (after.Op != Allocated || t.Source == ByRADIUS)
	if taken(at.Add(-Margin)) && (!proved || after.Op == Allocated || after.ofAll()) {
		return t, false
	}
	t.From = &before.At
	t.DoubtIf(before.Op == Allocated && Near(at, before.At) || after != nil && after.ends() && Near(at, after.At), NearBoundary)
	switch {
	case proved:
		t.To = &after.At
		t.DoubtIf(taken(after.At.Add(-Margin)), ReleaseLost)
	case after != nil || taken(at.AddDate(1000, 0, 0)):
		t.DoubtIf(true, ReleaseLost)
	default:
		t.DoubtIf(t.Source == ByRADIUS, Silent)
	}
	if t.Source == ByIPFIX {
		t.Stretch = &Stretch{From: *before, Until: after}
	}
	return t, true
}

// judgeFree is judge for a block that was not held, as far as its reports up to the time say.
func (b *block) judgeFree(t *NATTranslation, before, after *Event, others []Event, at time.Time) bool {
	if before != nil && Near(at, before.At) {
		// A release of all blocks counts only for one that was still held.
		if last, _ := around(b.events, before.At.Add(-time.Second)); !before.ofAll() || last != nil && !last.ends() {
			t.To = &before.At
			t.DoubtIf(true, NearBoundary)
			return true
		}
	}
	switch {
	case after == nil || after.ofAll():
		return false
	case after.Op == Allocated:
		t.From = &after.At
		t.DoubtIf(true, NearBoundary)
		return Near(at, after.At)
	}
	t.To = &after.At
	t.DoubtIf(true, StartLost)
	return after.At.Sub(at) <= LookBack && !slices.ContainsFunc(others, func(e Event) bool {
		return e.At.After(at.Add(Margin)) && e.At.Before(after.At.Add(-Margin))
	})
}
