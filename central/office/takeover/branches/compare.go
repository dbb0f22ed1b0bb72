package branches

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

func period(p *pack.Package, in *ParallelRequest) (from, until time.Time, err error) {
	if from, until, err = parallel.Period(p.Branch, p.Location(), in.From, in.To); err != nil && len(fault.List(err)) == 0 {
		err = fault.Bad("from", in.From, err.Error(), "choose days that the package's history covers")
	}
	return from, until, err
}

func (s *service) startParallel(ctx context.Context, c *call, in ParallelRequest) (Run, error) {
	if err := c.branch.ready(KindParallel); err != nil {
		return Run{}, err
	}
	p, err := s.open(ctx, c.tx, in.Branch, c.branch.Package)
	if err != nil {
		return Run{}, err
	}
	from, until, err := period(p, &in)
	if err != nil {
		return Run{}, err
	}
	in.From, in.To = from.In(p.Location()).Format(time.DateOnly), until.Add(-time.Second).In(p.Location()).Format(time.DateOnly)
	return s.start(ctx, c, KindParallel, Request{Parallel: &in, Thresholds: &c.branch.Settings})
}

// parallel rates the package's period by the mapped offerings. It stores nothing but its lines.
func (w *worker) parallel(ctx context.Context) error {
	from, until, err := period(w.pack, w.run.Request.Parallel)
	if err != nil {
		return err
	}
	plans, err := readPlans(ctx, w.pack)
	if err != nil {
		return err
	}
	offerings, err := store.Read(ctx, w.DB, "branches.offerings", func(ctx context.Context, tx store.Tx) (map[string]*tariff.Offering, error) {
		return w.offerings(ctx, tx, w.branch.ID)
	})
	if err != nil {
		return err
	}
	tax, err := store.Read(ctx, w.DB, "branches.taxes", func(ctx context.Context, tx store.Tx) (*taxes, error) {
		return w.readTaxes(ctx, tx, w.branch.Region)
	})
	if err != nil {
		return err
	}
	sum, err := parallel.Run(ctx, w.pack, from, until, func(sub pack.Subscription) *tariff.Offering {
		if p := plans.of(&sub); p != nil {
			return tax.asCharged(offerings[p.Key], sub, &p.terms, from)
		}
		return nil
	}, func(l parallel.Line) error {
		a := AccountLine{Source: l.Account, Number: l.Number, Customer: l.Customer, Class: l.Class, Old: l.Old.String(), New: l.New.String(), Note: l.Note}
		if err := w.emit(ctx, a.line()); err != nil {
			return storageError{err}
		}
		return nil
	})
	if err != nil {
		return unreadable(err)
	}
	result, limits := &w.run.Result, w.run.Request.Thresholds
	for _, t := range sum.Classes {
		result.count(t.Class, int(t.Accounts))
		result.Totals = append(result.Totals, Total{Name: t.Class, Old: t.Accounts, New: t.Accounts, OldAmount: t.Old.String(), NewAmount: t.New.String()})
	}
	reasons, err := sum.NoGo(limits.MaxUnexplainedAccounts, limits.MaxUnexplainedMoney)
	result.Passed, result.Notes = len(reasons) == 0, append(reasons, sum.Notes...)
	return err
}

// asCharged returns an offering with the prices that one subscriber pays for it from an instant: less their discount,
// and with tax. Its id differs for each set of fees.
func (t *taxes) asCharged(o *tariff.Offering, sub pack.Subscription, old *pack.Plan, at time.Time) *tariff.Offering {
	if o == nil || !t.net(o) && sub.DiscountPercent == "" && sub.DiscountAmount == 0 {
		return o
	}
	own := *o
	own.Recurring = slices.Clone(o.Recurring)
	t.convertDiscount(&sub, old, o)
	for i := range own.Recurring {
		fee := &own.Recurring[i]
		fee.Price = t.gross(o, discounted(sub, fee.Price, at, o.Currency))
		sub.DiscountAmount = 0 // it comes off one fee
	}
	own.Usage = t.grossUsage(o)
	own.ID = "own-" + digest(o.ID, own.Recurring)
	return &own
}
