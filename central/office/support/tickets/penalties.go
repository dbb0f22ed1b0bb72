package tickets

import (
	"cmp"
	"context"
	"errors"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

type penalty struct {
	Clock, State string
	Amount       money.Amount
	Currency     money.Currency
}

// proposePenalty proposes nothing without an account in the policy's currency.
func proposePenalty(ctx context.Context, tx store.Tx, t *record, clock string) error {
	amount := t.Timer.Penalty(clock)
	if amount == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "propose a penalty", `INSERT INTO ticket_penalties (ticket, clock, amount, currency, state)
		SELECT $1::TEXT, $2::TEXT, $3::INT8, currency, 'proposed' FROM published.accounts WHERE id = $4 AND currency = $5
		ON CONFLICT (ticket, clock) DO NOTHING`, t.ID, clock, int64(amount), t.Account, t.Timer.Policy.Currency)
	return err
}

func penalties(ctx context.Context, tx store.Tx, ticket string) ([]Penalty, error) {
	rows, err := db.Rows[penalty](ctx, tx, "read penalties", `SELECT clock, state, amount, currency
		FROM ticket_penalties WHERE ticket = $1 ORDER BY clock DESC`, ticket)
	return db.Column(rows, func(p penalty) Penalty {
		return Penalty{Clock: p.Clock, State: p.State, Amount: invoices.AmountText(p.Amount, p.Currency), Currency: string(p.Currency)}
	}), err
}

// decidePenalty changes a proposed penalty's state, and refuses any other.
func decidePenalty(ctx context.Context, tx store.Tx, ticket, clock, state string) (penalty, error) {
	p, err := db.Row[penalty](ctx, tx, "decide a penalty",
		`UPDATE ticket_penalties SET state = $3 WHERE ticket = $1 AND clock = $2 AND state = 'proposed' RETURNING amount, currency`, ticket, clock, state)
	if errors.Is(err, store.ErrNotFound) {
		return p, fault.New(fault.Conflict, "", "", "no such penalty waits for a decision", "see the ticket for what was decided")
	}
	return p, err
}

type grantRequest struct {
	ID     string `json:"-" path:"id"`
	Clock  string `doc:"response or resolution." json:"-" path:"clock"`
	Amount string `doc:"With tax. The default, and the most, is the proposed amount." json:"amount,omitempty" maxLength:"30" minLength:"1"`
}

func (s *Service) grantPenalty(ctx context.Context, tx store.Tx, c *api.Call, in grantRequest) (Ticket, error) {
	return s.edit(ctx, tx, Staff(c.User), in.ID, func(t *record) error {
		p, err := decidePenalty(ctx, tx, t.ID, in.Clock, Granted)
		if err != nil {
			return err
		}
		amount, err := amountUpTo(in.Amount, p.Amount, p.Currency)
		if err != nil {
			return err
		}
		if amount, err = t.lessOutageCredits(ctx, tx, amount); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "store a granted amount", `UPDATE ticket_penalties SET amount = $3
			WHERE ticket = $1 AND clock = $2`, t.ID, in.Clock, int64(amount)); err != nil {
			return err
		}
		policy, err := s.policy(ctx, tx, t.Timer.Policy.ID) // today's, so that a wrong tax code can be corrected
		if err != nil {
			return err
		}
		customer, err := s.customers.Masked(ctx, tx, t.Customer)
		if err != nil {
			return err
		}
		t.add(entry{by: Staff(c.User), kind: stepGranted})
		text := web.Plain(web.T(s.speaking(ctx, customer.Language), "SLA credit for ticket {number}", t.ID))
		rest, err := s.invoices.CreditFees(ctx, tx, t.Account, t.CreatedAt, amount, text)
		if err == nil && rest > 0 {
			err = postpaid.Compensate(ctx, tx, s.env, c, t.Account, rest, text, policy.TaxCode)
		}
		moved(c, t, amount, p.Currency)
		return err
	})
}

// moved holds an amount against the user's limit, and puts it into the audit log.
func moved(c *api.Call, t *record, amount money.Amount, currency money.Currency) {
	c.Object, c.Moved = "ticket/"+t.ID, &api.Moved{Account: t.Account, Amount: amount}
	c.After = map[string]string{"account": t.Account, "amount": amount.String(), "currency": string(currency)}
}

type declineRequest struct {
	ID    string `json:"-" path:"id"`
	Clock string `doc:"response or resolution." json:"-" path:"clock"`
	Text  string `doc:"The reason. The customer does not see it." json:"text"`
}

func (s *Service) declinePenalty(ctx context.Context, tx store.Tx, by Actor, in declineRequest) (Ticket, error) {
	var faults fault.Collector
	text := checkText(&faults, "text", in.Text, MaxText, true)
	return s.edit(ctx, tx, by, in.ID, func(t *record) error {
		if t.WrappedKey == nil {
			text = ""
		}
		t.add(entry{by: by, kind: stepDeclined, text: text, internal: true})
		_, err := decidePenalty(ctx, tx, t.ID, in.Clock, Declined)
		return cmp.Or(err, faults.Err())
	})
}

// amountUpTo reads the field amount, whose default is most.
func amountUpTo(text string, most money.Amount, currency money.Currency) (money.Amount, error) {
	if text == "" {
		return most, nil
	}
	amount, err := money.Parse(text)
	switch {
	case err != nil || amount <= 0 || amount%currency.MinorUnit() != 0:
		return 0, fault.Bad("amount", text, "this is not an amount above zero in the currency", "write it as 25.00")
	case amount > most:
		return 0, fault.Bad("amount", text, "the amount is too large", "give at most "+invoices.AmountText(most, currency))
	}
	return amount, nil
}
