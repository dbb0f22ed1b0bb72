package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Change ends the old plan's charges at an instant and begins the new one's, whose one-time charges are then due. The
// day of the change belongs to the new plan. Unused days are refunded if their fee is refundable. Otherwise they run on
// in place of the new plan's fees or, if those are higher, are carried over. See docs/office/plan-changes.md.
func Change(from, to *Plan, s *State, f *Facts, at int64) ([]Charge, error) {
	if from.Before.ChangeWithoutCarry {
		return changeWithoutCarry(from, to, s, f, at)
	}
	earlier, err := from.Finish(s, f)
	if err != nil {
		return nil, err
	}
	now := at
	at = from.nearPeriodEnd(s, now)
	from.listImported(s, f, at)
	start, suspended := from.runsOnUntil(s, Yearly(to.Offering), at), s.suspended()
	imported, err := from.carryImported(s, f, start, at)
	if err != nil {
		return nil, err
	}
	paused, err := from.closePaused(s, f.changing(s, from, to, at), at, start)
	if err != nil {
		return nil, err
	}
	former := from.divide(s, start, at)
	closing, err := from.close(s, f.changing(s, from, to, at), at, byChange)
	if err != nil {
		return nil, err
	}
	whole, err := from.carryArrears(s, closing, at)
	if err != nil {
		return nil, err
	}
	forfeited, err := from.forfeit(s, at)
	if err != nil {
		return nil, err
	}
	for _, c := range slices.Clone(forfeited) {
		start = max(start, at+1) // the new fee may have this one's name, and then needs another key
		forfeited = append(forfeited, carried(c, at, c.Amount+c.Counted))
	}
	s.addCarried(slices.Concat(paused, imported, whole, forfeited))
	s.Parts = make([]Part, len(to.Recurring))
	for i := range to.Recurring {
		r := &to.Recurring[i]
		s.Parts[i] = to.beginAfter(from, r, begin(s, r, start), now)
		to.continuePeriods(s, r.Name)
		if suspended {
			to.interrupt(&s.Parts[i])
		}
	}
	s.Bought, s.Once, s.Version, s.Former = now, 0, to.Version, former
	return slices.Concat(earlier, paused, closing, imported, whole, forfeited), nil
}

// EndMargin is how many seconds before the end of a period a change counts as made at that end. The centre schedules a
// change a little early, so that the old plan is not renewed first.
const EndMargin = 30 * 60

// nearPeriodEnd returns the end of a period that is at most EndMargin ahead, or else now.
func (p *Plan) nearPeriodEnd(s *State, now int64) int64 {
	for _, l := range p.terms(s) {
		end := l.Next
		if l.fee.Due == tariff.Arrears && end <= now {
			end = p.span(l.fee, l.Part).until
		}
		staysPaid := !p.Before.RefundsLastBarredDay && (!s.suspended() || p.keepsWhole()) && l.fee.Due != tariff.Arrears
		if (s.Paused == 0 || staysPaid) && now < end && end <= now+EndMargin {
			return end
		}
	}
	return now
}

// imported reports whether another billing system has charged a fee's days after an instant.
func (s *State) imported(l term, at int64) bool {
	return l.former == nil && s.Rest > at && l.Paid == 0 && l.Next > at
}

// runsOnUntil returns the latest end of paid fees that are not refundable and cost as much as a plan with a yearly
// price, or else at. Fees that end later are carried over, so only those that end together count.
func (p *Plan) runsOnUntil(s *State, price money.Amount, at int64) int64 {
	terms := slices.DeleteFunc(p.terms(s), func(l term) bool {
		return !s.imported(l, at) && (!l.paid(at) || refundable(l.fee))
	})
	until, ending := at, map[int64]money.Amount{}
	for _, l := range terms {
		if ending[l.Next] += yearly(l.charged()); ending[l.Next] >= price {
			until = max(until, l.Next)
		}
	}
	return until
}

// divide returns the paid periods that run on until start. It prepares the others for close, which gives their unused
// days back: in money, or as an amount that is carried over.
func (p *Plan) divide(s *State, start, at int64) (former []Former) {
	for _, l := range p.terms(s) {
		if !l.paid(at) {
			continue
		}
		if !refundable(l.fee) && l.To <= start {
			former = append(former, l.keep(p.Offering))
			l.Paid, l.Counted = 0, 0
			continue
		}
		if l.Interrupted.ByDays = true; !refundable(l.fee) {
			l.Counted = l.Paid
		}
	}
	return former
}

// carryImported carries over the value of the days that another billing system has charged and that do not
// run on until start.
func (p *Plan) carryImported(s *State, f *Facts, start, at int64) (charges []Charge, _ error) {
	rest := int64(0)
	for _, l := range p.terms(s) {
		if !s.imported(l, at) {
			continue
		}
		if l.Next <= start {
			rest = start
			continue
		}
		w := p.span(l.fee, &Part{Anchor: l.Anchor, Next: at})
		value, err := p.ImportedValue(f, l.charged(), at, p.clock(l.fee, l.Anchor).count(at, l.Next), w.next-w.begin)
		if err != nil {
			return nil, err
		}
		if value > 0 {
			charges = append(charges, carried(Charge{Component: l.Component}, at, value))
		}
	}
	s.Rest = rest
	return charges, nil
}

// carryArrears carries over the unused days of the fees in arrears that closing has charged for a whole period.
func (p *Plan) carryArrears(s *State, closing []Charge, at int64) (charges []Charge, _ error) {
	for _, c := range closing {
		if !c.Arrears || c.To != at {
			continue
		}
		r, x := p.recurring(c.Component), s.part(c.Component)
		if prorates(r) {
			continue
		}
		w := p.span(r, &Part{Anchor: x.Anchor, Next: c.From})
		value, err := p.share(c.Amount+c.Counted, w.to-p.clock(r, x.Anchor).day(at), w.to-w.from)
		if err != nil {
			return nil, err
		}
		if value > 0 {
			charges = append(charges, carried(c, at, value))
		}
	}
	return charges, nil
}

// beginAfter completes a part that takes over from another plan's fees at now or later. Its first period is charged
// by days. One that waits for a paid period starts on the date on which that ends, whatever its own zone and time of
// day.
func (p *Plan) beginAfter(old *Plan, r *tariff.Recurring, x Part, now int64) Part {
	if x.Next > now+1 && (r.Anchor == tariff.Calendar || x.Anchor != x.Next) {
		date, _ := old.Rating.Local(x.Next)
		x.Next = max(x.Next, p.clock(r, x.Anchor).instant(date))
	}
	if x.Next > now && r.Due != tariff.Arrears {
		x.From, x.To = now, x.Next
	}
	if w := p.span(r, &x); w.from != w.begin && !prorates(r) {
		x.Interrupted.ByDays = true
	}
	return x
}
