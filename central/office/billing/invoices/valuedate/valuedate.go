// Package valuedate keeps the day on which a bank or an agent received or returned money, where Meridian learned of it on
// a later day. Balances and statements use the time of booking. Lateness, receivables and the books use this day.
package valuedate

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
)

// Rows is a subquery with the dates. claim is empty for a payment, and names the reversal otherwise. booked is the day in
// the books, and at the instant at which Meridian learned of it.
const Rows = `(SELECT payment, claim, received, booked, at FROM value_dates)`

// BookedBy returns the condition that a payment or reversal has a value date up to a day. The arguments are SQL.
func BookedBy(payment, claim, day string) string {
	return `EXISTS (SELECT 1 FROM value_dates AS vd
		WHERE vd.payment = ` + payment + ` AND vd.claim = ` + claim + ` AND vd.booked <= ` + day + `)`
}

// Date is the value date of a payment or of one of its reversals.
type Date struct {
	Payment, Claim string
	Day            string // YYYY-MM-DD, or empty if the channel gives none
	At             int64  // when Meridian booked it, in Unix microseconds
}

// Record stores the dates that lie before their day of booking, and returns their payments. Call it after the booking,
// in the same transaction.
func Record(ctx context.Context, tx store.Tx, env *feature.Env, dates ...Date) ([]string, error) {
	var paid, claims []string
	var days []time.Time
	for _, d := range dates {
		day, err := time.Parse(time.DateOnly, d.Day)
		if err == nil && d.Day < time.UnixMicro(d.At).In(tz.Of(env.Installation)).Format(time.DateOnly) {
			paid, claims, days = append(paid, d.Payment), append(claims, d.Claim), append(days, day)
		}
	}
	if len(paid) == 0 {
		return nil, nil
	}
	open, err := entities.OpenDate(ctx, tx, time.Unix(0, 0).UTC())
	if err != nil {
		return nil, err
	}
	_, err = db.Exec(ctx, tx, "store value dates", `INSERT INTO value_dates (payment, claim, received, booked, at)
		SELECT payment, claim, day, greatest(day, $4::DATE), $5::TIMESTAMPTZ
		FROM unnest($1::TEXT[], $2::TEXT[], $3::DATE[]) AS t (payment, claim, day) ON CONFLICT (payment, claim) DO NOTHING`,
		paid, claims, days, open, env.Now())
	return paid, err
}

// AllocatedAfter is the condition that the allocation l to the item v counts only after a day. The allocations that came
// with a payment or its reversal count from that value date.
func AllocatedAfter(day, end string) string {
	return `l.at >= ` + end + ` AND l.at > v.created_at AND NOT EXISTS (SELECT 1 FROM ` + Rows + ` AS vd
		WHERE vd.payment = l.source AND vd.at >= l.at AND vd.booked <= ` + day + `)`
}
