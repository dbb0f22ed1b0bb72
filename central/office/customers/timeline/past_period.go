package timeline

import (
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
)

// Origin says who has charged a period.
type Origin string

// Origins of periods.
const (
	Charged   Origin = "charged"   // a region
	Imported  Origin = "imported"  // another billing system
	Inherited Origin = "inherited" // a region, to the previous holder
)

// Period is a time for which one recurring fee was charged. Its amounts are at the ledger's prices, so they are without
// tax only for a plan with net prices. A date is midnight UTC of a calendar day in Zone.
type Period struct {
	Origin    Origin
	Plan      *contract.Plan // the version that charged it; see pastService.paidElsewhere for the other origins
	Component string
	Fee       *tariff.Recurring
	Zone      *time.Location

	From, Until time.Time // as charged
	Stop        time.Time // from when its days were refunded or carried away; otherwise Until
	Day         time.Time // the date on which it fell due

	Value   money.Amount   // after promotions, and before reductions; of imported and inherited days, the list price
	Paid    money.Amount   // the part of Value that this account was charged; carried value has paid the rest
	Sources []CarriedValue // that rest, without what was carried on to later periods

	Discount money.Amount // that is already deducted from Value
	Personal money.Amount // the part of Discount that no promotion has given

	Continues  *Period      // the period whose rest this one charges after a pause
	Lines      []PeriodLine // they add up to Paid; a bundle has several, and so has a fee at two tax rates
	Reductions []Reduction  // the region's, and then the credits in the order of their notes
	Goodwill   []Reduction  // for outages in days that were paid elsewhere; each has only Lost, and an Amount with tax

	// Disputed is set if a fee for this time or the next is invoiced, but is not in the ledger. A lost epoch can leave one.
	Disputed bool

	discounts []contract.Discount // the service's personal ones

	entry feed.Period
	days  contract.FeeDays
	gaps  []uptime.Span // its paused days
	start int64         // From, or the start of its day if that day was taken over from another period
}

// CarriedValue is the value of unused days, with the period that had first paid for them.
type CarriedValue struct {
	Period *Period
	Amount money.Amount
}

// PeriodLine is a period's part of an invoice line.
type PeriodLine struct {
	Part   string // the component, or a part of the bundle
	Amount money.Amount

	// The rest is zero until it is invoiced.
	Invoice, Number string
	Customer        string       // who has received the invoice
	N               int          // from 1
	IssuedOn        time.Time    // a date
	First, Last     time.Time    // the dates that the line prints
	Net, Gross      money.Amount // Amount without tax, and with it
	NetPrice        bool
}

// ReductionKind says how a period's value was reduced.
type ReductionKind string

// Kinds of reductions.
const (
	Refunded ReductionKind = "refunded" // by the region, for a pause, a change of plan or an end
	Carried  ReductionKind = "carried"  // to later periods
	Credited ReductionKind = "credited" // by a credit note
)

// Reduction is value that was taken off a period. A refund has the region's amount, also if the centre has debited some
// of it again because of earlier credits.
type Reduction struct {
	Kind        ReductionKind
	From, Until time.Time    // the time that it is for
	Day         time.Time    // the date on which it was booked; zero while it is pending
	Amount      money.Amount // positive; a pending credit always includes tax
	Pending     bool         // a credit that waits for its fee's invoice, or a reduction that was passed to PastAfter
	Paused      bool         // it is for paused days, after which the period goes on

	// These are set for credits. A pending one has only Lost.
	Note, Number string       // the credit note
	Customer     string       // who has received it
	Part         string       // as in PeriodLine
	Net          money.Amount // Amount without tax
	Lost         uptime.Spans // the time without service, if it compensates for an outage

	line   *PeriodLine // that it reduces; nil for the line of an earlier period
	gross  money.Amount
	issued time.Time
}

// Reduced adds up the period's reductions of one kind.
func (p *Period) Reduced(kind ReductionKind) (sum money.Amount) {
	for i := range p.Reductions {
		if p.Reductions[i].Kind == kind {
			sum += p.Reductions[i].Amount
		}
	}
	return sum
}

// Pending adds up those of them that are not booked yet.
func (p *Period) Pending(kind ReductionKind) (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.Kind == kind && r.Pending {
			sum += r.Amount
		}
	}
	return sum
}

// Date returns the date of an instant in the period's zone.
func (p *Period) Date(at time.Time) time.Time {
	year, month, day := at.In(p.Zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// Dates returns the first and the last date of a time.
func (p *Period) Dates(s uptime.Span) (first, last time.Time) {
	return p.Date(time.Unix(s.From, 0)), p.Date(time.Unix(max(s.To-1, s.From), 0))
}

// spanOf is the opposite of Dates.
func (p *Period) spanOf(first, last time.Time) uptime.Span {
	from := time.Date(first.Year(), first.Month(), first.Day(), 0, 0, 0, 0, p.Zone)
	to := time.Date(last.Year(), last.Month(), last.Day()+1, 0, 0, 0, 0, p.Zone)
	return uptime.Span{From: from.Unix(), To: to.Unix()}
}

// Covered returns the part of some time for which the period still pays.
func (p *Period) Covered(during uptime.Spans) uptime.Spans {
	return during.Within(p.start, p.Stop.Unix()).Without(p.gaps...)
}

// Worth returns the part of the period's value that pays for some time.
func (p *Period) Worth(during uptime.Spans) money.Amount {
	const secondsPerDay = 86400
	value, until := p.Value, p.Until
	if p.Fee.Due == tariff.Arrears && p.Origin == Charged { // it is charged up to the change that carries the rest away
		value, until = value-p.entry.Cut.Carried, p.Stop
	}
	paid := max(contract.Days(time.Unix(p.firstDay(), 0).In(p.Zone), until, p.Fee.Anchor), 1) * secondsPerDay
	return fractionOf(value, p.Covered(during).Seconds(), paid)
}

// firstDay returns the start of the first day that the period has charged. Below feature level 10, a fee by anniversary
// that began before its hour also charged the day before, which its number of days shows.
func (p *Period) firstDay() int64 {
	from, charged := p.entry.From, p.entry.Days
	if p.entry.Of == 0 {
		charged = p.days.Length()
	}
	if p.Origin == Charged && charged < p.days.Count(from, p.entry.Until) {
		return p.days.OnDate(from)
	}
	return p.days.Floor(from)
}

// Payers lists the periods whose money pays for the days up to Stop. The period itself may be one of them.
func (p *Period) Payers() []CarriedValue {
	own := p.Value - p.entry.Counted - p.Reduced(Refunded) - p.Reduced(Carried)
	if own <= 0 {
		return p.Sources
	}
	return append([]CarriedValue{{p, own}}, p.Sources...)
}

// fractionOf returns a fraction of an amount, and at most all of it.
func fractionOf(amount money.Amount, part, whole int64) money.Amount {
	if amount <= 0 || part <= 0 || whole <= 0 {
		return 0
	}
	out, _ := money.MulDiv(int64(amount), min(part, whole), whole, money.HalfUp) // it is at most amount
	return money.Amount(out)
}

// Apportion divides an amount by weights, which are not negative. The parts add up to it unless all weights are zero.
func Apportion(amount money.Amount, weights []money.Amount) []money.Amount {
	var left money.Amount
	for _, w := range weights {
		left += w
	}
	parts := make([]money.Amount, len(weights))
	for i, w := range weights {
		parts[i] = fractionOf(amount, int64(w), int64(left))
		amount, left = amount-parts[i], left-w
	}
	return parts
}
