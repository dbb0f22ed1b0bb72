package bank

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/payments/intake"
	"meridian/internal/format/bankfile"
	"meridian/internal/pure/money"
)

// digest is a keyed hash. Its callers have checked the data key.
func (s *service) digest(fields ...string) string {
	sum, _ := s.DataKey.Sum("bank", db.Column(fields, func(f string) []byte { return []byte(bankfile.Compact(f)) })...)
	return hex.EncodeToString(sum[:min(len(sum), 16)])
}

// payerHash covers the name too, because some banks send all private transfers from one account. It is empty
// without a bank account.
func (s *service) payerHash(d *details) string {
	if d.PartyAccount == "" {
		return ""
	}
	return s.digest("payer", d.PartyAccount, d.Party)
}

func (s *service) agentHash(bankAccount string) string { return s.digest("agent", bankAccount) }

// hash is the term by which a debit finds a credit of the same amount.
func (s *service) hash(kind string, amount money.Amount, currency money.Currency, value string) string {
	return s.digest(kind, fmt.Sprint(int64(max(amount, -amount))), string(currency), value)
}

func (s *service) originalTerms(l *line) (terms []string) {
	d := &l.Details
	for _, t := range [][2]string{{"reference", d.BankReference}, {"reference", d.Reference}, {"party", cmp.Or(d.PartyAccount, d.Party)}} {
		if t[1] != "" {
			terms = append(terms, s.hash(t[0], l.Amount, l.Currency, t[1]))
		}
	}
	return terms
}

// accountTerm finds the lines that booked an amount on an account. No account's id has a space.
func accountTerm(account string, amount money.Amount) string { return account + " " + amount.String() }

func (s *service) seal(purpose, owner string, v any) ([]byte, error) {
	plain, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("encode a %s: %w", purpose, err)
	}
	return s.DataKey.Seal(purpose, owner, plain)
}

// open leaves v as it is if the value was erased.
func (s *service) open(purpose, owner string, sealed []byte, v any) error {
	if sealed == nil {
		return nil
	}
	plain, err := s.DataKey.Open(purpose, owner, sealed)
	if err != nil {
		return fmt.Errorf("open %s %s: %w", purpose, owner, err)
	}
	return json.Unmarshal(plain, v)
}

func (s *service) readLines(ctx context.Context, tx store.Tx, where string, args ...any) ([]*line, error) {
	rows, err := db.Rows[line](ctx, tx, "read bank lines", `SELECT id, import_id, position, day, amount, currency, state, reason,
		bookings::JSONB AS bookings, round, decided_by, sealed, repeats FROM bank_lines WHERE `+where, args...)
	out := make([]*line, len(rows))
	for i := range rows {
		out[i] = &rows[i]
		err = cmp.Or(err, s.open("bank line", out[i].ID, out[i].Sealed, &out[i].Details))
	}
	return out, err
}

func (s *service) readLine(ctx context.Context, tx store.Tx, id string) (*line, error) {
	found, err := s.readLines(ctx, tx, `id = $1`, id)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fault.Missing("id", id, "the bank transaction", "take the id from the list of unidentified payments")
	}
	return found[0], s.DataKey.Err()
}

// book makes the payments and reversals that the lines were given, and indexes the lines.
func (s *service) book(ctx context.Context, tx store.Tx, lines []*line) error {
	var in []intake.Payment
	var made []*booking
	for _, l := range lines {
		for i := 0; i < len(l.Bookings) && l.State == Credited; i++ {
			b := &l.Bookings[i]
			made, in = append(made, b), append(in, intake.Payment{Channel: Channel, ID: fmt.Sprintf("%s%s-%d-%d", intake.LinePrefix, l.ID, l.Round, i),
				Account: b.Account, Amount: b.Amount, Currency: l.Currency, Invoice: b.Invoice,
				Reference: l.reference(), Received: l.Day})
		}
	}
	receipts, err := s.intake.ReceiveTx(ctx, tx, in...)
	if err != nil {
		return err
	}
	for i, r := range receipts {
		made[i].Payment = r.ID // a reversal of the same step shares this booking
	}
	for _, l := range lines {
		if l.State == Tied {
			if err := intake.Tie(ctx, tx, l.Bookings[0].Payment, l.ID); err != nil {
				return err
			}
		}
		for i := 0; i < len(l.Bookings) && l.State == Reversal; i++ {
			b := l.Bookings[i]
			if err := s.takeBack(ctx, tx, l, b, returnedByBank); err != nil {
				return err
			}
		}
	}
	return s.index(ctx, tx, lines)
}

// How the reasons of a line's reversals begin.
const (
	returnedByBank = "returned by the bank: "
	byMistake      = "credited by mistake: "
)

// takeBack reverses a booking as of the line's day.
func (s *service) takeBack(ctx context.Context, tx store.Tx, l *line, b booking, reason string) error {
	taken := payments.Taken{Payment: b.Payment, Amount: b.Amount, Reason: reason + l.reference()}
	claim, err := s.Core.Payments.ChargebackTx(ctx, tx, taken)
	if err != nil {
		return err
	}
	_, err = valuedate.Record(ctx, tx, s.Env, valuedate.Date{Payment: b.Payment, Claim: claim.ID, Day: l.Day, At: claim.At})
	return err
}

// reference names the transaction on a customer's statement. It outlives an erasure, so it has no name or text.
func (l *line) reference() string {
	const longest = 100
	text := strings.TrimSpace(l.Day + " " + l.Details.BankReference)
	if l.Details.Format == bankfile.OneC {
		text += " № " + l.Details.Reference
	}
	return strings.ToValidUTF8(text[:min(len(text), longest)], "")
}

func (s *service) index(ctx context.Context, tx store.Tx, lines []*line) error {
	var terms, days, ids []string
	for _, l := range lines {
		if l.State == Repeated {
			continue
		}
		for _, term := range s.terms(l) {
			terms, days, ids = append(terms, term), append(days, l.Day), append(ids, l.ID)
		}
	}
	_, err := db.Exec(ctx, tx, "index bank lines", `INSERT INTO bank_terms (term, day, line) SELECT term, day, line
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS t (term, day, line) ON CONFLICT (term, day, line) DO NOTHING`, terms, days, ids)
	return err
}

func bookingsJSON(l *line) string {
	text, _ := json.Marshal(append([]booking{}, l.Bookings...)) // strings and integers only
	return string(text)
}

// sealLine keeps no personal data of a line that repeats another, because an erasure would not find it.
func (s *service) sealLine(l *line) ([]byte, error) {
	if l.State == Repeated {
		return s.seal("bank line", l.ID, details{Format: l.Details.Format})
	}
	return s.seal("bank line", l.ID, l.Details)
}

func (s *service) insertLines(ctx context.Context, tx store.Tx, lines []*line) (err error) {
	for _, l := range lines {
		if l.Sealed, err = s.sealLine(l); err != nil {
			return err
		}
	}
	const columns = `id, import_id, position, day, amount, currency, state, reason, bookings, sealed, repeats`
	text := func(get func(*line) string) []string { return db.Column(lines, get) }
	_, err = db.Exec(ctx, tx, "store bank lines", `INSERT INTO bank_lines (`+columns+`, round, decided_by, purpose_checked)
		SELECT `+columns+`, 0, '', true
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT4[], $4::TEXT[], $5::INT8[], $6::TEXT[], $7::TEXT[], $8::TEXT[],
		$9::TEXT[], $10::BYTEA[], $11::TEXT[]) AS t (`+columns+`)`,
		text(func(l *line) string { return l.ID }), text(func(l *line) string { return l.ImportID }), db.Column(lines, func(l *line) int { return l.Position }),
		text(func(l *line) string { return l.Day }), db.Column(lines, func(l *line) int64 { return int64(l.Amount) }),
		text(func(l *line) string { return string(l.Currency) }), text(func(l *line) string { return string(l.State) }),
		text(func(l *line) string { return string(l.Reason) }), text(bookingsJSON), db.Column(lines, func(l *line) []byte { return l.Sealed }),
		text(func(l *line) string { return l.Repeats }))
	return err
}

func (s *service) updateLine(ctx context.Context, tx store.Tx, l *line) (err error) {
	if l.Sealed != nil {
		if l.Sealed, err = s.sealLine(l); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "change a bank line", `UPDATE bank_lines SET state = $2, reason = $3, bookings = $4,
		round = $5, decided_by = $6, sealed = $7, repeats = $8 WHERE id = $1`,
		l.ID, string(l.State), string(l.Reason), bookingsJSON(l), l.Round, l.DecidedBy, l.Sealed, l.Repeats)
	return err
}

func markReturned(ctx context.Context, tx store.Tx, ids []string) error {
	_, err := db.Exec(ctx, tx, "mark returned lines", `UPDATE bank_lines SET state = $2 WHERE id = ANY($1::TEXT[])`, ids, string(Returned))
	return err
}
