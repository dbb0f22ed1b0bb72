package branches

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/pure/money"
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

// replay reads the package for a period, and calls fn for each batch of its accounts. Months before the package's first
// charge are left out: it has no history of them.
func (w *worker) replay(
	ctx context.Context, in *ParallelRequest, offerings map[string]*tariff.Offering,
	fn func(*parallel.Replay, []parallel.Account) error,
) (_ *parallel.Replay, skipped int, _ error) {
	from, until, err := period(w.pack, in)
	if err != nil {
		return nil, 0, err
	}
	plans, err := w.readPlans(ctx)
	if err != nil {
		return nil, 0, err
	}
	termsOf, err := w.readTerms(ctx, plans, offerings)
	if err != nil {
		return nil, 0, err
	}
	past, err := w.readPastAccounts(ctx, from)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = past.file.Close() }() // it has no name
	if year, month, _ := past.first.In(w.pack.Location()).Date(); past.first.Before(until) {
		from = later(from, time.Date(year, month, 1, 0, 0, 0, 0, w.pack.Location()))
	}
	r := parallel.New(&w.pack.Branch, plans.byID, from, until, termsOf)
	w.total.Store(int64(past.count))
	return r, past.skipped, past.batches(ctx, func(accounts []parallel.Account) error {
		defer w.done.Add(int64(len(accounts)))
		return fn(r, accounts)
	})
}

// readTerms returns what finds a subscription's terms at an instant.
func (w *worker) readTerms(
	ctx context.Context, plans *oldPlans, offerings map[string]*tariff.Offering,
) (func(*pack.Subscription, time.Time) *parallel.Terms, error) {
	tax, err := store.Read(ctx, w.DB, "branches.taxes", func(ctx context.Context, tx store.Tx) (*taxes, error) {
		return w.readTaxes(ctx, tx, w.branch.Region)
	})
	return func(sub *pack.Subscription, at time.Time) *parallel.Terms {
		p := plans.of(sub)
		if p == nil {
			return nil
		}
		t := &parallel.Terms{Key: p.Key, Plan: p.terms, Offering: tax.asCharged(offerings[p.Key], *sub, &p.terms, at)}
		t.Plan.Price = sub.OldPrice(p.terms, at, w.pack.Branch.Currency)
		return t
	}, err
}

// fitWays gives each plan the way of charging that fits the last twelve months best.
func (w *worker) fitWays(ctx context.Context, plans []*Plan) error {
	if _, _, err := period(w.pack, &ParallelRequest{}); err != nil || w.pack.Branch.NoMoney {
		return nil //nolint:nilerr // the package has no whole month of history
	}
	r, _, err := w.replay(ctx, &ParallelRequest{}, nil, func(r *parallel.Replay, accounts []parallel.Account) error {
		r.Fit(accounts)
		return nil
	})
	if err != nil {
		return err
	}
	fits := map[string]string{}
	for _, better := range r.Proposals() {
		fits[better.Plan] = better.Way.String()
	}
	for _, p := range plans {
		// A plan without a past, such as one that is only ordered, follows a like one.
		like := slices.IndexFunc(plans, func(other *Plan) bool {
			alike := other.Way == p.Way && other.Period == p.Period && other.terms.AddOn == p.terms.AddOn
			return r.Replayed(other.Key) && (other == p || alike && !r.Replayed(p.Key))
		})
		if like >= 0 {
			p.Fits = fits[plans[like].Key]
		}
	}
	return nil
}

// parallel replays the package's period under the mapped offerings. It stores nothing but its lines.
func (w *worker) parallel(ctx context.Context) error {
	var offerings map[string]*tariff.Offering
	if err := w.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		offerings, err = w.offerings(ctx, tx, w.branch.ID)
		return err
	}); err != nil {
		return err
	}
	sum := replaySum{classes: map[string]classSum{}, causes: map[string]int64{}}
	compare := func(r *parallel.Replay, accounts []parallel.Account) error {
		lines := r.Compare(accounts)
		for i := range lines {
			if err := sum.add(&lines[i]); err != nil {
				return conflict("the charges are too large to add up", "correct the amounts in the package")
			}
		}
		return w.emit(ctx, db.Column(lines, w.replayedLine)...)
	}
	r, skipped, err := w.replay(ctx, w.run.Request.Parallel, offerings, compare)
	if err != nil {
		return err
	}
	sum.report(&w.run.Result, r)
	if skipped > 0 {
		note := fmt.Sprint("some rows are malformed or have no account, and were not compared: ", skipped)
		w.run.Result.Notes = []string{note}
	}
	return w.commit(ctx, w.judge)
}

func (w *worker) replayedLine(l parallel.Line) line {
	amounts := func(p parallel.Pair) DayAmounts {
		return DayAmounts{time.Unix(p.At, 0).In(w.pack.Location()).Format(time.DateOnly), p.Old.String(), p.New.String()}
	}
	a := AccountLine{
		Source: l.Account, Number: l.Number, Customer: l.Customer, Class: l.Class, Note: l.Note,
		Old: l.Old.String(), New: l.New.String(),
		Replayed: Replayed{Cause: l.Cause, Months: len(l.Months), CutOff: l.CutOff, Served: l.Served},
	}
	if l.Cause != "" {
		a.Key, a.Gap = replayKey+digest(l.Account, l.Cause), l.Gap.String()
		a.ByMonth, a.Balances = db.Column(l.Months, amounts), db.Column(l.Balances, amounts)
	}
	return a.line()
}

// replaySum adds up the lines of a parallel run.
type replaySum struct {
	classes map[string]classSum
	causes  map[string]int64
	all     money.Amount // bounds every sum that is made of the run's amounts
	months  int64
}

type classSum struct {
	accounts int64
	old, new money.Amount
}

func (s *replaySum) add(l *parallel.Line) (err error) {
	c := s.classes[l.Class]
	s.classes[l.Class] = classSum{c.accounts + 1, c.old + l.Old, c.new + l.New}
	s.causes[l.Cause]++
	s.months += int64(len(l.Months))
	s.all, err = money.Add(s.all, max(l.Old, -l.Old, l.New, -l.New, l.Gap))
	return err
}

func (s *replaySum) report(result *Result, r *parallel.Replay) {
	for _, class := range []string{parallel.Equal, parallel.Rounding, parallel.Explained, parallel.Unexplained} {
		c := s.classes[class]
		result.count(class, int(c.accounts))
		result.Totals = append(result.Totals,
			Total{Name: class, Old: c.accounts, New: c.accounts, OldAmount: c.old.String(), NewAmount: c.new.String()})
	}
	found := &Replay{From: r.From().Format(time.DateOnly), Months: s.months}
	for _, c := range parallel.Causes() {
		if n := s.causes[c.Name]; n > 0 {
			group := ReplayCause{Cause: c.Name, Title: c.Title, Fix: c.Fix, Explained: c.Explained, Accounts: n}
			found.Causes = append(found.Causes, group)
		}
	}
	for _, p := range r.Proposals() {
		if p.Mapped {
			found.Ways = append(found.Ways, WayProposal{p.Plan, p.Name, p.Present.String(), p.Way.String(), p.Accounts})
		}
	}
	result.Replay = found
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
		fee.SetListPrice(t.gross(o, discounted(sub, fee.ListPrice(), at, o.Currency)))
		sub.DiscountAmount = 0 // it comes off one fee
	}
	own.Usage = t.grossUsage(o)
	own.ID = "own-" + digest(o.ID, own.Recurring)
	return &own
}
