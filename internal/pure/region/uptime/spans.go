// Package uptime has what regions and the centre share about faults of the network: where a line is attached, when its
// accounting shows that it worked, and the outages that a node declares. See docs/network/outages.md.
package uptime

import (
	"cmp"
	"math"
	"slices"
)

// Span is the time from one Unix second until before another.
type Span struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// Spans is a set of times. The methods expect and return spans that are in order and do not overlap.
type Spans []Span

// Union returns the time that any of the spans covers.
func Union(spans ...Span) Spans {
	out := Spans{}
	for _, s := range slices.SortedFunc(slices.Values(spans), func(a, b Span) int { return cmp.Compare(a.From, b.From) }) {
		switch last := len(out) - 1; {
		case s.To <= s.From:
		case last >= 0 && s.From <= out[last].To:
			out[last].To = max(out[last].To, s.To)
		default:
			out = append(out, s)
		}
	}
	return out
}

// Without returns the time that none of the other spans covers. Those may be in any order.
func (all Spans) Without(others ...Span) Spans {
	var rest []Span
	others = Union(others...)
	for _, s := range all {
		for _, hole := range others {
			if hole.To > s.From && hole.From < s.To {
				rest = append(rest, Span{s.From, hole.From})
				s.From = hole.To
			}
		}
		rest = append(rest, s)
	}
	return Union(rest...)
}

// Within returns the time between two instants.
func (all Spans) Within(from, to int64) Spans {
	return all.Without(Span{math.MinInt64, from}, Span{to, math.MaxInt64})
}

// Seconds is the total length.
func (all Spans) Seconds() (sum int64) {
	for _, s := range all {
		sum += s.To - s.From
	}
	return sum
}

// Hull reaches from the first instant to the last. It is zero for the empty set.
func (all Spans) Hull() Span {
	if len(all) == 0 {
		return Span{}
	}
	return Span{all[0].From, all[len(all)-1].To}
}
