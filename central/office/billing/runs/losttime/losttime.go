// Package losttime stores what services are credited for outages. Outages grant the credits, billing issues their notes,
// and tickets count them towards SLA penalties.
package losttime

import (
	"context"
	"math"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
)

// Credit is what one service gets for one outage. Amounts include tax.
type Credit struct {
	Account, Subscription, Outage string
	Currency                      money.Currency
	Line                          string // of an add-on: the line that was down

	Lost   uptime.Spans // no other credit of the service has any of this time
	Fixed  money.Amount // in place of the fees for that time; 0 if there is none
	SetOff money.Amount // SLA credits that are still to be taken off

	Given    money.Amount // by credit notes
	Pending  money.Amount // expected for fees that are not invoiced yet
	Counted  money.Amount // the part of both that has been taken off SLA credits
	Invoices []string     // whose fees are done
}

// Amounts is a subquery with the amount of each credit, and the line that it is for.
const Amounts = `(SELECT account, subscription, outage, currency, fixed, given + pending AS amount,
	coalesce(nullif(line, ''), subscription) AS line FROM outage_credits)`

const columns = `account, subscription, outage, currency, lost, fixed, set_off, given, pending, counted, invoices, line`

func read(ctx context.Context, tx store.Tx, where string, args ...any) ([]Credit, error) {
	return db.Rows[Credit](ctx, tx, "read credits for outages",
		`SELECT `+columns+` FROM outage_credits WHERE `+where+` ORDER BY account, subscription, lost::TEXT`, args...)
}

// Pending lists the credits of some accounts that wait for an invoice.
func Pending(ctx context.Context, tx store.Tx, accounts []string) ([]Credit, error) {
	return read(ctx, tx, `account = ANY($1::TEXT[]) AND pending > 0`, accounts)
}

// Credited returns the times for which a service has been credited. They include all time after a backdated end.
func Credited(ctx context.Context, tx store.Tx, account, subscription string) (all []uptime.Span, _ error) {
	credits, err := read(ctx, tx, `account = $1 AND subscription = $2`, account, subscription)
	if err != nil {
		return nil, err
	}
	for i := range credits {
		all = append(all, credits[i].Lost...)
	}
	ends, err := db.Values[time.Time](ctx, tx, "read a backdated end",
		`SELECT as_of FROM published.backdated_ends WHERE subscription = $1`, subscription)
	for _, lastSecond := range ends {
		all = append(all, uptime.Span{From: lastSecond.Unix() + 1, To: math.MaxInt64})
	}
	return all, err
}

// Save stores the credit.
func (c *Credit) Save(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "store a credit for an outage", `INSERT INTO outage_credits (`+columns+`)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11::TEXT[], $12) ON CONFLICT (account, subscription, outage)
		DO UPDATE SET set_off = $7, given = $8, pending = $9, counted = $10, invoices = excluded.invoices`,
		c.Account, c.Subscription, c.Outage, string(c.Currency), c.Lost, int64(c.Fixed), int64(c.SetOff),
		int64(c.Given), int64(c.Pending), int64(c.Counted), append([]string{}, c.Invoices...), c.Line)
	return err
}

// CountTowards returns how much of an SLA penalty an account already has for outages during a time. Each amount counts
// only once.
func CountTowards(
	ctx context.Context, tx store.Tx, account string, during uptime.Span, penalty money.Amount,
) (money.Amount, error) {
	credits, err := read(ctx, tx, `account = $1 AND counted < given + pending`, account)
	if err != nil {
		return 0, err
	}
	var sum money.Amount
	for i := range credits {
		c := &credits[i]
		if lost := c.Lost.Hull(); lost.From > during.To || lost.To < during.From {
			continue
		}
		part := min(c.Given+c.Pending-c.Counted, penalty-sum)
		c.Counted += part
		sum += part
		if err := c.Save(ctx, tx); err != nil {
			return 0, err
		}
	}
	return sum, nil
}
