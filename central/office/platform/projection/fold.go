package projection

import (
	"math/bits"
	"strings"
	"time"

	"meridian/central/core/buckets/settlement"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// maxCounter bounds a counter of one record (281 TB), so that a faulty NAS cannot overflow a sum.
const maxCounter = 1 << 48

func counter(n uint64) int64 { return int64(min(n, maxCounter)) } //nolint:gosec // bounded

type sessionKey struct {
	Subscription string
	StartedAt    time.Time
	Region, NAS  string
	SessionID    string
}

type addressKey struct {
	Network string
	sessionKey
}

type span struct {
	FirstSeen, LastSeen time.Time
	Clock               journal.Clock // of the newest record
}

type trafficKey struct {
	Subscription string
	Day          time.Time
}

type traffic struct{ BytesIn, BytesOut, Seconds int64 }

// batch is what some entries change in the projections, with one value for each row.
type batch struct {
	sessions   map[sessionKey]Session
	addresses  map[addressKey]span
	changes    []addressChange
	traffic    map[trafficKey]traffic
	charges    map[Charge]money.Amount // the keys have no Amount
	details    map[Charge]*detail
	movements  map[Movement]money.Amount
	promotions map[promotionKey]promotionCost
	samples    map[sampleKey]Sample
	contracts  []contractNote // in ledger order
	actions    []ActionEntry  // the same
	natEvents  []natEvent     // the same
	natSpans   []natSpan
	watermark  int64
	dailyLag   int64 // of that watermark

	sellers map[versionID]*terms // of the kept packs that have priced a part of a record

	spenders  map[string]bool    // accounts
	exhausted []string           // those of them whose credit may be used up
	lastUses  map[string]lastUse // by subscription
}

// rows is about how many rows the batch changes.
func (b *batch) rows() int {
	return len(b.sessions) + len(b.addresses) + len(b.traffic) + len(b.details) + len(b.movements) + len(b.promotions) + len(b.contracts) + len(b.actions) +
		len(b.samples) + len(b.natEvents) + len(b.natSpans) + len(b.changes)
}

func newBatch() *batch {
	return &batch{sessions: map[sessionKey]Session{}, addresses: map[addressKey]span{}, traffic: map[trafficKey]traffic{}, charges: map[Charge]money.Amount{},
		details: map[Charge]*detail{}, movements: map[Movement]money.Amount{}, promotions: map[promotionKey]promotionCost{}, samples: map[sampleKey]Sample{},
		spenders: map[string]bool{}, lastUses: map[string]lastUse{}, sellers: map[versionID]*terms{}}
}

// add folds in one entry. For a usage charge, record is its usage record, and t are that record's terms.
func (b *batch) add(r *ledgerRow, e, record *journal.Entry, t *terms) {
	amount := money.Amount(e.Amount)
	if r.Late {
		amount = money.Amount(r.Counted)
	} else {
		b.noteContract(e, t)
		b.noteSpending(e)
		b.noteUse(e)
	}
	switch {
	case e.Kind == journal.KindUsage && !r.Voided:
		b.addSession(e)
		b.addTraffic(e, t)
		b.addQuantities(e, t)
	case e.Kind == journal.KindUsage || e.Kind == journal.KindQuarantine:
		b.addSession(e)
		if e.Kind == journal.KindQuarantine && !r.Voided {
			b.addTraffic(e, t)
		}
	case e.Kind == journal.KindWatermark && !r.Late:
		b.watermark, b.dailyLag = max(b.watermark, e.Quantity), e.DailyLag()
	case chargesUsage(e):
		b.addUsageCharge(e, record, t, amount)
	case e.Unit.IsMoney() && !b.addMovement(e, amount):
		b.addFee(e, t, amount)
	}
	b.addBonus(e, t, amount)
	if e.Kind == journal.KindUsage && !r.Late {
		b.splitByComponent(e, t)
	}
}

// usageKey is the row of a usage record's first component.
func usageKey(e *journal.Entry, u *journal.UsageRecord, t *terms) Charge {
	key := Charge{
		Account: e.Account, Day: t.day(u.From), Subscription: e.Subscription, Kind: Usage, Offering: u.Offering,
		Component: t.meter, Currency: money.Currency(e.Unit),
	}
	if len(u.Parts) > 0 {
		key.Component = u.Parts[0].Component
	}
	return key
}

// addUsageCharge books money that a usage record moved. Such an entry names no component, so it goes
// to the record's first one, and splitByComponent moves the others' shares. An account's total thus
// comes from the entries that moved its money, and never from the record's prices.
func (b *batch) addUsageCharge(e, record *journal.Entry, t *terms, amount money.Amount) {
	key := usageKey(e, record.Usage, t)
	if e.Kind == journal.KindRefund || e.Kind == journal.KindReversed {
		amount = -amount
	}
	b.chargeUsage(key, t, record.Usage, piece{amount: amount})
	if (e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed) && e.Detail == settlement.DetailAbsorbed {
		// The provider bears it, so it comes off the component that ran over: offering@version/component.
		if _, component, ok := strings.Cut(e.Ref, "/"); ok && len(record.Usage.Parts) > 1 {
			key.Component = component
		}
		b.chargeUsage(key, t, record.Usage, piece{amount: -amount})
	}
}

func (b *batch) splitByComponent(e *journal.Entry, t *terms) {
	if len(e.Usage.Parts) < 2 || t.currency == "" {
		return
	}
	first := usageKey(e, e.Usage, t)
	first.Currency = t.currency
	for i := range e.Usage.Parts[1:] {
		part := &e.Usage.Parts[i+1]
		key, by := b.partKey(first, t, part.Component)
		price := bounded(journal.SumOf(part.Slices))
		b.chargeUsage(key, by, e.Usage, piece{amount: price})
		b.chargeUsage(first, t, e.Usage, piece{amount: -price})
	}
}

// addFee books a fee on the day on which it fell due, and a refund or debit on the day it was made. A bundle has a
// row for each part.
func (b *batch) addFee(e *journal.Entry, t *terms, amount money.Amount) {
	key := Charge{Account: e.Account, Subscription: e.Subscription, Offering: e.Offering, Component: e.Component(), Currency: money.Currency(e.Unit)}
	due := t.due(e)
	from, to, discount := due, due, feeDiscount(e, amount)
	start, err := journal.PeriodOf(e.Ref)
	kind := e.Kind
	if e.OwedOnce() {
		kind = journal.KindOneTime
	}
	switch kind {
	case journal.KindRecurring, journal.KindOwed:
		key.Kind = Fee
		if err == nil {
			from, to = start, start+e.Quantity
		}
	case journal.KindOneTime:
		key.Kind = OneTime
	case journal.KindCredit:
		key.Kind, amount, discount = FeeRefund, -amount, 0
		if err == nil {
			from, to = start, start+e.Quantity // only a refund of paused days has an end of its own
		}
	case journal.KindOrderDebit: // a transfer is a movement
		key.Kind = Debit
	default:
		return
	}
	key.Day = t.day(due)
	b.addFeeDiscounts(key, e, discount)
	before := e.PaidBefore()
	discounts := t.bundle.Split(key.Component, before+amount, discount)
	for i, part := range t.bundle.Split(key.Component, before, amount) {
		key.Component = part.Name
		b.charge(key, t, piece{at: due, amount: part.Amount, discount: discounts[i].Amount}, from, to)
	}
}

// addSession merges a usage record into its session. Counters are cumulative, so they only rise,
// and the newest record gives the attributes.
func (b *batch) addSession(e *journal.Entry) {
	if e.Session.NAS == journal.SoldNAS || inOtherSession(e) || e.IsImplausible() {
		return
	}
	u := e.Usage
	key := sessionKey{e.Subscription, Instant(e.Session.Start), e.Region, e.Session.NAS, e.Session.ID}
	s := Session{Subscription: key.Subscription, StartedAt: key.StartedAt, Region: key.Region, NAS: key.NAS, SessionID: key.SessionID,
		Account: e.Account, Service: u.Service, LastSeen: Instant(u.To), Seconds: u.CumulativeSeconds,
		BytesIn: counter(u.CumulativeIn), BytesOut: counter(u.CumulativeOut),
		Cause: int64(u.TerminateCause), MAC: macOf(u.CallingStation), CallingStation: u.CallingStation,
		CalledStation: u.CalledStation, NASPort: u.NASPort,
		Circuit: e.Circuit()}
	b.addAddresses(e, key, s.setAddresses(append([]string{u.FramedIP}, e.IPv6()...)))
	if old, ok := b.sessions[key]; ok {
		if old.LastSeen.After(s.LastSeen) {
			s, old = old, s
		}
		s.Seconds, s.BytesIn, s.BytesOut = max(s.Seconds, old.Seconds), max(s.BytesIn, old.BytesIn), max(s.BytesOut, old.BytesOut)
	}
	b.sessions[key] = s
}

func earliest(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// addTraffic puts each accounting request of a record on the day on which its interval ended. A
// request's upload and download are not recorded apart, so the record's ratio divides them.
func (b *batch) addTraffic(e *journal.Entry, t *terms) {
	bytes, seconds := trafficOf(e, t)
	if !bytes && !seconds {
		return
	}
	u := e.Usage
	in, left := u.InOctets, u.InOctets+u.OutOctets
	for r := range u.Reports() {
		if !bytes {
			r.Octets = 0
		}
		if !seconds {
			r.Seconds = 0
		}
		var share uint64
		if r.Octets > 0 && r.Octets <= left && in <= left {
			hi, lo := bits.Mul64(in, r.Octets)
			share, _ = bits.Div64(hi, lo, left)
		}
		in, left = in-share, left-r.Octets
		key := trafficKey{e.Subscription, t.day(max(r.From, r.To-1))}
		sum := b.traffic[key]
		b.traffic[key] = traffic{sum.BytesIn + counter(share), sum.BytesOut + counter(r.Octets-share), sum.Seconds + min(max(r.Seconds, 0), maxCounter)}
	}
}
