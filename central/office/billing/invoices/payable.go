package invoices

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// flow is one change of an account's balance.
type flow struct {
	Account, Kind string
	At            int64        // Unix microseconds
	Amount        money.Amount // negative for a debit
	Gift          money.Amount // the part that is goodwill or a voucher, also from another account
	Cash          money.Amount // the part that is money coming in or going out
}

// cashFlows lists the flows of the accounts $1, apart from their charges. A transfer leaves the balance at its exact time,
// as gift_out. One of an earlier release has no such row, and leaves at the start of its day.
const cashFlows = `SELECT account, 'payment' AS kind, at, amount, gift, amount - gift AS cash FROM (
		SELECT p.account, p.at_us AS at, p.amount, CASE p.method WHEN 'voucher' THEN p.amount ELSE coalesce(g.amount, 0) END AS gift
		FROM payments AS p LEFT JOIN transfer_gifts AS g ON g.key = p.key WHERE p.account = ANY($1::TEXT[])) AS p
	UNION ALL SELECT g.sender, 'gift_out', p.at_us, -p.amount, -g.amount, g.amount FROM transfer_gifts AS g JOIN payments AS p ON p.key = g.key
		WHERE g.sender = ANY($1::TEXT[])
	UNION ALL SELECT c.account, c.kind, c.at_us, -c.amount, CASE p.method WHEN 'voucher' THEN -c.amount ELSE 0 END,
			CASE WHEN p.method <> 'voucher' THEN -c.amount ELSE 0 END
		FROM claims AS c LEFT JOIN payments AS p ON p.id = c.payment
		WHERE c.account = ANY($1::TEXT[]) AND c.kind IN ('chargeback', 'opening_debt')
	UNION ALL SELECT account, kind, at_us, amount, CASE kind WHEN 'manual_credit' THEN amount ELSE 0 END,
			CASE WHEN kind IN ('payout', 'migration_credit', 'paid_for_account', 'paid_by_account') THEN amount ELSE 0 END
		FROM centre_movements WHERE account = ANY($1::TEXT[]) AND kind NOT IN ('credit_limit', 'debt_paid')
	UNION ALL SELECT account, kind, at, CASE WHEN kind = 'transfer_out' AND at > ` + sinceSQL + ` THEN 0 ELSE amount END, 0,
			CASE WHEN kind IN ('region_cash', 'transfer_out') THEN amount ELSE 0 END
		FROM (SELECT m.account, m.kind, (extract(epoch FROM m.day::TIMESTAMP) * 1000000)::INT8 AS at, m.amount FROM daily_movements AS m
			WHERE m.account = ANY($1::TEXT[]) AND m.currency = (SELECT a.currency FROM accounts AS a WHERE a.id = m.account)) AS m`

// Payable returns how much of an account's free balance can be paid out. That is at most the money that came in and has
// not gone out, and leaves out unspent goodwill and vouchers, and the part of refunds that is about to be debited again.
// It also keeps back the refunds of a pause that leaving would charge again.
func (s *Service) Payable(ctx context.Context, tx store.Tx, account string, free money.Amount) (money.Amount, error) {
	accounts := []string{account}
	flows, err := db.Rows[flow](ctx, tx, "read an account's money", `SELECT kind, at, amount, gift, cash FROM (`+cashFlows+`
		UNION ALL SELECT c.account, 'charge', (extract(epoch FROM c.last_at) * 1000000)::INT8, -c.amount, 0, 0 FROM daily_charges AS c
			WHERE c.account = ANY($1::TEXT[]) AND c.currency = (SELECT a.currency FROM accounts AS a WHERE a.id = c.account)
		) AS u ORDER BY at, gift, amount`, accounts)
	if err != nil {
		return 0, err
	}
	forfeit, err := timeline.Forfeit(ctx, tx, s.env, account)
	if err != nil {
		return 0, err
	}
	free -= forfeit
	gifts, cash := unspent(flows)
	refunds, err := s.planRefunds(ctx, tx, accounts, func(string, *Refund, *Line) {})
	for _, a := range refunds.excess {
		free -= a.Amount
	}
	return max(min(free-gifts, cash), 0), err
}

// noCharges are the kinds of debits that buy nothing, so they spend no gift.
var noCharges = []string{"deposit_held", "gift_out", string(payments.RefundReduced), string(payments.WriteOffReversed)}

// regionClockLag is how far the time of a region's entry may lie before that of the credit which caused it.
const regionClockLag = 10 * time.Second

// releasingGift returns the index of the gift that made the first flow possible, or 0. A fee that waits for money is
// charged as soon as a gift arrives, but by the region's clock, so it can seem to come first.
func releasingGift(flows []flow, balance money.Amount) int {
	if balance <= 0 {
		return 0
	}
	for i, f := range flows {
		switch {
		case f.At-flows[0].At > regionClockLag.Microseconds():
			return 0
		case f.Gift > 0 && balance < 0:
			return i
		case f.Kind != "charge":
			return 0
		}
		balance += f.Amount
	}
	return 0
}

// unspent returns what is left of an account's gifts, and the money that came in less what went out. Gifts pay a debt and
// later charges before money does.
func unspent(flows []flow) (gifts, cash money.Amount) {
	var balance money.Amount
	for i := range flows {
		k := i + releasingGift(flows[i:], balance)
		flows[i], flows[k] = flows[k], flows[i]
		f := flows[i]
		balance, cash, gifts = balance+f.Amount, cash+f.Cash, gifts+f.Gift
		if f.Amount < 0 && f.Cash == 0 && f.Gift == 0 && !slices.Contains(noCharges, f.Kind) {
			gifts += f.Amount
		}
		if f.Kind == "deposit_held" || f.Kind == "deposit_released" { // it is still the customer's, and so are gifts in it
			balance -= f.Amount
		}
		gifts = max(min(gifts, balance), 0)
	}
	return gifts, cash
}

// noteTransfers records the part of each new transfer that could not have been paid out, so that it stays a gift.
func (s *Service) noteTransfers(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderPlaced || c.Action != string(feed.ActionTransfer) {
			continue
		}
		own, err := s.env.Core.Payments.PayableTx(ctx, tx, c.Account)
		if err != nil {
			return err
		}
		sent, err := s.env.DB.Orders(tx).TransfersOf(ctx, c.Account, c.At)
		if err != nil {
			return err
		}
		for k := range sent {
			if o := &sent[k]; o.Status == orders.Open && o.ID != c.Order {
				own -= o.Amount
			}
		}
		if _, err := db.Exec(ctx, tx, "note a transferred gift", `INSERT INTO transfer_gifts (key, sender, amount) VALUES ($1, $2, $3)`,
			"order/"+c.Order, c.Account, int64(max(c.Amount-max(own, 0), 0))); err != nil {
			return err
		}
	}
	return nil
}
