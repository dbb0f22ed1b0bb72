package money

// MinorUnit returns the smallest amount that can be paid in the currency, such as a cent.
func (c Currency) MinorUnit() Amount {
	unit := Amount(Micro)
	for range c.Places() {
		unit /= 10
	}
	return unit
}

// WithoutCents lists the currencies that do not have two decimal places, for rules that are written in SQL.
func WithoutCents() []Currency {
	return []Currency{"BHD", "BIF", "CLF", "CLP", "DJF", "GNF", "IQD", "ISK", "JOD", "JPY", "KMF", "KRW", "KWD", "LYD",
		"OMR", "PYG", "RWF", "TND", "UGX", "UYI", "UYW",
		"VND", "VUV", "XAF", "XOF", "XPF"}
}
