package runs

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/platform/projection"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// errRebuilding is wrapped by the refusal to bill while the projections are rebuilt.
var errRebuilding = errors.New("the projections are being rebuilt")

func checkProjections(ctx context.Context, tx store.Tx) error {
	rebuilding, err := projection.Rebuilding(ctx, tx)
	if err != nil || !rebuilding {
		return err
	}
	return errors.Join(errRebuilding, fault.New(fault.Conflict, "", "", "usage data is being rebuilt, so charges are incomplete", "bill when that job is done"))
}

// order says how far to bill.
type order struct {
	until  time.Time
	cycles bool // only up to the end of each account's last cycle before until
	hold   bool // keep outliers as drafts
	run    string
}

// outcome is what becomes of one account.
type outcome int

const (
	skipped outcome = iota // not due, or on another account's invoice
	empty                  // nothing to bill
	issued
	held
	waiting // for a person to decide on an earlier draft
	failed
)

// bill is the plan for one account and its branches.
type bill struct {
	*account
	outcome     outcome
	cycle       cycle
	from, until time.Time
	invoice     *invoices.Invoice // if issued or held
	err         error             // if failed
}

// cutOffs never go back, because a rebuilt row no longer knows which of its charges were billed.
func (b *bill) cutOffs() []projection.CutOff {
	return db.Column(b.members(), func(a *account) projection.CutOff {
		cut := projection.CutOff{Account: a.ID, Until: later(b.until, a.BilledUntil)}
		if b.invoice != nil {
			cut.Invoice = b.invoice.ID
		}
		return cut
	})
}

// withFeeRates returns a bill's cut-offs. Each has the tax rate of its account's fees, if every fee has a line and all
// those lines have one rate.
func (b *batch) withFeeRates(x *bill) []projection.CutOff {
	type fee struct{ account, subscription, offering, component string }
	rates, mixed, listed := map[string]int64{}, map[string]bool{}, map[fee]bool{}
	for i := range x.invoice.Lines {
		if l := &x.invoice.Lines[i]; l.Kind == string(projection.Fee) {
			if rate, seen := rates[l.Account]; seen && rate != l.SignedRate() {
				mixed[l.Account] = true
			}
			rates[l.Account], listed[fee{l.Account, l.Subscription, l.Offering, l.Component}] = l.SignedRate(), true
		}
	}
	cuts := x.cutOffs()
	for i, cut := range cuts {
		unlisted := slices.ContainsFunc(b.charges[cut.Account], func(c projection.Unbilled) bool {
			return c.Kind == projection.Fee && !listed[fee{c.Account, c.Subscription, c.Offering, c.Component}]
		})
		if rate, has := rates[cut.Account]; has && !mixed[cut.Account] && !unlisted {
			cuts[i].FeeRate = &rate
		}
	}
	return cuts
}

// batch is the plan for some accounts, with what it was made from.
type batch struct {
	discountEnds map[[2]string]time.Time // by subscription and promotion

	idPrefix string // see adjacent

	bills []*bill
	notes []*invoices.Invoice // the credit notes for refunds that apply has issued

	cuts        []projection.CutOff // of the accounts that are due
	settings    Settings
	tax         *taxTable
	sellers     entities.Directory
	offerings   map[string]*offering
	charges     map[string][]projection.Unbilled
	adjustments map[string][]postpaid.Unbilled
	promotions  map[projection.Discounted][]string
	unusedDays  map[projection.Discounted]money.Amount
	carries     map[string]money.Amount
	refunds     map[projection.Charge]*invoices.Refund // by rowOf: those that go on the invoice
	noted       []projection.Charge                    // the refunds that get a credit note instead
}

// plan works out the invoices of accounts in a few queries, and writes nothing. A problem of one
// account becomes its outcome.
func (s *Service) plan(ctx context.Context, tx store.Tx, o order, accounts []*account) (*batch, error) {
	if err := checkProjections(ctx, tx); err != nil {
		return nil, err
	}
	b := &batch{bills: db.Column(accounts, func(a *account) *bill { return s.begin(o, a) })}
	var cuts []projection.CutOff
	for _, x := range b.bills {
		if x.outcome == empty {
			cuts = append(cuts, x.cutOffs()...)
		}
	}
	if b.cuts = cuts; len(cuts) == 0 {
		return b, nil
	}
	if err := s.load(ctx, tx, b, cuts); err != nil {
		return nil, err
	}
	for _, x := range b.bills {
		if x.outcome != empty {
			continue
		}
		switch x.invoice, x.err = s.compose(ctx, b, x, o.run); {
		case x.err != nil:
			x.outcome = failed
		case x.invoice == nil:
		case o.hold && b.settings.isOutlier(x):
			x.outcome = held
		default:
			x.outcome = issued
		}
	}
	return b, nil
}

// begin decides whether an account is due, and up to when. One that is due starts as empty.
func (s *Service) begin(o order, a *account) *bill {
	b := &bill{account: a, until: o.until}
	if b.cycle, b.err = s.cycleOf(&a.profile); b.err != nil {
		b.outcome = failed
		return b
	}
	if o.cycles {
		b.until = b.cycle.lastEnd(o.until)
	}
	switch {
	case a.Held != "":
		b.outcome = waiting
	case a.billedBy != "" || b.until.Before(a.BilledUntil) || o.cycles && b.until.Equal(a.BilledUntil):
	default:
		b.outcome = empty
	}
	return b
}

func (s *Service) load(ctx context.Context, tx store.Tx, b *batch, cuts []projection.CutOff) (err error) {
	if b.settings, err = loadSettings(ctx, tx); err != nil {
		return err
	}
	if b.tax, err = s.loadTax(ctx, tx); err != nil {
		return err
	}
	if b.sellers, err = entities.All(ctx, tx); err != nil {
		return err
	}
	if b.charges, err = projection.UnbilledCharges(ctx, tx, cuts); err != nil {
		return err
	}
	if b.promotions, b.unusedDays, err = projection.ReductionsOf(ctx, tx, b.charges); err != nil {
		return err
	}
	if err = b.linkRefunds(ctx, tx); err != nil {
		return err
	}
	if b.adjustments, err = postpaid.ListUnbilled(ctx, tx, cuts); err != nil {
		return err
	}
	accounts := db.Column(cuts, func(c projection.CutOff) string { return c.Account })
	if b.carries, err = invoices.Carries(ctx, tx, accounts); err != nil {
		return err
	}
	used := map[string]bool{}
	for _, list := range b.charges {
		for i := range list {
			used[list[i].Offering] = true
		}
	}
	for _, list := range b.adjustments {
		for i := range list {
			used[list[i].Offering] = true
		}
	}
	if b.offerings, err = s.loadOfferings(ctx, tx, slices.Collect(maps.Keys(used))); err != nil {
		return err
	}
	return s.loadDiscountEnds(ctx, tx, b)
}

// document returns an account's invoice without lines.
func (s *Service) document(a *account, settings Settings, sellers entities.Directory) *invoices.Invoice {
	region := a.Home
	for _, branch := range a.branches {
		region = cmp.Or(region, branch.Home)
	}
	a.seller = cmp.Or(a.Entity, sellers.ForRegion(region).ID, entities.DefaultID)
	term := a.TermDays
	if term < 0 {
		term = settings.TermDays
	}
	today := s.invoices.Today()
	seller, _ := sellers.Find(a.seller)
	return &invoices.Invoice{Kind: invoices.KindInvoice, Entity: a.seller, Account: a.ID, Currency: a.Currency,
		Language: cmp.Or(a.Language, a.BuyerLanguage, taxdoc.Of(seller.Address.Country).Language, "en"), Date: today,
		Due: today.AddDate(0, 0, term)}
}

// compose makes the invoice of a bill, or returns nil if its total would be zero.
func (s *Service) compose(ctx context.Context, b *batch, x *bill, run string) (*invoices.Invoice, error) {
	v := s.document(x.account, b.settings, b.sellers)
	x.from = b.periodStart(x)
	v.From = invoices.Day(x.from.In(x.cycle.zone))
	v.To = later(v.From, invoices.Day(x.until.Add(-time.Microsecond).In(x.cycle.zone)))
	ctx = s.inLanguage(ctx, v.Language)
	maker := lineMaker{batch: b, payer: x.account, zone: x.cycle.zone, from: v.From}
	for _, a := range x.members() {
		lines, err := maker.lines(ctx, a)
		if err != nil {
			return nil, err
		}
		v.Lines = append(v.Lines, lines...)
	}
	if err := v.Round(b.carries); err != nil || v.Total == 0 {
		return nil, err
	}
	if v.Total < 0 { // the core has refunded the money already
		v.Kind, v.Booked = invoices.KindCreditNote, true
	}
	v.ID, v.Run = b.adjacent(s.env.NewID()), run
	return v, nil
}

// sharedDigits is how many leading digits the ids of a batch's invoices have in common.
const sharedDigits = 4

// adjacent gives a random id the batch's prefix. Ten indexes begin with an invoice's id, and a batch then changes a few
// pages of each, and not one for every invoice. The prefixes are random, so batches still spread over all ranges.
func (b *batch) adjacent(id string) string {
	b.idPrefix = cmp.Or(b.idPrefix, id[:sharedDigits])
	return b.idPrefix + id[sharedDigits:]
}

// periodStart is where the last invoice ended. A first invoice begins with the account or its earliest charge.
func (b *batch) periodStart(x *bill) time.Time {
	opened := earlier(x.opened(), x.until)
	if x.billed() && x.BilledUntil.After(opened) {
		return x.BilledUntil
	}
	for _, a := range x.members() {
		for i := range b.charges[a.ID] {
			opened = earlier(opened, b.charges[a.ID][i].FirstAt)
		}
	}
	return later(opened, x.BilledUntil)
}

// endsCycle reports whether a cycle ends within the bill's period.
func (b *bill) endsCycle() bool { return b.cycle.lastEnd(b.until).After(b.from) }

// days is the length of the bill's period.
func (b *bill) days() int64 { return contract.Days(b.from.In(b.cycle.zone), b.until, tariff.Calendar) }

// baselineDays is the length of the bill's period, and at least that of the cycle that ends in it. A short first period
// holds a whole cycle's fees in advance, so scaling its total up would hide the next outlier.
func (b *bill) baselineDays() int64 {
	start, end := b.cycle.period(b.cycle.lastEnd(b.until).Add(-time.Microsecond))
	return max(b.days(), contract.Days(start, end, tariff.Calendar))
}

// isOutlier compares an invoice with the account's previous cycle. A longer period may cost more in
// proportion and a shorter one less, and an invoice within a cycle is never too low.
func (s Settings) isOutlier(b *bill) bool {
	if s.OutlierFactor == 0 || b.BaselineDays == 0 {
		return false
	}
	scaled, err := money.MulDiv(int64(b.Baseline), max(b.days(), 1), b.BaselineDays, money.Floor)
	if err != nil {
		return false
	}
	minimum, _ := money.Parse(s.OutlierMinimum) // it was checked when it was set
	total, factor := b.invoice.Total, money.Amount(s.OutlierFactor)
	high, low := max(b.Baseline, money.Amount(scaled)), min(b.Baseline, money.Amount(scaled))
	return total/factor >= high && total-high >= minimum || b.endsCycle() && total <= low/factor && low-total >= minimum
}

// apply carries out a plan that was made, or found current, in the same transaction. A held draft closes no
// charges, so discarding it has nothing to undo.
func (s *Service) apply(ctx context.Context, tx store.Tx, b *batch) error {
	var issue, drafts []*invoices.Invoice
	var cuts, manual []projection.CutOff
	var changed []*account
	for _, x := range b.bills {
		switch x.outcome {
		case held:
			x.Held, x.HeldUntil = x.invoice.ID, &x.until
			drafts, changed = append(drafts, x.invoice), append(changed, x.account)
		case issued:
			issue, cuts = append(issue, x.invoice), append(cuts, b.withFeeRates(x)...)
			if x.endsCycle() && x.invoice.Total > 0 {
				x.Baseline, x.BaselineDays = x.invoice.Total, x.baselineDays()
			}
			changed = append(changed, x.advance()...)
		case empty:
			changed = append(changed, x.advance()...)
		default:
		}
	}
	for _, cut := range cuts {
		if len(b.adjustments[cut.Account]) > 0 {
			manual = append(manual, cut)
		}
	}
	if len(b.noted) > 0 { // before the rest of their rows is closed
		notes, err := s.refund(ctx, tx, db.Column(b.noted, func(c projection.Charge) string { return c.Account }))
		if b.notes = notes; err != nil {
			return err
		}
	}
	if err := projection.CloseCharges(ctx, tx, cuts, b.charges); err != nil {
		return err
	}
	if err := postpaid.CloseUnbilled(ctx, tx, manual); err != nil {
		return err
	}
	if err := saveProgress(ctx, tx, changed); err != nil {
		return err
	}
	if err := s.invoices.SaveDrafts(ctx, tx, drafts); err != nil {
		return err
	}
	if err := s.invoices.Issue(ctx, tx, issue); err != nil || len(cuts) == 0 {
		return err
	}
	// A refund after the cut-off now belongs to an invoiced charge.
	invoiced := db.Column(cuts, func(c projection.CutOff) string { return c.Account })
	if _, err := s.refund(ctx, tx, invoiced); err != nil {
		return err
	}
	return s.issuePendingCredits(ctx, tx, invoiced)
}

// advance marks the accounts of a bill as billed, and returns them.
func (b *bill) advance() []*account {
	members := b.members()
	for _, a := range members {
		a.BilledUntil = later(a.BilledUntil, b.until)
	}
	return members
}
