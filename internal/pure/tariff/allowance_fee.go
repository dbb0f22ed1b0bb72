package tariff

// Renews reports whether the allowance is one service's own, and every period adds its amount.
func (a *Allowance) Renews() bool {
	return a.Every != nil && a.ValidFor == nil && a.Shared == nil && (a.Rollover == nil || a.Rollover.Add)
}

// PayerOf returns the fee whose days an allowance has, or nil. That is a fee with the same period, if possible also
// with the same anchor. Failing that, an allowance by anniversary counts from the anniversary of a longer fee. A
// shorter fee does not move it, because each late payment would then bring a whole allowance.
func (o *Offering) PayerOf(a *Allowance) *Recurring {
	if !a.Renews() {
		return nil
	}
	var payer *Recurring
	best := 0
	for i := range o.Recurring {
		r, rank := &o.Recurring[i], 0
		switch {
		case r.Every == *a.Every && (r.Anchor == Calendar) == (a.Anchor == Calendar):
			rank = 3
		case r.Every == *a.Every:
			rank = 2
		case r.Anchor != Calendar && a.Anchor != Calendar && r.Every.NominalDays() >= a.Every.NominalDays():
			rank = 1
		}
		if rank > best {
			payer, best = r, rank
		}
	}
	return payer
}

// NominalDays is the period's length with months of 30 days.
func (p Period) NominalDays() int {
	switch p.Unit {
	case Week:
		return 7 * p.Count
	case HalfMonth:
		return 15 * p.Count
	case Month:
		return 30 * p.Count
	case Year:
		return 360 * p.Count
	default:
		return p.Count
	}
}
