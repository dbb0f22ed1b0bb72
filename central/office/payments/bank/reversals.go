package bank

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/payments/intake"
	"meridian/internal/format/bankfile"
)

// original is a credit that a debit may take back.
type original struct {
	*line
	score int // 2 for a shared reference, and 1 for the same party
}

// planDebit finds out whether a debit takes a customer's payment back. payers are the accounts that its payee has
// paid for.
func (p *planner) planDebit(ctx context.Context, l *line, payers []string) error {
	found, err := p.originals(ctx, l)
	if err != nil {
		return err
	}
	called := returnWords.MatchString(l.Details.Text)
	if !l.Details.Reversal {
		for _, o := range found {
			payers = slices.AppendSeq(slices.Clone(payers), maps.Keys(o.accounts()))
		}
		if paidOut, err := p.paidOut(ctx, l, payers); err != nil || paidOut {
			l.set(Ignored, Payout)
			return err
		}
	}
	switch {
	case len(found) > 0 && (l.Details.Reversal || called) && !slices.ContainsFunc(found, func(o original) bool {
		return o.score == found[0].score && (len(o.Bookings) == 0 && o.ID != found[0].ID || !maps.Equal(o.accounts(), found[0].accounts()))
	}):
		return p.takeBack(ctx, l, found[0].line)
	case l.Details.Reversal:
		l.set(Unidentified, NoOriginal)
	case len(payers) > 0 || len(found) > 0:
		l.set(Unidentified, PossibleReturn)
	}
	return nil
}

// paidOut reports whether the debit is the transfer of a payout that is booked already.
func (p *planner) paidOut(ctx context.Context, l *line, accounts []string) (bool, error) {
	const within = 31 * 24 * time.Hour
	if len(accounts) == 0 {
		return false, nil
	}
	return db.Value[bool](ctx, p.tx, "find a payout", `SELECT EXISTS (SELECT 1 FROM centre_movements
		WHERE account = ANY($1::TEXT[]) AND at_us >= $2 AND kind = $3 AND amount = $4)`,
		accounts, midnight(l.Day).Add(-within).UnixMicro(), string(payments.Payout), int64(l.Amount))
}

func (p *planner) takeBack(ctx context.Context, l, credit *line) error {
	ids := slices.DeleteFunc(db.Column(credit.Bookings, func(b booking) string { return b.Payment }), func(id string) bool { return id == "" })
	whole, err := db.Values[string](ctx, p.tx, "check payments", `SELECT p.id FROM published.payments AS p
		WHERE p.id = ANY($1::TEXT[]) AND `+intake.Unreversed, ids)
	if err != nil {
		return err
	}
	switch {
	case len(whole) < len(ids):
		l.set(Unidentified, AlreadyReversed)
		return nil
	// the money may have been credited by other means
	case len(ids) == 0 && (credit.Reason == Duplicate || credit.State == Ignored && credit.Reason == ByPerson):
		l.set(Unidentified, PossibleReturn)
		return nil
	case len(credit.Bookings) == 0:
		l.set(Ignored, ByOriginal)
	default:
		l.Bookings = credit.Bookings
		l.set(Reversal, ByOriginal)
		if err := p.hold(ctx, l); err != nil || l.State != Reversal {
			return err
		}
		if err := p.holdOverLimit(ctx, l); err != nil || l.State != Reversal {
			return err
		}
	}
	p.returned[credit.ID] = credit
	return nil
}

// originals returns the earlier credits of the same amount that share a reference or the party with a debit. The
// likeliest comes first, and of equals the latest.
func (p *planner) originals(ctx context.Context, l *line) (out []original, _ error) {
	const mostPerTerm, shortestReference = 50, 4
	d := &l.Details
	quoted := word.FindAllString(d.Text, maxMentions)
	terms := p.originalTerms(l)
	for _, w := range quoted {
		if hasDigit(w) {
			terms = append(terms, p.hash("reference", l.Amount, l.Currency, w))
		}
	}
	type match struct{ Line string }
	found, err := db.PerKey[match](ctx, p.tx, "find originals", `SELECT line FROM bank_terms WHERE term = ? AND day <= $1 ORDER BY day DESC LIMIT $2`,
		db.Column(terms, func(term string) []any { return []any{term} }), l.Day, mostPerTerm)
	if err != nil {
		return nil, err
	}
	credits, err := p.readLines(ctx, p.tx, `id = ANY($1::TEXT[])`, db.Column(found, func(m match) string { return m.Line }))
	for _, term := range terms {
		credits = append(credits, p.credits[term]...)
	}
	for _, c := range credits {
		if c.Amount != -l.Amount || cmp.Or(p.lines[c.ID], c).State == Repeated { // a batch's part is found by the batch's sum too
			continue
		}
		if c.Day > l.Day || c.State == Returned || c.Details.Reversal || p.returned[c.ID] != nil ||
			slices.ContainsFunc(out, func(o original) bool { return o.ID == c.ID }) {
			continue
		}
		o, e := original{line: c}, &c.Details
		names := func(reference string) bool { return same(reference, e.Reference) || same(reference, e.BankReference) }
		if same(d.PartyAccount, e.PartyAccount) && !conflict(d.Party, e.Party) || d.PartyAccount == "" && same(d.Party, e.Party) {
			o.score = 1
		}
		// The bank's flag or the party must back a short reference, such as the number of a payment order.
		sure := o.score > 0 || same(d.PartyAccount, e.PartyAccount)
		shared := slices.ContainsFunc(slices.Concat(quoted, []string{d.Reference, d.BankReference}), func(w string) bool {
			return names(w) && (sure || len(w) >= shortestReference || d.Reversal && w == d.Reference)
		})
		if shared && !conflict(d.PartyAccount, e.PartyAccount) {
			o.score += 2
		}
		if o.score > 0 {
			out = append(out, o)
		}
	}
	slices.SortFunc(out, func(a, b original) int {
		return cmp.Or(b.score-a.score, cmp.Compare(b.Day, a.Day), cmp.Compare(a.ID, b.ID))
	})
	return out, err
}

func same(a, b string) bool {
	return bankfile.Compact(a) != "" && bankfile.Compact(a) == bankfile.Compact(b)
}

func conflict(a, b string) bool { return a != "" && b != "" && !same(a, b) }
