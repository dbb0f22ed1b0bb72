package invoices

// LineRates is a subquery for reports: each line with its tax rate in millionths. The rate is negative if the invoice
// added the tax to a net price.
const LineRates = `(SELECT invoice, account, subscription, kind, offering, component, ref, period_from,
	CASE WHEN net_price THEN 0 - tax_rate ELSE tax_rate END AS rate FROM invoice_lines)`

// LineTaxes is a subquery for reports: each line with its days, its amounts, and its tax rate in millionths.
const LineTaxes = `(SELECT invoice, account, subscription, kind, offering, component, period_from, period_to,
	net, tax, tax_code, tax_rate, net_price FROM invoice_lines)`

// ChargedFees is a subquery for reports: the fees that a refund can reduce.
const ChargedFees = `(SELECT account, subscription, offering, component, day, first_at, period_end
	FROM daily_charges WHERE kind = 'fee' AND amount > 0)`

// TakenBack is the invoice of a row of daily_charges that a movement of the kind refund_reduced cancels.
const TakenBack = takenBack

// SignedRate is the line's rate as LineRates has it.
func (l *Line) SignedRate() int64 {
	if l.NetPrice {
		return -int64(l.TaxRate)
	}
	return int64(l.TaxRate)
}
