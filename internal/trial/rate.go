package trial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// one rates one event.
func (t *Trial) one(e *Event, v *version, component int, number string, u rating.Use, lang why.Language) (Rated, error) {
	p := t.person(e, v, u.From)
	t.follows(e, p, u.From)
	at := time.Unix(u.From, 0).In(v.zone)
	t.renew(p, at)
	p.wallet.Advance(u.From)
	zone, ok := v.plan.Zone(component, number)
	if e.Zone != "" {
		if zone, ok = v.plan.ZoneNamed(component, e.Zone), true; v.plan.ZoneName(component, zone) != e.Zone {
			return Rated{}, fmt.Errorf("zone %q is not a zone of %s: name one of its zones, or give the number as destination", e.Zone, v.plan.Name(component))
		}
	}
	if !ok {
		return Rated{}, fmt.Errorf("destination %q has no rate in %s", e.Destination, v.plan.Name(component))
	}
	r := Rated{Line: e.Line, Subscription: e.Subscription, Offering: v.ID, Version: v.Version, Usage: v.plan.Name(component), Unit: v.plan.Unit(component),
		Session: e.Session, Start: at.Format(time.RFC3339), Zone: v.plan.ZoneName(component, zone), Window: v.plan.WindowAt(u.From),
		Quantity: sheet.Quantity(u.Quantity, v.plan.Unit(component)), Currency: string(v.Currency), Pieces: []Piece{}, Payments: []Payment{}}
	if c := t.under[e.Subscription]; c != nil && c.p == p && !c.served() {
		return r.nothing(c.standing()), nil
	}
	if barred := p.barred(v.profiled(component), r.Zone, u.From); barred != "" {
		return r.nothing(barred), nil
	}
	zone = t.promoted(e, p, component, zone, u.From)
	if e.Event == eventAuthorize {
		err := t.authorized(e, p, component, zone, u, lang, &r)
		return r, err
	}
	s := p.session(e, component, &u)
	s.Context.Zone = zone
	if u.New {
		s.Anew(v.plan)
	}
	p.wallet.Promotions = t.paying(e, p, s, u.From, nil)
	var result charging.Result
	before := s.State
	looked, err := t.debit(e, p, s, u, &r, &result)
	if err != nil {
		return Rated{}, err
	}
	atOnce(v.plan, s, before, u, &result)
	t.settle(e, p, &result)
	p.home()
	off := p.gave(&result)
	r.tell(&result, p, v, component, lang)
	r.cheaper(&result, v, component)
	r.takenOff(v, off, lang)
	r.Payable = payable(v.plan, component, s)
	r.Raised = append(r.Raised, t.observe(p, component, s, looked, u.From)...)
	p.boost(component, u.From, s.State.Quantity-before.Quantity)
	p.bring(component, u.From, s.State.Quantity-before.Quantity)
	r.Profile = p.profile(v.profiled(component), u.From)
	p.tellLeft(&r)
	return r, nil
}

// home takes in money that was given back and whose balance had ended: it has no end
// any more.
func (p *person) home() {
	b := p.wallet.Bucket("")
	if b == nil {
		return
	}
	p.wallet.Buckets = slices.DeleteFunc(p.wallet.Buckets, func(x *charging.Bucket) bool { return x == b })
	p.money.Value, p.money.Expires = b.Value, 0
	p.wallet.Resort()
}

// keep makes up for what was used ahead by what came back, and keeps what shared buckets have.
func (p *person) keep() {
	for i := range p.renewals {
		x := &p.renewals[i]
		x.makeUp()
		if x.pool != nil {
			x.pool.value, x.pool.given = x.bucket.Value, x.bucket.Given
		}
		if x.pool != nil && x.ahead != nil {
			x.pool.owed = x.ahead.Given - x.ahead.Value
		}
	}
}

// settle keeps what shared buckets have left, and what is owed: overrun that the
// operator bears nobody owes.
func (t *Trial) settle(e *Event, p *person, r *charging.Result) {
	p.keep()
	if p.v.Overrun == tariff.Owed {
		t.owe(e.Line, p, r.Overrun)
	}
}

// owe adds to what a person owes by the event of a line; negative is less of it.
func (t *Trial) owe(line int, p *person, more money.Amount) {
	sum, err := money.Add(p.owed, more)
	if err != nil {
		t.faults.add(line, "", "", fmt.Sprintf("the debt of %s plus %s is too large", p.owed, more), "check the quantities and the prices")
		return
	}
	p.owed = max(sum, 0)
}

// tell writes a result in words.
func (r *Rated) tell(result *charging.Result, p *person, v *version, component int, lang why.Language) {
	if lang != "" { // else the sums alone are asked for
		r.pieces(result.Slices, v, component, r.Zone, lang)
		for i := range result.Asides {
			x := &result.Asides[i]
			by := v
			if x.Seller != nil {
				by = p.seller(x.Seller)
			}
			r.pieces(x.Slices, by, x.Component, by.plan.ZoneName(x.Component, x.Zone), lang)
		}
	}
	r.payments(result)
	for _, x := range result.Lapsed {
		r.Lapsed = append(r.Lapsed, payment(x.Bucket, x.Unit, x.Amount))
	}
	r.Cost, r.CostText = result.Cost, result.Cost.String()
	if result.Overrun != 0 {
		r.Overrun = result.Overrun.String()
	}
}

// pieces tells what usage came to by a component, piece by piece.
func (r *Rated) pieces(list []rating.Priced, v *version, component int, zone string, lang why.Language) {
	unit := v.plan.Unit(component)
	var joined []rating.Priced // several may have paid for what one rule priced
	for i := range list {
		if n := len(joined); n == 0 || !joined[n-1].Join(&list[i]) {
			joined = append(joined, list[i])
		}
	}
	for i := range joined {
		x := &joined[i]
		f := why.FactsOf(&v.Offering, component, zone, *x)
		piece := Piece{Rule: x.Rule, Kind: x.Kind.String(), Quantity: sheet.Quantity(x.Quantity, unit), Counts: x.Quantity, Amount: x.Amount.String(), Why: why.Sentence(lang, &f)}
		if x.Kind == rating.KindUsage {
			piece.Price = sheet.PriceText(x.Price, unit, v.Currency)
			if x.Charged != x.Quantity {
				piece.Charged = sheet.Quantity(x.Charged, unit)
			}
		}
		r.Pieces = append(r.Pieces, piece)
	}
}

// payments tells who paid; what is drawn ahead of an allowance's next period is the
// allowance's.
func (r *Rated) payments(result *charging.Result) {
	var list []charging.Payment
	for _, x := range result.Payments {
		if x.Bucket == moneyID || x.Bucket == "" {
			x.Bucket = tariff.MoneyBalance
		}
		if rest, ahead := strings.CutPrefix(x.Bucket, aheadID); ahead {
			_, x.Bucket, _ = strings.Cut(rest, " ") // its allowance: see person
		}
		if i := slices.IndexFunc(list, func(y charging.Payment) bool { return y.Bucket == x.Bucket }); i >= 0 {
			list[i].Amount += x.Amount
		} else {
			list = append(list, x)
		}
	}
	for _, x := range list {
		if x.Amount != 0 {
			r.Payments = append(r.Payments, payment(x.Bucket, x.Unit, x.Amount))
		}
	}
}

// promoted is the zone in which a promotion's prices hold for usage at an instant, as at
// the edges: see tariff.Promoted.
func (t *Trial) promoted(e *Event, p *person, component, zone int, at int64) int {
	c := t.under[e.Subscription]
	if c == nil || c.p != p {
		return zone
	}
	u := &p.v.Usage[component]
	return p.v.plan.Promoted(component, zone, p.v.contract().Promoted(c.state, &c.facts, p.v.Lessens(u), u.Name, at))
}

// cheaper tells the promotions by whose prices usage was rated.
func (r *Rated) cheaper(result *charging.Result, v *version, component int) {
	if len(v.Promotions) == 0 {
		return
	}
	for i := range result.Slices {
		for _, p := range v.PromotionsOf(&v.Usage[component], result.Slices[i].Rule) {
			if !slices.ContainsFunc(r.Promotions, func(o Off) bool { return o.Promotion == p.ID }) {
				r.Promotions = append(r.Promotions, Off{Promotion: p.ID, Name: p.Name, Percent: p.Percent.Text()})
			}
		}
	}
}

// takenOff tells what promotions took off usage.
func (r *Rated) takenOff(v *version, list []rating.Reduction, lang why.Language) {
	for i := range list {
		x := &list[i]
		r.Promotions = append(r.Promotions, Off{Promotion: x.Promotion, Name: x.Name, Amount: x.Amount.String()})
		if lang != "" {
			r.Pieces = append(r.Pieces, Piece{Rule: x.Promotion, Kind: "discount", Amount: (-x.Amount).String(), Why: why.OffSentence(lang, r.Usage, v.Currency, x)})
		}
	}
}
