package invoices

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// sinceSQL is the Unix microsecond up to which an earlier release made the documents, refunds and payouts.
const sinceSQL = `coalesce((SELECT since_us FROM money_rules WHERE id = 1), 0)`

// remainder is what can still be given back of a line.
type remainder struct {
	net, tax money.Amount
	recent   bool // a credit note of this release names the line

	reducedNet, reducedTax money.Amount // by the credit notes for all of its days, which make each day cheaper
}

// reducedPart returns the part of a refund of some of a line's days that credit notes for all its days have given back.
func (r remainder) reducedPart(l *Line, refund, unit money.Amount) money.Amount {
	reduced, price := r.reducedNet+r.reducedTax, l.Net+l.Tax
	if l.NetPrice {
		reduced, price = r.reducedNet, l.Net
	}
	if reduced <= 0 || price <= 0 {
		return 0
	}
	return min(scale(refund, int64(min(reduced, price)), int64(price), unit), refund)
}

func (r remainder) gross() money.Amount { return r.net + r.tax }

// remainders has one remainder for each line of a document.
type remainders []remainder

func (v *Invoice) asIssued() remainders {
	return db.Column(v.Lines, func(l Line) remainder { return remainder{net: l.Net, tax: l.Tax} })
}

// creditable is the most that a credit note for the whole document can credit.
func (left remainders) creditable(v *Invoice) money.Amount {
	return min(v.Creditable(), max(sum(db.Column(left, remainder.gross)), 0))
}

// LineLeft returns what can still be given back of a line, counted from 1, with tax.
func LineLeft(ctx context.Context, tx store.Tx, v *Invoice, line int) (money.Amount, error) {
	left, err := linesLeft(ctx, tx, v)
	if err != nil {
		return 0, err
	}
	return max(min(left[line-1].gross(), left.chargesLeft(v)), 0), nil
}

// goodwill is what is left of the manual credits on an invoice.
func (left remainders) goodwill(v *Invoice) (sum money.Amount) {
	for n := range left {
		if v.Lines[n].Kind == LineManual {
			sum -= min(left[n].gross(), 0)
		}
	}
	return sum
}

// chargesLeft is the most that credits of single lines can add up to. The customer keeps the goodwill on the invoice,
// as after a region's refund.
func (left remainders) chargesLeft(v *Invoice) money.Amount {
	before := *v
	before.Total += left.goodwill(v)
	return min(before.Creditable(), max(sum(db.Column(left, remainder.gross))+left.goodwill(v), 0))
}

// ChargesLeft returns what a Credit with Lines can credit of each line of an invoice, and in all.
func ChargesLeft(ctx context.Context, tx store.Tx, v *Invoice) (lines []money.Amount, most money.Amount, _ error) {
	left, err := linesLeft(ctx, tx, v)
	if err != nil {
		return nil, 0, err
	}
	return db.Column(left, remainder.gross), left.chargesLeft(v), nil
}

func linesLeft(ctx context.Context, tx store.Tx, v *Invoice) (remainders, error) {
	docs := []*Invoice{v}
	refunds, err := readRefunds(ctx, tx, accountsOf(docs), true)
	if err != nil {
		return nil, err
	}
	left, err := readRemainders(ctx, tx, docs, refunds)
	return left[v.ID], err
}

// readRemainders is the one account of what has been given back on each charge, by document. It counts the lines of credit
// notes that name the charge, and the given refunds, which no such note has.
func readRemainders(ctx context.Context, tx store.Tx, docs []*Invoice, refunds []Refund) (map[string]remainders, error) {
	out, byID := make(map[string]remainders, len(docs)), make(map[string]*Invoice, len(docs))
	for _, v := range docs {
		byID[v.ID], out[v.ID] = v, v.asIssued()
	}
	credited, err := db.Rows[struct {
		Invoice  string
		Line     int
		Net, Tax money.Amount
		At       time.Time
		Since    int64

		Kind                 string
		PeriodFrom, PeriodTo *time.Time
	}](ctx, tx, "read credited lines", `SELECT i.corrects AS invoice, l.corrects AS line, l.net, l.tax, i.created_at AS at, `+sinceSQL+` AS since,
			l.kind, l.period_from, l.period_to
		FROM invoice_shares AS s JOIN invoices AS i ON i.id = s.invoice AND i.account = s.account JOIN invoice_lines AS l ON l.invoice = i.id
		WHERE s.account = ANY($1::TEXT[]) AND s.kind = 'credit_note' AND i.corrects = ANY($2::TEXT[]) AND i.state <> 'draft' AND l.corrects > 0`,
		db.Column(docs, func(v *Invoice) string { return v.Account }), db.Column(docs, func(v *Invoice) string { return v.ID }))
	for _, c := range credited {
		if left := out[c.Invoice]; c.Line <= len(left) {
			r := &left[c.Line-1]
			r.net, r.tax, r.recent = r.net+c.Net, r.tax+c.Tax, r.recent || c.At.UnixMicro() > c.Since
			l := &byID[c.Invoice].Lines[c.Line-1]
			fewerDays := c.PeriodFrom != nil && c.PeriodFrom.After(l.From) || c.PeriodTo != nil && c.PeriodTo.Before(l.To)
			if c.Kind == string(projection.Fee) && !fewerDays {
				r.reducedNet, r.reducedTax = r.reducedNet-c.Net, r.reducedTax-c.Tax
			}
		}
	}
	for _, v := range docs {
		v.netOwnRefunds(out[v.ID])
		v.netRoundedTax(out[v.ID])
	}
	for i := range refunds {
		if r, v := &refunds[i], byID[refunds[i].Of]; v != nil && r.Invoice != v.ID {
			if lines := v.linesOf(&r.Charge, r.OfDay); len(lines) > 0 && v.Lines[lines[0]].Exact > 0 {
				l, left, unit := &v.Lines[lines[0]], &out[v.ID][lines[0]], v.Currency.MinorUnit()
				part := int64(min(-r.Amount, l.Exact))
				gross, tax := scale(l.Net+l.Tax, part, int64(l.Exact), unit), scale(l.Tax, part, int64(l.Exact), unit)
				left.net, left.tax = left.net-gross+tax, left.tax-tax
			}
		}
	}
	return out, err
}

// netOwnRefunds takes the refunds of unused days off the fees that are on the same document. A refund ends its fee, and
// the same days may be charged again at once. So it belongs to the oldest fee for its day that has had no refund yet.
func (v *Invoice) netOwnRefunds(left remainders) {
	refunded := map[int]bool{}
	for i := range v.Lines {
		l := &v.Lines[i]
		if l.Kind != string(projection.FeeRefund) || left[i].gross() >= 0 {
			continue
		}
		var fees []int
		for n := range v.Lines {
			if v.Lines[n].covers(l) && !refunded[n] {
				fees = append(fees, n)
			}
		}
		for n := range slices.Backward(v.Lines) { // one line may have several fees and refunds of a day
			if v.Lines[n].covers(l) && refunded[n] {
				fees = append(fees, n)
			}
		}
		for k, n := range fees {
			fee, refund := &left[n], &left[i]
			net, tax := fee.net+refund.net, fee.tax+refund.tax
			if net+tax >= 0 {
				fee.net, fee.tax, *refund, refunded[n] = net, tax, remainder{}, true
				break
			}
			if k+1 < len(fees) {
				fee.net, fee.tax, refund.net, refund.tax, refunded[n] = 0, 0, net, tax, true
			}
		}
	}
	for n := range v.Lines {
		if tax := left[n].tax; refunded[n] && tax == -v.Currency.MinorUnit() { // the refund was given a cent of tax more than its fee
			v.shiftTax(left, n, func(other int) bool { return !refunded[other] })
		}
	}
}

// covers reports whether a line is a fee for the first day of a refund.
func (l *Line) covers(refund *Line) bool {
	return l.Kind == string(projection.Fee) && l.Amount > 0 && l.Account == refund.Account && l.Subscription == refund.Subscription &&
		l.Offering == refund.Offering && l.Component == refund.Component && !l.From.After(refund.From) && !l.To.Before(refund.From)
}

// netRoundedTax takes the tax that a rounding line took off the document off the line with the most tax at its rate.
// Otherwise the other lines together could give back more tax than the document has. A fee that the same document
// refunds in full has no tax to give.
func (v *Invoice) netRoundedTax(left remainders) {
	for i, l := range v.Lines {
		if l.Kind == LineRounding && left[i].tax < 0 {
			issued := v.asIssued()
			v.netOwnRefunds(issued)
			v.shiftTax(left, i, func(n int) bool { return issued[n].tax > 0 })
		}
	}
}

// shiftTax moves what is left of a line's tax to the line with the most tax at its rate, of those that may take it.
func (v *Invoice) shiftTax(left remainders, i int, may func(line int) bool) {
	tax, most := left[i].tax, -1
	for n, other := range v.Lines {
		if other.TaxRate == v.Lines[i].TaxRate && may(n) && (most < 0 || other.Tax > v.Lines[most].Tax) {
			most = n
		}
	}
	if most >= 0 {
		left[i].net, left[i].tax = left[i].net+tax, 0
		left[most].net, left[most].tax = left[most].net-tax, left[most].tax+tax
	}
}

// linesOf returns the indexes of the lines that a refund of a charge of this day may reduce, the likeliest first. A fee
// has one line. Re-rating may change any usage of its subscription.
func (v *Invoice) linesOf(refund *projection.Charge, day time.Time) (found []int) {
	var others []int
	for i := range slices.Backward(v.Lines) {
		l := &v.Lines[i]
		if l.Account != refund.Account || l.Subscription != refund.Subscription || l.Offering != refund.Offering || l.Amount <= 0 {
			continue
		}
		exact := l.Component == refund.Component && !l.From.After(day)
		switch {
		case refund.Kind == projection.FeeRefund && l.Kind == string(projection.Fee) && exact:
			return []int{i}
		case refund.Kind != projection.Correction || l.Kind != string(projection.Usage):
		case exact:
			found = append(found, i)
		default:
			others = append(others, i)
		}
	}
	return append(found, others...)
}
