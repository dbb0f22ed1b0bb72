package invoices

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// takenBack stands in daily_charges for the document of the part of a refund that was debited again.
const takenBack = dayend.TakenBack

// Refund is money that the core has given back of one charge: for unused days, or by re-rating. Its Charge is a row of
// daily_charges, with the part of the row's negative amount that belongs to this charge.
type Refund struct {
	projection.Charge
	Of      string    // the document that has the charge; empty while that is not invoiced
	OfDay   time.Time // the day of the charge
	Began   time.Time // of the fee's period
	Until   time.Time // the end of the fee's period
	Earlier bool      // it was made under an earlier release, and goes on the next invoice as it is

	Most money.Amount // the charge's amount

	// Since is the start of a fee's refunded time. Resumed is later only if that time is a pause, and is its end.
	Since, Resumed time.Time
	FirstAt        time.Time // when the region made it
}

// OfPause reports whether the refund is for paused days. Several other refunds of one day span only the time between them.
func (r *Refund) OfPause() bool {
	return r.Kind == projection.FeeRefund && r.Resumed.After(r.Since) && r.Since.Before(r.FirstAt)
}

// pausedPart returns how much of the refund is for paused days. A change or an end on the day of the resumption adds the
// later days to the same row, which is then worth over a day more than the pause.
func (r *Refund) pausedPart() money.Amount {
	if !r.OfPause() {
		return 0
	}
	days := func(from, until time.Time) int64 { // an hour may be a change of the clocks
		return max(int64(until.Sub(from)/time.Hour+22)/24, 1)
	}
	paused, whole, unit := days(r.Since, r.Resumed), days(r.Began, r.Until), r.Currency.MinorUnit()
	if -r.Amount <= scale(r.Most, paused+2, whole, unit) {
		return -r.Amount
	}
	return scale(r.Most, paused, whole, unit)
}

// IsDue reports whether the refund waits for its credit note. One that rounds to nothing goes on the next invoice.
func (r *Refund) IsDue() bool {
	return r.Invoice == "" && r.Of != "" && !r.Earlier && -2*r.Amount >= r.Currency.MinorUnit()
}

// Refunds lists the accounts' refunds that are on no document. One whose charge is unknown is left out.
func Refunds(ctx context.Context, tx store.Tx, accounts []string) ([]Refund, error) {
	return readRefunds(ctx, tx, accounts, false)
}

// refundedOfComponent is what the correction c gives back of the component of the row r. It is NULL unless the
// correction is billed by component.
const refundedOfComponent = `SELECT sum(CASE WHEN x.part -> 'charged' ->> 'Component' = r.component
		THEN 0 - (x.part -> 'charged' ->> 'Billed')::INT8 ELSE 0 END)::INT8 AS refunded
	FROM jsonb_array_elements(c.refunds::JSONB) AS x (part)
	WHERE r.component <> '' AND x.part -> 'charged' ->> 'Billed' IS NOT NULL`

// readRefunds also returns, if billed is set, the refunds on documents that name no invoice. Where a refund may belong to
// several charges, the newest takes as much as it can.
func readRefunds(ctx context.Context, tx store.Tx, accounts []string, billed bool) ([]Refund, error) {
	which := `r.invoice = ''`
	if billed {
		which = `r.invoice <> '` + takenBack + `' AND NOT EXISTS (SELECT 1 FROM invoices AS n WHERE n.id = r.invoice AND n.corrects <> '')`
	}
	const same = `f.account = r.account AND f.subscription = r.subscription AND f.offering = r.offering AND f.amount > 0`
	rows, err := db.Rows[Refund](ctx, tx, "find the charges of refunds", `SELECT r.account, r.day, r.subscription, r.kind, r.offering, r.component,
			r.currency, r.invoice, r.amount, o.invoice AS of, o.day AS of_day, o.began, o.until, o.most,
			r.period_start AS since, r.period_end AS resumed, r.first_at,
			(extract(epoch FROM r.last_at) * 1000000)::INT8 <= `+sinceSQL+` AS earlier
		FROM daily_charges AS r JOIN LATERAL (
			SELECT f.invoice, f.day, f.first_at, f.period_start AS began, f.period_end AS until, f.amount AS most FROM daily_charges AS f
			WHERE r.kind = 'fee_refund' AND `+same+` AND f.kind = 'fee' AND f.component = r.component
				AND f.day <= r.day AND f.first_at <= r.last_at AND f.first_at < r.period_end + INTERVAL '1 second'
				AND f.period_end > r.period_start
			UNION ALL SELECT u.invoice, max(u.day), max(u.first_at), max(u.first_at), max(u.first_at), sum(k.refunded)::INT8 FROM (
					SELECT coalesce(p.refunded, c.refunded - c.owed) AS refunded,
						to_timestamp(coalesce(e.at_us::FLOAT8 * 0.000001, c.session_start::FLOAT8)) AS used_at
					FROM corrections AS c LEFT JOIN ledger_entries AS e ON e.region = c.region AND e.epoch = c.epoch AND e.seq = c.seq
					CROSS JOIN LATERAL (`+refundedOfComponent+`) AS p
					WHERE r.kind = 'correction' AND c.account = r.account AND c.subscription = r.subscription
					AND c.offering = r.offering AND coalesce(p.refunded, c.refunded - c.owed) > 0
						AND to_timestamp(c.at_us::FLOAT8 * 0.000001) BETWEEN r.first_at AND r.last_at + INTERVAL '1 second' OFFSET 0) AS k
				LEFT JOIN (SELECT f.invoice, f.day, f.first_at, lead(f.first_at) OVER (ORDER BY f.first_at, f.invoice DESC) AS next_at
					FROM daily_charges AS f WHERE `+same+` AND f.kind = 'usage') AS u ON u.first_at <= k.used_at
					AND (u.next_at IS NULL OR k.used_at < u.next_at)
			GROUP BY u.invoice HAVING count(u.day) > 0) AS o ON TRUE
		WHERE r.account = ANY($1::TEXT[]) AND r.kind IN ('fee_refund', 'correction') AND r.amount < 0 AND `+which+`
		ORDER BY r.account, r.day, r.subscription, r.kind, r.offering, r.component, r.invoice, o.first_at DESC, o.invoice`, accounts)
	given := map[projection.Charge]money.Amount{} // by the row of a refund, and by that of a fee
	out := rows[:0]
	for i := range rows {
		r := rows[i]
		row, charge := r.Charge, r.Charge
		charge.Day, charge.Invoice, charge.Amount = r.OfDay, r.Of, 0
		if part := min(-row.Amount-given[row], r.Most-given[charge]); part > 0 {
			given[row], given[charge], r.Amount = given[row]+part, given[charge]+part, -part
			out = append(out, r)
		}
	}
	return out, err
}

// Describe gives a note's line for a refund its text and its days.
type Describe func(language string, r *Refund, l *Line)

// refundPlan is what becomes of the refunds that are due.
type refundPlan struct {
	notes  []*Invoice
	parts  []projection.Charge
	excess []payments.Adjustment
}

func (s *Service) planRefunds(ctx context.Context, tx store.Tx, accounts []string, describe Describe) (p refundPlan, _ error) {
	due, err := Refunds(ctx, tx, accounts)
	if due = slices.DeleteFunc(due, func(r Refund) bool { return !r.IsDue() }); err != nil || len(due) == 0 {
		return p, err
	}
	docs, err := s.LoadMany(ctx, tx, slices.Compact(slices.Sorted(slices.Values(db.Column(due, func(r Refund) string { return r.Of })))))
	if err != nil {
		return p, err
	}
	others, err := readRefunds(ctx, tx, accountsOf(docs), true)
	if err != nil {
		return p, err
	}
	left, err := readRemainders(ctx, tx, docs, slices.DeleteFunc(others, func(r Refund) bool { return r.IsDue() }))
	if err != nil {
		return p, err
	}
	slices.SortFunc(docs, oldestFirst)
	for _, v := range docs {
		note := v.note(KindCreditNote, "")
		note.ID, note.Booked = s.env.NewID(), true
		for i := range due {
			if due[i].Of == v.ID {
				p.add(note, v, left[v.ID], &due[i], due[i].pausedPart(), describe)
			}
		}
		for i := range note.Lines {
			l := &note.Lines[i]
			if i == 0 || l.From.Before(note.From) {
				note.From = l.From
			}
			if i == 0 || l.To.After(note.To) {
				note.To = l.To
			}
		}
		if len(note.Lines) > 0 {
			p.notes = append(p.notes, note)
		}
	}
	return p, nil
}

// add puts a refund on the note for its invoice v, on the terms of the lines that it reduces. What earlier credits have
// given back of those lines already is debited again. paused is the refund's part that is for paused days.
func (p *refundPlan) add(note, v *Invoice, left remainders, r *Refund, paused money.Amount, describe Describe) {
	lines, unit := v.linesOf(&r.Charge, r.OfDay), v.Currency.MinorUnit()
	var discount money.Amount // paused days are given back at their price after credit notes
	if len(lines) > 0 {
		discount = left[lines[0]].reducedPart(&v.Lines[lines[0]], paused, unit)
	}
	rest, first, credited := -r.Amount-discount, len(note.Lines), money.Amount(0)
	credit := func(l Line, exact money.Amount) *Line {
		l.Corrects = 0
		l.Kind, l.Component, l.Quantity, l.Unit, l.Discount, l.Exact, l.Amount = string(r.Kind), r.Component, 0, UnitPiece, 0, -exact, -scale(exact, 1, 1, unit)
		describe(v.Language, r, &l)
		rest, note.Lines = rest-exact, append(note.Lines, l)
		return &note.Lines[len(note.Lines)-1]
	}
	for _, n := range lines {
		had, has := v.Lines[n].Net+v.Lines[n].Tax, left[n].gross()
		if v.Lines[n].NetPrice { // the ledger has the price without tax
			had, has = v.Lines[n].Net, left[n].net
		}
		credited += had - has
		if exact := min(rest, has); 2*exact >= unit {
			l := credit(v.Lines[n], exact)
			l.Corrects, l.most = n+1, new(left[n])
			if note.Compute() == nil {
				left[n].net, left[n].tax = left[n].net+l.Net, left[n].tax+l.Tax
			}
		}
	}
	closePart := func(document string, amount money.Amount) {
		part := r.Charge
		part.Invoice, part.Amount = document, -amount
		p.parts = append(p.parts, part)
	}
	excess := min(rest, credited)
	if 2*excess < unit {
		excess = 0
	}
	if rest -= excess; 2*rest >= unit { // re-rating can give back what it had added on another invoice
		like := v.Lines[cmp.Or(lines...)]
		like.Account, like.Subscription, like.Offering, like.Ref = r.Account, r.Subscription, r.Offering, ""
		credit(like, rest)
	} else if len(note.Lines) == first {
		excess += rest
	}
	excess += discount
	if excess > 0 {
		closePart(takenBack, excess)
		p.excess = append(p.excess, payments.Adjustment{Key: "invoice/refund/" + note.ID + "/" + strconv.Itoa(len(p.excess)),
			Account: r.Account, Kind: payments.RefundReduced, Amount: excess, Reason: v.Number})
	}
	if len(note.Lines) > first {
		note.Lines[len(note.Lines)-1].Exact -= rest
		closePart(note.ID, -r.Amount-excess)
	}
}

// IssueRefunds issues a credit note for each invoice of which the core has refunded something, and returns the notes. It
// takes one statement if there is none.
func (s *Service) IssueRefunds(ctx context.Context, tx store.Tx, accounts []string, describe Describe) ([]*Invoice, error) {
	p, err := s.planRefunds(ctx, tx, accounts, describe)
	if err != nil {
		return nil, err
	}
	if err := projection.CloseParts(ctx, tx, p.parts); err != nil {
		return nil, err
	}
	if err := s.adjust(ctx, tx, p.excess); err != nil {
		return nil, err
	}
	var refunds, corrections []*Invoice
	for _, note := range p.notes {
		if note.isCorrection() {
			corrections = append(corrections, note)
		} else {
			refunds = append(refunds, note)
		}
	}
	if err := s.Issue(context.WithValue(ctx, refunding{}, true), tx, refunds); err != nil {
		return nil, err
	}
	return p.notes, s.Issue(ctx, tx, corrections) // unlike a refund, a correction lifts a suspension
}

// Correctable returns those of the accounts that have had a document or a write-off.
func Correctable(ctx context.Context, tx store.Tx, accounts []string) ([]string, error) {
	return db.Values[string](ctx, tx, "find accounts with documents", `SELECT account FROM invoice_shares WHERE account = ANY($1::TEXT[])
		UNION SELECT account FROM adjustments WHERE account = ANY($1::TEXT[]) AND kind = 'write_off' ORDER BY account`, accounts)
}

// RefundEffect returns what a refund of the parts of a subscription's current fee would add to the balance, after the
// tax on a net price, and less what was credited or written off before. The parts are on one invoice. paused says
// that the refund is for paused days.
func (s *Service) RefundEffect(
	ctx context.Context, tx store.Tx, account, subscription string, parts []tariff.Portion, paused bool,
) (amount money.Amount, _ error) {
	for _, p := range parts {
		amount += p.Amount
	}
	found, err := db.Rows[Refund](ctx, tx, "find the current fee", `SELECT account, subscription, offering, component, currency, invoice AS of, day AS of_day
		FROM daily_charges WHERE account = $1 AND subscription = $2 AND component = ANY($3::TEXT[]) AND kind = 'fee' AND amount > 0 AND period_end > $4
		ORDER BY first_at DESC, invoice LIMIT 1`, account, subscription, db.Column(parts, func(p tariff.Portion) string { return p.Name }), s.env.Now())
	if err != nil || len(found) == 0 || found[0].Of == "" {
		return amount, err
	}
	r := &found[0]
	v, err := s.Load(ctx, tx, r.Of)
	if err != nil {
		return 0, err
	}
	left, err := linesLeft(ctx, tx, v)
	if err != nil {
		return 0, err
	}
	note := v.note(KindCreditNote, "")
	for _, p := range parts {
		if r.Kind, r.Component, r.Amount = projection.FeeRefund, p.Name, -p.Amount; p.Amount > 0 {
			var ofPause money.Amount
			if paused {
				ofPause = p.Amount
			}
			new(refundPlan).add(note, v, left, r, ofPause, func(string, *Refund, *Line) {})
		}
	}
	err = note.Compute()
	return -note.Total - min(v.WrittenOff, max(-note.Total-v.Open, 0)), err
}
