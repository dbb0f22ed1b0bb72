package contract

import (
	"slices"

	"meridian/internal/pure/money"
)

// Position is a contract with everything else that decides what an order will charge. Its quotes follow the
// same steps as a region that executes the order, on a copy of the state.
type Position struct {
	Plan   *Plan
	State  *State
	Facts  func(*Plan) *Facts // for promotions, as if the subscription had that plan; may be nil
	Unpaid bool               // a charge fell due and could not be paid
	Barred bool
	Money  money.Amount // that can pay fees
	Debt   money.Amount // that the next payment settles first; it matters only to a plan that charges into debt
	Now    int64        // Unix seconds

	Sold string // the promotion that comes with the new plan of a Change

	Pauses []Pause // that are running or scheduled; a region sets Barred instead
	Events []Event // by time; only Walk follows them

	Earlier *EarlierStart // nil unless a backdated start is still to be charged
	Retry   money.Amount  // with which the region will try to restart an unpaid contract; only Walk reads it
}

// Quote is what an order will charge and refund. Regions send it to the centre as JSON.
type Quote struct {
	Closing []QuoteLine `json:"closing,omitempty"` // refunds and fees in arrears of the plan that ends
	Opening []QuoteLine `json:"opening,omitempty"` // due at once; service needs all of them paid
	Next    []QuoteLine `json:"next,omitempty"`    // the first charges after those

	// Later are the renewals after Next, for at least a year. A plan without promotions has none: it costs its list price.
	Later      []FeeRun  `json:"later,omitempty"`
	Promotions []Running `json:"promotions,omitempty"` // that reduce the fees of Opening or Next

	Money money.Amount `json:"money"`           // available before the order
	Left  money.Amount `json:"left"`            // available after it
	Short money.Amount `json:"short,omitempty"` // missing for Opening, which a prepaid account then is not charged
	Owed  money.Amount `json:"owed,omitempty"`  // the part of Closing that becomes a debt

	Carried money.Amount `json:"carried,omitempty"` // the value of unused days that counts towards the new plan's fees

	IntoDebt bool `json:"into_debt,omitempty"` // Opening is charged although money is Short; the service waits for that

	Refusal string `json:"refusal,omitempty"` // of RenewEarly
}

// QuoteLine is one charge or refund of a quote.
type QuoteLine struct {
	Kind      Kind         `json:"kind"`
	Component string       `json:"component"`
	From      int64        `json:"from"`
	To        int64        `json:"to"`
	Due       int64        `json:"due"`
	Amount    money.Amount `json:"amount"`
	Discount  money.Amount `json:"discount,omitempty"`
	Counted   money.Amount `json:"counted,omitempty"`  // paid by unused days; Amount is without it
	Offering  string       `json:"offering,omitempty"` // if it is not by the version in force
}

// maxQuoteLines bounds the charges that one step of a quote takes from a contract.
const maxQuoteLines = 64

// Resume quotes what starts the service: the first charges of a new contract, the charges that an unpaid one
// waits for, or those that lifting a bar brings. For a contract in good standing it has only Next.
func (x Position) Resume() (Quote, error) {
	q := Quote{Money: x.Money, Left: x.Money}
	x, earlier, err := x.CaughtUp()
	if err != nil {
		return q, err
	}
	x.Plan = x.inForce()
	err = x.open(&q, x.Plan, x.begun(), earlier, x.Unpaid || x.stopped())
	return q, err
}

// Change quotes a change to another plan. A barred contract pays for the new plan when the bar is lifted.
func (x Position) Change(to *Plan) (Quote, error) {
	x, earlier, err := x.CaughtUp()
	if err != nil {
		return Quote{}, err
	}
	x.Plan = x.inForce()
	q, s := Quote{Money: x.Money, Left: x.Money}, x.begun()
	q.close(earlier)
	if to.ID != x.Plan.ID {
		closing, err := Change(x.Plan, to, s, x.facts(x.Plan), x.Now)
		if err != nil {
			return q, err
		}
		q.close(closing)
		q.Carried, s.Promotion = s.Carry, x.Sold
	} else if !to.Before.Unversioned && to.Version == x.Plan.Version {
		to = x.Plan
	} else if !to.Before.Unversioned {
		to = to.Follow(x.Plan, x.Now)
	}
	if x.stopped() {
		return q, nil
	}
	to.Sync(s, x.Now)
	paused, err := to.RefundPaused(s, x.facts(to), x.Now, true) // a pause may end just then
	if err != nil {
		return q, err
	}
	q.close(paused)
	return q, x.open(&q, to, s, nil, x.Unpaid || s.Paused != 0)
}

// Cancel quotes a termination.
func (x Position) Cancel() (Quote, error) {
	q := Quote{Money: x.Money, Left: x.Money}
	x, earlier, err := x.CaughtUp()
	if err != nil {
		return q, err
	}
	q.close(earlier)
	x.Plan = x.inForce()
	closing, err := x.Plan.Cancel(x.State.Clone(), x.facts(x.Plan), x.Now)
	q.close(closing)
	if len(earlier) > 0 { // the refunds of its fees pay their debt
		repaid := min(q.Left, q.Owed)
		q.Left, q.Owed = q.Left-repaid, q.Owed-repaid
	}
	return q, err
}

func (x Position) facts(p *Plan) *Facts {
	if x.Facts == nil {
		return nil
	}
	return x.Facts(p)
}

// begun returns a copy of the state, activated and with the plan's components.
func (x Position) begun() *State {
	s := x.State.Clone()
	if s.Activated == 0 {
		x.Plan.Activate(s, x.Now)
		if x.Barred {
			s.Pause(x.Now)
		}
	}
	x.Plan.Sync(s, x.Now)
	return s
}

// open adds the charges of an earlier start, those that are due now, and those that follow them.
func (x Position) open(q *Quote, p *Plan, s *State, earlier []Charge, paused bool) error {
	f := x.factsAfter(p, earlier)
	opening, err := p.takeDue(s, f, x.Now)
	if err != nil {
		return err
	}
	opening = slices.Concat(earlier, opening)
	if paused {
		p.Resume(s, x.Now)
		more, err := p.takeDue(s, f, x.Now)
		if err != nil {
			return err
		}
		opening = append(opening, more...)
	}
	q.Opening = linesOf(opening)
	switch price := Total(q.Opening); {
	case p.StopsAt(q.Left - x.Debt - price):
		q.Short, q.IntoDebt = price+x.Debt-q.Left, p.Pays(q.Left-x.Debt, price)
		q.Left = max(q.Left-price, 0)
	case price > q.Left:
		q.Short = price - q.Left
	default:
		q.Left -= price
	}
	return p.forecast(q, s, f, opening, x.Now)
}

func (p *Plan) takeDue(s *State, f *Facts, now int64) (charges []Charge, err error) {
	for range maxQuoteLines {
		c, due, err := p.Next(s, f, now)
		if err != nil || !due {
			return charges, err
		}
		p.Take(s, &c)
		f.Take(&c)
		charges = append(charges, c)
	}
	return charges, nil
}

func linesOf(charges []Charge) (lines []QuoteLine) {
	for i := range charges {
		lines = append(lines, lineOf(&charges[i]))
	}
	return lines
}

func (q *Quote) close(charges []Charge) {
	for i := range charges {
		c := &charges[i]
		if c.Kind == Carried || c.MarksPause() {
			continue
		}
		q.Closing = append(q.Closing, lineOf(c))
		if c.Kind == Credit {
			q.Left += c.Amount
			continue
		}
		paid := min(q.Left, c.Amount)
		q.Left, q.Owed = q.Left-paid, q.Owed+c.Amount-paid
	}
}

func lineOf(c *Charge) QuoteLine {
	l := QuoteLine{Kind: c.Kind, Component: c.Component, From: c.From, To: c.To, Due: c.Due, Amount: c.Amount}
	if l.Offering = c.Offering; c.Kind != Credit {
		l.Discount, l.Counted = c.Price-c.Amount-c.Counted, c.Counted
	}
	return l
}

// Total is the charges of a list less its refunds. The catalog bounds prices, so the sum cannot overflow.
func Total(lines []QuoteLine) (sum money.Amount) {
	for _, l := range lines {
		if l.Kind == Credit {
			sum -= l.Amount
		} else {
			sum += l.Amount
		}
	}
	return sum
}

// Renewed returns the position after its region has looked at the charges that are due: they are paid, or the
// contract is unpaid. The centre needs it, because its copy of the contract may lag.
func (x Position) Renewed() (Position, error) {
	x.Plan = x.inForce()
	if x.State = x.begun(); x.stopped() {
		return x, nil
	}
	started, earlier, err := x.CaughtUp()
	if err != nil {
		return x, err
	}
	if started.Money -= Total(linesOf(earlier)); started.Money < 0 && x.Earlier != nil && x.Plan.IntoDebt == "" {
		x.State.Pause(x.Now)
		x.Unpaid = true
		return x, nil
	}
	x = started
	paid := x.State.Clone()
	due, err := x.Plan.takeDue(paid, x.facts(x.Plan), x.Now)
	price, balance := Total(linesOf(due)), x.Money
	if x.Plan.IntoDebt != "" {
		balance -= x.Debt
	}
	if len(due) > 0 && !x.Plan.Pays(balance, price) {
		x.Plan.Lapse(x.State, due[0].Due)
		x.Unpaid = true
		return x, err
	}
	x.State, x.Money, x.Debt = paid, max(x.Money-price, 0), x.Debt+max(price-x.Money, 0)
	return x, err
}
