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
}

// Bind makes a fee due if the service ends early, by whatever route. Of several contracts' fees, the highest counts.
func Bind(ctx context.Context, tx store.Tx, fee ExitFee) error {
	_, err := db.Exec(ctx, tx, "store a fee for leaving early", `INSERT INTO exit_fees (subscription, sales_order, amount, language, free_from) VALUES ($1, $2, $3, $4, $5)`,
		fee.Subscription, fee.Order, int64(fee.Amount), fee.Language, fee.FreeFrom)
	return err
}

// ExitFeeAt returns the fee for ending a service at an instant. Its amount is 0 if none is due.
func ExitFeeAt(ctx context.Context, tx store.Tx, subscription string, at time.Time) (ExitFee, error) {
	found, err := db.Rows[ExitFee](ctx, tx, "read a fee for leaving early", `SELECT subscription, amount, language, free_from FROM exit_fees
		WHERE subscription = $1 AND free_from > $2 ORDER BY amount DESC, free_from DESC LIMIT 1`, subscription, at)
	return cmp.Or(found...), err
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
	fee, err := ExitFeeAt(ctx, tx, sub.ID, s.env.Now())
	if err != nil || fee.Amount == 0 {
		return Waiver{}, cmp.Or[error](err, fault.New(fault.Conflict, "id", sub.ID, "the service has no fee for leaving early", "correct a fee that was charged with a credit note"))
	}
	c.Object = "subscription/" + sub.ID
	api.Count(ctx, api.Value{Limit: access.BalancesAdjust, Account: sub.Account, Amount: fee.Amount, Given: true})
	return Waiver{sub.ID, fee.Amount.String(), in.Reason}, dropFees(ctx, tx, sub.ID)
}
