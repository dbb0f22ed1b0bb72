package why

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// charged is what a fee's or credit's entry says of itself.
type charged struct {
	component string
	from      int64
	days, of  int64 // 0 = the whole
	price     money.Amount
	priced    bool // price stands there
	off       []rating.Reduction
	dry       []rating.Reduction // promotions of which nothing was left
	least     *journal.Least     // it brings a period up to its minimum
	resumed   bool               // it is for days that a pause had refunded
	waived    bool               // it is the free rest of a whole period
	counted   money.Amount       // see journal.Entry.Counted
}

// readCharge reads an entry's reference ("subscription/component/start") and detail
// ("10 of 31 days; price 10.00; Half (half) -5.00").
func readCharge(e *journal.Entry) (c charged, err error) {
	rest, ok := strings.CutPrefix(e.Ref, e.Subscription+"/")
	i := strings.LastIndexByte(rest, '/')
	if !ok || i < 0 {
		return c, fmt.Errorf("its reference %q names no component: it has an older format", e.Ref)
	}
	c.component = rest[:i]
	if c.from, err = strconv.ParseInt(rest[i+1:], 10, 64); err != nil {
		return c, fmt.Errorf("its reference %q names no start", e.Ref)
	}
	detail, _ := journal.CutPaidBefore(e.Detail)
	if detail == "" {
		return c, nil
	}
	if l, ok := journal.ReadLeast(detail); ok {
		c.least = &l
		return c, nil
	}
	begun := "" // of a promotion whose name has the separator
	for _, part := range strings.Split(detail, "; ") {
		switch {
		case begun != "":
			if begun += "; " + part; c.promotion(begun) {
				begun = ""
			}
		case part == journal.CountedDetail(e.Counted()):
			c.counted = e.Counted()
		case part == contract.AfterPause:
			c.resumed = true
		case part == contract.FreeRest:
			c.waived = true
		case strings.HasSuffix(part, " days"):
			if n, err := fmt.Sscanf(part, "%d of %d days", &c.days, &c.of); n != 2 || err != nil {
				return c, fmt.Errorf("its detail %q names no days", part)
			}
		case strings.HasPrefix(part, "price "):
			if c.price, err = money.Parse(strings.TrimPrefix(part, "price ")); err != nil {
				return c, fmt.Errorf("its detail %q names no price", part)
			}
			c.priced = true
		default:
			if !c.promotion(part) {
				begun = part
			}
		}
	}
	if begun != "" {
		return c, fmt.Errorf("its detail %q has an unknown format", begun)
	}
	return c, nil
}

// promotion reads what is said of one; false when there is more of it.
func (c *charged) promotion(s string) bool {
	if named, dry := strings.CutSuffix(s, contract.NotGiven); dry {
		if r, ok := journal.Off(named + " -0"); ok {
			c.dry = append(c.dry, r)
			return true
		}
	}
	r, ok := journal.Off(s)
	if ok {
		c.off = append(c.off, r)
	}
	return ok
}

// fee explains a one-time or recurring charge, which several entries may pay.
func (x *explain) fee() {
	e := x.q.Entry
	c, err := readCharge(e)
	if err != nil {
		x.unexplained("%s", err)
		x.charge = e.Ref
		return
	}
	total := int64(0)
	for _, o := range x.q.Beside {
		if o.Ref != e.Ref || o.Subscription != e.Subscription {
			continue
		}
		p := Payer{Entry: source(o), By: "balance", Bucket: o.Bucket, Balance: x.q.Names[o.Bucket], Unit: string(o.Unit), Amount: amountText(o.Amount, o.Unit)}
		switch o.Kind {
		case journal.KindRecurring, journal.KindOneTime:
		case journal.KindOwed:
			p.By = "owed"
		default:
			continue
		}
		total += o.Amount
		x.a.Paid = append(x.a.Paid, p)
	}
	net := money.Amount(total)
	price := net + c.counted
	for _, r := range c.off {
		price += r.Amount
	}
	if c.priced && c.price != price {
		x.unexplained("its price %s less its discounts does not equal the %s charged", c.price, net)
	}
	s := Charge{Kind: Fee, Component: c.component, Currency: money.Currency(e.Unit), From: day(nil, c.from), Price: price, Amount: net, Off: c.off, Days: c.days, Of: c.of}
	x.a.Fee = &Part{Component: c.component, From: instant(c.from), Days: c.days, Of: c.of, Price: price.String()}
	if s.Counted = c.counted; c.counted > 0 {
		x.a.Fee.Counted = c.counted.String()
	}
	for _, r := range c.off {
		x.a.Fee.Off = append(x.a.Fee.Off, Off{r.Promotion, r.Name, r.Amount.String()})
	}
	for _, r := range c.dry {
		s.UsedUp = append(s.UsedUp, r.Name)
		x.a.Fee.UsedUp = append(x.a.Fee.UsedUp, Off{Promotion: r.Promotion, Name: r.Name})
	}
	switch {
	case c.least != nil:
		x.least(&c, &s)
	case c.resumed, c.waived:
		x.afterPause(&c, &s)
	default:
		x.byVersion(&c, &s, price)
	}
	if s.To == "" { // where the period ends is not known
		s.From = ""
	}
	x.charge = ChargeSentence(x.l, &s)
}

// afterPause describes a fee that follows from a pause, and so from no version's price.
func (x *explain) afterPause(c *charged, s *Charge) {
	var v *replay.Version
	if len(x.q.Versions) > 0 {
		v = x.q.Versions[0]
	}
	to := c.from + x.q.Entry.Quantity
	s.Days, s.Of, s.Resumed, s.Waived = 0, 0, c.resumed, c.waived
	s.From, s.To, x.a.Fee.To = day(v, c.from), day(v, to), instant(to)
}

// byVersion finds the version by which a fee has its price.
func (x *explain) byVersion(c *charged, s *Charge, price money.Amount) {
	if len(x.q.Versions) == 0 {
		x.unexplained("%s", x.q.Unknown)
		return
	}
	said := ""
	for _, v := range x.q.Versions {
		p := planOf(v, false)
		amount, whole, to, kind, ok := priceOf(p, c)
		if !ok {
			continue
		}
		if old := planOf(v, true); amount != price || offBy(p, c, price) != "" { // it may be from below feature level 7
			if exact, _, _, _, _ := priceOf(old, c); exact == price {
				p, amount = old, exact
			}
		}
		if said = fmt.Sprintf("%s version %d has the price %s", v.ID, v.Version, amount); amount != price {
			continue
		}
		if x.priced(v); !p.Before.Unrounded {
			x.a.Rounding.Charge = "minor units"
		}
		s.Kind, s.Whole, s.From = kind, whole, day(v, c.from)
		s.Share = slices.ContainsFunc(v.Recurring, func(r tariff.Recurring) bool { return r.Name == c.component && r.InShares() })
		if x.a.Fee.Whole, x.a.Recomputed = whole.String(), amount.String(); to != 0 {
			s.To, x.a.Fee.To = day(v, to), instant(to)
		}
		if kind == OneTime {
			s.From, s.To = "", ""
		}
		if bad := offBy(p, c, price); bad != "" {
			x.unexplained("%s", bad)
		}
		return
	}
	if said == "" {
		said = "none of the subscription's known offerings has the component"
	}
	x.unexplained("no version of the subscription's offerings has %s at %s: %s", c.component, price, said)
}

func planOf(v *replay.Version, unrounded bool) *contract.Plan {
	before := rating.Before{Unrounded: unrounded, Unversioned: unrounded, PromotionsByCharges: unrounded}
	return &contract.Plan{Offering: v.Offering, Rating: v.Plan, Before: before}
}

// priceOf is what a component costs by a version for what a charge is for.
func priceOf(v *contract.Plan, c *charged) (amount, whole money.Amount, to int64, kind ChargeKind, ok bool) {
	for i := range v.OneTime {
		if v.OneTime[i].Name == c.component {
			amount, err := v.Prorate(v.OneTime[i].Price, 1, 1)
			return amount, v.OneTime[i].Price, 0, OneTime, err == nil
		}
	}
	for i := range v.Recurring {
		r := v.Recurring[i]
		if r.Name != c.component {
			continue
		}
		alone := *v.Offering
		alone.OneTime, alone.Promotions, alone.Recurring = nil, nil, []tariff.Recurring{r}
		p := contract.Plan{Offering: &alone, Rating: v.Rating, Before: v.Before}
		s := contract.State{Activated: c.from, Bought: c.from, Parts: []contract.Part{{Component: r.Name, Anchor: c.from, Next: c.from}}}
		x, due, err := p.Next(&s, nil, math.MaxInt64/4)
		if err == nil && due && (c.of == 0 && x.Days == x.Of || x.Days == c.days && x.Of == c.of) {
			return x.Price, r.ListPrice(), x.To, Fee, true
		}
		if c.of < c.days { // no part
			return 0, 0, 0, Fee, false
		}
		days, of := c.days, c.of // of a period that ended early
		if of == 0 {
			days, of = 1, 1
		}
		amount, err = v.ListValue(&r, c.from, days, of)
		return amount, r.ListPrice(), 0, Fee, err == nil
	}
	return 0, 0, 0, Fee, false
}

// offBy tells what is wrong with the discounts of a charge: each is what its
// promotion takes of what the ones before left.
func offBy(v *contract.Plan, c *charged, price money.Amount) string {
	left := price
	for _, r := range c.off {
		x := contract.DiscountRule(r)
		for i := range v.Promotions {
			if v.Promotions[i].ID == r.Promotion {
				x = &v.Promotions[i]
			}
		}
		if x == nil {
			return fmt.Sprintf("%s version %d has no promotion %s", v.ID, v.Version, r.Promotion)
		}
		percents := []tariff.Percent{x.Percent}
		switch x.Kind {
		case tariff.Trial:
			percents[0] = tariff.Hundred
		case tariff.Loyalty:
			percents = nil
			for _, t := range x.Tenure {
				percents = append(percents, t.Percent)
			}
		}
		fits := false
		for _, p := range percents {
			for _, first := range [...]bool{true, false} {
				off, err := offOf(v, c, tariff.Promotion{Percent: p, Amount: x.Amount}, left, first)
				fits = fits || err == nil && (off == r.Amount || (x.Budget > 0 || x.Most > 0) && r.Amount < off)
			}
		}
		if !fits {
			return fmt.Sprintf("promotion %s does not take %s off %s", r.Promotion, r.Amount, left)
		}
		left -= r.Amount
	}
	return ""
}

// offOf is what a rule takes off the amount that is left of a charge. For first, see contract.Plan.ForDay.
func offOf(v *contract.Plan, c *charged, rule tariff.Promotion, left money.Amount, first bool) (money.Amount, error) {
	err := v.ForDay(&rule, c.component, c.from, first)
	n, err2 := money.MulDiv(int64(left), int64(rule.Percent), int64(tariff.Hundred), money.Floor)
	part, err3 := money.MulDiv(int64(rule.Amount), max(c.days, 1), max(c.of, 1), money.Floor)
	off, err4 := v.Prorate(money.Amount(n+part), 1, 1)
	return min(off, left), errors.Join(err, err2, err3, err4)
}

// credit explains what is given back of a fee that was paid ahead.
func (x *explain) credit() {
	e := x.q.Entry
	c, err := readCharge(e)
	if err != nil {
		x.unexplained("%s", err)
		x.charge = e.Ref
		return
	}
	paid, counted, start, known := x.paidAhead(&c)
	s := Charge{Kind: Credit, Component: c.component, Currency: money.Currency(e.Unit), Days: c.days, Of: c.of, Price: paid, Amount: money.Amount(e.Amount)}
	x.a.Fee = &Part{Component: c.component, From: instant(c.from), Days: c.days, Of: c.of}
	if !known {
		x.unexplained("the fee that it refunds is not in the ledger")
		s.Price = s.Amount
		x.charge = ChargeSentence(x.l, &s)
		return
	}
	x.a.Fee.Price = paid.String()
	back := paid
	if c.of != 0 {
		if back, err = x.refund(paid, &c); err != nil {
			x.unexplained("%s", err)
			return
		}
	}
	s.Withheld = max(back-(paid-counted), 0)
	back -= s.Withheld
	x.a.Recomputed = back.String()
	if back != money.Amount(e.Amount) {
		x.unexplained("of %s paid from %s on, the unused part is %s", paid, instant(start), back)
	}
	x.charge = ChargeSentence(x.l, &s)
}

// refund recomputes a refund of unused days. An entry does not say at which feature level it was made, so it may fit
// either the rule without rounding or that of a version.
func (x *explain) refund(paid money.Amount, c *charged) (money.Amount, error) {
	e := x.q.Entry
	back, err := (&contract.Plan{Before: rating.Before{Unrounded: true}}).Refund(paid, c.days, c.of)
	for _, v := range x.q.Versions {
		if err == nil && back != money.Amount(e.Amount) && v.ID == e.Offering && v.Version == e.Version {
			return planOf(v, false).Refund(paid, c.days, c.of)
		}
	}
	return back, err
}

// paidAhead is what was paid for the period that a credit is of: the last fee of the
// component, less what was given back of it before. counted is the part of it that unused days paid.
func (x *explain) paidAhead(c *charged) (paid, counted money.Amount, start int64, known bool) {
	for _, e := range x.q.Before {
		if e.Subscription != x.q.Entry.Subscription {
			continue
		}
		named := *e
		if e.EndsPause() {
			named.Detail = ""
		}
		o, err := readCharge(&named)
		if err != nil || o.component != c.component || o.from > c.from {
			continue
		}
		switch {
		case e.EndsPause() && known && o.from >= start:
			paid, counted = e.StaysPaid()
		case e.ReturnsPausedDays(): // the entry that ends the pause has what is left
		case e.Kind == journal.KindCredit && known && e != x.q.Entry:
			paid -= money.Amount(e.Amount)
		case e.Kind != journal.KindRecurring && e.Kind != journal.KindOwed:
		case !known || o.from > start:
			paid, counted, start, known = money.Amount(e.Amount)+o.counted, o.counted, o.from, true
		case o.from == start:
			paid += money.Amount(e.Amount)
		}
	}
	return paid, counted, start, known
}

// given explains an allowance that was given.
func (x *explain) given() {
	e := x.q.Entry
	if len(x.q.Versions) == 0 {
		x.unexplained("%s", x.q.Unknown)
		return
	}
	for _, v := range x.q.Versions {
		for i := range v.Allowances {
			a := &v.Allowances[i]
			most := a.Amount
			if a.Rollover != nil {
				most += a.Rollover.Max
			}
			if a.Name != e.Detail || e.Amount > most {
				continue
			}
			x.priced(v)
			x.a.Rounding, x.a.Recomputed = nil, amountText(a.Amount, e.Unit)
			if e.Amount != a.Amount && a.Rollover == nil {
				x.unexplained("the allowance is %s; the rest was reserved by sessions or was already in the balance", amountText(a.Amount, e.Unit))
			} else if e.Amount != a.Amount {
				x.unexplained("the allowance is %s; the rest is rollover, which the entry does not record", amountText(a.Amount, e.Unit))
			}
			return
		}
	}
	x.unexplained("no known version of the subscription's offerings has an allowance %s of this size", e.Detail)
}

// order explains a debit by what was ordered.
func (x *explain) order() {
	switch o := x.q.Order; {
	case o == nil:
		x.unexplained("the order %s is not known", x.q.Entry.Ref)
	case int64(o.Amount) != x.q.Entry.Amount:
		x.unexplained("the order is for %s", o.Amount)
	default:
		x.a.Recomputed = o.Amount.String()
	}
}

// day is a date in a version's zone.
func day(v *replay.Version, at int64) string {
	if v == nil {
		return time.Unix(at, 0).UTC().Format(time.DateOnly)
	}
	n, _ := v.Plan.Local(at)
	y, m, d := tariff.Civil(n)
	return fmt.Sprintf("%04d-%02d-%02d", y, m, d)
}

func instant(at int64) string { return time.Unix(at, 0).UTC().Format(time.RFC3339) }
