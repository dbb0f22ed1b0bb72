package timeline

import (
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Bill is all that a service is charged and refunded at one instant.
type Bill struct {
	At    int64
	Total money.Amount // charges less refunds
	Steps []contract.Step
}

// Walk returns the service's bills from now up to an instant, if each is paid on time.
func (l *Line) Walk(until int64) ([]Bill, error) {
	x, err := l.Position()
	if err != nil {
		return nil, err
	}
	_, steps, err := l.walk(x, until)
	return billsOf(steps), err
}

func billsOf(steps []contract.Step) (bills []Bill) {
	for i := range steps {
		if i == 0 || steps[i].At != steps[i-1].At {
			bills = append(bills, Bill{At: steps[i].At})
		}
		b := &bills[len(bills)-1]
		b.Total, b.Steps = b.Total+steps[i].Net(), append(b.Steps, steps[i])
	}
	return bills
}

// walk is Position.Walk, but refunds paused days at the price that credit notes have left of them.
func (l *Line) walk(x contract.Position, until int64) (contract.Position, []contract.Step, error) {
	x, steps, err := x.Walk(until)
	for i := range steps {
		steps[i].Amount -= creditedPart(l.credited, &steps[i].Charge)
	}
	return x, steps, err
}

// Horizon returns an instant by which everything scheduled has happened, and each fee has then renewed some times.
func (l *Line) Horizon(renewals int) int64 {
	const maxYears = 10
	last, months := max(l.now, l.present.State.PaidUntil(l.present.Plan)), int64(1)
	if l.present.State.Carry > 0 { // the unused days of an earlier plan pay the first fees
		last = max(last, l.now+yearSeconds)
	}
	orders, pauses := l.Ahead()
	for _, o := range orders {
		last = max(last, o.At)
	}
	for _, p := range pauses {
		last = max(last, p.From, p.Until)
	}
	for _, o := range l.Versions() {
		months = max(months, contract.LongestMonths(o))
	}
	last = min(last, time.Unix(l.now, 0).AddDate(maxYears, 0, 0).Unix())
	return time.Unix(last, 0).AddDate(0, renewals*int(months)+1, 0).Unix()
}

// NextFee returns the first bill after an instant that charges a new fee. Days that a pause has refunded and that
// are charged again do not count. The bill is zero if there is none.
func NextFee(bills []Bill, after int64) Bill {
	isNew := func(s contract.Step) bool { return s.Kind == contract.Fee && !s.Resumed && !s.Waived }
	for _, b := range bills {
		if b.At > after && b.Total >= 0 && slices.ContainsFunc(b.Steps, isNew) {
			return b
		}
	}
	return Bill{}
}

// At returns the contract at an instant, after the fees of that instant. For a past one it returns the present.
func (l *Line) At(at int64) (contract.Position, error) {
	x, err := l.Position()
	if err != nil {
		return x, err
	}
	x, _, err = x.Walk(at)
	return x, err
}

// MonthlyBill returns what the service's fees cost in an average month after their discounts, on the plan and the
// version that it has at an instant.
func (l *Line) MonthlyBill(at int64) (sum money.Amount, _ error) {
	x, err := l.At(at)
	if err != nil {
		return 0, err
	}
	fees, err := x.Monthly(x.Now)
	for i := range fees {
		sum += fees[i].Amount
	}
	return sum, err
}

// Estimate is what an order will charge.
type Estimate struct {
	contract.Quote
	From, To  *tariff.Offering // the versions before and after it
	FeesUntil money.Amount     // of an order for later: the charges less refunds before it

	InPaidDays bool // before the order, the service runs in a period that is paid in advance

	// Following is the first fee after the order, if something else that is scheduled may change it. It then replaces
	// the quote's Next.
	Following *Bill
}

// Estimate prices a plan change, a termination, an unbar or an early renewal. available is the account's money now. An
// order for later is priced as if there were enough.
func (l *Line) Estimate(o Order, available money.Amount) (e Estimate, _ error) {
	if o.Action != feed.ActionRenew {
		l = l.With(o)
	}
	x, err := l.Position()
	if err != nil {
		return e, err
	}
	if len(x.Events)+len(x.Pauses) > 1 && o.Action != feed.ActionTerminate && o.Action != feed.ActionRenew {
		bills, err := l.Walk(l.Horizon(1))
		if err != nil {
			return e, err
		}
		e.Following = new(NextFee(bills, max(o.At, l.now+1)))
	}
	x.Money, x.Sold = max(available-l.Unreported, 0), o.Promotion
	if o.At > l.now { // a renewal at that very instant would be refunded whole, so the estimate leaves it out
		var steps []contract.Step
		if x, steps, err = l.walk(x, o.At-1); err != nil {
			return e, err
		}
		x.Now, e.FeesUntil = o.At, totalOf(steps)
	}
	e.InPaidDays = x.InPaidDays(x.Now)
	e.From = x.Plan.At(x.Now).Offering
	e.To = e.From
	switch {
	case x.State.Ended != 0:
	case o.Action == feed.ActionTerminate:
		e.Quote, err = x.Cancel()
	case o.Action == feed.ActionRenew:
		e.Quote, err = x.RenewEarly()
	case o.Action == feed.ActionChange:
		var to *contract.Plan
		if to, err = l.sold(o.Offering, x.Now); err != nil {
			return e, err
		}
		e.To = to.Offering
		e.Quote, err = x.Change(to)
	default:
		e.Quote, err = x.Resume()
	}
	return e, err
}

// Compare returns the service's fees up to an instant, if it runs without a stop and nothing that is scheduled happens.
// They begin with the paid periods that run now. If to is not nil, the service changes to that plan at another instant.
func (l *Line) Compare(to *contract.Plan, at, until int64) ([]contract.Step, error) {
	var paid []contract.Step
	off := discountsByFee(l.entries)
	for _, p := range l.history.Periods {
		if o := l.Catalog.Version(p.Offering, p.Version); o != nil && p.Cut == 0 && p.Until > l.now {
			fee := contract.Charge{Kind: contract.Fee, Component: p.Component, From: p.From, To: p.Until}
			fee.Amount, fee.Counted, fee.Off = p.Paid-p.Counted, p.Counted, off[feeKey{p.Component, p.From}]
			paid = append(paid, contract.Step{Charge: fee, At: p.From, Plan: o})
		}
	}
	x := l.recovered
	if l.present.Unpaid {
		x = l.present
	}
	x.Facts = l.facts(nil)
	x, first, err := x.Running()
	if err != nil {
		return nil, err
	}
	if to != nil {
		x.Events = []contract.Event{{At: at, Kind: contract.Changes, To: to}}
	}
	_, later, err := x.Walk(until)
	return slices.Concat(paid, first, later), err
}
