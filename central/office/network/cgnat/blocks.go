package cgnat

import (
	"cmp"
	"slices"
	"time"

	"meridian/central/office/platform/projection/natlog"
)

// LookBack is how long before its first report a block may have been held, if its allocation is missing.
const LookBack = 7 * 24 * time.Hour

func inOrder(a, b natlog.Event) int {
	return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Place, b.Place))
}

// block is what one holder's reports say about one range of ports.
type block struct {
	natlog.Event                // the first report, with the highest LastPort of all
	events       []natlog.Event // in order
}

func (b *block) owns(e *natlog.Event) bool {
	if e.Region != b.Region || e.NAS != b.NAS || e.SessionID != b.SessionID {
		return false
	}
	same := e.Private == b.Private || e.Ends() && e.Private == ""
	return same && (e.OfAll() || e.FirstPort == b.FirstPort)
}

func (b *block) overlaps(o *block) bool { return b.Covers(o.FirstPort) || o.Covers(b.FirstPort) }

// blocksOf groups events. A release that names no private address belongs to each block that it may be of.
func blocksOf(events []natlog.Event) (blocks []*block) {
	events = slices.SortedFunc(slices.Values(events), inOrder)
	for _, e := range events {
		if !e.OfAll() && !slices.ContainsFunc(blocks, func(b *block) bool { return b.owns(&e) }) {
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
		b.events = slices.DeleteFunc(b.events, func(e natlog.Event) bool { // a Stop that released the block says more than the session's end
			return e.Op == natlog.Ended && slices.ContainsFunc(all, func(r natlog.Event) bool { return r.Op == natlog.Released && Near(r.At, e.At) })
		})
	}
	return blocks
}

// Blocks returns who may have had a port at a time, or any port if it is 0. The events must include those around the
// time for each block of the address. The caller still has to judge each translation's Stretch.
func Blocks(events []natlog.Event, port int, at time.Time) (out []NATTranslation) {
	blocks := blocksOf(events)
	for _, b := range blocks {
		// A block without a last port may reach up to the next one.
		open := b.LastPort == 0 && b.FirstPort < port && !slices.ContainsFunc(blocks, func(o *block) bool {
			return o.FirstPort > b.FirstPort && o.FirstPort <= port
		})
		if port != 0 && !open && !b.Covers(port) {
			continue
		}
		var others []natlog.Event
		for _, o := range blocks {
			if o != b && o.overlaps(b) {
				others = append(others, o.events...)
			}
		}
		if t, ok := b.judge(slices.DeleteFunc(others, func(e natlog.Event) bool { return e.OfAll() }), at); ok {
			t.DoubtIf(open, SizeUnknown)
			out = append(out, t)
		}
	}
	slices.SortStableFunc(out, func(a, b NATTranslation) int { return cmp.Compare(a.FirstPort, b.FirstPort) })
	return out
}

// around returns the last event up to a time and the first one after it.
func around(events []natlog.Event, at time.Time) (before, after *natlog.Event) {
	for i := range events {
		if events[i].At.After(at) {
			return before, &events[i]
		}
		before = &events[i]
	}
	return before, nil
}

// judge says whether the block may have been held at a time. others are the reports of its ports for other holders.
func (b *block) judge(others []natlog.Event, at time.Time) (t NATTranslation, ok bool) {
	t = NATTranslation{Source: ByIPFIX, Region: b.Region, NAS: b.NAS, Private: b.Private, SessionID: b.SessionID, FirstPort: b.FirstPort, LastPort: b.LastPort}
	if b.SessionID != "" {
		t.Source = ByRADIUS
	}
	before, after := around(b.events, at)
	if before == nil || before.Ends() {
		return t, b.judgeFree(&t, before, after, others, at)
	}
	// taken reports whether another holder had the ports between the last report and a time.
	taken := func(until time.Time) bool {
		return slices.ContainsFunc(others, func(e natlog.Event) bool {
			return inOrder(e, *before) > 0 && e.At.Before(until) && (!e.Ends() || !Near(e.At, before.At))
		})
	}
	// IPFIX reports an allocation once, so a second one follows a lost release.
	proved := after != nil && after.Op != natlog.Ended && (after.Op != natlog.Allocated || t.Source == ByRADIUS)
	if taken(at.Add(-natlog.Margin)) && (!proved || after.Op == natlog.Allocated || after.OfAll()) {
		return t, false
	}
	t.From = &before.At
	t.DoubtIf(before.Op == natlog.Allocated && Near(at, before.At) || after != nil && after.Ends() && Near(at, after.At), NearBoundary)
	switch {
	case proved:
		t.To = &after.At
		t.DoubtIf(taken(after.At.Add(-natlog.Margin)), ReleaseLost)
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
func (b *block) judgeFree(t *NATTranslation, before, after *natlog.Event, others []natlog.Event, at time.Time) bool {
	if before != nil && Near(at, before.At) {
		// A release of all blocks counts only for one that was still held.
		if last, _ := around(b.events, before.At.Add(-time.Second)); !before.OfAll() || last != nil && !last.Ends() {
			t.To = &before.At
			t.DoubtIf(true, NearBoundary)
			return true
		}
	}
	switch {
	case after == nil || after.OfAll():
		return false
	case after.Op == natlog.Allocated:
		t.From = &after.At
		t.DoubtIf(true, NearBoundary)
		return Near(at, after.At)
	}
	t.To = &after.At
	t.DoubtIf(true, StartLost)
	return after.At.Sub(at) <= LookBack && !slices.ContainsFunc(others, func(e natlog.Event) bool {
		return e.At.After(at.Add(natlog.Margin)) && e.At.Before(after.At.Add(-natlog.Margin))
	})
}
