package verify

import (
	"math/big"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// cover is what an allowance, or a promotion's budget, pays of a cut, in its own counts.
type cover struct {
	due, paid wide
	known     bool // by the version's own text
}

func allowancesOf(o *tariff.Offering) map[string]*tariff.Allowance {
	out := map[string]*tariff.Allowance{}
	for i := range o.Allowances {
		out[o.Allowances[i].Name] = &o.Allowances[i]
	}
	return out
}

func promotionsOf(o *tariff.Offering) map[string]*tariff.Promotion {
	out := map[string]*tariff.Promotion{}
	for i := range o.Promotions {
		out[o.Promotions[i].ID] = &o.Promotions[i]
	}
	return out
}

// cover adds what a part's slices take of allowances: whole steps, times the factor, which
// is rounded down once for the session.
func (w *walk) cover(p *price, offering string, part *journal.UsagePart) {
	type draw struct{ counts, taken wide }
	draws := map[string]draw{}
	for _, d := range part.Draws {
		draws[d.Bucket] = draw{wideOf(d.Counts), wideOf(d.Taken)}
	}
	for i := range part.Slices {
		x := &part.Slices[i]
		if x.Kind == rating.KindOff {
			w.budgeted(p, offering, x)
		}
		if x.Bucket == "" || p != nil && p.allowances[x.Rule] != nil && p.allowances[x.Rule].Unit == tariff.Money { // money pays prices
			continue
		}
		c := w.coverOf(x.Bucket)
		if p == nil || p.allowances[x.Rule] == nil {
			c.known = false
			continue
		}
		f := p.allowances[x.Rule].Factor
		if u := p.component(part.Component); u != nil { // which is between whole units
			f.Num, f.Den = f.Num*p.allowances[x.Rule].Unit.Scale(), f.Den*u.Unit.Scale()
		}
		if f == (tariff.Ratio{}) || f.Num == f.Den {
			c.due = c.due.plus(x.Charged)
			continue
		}
		d := draws[x.Bucket]
		d.counts = d.counts.plus(x.Charged)
		taken := times(d.counts, f)
		c.due = c.due.sum(taken).minus(d.taken)
		d.taken = taken
		draws[x.Bucket] = d
	}
}

// coverOf is what a bucket pays of the cut at hand.
func (w *walk) coverOf(bucket string) *cover {
	if w.group.covers == nil {
		w.group.covers = map[string]*cover{}
	}
	c := w.group.covers[bucket]
	if c == nil {
		c = &cover{known: true}
		w.group.covers[bucket] = c
	}
	return c
}

// times is a factor's part of counts, rounded down.
func times(counts wide, f tariff.Ratio) wide {
	n := new(big.Int).Mul(big.NewInt(int64(counts.lo)), big.NewInt(f.Num))
	return wideOf(n.Div(n, big.NewInt(f.Den)).Int64())
}
