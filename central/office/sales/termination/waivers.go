package termination

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/warnings"
)

// WaiveForOrder frees a service of its present contracts' fees, because an order brings a higher price. It returns when
// the fees apply again, or the zero time if the rise waives nothing. A repeat for the order moves the waiver's end.
func WaiveForOrder(ctx context.Context, tx store.Tx, order string, subscriptions []string, rise time.Time) (time.Time, error) {
	until, err := warnings.ExitDeadline(ctx, tx, rise)
	if err != nil {
		return until, err
	}
	if until.IsZero() {
		return until, nil
	}
	waivers := db.Column(subscriptions, func(id string) orderWaiver { return orderWaiver{id, order, until} })
	return until, readahead.Write(ctx, tx, "waivers", waivers, func(all []orderWaiver) error {
		_, err := db.Exec(ctx, tx, "waive fees after a price rise", `INSERT INTO exit_fee_waivers
			(subscription, sales_order, source, waived_until)
			SELECT DISTINCT f.subscription, f.sales_order, t.source, t.waived_until
			FROM unnest($1::TEXT[], $2::TEXT[], $3::TIMESTAMPTZ[]) AS t (subscription, source, waived_until)
			JOIN exit_fees AS f ON f.subscription = t.subscription
			ON CONFLICT (subscription, sales_order, source) DO UPDATE SET waived_until = excluded.waived_until`,
			db.Column(all, func(w orderWaiver) string { return w.subscription }),
			db.Column(all, func(w orderWaiver) string { return w.order }),
			db.Column(all, func(w orderWaiver) time.Time { return w.until }))
		return err
	})
}

type orderWaiver struct {
	subscription, order string
	until               time.Time
}

// WithdrawWaivers removes the waivers of an order that will not be carried out. A customer who has acted on them keeps
// them: they stay for a service that is being ended, and pass to leaving, a scheduled termination, unless that is empty.
func WithdrawWaivers(ctx context.Context, tx store.Tx, order, leaving string) error {
	if leaving != "" {
		_, err := db.Exec(ctx, tx, "pass waivers to a termination",
			`UPDATE exit_fee_waivers SET source = $2 WHERE source = $1`, order, leaving)
		return err
	}
	_, err := db.Exec(ctx, tx, "withdraw waivers", `DELETE FROM exit_fee_waivers AS w WHERE source = $1
		AND NOT EXISTS (SELECT 1 FROM terminated_services AS x WHERE x.subscription = w.subscription)
		AND NOT EXISTS (SELECT 1 FROM exit_fees AS f WHERE f.subscription = w.subscription AND f.ended_at IS NOT NULL)
		AND NOT EXISTS (SELECT 1 FROM published.scheduled_changes AS c
			WHERE c.subscription = w.subscription AND c.process = 'termination' AND c.id <> $1)`, order)
	return err
}

// AdoptWaivers gives an order the waivers that release 0.4.0 stored without one, so that they can be withdrawn. That
// release kept only the latest end, so the service gets back the waiver of an earlier rise, unless that is zero.
func AdoptWaivers(ctx context.Context, tx store.Tx, order, subscription string, earlier time.Time) error {
	_, err := db.Exec(ctx, tx, "give waivers their order", `INSERT INTO exit_fee_waivers
		(subscription, sales_order, source, waived_until)
		SELECT subscription, sales_order, $2::TEXT, waived_until FROM exit_fees
		WHERE subscription = $1 AND waived_until IS NOT NULL
		ON CONFLICT (subscription, sales_order, source) DO NOTHING`, subscription, order)
	if err != nil {
		return err
	}
	kept, err := warnings.ExitDeadline(ctx, tx, earlier)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "shorten waivers without an order",
		`UPDATE exit_fees SET waived_until = $2 WHERE subscription = $1 AND waived_until > $2`, subscription, kept)
	return err
}

// SignedSince reports whether a term with an exit fee has begun for one of an account's services after an instant.
func SignedSince(ctx context.Context, tx store.Tx, account string, since time.Time) (bool, error) {
	return db.Value[bool](ctx, tx, "find a newer term", `SELECT EXISTS (SELECT 1 FROM published.subscriptions AS s
		JOIN exit_fees AS f ON f.subscription = s.id WHERE s.account = $1 AND f.signed_at > $2)`, account, since)
}

// markFees makes the fees of a service that has ended due, or drops them if the cause of its end asks for none.
func (s *Service) markFees(ctx context.Context, tx store.Tx, end *observe.Change) error {
	marked, err := db.Exec(ctx, tx, "mark a fee for leaving early",
		`UPDATE exit_fees SET ended_at = $2 WHERE subscription = $1 AND ended_at IS NULL`,
		end.Subscription, time.UnixMicro(end.At))
	if err != nil {
		return err
	}
	if marked == 0 {
		return nil
	}
	order, _, err := s.env.Core.Orders.FindTx(ctx, tx, end.Order)
	if err != nil {
		return fmt.Errorf("read order %s: %w", end.Order, err)
	}
	if order.Cause.Rules().ExitFee {
		return nil
	}
	return dropFees(ctx, tx, end.Subscription)
}
