package termination

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/internal/pure/money"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// This file has what a correction needs of a service's end and of its exit fees.

// Ended is the termination of a service. It is zero for an end of POST /v1/orders.
type Ended struct {
	Termination
	Services []string
}

// EndOf returns the termination of a service that has ended. It refuses one that is still being settled.
func EndOf(ctx context.Context, tx store.Tx, subscription string) (end Ended, _ error) {
	found, err := read(ctx, tx, `id IN (SELECT termination FROM terminated_services WHERE subscription = $1)`, subscription)
	if err != nil {
		return end, err
	}
	end.Termination = cmp.Or(found...)
	services, err := servicesOf(ctx, tx, end.ID)
	if err != nil {
		return end, err
	}
	end.Services = subscriptionsOf(services)
	feeIsDue, err := db.Value[bool](ctx, tx, "look for a fee to charge", `SELECT EXISTS (SELECT 1 FROM exit_fees
		WHERE subscription = ANY($1::TEXT[]) AND ended_at IS NOT NULL)`, append([]string{subscription}, end.Services...))
	if err == nil && (feeIsDue || end.ID != "" && !end.Invoiced()) {
		err = fault.New(fault.Conflict, "subscription", subscription, web.Mark("the termination is still being settled"),
			web.Mark("try again when its final invoice is issued"))
	}
	return end, err
}

// keepSettled keeps the fees that a service had at its end, with the charge that it has led to.
func keepSettled(ctx context.Context, tx store.Tx, subscription, charge string, amount money.Amount) error {
	_, err := db.Exec(ctx, tx, "keep the fees of an ended service", `INSERT INTO settled_exit_fees
			(subscription, sales_order, amount, language, free_from, signed_at, waived_until, steps, unit, charge, charged)
		SELECT subscription, sales_order, amount, language, free_from, coalesce(signed_at, $4::TIMESTAMPTZ), `+
		waivedUntil(`$4`)+`, steps, unit, $2::TEXT, $3::INT8
		FROM exit_fees AS f WHERE subscription = $1 ON CONFLICT DO NOTHING`, subscription, charge, int64(amount), time.Time{})
	return err
}

// SettledFee is the exit fee that an ended service was charged, and the one that is right.
type SettledFee struct {
	Charge  string // the manual charge; empty if there was none
	Charged money.Amount
	Right   ExitFee
}

// SettledFeeAt compares an ended service's exit fee with that of an end at another instant. The zero time stands for no
// end.
func SettledFeeAt(ctx context.Context, tx store.Tx, subscription string, at time.Time) (out SettledFee, _ error) {
	rows, err := db.Rows[struct {
		ExitFee
		Charge  string
		Charged money.Amount
	}](ctx, tx, "read the fees of an ended service", `SELECT subscription, amount, language, free_from, signed_at,
		waived_until, steps, unit, charge, charged FROM settled_exit_fees WHERE subscription = $1`, subscription)
	if err != nil {
		return out, err
	}
	var running []ExitFee
	for _, row := range rows {
		out.Charge, out.Charged = row.Charge, row.Charged
		if !at.IsZero() && row.FreeFrom.After(at) {
			running = append(running, row.ExitFee)
		}
	}
	out.Right, err = firstDue(ctx, tx, highestFirst(running, at), at)
	return out, err
}

// HasUnrecordedFee reports whether an earlier release has charged an account an exit fee since an instant. It kept no
// record of that fee's term.
func HasUnrecordedFee(ctx context.Context, tx store.Tx, account string, since time.Time) (bool, error) {
	var ids []string
	for _, code := range lang.Codes() {
		charges, err := postpaid.ChargesFor(ctx, tx, account, lang.Of(code).Text(string(textContext), "Fee for leaving early"))
		if err != nil {
			return false, err
		}
		for _, c := range charges {
			if !c.CreatedAt.Before(since) {
				ids = append(ids, c.ID)
			}
		}
	}
	return db.Value[bool](ctx, tx, "look for a fee without a record", `SELECT EXISTS (SELECT 1
		FROM unnest($2::TEXT[]) AS c (id) WHERE c.id NOT IN (SELECT f.charge FROM published.subscriptions AS s
			JOIN settled_exit_fees AS f ON f.subscription = s.id WHERE s.account = $1))`, account, ids)
}

// highestFirst gives fees their amounts at an instant, and sorts them.
func highestFirst(fees []ExitFee, at time.Time) []ExitFee {
	for i := range fees {
		fees[i].Amount = fees[i].declined(at)
	}
	slices.SortStableFunc(fees, func(a, b ExitFee) int { return cmp.Compare(b.Amount, a.Amount) })
	return fees
}

// ChargeMore books the part of an exit fee that a wrong date has left out.
func (s *Service) ChargeMore(ctx context.Context, tx store.Tx, fee SettledFee) error {
	if fee.Right.Amount -= fee.Charged; fee.Right.Amount <= 0 {
		return nil
	}
	_, err := s.bookFee(ctx, tx, fee.Right, "")
	return err
}

// Continue gives a service's exit fees to the one that takes its place, except those of some sales orders. If it had
// ended, its termination finds that the account goes on.
func (s *Service) Continue(ctx context.Context, tx store.Tx, account, from, to string, except []string) error {
	_, err := db.Exec(ctx, tx, "delete the fees of wrong orders",
		`DELETE FROM exit_fees WHERE subscription = $1 AND sales_order = ANY($2::TEXT[])`, from, except)
	if err != nil {
		return err
	}
	if err := PassFees(ctx, tx, from, to, ""); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "restore the fees of an ended service", `INSERT INTO exit_fees
			(subscription, sales_order, amount, language, free_from, signed_at, waived_until, steps, unit)
		SELECT $2::TEXT, sales_order, amount, language, free_from, signed_at, waived_until, steps, unit
		FROM settled_exit_fees WHERE subscription = $1`, from, to)
	if err != nil {
		return err
	}
	return s.wake(ctx, tx, []string{account})
}
