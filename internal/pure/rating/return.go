package rating

// Return gives a period's count back the free units that a refunded event has used, and its place among the free
// events. What was priced stays as it is.
func (p *Plan) Return(component int, t Tally, units int64) Tally {
	units = min(units, t.Free)
	if units <= 0 {
		return t
	}
	if free := p.components[component].freeEvents; free > 0 {
		t, _ = p.Leave(component, t)
		t.Events = max(min(t.Events, free)-1, 0)
	}
	t.Quantity, t.Free = t.Quantity-units, t.Free-units
	t.Base = min(t.Base, t.Quantity)
	return t
}
