package sales

import (
	"context"
	"time"

	"meridian/central/office/calendar"
	"meridian/central/office/db"
	"meridian/central/office/termination"
	"meridian/central/store"
	"meridian/internal/money"
)

// Term is a service's running minimum term. A later contract can lengthen it and raise its fee, but not the reverse.
type Term struct {
	Subscription string    `json:"subscription"`
	Login        string    `json:"login" needs:"personal:read"`
	EndsAt       time.Time `json:"ends_at"`
	ExitFee      string    `db:"-" doc:"For leaving now, with tax. Absent if there is none, or it is waived." json:"exit_fee,omitempty" needs:"money:read"`
	WaivedUntil  time.Time `db:"-" doc:"After a price rise, leaving is free until then." json:"waived_until,omitzero"`
	Currency     string    `json:"currency"`
	Region       string    `json:"region"`
}

// maxListed bounds a customer's terms, and their scheduled orders, in one response.
const maxListed = 100

// startTerm begins the term of the order's contract.
func (s *service) startTerm(ctx context.Context, tx store.Tx, o *record) error {
	if o.TermMonths == 0 {
		return nil
	}
	end := calendar.AddMonths(*o.ActivatedAt, o.TermMonths)
	_, err := db.Exec(ctx, tx, "start a minimum term", `UPDATE sales_orders SET term_ends_at = $2 WHERE id = $1`, o.ID, end)
	if err != nil || o.ExitFee == "" {
		return err
	}
	fee, err := money.Parse(o.ExitFee)
	if err != nil {
		return err
	}
	zone, err := s.zoneOf(ctx, tx, o.Offering)
	if err != nil {
		return err
	}
	year, month, day := end.In(zone).Date()
	lastDay := time.Date(year, month, day-1, 0, 0, 0, 0, zone) // a begun day counts as used, so leaving on it is not early
	return termination.Bind(ctx, tx, termination.ExitFee{Subscription: o.Subscription, Order: o.ID, Amount: fee,
		Language: o.Language,
		FreeFrom: lastDay, SignedAt: *o.ActivatedAt})
}

// Terms lists the running terms of a customer's services. With a subscription, it lists only its term.
func Terms(ctx context.Context, tx store.Tx, customer, subscription string, now time.Time) ([]Term, error) {
	terms, err := db.Rows[Term](ctx, tx, "list minimum terms", `SELECT s.id AS subscription, s.login, max(o.term_ends_at) AS ends_at, a.currency, s.home AS region
		FROM sales_orders AS o JOIN subscriptions AS s ON s.id = o.subscription JOIN accounts AS a ON a.id = s.account
		WHERE o.customer = $1 AND $2::TEXT IN ('', o.subscription) AND o.term_ends_at > $3 AND NOT s.terminated
		GROUP BY s.id, s.login, a.currency, s.home ORDER BY s.login LIMIT $4`, customer, subscription, now, maxListed)
	for i := range terms {
		fee, err := termination.ExitFeeAt(ctx, tx, terms[i].Subscription, now)
		if err != nil {
			return nil, err
		}
		if terms[i].WaivedUntil = fee.WaivedUntil.UTC(); fee.Amount > 0 {
			terms[i].ExitFee = fee.Amount.String()
		}
	}
	return terms, err
}
