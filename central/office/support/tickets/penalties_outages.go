package tickets

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs/losttime"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
)

// Of a ticket's penalties and the credits for outages while it was open, a customer gets the larger sum, in whichever
// order they are granted. A ticket about invoices has nothing to do with an outage.

// lessOutageCredits returns the part of a penalty that the customer has not got yet.
func (t *record) lessOutageCredits(ctx context.Context, tx store.Tx, penalty money.Amount) (money.Amount, error) {
	if t.Category == disputeCategory {
		return penalty, nil
	}
	open := uptime.Span{From: t.CreatedAt.Unix(), To: cmp.Or(t.ClosedAt, &t.now).Unix()}
	counted, err := losttime.CountTowards(ctx, tx, t.Account, open, penalty)
	if err == nil && counted == penalty {
		return 0, fault.New(fault.Conflict, "", "",
			"the customer already has this much for an outage in the same hours", "decline the penalty")
	}
	return penalty - counted, err
}

// CountPenalties returns how much of a new credit for an outage its customer already has as SLA penalties. Each amount
// counts only once.
func CountPenalties(ctx context.Context, tx store.Tx, c *losttime.Credit) (sum money.Amount, _ error) {
	lost := c.Lost.Hull()
	granted, err := db.Rows[struct {
		Ticket, Clock string
		Amount        money.Amount
	}](ctx, tx, "find granted penalties", `SELECT p.ticket, p.clock, p.amount - p.counted AS amount
		FROM tickets AS t JOIN ticket_penalties AS p ON p.ticket = t.id
		WHERE t.customer = (SELECT customer FROM published.accounts WHERE id = $1) AND t.account = $1 AND t.category <> $2
			AND (t.closed_at IS NULL OR t.closed_at >= $3) AND t.created_at < $4 AND p.state = 'granted'
		ORDER BY t.created_at, p.clock`, c.Account, disputeCategory, time.Unix(lost.From, 0), time.Unix(lost.To+1, 0))
	if err != nil {
		return 0, err
	}
	for _, p := range granted {
		part := min(p.Amount, c.Pending-sum)
		sum += part
		if _, err := db.Exec(ctx, tx, "count a penalty",
			`UPDATE ticket_penalties SET counted = counted + $3::INT8 WHERE ticket = $1 AND clock = $2`,
			p.Ticket, p.Clock, int64(part)); err != nil {
			return 0, err
		}
	}
	return sum, nil
}
