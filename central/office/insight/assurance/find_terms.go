package assurance

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/termination"
	"meridian/internal/web/lang"
)

// imposedTerm lists the terms that mass changes began: those that still run, and those whose exit fee was charged.
func (s *scan) imposedTerm(ctx context.Context) ([]finding, error) {
	const (
		columns = `l.id AS subject, l.home AS region, a.customer, a.currency, t.sales_order AS key, t.activated_at AS since`
		from    = ` FROM ` + mass.BegunTerms + ` AS t JOIN published.subscriptions AS l ON l.id = t.subscription
			JOIN published.accounts AS a ON a.id = l.account`
	)
	running, err := query[finding](ctx, s, `SELECT `+columns+from+` WHERE NOT l.terminated AND t.term_ends_at > $1`, s.now)
	if err != nil {
		return nil, err
	}
	for i := range running {
		f := &running[i]
		err := s.Reports.View(ctx, "assurance.exit_fee", func(ctx context.Context, tx store.Tx) error {
			fee, err := termination.ExitFeeAt(ctx, tx, f.Subject, s.now)
			f.Amount = fee.Amount
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	// An exit fee does not name its service, so this takes the account's first one in the week after the end.
	const ended = `to_timestamp(e.done_at::FLOAT8 * 0.000001)`
	charged, err := query[finding](ctx, s, `SELECT DISTINCT ON (t.sales_order) `+columns+`, fee.amount`+from+`
		JOIN published.orders AS e ON e.subscription = l.id AND e.action = 'terminate' AND e.status = 'executed'
		JOIN adjustments AS fee ON fee.account = l.account AND fee.kind = 'manual_charge' AND fee.reason = ANY($1::TEXT[])
		WHERE `+ended+` < t.term_ends_at
			AND fee.created_at BETWEEN `+ended+` - INTERVAL '1 minute' AND `+ended+` + INTERVAL '7 days'
		ORDER BY t.sales_order, fee.created_at`, exitFeeTexts())
	for i := range charged {
		charged[i].Key += " charged" // a case that was closed while the term ran must not hide the charge
	}
	return append(running, charged...), err
}

// exitFeeTexts returns the reason under which an exit fee is booked, in each language.
func exitFeeTexts() (texts []string) {
	for _, code := range lang.Codes() {
		texts = append(texts, lang.Of(code).Text("termination", "Fee for leaving early"))
	}
	return texts
}
