package intake

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

// One bank transfer can arrive by a statement, and as a payment that staff or a program enter. This file has the rule
// by which the two are taken for one, in whichever order they come.

const (
	// BankChannel is the channel and the method of the payments that statements bring.
	BankChannel = "bank"
	// LinePrefix begins the channel's id of such a payment. The id ends with a hyphen and the number of its part.
	LinePrefix = "line-"

	statementKeys = KeyPrefix + BankChannel + ":" + LinePrefix
)

// Staff enter a transfer around its day, from the payer's receipt or from the online bank.
const (
	daysBefore = 3
	daysAfter  = 7
)

// Transfer is money that an account has received through a bank, or may have. No part of it is reversed.
type Transfer struct {
	Payment     string // the first, if the transfer was spread over several invoices
	Account     string
	Method      string
	Amount      money.Amount
	Day         time.Time // the value date, as midnight in UTC
	Booked      time.Time
	ByStatement bool // a statement has made it, or is tied to it
	Second      bool // staff have confirmed that it repeats no other
}

// Repeats reports whether an entered payment seems to be the transfer that a statement has.
func (t *Transfer) Repeats(onStatement *Transfer) bool {
	return !t.ByStatement && onStatement.ByStatement && t.Account == onStatement.Account && t.Amount == onStatement.Amount &&
		!t.Day.Before(onStatement.Day.AddDate(0, 0, -daysBefore)) && !t.Day.After(onStatement.Day.AddDate(0, 0, daysAfter))
}

// mayBeTransfer judges a payment by its key and method. A method is free text, so one that staff have entered may be a
// transfer unless it says otherwise.
func mayBeTransfer(key, method string) bool {
	method = strings.ToLower(strings.TrimSpace(method))
	switch {
	case strings.Contains(method, BankChannel), strings.HasPrefix(key, Key(BankChannel, "")):
		return true
	case strings.HasPrefix(key, KeyPrefix), payments.IsInternal(key):
		return false
	}
	return !slices.Contains([]string{"cash", "card", "import"}, method)
}

// recent is a payment of which no part is reversed.
type recent struct {
	ID, Key, Account, Method, Reference string
	Amount                              money.Amount
	At                                  int64
	Received                            *time.Time
	Confirmed, Tied                     bool
}

// readRecent lists the accounts' payments since an instant, in the order of booking.
func readRecent(ctx context.Context, tx store.Tx, accounts []string, since int64) ([]recent, error) {
	return db.Rows[recent](ctx, tx, "read recent payments", `SELECT p.id, p.key, p.account, p.method, p.reference, p.amount,
			p.at_us AS at,
			(SELECT v.received FROM `+valuedate.Rows+` AS v WHERE v.payment = p.id AND v.claim = '') AS received,
			EXISTS (SELECT 1 FROM second_payments AS s WHERE s.payment = p.id) AS confirmed,
			EXISTS (SELECT 1 FROM tied_payments AS t WHERE t.payment = p.id) AS tied
		FROM published.payments AS p WHERE p.account = ANY($1::TEXT[]) AND p.at_us >= $2 AND `+Unreversed+`
		ORDER BY p.at_us, p.key`, accounts, since)
}

// transfersSince returns the first instant at which a transfer of a value date may have been booked.
func transfersSince(day time.Time) int64 { return day.AddDate(0, 0, -daysAfter-1).UnixMicro() }

// Transfers lists the accounts' transfers in the order of booking. The list has all that can repeat, or be repeated by,
// a transfer whose value date is from or later.
func Transfers(ctx context.Context, tx store.Tx, env *feature.Env, accounts []string, from time.Time) ([]Transfer, error) {
	rows, err := readRecent(ctx, tx, accounts, transfersSince(from))
	return transfersAmong(env, rows), err
}

func transfersAmong(env *feature.Env, rows []recent) (out []Transfer) {
	lines := map[string]int{} // places in out
	for _, r := range rows {
		if !mayBeTransfer(r.Key, r.Method) {
			continue
		}
		t := Transfer{Payment: r.ID, Account: r.Account, Method: r.Method, Amount: r.Amount, Booked: time.UnixMicro(r.At).UTC(),
			ByStatement: strings.HasPrefix(r.Key, statementKeys), Second: r.Confirmed}
		t.Day = invoices.Day(t.Booked.In(tz.Of(env.Installation)))
		if r.Received != nil {
			t.Day = *r.Received
		}
		if t.ByStatement {
			line := r.Account + " " + r.Key[:strings.LastIndexByte(r.Key, '-')]
			if at, seen := lines[line]; seen {
				out[at].Amount += t.Amount
				continue
			}
			lines[line] = len(out)
			t.Day = dayOfReference(r.Reference, t.Day)
		}
		t.ByStatement = t.ByStatement || r.Tied
		out = append(out, t)
	}
	return out
}

// dayOfReference reads the bank's day, with which the reference of a statement's payment begins. Early releases stored
// no value dates.
func dayOfReference(reference string, otherwise time.Time) time.Time {
	text, _, _ := strings.Cut(reference, " ")
	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return otherwise
	}
	return day
}

// ConfirmSecond notes that staff have checked these payments, and that they repeat no other.
func ConfirmSecond(ctx context.Context, tx store.Tx, ids ...string) error {
	if len(ids) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "confirm second payments", `INSERT INTO second_payments (payment)
		SELECT payment FROM unnest($1::TEXT[]) AS t (payment) ON CONFLICT (payment) DO NOTHING`, ids)
	return err
}

// Ties has the entered payments that a statement has confirmed, each with its line.
const Ties = `(SELECT payment, line FROM tied_payments)`

// Tie notes that a line of a statement is the transfer of an entered payment.
func Tie(ctx context.Context, tx store.Tx, payment, line string) error {
	_, err := db.Exec(ctx, tx, "tie a payment", `INSERT INTO tied_payments (payment, line) VALUES ($1, $2)`, payment, line)
	return err
}

// Untie undoes Tie.
func Untie(ctx context.Context, tx store.Tx, payments ...string) error {
	_, err := db.Exec(ctx, tx, "untie payments", `DELETE FROM tied_payments WHERE payment = ANY($1::TEXT[])`, payments)
	return err
}

// NeedsConfirmation reports whether a payment was refused until staff confirm that it repeats no other.
func NeedsConfirmation(err error) bool {
	return slices.ContainsFunc(fault.List(err), func(e *fault.Error) bool { return e.Field == "not_duplicate" })
}

// refuseRepeats fails if a statement has already credited one of the payments that this transaction has booked.
func refuseRepeats(entered []payments.Payment, all []Transfer) error {
	for i := range all {
		isNew := slices.ContainsFunc(entered, func(p payments.Payment) bool { return p.ID == all[i].Payment })
		if isNew && slices.ContainsFunc(all, func(other Transfer) bool { return all[i].Repeats(&other) }) {
			return fault.New(fault.Conflict, "not_duplicate", "",
				"a bank statement has already credited this amount to the account around this day",
				"enter nothing, or confirm that it is a second payment")
		}
	}
	return nil
}

// Doubled is a transfer that was entered, and credited by a statement too.
type Doubled struct{ Entered, OnStatement Transfer }

// FindDoubled looks at all transfers of some accounts.
func FindDoubled(ctx context.Context, tx store.Tx, env *feature.Env, accounts []string) (found []Doubled, _ error) {
	all, err := Transfers(ctx, tx, env, accounts, time.Unix(0, 0))
	unpaired := map[string][]Transfer{} // the statements' transfers, by account
	for _, t := range all {
		if t.ByStatement && !t.Second {
			unpaired[t.Account] = append(unpaired[t.Account], t)
		}
	}
	for _, t := range all {
		lines := unpaired[t.Account]
		at := slices.IndexFunc(lines, func(line Transfer) bool { return t.Repeats(&line) && !wasHeld(t, &line) })
		if at >= 0 && !t.Second {
			found = append(found, Doubled{Entered: t, OnStatement: lines[at]})
			unpaired[t.Account] = slices.Delete(lines, at, at+1)
		}
	}
	return found, err
}

// wasHeld reports whether releases up to 0.5.0 held a statement's transfer too, so that a person has confirmed it. They
// compared the bank's day with the time of entry.
func wasHeld(entered Transfer, line *Transfer) bool {
	entered.Day = entered.Booked
	return entered.Method == BankChannel && entered.Booked.Before(line.Booked) && entered.Repeats(line)
}
