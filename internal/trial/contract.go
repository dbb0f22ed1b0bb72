package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// Events of a subscription's life. What falls due by its contract until an event is
// charged before it.
const (
	eventUsage    = "usage"
	eventActivate = "activate"
	eventRenew    = "renew" // time passes
	eventChange   = "change"
	eventCancel   = "cancel"
	eventPause    = "pause"
	eventResume   = "resume"
	eventTopUp    = "top-up"
	eventReferral = "referral"
	eventWelcome  = "welcome"
)

// Kinds of what is charged or given by a contract, in the results.
const (
	ratedOneTime = "one-time"
	ratedFee     = "fee"
	ratedCredit  = "credit"
	ratedMinimum = "minimum"
	ratedLapsed  = "lapsed"
)

// maxDue bounds the charges that one event lets fall due.
const maxDue = 20_000

// contracted is a subscription that was activated.
type contracted struct {
	account string // "" = one of its own

	p      *person
	state  *contract.State
	facts  contract.Facts
	lapsed bool  // what fell due could not be paid
	retry  int64 // of a lapsed one: when its money will be enough; 0 = never

	minimumSince map[string]int64    // by component: see beginMinimums
	left         map[string]*version // its earlier plans, by id
	pauses       []contract.Pause    // oldest first; the last one has no end while it runs
}

// plan is the version in force, linked to the one before while the contract is still on that.
func (c *contracted) plan() *contract.Plan {
	p := c.p.v.contract()
	for _, before := range slices.Backward(c.p.past) {
		if before.v.Version == c.state.Version && c.state.Version != p.Version {
			return p.Follow(before.v.contract(), before.until)
		}
	}
	return p
}

// served tells whether the subscription may use its services.
func (c *contracted) served() bool { return !c.lapsed && c.state.Paused == 0 && c.state.Ended == 0 }

// standing says why there is no service.
func (c *contracted) standing() string {
	if c.state.Ended != 0 {
		return "the subscription has ended"
	}
	if !c.lapsed {
		return "the subscription is paused"
	}
	return "what fell due is not paid"
}

// inForce is the offering of a subscription that was activated, or "".
func (t *Trial) inForce(subscription string) string {
	if c := t.under[subscription]; c != nil {
		return c.p.v.ID
	}
	return ""
}

func (v *version) contract() *contract.Plan {
	return &contract.Plan{Offering: &v.Offering, Rating: v.plan}
}

// life carries out an event that is not usage.
func (t *Trial) life(e *Event, lang why.Language, out *[]Rated) {
	at, err := instant(e.Start)
	if err != nil {
		t.faults.add(e.Line, "start", e.Start, err.Error(), "write a time such as 2026-12-01T08:00:00Z")
		return
	}
	c := t.under[e.Subscription]
	switch {
	case e.Event == eventActivate:
		t.activate(e, at, lang, out)
		return
	case slices.Contains([]string{eventBalances, eventReset, eventOverdue, eventPaid}, e.Event):
		t.catchUp(e, at, lang, out)
		t.showBalances(e, at, out)
		return
	case !slices.Contains([]string{eventRenew, eventChange, eventCancel, eventPause, eventResume, eventTopUp, eventReferral, eventWelcome}, e.Event):
		t.faults.add(e.Line, "event", e.Event, "is not a known event", "use usage, debit, debit-max, authorize, balances, reset, overdue, paid, activate, renew, change, cancel, pause, resume, top-up, referral or welcome")
		return
	case c == nil:
		t.faults.add(e.Line, "event", e.Event, "is of a subscription that was not activated", "add an activate event above it")
		return
	case c.state.Ended != 0:
		t.faults.add(e.Line, "event", e.Event, "is of a subscription that has ended", "leave it out, or activate it again")
		return
	}
	t.catchUp(e, at, lang, out)
	switch e.Event {
	case eventRenew:
	case eventChange:
		t.change(e, c, at, lang, out)
	case eventCancel:
		t.minimums(e, c, at+contract.EndMargin, lang, out)
		list, err := c.plan().Cancel(c.state, c.withVolume(), at)
		t.conclude(e, c, list, err, lang, out)
	case eventPause:
		c.beginPause(at)
		list, err := c.plan().Suspend(c.state, &c.facts, at)
		c.lapsed, c.retry = false, 0 // no money restarts it before the pause ends
		t.conclude(e, c, list, err, lang, out)
	case eventResume:
		c.endPause(at)
		list, err := c.plan().RefundPaused(c.state, c.withVolume(), at, true)
		t.conclude(e, c, list, err, lang, out)
		c.lapsed = c.lapsed || c.state.Paused != 0
	case eventTopUp, eventReferral, eventWelcome:
		t.bonus(e, c, at, lang, out)
	}
	t.catchUp(e, at, lang, out)
}

func (t *Trial) activate(e *Event, at int64, lang why.Language, out *[]Rated) {
	id := cmp.Or(e.Offering, t.only)
	versions := t.offerings[id]
	c := t.under[e.Subscription]
	switch {
	case len(versions) == 0:
		t.faults.add(e.Line, "offering", e.Offering, "is not an offering of the catalog file", "write the id of one of its offerings")
		return
	case c != nil && c.state.Ended == 0:
		t.faults.add(e.Line, "event", e.Event, "is of a subscription that is active", "use change, or cancel it first")
		return
	}
	v := validAt(versions, at)
	c = &contracted{account: e.Account, p: t.person(e, v, at), state: &contract.State{Promotion: e.Promotion}}
	c.facts.Holds = strings.Fields(e.Holds)
	if e.Since != "" {
		since, err := instant(e.Since)
		if err != nil {
			t.faults.add(e.Line, "since", e.Since, err.Error(), "write a time such as 2020-12-01T00:00:00Z")
			return
		}
		c.state.Since = since
	}
	if e.Born != "" {
		days, ok := tariff.Date(e.Born).Days()
		if !ok {
			t.faults.add(e.Line, "born", e.Born, "is not a date", "write a date such as 1990-12-31")
			return
		}
		_, month, day := tariff.Civil(days)
		c.facts.BirthMonth, c.facts.BirthDay = int(month), int(day)
	}
	t.under[e.Subscription] = c
	v.contract().Activate(c.state, at)
	c.p.under = c
	c.p.takeFeeDays(at)
	c.p.openMinimums(time.Unix(at, 0).In(v.zone))
	t.catchUp(e, at, lang, out)
}

// change puts another offering in force. Money, volume and counts go on.
func (t *Trial) change(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	versions := t.offerings[e.Offering]
	if len(versions) == 0 || e.Offering == c.p.v.ID {
		t.faults.add(e.Line, "offering", e.Offering, "is no other offering of the catalog file", "write the id of the offering to change to")
		return
	}
	to := validAt(versions, at)
	if !slices.ContainsFunc(to.Usage, func(u tariff.Usage) bool { return u.MinPeriod > 0 }) {
		t.minimums(e, c, at+contract.EndMargin, lang, out)
	}
	from := c.p
	remainders, of := c.remainders(to, at)
	list, err := contract.Change(c.plan(), to.contract(), c.state, c.withVolume(), at)
	t.conclude(e, c, list, err, lang, out)
	c.state.Promotion = e.Promotion
	c.beginMinimums(from.v, to, at)
	delete(t.people, [2]string{e.Subscription, e.Offering})
	c.p = t.person(e, to, at)
	c.p.under = c
	c.continueIncluded(from, remainders, of, at)
	c.p.limited, c.p.owed, c.p.turbo, c.p.overdue = from.limited, from.owed, from.turbo, from.overdue
	c.p.money.Value, c.p.money.Given = from.money.Value, from.money.Given
	c.p.openMinimums(time.Unix(at, 0).In(to.zone))
}

// catchUp charges what has fallen due by an instant, by the versions of the offering that came
// into force until then: what each adds begins with it, whether or not anything is due.
func (t *Trial) catchUp(e *Event, at int64, lang why.Language, out *[]Rated) {
	c := t.under[e.Subscription]
	if c == nil || c.state.Ended != 0 {
		return
	}
	t.family(c)
	for range maxDue {
		v, from := t.next(c.p, at)
		if v == nil {
			break
		}
		if !c.lapsed || c.retriesBy(from-1) {
			t.fallDue(e, c, from-1, lang, out)
		}
		t.minimums(e, c, from, lang, out)
		t.renew(c.p, time.Unix(from, 0).In(v.zone))
		c.plan().Sync(c.state, from)
		c.p.openMinimums(time.Unix(from, 0).In(v.zone))
		t.fallDue(e, c, from, lang, out)
	}
	t.fallDue(e, c, at, lang, out)
}

// fallDue charges what has fallen due by an instant: of one instant all or nothing,
// as a region does. A subscription that cannot pay lapses until it can.
func (t *Trial) fallDue(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	t.minimums(e, c, at, lang, out)
	t.refundPaused(e, c, at, lang, out)
	if c.lapsed && !c.retriesBy(at) {
		t.renew(c.p, time.Unix(at, 0).In(c.p.v.zone))
		t.recover(e, c, at, lang, out)
		return
	}
	for range maxDue {
		if c.lapsed {
			if !c.retriesBy(at) {
				return
			}
			t.renew(c.p, time.Unix(c.retry, 0).In(c.p.v.zone))
			t.recover(e, c, c.retry, lang, out)
			continue
		}
		due, ok := c.plan().Due(c.state)
		if !ok || due > at {
			t.renew(c.p, time.Unix(at, 0).In(c.p.v.zone))
			return
		}
		t.renew(c.p, time.Unix(due, 0).In(c.p.v.zone))
		p := c.plan()
		p.Sync(c.state, due)
		next, bill := c.state.Clone(), []contract.Charge(nil)
		if !t.bill(e, c, p, next, &bill, due, true) {
			return
		}
		if !c.p.affords(bill) {
			t.chargeUsed(e, c, p, bill, lang, out)
			c.lapsed = true
			c.state.Pause(due)
			*out = append(*out, t.lapsed(e, c, due))
			c.retryAfter(due)
			continue
		}
		c.state = next
		t.chargeDue(e, c, bill, lang, out)
	}
	t.faults.add(e.Line, "start", e.Start, "is so late that too many charges are due at once", fmt.Sprintf("add a renew event at least every %d charges", maxDue))
}

// bill takes what is due from a contract, or only what is due first.
func (t *Trial) bill(e *Event, c *contracted, p *contract.Plan, next *contract.State, bill *[]contract.Charge, at int64, instant bool) bool {
	for len(*bill) < maxDue {
		x, due, err := p.Next(next, &c.facts, at)
		if err != nil {
			t.faults.add(e.Line, "", "", err.Error(), "correct the event or the tariff")
			return false
		}
		if !due || instant && len(*bill) > 0 && x.Due != (*bill)[0].Due {
			return true
		}
		p.Take(next, &x)
		*bill = append(*bill, x)
	}
	return true
}

func (p *person) affords(bill []contract.Charge) bool {
	sum := money.Amount(0)
	for i := range bill {
		var err error
		if sum, err = money.Add(sum, bill[i].Amount); err != nil {
			return false
		}
	}
	return !p.limited || int64(sum) <= p.money.Value
}

// conclude executes what ending or changing a contract brings.
func (t *Trial) conclude(e *Event, c *contracted, list []contract.Charge, err error, lang why.Language, out *[]Rated) {
	if err != nil {
		t.faults.add(e.Line, "", "", err.Error(), "correct the event or the tariff")
		return
	}
	t.charge(e, c, list, lang, out)
}

// chargeDue executes charges that have fallen due. What they have left of money may have come to
// a threshold.
func (t *Trial) chargeDue(e *Event, c *contracted, list []contract.Charge, lang why.Language, out *[]Rated) {
	t.charge(e, c, list, lang, out)
	if n := len(list); n > 0 {
		(*out)[len(*out)-1].Raised = t.observe(c.p, 0, nil, 0, list[n-1].Due)
	}
}

// charge executes charges: money pays, what it cannot is owed.
func (t *Trial) charge(e *Event, c *contracted, list []contract.Charge, lang why.Language, out *[]Rated) {
	for i := range list {
		x := &list[i]
		kind, amount, word := ratedFee, x.Amount, why.Fee
		switch x.Kind {
		case contract.OneTime:
			kind, word = ratedOneTime, why.OneTime
		case contract.Carried, contract.PauseBegins, contract.PauseEnds:
			continue
		case contract.Credit:
			kind, amount, word = ratedCredit, -x.Amount, why.Credit
		}
		r := t.row(e, c, kind, x.Component, x.Due)
		by := c.p.v
		for _, v := range t.offerings[x.Offering] {
			if v.Version == x.Version {
				by, r.Offering, r.Version = v, v.ID, v.Version
			}
		}
		zone := c.p.v.zone
		day := func(at int64) string { return time.Unix(at, 0).In(zone).Format(time.DateOnly) }
		s := why.Charge{Kind: word, Component: x.Component, Currency: c.p.v.Currency, Days: x.Days, Of: x.Of, Price: x.Price, Amount: x.Amount, Off: x.Off}
		if s.Counted, s.Withheld, s.Resumed = x.Counted, x.Withheld, x.Resumed; x.Resumed {
			s.Days, s.Of = 0, 0
		}
		if x.Kind != contract.OneTime {
			r.From, r.Until = time.Unix(x.From, 0).In(zone).Format(time.RFC3339), time.Unix(x.To, 0).In(zone).Format(time.RFC3339)
			s.From, s.To = day(x.From), day(x.To)
		}
		s.Waived = x.Waived
		for _, fee := range by.Recurring {
			if fee.Name == x.Component && fee.InShares() && x.Kind == contract.Fee {
				s.Share, s.Whole = true, fee.MonthlyPrice
			}
		}
		if x.Part() {
			r.Part = fmt.Sprintf("%d of %d days", x.Days, x.Of)
			for j := range by.Recurring {
				if by.Recurring[j].Name == x.Component {
					s.Whole = by.Recurring[j].ListPrice()
				}
			}
		}
		r.Price = x.Price.String()
		for _, o := range x.Off {
			r.Promotions = append(r.Promotions, Off{Promotion: o.Promotion, Name: o.Name, Amount: o.Amount.String()})
		}
		t.pay(c.p, &r, amount)
		r.explain(lang, kind, &s)
		*out = append(*out, r)
	}
}

// pay takes an amount from money, or gives it back; what money lacks is owed.
func (t *Trial) pay(p *person, r *Rated, amount money.Amount) {
	n := min(int64(amount), p.money.Value)
	p.money.Value = min(p.money.Value-n, charging.MaxValue) // on account what is given back may be more than is owed
	rest := amount - money.Amount(n)
	t.owe(r.Line, p, rest)
	r.Cost, r.CostText, r.Payable = amount, amount.String(), amount.String()
	if n != 0 {
		r.Payments = append(r.Payments, payment(tariff.MoneyBalance, tariff.Money, n))
	}
	if rest > 0 {
		r.Overrun = rest.String()
	}
	p.tellLeft(r)
}

func (t *Trial) row(e *Event, c *contracted, kind, component string, at int64) Rated {
	v := c.p.v
	zero := money.Amount(0).String()
	return Rated{Line: e.Line, Event: kind, Subscription: e.Subscription, Offering: v.ID, Version: v.Version, Usage: component, Unit: tariff.Money,
		Start: time.Unix(at, 0).In(v.zone).Format(time.RFC3339), Currency: string(v.Currency), CostText: zero, Payable: zero, Pieces: []Piece{}, Payments: []Payment{}}
}

func (r *Rated) explain(lang why.Language, kind string, s *why.Charge) {
	if lang == "" {
		return
	}
	r.Pieces = append(r.Pieces, Piece{Rule: fmt.Sprintf("%s@%d/%s", r.Offering, r.Version, r.Usage), Kind: kind, Price: r.Price, Amount: r.CostText, Why: why.ChargeSentence(lang, s)})
}

// bonus credits a top-up, and gives what promotions of the event's kind give for it.
func (t *Trial) bonus(e *Event, c *contracted, at int64, lang why.Language, out *[]Rated) {
	amount := money.Amount(0)
	if e.Event == eventTopUp || e.Quantity != "" {
		n, err := sheet.ParseQuantity(e.Quantity, tariff.Money)
		if err != nil || n <= 0 || n > int64(tariff.MaxPrice) {
			t.faults.add(e.Line, "quantity", e.Quantity, "is not a positive amount", "write what was paid, e.g. 20.00")
			return
		}
		amount = money.Amount(n)
	}
	r := t.row(e, c, e.Event, "", at)
	r.Quantity = amount.String()
	if e.Event == eventTopUp {
		c.p.money.Value = min(c.p.money.Value+int64(amount), charging.MaxValue) // a receivable is settled outside, as by a deposit
		c.p.money.Given = c.p.money.Value
		c.p.rearmAbove()
	}
	list, err := c.p.v.contract().Bonuses(c.state, &c.facts, tariff.PromotionKind(e.Event), at, amount)
	if err != nil {
		t.faults.add(e.Line, "quantity", e.Quantity, err.Error(), "correct the event or the tariff")
		return
	}
	if !t.givesMoney(e, c.p.v, list) {
		return
	}
	for _, b := range list {
		c.p.give(b.Gives, int64(b.Amount), at)
		c.p.keep()
		r.Promotions = append(r.Promotions, Off{Promotion: b.Promotion, Name: b.Name, Amount: b.Amount.String(), Gives: b.Gives})
		r.explain(lang, "bonus", &why.Charge{Kind: why.Bonus, Component: b.Name, Currency: c.p.v.Currency, Amount: b.Amount})
	}
	*out = append(*out, r)
}

// givesMoney refuses bonuses that go to an allowance of anything but money, as the edges
// do: their tiers are money.
func (t *Trial) givesMoney(e *Event, v *version, list []contract.Bonus) bool {
	for _, b := range list {
		for i := range v.Allowances {
			if a := &v.Allowances[i]; a.Name == b.Gives && a.Unit != tariff.Money {
				t.faults.add(e.Line, "event", e.Event, fmt.Sprintf("brings promotion %s, which gives money to allowance %s of %s", b.Promotion, a.Name, a.Unit), "make the promotion credit a money allowance or the account's money")
				return false
			}
		}
	}
	return true
}

// bring gives the allowances that are sold by events of a component.
func (p *person) bring(component int, at, events int64) {
	for i := range p.v.Allowances {
		if a := &p.v.Allowances[i]; a.SoldBy == p.v.Usage[component].Name && events > 0 {
			p.give(a.Name, a.Amount*min(events, charging.MaxValue/max(a.Amount, 1)), at)
			p.keep()
		}
	}
}

// give adds to a balance; an allowance's validity begins anew.
func (p *person) give(balance string, n, at int64) {
	b := p.money
	if balance != tariff.MoneyBalance {
		b = p.wallet.Bucket(balance)
		for i := range p.renewals {
			if a := p.renewals[i].allowance; a.Name == balance && a.ValidFor != nil {
				if b.Expires != 0 && b.Expires <= at {
					b.Value = 0
				}
				b.Expires = p.v.after(at, *a.ValidFor)
				p.renewals[i].ends = b.Expires
				if q := p.renewals[i].pool; q != nil {
					q.ends = b.Expires
				}
			}
		}
	}
	b.Value = min(b.Value+n, charging.MaxValue)
	b.Given = max(b.Given, b.Value)
}
