package replay

import (
	"fmt"
	"reflect"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// taken is what an allowance took for a session's records until now, in counts of its
// own, by its charges and by the new version.
type taken struct {
	bucket   string
	unit     journal.Unit
	old, new int64
}

// takesLess tells whether an allowance is another one only in what it takes for the same
// usage, and that this is never more: shorter steps, of which the old ones are whole
// multiples, a lesser factor, or less that it may pay for.
func takesLess(old, new *tariff.Allowance) bool {
	a, b := *old, *new
	a.Step, b.Step, a.Factor, b.Factor, a.Filter, b.Filter = 0, 0, tariff.Ratio{}, tariff.Ratio{}, tariff.Filter{}, tariff.Filter{}
	if !reflect.DeepEqual(a, b) || max(old.Step, 1)%max(new.Step, 1) != 0 || !reflect.DeepEqual(old.Filter.Windows, new.Filter.Windows) {
		return false
	}
	p, q := old.Factor, new.Factor
	if p == (tariff.Ratio{}) != (q == (tariff.Ratio{})) && (p.Num != p.Den || q.Num != q.Den) {
		return false // without a factor it pays for what it counts itself only
	}
	if p != q {
		x, err1 := money.MulDiv(q.Num, p.Den, 1, money.Floor)
		y, err2 := money.MulDiv(p.Num, q.Den, 1, money.Floor)
		if err1 != nil || err2 != nil || x > y {
			return false
		}
	}
	narrower := func(old, new []string) bool {
		return len(old) == 0 || len(new) > 0 && !slices.ContainsFunc(new, func(s string) bool { return !slices.Contains(old, s) })
	}
	return narrower(old.Filter.Services, new.Filter.Services) && narrower(old.Filter.Usage, new.Filter.Usage) && narrower(old.Filter.Zones, new.Filter.Zones)
}

// pays tells whether an allowance may pay for the part by the version at hand.
func (g *guide) pays(allowance string) bool {
	a := g.v.Allowance(allowance)
	if a == nil {
		return true // of a version that lacks it NewChange has made none
	}
	t := charging.NewTerms(g.v.Offering, g.v.Plan, a)
	return t.Components&(1<<g.ctx.Component) != 0 && (len(t.Zones) == 0 || slices.Contains(t.Zones, destination(g.p.Zone)))
}

// back is what each allowance has taken too much of a session, up to a record: what its
// charges say, less what the new version takes for the same usage. As long as the session
// may go on, what the new version would take for the rest of a step that the old one has
// begun is left out. The allowance of a record that was charged otherwise than its slices
// say, or of which the new version takes more, is an error that wraps ErrRecord.
func (c *Change) back(key journal.SessionKey, paid []Paid, before, after *Result, last bool) (back []Paid, err error) {
	charged := map[string]int64{}
	for i := range before.Parts {
		for _, x := range before.Parts[i].took {
			charged[x.Bucket] += x.Amount
			c.at(key, x).old += x.Amount
		}
	}
	for _, x := range paid {
		if n, ok := charged[x.Bucket]; ok {
			charged[x.Bucket] = n - x.Amount
		} else if !x.Unit.IsMoney() {
			return nil, fmt.Errorf("%w: bucket %s has paid for none of its slices", ErrRecord, x.Bucket)
		}
	}
	for i := range after.Parts {
		for _, x := range after.Parts[i].took {
			c.at(key, x).new += x.Amount
		}
	}
	list := c.taken[key]
	for i := range list {
		t := &list[i]
		switch n := t.old - t.new; {
		case charged[t.bucket] != 0:
			return nil, fmt.Errorf("%w: bucket %s was charged otherwise than its slices say", ErrRecord, t.bucket)
		case n < 0:
			return nil, fmt.Errorf("%w: bucket %s would pay more", ErrRecord, t.bucket)
		case !last:
			back = append(back, Paid{t.bucket, t.unit, max(n-c.rest(before, t.bucket), 0)})
		default:
			back = append(back, Paid{t.bucket, t.unit, n})
		}
	}
	return back, nil
}

func (c *Change) at(key journal.SessionKey, x Paid) *taken {
	list := c.taken[key]
	for i := range list {
		if list[i].bucket == x.Bucket {
			return &list[i]
		}
	}
	list = append(list, taken{bucket: x.Bucket, unit: x.Unit})
	c.taken[key] = list
	return &list[len(list)-1]
}

// rest bounds what the new version takes for the rest of the steps that a bucket has
// begun by the old one.
func (c *Change) rest(before *Result, bucket string) (most int64) {
	for i := range before.Parts {
		p := &before.Parts[i]
		ahead := p.After.Tally.Ahead()
		a := c.new.Allowance(p.held.allowance)
		if ahead <= 0 || p.held.bucket != bucket || a == nil {
			continue
		}
		factor, step := a.Takes(c.new.Plan.Unit(p.Component))
		step = max(step, 1)
		n := (ahead + step - 1) / step * step
		if factor != (tariff.Ratio{}) {
			n, _ = money.MulDiv(n, factor.Num, factor.Den, money.Ceil) // less than what the old step took
		}
		most += n
	}
	return most
}
