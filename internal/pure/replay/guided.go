package replay

import (
	"fmt"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// guide follows the slices of a record's part: what an allowance has paid for, it
// pays for again, whatever else it had at the time.
type guide struct {
	v     *Version
	p     *Part
	ctx   rating.Context
	list  []journal.PaidSlice
	at    int   // in list
	done  int64 // of list[at], counts
	spent money.Amount
	cash  *[]Paid // of money, that is left
	manner
	held  hold // allowance that has begun the step at hand; of a Change only
	again bool // the version is not the record's own
	all   *Result
	jobs  []job

	use    rating.Use
	left   int64
	bucket string        // of the allowance that pays next
	least  rating.Priced // what a minimum adds to the report so far
}

// manner is how a guide goes.
type manner struct {
	atOnce    bool // a run of counts is priced at once, whoever paid
	longTurns bool // see rating.Before.LongTurns
}

// gathers tells whether a report's slices are the same whoever paid: what a minimum adds comes last.
func (g *guide) gathers() bool {
	return !g.longTurns && !g.v.Plan.Falls(g.ctx.Component) && !g.v.Plan.Weighted(g.ctx.Component)
}

// follow prices a record's parts by their own slices, from the states that stand in
// the jobs; the cash that is given pays bucket by bucket as it did.
func (v *Version) follow(list []job, cash []Paid, how manner) (Result, error) {
	out := Result{Parts: make([]Part, len(list))}
	guides := make([]guide, len(list))
	most := 0
	for i := range list {
		j := &list[i]
		p := &out.Parts[i]
		*p = Part{Component: j.component, Zone: v.Plan.ZoneName(j.component, j.zone), Before: j.before, After: j.before.clone()}
		guides[i] = guide{v: v, p: p, ctx: rating.Context{Component: j.component, Zone: j.zone, Start: j.start}, list: j.slices, cash: &cash, manner: how, held: j.held, again: j.again, all: &out, jobs: list}
		most = max(most, len(j.uses))
	}
	for n := range most {
		for i := range list {
			if len(list[i].promotions) > 0 {
				cash = nil // paid a part only: all is priced by its own slices
			}
			if n < len(list[i].uses) && !list[i].aside {
				before := out.Parts[i].After.Tally
				if err := guides[i].take(list[i].uses[n]); err != nil {
					return out, fmt.Errorf("%w: %w", ErrRecord, err)
				}
				if err := out.Parts[i].less(v, &list[i], list[i].uses[n], before); err != nil {
					return out, err
				}
			}
		}
	}
	for i := range guides {
		out.Parts[i].held = guides[i].held
	}
	return out, nil
}

// take prices one report.
func (g *guide) take(u rating.Use) error {
	g.use, g.left = u, u.Quantity
	t := &g.p.After.Tally
	if u.New {
		*t = g.v.Plan.Begin(g.ctx, *t)
		g.use.New = false
	}
	if u.Quantity < 0 { // weighted units that went
		return g.price(u.Quantity)
	}
	if n := g.left - t.Unpaid(g.left); n > 0 || g.left == 0 || !g.longTurns && g.v.Plan.Opens(g.ctx, t) { // a started step has paid for it, or a flat part is due
		if err := g.price(n); err != nil {
			return err
		}
	}
	for g.left > 0 {
		before := g.left
		run, allowance := g.next()
		err := error(nil)
		if allowance != "" {
			err = g.alone()
		}
		switch {
		case err != nil:
		case allowance != "" && g.pays(allowance):
			err = g.cover(allowance, min(run, g.left))
		case allowance != "", g.atOnce || g.gathers() || g.v.Plan.Unit(g.ctx.Component) == tariff.Seconds || run >= g.left && len(*g.cash) == 0:
			err = g.price(min(run, g.left))
		default:
			err = g.pay(run)
		}
		if err != nil {
			return err
		}
		if g.left == before {
			return fmt.Errorf("the record's slices do not go on after %d counts", t.Quantity)
		}
	}
	if g.least.Amount != 0 {
		g.p.add(g.least, "")
		g.spent, g.least = g.spent+g.least.Amount, rating.Priced{}
	}
	return nil
}

// next is what the record says of the counts that come: an allowance that pays for
// them, or money for a run of slices.
func (g *guide) next() (counts int64, allowance string) {
	for g.at < len(g.list) && g.list[g.at].Quantity == g.done {
		g.at, g.done = g.at+1, 0
	}
	if g.at == len(g.list) {
		return 0, ""
	}
	x := &g.list[g.at]
	if x.Bucket != "" {
		g.bucket = x.Bucket
		return x.Quantity - g.done, x.Rule
	}
	if g.lacks(x, x.Quantity-g.done) { // of a step that is shorter now
		if ahead := g.p.After.Tally.Ahead(); ahead > 0 {
			return ahead, ""
		}
		g.bucket = g.held.bucket
		return x.Quantity - g.done, g.held.allowance
	}
	counts = -g.done
	for k := g.at; k < len(g.list) && g.list[k].Bucket == "" && (k == g.at || !g.lacks(&g.list[k], g.list[k].Quantity)); k++ {
		counts += g.list[k].Quantity
	}
	return counts, ""
}

// lacks tells whether a slice is of a step that an allowance began by the old version,
// and by the new one the step does not reach so far.
func (g *guide) lacks(x *journal.PaidSlice, left int64) bool {
	return g.again && x.Kind == rating.KindCovered && x.Bucket == "" && g.held != (hold{}) && g.p.After.Tally.Ahead() < left
}

// passed goes on in the record by counts, whose price was an amount.
func (g *guide) passed(n int64, cost money.Amount) {
	g.left -= n
	g.spent += cost
	for n > 0 && g.at < len(g.list) {
		x := &g.list[g.at]
		m := min(n, x.Quantity-g.done)
		n, g.done = n-m, g.done+m
		if g.done == x.Quantity {
			g.at, g.done = g.at+1, 0
		}
	}
}

// part is the next n of the report's counts left.
func (g *guide) part(n int64) rating.Use { return g.use.Part(g.use.Quantity-g.left, n) }

func (g *guide) cover(allowance string, n int64) error {
	step, bucket, factor := int64(1), g.bucket, tariff.Ratio{}
	a := g.v.Allowance(allowance)
	if a != nil {
		factor, step = a.Takes(g.v.Plan.Unit(g.ctx.Component))
		step = max(step, 1)
	}
	charged := (n + step - 1) / step * step
	other := a != nil && a.RatedBy != ""
	if other {
		var err error
		if charged, err = g.otherwise(g.v.Plan.Component(a.RatedBy), n); err != nil {
			return err
		}
	}
	took := charged
	if factor != (tariff.Ratio{}) && factor.Num != factor.Den {
		d := g.p.After.draw(bucket)
		d.Counts += charged
		took = d.Taken
		d.Taken, _ = money.MulDiv(d.Counts, factor.Num, factor.Den, money.Floor) // it fitted when it was charged
		took = d.Taken - took
	}
	if g.atOnce && a != nil && a.Unit != tariff.Money {
		g.held = hold{allowance, bucket}
		g.p.took = append(g.p.took, Paid{bucket, journal.Unit(a.Unit), took})
	}
	t := &g.p.After.Tally
	*t = g.v.Plan.Skip(*t, n, charged, other)
	g.p.add(rating.Priced{Rule: allowance, Kind: rating.KindCovered, Quantity: n, Charged: charged, Step: step}, bucket)
	g.passed(n, 0)
	return nil
}

// price rates n of the report's rest at whatever it costs.
func (g *guide) price(n int64) error {
	pieces, t, err := g.v.Plan.Rate(nil, g.ctx, g.p.After.Tally, g.part(n))
	if err != nil {
		return err
	}
	g.rated(pieces, t, n)
	return nil
}

func (g *guide) rated(pieces []rating.Priced, t rating.Tally, n int64) {
	cost := t.Charged - g.p.After.Tally.Charged
	g.p.After.Tally = t
	for _, x := range pieces {
		if x.Kind == rating.KindMinimum && g.gathers() {
			cost, x.Amount = cost-x.Amount, g.least.Amount+x.Amount
			g.least = x
			continue
		}
		g.p.add(x, "")
	}
	g.passed(n, cost)
}

// pay lets the money that is left pay for a run of counts, bucket by bucket.
func (g *guide) pay(run int64) error {
	want, short := min(run, g.left), 0 // so many buckets have too little for the next step
	for want > 0 {
		budget := money.Amount(0)
		var b *Paid
		for i := short; i < len(*g.cash); i++ {
			if short = i; (*g.cash)[i].Amount > 0 {
				b = &(*g.cash)[i]
				budget = money.Amount(b.Amount)
				break
			}
		}
		if run < g.left || b == nil {
			budget = min(budget, g.rest())
		}
		pieces, t, n, err := g.v.Plan.Fit(nil, g.ctx, g.p.After.Tally, g.part(g.left), budget)
		if err != nil {
			return err
		}
		cost := int64(t.Charged - g.p.After.Tally.Charged)
		switch {
		case n == 0 && cost == 0 && b != nil && budget == money.Amount(b.Amount):
			short++
			continue
		case n == 0 && cost == 0 || n > want:
			return g.price(want) // nothing paid for it
		}
		if b != nil {
			b.Amount -= cost
		}
		g.rated(pieces, t, n)
		want, run, short = want-n, run-n, 0
	}
	return nil
}

// alone settles an amount that money has paid before an allowance went on: the fee, or a tier's flat part.
func (g *guide) alone() error {
	if g.at > 0 && g.list[g.at-1].Kind == rating.KindFee && g.done == 0 {
		g.fee()
	}
	due := money.Amount(0)
	for k := 0; k < g.at; k++ {
		due += g.list[k].Amount
	}
	if due -= g.spent; g.atOnce || due <= 0 || g.at == 0 || g.list[g.at-1].Kind != rating.KindFlat {
		return nil
	}
	pieces, t, n, err := g.v.Plan.Fit(nil, g.ctx, g.p.After.Tally, g.part(g.left), due-g.p.After.Tally.TopUp)
	if err != nil || n > 0 {
		return err
	}
	for i := range *g.cash {
		if b := &(*g.cash)[i]; b.Amount >= int64(due) {
			b.Amount -= int64(due)
			break
		}
	}
	g.rated(pieces, t, 0)
	return nil
}

// rest is what the record says that the run of priced slices still costs.
func (g *guide) rest() money.Amount {
	sum := money.Amount(0)
	for k := 0; k < len(g.list) && (k <= g.at || g.list[k].Bucket == ""); k++ {
		sum += g.list[k].Amount
	}
	return max(sum-g.spent, 0)
}

// add adds a piece as records keep them: equal neighbours are one, but for fees.
func (p *Part) add(x rating.Priced, bucket string) {
	s := journal.PaidSlice{Rule: x.Rule, Kind: x.Kind, Quantity: x.Quantity, Charged: x.Charged, Amount: x.Amount, Bucket: bucket}
	if n := len(p.Slices); n > 0 && s.Kind != rating.KindFee {
		if last := &p.Slices[n-1]; last.Rule == s.Rule && last.Kind == s.Kind && last.Bucket == s.Bucket {
			last.Quantity, last.Charged, last.Amount = last.Quantity+s.Quantity, last.Charged+s.Charged, last.Amount+s.Amount
			more := &p.Pieces[n-1]
			more.Quantity, more.Charged, more.Amount, more.Capped = last.Quantity, last.Charged, last.Amount, more.Capped || x.Capped
			return
		}
	}
	p.Slices, p.Pieces = append(p.Slices, s), append(p.Pieces, x)
}

func (s State) clone() State { return State{s.Tally, append([]charging.Draw(nil), s.Draws...)} }

func (s *State) draw(bucket string) *charging.Draw {
	for i := range s.Draws {
		if s.Draws[i].Bucket == bucket {
			return &s.Draws[i]
		}
	}
	s.Draws = append(s.Draws, charging.Draw{Bucket: bucket})
	return &s.Draws[len(s.Draws)-1]
}
