package runs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// lostFee is the part of an invoice line that pays for time in which its service was down.
type lostFee struct {
	period *timeline.Period // that has the time
	payer  *timeline.Period // that has the line; it is an earlier one if its value was carried over
	line   timeline.PeriodLine
	lost   uptime.Spans
	worth  money.Amount // of that time; it is at the ledger's prices until addTax
	left   money.Amount // all that the line pays of the period

	document       *invoices.Invoice // nil without an invoice
	setOff, credit money.Amount      // what SLA credits have given already, and what remains
	capped         bool              // less is left of its line than the time is worth
}

// lostFees lists a service's fees for some time, with tax.
func (s *Service) lostFees(ctx context.Context, tx store.Tx, subscription string, lost uptime.Spans) (fees []*lostFee, _ error) {
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return nil, err
	}
	periods, err := s.runningPeriods(ctx, tx, &sub)
	if err != nil {
		return nil, err
	}
	for _, p := range periods {
		fees = append(fees, lostFeesOf(p, lost)...)
	}
	if err := s.addTax(ctx, tx, sub.Account, fees); err != nil {
		return nil, err
	}
	return fees, s.priceInherited(ctx, tx, subscription, fees)
}

// priceInherited gives inherited time the worth that the previous holder has paid for it. Time for which that holder has
// no fee keeps the list price.
func (s *Service) priceInherited(ctx context.Context, tx store.Tx, subscription string, fees []*lostFee) error {
	fees = slices.DeleteFunc(slices.Clone(fees), func(f *lostFee) bool { return f.period.Origin != timeline.Inherited })
	if len(fees) == 0 {
		return nil
	}
	previous, err := timeline.HandedOverFrom(ctx, tx, subscription)
	if previous == "" {
		return err
	}
	paid, err := s.lostFees(ctx, tx, previous, lostTimeOf(fees))
	if err != nil {
		return err
	}
	var worth money.Amount
	for _, f := range paid {
		worth += f.worth
	}
	listed := make([]money.Amount, len(fees))
	for i, f := range fees {
		unpaid := f.lost.Without(lostTimeOf(paid)...).Seconds()
		listed[i] = timeline.Apportion(f.worth, []money.Amount{money.Amount(f.lost.Seconds() - unpaid), money.Amount(unpaid)})[0]
	}
	for i, part := range timeline.Apportion(worth, listed) {
		f := fees[i]
		f.worth += part - listed[i]
		f.left = max(f.left, f.worth)
	}
	return nil
}

func lostTimeOf(fees []*lostFee) (lost uptime.Spans) {
	for _, f := range fees {
		lost = uptime.Union(slices.Concat(lost, f.lost)...)
	}
	return lost
}

// runningPeriods returns a service's periods, with those in arrears that have begun and are not charged yet.
func (s *Service) runningPeriods(ctx context.Context, tx store.Tx, sub *accounts.Subscription) ([]*timeline.Period, error) {
	if sub.Terminated {
		return s.periodsOf(ctx, tx, sub.ID)
	}
	x, err := care.Position(ctx, tx, s.env, sub)
	if err != nil {
		return nil, fmt.Errorf("read the contract of service %s: %w", sub.ID, err)
	}
	return timeline.PastAndAccrued(ctx, tx, s.env, sub.ID, &x)
}

func (s *Service) periodsOf(ctx context.Context, tx store.Tx, subscription string) ([]*timeline.Period, error) {
	all, err := timeline.Past(ctx, tx, s.env, []string{subscription})
	return all[subscription], err
}

// lostFeesOf divides the worth of a period's lost time among the lines that have paid for it.
func lostFeesOf(p *timeline.Period, lost uptime.Spans) (fees []*lostFee) {
	lost = p.Covered(lost)
	first, _ := p.Dates(lost.Hull())
	for _, payer := range p.Payers() {
		for _, part := range payer.Period.Plan.Split(payer.Period.Component, 0, payer.Amount) {
			line := lineOn(payer.Period, part.Name, first)
			fees = append(fees, &lostFee{period: p, payer: payer.Period, line: line, lost: lost, left: part.Amount})
		}
	}
	weights := db.Column(fees, func(f *lostFee) money.Amount { return f.left })
	for i, worth := range timeline.Apportion(p.Worth(lost), weights) {
		fees[i].worth = worth
	}
	return slices.DeleteFunc(fees, func(f *lostFee) bool { return f.worth == 0 })
}

// lineOn returns the line that has a part of a period on a day. A change of the tax rate divides a fee in arrears.
func lineOn(p *timeline.Period, part string, day time.Time) (found timeline.PeriodLine) {
	if p.Origin != timeline.Charged {
		return timeline.PeriodLine{Part: part, Invoice: timeline.PaidElsewhere}
	}
	for _, l := range p.Lines {
		if l.Part == part && (found.Part == "" || !l.First.After(day)) {
			found = l
		}
	}
	return cmp.Or(found, timeline.PeriodLine{Part: part})
}

// addTax loads the fees' invoices, and adds the tax to net prices.
func (s *Service) addTax(ctx context.Context, tx store.Tx, account string, fees []*lostFee) (err error) {
	documents := map[string]*invoices.Invoice{"": nil, timeline.PaidElsewhere: nil}
	for _, f := range fees {
		id := f.line.Invoice
		if _, loaded := documents[id]; !loaded {
			if documents[id], err = s.invoices.Load(ctx, tx, id); err != nil {
				return err
			}
		}
		var rate tariff.Percent
		if f.document = documents[id]; f.document == nil {
			if rate, err = s.rateToAdd(ctx, tx, account, f.payer, f.line.Part); err != nil {
				return err
			}
		} else if f.line.NetPrice {
			rate = f.document.Lines[f.line.N-1].TaxRate
		}
		f.worth += money.Amount(rate.Of(int64(f.worth)))
		f.left += money.Amount(rate.Of(int64(f.left)))
	}
	return nil
}

// rateToAdd returns the tax that an invoice would add to a part of a period. It is 0 if the price includes tax.
func (s *Service) rateToAdd(
	ctx context.Context, tx store.Tx, account string, p *timeline.Period, part string,
) (tariff.Percent, error) {
	tax, err := s.loadTax(ctx, tx)
	if err != nil {
		return 0, err
	}
	if !slices.Contains(tax.Net, p.Plan.ID) {
		return 0, nil
	}
	payer, err := loadPayer(ctx, tx, account)
	if err != nil {
		return 0, err
	}
	if _, err := s.blank(ctx, tx, payer); err != nil { // it finds the seller
		return 0, err
	}
	l := invoices.Line{Offering: p.Plan.ID}
	l.TaxCode, _ = p.Plan.Earning(part)
	err = tax.apply(&l, payer, p.Date(p.From))
	return l.TaxRate, err
}
