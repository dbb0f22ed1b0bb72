package charging

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Begins is when the first count of usage was used.
func (s *Session) Begins(p *rating.Plan, u rating.Use) int64 {
	switch {
	case p.Unit(s.Context.Component) != tariff.Seconds:
		return u.From
	case u.New:
		return s.Context.Start
	}
	return s.Context.Start + s.State.Quantity - s.State.Base
}

// Hours cuts usage where one of some windows of the offering begins or ends, time exactly and
// volume in proportion to time, so that each part is paid by the promotions of its time. Of the
// rest nothing is left where usage is not cut.
func (s *Session) Hours(p *rating.Plan, windows []string, u rating.Use) (part, rest rating.Use) {
	timed := p.Unit(s.Context.Component) == tariff.Seconds
	at := s.Begins(p, u)
	end := u.To
	if timed {
		end = at + u.Quantity
	}
	if len(windows) == 0 || u.Quantity <= 0 || end-at > rating.MaxSpanSeconds {
		return u, rating.Use{}
	}
	for begin := at; at < end; {
		next, changes := end, false
		for _, name := range windows {
			in, sure := p.InWindow(p.Window(name), at)
			was, _ := p.InWindow(p.Window(name), begin)
			next, changes = min(next, sure), changes || in != was
		}
		if !changes {
			at = next
			continue
		}
		part, rest = u, u
		if timed {
			part.Quantity, part.To = at-begin, min(u.From+at-begin, u.To)
		} else {
			part.Quantity, _ = money.MulDiv(u.Quantity, at-u.From, u.To-u.From, money.Floor) // less than all of it
			part.To = at
		}
		rest.Quantity, rest.From, rest.New = u.Quantity-part.Quantity, part.To, u.New && part.Quantity == 0
		if part.Quantity > 0 {
			return part, rest
		}
		u, begin = rest, at // nothing was used before
	}
	return u, rating.Use{}
}
