package verify

import (
	"cmp"
	"maps"
	"slices"

	"meridian/internal/pure/feed"
)

// A checkpoint keeps fees, counts by period and answered orders for keptDays, so that it does not grow with the
// history. It keeps bonuses for as long as their payments may be charged back.
const (
	keptDays      = 62
	keptBonusDays = 366

	microsPerSecond = 1_000_000
)

// daysBefore returns an earlier time, in Unix microseconds.
func daysBefore(at, days int64) int64 { return at - days*secondsPerDay*microsPerSecond }

// trimmed returns a copy of the audit without what a checkpoint at a time forgets.
func (a *audit) trimmed(now int64) *audit {
	kept := *a
	kept.answered = maps.Clone(a.answered)
	maps.DeleteFunc(kept.answered, func(_ string, x answer) bool { return x.at < daysBefore(now, keptDays) })
	kept.bonuses = maps.Clone(a.bonuses)
	maps.DeleteFunc(kept.bonuses, func(_ bonusKey, b *bonus) bool { return b.newest < daysBefore(now, keptBonusDays) })
	kept.fees = feeHistories{}
	for subscription, h := range a.fees {
		if events := h.since(daysBefore(now, keptDays)); len(events) > 0 {
			kept.fees[subscription] = &FeeHistory{events}
		}
	}
	return &kept
}

// since returns the events from the first one that happened, or covers a day, after a time. The amount that the earlier
// ones have carried over comes first.
func (h *FeeHistory) since(at int64) []feeEvent {
	events := slices.Clone(h.events)
	slices.SortStableFunc(events, func(a, b feeEvent) int { return cmp.Compare(a.at, b.at) })
	first := slices.IndexFunc(events, func(x feeEvent) bool {
		return x.at >= at || x.from+x.seconds >= at/microsPerSecond
	})
	if first < 0 {
		first = len(events)
	}
	earlier := FeeHistory{events[:first]}
	if credit := earlier.Review().credit; credit != 0 {
		return slices.Insert(events[first:], 0, feeEvent{kind: feeLate, amount: credit})
	}
	return events[first:]
}

// trimmed returns a copy of the walk without what a checkpoint at a time forgets.
func (w *walk) trimmed(now int64) *walk {
	before := daysBefore(now, keptDays)
	kept := *w
	kept.feed.orders, kept.feed.newest = maps.Clone(w.feed.orders), maps.Clone(w.feed.newest)
	for id := range w.feed.orders {
		if x, answered := w.a.answered[id]; answered && x.at < before {
			delete(kept.feed.orders, id)
			delete(kept.feed.newest, feedEntity{string(feed.KindOrder), id})
		}
	}
	// A period has ended by the time when a later one began.
	series := func(k countedKey) countedKey { return countedKey{k.subscription, k.component, k.offering, 0} }
	began := map[countedKey]int64{}
	for k := range w.counted {
		if k.period < before/microsPerSecond {
			began[series(k)] = max(began[series(k)], k.period)
		}
	}
	kept.counted = maps.Clone(w.counted)
	maps.DeleteFunc(kept.counted, func(k countedKey, _ countedState) bool { return k.period < began[series(k)] })
	return &kept
}
