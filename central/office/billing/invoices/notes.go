package invoices

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
)

// Credit asks for a credit note. Its amounts are positive and include tax. Without Amount and Lines it credits all
// that is left of the invoice.
type Credit struct {
	Reason string
	Amount money.Amount // spread over the invoice's lines in proportion
	Lines  []LineCredit
}

// LineCredit credits one line of an invoice.
type LineCredit struct {
	Line   int          // from 1
	Amount money.Amount // 0 for all that is left of it
}

// isCorrectable reports whether a note may refer to it. A bill whose credits exceed its charges is a credit note, and
// those charges can be given back like any others.
func (v *Invoice) isCorrectable() bool {
	return v.isDebt() || v.State != Draft && v.Booked && v.Corrects == ""
}

// Creditable is how much of a document can still be credited.
func (v *Invoice) Creditable() money.Amount {
	if !v.isCorrectable() || !v.Kind.IsDocument() {
		return 0
	}
	return max(v.Total-v.Credited-v.WrittenOff, 0)
}

func errNoDebt(v *Invoice) error {
	return fault.New(fault.Conflict, "id", v.ID, "only an issued invoice or debit note can be corrected", "choose the invoice itself")
}

func errNothingOpen(v *Invoice) error {
	return fault.New(fault.Conflict, "id", v.ID, "nothing is open on this document", "choose an invoice that is not settled")
}

// note starts a note that refers to v.
func (v *Invoice) note(kind Kind, reason string) *Invoice {
	return &Invoice{Kind: kind, Entity: v.Entity, Account: v.Account, Customer: v.Customer, Region: v.Region, Currency: v.Currency,
		Language: v.Language, From: v.From, To: v.To, Corrects: v.ID, Reason: reason, Buyer: v.Buyer}
}

// CreditNote builds a credit note for a loaded invoice. Pass it to Issue.
func CreditNote(ctx context.Context, tx store.Tx, v *Invoice, c Credit) (*Invoice, error) {
	left, err := linesLeft(ctx, tx, v)
	if err != nil {
		return nil, err
	}
	return v.creditNote(left, c)
}

func (v *Invoice) creditNote(rest remainders, c Credit) (*Invoice, error) {
	if !v.isCorrectable() || !v.Kind.IsDocument() {
		return nil, errNoDebt(v)
	}
	left := db.Column(rest, remainder.gross)
	most := rest.creditable(v)
	if len(c.Lines) > 0 {
		most = rest.chargesLeft(v)
	}
	amounts, err := v.creditAmounts(left, most, c)
	if err != nil {
		return nil, err
	}
	mirror := v.Credited == 0 && sum(left) == v.Total && slices.Equal(amounts, left)
	note := v.note(KindCreditNote, c.Reason)
	for i, l := range v.Lines {
		switch {
		case mirror:
			l.Amount, l.Discount = -l.Amount, -l.Discount
		case amounts[i] != 0: // priced with tax, so that the note's total is exactly what was asked for
			l.Amount, l.NetPrice, l.Quantity, l.Unit, l.Discount = -amounts[i], false, 0, UnitPiece, 0
			l.most = &rest[i]
		default:
			continue
		}
		l.Corrects, l.Exact, l.Ref = i+1, 0, ""
		note.Lines = append(note.Lines, l)
	}
	return note, note.Compute()
}

// CreditFees credits up to an amount of an account's invoiced fees for the day of an instant, and returns the rest.
func (s *Service) CreditFees(ctx context.Context, tx store.Tx, account string, at time.Time, amount money.Amount, reason string) (money.Amount, error) {
	fees, err := db.Rows[struct {
		Invoice string
		N       int
	}](ctx, tx, "find invoiced fees", `SELECT l.invoice, l.n FROM invoice_shares AS s JOIN invoice_lines AS l ON l.invoice = s.invoice AND l.account = s.account
		WHERE s.account = $1 AND s.kind IN ('invoice', 'credit_note') AND s.issued_at IS NOT NULL
			AND l.kind = 'fee' AND l.amount > 0 AND $2::DATE BETWEEN l.period_from AND l.period_to
		ORDER BY s.issued_at DESC, l.amount DESC, l.n`, account, Day(at.In(s.zone)))
	if err != nil {
		return 0, err
	}
	for _, fee := range fees {
		v, err := s.Load(ctx, tx, fee.Invoice)
		if err != nil {
			return 0, err
		}
		left, err := s.uncarried(ctx, tx, v, fee.N)
		if err != nil {
			return 0, err
		}
		if left = min(left, amount); left == 0 {
			continue
		}
		note, err := CreditNote(ctx, tx, v, Credit{Reason: reason, Lines: []LineCredit{{fee.N, left}}})
		if err != nil {
			return 0, err
		}
		if err := s.Issue(ctx, tx, []*Invoice{note}); err != nil {
			return 0, err
		}
		amount -= left
	}
	return amount, nil
}

// creditAmounts returns what to credit of each line.
func (v *Invoice) creditAmounts(left []money.Amount, most money.Amount, c Credit) ([]money.Amount, error) {
	switch {
	case most == 0:
		return nil, fault.New(fault.Conflict, "id", v.ID, "nothing is left to credit on this document", "see its credit notes, refunds and write-offs")
	case c.Amount != 0 && len(c.Lines) > 0:
		return nil, fault.Bad("amount", c.Amount.String(), "amount and lines exclude each other", "give one of them")
	case len(c.Lines) == 0 && (c.Amount == 0 || c.Amount == most) && sum(left) == most:
		return left, nil
	case len(c.Lines) == 0 && c.Amount == 0:
		return Spread(most, left, v.Currency.MinorUnit()), nil
	case len(c.Lines) == 0:
		if err := v.checkAmount("amount", c.Amount, most); err != nil {
			return nil, err
		}
		return Spread(c.Amount, left, v.Currency.MinorUnit()), nil
	}
	amounts := make([]money.Amount, len(left))
	for i, l := range c.Lines {
		field, n := fmt.Sprintf("lines[%d]", i), l.Line-1
		if n < 0 || n >= len(left) || amounts[n] != 0 || left[n] <= 0 {
			return nil, fault.Bad(field+".line", fmt.Sprint(l.Line), "the invoice has no such line to credit",
				"name each line once, and only lines with an amount left")
		}
		if amounts[n] = l.Amount; l.Amount == 0 {
			amounts[n] = left[n]
		}
		if err := v.checkAmount(field+".amount", amounts[n], left[n]); err != nil {
			return nil, err
		}
	}
	return amounts, v.checkAmount("lines", sum(amounts), most)
}

func (v *Invoice) checkAmount(field string, a, most money.Amount) error {
	switch {
	case a <= 0:
		return fault.Bad(field, a.String(), "the amount must be more than zero", "leave out the sign")
	case a%v.Currency.MinorUnit() != 0:
		return fault.Bad(field, a.String(), "the amount has too many decimals", fmt.Sprintf("use at most %d for %s", v.Currency.Places(), v.Currency))
	case a > most:
		return fault.Bad(field, a.String(), "the amount is too large", "give at most "+AmountText(most, v.Currency))
	}
	return nil
}

func sum(amounts []money.Amount) (total money.Amount) {
	for _, a := range amounts {
		total += a
	}
	return total
}

// Spread divides an amount among the positive weights, in whole units that add up to it.
func Spread(amount money.Amount, weights []money.Amount, unit money.Amount) []money.Amount {
	out := make([]money.Amount, len(weights))
	var all, running, given money.Amount
	for _, w := range weights {
		all += max(w, 0)
	}
	for i, w := range weights {
		if w > 0 {
			running += w
			upTo := scale(amount/unit, int64(running), int64(all), 1) * unit
			out[i], given = upTo-given, upTo
		}
	}
	return out
}

// Debit asks for a debit note of one line.
type Debit struct {
	Reason  string       // also the line's text
	Amount  money.Amount // with tax
	TaxLike int          // the invoice's line whose tax applies, from 1; 0 for a charge outside tax, such as a late fee
}

// DebitNote builds a debit note for a loaded invoice. Pass it to Issue.
func DebitNote(v *Invoice, d Debit) (*Invoice, error) {
	if !v.isCorrectable() {
		return nil, errNoDebt(v)
	}
	if err := v.checkAmount("amount", d.Amount, MaxAmount); err != nil {
		return nil, err
	}
	if d.TaxLike < 0 || d.TaxLike > len(v.Lines) {
		return nil, fault.Bad("tax_like_line", fmt.Sprint(d.TaxLike), "the invoice has no such line", "name one of its lines, or 0 for no tax")
	}
	line := Line{Kind: LineManual, Description: d.Reason, Amount: d.Amount}
	if d.TaxLike > 0 {
		like := &v.Lines[d.TaxLike-1]
		line.TaxCode, line.TaxCategory, line.TaxRate, line.Exemption = like.TaxCode, like.TaxCategory, like.TaxRate, like.Exemption
	}
	note := v.note(KindDebitNote, d.Reason)
	note.Lines = []Line{line}
	return note, note.Compute()
}

// owed returns what is open of each share, but no more than its account's debt. A credit or refund that is not yet
// invoiced lowers the debt and leaves the share open.
func (s *Service) owed(ctx context.Context, tx store.Tx, v *Invoice) ([]money.Amount, error) {
	accounts := accountsOf([]*Invoice{v})
	balances, err := s.env.Core.Payments.BalancesTx(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	found, err := readAllowances(ctx, tx, accounts)
	unspent := map[string]money.Amount{}
	for _, a := range found {
		unspent[a.Account] = a.Unspent
	}
	return db.Column(v.Shares, func(share Share) money.Amount {
		debt := -floor(min(balances[share.Account].Balance-unspent[share.Account], 0), v.Currency.MinorUnit())
		return min(share.Open, debt)
	}), err
}

// WriteOff books an amount of what is open and still owed on a loaded invoice as bad debt, or all of it if amount is 0.
// It returns the amount. The invoice's tax stays payable.
func (s *Service) WriteOff(ctx context.Context, tx store.Tx, v *Invoice, amount money.Amount, reason string) (money.Amount, error) {
	if v.Open <= 0 {
		return 0, errNothingOpen(v)
	}
	if v.Kind == KindDeposit {
		return 0, fault.New(fault.Conflict, "id", v.ID, "a deposit cannot be written off", "end the rental as returned or lost")
	}
	owed, err := s.owed(ctx, tx, v)
	if err != nil {
		return 0, err
	}
	most := floor(sum(owed), v.Currency.MinorUnit())
	if most == 0 {
		return 0, fault.New(fault.Conflict, "id", v.ID, "the account owes nothing", "issue its next invoice, which applies its credits to this one")
	}
	if amount == 0 {
		amount = most
	}
	if amount > most && most < v.Open {
		return 0, fault.New(fault.Conflict, "amount", amount.String(), "this is more than the account owes", "write off at most "+AmountText(most, v.Currency))
	}
	if err := v.checkAmount("amount", amount, most); err != nil {
		return 0, err
	}
	var list []payments.Adjustment
	rest, id := amount, s.env.NewID()
	for i := range v.Shares {
		if part := min(rest, owed[i]); part > 0 {
			account := v.Shares[i].Account
			if err := s.env.BeforeWriteOff(ctx, tx, v.Account, account, part); err != nil {
				return 0, err
			}
			list = append(list, payments.Adjustment{
				Key: "invoice/write-off/" + id + "/" + account, Account: account, Kind: payments.WriteOff, Amount: part,
				Reason: v.Number + ": " + reason,
			})
			gift := giveaway.Gift{Kind: giveaway.WriteOff, Source: id, Account: account, Amount: part,
				Currency: v.Currency, Reason: reason}
			if err := giveaway.Give(ctx, tx, s.env, gift); err != nil {
				return 0, err
			}
			rest -= part
		}
	}
	if err := NameInvoices(ctx, tx, db.Column(list, func(a payments.Adjustment) Target { return Target{a.Key, v.ID} })...); err != nil {
		return 0, err
	}
	if err := s.adjust(ctx, tx, list); err != nil {
		return 0, err
	}
	if err := s.Allocate(context.WithValue(ctx, writingOff{}, true), tx, accountsOf([]*Invoice{v})); err != nil {
		return 0, err
	}
	e := v.event(EventWrittenOff)
	e.Amount = amount
	return amount, s.env.Events.Emit(ctx, tx, e)
}
