package days

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/internal/web/lang"
)

// backdatedEnd is a service that was compensated for an outage, and ended in the past.
type backdatedEnd struct {
	Account, Subscription string
	AsOf, RequestedAt     time.Time
}

// checkReturnedDays leaves out compensation by a fixed amount, which is not the price of any days.
func (c *checker) checkReturnedDays(ctx context.Context) (verify.Finding, error) {
	f := verify.Finding{ID: "I10", Detail: "no day was given back both for an outage and for a backdated end"}
	services, err := db.Rows[backdatedEnd](ctx, c.tx, "list backdated ends", `SELECT e.account, e.subscription, e.as_of,
			e.requested_at
		FROM `+termination.BackdatedEnds+` AS e JOIN `+losttime.Amounts+` AS o ON o.account = e.account AND o.subscription = e.subscription
		GROUP BY 1, 2, 3, 4 HAVING max(o.fixed) = 0 ORDER BY 1, 2`)
	if err != nil {
		return f, err
	}
	var cases []string
	for _, s := range services {
		twice, err := c.returnedTwice(ctx, s)
		if err != nil {
			return f, fmt.Errorf("check the credits of service %s: %w", s.Subscription, err)
		}
		if twice > 0 {
			cases = append(cases, fmt.Sprintf("account %s got %s back twice for days of service %s", s.Account, twice, s.Subscription))
		}
	}
	f.Checked = int64(len(services))
	return withCases(f, cases, "issue a debit note for the invoice that was credited, and write it off to accept the loss"), nil
}

// returnedTwice is what the notes for outages and for the end exceed the value of their days by, less later debit notes.
func (c *checker) returnedTwice(ctx context.Context, s backdatedEnd) (money.Amount, error) {
	spans, err := losttime.Credited(ctx, c.tx, s.Account, s.Subscription)
	if err != nil {
		return 0, err
	}
	fees, err := c.readFees(ctx, s.Subscription)
	if err != nil {
		return 0, err
	}
	lost, end := uptime.Union(spans...), s.AsOf.Unix()
	if len(fees) == 0 || lost.Hull().To <= end+1 {
		return 0, nil
	}
	given, err := db.Row[struct {
		Outages, Ended, Debited money.Amount
		Lines                   int64
	}](ctx, c.tx, "sum a service's credits", `WITH credits AS (
			SELECT invoice, reason, amount FROM `+charged.FeeNoteLines+` AS n WHERE account = $1 AND subscription = $2)
		SELECT count(*) AS lines, coalesce(sum(amount) FILTER (WHERE reason ~ $3), 0)::INT8 AS outages,
			coalesce(sum(amount) FILTER (WHERE reason ~ $4), 0)::INT8 AS ended,
			(SELECT coalesce(sum(total), 0)::INT8 FROM published.invoices WHERE kind = 'debit_note' AND state <> 'draft'
				AND created_at >= $5 AND corrects IN (SELECT invoice FROM credits)) AS debited
		FROM credits`, s.Account, s.Subscription, reasonPattern("Outage on {date}. Time without service: {duration}"),
		reasonPattern("The last day of service was {date}."), s.RequestedAt)
	if err != nil {
		return 0, err
	}
	excess := given.Outages + given.Ended
	for _, f := range fees {
		excess -= f.worthAfter(end) + f.worthOf(lost.Within(0, end+1))
	}
	excess = min(excess, given.Outages, given.Ended) - given.Debited
	currency := fees[0].Currency
	if rounding := money.Amount(given.Lines+1) * currency.MinorUnit(); excess <= rounding {
		return 0, nil
	}
	return currency.Round(excess), nil
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// reasonPattern matches a reason of billing's own credit notes in any language. Nothing else tells them from the notes
// of staff, who may credit any amount. Issued notes keep their wording, so TestReleasedReasonsOfCreditNotes pins it.
func reasonPattern(text string) string {
	var patterns []string
	for _, code := range lang.Codes() {
		parts := placeholder.Split(lang.Of(code).Text("billing", text), -1)
		patterns = append(patterns, strings.Join(db.Column(parts, regexp.QuoteMeta), ".+"))
	}
	return "^(" + strings.Join(patterns, "|") + ")$"
}

// worthAfter is the most that an end at an instant can give back of the fee, beyond its refunds.
func (f *fee) worthAfter(end int64) money.Amount {
	if f.until <= end {
		return 0
	}
	used := f.begunDays(end)
	switch {
	case f.rule.Cancel == tariff.FullCredit:
		used = 0
	case f.rule.Proration == tariff.Fixed30: // a month has up to two days fewer than it counts
		used -= 3
	case f.rule.Anchor != tariff.Calendar: // its days may begin at another hour than this charge
		used--
	}
	return max(f.value-f.refunded-share(f.value, used, f.begunDays(f.until)), 0)
}

// worthOf is the most that lost time can give back of the fee. A fee that begins or stops within a day may pay for all
// of that day.
func (f *fee) worthOf(lost uptime.Spans) money.Amount {
	from, stop := f.from, f.stop
	if f.rule.Anchor != tariff.Calendar || f.date(from-1) == f.date(from) {
		from -= day
	}
	if stop < f.until {
		stop += day
	}
	days := contract.Days(time.Unix(f.from, 0).In(f.zone), time.Unix(f.until, 0), f.rule.Anchor)
	return share(f.value, lost.Within(from, stop).Seconds(), days*day)
}
