package bank

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/intake"
)

// Assignment is the request of POST /v1/bank/transactions/{id}/assign.
type Assignment struct {
	ID           string `json:"-" path:"id"`
	Parts        []Part `json:"parts" maxItems:"200" minItems:"1" nullable:"false"`
	Remember     bool   `doc:"Match this payer's later transfers to these accounts." json:"remember,omitempty"`
	NotDuplicate bool   `doc:"Credit it although an account has the same payment already." json:"not_duplicate,omitempty"`
}

// Part is an account's share of a transaction.
type Part struct {
	Account string `doc:"Its id." json:"account"`
	Amount  string `doc:"One part may leave it out, and gets the rest." json:"amount,omitempty"`
	Invoice string `doc:"The number or id of the invoice to settle first." json:"invoice,omitempty"`
}

// waiting reads a line that a person is about to decide.
func (s *service) waiting(ctx context.Context, tx store.Tx, c *api.Call, id string) (*line, error) {
	l, err := s.readLine(ctx, tx, id)
	if err != nil {
		return nil, err
	}
	if l.State != Unidentified {
		return nil, fault.New(fault.Conflict, "id", id, "the transaction has already been dealt with", "reload it")
	}
	c.Before, l.DecidedBy = l.bare(), c.User.Login
	return l, nil
}

// decided stores a person's decision. The response is audited, so it has no personal data.
func (s *service) decided(ctx context.Context, tx store.Tx, c *api.Call, l *line) (Line, error) {
	c.Object = "bank-transaction/" + l.ID
	if err := s.book(ctx, tx, []*line{l}); err != nil {
		return Line{}, err
	}
	out := l.bare()
	shown, err := views(ctx, tx, []*line{l})
	if err != nil {
		return out, err
	}
	for _, b := range shown[0].Bookings {
		b.Name = ""
		out.Bookings = append(out.Bookings, b)
	}
	return out, s.updateLine(ctx, tx, l)
}

func (s *service) assign(ctx context.Context, tx store.Tx, c *api.Call, in Assignment) (Line, error) {
	l, err := s.waiting(ctx, tx, c, in.ID)
	if err != nil {
		return Line{}, err
	}
	if l.Amount < 0 {
		return Line{}, fault.New(fault.Conflict, "id", in.ID, "this money left the bank account", "reverse a payment with it, or ignore it")
	}
	if l.Bookings, err = s.bookingsOf(ctx, tx, l, in.Parts); err != nil {
		return Line{}, err
	}
	if l.set(Credited, ByPerson); !in.NotDuplicate {
		sameFile := func(l, twin *line) bool {
			return twin.ImportID == l.ImportID && twin.Details.Format == l.Details.Format
		}
		if err := s.holdDuplicates(ctx, tx, []*line{l}, sameFile, map[string]bool{}); err != nil {
			return Line{}, err
		}
		if l.State == Unidentified {
			return Line{},
				fault.New(fault.Conflict, "not_duplicate", "",
					"the account already has a bank payment of this amount for this day",
					"ignore this one, or confirm that it is a second payment")
		}
	}
	if in.Remember {
		if err := s.rememberPayers(ctx, tx, []*line{l}); err != nil {
			return Line{}, err
		}
	}
	out, err := s.decided(ctx, tx, c, l)
	if err != nil || !in.NotDuplicate {
		return out, err
	}
	return out, intake.ConfirmSecond(ctx, tx, db.Column(l.Bookings, func(b booking) string { return b.Payment })...)
}

func (s *service) bookingsOf(ctx context.Context, tx store.Tx, l *line, parts []Part) ([]booking, error) {
	out, left, rest := make([]booking, len(parts)), l.Amount, -1
	for i, part := range parts {
		field, b := fmt.Sprintf("parts[%d].", i), &out[i]
		a, err := s.Core.Accounts.Account(ctx, tx, field+"account", part.Account)
		if err != nil {
			return nil, err
		}
		if b.Account = a.ID; a.Currency != l.Currency {
			return nil, fault.Bad(field+"account", part.Account, "the account is in another currency",
				"book the converted amount as a payment, and ignore this transaction")
		}
		if b.Invoice, err = intake.InvoiceOf(ctx, tx, field+"invoice", a.ID, part.Invoice); err != nil {
			return nil, err
		} else if b.Invoice != part.Invoice {
			b.InvoiceNumber = part.Invoice
		}
		if part.Amount == "" && rest < 0 {
			rest = i
			continue
		}
		if b.Amount, err = intake.ParseAmount(field+"amount", part.Amount); err != nil {
			return nil, err
		}
		if b.Amount%l.Currency.MinorUnit() != 0 {
			return nil, fault.Bad(field+"amount", part.Amount, "the amount has too many decimals for its currency", "round it down")
		}
		left = max(left, -1) - min(b.Amount, l.Amount+1)
	}
	if rest >= 0 && left > 0 {
		out[rest].Amount, left, rest = left, 0, -1
	}
	if left != 0 || rest >= 0 {
		return nil, fault.Bad("parts", "", "the parts do not add up to the transaction", "correct the amounts, or leave one empty so that it gets the rest")
	}
	return out, nil
}

// Dismissal is the request of POST /v1/bank/transactions/{id}/ignore.
type Dismissal struct {
	ID    string `json:"-" path:"id"`
	Note  string `doc:"What the transaction is." json:"note,omitempty" maxLength:"500"`
	Agent bool   `doc:"Add the payer to the agents, whose transfers are never credited." json:"agent,omitempty"`
}

func (s *service) ignore(ctx context.Context, tx store.Tx, c *api.Call, in Dismissal) (Line, error) {
	l, err := s.waiting(ctx, tx, c, in.ID)
	if err != nil {
		return Line{}, err
	}
	l.Details.Note = strings.TrimSpace(in.Note)
	if l.set(Ignored, ByPerson); in.Agent {
		if l.Details.PartyAccount == "" {
			return Line{}, fault.Bad("agent", "", "the statement does not give the payer's bank account", "ignore the transaction without adding an agent")
		}
		l.Reason = Agent
		if _, err := s.addAgent(ctx, tx, c, NewAgent{Name: l.Details.Party, BankAccount: l.Details.PartyAccount}); err != nil {
			return Line{}, err
		}
	}
	return s.decided(ctx, tx, c, l)
}

type reverseRequest struct {
	ID      string `json:"-" path:"id"`
	Payment string `doc:"The id of the payment that this debit takes back, in whole or in part." json:"payment"`
}

func (s *service) reverse(ctx context.Context, tx store.Tx, c *api.Call, in reverseRequest) (Line, error) {
	l, err := s.waiting(ctx, tx, c, in.ID)
	if err != nil {
		return Line{}, err
	}
	if l.Amount > 0 {
		return Line{}, fault.New(fault.Conflict, "id", in.ID, "this money came into the bank account", "assign it to an account, or ignore it")
	}
	found, err := s.Core.Payments.Stores(tx).Get(ctx, in.Payment)
	if err != nil {
		return Line{}, err
	}
	if len(found) == 0 || found[0].Currency != l.Currency {
		return Line{}, fault.Missing("payment", in.Payment, "a payment in this currency", "check the payment id")
	}
	if err := mayReverse(c); err != nil {
		return Line{}, err
	}
	l.Bookings = []booking{{Account: found[0].Account, Amount: -l.Amount, Payment: in.Payment}}
	l.set(Reversal, ByPerson)
	return s.decided(ctx, tx, c, l)
}

func mayReverse(c *api.Call) error {
	if !c.User.Can(access.PaymentsReverse) {
		return fault.New(fault.Conflict, "", "", "your role may not reverse this amount", "ask a colleague with a higher limit")
	}
	return nil
}

// undo puts a line back into the queue, and reverses the payments that it made.
func (s *service) undo(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Line, error) {
	l, err := s.readLine(ctx, tx, in.ID)
	if err != nil {
		return Line{}, err
	}
	if !l.bare().CanUndo() {
		return Line{}, fault.New(fault.Conflict, "id", in.ID, "only a credited, tied or ignored transaction can be undone",
			"correct the account with a payment or a reversal")
	}
	if l.State == Credited {
		if err := s.uncredit(ctx, tx, c, l); err != nil {
			return Line{}, err
		}
	}
	if err := unindexAccounts(ctx, tx, l); err != nil {
		return Line{}, err
	}
	if err := intake.Untie(ctx, tx, db.Column(l.Bookings, func(b booking) string { return b.Payment })...); err != nil {
		return Line{}, err
	}
	c.Before, l.DecidedBy = l.bare(), c.User.Login
	l.Round++
	l.set(Unidentified, ByPerson)
	return s.decided(ctx, tx, c, l)
}

// CanUndo reports whether a person can put the line back into the queue.
func (l Line) CanUndo() bool {
	return l.State == Credited || l.State == Tied || l.State == Ignored && l.Reason != ByOriginal
}

func (s *service) uncredit(ctx context.Context, tx store.Tx, c *api.Call, l *line) error {
	if err := mayReverse(c); err != nil {
		return err
	}
	whole, err := db.Values[string](ctx, tx, "check payments", `SELECT p.id FROM published.payments AS p WHERE p.id = ANY($1::TEXT[]) AND `+intake.Unreversed,
		db.Column(l.Bookings, func(b booking) string { return b.Payment }))
	if err != nil {
		return err
	}
	for _, b := range l.Bookings {
		if !slices.Contains(whole, b.Payment) {
			return fault.New(fault.Conflict, "id", l.ID, "a payment of this transaction has already been reversed",
				"correct the account with a payment or a reversal")
		}
		if err := s.takeBack(ctx, tx, l, b, byMistake); err != nil {
			return err
		}
		imported := payref.BankKey(s.DataKey, l.Details.PartyAccount)
		if _, err := deletePayer(ctx, tx, b.Account, s.payerHash(&l.Details), imported); err != nil {
			return err
		}
	}
	return nil
}

func unindexAccounts(ctx context.Context, tx store.Tx, l *line) error {
	for account, sum := range l.accounts() {
		_, err := db.Exec(ctx, tx, "unindex a bank line", `DELETE FROM bank_terms
			WHERE term = $1 AND day = $2 AND line = $3`, accountTerm(account, sum), l.Day, l.ID)
		if err != nil {
			return err
		}
	}
	return nil
}
