package parallel

import (
	"slices"
	"strings"

	"meridian/internal/pure/money"
)

// slack is how far apart two systems may stop or resume a service on one day.
const slack = 12 * hour

// comparison is one account, ready to be replayed under any prices.
type comparison struct {
	*Replay
	account *Account
	spans   []*span
	given   []Entry // the payments, and the charges that are not replayed
	old     ledger
	charges int // of the old system, that are replayed
}

// ledger is what one system has charged, without the given charges.
type ledger struct {
	days  []money.Amount // the sum up to the end of each day
	usage money.Amount
}

func (l *ledger) total() money.Amount { return l.days[len(l.days)-1] }

// book adds a charge. Until close is called, days has the sum of each day alone.
func (r *Replay) book(l *ledger, at int64, amount money.Amount, kind EntryKind) {
	if l.days[r.dayOf(at)] += amount; kind == Usage {
		l.usage += amount
	}
}

func (l *ledger) close() {
	for d := 1; d < len(l.days); d++ {
		l.days[d] += l.days[d-1]
	}
}

func (r *Replay) newLedger() ledger { return ledger{days: make([]money.Amount, len(r.days)-1)} }

// prepare divides an account's entries into those that are replayed, and those that both sides take as they are.
func (r *Replay) prepare(a *Account, spans []*span) *comparison {
	c := &comparison{Replay: r, account: a, spans: spans, old: r.newLedger()}
	for _, e := range between(a.Entries, interval{r.from, r.until}) {
		replayed := e.Kind == Fee || e.Kind == Usage && len(a.Sessions) > 0
		covers := func(s *span) bool { return (e.Service == s.service || e.Service == NoService) && s.replays(e.At) }
		if replayed && (slices.ContainsFunc(spans, covers) || len(a.Services) == 0) {
			c.charges++
			r.book(&c.old, e.At, e.Amount, e.Kind)
		} else {
			c.given = append(c.given, e)
		}
	}
	c.old.close()
	return c
}

// replays reports whether an old charge belongs to the span. A fee in arrears at its start is for the days before, and
// one after its end may be for its last days.
func (s *span) replays(at int64) bool {
	const nextInvoice = 35 * day
	if s.terminated && at >= s.until {
		return at < s.until+nextInvoice
	}
	return s.covers(at) && (at >= s.from+10*day || !s.monthly() || !s.adapt(0).Has(Arrears))
}

// outcome is the result of replaying an account once.
type outcome struct {
	ledger
	daysApart      int // on which the sums charged so far differ
	firstApart     int // the first of them
	cutOff, served int // days
	err            error
}

// misfit is 0 if the replay agrees with the old system.
func (o *outcome) misfit() int {
	if o.err != nil {
		return 4 * MaxDays
	}
	return o.daysApart + o.cutOff + o.served
}

// tolerance allows for one minor unit in each old charge.
func (c *comparison) tolerance() money.Amount {
	return money.Amount(max(c.charges, 1)) * c.currency.MinorUnit()
}

func (c *comparison) agree(a, b money.Amount) bool { return max(a-b, b-a) <= c.tolerance() }

// measure compares the sums that both systems have charged by each day. A charge may come a day earlier or later.
func (c *comparison) measure(o *outcome) {
	last := len(o.days) - 1
	for d := last; d >= 0; d-- {
		sum, old := o.days[d], c.old.days
		if c.agree(sum, old[d]) {
			continue
		}
		if d == last || !c.agree(sum, old[d+1]) && (d == 0 && !c.agree(sum, 0) || d > 0 && !c.agree(sum, old[d-1])) {
			o.daysApart, o.firstApart = o.daysApart+1, d
		}
	}
}

// countDays adds the days on which only one of the systems served a prepaid service.
func (c *comparison) countDays(o *outcome, s *span, unpaid []interval) {
	if len(unpaid)+len(s.unserved) == 0 || s.terms.Plan.AddOn {
		return
	}
	cutOff, served := make([]bool, len(o.days)), make([]bool, len(o.days))
	for _, t := range s.unserved {
		c.mark(served, max(t.from, s.from)+slack, min(t.until, s.until)-slack, true)
	}
	for _, t := range unpaid {
		c.mark(served, t.from-slack, t.until+slack, false)
		for _, session := range c.account.Sessions {
			if session.Service == s.service {
				c.mark(cutOff, max(session.Start, t.from+slack), min(session.Stop, t.until-slack), true)
			}
		}
	}
	for _, stop := range s.stops {
		c.mark(served, stop.from, stop.until, false)
	}
	for d := range cutOff {
		if cutOff[d] {
			o.cutOff++
		}
		if served[d] {
			o.served++
		}
	}
}

func (r *Replay) mark(days []bool, from, until int64, value bool) {
	from, until = max(from, r.from), min(until, r.until-1)
	for d := r.dayOf(from); from <= until && d <= r.dayOf(until); d++ {
		days[d] = value
	}
}

// verdict is what is known of an account before the ways of its plans are chosen.
type verdict struct {
	*comparison
	unmapped  bool
	mapped    outcome
	oldPrices int   // the misfit of the old prices, charged in the offerings' ways
	misfits   []int // of the old prices, by trial; nil if they were not tried
}

// judge replays an account under its offerings and, where that tells something, under its old prices in other ways.
func (r *Replay) judge(a *Account) verdict {
	spans, unmapped := r.spans(a)
	v := verdict{comparison: r.prepare(a, spans), unmapped: unmapped}
	tried := map[string]int{}
	misfit := func(wayOf func(*span) Way) int {
		key := make([]byte, len(spans))
		for i, s := range spans {
			key[i] = byte(wayOf(s))
		}
		if _, known := tried[string(key)]; !known {
			o := v.play(func(s *span) *pricer { return r.drafted(s, wayOf(s)) })
			tried[string(key)] = o.misfit()
		}
		return tried[string(key)]
	}
	votes := r.needsVotes(spans)
	if r.onlyVotes && !votes {
		return v
	}
	if v.mapped = v.play(r.mapped); v.mapped.misfit() == 0 && !votes && !v.contradicted() {
		return v
	}
	if v.oldPrices = misfit((*span).way); v.contradicted() {
		v.oldPrices++
	}
	for _, trial := range trials() {
		v.misfits = append(v.misfits, misfit(func(s *span) Way { return s.adapt(trial) }))
	}
	r.vote(spans, v.oldPrices, v.misfits)
	return v
}

// contradicted reports whether the old fees themselves show another way than Meridian's, whatever their sums.
func (v *verdict) contradicted() bool {
	return slices.ContainsFunc(v.spans, func(s *span) bool { return s.way()&s.known != s.shown })
}

// fitsProposals reports whether the account would agree if its plans were charged in their best ways.
func (v *verdict) fitsProposals() bool {
	for i, trial := range trials()[:len(v.misfits)] {
		proposed := func(s *span) bool { return s.adapt(trial) == v.best(v.tallyOf(s)) && s.adapt(trial) != s.way() }
		if v.misfits[i] == 0 && slices.ContainsFunc(v.spans, proposed) {
			return true
		}
	}
	return false
}

// cause returns the cause of the account's difference, or "" if it has none.
func (v *verdict) cause() string {
	o := &v.mapped
	assumed := func(s *span) bool { return slices.ContainsFunc(s.stops, func(x stop) bool { return x.assumed }) }
	running := func(s Service) bool { return !v.account.closed(&s) }
	switch {
	case v.unmapped:
		return CauseUnmapped
	case o.err != nil:
		return CauseFailed
	case v.oldPrices != 0 && (o.misfit() != 0 || v.contradicted()) && v.fitsProposals():
		return CauseWay
	case o.misfit() != 0:
		return v.causeOfMisfit()
	case slices.ContainsFunc(v.spans, assumed):
		return CauseAssumed
	case len(v.spans) == 0 && slices.ContainsFunc(v.account.Services, running):
		return CauseNoMonths
	}
	return ""
}

func (v *verdict) causeOfMisfit() string {
	o, first := &v.mapped, v.days[v.mapped.firstApart]
	const near = 2 * day
	atStop := func(s *span) bool {
		return slices.ContainsFunc(s.stops, func(x stop) bool { return first > x.from-near && first-near < x.until })
	}
	switch {
	case v.oldPrices == 0:
		return CausePrice
	case o.daysApart > 0 && slices.ContainsFunc(v.spans, atStop):
		return CausePause
	case !v.agree(o.usage, v.old.usage):
		return CauseUsage
	case o.cutOff > 0:
		return CauseCutOff
	case o.served > 0:
		return CauseServed
	case v.agree(o.total(), v.old.total()):
		return CauseDays
	case o.total() > v.old.total():
		return CauseMore
	}
	return CauseLess
}

// line reports on an account. The given charges count on both sides.
func (v *verdict) line() Line {
	a, o := v.account, &v.mapped
	l := Line{Account: a.ID, Number: a.Number, Customer: a.Customer, Cause: v.cause(), CutOff: o.cutOff, Served: o.served}
	l.Note = CauseOf(l.Cause).Title
	if o.err != nil {
		l.Note, _, _ = strings.Cut(o.err.Error(), "\n")
	}
	paid, charged := v.newLedger(), v.newLedger()
	for _, e := range v.given {
		if e.Kind == Payment {
			v.book(&paid, e.At, e.Amount, e.Kind)
		} else {
			v.book(&charged, e.At, e.Amount, e.Kind)
		}
	}
	paid.close()
	charged.close()
	l.Old, l.New = charged.total()+v.old.total(), charged.total()+o.total()
	v.addMonths(&l, &charged)
	switch {
	case l.Cause == "" && l.Old == l.New:
		l.Class = Equal
	case l.Cause == "":
		l.Class = Rounding
	case CauseOf(l.Cause).Explained:
		l.Class = Explained
	default:
		l.Class = Unexplained
	}
	if l.Cause != "" && !v.drawn[l.Cause] {
		v.drawn[l.Cause] = true
		opening := a.balanceBefore(v.from)
		for d := range o.days {
			both := opening + paid.days[d] - charged.days[d]
			l.Balances = append(l.Balances, Pair{v.days[d], both - v.old.days[d], both - o.days[d]})
		}
	}
	return l
}

// addMonths compares the calendar months that a span reaches into.
func (v *verdict) addMonths(l *Line, given *ledger) {
	var before Pair
	for m, last := range v.monthEnds {
		month := interval{v.from, v.days[last+1]}
		if m > 0 {
			month.from = v.days[v.monthEnds[m-1]+1]
		}
		upTo := Pair{Old: given.days[last] + v.old.days[last], New: given.days[last] + v.mapped.days[last]}
		sums := Pair{month.from, upTo.Old - before.Old, upTo.New - before.New}
		before = upTo
		l.Gap += max(sums.Old-sums.New, sums.New-sums.Old)
		if slices.ContainsFunc(v.spans, func(s *span) bool { return s.from < month.until && s.until > month.from }) {
			l.Months = append(l.Months, sums)
		}
	}
}
