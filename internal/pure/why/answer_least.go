package why

// least explains a fee that brings what a component has cost in a period up to what it
// costs at least.
func (x *explain) least(c *charged, s *Charge) {
	l := c.least
	short := max(l.Minimum-l.Usage, 0)
	s.Kind, s.To = Minimum, day(nil, c.from+x.q.Entry.Quantity)
	x.a.Fee.To, x.a.Fee.Whole, x.a.Recomputed = instant(c.from+x.q.Entry.Quantity), l.Minimum.String(), short.String()
	if short != s.Amount {
		x.unexplained("a minimum of %s less %s of usage does not equal the %s charged", l.Minimum, l.Usage, s.Amount)
	}
	for _, v := range x.q.Versions {
		if v.ID != l.Offering || v.Version != l.Version {
			continue
		}
		x.priced(v)
		s.From, s.To = day(v, c.from), day(v, c.from+x.q.Entry.Quantity)
		if v.Minimum(c.component, l.Days, l.Of) != l.Minimum {
			x.unexplained("%s version %d has no minimum of %s for %s", v.ID, v.Version, l.Minimum, c.component)
		}
		return
	}
	x.unexplained("%s version %d, which sets the minimum of %s, is not known", l.Offering, l.Version, l.Minimum)
}
