package termination

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// ExitFee is what a contract asks for leaving within its minimum term.
type ExitFee struct {
	Subscription, Order string
	Amount              money.Amount // with tax
	Language            string       // of the invoice's line
	FreeFrom            time.Time
	SignedAt            time.Time
	WaivedUntil         time.Time    // after a price rise; Amount is then 0
	Steps               int          // the months in which Amount falls to zero; 0 for a fixed fee
	Unit                money.Amount // to which a falling fee is rounded down
}

// NewExitFee returns the fee of a term of a plan that runs from one instant until another.
func NewExitFee(plan *tariff.Offering, term tariff.Term, from, until time.Time) (ExitFee, error) {
	zone, err := zones.Load(zones.Latest, plan.Zone)
	if err != nil {
		return ExitFee{}, err
	}
	year, month, day := until.In(zone).Date()
	lastDay := time.Date(year, month, day-1, 0, 0, 0, 0, zone) // a begun day counts as used, so leaving on it is not early
	fee := ExitFee{Amount: term.ExitFee, FreeFrom: lastDay, SignedAt: from, Unit: plan.Currency.MinorUnit()}
	if term.Declining {
		fee.Steps = term.Months
	}
	return fee, nil
}

// At returns what leaving costs at an instant, unless it is waived.
func (f *ExitFee) At(at time.Time) money.Amount {
	if !f.FreeFrom.After(at) {
		return 0
	}
	return f.declined(at)
}

// declined returns the fee for the months that are not completed at an instant. As for the whole term, a month is
// completed when its last day has begun.
func (f *ExitFee) declined(at time.Time) money.Amount {
	if f.Steps == 0 {
		return f.Amount
	}
	signed, left := f.SignedAt.UTC(), f.Steps
	at = at.Add(calendar.AddMonths(signed, f.Steps).Sub(f.FreeFrom) - time.Hour) // summer time must not end a month early
	for left > 0 && !at.Before(calendar.AddMonths(signed, f.Steps-left+1)) {
		left--
	}
	return f.Amount / f.Unit * money.Amount(left) / money.Amount(f.Steps) * f.Unit
}

// PassFees gives a service's fees for leaving early to the service that continues it. An empty language keeps theirs.
func PassFees(ctx context.Context, tx store.Tx, from, to, language string) error {
	_, err := db.Exec(ctx, tx, "pass fees for leaving early on",
		`UPDATE exit_fees SET subscription = $2, language = coalesce(nullif($3::TEXT, ''), language) WHERE subscription = $1`,
		from, to, language)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "pass waivers on", `UPDATE exit_fee_waivers SET subscription = $2 WHERE subscription = $1`, from, to)
	return err
}

// Bind makes a fee due if the service ends early, by whatever route. Of several contracts' fees, the highest counts.
func Bind(ctx context.Context, tx store.Tx, fee ExitFee) error {
	_, err := db.Exec(ctx, tx, "store a fee for leaving early", `INSERT INTO exit_fees
		(subscription, sales_order, amount, language, free_from, signed_at, steps, unit) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`,
		fee.Subscription, fee.Order, int64(fee.Amount), fee.Language, fee.FreeFrom, fee.SignedAt, fee.Steps,
		int64(max(fee.Unit, 1)))
	return err
}

// ExitFeeAt returns the fee for ending a service at an instant. Its amount is 0 if none is due.
func ExitFeeAt(ctx context.Context, tx store.Tx, subscription string, at time.Time) (ExitFee, error) {
	found, err := contractFees(ctx, tx, subscription, at)
	if err != nil {
		return ExitFee{}, err
	}
	return firstDue(ctx, tx, found, at)
}

// firstDue returns the first of some fees that is not waived at an instant.
func firstDue(ctx context.Context, tx store.Tx, found []ExitFee, at time.Time) (_ ExitFee, err error) {
	for i := range found {
		fee := &found[i]
		if !fee.WaivedUntil.After(at) {
			fee.WaivedUntil, err = warnings.FreeExit(ctx, tx, fee.Subscription, fee.SignedAt, at)
		}
		if err != nil || fee.WaivedUntil.IsZero() {
			return *fee, err
		}
		fee.Amount = 0
	}
	return cmp.Or(found...), err
}

// contractFees lists the fees of the terms that run at an instant, the highest first.
func contractFees(ctx context.Context, tx store.Tx, subscription string, at time.Time) ([]ExitFee, error) {
	fees, err := db.Rows[ExitFee](ctx, tx, "read fees for leaving early", `SELECT subscription, amount, language, free_from,
			steps, unit,
			coalesce(signed_at, $3::TIMESTAMPTZ) AS signed_at,
			`+waivedUntil(`$3`)+` AS waived_until
		FROM exit_fees AS f WHERE subscription = $1 AND free_from > $2 ORDER BY free_from DESC`,
		subscription, at, time.Time{})
	return highestFirst(fees, at), err
}

// waivedUntil is the end of the last waiver of the exit fee f of the subscription $1. never is the placeholder of the
// zero time.
func waivedUntil(never string) string {
	return `greatest(coalesce(waived_until, ` + never + `::TIMESTAMPTZ), (SELECT coalesce(max(w.waived_until), ` + never +
		`::TIMESTAMPTZ) FROM exit_fee_waivers AS w WHERE w.subscription = $1 AND w.sales_order = f.sales_order))`
}

// chargeFees charges the services that have ended early, also those that have no termination.
func (s *Service) chargeFees(ctx context.Context) error {
	ended, err := store.Read(ctx, s.env.DB, "termination.fees", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list fees to charge", `SELECT DISTINCT subscription FROM exit_fees WHERE ended_at IS NOT NULL`)
	})
	for _, id := range ended {
		err = errors.Join(err, s.collectAndCharge(ctx, id))
	}
	return err
}

// chargeFee books the fee of a service that has ended, once.
func (s *Service) chargeFee(ctx context.Context, tx store.Tx, subscription string) error {
	type end struct {
		At     time.Time
		Reason string
	}
	ended, err := db.Rows[end](ctx, tx, "read when a service ended", `SELECT coalesce(t.reason, '') AS reason,
			coalesce(t.as_of, least(t.requested_at, f.ended_at)) AS at
		FROM exit_fees AS f LEFT JOIN terminated_services AS x ON x.subscription = f.subscription
			LEFT JOIN terminations AS t ON t.id = x.termination
		WHERE f.subscription = $1 AND f.ended_at IS NOT NULL`, subscription)
	if len(ended) == 0 {
		return err
	}
	fee, err := ExitFeeAt(ctx, tx, subscription, ended[0].At)
	if err != nil {
		return err
	}
	charge, err := s.bookFee(ctx, tx, fee, ended[0].Reason)
	if err != nil {
		return err
	}
	if err := keepSettled(ctx, tx, subscription, charge, fee.Amount); err != nil {
		return err
	}
	return dropFees(ctx, tx, subscription)
}

// bookFee charges a fee that is not zero, and returns the charge's id. reason is that of the termination.
func (s *Service) bookFee(ctx context.Context, tx store.Tx, fee ExitFee, reason string) (string, error) {
	if fee.Amount == 0 {
		return "", nil
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", fee.Subscription)
	if err != nil {
		return "", err
	}
	plan, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return "", err
	}
	words := web.WithLocale(ctx, web.Locale{Language: fee.Language, Zone: time.UTC, Context: textContext})
	charge := postpaid.Charge{Account: sub.Account, Amount: fee.Amount, Text: web.T(words, "Fee for leaving early"), ExitFee: true}
	if len(plan.Recurring) > 0 {
		charge.TaxCode = plan.Recurring[0].Tax
	}
	if reason == nonPayment {
		charge.Reason = postpaid.EndedForDebt
	}
	return postpaid.BookCharge(ctx, tx, s.env, charge)
}

func dropFees(ctx context.Context, tx store.Tx, subscription string) error {
	_, err := db.Exec(ctx, tx, "delete fees for leaving early", `DELETE FROM exit_fees WHERE subscription = $1`, subscription)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "delete waivers", `DELETE FROM exit_fee_waivers WHERE subscription = $1`, subscription)
	return err
}

type waiverRequest struct {
	Subscription string `json:"-" path:"id"`
	Reason       string `doc:"For the audit log. Leave personal data out." json:"reason" maxLength:"250"`
}

// Waiver is the response of POST /v1/subscriptions/{id}/waive-exit-fee.
type Waiver struct {
	Subscription string `json:"subscription"`
	Amount       string `json:"amount" needs:"money:read"`
	Reason       string `json:"reason" needs:"personal:read"`
}

// waive counts against the user's limit like a manual credit of the same amount.
func (s *Service) waive(ctx context.Context, tx store.Tx, c *api.Call, in waiverRequest) (Waiver, error) {
	if strings.TrimSpace(in.Reason) == "" {
		return Waiver{}, fault.Bad("reason", "", "this field is required", "fill it in")
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "id", in.Subscription)
	if err != nil {
		return Waiver{}, err
	}
	fees, err := contractFees(ctx, tx, sub.ID, s.env.Now())
	fee := cmp.Or(fees...)
	if err != nil {
		return Waiver{}, err
	}
	if fee.Amount == 0 {
		return Waiver{}, fault.New(fault.Conflict, "id", sub.ID, "the service has no fee for leaving early",
			"correct a fee that was charged with a credit note")
	}
	account, err := s.env.Core.Accounts.Account(ctx, tx, "id", sub.Account)
	if err != nil {
		return Waiver{}, err
	}
	gift := giveaway.Gift{Kind: giveaway.WaivedFee, Account: sub.Account, Subscription: sub.ID, Amount: fee.Amount,
		Currency: account.Currency, Reason: strings.TrimSpace(in.Reason)}
	if err := giveaway.Give(ctx, tx, s.env, gift); err != nil {
		return Waiver{}, err
	}
	c.Object = "subscription/" + sub.ID
	return Waiver{sub.ID, fee.Amount.String(), in.Reason}, dropFees(ctx, tx, sub.ID)
}
