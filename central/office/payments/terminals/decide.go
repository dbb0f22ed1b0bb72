package terminals

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/intake"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
)

func (s *service) openDifference(ctx context.Context, tx store.Tx, id, note string) (difference, error) {
	d, err := s.loadDifference(ctx, tx, id)
	switch {
	case err != nil:
	case d.Outcome != "":
		err = fault.New(fault.Conflict, "id", id, "the difference is settled already", "reload the list")
	case !plain(note):
		err = fault.Bad("note", "", "the note has control characters", "give one line of text")
	}
	return d, err
}

// toMove returns a difference whose gap is the request's amount with a sign, and its payment if there is one.
func (s *service) toMove(ctx context.Context, tx store.Tx, in Decision, sign money.Amount) (d difference, b booked, err error) {
	if d, err = s.openDifference(ctx, tx, in.ID, in.Note); err != nil {
		return d, b, err
	}
	amount, err := intake.ParseAmount("amount", in.Amount)
	if err != nil {
		return d, b, err
	}
	if amount*sign != d.gap() {
		return d, b, fault.New(fault.Conflict, "amount", in.Amount, "this does not settle the difference", "check the action and the amount")
	}
	if in.Account != "" && d.Kind != MissingHere {
		return d, b, fault.Bad("account", "", "only a missing payment can go to another account", "leave the account out")
	}
	now, err := findPayments(ctx, tx, d.Agent, d.TxnID)
	if len(now) > 0 {
		b = now[0]
	}
	if err == nil && (b.Net != d.Booked || (len(now) == 0) != (d.Kind == MissingHere)) {
		err = fault.New(fault.Conflict, "id", d.ID, "the payment has changed since the registry was compared", "upload the registry again")
	}
	return d, b, err
}

func (s *service) credit(ctx context.Context, tx store.Tx, c *api.Call, in Decision) (Difference, error) {
	d, b, err := s.toMove(ctx, tx, in, 1)
	if err != nil {
		return Difference{}, err
	}
	a, err := loadAgent(ctx, tx, d.Agent)
	if err != nil {
		return Difference{}, err
	}
	if d.Kind == MissingHere {
		d.Account, err = s.creditMissing(ctx, tx, a, d, strings.TrimSpace(in.Account))
	} else if _, err = s.receive(ctx, tx, a, d.TxnID+"-"+d.ID, b.Account, d.Day, d.gap()); err == nil {
		_, err = db.Exec(ctx, tx, "add to an agent's payment", `UPDATE agent_payments SET added = added + $2::INT8
			WHERE payment = $1`, b.Payment, int64(d.gap()))
	}
	if err != nil {
		return Difference{}, err
	}
	return s.settle(ctx, tx, c, d, Credited, in.Note)
}

// creditMissing books the payment under its txn_id, so that a late pay request is a repeat. The agent has taken the
// money, so its limits do not apply.
func (s *service) creditMissing(ctx context.Context, tx store.Tx, a *agent, d difference, chosen string) (account string, _ error) {
	ways := a.Settings.IdentifyBy
	if chosen != "" {
		ways = []string{ByNumber}
	}
	if text := cmp.Or(chosen, d.typed); osmp.ValidAccount(text) {
		found, err := s.findAccounts(ctx, tx, a.Settings.Branch, ways, text)
		if err != nil {
			return "", err
		}
		account = only(found, a.Settings.Currency)
	}
	if account == "" {
		return "", fault.Bad("account", chosen, "no single account in the agent's currency matches", "give the account's number")
	}
	_, err := s.book(ctx, tx, a, osmp.Line{TxnID: d.TxnID, Day: d.Day, Account: d.typed, Sum: d.Listed}, account)
	return account, err
}

func (s *service) reverse(ctx context.Context, tx store.Tx, c *api.Call, in Decision) (Difference, error) {
	d, _, err := s.toMove(ctx, tx, in, -1)
	if err != nil {
		return Difference{}, err
	}
	_, err = s.intake.ReverseTx(ctx, tx, intake.Reversal{Channel: channel(d.Agent), PaymentID: d.TxnID, ID: d.ID, Amount: -d.gap(),
		Reason: "Not confirmed by the registry of " + d.Agent + " for " + d.Day, Day: d.Day})
	if err != nil {
		return Difference{}, err
	}
	return s.settle(ctx, tx, c, d, Reversed, in.Note)
}

func (s *service) dismiss(ctx context.Context, tx store.Tx, c *api.Call, in Dismissal) (Difference, error) {
	d, err := s.openDifference(ctx, tx, in.ID, in.Note)
	if err != nil {
		return Difference{}, err
	}
	if strings.TrimSpace(in.Note) == "" {
		return Difference{}, fault.Bad("note", "", "a reason is needed", "say what was agreed with the agent")
	}
	return s.settle(ctx, tx, c, d, Dismissed, in.Note)
}

func (s *service) settle(ctx context.Context, tx store.Tx, c *api.Call, d difference, outcome, note string) (Difference, error) {
	c.Object = "agent-difference/" + d.ID
	_, err := db.Exec(ctx, tx, "settle a difference", `UPDATE agent_differences
		SET outcome = $2, note = $3, decided_by = $4, account = $5, payer = NULL WHERE id = $1`,
		d.ID, outcome, strings.TrimSpace(note), c.User.Login, d.Account)
	if err != nil {
		return Difference{}, err
	}
	return s.getDifference(ctx, tx, nil, byID{ID: d.ID})
}
