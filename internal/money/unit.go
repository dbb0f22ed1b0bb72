package money

// MinorUnit returns the smallest amount that can be paid in the currency, such as a cent.
func (c Currency) MinorUnit() Amount {
	unit := Amount(Micro)
	for range c.Places() {
		unit /= 10
	}
	return unit
}
