package runs

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Forecaster composes the invoices that charges would get, with the code of a billing run. It writes nothing.
type Forecaster struct {
	service *Service
	batch   batch
	cycle   cycle
	payer   account
}

// Forecaster reads the rules for invoicing offerings, which need not be published.
func (s *Service) Forecaster(ctx context.Context, tx store.Tx, plans ...*tariff.Offering) (f *Forecaster, err error) {
	f = &Forecaster{service: s, batch: batch{offerings: map[string]*offering{}}}
	for _, o := range plans {
		if f.batch.offerings[o.ID], err = newOffering(o); err != nil {
			return nil, err
		}
	}
	if f.cycle, err = s.cycleOf(&profile{}); err != nil {
		return nil, err
	}
	if f.batch.tax, err = s.loadTax(ctx, tx); err != nil {
		return nil, err
	}
	f.batch.sellers, err = entities.All(ctx, tx)
	return f, err
}

// For returns a forecaster with an account's billing cycle, legal entity and tax exemption.
func (f *Forecaster) For(ctx context.Context, tx store.Tx, id string) (*Forecaster, error) {
	payer, err := payerAhead(ctx, tx, id)
	if err != nil {
		return nil, err
	}
	out := *f
	out.payer = account{Home: payer.Home, profile: payer.profile}
	out.cycle, err = f.service.cycleOf(&payer.profile)
	return &out, err
}

// Net reports whether an offering's prices exclude tax.
func (f *Forecaster) Net(offering string) bool { return AddedTax{table: f.batch.tax}.Net(offering) }

// Ends returns the ends of the first n cycles of an account that is opened at start with the default billing profile.
func (f *Forecaster) Ends(start time.Time, n int) (ends []time.Time) {
	for range n {
		_, start = f.cycle.period(start)
		ends = append(ends, start)
	}
	return ends
}

// Invoices returns the invoice of a new account in a region at each of the ends, or nil where its total would be zero.
// The charges have one account and one currency.
func (f *Forecaster) Invoices(ctx context.Context, region string, ends []time.Time, charges []projection.Unbilled) ([]*invoices.Invoice, error) {
	out := make([]*invoices.Invoice, len(ends))
	if len(charges) == 0 {
		return out, nil
	}
	a, b := new(f.payer), f.batch
	a.ID, a.Currency, a.Home = charges[0].Account, charges[0].Currency, cmp.Or(a.Home, region)
	b.carries = map[string]money.Amount{}
	for i, end := range ends {
		var due, rest []projection.Unbilled
		for _, c := range charges {
			if c.Kind.Billable(c.FirstAt, end) {
				due = append(due, c)
			} else {
				rest = append(rest, c)
			}
		}
		b.charges = map[string][]projection.Unbilled{a.ID: due}
		v, err := f.service.compose(ctx, &b, &bill{account: a, cycle: f.cycle, until: end}, "")
		if err != nil {
			return nil, err
		}
		if v != nil {
			out[i], charges, a.BilledUntil = v, rest, end
			b.carries[a.ID] += v.Shares[0].Carry
		}
	}
	return out, nil
}

// payerAhead is loadPayer, with one statement for the accounts of a batch that pay for themselves.
func payerAhead(ctx context.Context, tx store.Tx, id string) (*account, error) {
	payer, found, err := readahead.Get(ctx, tx, "payers", readahead.Account, id, func(ids []string) (map[string]*account, error) {
		list, err := loadAccounts(ctx, tx, ids)
		payers := map[string]*account{}
		for _, a := range list {
			if a.billedBy == "" {
				payers[a.ID] = a
			}
		}
		return payers, err
	})
	if found || err != nil {
		return payer, err
	}
	return loadPayer(ctx, tx, id)
}
