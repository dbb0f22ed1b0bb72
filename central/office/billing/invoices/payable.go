package invoices

import (
	"context"
	"slices"
	"sort"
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
	Reduces       int64        // of a refund or credit note: the time of its charge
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

// moneyFlows lists all flows of the accounts $1 by time. A credit note that names none of a region's charges reduces
// what was debited with its document.
const moneyFlows = `SELECT kind, at, amount, gift, cash, reduces FROM (
		SELECT kind, at, amount, gift, cash, 0 AS reduces FROM (` + cashFlows + `) AS f WHERE kind <> 'credit_note'
		UNION ALL SELECT m.kind, m.at_us, m.amount, 0, 0, coalesce((extract(epoch FROM coalesce(
				(SELECT max(c.last_at) FROM invoice_lines AS l JOIN daily_charges AS c ON c.account = m.account
					AND c.invoice = v.id AND c.subscription = l.subscription AND c.component = l.component AND c.amount > 0
					WHERE l.invoice = note.id),
				v.created_at)) * 1000000)::INT8, 0)
			FROM centre_movements AS m LEFT JOIN invoices AS note ON note.id = split_part(m.key, '/', 2)
				LEFT JOIN invoices AS v ON v.id = note.corrects
			WHERE m.account = ANY($1::TEXT[]) AND m.kind = 'credit_note'
		UNION ALL SELECT 'charge', (extract(epoch FROM c.last_at) * 1000000)::INT8, -c.amount, 0, 0,
				CASE WHEN c.amount < 0 THEN (SELECT coalesce((extract(epoch FROM max(x.last_at)) * 1000000)::INT8, 0)
					FROM daily_charges AS x WHERE x.account = c.account AND x.subscription = c.subscription
					AND x.component = c.component AND x.amount > 0 AND x.first_at <= c.last_at
					AND x.period_start <= c.period_start) ELSE 0 END
			FROM daily_charges AS c WHERE c.account = ANY($1::TEXT[])
				AND c.currency = (SELECT a.currency FROM accounts AS a WHERE a.id = c.account)
	) AS u ORDER BY at, gift, amount`

// Payable returns how much of an account's free balance can be paid out. That is at most the money that came in and has
// not gone out, and leaves out unspent goodwill and vouchers, and the part of refunds that is about to be debited again.
// It also keeps back the refunds of a pause that leaving would charge again.
func (s *Service) Payable(ctx context.Context, tx store.Tx, account string, free money.Amount) (money.Amount, error) {
	accounts := []string{account}
	flows, err := db.Rows[flow](ctx, tx, "read an account's money", moneyFlows, accounts)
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
var noCharges = []string{
	"deposit_held", "gift_out", string(payments.RefundReduced), string(payments.WriteOffReversed),
	string(payments.CashbackReversed),
}

func (f *flow) isCharge() bool {
	return f.Amount < 0 && f.Cash == 0 && f.Gift == 0 && !slices.Contains(noCharges, f.Kind)
}

// netRefunds takes each refund and credit note off its charge, so that a gift pays only what stays charged.
func netRefunds(flows []flow) {
	last := &flow{} // the latest refund
	for i := range flows {
		switch f := &flows[i]; {
		case f.Kind == "charge" && f.Reduces != 0:
			last = f
		case f.Kind == string(payments.RefundReduced):
			part := min(last.Amount, -f.Amount)
			last.Amount, f.Amount = last.Amount-part, f.Amount+part
		}
	}
	for i := range flows {
		refund := &flows[i]
		if refund.Reduces == 0 {
			continue
		}
		k := sort.Search(len(flows), func(k int) bool { return flows[k].At > refund.Reduces })
		for k--; k >= 0 && refund.Amount > 0; k-- {
			if charge := &flows[k]; charge.isCharge() {
				part := min(refund.Amount, -charge.Amount)
				refund.Amount, charge.Amount = refund.Amount-part, charge.Amount+part
			}
		}
	}
}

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
	netRefunds(flows)
	var balance money.Amount
	for i := range flows {
		k := i + releasingGift(flows[i:], balance)
		flows[i], flows[k] = flows[k], flows[i]
		f := flows[i]
		balance, cash, gifts = balance+f.Amount, cash+f.Cash, gifts+f.Gift
		if f.isCharge() {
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
