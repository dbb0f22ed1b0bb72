package termination

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/billing"
	"meridian/central/office/db"
	"meridian/central/office/postpaid"
	"meridian/central/office/warnings"
	"meridian/central/store"
	"meridian/internal/money"
	"meridian/internal/web"
)

// ExitFee is what a contract asks for leaving within its minimum term.
type ExitFee struct {
	Subscription, Order string
	Amount              money.Amount // with tax
	Language            string       // of the invoice's line
	FreeFrom            time.Time
	SignedAt            time.Time
	WaivedUntil         time.Time // after a price rise; Amount is then 0
}

// Bind makes a fee due if the service ends early, by whatever route. Of several contracts' fees, the highest counts.
func Bind(ctx context.Context, tx store.Tx, fee ExitFee) error {
	_, err := db.Exec(ctx, tx, "store a fee for leaving early", `INSERT INTO exit_fees
		(subscription, sales_order, amount, language, free_from, signed_at) VALUES ($1, $2, $3, $4, $5, $6)`,
		fee.Subscription, fee.Order, int64(fee.Amount), fee.Language, fee.FreeFrom, fee.SignedAt)
	return err
}

// ExitFeeAt returns the fee for ending a service at an instant. Its amount is 0 if none is due.
func ExitFeeAt(ctx context.Context, tx store.Tx, subscription string, at time.Time) (ExitFee, error) {
	found, err := contractFees(ctx, tx, subscription, at)
	for i := range found {
		fee := &found[i]
		if !fee.WaivedUntil.After(at) {
			fee.WaivedUntil, err = warnings.FreeExit(ctx, tx, subscription, fee.SignedAt, at)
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
	return db.Rows[ExitFee](ctx, tx, "read fees for leaving early", `SELECT subscription, amount, language, free_from,
			coalesce(signed_at, $3::TIMESTAMPTZ) AS signed_at, coalesce(waived_until, $3::TIMESTAMPTZ) AS waived_until
		FROM exit_fees WHERE subscription = $1 AND free_from > $2 ORDER BY amount DESC, free_from DESC`,
		subscription, at, time.Time{})
}

// WaiveAfterRise frees a service of its present contracts' fees, because staff move it to a higher price at an instant.
// It returns when the fees apply again, or the zero time if a rise waives nothing.
func WaiveAfterRise(ctx context.Context, tx store.Tx, subscription string, rise time.Time) (time.Time, error) {
	until, err := warnings.ExitDeadline(ctx, tx, rise)
	if err == nil {
		_, err = db.Exec(ctx, tx, "waive fees after a price rise", `UPDATE exit_fees SET waived_until = $2
			WHERE subscription = $1 AND (waived_until IS NULL OR waived_until < $2)`, subscription, until)
	}
	return until, err
}

// chargeFees charges the services that have ended early, also those that have no termination.
func (s *Service) chargeFees(ctx context.Context) error {
	ended, err := store.Read(ctx, s.env.DB, "termination.fees", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list fees to charge", `SELECT DISTINCT subscription FROM exit_fees WHERE ended_at IS NOT NULL`)
	})
	for _, id := range ended {
		err = errors.Join(err, s.env.DB.Do(ctx, "termination.fee", func(ctx context.Context, tx store.Tx) error { return s.chargeFee(ctx, tx, id) }))
	}
	return err
}

// chargeFee books the fee of a service that has ended, once.
func (s *Service) chargeFee(ctx context.Context, tx store.Tx, subscription string) error {
	ended, err := db.Values[time.Time](ctx, tx, "read when a service ended", `SELECT ended_at FROM exit_fees WHERE subscription = $1 AND ended_at IS NOT NULL`, subscription)
	if len(ended) == 0 {
		return err
	}
	fee, err := ExitFeeAt(ctx, tx, subscription, ended[0])
	if err != nil {
		return err
	}
	if err := dropFees(ctx, tx, subscription); err != nil || fee.Amount == 0 {
		return err
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return err
	}
	plan, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return err
	}
	code, err := billing.DefaultTaxCode(ctx, tx)
	if err != nil {
		return err
	}
	if len(plan.Recurring) > 0 {
		code = cmp.Or(plan.Recurring[0].Tax, code)
	}
	words := web.WithLocale(ctx, web.Locale{Language: fee.Language, Zone: time.UTC, Catalogs: []*web.Catalog{s.texts}})
	return postpaid.BookCharge(ctx, tx, s.env, sub.Account, fee.Amount, web.T(words, "Fee for leaving early"), code)
}

func dropFees(ctx context.Context, tx store.Tx, subscription string) error {
	_, err := db.Exec(ctx, tx, "delete fees for leaving early", `DELETE FROM exit_fees WHERE subscription = $1`, subscription)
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
	if err != nil || fee.Amount == 0 {
		return Waiver{}, cmp.Or[error](err, fault.New(fault.Conflict, "id", sub.ID, "the service has no fee for leaving early", "correct a fee that was charged with a credit note"))
	}
	c.Object = "subscription/" + sub.ID
	api.Count(ctx, api.Value{Limit: access.BalancesAdjust, Account: sub.Account, Amount: fee.Amount, Given: true})
	return Waiver{sub.ID, fee.Amount.String(), in.Reason}, dropFees(ctx, tx, sub.ID)
}
