package replay

import (
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Had is what an allowance had when a life began in its midst.
type Had struct {
	First, Last Given // when it was given
	Value       int64
	Debt        int64 // used ahead of its next period
}

// Begin has a life begin at an instant, Unix seconds, with what allowances had then. Totals are of all
// entries before, gave those of them that gave each allowance first and last, in their order. It is
// false where these do not tell. They say neither how much money there was to use, nor what each had
// of a shared allowance, nor which usage had crossed a threshold.
func (l *Life) Begin(at int64, totals []journal.Total, gave []*journal.Entry) bool {
	l.From = at
	for _, e := range gave {
		g, ok := givenBy(e)
		if !ok || journal.ReadActed(e.Detail).Threshold != "" {
			return false
		}
		l.Given = append(l.Given, g)
		if h := l.had(e.Bucket); h != nil {
			h.Last = g
			continue
		}
		if slices.ContainsFunc(l.Had, func(h Had) bool { return h.First.Allowance == g.Allowance && h.First.Subscription == g.Subscription }) {
			return false // an epoch before had it too
		}
		l.Had = append(l.Had, Had{First: g, Last: g})
	}
	for i := range totals {
		t := &totals[i]
		if t.Kind == journal.KindUsage || t.Kind == journal.KindGiven {
			l.served(t.Subscription, t.First/1_000_000)
		}
		n, debt := t.Amount, int64(0)
		switch {
		case t.Kind == journal.KindPromoted:
			continue
		case t.Kind == journal.KindBorrowed:
			debt = n
		case t.Kind == journal.KindRepaid:
			n, debt = -n, -n
		case t.Kind.Spends():
			n = -n
		case !t.Kind.TakesIn():
			continue
		}
		switch h := l.had(t.Bucket); {
		case h != nil:
			h.Value, h.Debt = h.Value+n, h.Debt+debt
		case !t.Unit.IsMoney():
			return false
		}
	}
	return true
}

func (l *Life) had(bucket string) *Had {
	i := slices.IndexFunc(l.Had, func(h Had) bool { return h.First.Bucket == bucket })
	if i < 0 {
		return nil
	}
	return &l.Had[i]
}

// balance is that of an allowance, with what it had when the life began; nil when it has none yet.
func (c *course) balance(subscription string, v *Version, a *tariff.Allowance) *purse {
	o := ownerOf(subscription, a)
	if b := c.purse(o); b != nil || len(c.Had) == 0 {
		return b
	}
	f, told := c.told(o, a)
	h := c.had(f.Bucket)
	if !told || h == nil {
		return nil
	}
	b := c.open(o, a)
	b.value, b.debt, b.given, b.from, b.first = h.Value, h.Debt, a.Amount, h.Last.From, h.First.From
	if a.Anchor == tariff.Calendar || a.Every == nil {
		b.first = h.First.At
	}
	if h.Last.Until != 0 {
		b.expires, b.byFee, b.divided = h.Last.Until, true, h.Last.Share
	} else if first := b.first; a.Every != nil {
		_, b.expires = v.Period(a, first, b.from)
	} else {
		_, b.expires = v.Period(a, h.Last.At, h.Last.At)
	}
	return b
}

// resume has a component of a session, or of a period, that had begun before the life did go on from
// what its record says. By the versions at hand it is to be known from its beginning.
func (c *course) resume(s *stood, x *Used, p *piece) bool {
	if x.By == c.Wrong || x.By == c.Right {
		return false
	}
	s.at.Context.Component = p.component
	if p.part != nil {
		s.at.State, s.at.Draws = p.part.Before, draws(p.part)
		s.at.Ledger = s.at.Unborne(s.by.Plan)
		return true
	}
	t, err := s.by.Plan.Resume(s.at.Context, x.Entry.Usage.Before)
	s.at.State = t
	return err == nil
}
