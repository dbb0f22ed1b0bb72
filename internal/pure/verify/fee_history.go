package verify

import (
	"cmp"
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const (
	// levelPaidDays is the feature level from which a region charges each day once.
	levelPaidDays = 8
	secondsPerDay = 86400
)

// Fee is one charge of a recurring fee, with its reductions. Times are Unix seconds.
type Fee struct {
	Offering *tariff.Offering // the version that charged it
	Terms    *tariff.Recurring
	At       int64 // when it was charged
	From, To int64 // the days that were charged
	Until    int64 // the end of the days that it still covers, after a refund or a carry-over

	Paid, Counted     money.Amount // by money, and by an amount that was carried over
	Refunded, Carried money.Amount

	pauses [][2]int64 // from and until; a running one lasts until To

	place  entryPlace
	strict bool // it and all of its subscription's later entries so far are of levelPaidDays
}

// Value is the fee's price after discounts.
func (f *Fee) Value() money.Amount { return f.Paid + f.Counted }

// PausedAt reports whether an instant lies in a pause that has left the fee paid.
func (f *Fee) PausedAt(at int64) bool {
	return slices.ContainsFunc(f.pauses, func(p [2]int64) bool { return p[0] <= at && at < p[1] })
}

// entryPlace names an entry.
type entryPlace struct {
	region     string
	epoch, seq uint64
}

func (p entryPlace) String() string { return "entry " + journal.BucketName(p.region, p.epoch, p.seq) }

type feeEventKind uint8

const (
	feeCharged feeEventKind = iota
	feeRefunded
	feeCarried
	feeLate // an entry of an ended epoch, which may count in part or not at all

	// These name an allowance as their component: see included.go.
	feeIncludes // its fee was paid
	feeUsed     // the same, and from is the start of the newest usage in that period
	feeGranted

	feePaused
	feeResumed
)

// feeEvent is what an entry, or the entries of one charge, did to a subscription's fees.
type feeEvent struct {
	kind            feeEventKind
	strict          bool
	offering        *tariff.Offering // nil if the entry names none
	component       string
	at              int64 // Unix microseconds
	from, seconds   int64
	amount, counted money.Amount
	place           entryPlace
}

// FeeHistory collects the recurring fees of one subscription from the ledgers of all its homes.
type FeeHistory struct{ events []feeEvent }

// Add takes any entry of the subscription, with the version that it names. The entries of one ledger must come in their
// order. A fee whose version is nil is left out.
func (h *FeeHistory) Add(e *journal.Entry, version *tariff.Offering) { h.add(e, version, false) }

// AddLate takes a late entry of an ended epoch. The fees before it are not compared with those after it.
func (h *FeeHistory) AddLate(e *journal.Entry) {
	if changesFees(e) {
		h.events = append(h.events, feeEvent{kind: feeLate, at: e.At, amount: e.Carried()})
	}
}

func changesFees(e *journal.Entry) bool {
	if _, minimum := journal.ReadLeast(e.Detail); minimum {
		return false
	}
	return e.Kind == journal.KindCredit || e.Kind.Fee() && e.Quantity > 0 || e.Carried() > 0
}

func (h *FeeHistory) add(e *journal.Entry, version *tariff.Offering, strict bool) {
	from, err := journal.PeriodOf(e.Ref)
	if err != nil || !changesFees(e) && !e.BeginsPause() && !e.EndsPause() {
		return
	}
	named := journal.Entry{Kind: journal.KindRecurring, Subscription: e.Subscription, Ref: e.Ref}
	x := feeEvent{strict: strict, offering: version, component: named.Component(), at: e.At, from: from,
		seconds: e.Quantity, amount: money.Amount(e.Amount), place: entryPlace{e.Region, e.Epoch, e.Seq}}
	switch {
	case e.BeginsPause():
		x.kind = feePaused
	case e.EndsPause():
		x.kind = feeResumed
	case e.Kind == journal.KindCredit:
		x.kind = feeRefunded
	case e.Kind == journal.KindBegun:
		x.kind, x.amount = feeCarried, e.Carried()
	default:
		terms := recurringOf(version, x.component)
		if terms == nil {
			return
		}
		x.component, x.counted = terms.Name, e.Counted()
		n := len(h.events)
		for n > 0 && h.events[n-1].kind == feeIncludes {
			n--
		}
		if n > 0 && h.events[n-1].isPaidBy(&x) {
			h.events[n-1].amount += x.amount
			return
		}
	}
	h.events = append(h.events, x)
}

// isPaidBy reports whether next is a further balance's part of the same charge.
func (x *feeEvent) isPaidBy(next *feeEvent) bool {
	return x.kind == feeCharged && x.at == next.at && x.from == next.from && x.offering == next.offering &&
		x.component == next.component && x.place.region == next.place.region && x.place.epoch == next.place.epoch
}

func recurringOf(o *tariff.Offering, name string) *tariff.Recurring {
	if o == nil {
		return nil
	}
	i := slices.IndexFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Name == name })
	if i < 0 {
		return nil
	}
	return &o.Recurring[i]
}

// Reduction is a refund of a fee.
type Reduction struct {
	Fee    *Fee
	By     *tariff.Offering // the version that the refund names; nil if it is not known
	From   int64            // the start of the refunded days
	Amount money.Amount
}

// Overlap is a pair of fees that charge for the same days. Second was charged after First.
type Overlap struct {
	First, Second *Fee
	From, To      int64

	strict bool
}

// FeeReview is what a subscription's fees have come to.
type FeeReview struct {
	Fees    []*Fee // in the order in which they were charged
	Refunds []Reduction
	Twice   []Overlap

	open   []*Fee       // the fees since the last late entry
	credit money.Amount // carried over and not yet counted
	faults []feeFault
}

// Review follows the subscription's entries in the order of their times.
func (h *FeeHistory) Review() *FeeReview {
	slices.SortStableFunc(h.events, func(a, b feeEvent) int { return cmp.Compare(a.at, b.at) })
	r := &FeeReview{}
	for i := range h.events {
		x := &h.events[i]
		for n := len(r.open) - 1; !x.strict && n >= 0 && r.open[n].strict; n-- {
			r.open[n].strict = false
		}
		switch x.kind {
		case feeCharged:
			r.charge(x)
		case feeRefunded:
			r.refund(x)
		case feeCarried:
			r.carry(x)
		case feePaused, feeResumed:
			r.pause(x)
		case feeLate:
			r.findOverlaps()
			r.open, r.credit = nil, r.credit+x.amount
		default:
		}
	}
	r.findOverlaps()
	return r
}

func (r *FeeReview) charge(x *feeEvent) {
	f := &Fee{Offering: x.offering, Terms: recurringOf(x.offering, x.component), At: x.at / 1_000_000, From: x.from,
		To: x.from + x.seconds, Until: x.from + x.seconds, Paid: x.amount, Counted: x.counted, place: x.place,
		strict: x.strict}
	r.Fees, r.open = append(r.Fees, f), append(r.open, f)
	if x.counted > r.credit {
		r.fault(true, "%s counts %s towards a fee, but only %s was carried over", x.place, x.counted, r.credit)
	}
	r.credit = max(r.credit-x.counted, 0)
}

// reduced returns the newest fee of the event's component that was charged for its start, or nil. A change of plan
// charges a fee in arrears without proration in full for the days before it, and carries the unused part over at once.
func (r *FeeReview) reduced(x *feeEvent) *Fee {
	for _, f := range slices.Backward(r.open) {
		settled := x.kind == feeCarried && f.Terms.Due == tariff.Arrears && f.At == x.at/1_000_000
		if f.Terms.Name == x.component && f.From <= x.from && (x.from < f.To || settled) {
			return f
		}
	}
	return nil
}

// endsFee reports whether a refund or a carried amount is for all later days, and not only for paused ones.
func (x *feeEvent) endsFee() bool { return x.seconds == 0 }

func (r *FeeReview) pause(x *feeEvent) {
	switch f := r.reduced(x); {
	case f == nil:
	case x.kind == feePaused:
		f.pauses = append(f.pauses, [2]int64{x.from, f.To})
	case len(f.pauses) > 0:
		f.pauses[len(f.pauses)-1][1] = x.from
	}
}

// refund leaves a refund without a fee to the check of each component's sums.
func (r *FeeReview) refund(x *feeEvent) {
	f := r.reduced(x)
	if f == nil {
		return
	}
	f.Refunded += x.amount
	if x.endsFee() {
		f.Until = min(f.Until, x.from)
		r.Refunds = append(r.Refunds, Reduction{Fee: f, By: x.offering, From: x.from, Amount: x.amount})
	}
	if f.strict && x.offering != nil && x.offering.ID != f.Offering.ID {
		r.fault(true, "%s refunds a fee of %s, but %s charged it by %s", x.place, x.offering.ID, f.place, f.Offering.ID)
	}
	r.checkReductions(x, f)
}

// carry accepts an amount without a fee, because another billing system may have charged the days.
func (r *FeeReview) carry(x *feeEvent) {
	r.credit += x.amount
	if f := r.reduced(x); f != nil {
		f.Carried += x.amount
		if x.endsFee() {
			f.Until = min(f.Until, x.from)
		}
		r.checkReductions(x, f)
	}
}

func (r *FeeReview) checkReductions(x *feeEvent, f *Fee) {
	switch {
	case x.kind == feeRefunded && f.Refunded > f.Paid:
		r.fault(f.strict, "%s brings the refunds of a fee to %s, but %s charged %s", x.place, f.Refunded, f.place, f.Paid)
	case f.Refunded+f.Carried > f.Value():
		r.fault(f.strict, "%s brings what is refunded and carried over of a fee to %s, but %s charged %s",
			x.place, f.Refunded+f.Carried, f.place, f.Value())
	}
}
