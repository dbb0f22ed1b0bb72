package days

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// handover is two successive services of one line.
type handover struct {
	Former, FormerAccount string
	Next, NextAccount     string
	Offering              string
	AtUs                  int64
}

// listHandovers pairs services by their logins. A handover adds "~" and six characters to the former one, and creates
// the next service together with the former's order to terminate.
const listHandovers = `WITH renamed AS (SELECT id, account, offering, created_at, substr(login, 1, length(login) - 7) AS login
		FROM published.subscriptions WHERE terminated AND login LIKE '%~______'),
	holders AS (SELECT id, account, created_at, login FROM renamed
		UNION ALL SELECT id, account, created_at, login FROM published.subscriptions WHERE login IN (SELECT login FROM renamed))
	SELECT f.id AS former, f.account AS former_account, n.id AS next, n.account AS next_account, f.offering,
		n.created_at AS at_us
	FROM renamed AS f JOIN holders AS n ON n.login = f.login AND n.created_at > f.created_at
	JOIN published.orders AS o ON o.subscription = f.id AND o.action = 'terminate' AND o.status = 'executed'
	WHERE abs(n.created_at - o.placed_at) < 30000000 ORDER BY f.id, n.id`

func (c *checker) checkHandovers(ctx context.Context) (verify.Finding, error) {
	f := verify.Finding{ID: "I11", Detail: "no day was charged to two holders of a line"}
	handovers, err := db.Rows[handover](ctx, c.tx, "list handovers", listHandovers)
	if err != nil {
		return f, err
	}
	var cases []string
	for _, h := range handovers {
		twice, err := c.chargedTwice(ctx, h)
		if err != nil {
			return f, fmt.Errorf("check the handover of service %s: %w", h.Former, err)
		}
		if twice > 0 {
			cases = append(cases, fmt.Sprintf("accounts %s and %s were both charged %s for the same days of service %s",
				h.FormerAccount, h.NextAccount, twice, h.Next))
		}
	}
	f.Checked = int64(len(handovers))
	return withCases(f, cases, "give either account the amount by a credit note for the fee, or by a manual credit"), nil
}

// chargedTwice is the value of the days that both holders were charged for, less what either was credited.
func (c *checker) chargedTwice(ctx context.Context, h handover) (money.Amount, error) {
	former, err := c.readFees(ctx, h.Former)
	if err != nil {
		return 0, err
	}
	next, err := c.readFees(ctx, h.Next)
	if err != nil {
		return 0, err
	}
	var twice money.Amount
	for _, f := range next {
		if f.ID != h.Offering { // the new holder has chosen another plan, and pays for that
			break
		}
		twice += f.paidBefore(former)
	}
	if twice == 0 {
		return 0, nil
	}
	credited, err := db.Value[int64](ctx, c.tx, "sum the holders' credits", `SELECT coalesce(sum(amount), 0)::INT8 FROM (
		SELECT amount FROM `+charged.FeeNoteLines+` AS n WHERE account IN ($1, $2) AND subscription IN ($3, $4)
		UNION ALL SELECT 0 - amount FROM adjustments WHERE account IN ($1, $2) AND kind = 'manual_credit' AND created_at >= $5
		) AS u`, h.FormerAccount, h.NextAccount, h.Former, h.Next, time.UnixMicro(h.AtUs))
	return next[0].Currency.Round(twice - money.Amount(credited)), err
}

// paidBefore returns how much of the fee is for days that a former holder's fees have paid, at the lower of the prices.
// It ignores an overlap of up to a day, because the days of two services may begin at different hours.
func (f *fee) paidBefore(former []*fee) (sum money.Amount) {
	for _, p := range former {
		overlap := min(f.stop, p.stop) - max(f.from, p.from)
		if overlap <= day+hour || !p.standsFor(f, former) {
			continue
		}
		days := (overlap + hour) / day // one may be short, when the clocks change
		first := min(share(p.value, days, p.begunDays(p.until-hour)), p.value-p.refunded)
		sum += min(first, share(f.paid, days, f.begunDays(f.until-hour)))
	}
	return min(sum, f.paid-f.refunded)
}

// standsFor reports whether the fee pays for the same thing as another. It does if it is the same fee of the same plan,
// or if it ran on from an earlier plan, so that its holder was not charged the other. all are that holder's fees.
func (f *fee) standsFor(other *fee, all []*fee) bool {
	if f.ID == other.ID {
		return f.rule.Name == other.rule.Name
	}
	if len(f.Recurring) > 1 && f.rule.Name != other.rule.Name {
		return false
	}
	return !slices.ContainsFunc(all, func(x *fee) bool {
		return x.ID == other.ID && x.rule.Name == other.rule.Name && x.from >= f.from
	})
}
