package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// ErrRecord is wrapped by every reason why a record cannot be priced by a version.
var ErrRecord = errors.New("the record cannot be priced again")

// Version is an offering version made ready.
type Version struct {
	*tariff.Offering
	Plan  *rating.Plan
	hash  [32]byte
	terms []charging.Terms // by allowance
	blind []string         // components whose table is not at hand
}

// NewVersion compiles a published version without tables: see NewVersionBy.
func NewVersion(o *tariff.Offering) (*Version, error) { return NewVersionBy(o, nil) }

// Hash is that of the version's content, as usage records name it.
func (v *Version) Hash() [32]byte { return v.hash }

// Paid is what a bucket paid of a cut, in its unit.
type Paid struct {
	Bucket string
	Unit   journal.Unit
	Amount int64
}

// State is where a component of a session, or of a period, stands.
type State struct {
	Tally rating.Tally
	Draws []charging.Draw
}

// Part is what one component of a record comes to.
type Part struct {
	Component     int
	Seller        *Version // that has the component; nil = the record's
	Zone          string
	Before, After State
	Pieces        []rating.Priced // equal neighbours are one
	Slices        []journal.PaidSlice
	Off           []journal.PaidSlice // what promotions paid, as in a record before its slices

	held hold   // allowance that has begun the step at hand; of a Change only, as what follows
	took []Paid // by allowances
}

// hold is an allowance that has begun a step.
type hold struct{ allowance, bucket string }

// Amount is what money pays for of the part, less what promotions have paid.
func (p *Part) Amount() money.Amount {
	return p.After.Tally.Charged - p.Before.Tally.Charged + journal.SumOf(p.Off)
}

// Result is what a record comes to.
type Result struct {
	Parts []Part
	Paid  []Paid // what buckets that were given took
}

// Amount is what money pays for of the record.
func (r *Result) Amount() (sum money.Amount) {
	for i := range r.Parts {
		sum += r.Parts[i].Amount()
	}
	return sum
}

// Record prices a record as the edge did: by the version that it names, from the
// state that it names, with what the charges of its cut say was paid. Exact tells
// that the slices are those of the record, one by one. Sellers are the other versions that its parts name.
func (v *Version) Record(start int64, u *journal.UsageRecord, paid []Paid, sellers ...*Version) (r Result, exact bool, err error) {
	if len(u.Parts) == 0 {
		return v.plain(start, u)
	}
	// A record does not say its region's feature level.
	if r, exact, err = v.inParts(u, paid, sellers, false); !exact {
		if former, is, _ := v.inParts(u, paid, sellers, true); is {
			return former, true, nil
		}
	}
	return r, exact, err
}

// inParts is Record by one way of paying: see rating.Before.LongTurns.
func (v *Version) inParts(u *journal.UsageRecord, paid []Paid, sellers []*Version, longTurns bool) (r Result, exact bool, err error) {
	for try := range 3 {
		list, err := v.jobs(u.Parts, sellers...)
		if err != nil {
			return r, false, err
		}
		if try == 1 && len(sellers) > 0 { // follow knows one version
			continue
		}
		if try == 1 {
			r, err = v.follow(list, cashOf(u, paid), manner{longTurns: longTurns})
		} else {
			w := v.wallet(u, paid, sellers, try == 0)
			w.Before.LongTurns = longTurns
			r, err = v.run(list, w)
		}
		if err != nil && try != 1 {
			return r, false, err
		}
		if err == nil && r.same(u.Parts) {
			return r, true, nil
		}
	}
	return r, false, nil
}

// cashOf is what is paid by buckets that are no allowance of the record.
func cashOf(u *journal.UsageRecord, paid []Paid) (cash []Paid) {
	names := Allowances(u)
	for _, x := range paid {
		if x.Unit.IsMoney() && names[x.Bucket] == "" {
			cash = append(cash, x)
		}
	}
	return cash
}

// plain prices a record whose price follows from its quantity.
func (v *Version) plain(start int64, u *journal.UsageRecord) (r Result, exact bool, err error) {
	m := v.Metering()
	if m == nil || u.Service != "" && u.Service != v.Service { // of another service: it has no price
		return r, len(u.Slices) == 0, nil
	}
	i := v.Plan.Component(m.Name)
	quantity := u.Seconds
	if m.Unit == tariff.Bytes {
		quantity = int64(u.InOctets + u.OutOctets)
	}
	ctx := rating.Context{Component: i, Start: start}
	if !v.Plan.Resumes(i) {
		return r, false, fmt.Errorf("%w: its price does not follow from its quantity alone", ErrRecord)
	}
	before, err := v.Plan.Resume(ctx, u.Before)
	if err != nil {
		return r, false, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	p := Part{Component: i, Before: State{Tally: before}, After: State{Tally: before}}
	p.Before.Tally.Charged = u.Before.Charged
	if quantity > 0 {
		if p.Pieces, p.After.Tally, err = v.Plan.Rate(nil, ctx, before, rating.Use{Quantity: quantity}); err != nil {
			return r, false, fmt.Errorf("%w: %w", ErrRecord, err)
		}
	}
	list := make([]rating.Slice, len(p.Pieces))
	for k := range p.Pieces {
		list[k] = p.Pieces[k].Slice()
	}
	return Result{Parts: []Part{p}}, slices.Equal(rating.Canonical(list), u.Slices), nil
}

// job is a component to be priced.
type job struct {
	seller    *Version // see Part
	component int
	zone      int
	start     int64
	before    State
	held      hold
	again     bool // the version is not the record's own
	aside     bool // what allowances gave at its prices: of another job's usage
	uses      []rating.Use
	slices    []journal.PaidSlice

	off        []journal.PaidSlice // by promotions, as the record says
	promotions []charging.Promotion
}

func (v *Version) jobs(parts []journal.UsagePart, sellers ...*Version) ([]job, error) {
	list := make([]job, 0, len(parts))
	for i := range parts {
		p := &parts[i]
		seller, name, err := sellerOf(p, sellers)
		if err != nil {
			return nil, err
		}
		by := cmp.Or(seller, v)
		c := by.Plan.Component(name)
		if c < 0 || seller != nil && !seller.Aside(name) {
			return nil, fmt.Errorf("%w: version %d has no component %q", ErrRecord, by.Version, p.Component)
		}
		j := job{component: c, zone: by.Plan.ZoneNamed(c, p.Zone), start: p.Start, before: State{p.Before, draws(p)}, uses: p.Uses}
		j.seller, j.aside = seller, by.Aside(name)
		j.off, j.slices = p.Off()
		j.promotions = by.promotions(c, j.off)
		list = append(list, j)
	}
	return list, nil
}

// wallet holds what paid, no more: an allowance by its terms where the version has
// it, money without any. It is in the order of charging or, where money has paid
// before allowances, in that in which they first paid.
func (v *Version) wallet(u *journal.UsageRecord, paid []Paid, sellers []*Version, allowancesFirst bool) *charging.Wallet {
	w := &charging.Wallet{}
	names := Allowances(u)
	for i, x := range paid {
		b := &charging.Bucket{ID: x.Bucket, Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: math.MaxInt, Value: x.Amount}
		name := names[x.Bucket]
		k := slices.IndexFunc(sellers, func(s *Version) bool { return s.Allowance(name) != nil })
		if k >= 0 && v.Allowance(name) == nil {
			s, a := sellers[k], sellers[k].Allowance(name)
			b.Name, b.Unit, b.Priority = a.Name, a.Unit, a.Priority
			b.Terms = charging.KeptTerms(s.Offering, s.Plan, v.Offering, v.Plan, a)
		} else if name != "" || !x.Unit.IsMoney() {
			a := v.Allowance(name)
			if a == nil && name != "" && !x.Unit.IsMoney() { // a pack of another plan
				a = &tariff.Allowance{Name: name, Unit: tariff.Unit(x.Unit)}
			}
			if a == nil || a.Unit != tariff.Unit(x.Unit) && (a.Unit != tariff.Money || !x.Unit.IsMoney()) {
				continue
			}
			b.Name, b.Unit, b.Priority, b.Terms = a.Name, a.Unit, a.Priority, charging.NewTerms(v.Offering, v.Plan, a)
		}
		if !allowancesFirst {
			b.Priority = i
		}
		w.Buckets = append(w.Buckets, b)
	}
	slices.SortStableFunc(w.Buckets, func(a, b *charging.Bucket) int { return a.Priority - b.Priority })
	return w
}

// Allowances gives the names of the allowances that paid for a record, by bucket.
func Allowances(u *journal.UsageRecord) map[string]string {
	out := map[string]string{}
	for i := range u.Parts {
		for _, x := range u.Parts[i].Slices {
			if x.Kind == rating.KindCovered && x.Bucket != "" {
				out[x.Bucket] = x.Rule
			}
		}
	}
	return out
}

// run lets the jobs' reports be paid, report by report as the edge does.
func (v *Version) run(list []job, w *charging.Wallet) (Result, error) {
	out := Result{Parts: make([]Part, len(list))}
	most := 0
	for i := range list {
		j := &list[i]
		zone := cmp.Or(j.seller, v).Plan.ZoneName(j.component, j.zone)
		out.Parts[i] = Part{Component: j.component, Seller: j.seller, Zone: zone, Before: j.before, After: j.before.clone()}
		most = max(most, len(j.uses))
	}
	var r charging.Result
	for n := range most {
		for i := range list {
			j, p := &list[i], &out.Parts[i]
			if n >= len(j.uses) || j.aside {
				continue
			}
			s := charging.Session{Context: rating.Context{Component: j.component, Zone: j.zone, Start: j.start}, State: p.After.Tally, Draws: p.After.Draws, Others: out.others(list)}
			s.Ledger = s.Unborne(v.Plan) // a record does not say who bore it; the price does not depend on it
			w.Promotions = v.holding(j, &s, j.uses[n])
			if err := charging.Debit(v.Plan, &s, w, j.uses[n], charging.Owe, &r); err != nil {
				return out, fmt.Errorf("%w: %w", ErrRecord, err)
			}
			p.After = State{s.State, s.Draws}
			p.note(r.Slices, w)
			p.off(j, r.Off)
			if err := out.aside(s.Others, r.Asides); err != nil {
				return out, err
			}
			for _, x := range r.Payments {
				out.pay(x)
			}
		}
	}
	return out, nil
}

func (r *Result) pay(x charging.Payment) {
	for i := range r.Paid {
		if r.Paid[i].Bucket == x.Bucket {
			r.Paid[i].Amount += x.Amount
			return
		}
	}
	r.Paid = append(r.Paid, Paid{x.Bucket, journal.Unit(x.Unit), x.Amount})
}

// note adds pieces, with the buckets of those that allowances pay for.
func (p *Part) note(priced []rating.Priced, w *charging.Wallet) {
	for i := range priced {
		bucket := ""
		for _, b := range w.Buckets {
			if priced[i].Kind == rating.KindCovered && b.Name == priced[i].Rule {
				bucket = b.ID
				break
			}
		}
		p.add(priced[i], bucket)
	}
}

// same tells whether a result's slices are those of a record's parts.
func (r *Result) same(parts []journal.UsagePart) bool {
	for i := range parts {
		if off, priced := parts[i].Off(); !slices.Equal(said(r.Parts[i].Slices), said(priced)) || !slices.Equal(r.Parts[i].Off, off) {
			return false
		}
	}
	return true
}

// said leaves out the slices that say nothing: of reports in which nothing was used, which a record
// may have as one with the next.
func said(list []journal.PaidSlice) []journal.PaidSlice {
	empty := func(x journal.PaidSlice) bool { return x.Quantity == 0 && x.Charged == 0 && x.Amount == 0 }
	if !slices.ContainsFunc(list, empty) {
		return list
	}
	var p Part
	for _, x := range list {
		if !empty(x) {
			p.add(rating.Priced{Rule: x.Rule, Kind: x.Kind, Quantity: x.Quantity, Charged: x.Charged, Amount: x.Amount}, x.Bucket)
		}
	}
	return p.Slices
}
