package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/settings"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	channel = "simulation"
	// accountsPerBatch bounds one transaction.
	accountsPerBatch = 1000
	// lowShare says when a balance is low: below a top-up divided by it.
	lowShare = 4
)

// payday is the payments of one day.
type payday struct {
	*Service
	set       *Simulation
	today     day
	topUp     money.Amount
	offerings map[string]*tariff.Offering
}

// runPayments makes the payments of the day that begins.
func (s *Service) runPayments(ctx context.Context, set *Simulation, today day) error {
	people, err := s.population(ctx)
	if err != nil {
		return err
	}
	p := payday{Service: s, set: set, today: today, offerings: people.offerings}
	if p.topUp, err = money.Parse(set.TopUp); err != nil {
		return err
	}
	done, err := store.Read(ctx, s.env.DB, "simulation.paid", func(ctx context.Context, tx store.Tx) (progress, error) {
		return settings.Load(ctx, tx, sandbox.StateRow(progressRow), progress{})
	})
	if err != nil {
		return err
	}
	payers := slices.DeleteFunc(slices.Clone(people.accounts), func(a *account) bool {
		return set.habit(a) == never || done.Day == today && a.key <= done.Key
	})
	for batch := range slices.Chunk(payers, accountsPerBatch) {
		due, err := store.Read(ctx, s.env.DB, "simulation.plan", func(ctx context.Context, tx store.Tx) ([]intake.Payment, error) {
			return p.plan(ctx, tx, batch)
		})
		if err == nil && len(due) > 0 {
			err = s.receive(ctx, due, progress{today, batch[len(batch)-1].key})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// progress is the last account that has made its payments of a day. Asked again, it might find another reason to pay.
type progress struct {
	Day day    `json:"day"`
	Key string `json:"key"`
}

// receive books payments. One that the intake refuses is left out, so that it does not stop the clock.
func (s *Service) receive(ctx context.Context, list []intake.Payment, done progress) error {
	err := s.env.DB.Do(ctx, "simulation.pay", func(ctx context.Context, tx store.Tx) error {
		if _, err := s.intake.ReceiveTx(ctx, tx, list...); err != nil {
			return err
		}
		return settings.Save(ctx, tx, sandbox.StateRow(progressRow), done)
	})
	if !refused(err) {
		return err
	}
	for i := range list {
		if _, err := s.intake.Receive(ctx, list[i]); refused(err) {
			s.env.Log.Warn("a simulated payment was refused", "account", list[i].Account, "error", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func refused(err error) bool {
	return fault.Is(err, fault.Invalid) || fault.Is(err, fault.Conflict) || fault.Is(err, fault.NotFound)
}

// plan returns what some accounts pay today. An account pays its invoices first, and tops up on another day.
func (p *payday) plan(ctx context.Context, tx store.Tx, batch []*account) (out []intake.Payment, _ error) {
	debts, err := invoices.Debts(ctx, tx, db.Column(batch, func(a *account) string { return a.id }))
	if err != nil {
		return nil, err
	}
	owed := map[string][]invoices.Debt{}
	for i := range debts {
		owed[debts[i].Account] = append(owed[debts[i].Account], debts[i])
	}
	var others []*account
	for _, a := range batch {
		due := p.invoicesDue(a, owed[a.id])
		if out = append(out, due...); len(due) == 0 {
			others = append(others, a)
		}
	}
	topUps, err := p.topUps(ctx, tx, others)
	return append(out, topUps...), err
}

// horizon is the last day whose payments an account makes today. The clock may not stop on the next days, so those who
// pay on time pay early.
func (p *payday) horizon(a *account) day {
	if p.set.habit(a) == late {
		return p.today
	}
	return p.today + p.stride() - 1
}

// invoicesDue returns one payment for each due date whose day to pay has come.
func (p *payday) invoicesDue(a *account, debts []invoices.Debt) (out []intake.Payment) {
	sums := map[day]money.Amount{}
	for i := range debts {
		if due := dateOf(debts[i].Due); p.set.payDay(a, due) <= p.horizon(a) {
			sums[due] += debts[i].Open
		}
	}
	for _, due := range slices.Sorted(maps.Keys(sums)) {
		out = append(out, p.payment(a, "invoice", due, sums[due], debts[0].Currency))
	}
	return out
}

// payment has an id that names its reason, so an account never pays twice for one.
func (p *payday) payment(a *account, reason string, d day, amount money.Amount, currency money.Currency) intake.Payment {
	methods := []string{"bank", "bank", "card"}
	return intake.Payment{
		Channel: channel, ID: fmt.Sprintf("%s/%s/%s/%s", tag(a.key), reason, d, amount), Account: a.id, Amount: amount, Currency: currency,
		Method: methods[p.set.draw("method", a.key, 0)%int64(len(methods))], Reference: fmt.Sprintf("Simulated: %s %s", reason, d),
	}
}

// need is what a prepaid account wants money for today.
type need struct {
	*account
	fees   money.Amount // at list prices
	due    day          // of the last of them
	unpaid bool
	usage  bool // it pays by usage, and has just been online
}

func (p *payday) topUps(ctx context.Context, tx store.Tx, batch []*account) (out []intake.Payment, _ error) {
	var charged []string
	for _, a := range batch {
		for i := range a.live {
			if p.offerings[a.live[i].Offering].Charged() {
				charged = append(charged, a.live[i].ID)
			}
		}
	}
	statuses, err := projection.Statuses(ctx, tx, charged)
	if err != nil {
		return nil, err
	}
	needs := slices.DeleteFunc(db.Column(batch, func(a *account) need { return p.needOf(a, statuses) }),
		func(n need) bool { return n.fees == 0 && !n.usage })
	if len(needs) == 0 {
		return nil, nil
	}
	balances, err := p.env.Core.Payments.BalancesTx(ctx, tx, db.Column(needs, func(n need) string { return n.id }))
	for _, n := range needs {
		if b, found := balances[n.id]; found && !b.Postpaid {
			out = append(out, p.topUpFor(n, &b)...)
		}
	}
	return out, err
}

func (p *payday) needOf(a *account, statuses map[string]projection.Status) need {
	n := need{account: a}
	for i := range a.live {
		sub := &a.live[i]
		o, status := p.offerings[sub.Offering], statuses[sub.ID]
		n.usage = n.usage || paysByUsage(o) && p.set.daysOnline(sub.Login, p.today-1, p.stride()) > 0
		at := status.PaidUntil
		if status.Unpaid {
			at = status.UnpaidSince
		}
		if at == nil || p.set.topUpDay(a, p.dayOf(*at)) > p.horizon(a) {
			continue
		}
		n.due, n.unpaid = max(n.due, p.dayOf(*at)), n.unpaid || status.Unpaid
		n.fees += listPrice(o, status.PaidUntil == nil)
	}
	return n
}

func (p *payday) topUpFor(n need, b *payments.Balance) []intake.Payment {
	lacking, low := n.fees-b.Balance, p.topUp/lowShare
	if p.set.habit(n.account) == late {
		low = b.Currency.MinorUnit()
	}
	switch {
	case n.fees > 0 && lacking > 0:
		return []intake.Payment{p.payment(n.account, "fee", n.due, wholeUnits(lacking), b.Currency)}
	case n.fees > 0 && n.unpaid: // it holds an older version, with a higher price
		return []intake.Payment{p.payment(n.account, "unpaid fee", n.due, wholeUnits(n.fees), b.Currency)}
	case n.usage && -lacking < low:
		return []intake.Payment{p.payment(n.account, "top-up", p.today, wholeUnits(p.topUp+max(lacking, 0)), b.Currency)}
	}
	return nil
}

func wholeUnits(a money.Amount) money.Amount {
	return (a + money.Micro - 1) / money.Micro * money.Micro
}

// listPrice is the most that an offering's fees come to at once.
func listPrice(o *tariff.Offering, first bool) (sum money.Amount) {
	for i := range o.Recurring {
		sum += o.Recurring[i].Price
	}
	for i := 0; first && i < len(o.OneTime); i++ {
		sum += o.OneTime[i].Price
	}
	return sum
}

func paysByUsage(o *tariff.Offering) bool { return len(o.Recurring) == 0 && o.Metered() }
