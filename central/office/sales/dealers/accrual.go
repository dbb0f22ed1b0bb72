package dealers

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/events"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ownPayment leaves out imported balances, and the internal payment of an account that moves.
const ownPayment = `p.key NOT LIKE 'opening/%' AND p.key NOT LIKE 'move/%'`

// sale is an activation that came with a code. That of a referral has no dealer.
type sale struct {
	Account, Subscription, Dealer, SalesOrder string
	Currency                                  money.Currency
	Percent                                   tariff.Percent
	EndsAt                                    time.Time
	Base                                      money.Amount
}

// Activated attributes a new subscription to the owner of a code that Resolve has accepted. A repeat changes nothing.
func (s *Service) Activated(ctx context.Context, tx store.Tx, code, order, subscription string) error {
	if code = Normalize(code); code == "" {
		return nil
	}
	sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", subscription)
	if err != nil {
		return err
	}
	x := &sale{Account: sub.Account, Subscription: sub.ID, SalesOrder: order, EndsAt: s.env.Now()}
	if referralCode.MatchString(code) {
		return s.referred(ctx, tx, x, &sub)
	}
	d, err := loadDealer(ctx, tx, code)
	if err != nil {
		return err
	}
	account, err := db.Row[struct {
		Currency money.Currency
		Older    bool
	}](ctx, tx, "read a sale's account", `SELECT currency, EXISTS (SELECT 1 FROM published.subscriptions WHERE account = a.id AND id <> $2) AS older
		FROM published.accounts AS a WHERE id = $1`, sub.Account, sub.ID)
	if err != nil {
		return err
	}
	rule := d.rule(sub.Offering)
	if account.Currency != d.Currency {
		rule = Rule{}
	} else if account.Older { // its payments are also for services that the dealer did not sell
		rule.Percent = ""
	}
	fixed, percent, err := rule.parse("", d.Currency)
	if err != nil {
		return err
	}
	x.Dealer, x.Currency, x.Percent, x.EndsAt = d.Code, d.Currency, percent, calendar.AddMonths(x.EndsAt.In(s.zone), rule.Months)
	if fresh, err := x.insert(ctx, tx); err != nil || !fresh {
		return err
	}
	if err := s.addLine(ctx, tx, line{Dealer: d.Code, Kind: kindActivation, Account: x.Account, SalesOrder: order,
		Note: sub.Offering, Amount: fixed}); err != nil || percent == 0 {
		return err
	}
	return s.accrue(ctx, tx, x)
}

func (x *sale) insert(ctx context.Context, tx store.Tx) (fresh bool, err error) {
	n, err := db.Exec(ctx, tx, "attribute a sale", `INSERT INTO dealer_sales (account, subscription, dealer, sales_order, percent, ends_at, base)
		VALUES ($1, $2, $3, $4, $5, $6, 0) ON CONFLICT (account, subscription) DO NOTHING`, x.Account, x.Subscription,
		x.Dealer, x.SalesOrder, int64(x.Percent), x.EndsAt)
	return n == 1, err
}

// referred counts a referral. The core rewards the next payment, so only an earlier one needs a call.
func (s *Service) referred(ctx context.Context, tx store.Tx, x *sale, sub *accounts.Subscription) error {
	if sub.ReferredBy == "" {
		return nil
	}
	if fresh, err := x.insert(ctx, tx); err != nil || !fresh {
		return err
	}
	if _, err := db.Exec(ctx, tx, "count a referral", `UPDATE referral_codes SET joined = joined + 1 WHERE account = $1`, sub.ReferredBy); err != nil {
		return err
	}
	first, err := db.Values[string](ctx, tx, "find a first payment", `SELECT id FROM published.payments AS p
		WHERE account = $1 AND `+ownPayment+` AND `+intake.Unreversed+` ORDER BY at_us, id LIMIT 1`, sub.Account)
	if len(first) == 0 {
		return err
	}
	return s.env.Core.Payments.RewardReferralTx(ctx, tx, first[0])
}

// followPayments accrues in the transaction that moves the money.
func (s *Service) followPayments(ctx context.Context, tx store.Tx, list []events.Event) error {
	var ids []string
	for i := range list {
		e := &list[i]
		if e.Kind == observe.PaymentReceived || e.Kind == observe.PaymentReversed ||
			e.Kind == observe.AdjustmentPosted && e.Data["action"] == string(payments.Payout) {
			ids = append(ids, e.Account)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	sales, err := db.Rows[sale](ctx, tx, "find dealers' sales",
		`SELECT x.account, x.subscription, x.dealer, x.sales_order, x.percent, x.ends_at, x.base, d.currency
		FROM dealer_sales AS x JOIN dealers AS d ON d.code = x.dealer WHERE x.account = ANY($1::TEXT[]) AND x.percent > 0`, ids)
	for i := 0; i < len(sales) && err == nil; i++ {
		err = s.accrue(ctx, tx, &sales[i])
	}
	return err
}

// accrue adds the line that brings a sale's commission to its share of the account's net payments. Because it works
// on totals, a repeat adds nothing, and reversals leave no rounding remainder.
func (s *Service) accrue(ctx context.Context, tx store.Tx, x *sale) error {
	base, err := db.Value[money.Amount](ctx, tx, "sum net payments", `SELECT coalesce(sum(amount), 0)::INT8 FROM (
		SELECT p.amount FROM published.payments AS p WHERE p.account = $1 AND p.at_us < $2 AND `+ownPayment+`
		UNION ALL SELECT -c.amount FROM published.claims AS c JOIN published.payments AS p ON p.id = c.payment
		WHERE c.account = $1 AND c.kind = 'chargeback' AND p.at_us < $2 AND `+ownPayment+`
		UNION ALL SELECT -c.amount FROM published.claims AS c
		WHERE c.account = $1 AND c.kind = 'payout' AND c.at_us < $2) AS moved`, x.Account, x.EndsAt.UnixMicro())
	if base = max(base, 0); err != nil || base == x.Base {
		return err
	}
	unit := int64(invoices.MinorUnit(x.Currency))
	var shares [2]int64
	for i, sum := range []money.Amount{x.Base, base} {
		if shares[i], err = money.MulDiv(int64(sum), int64(x.Percent), int64(tariff.Hundred)*unit, money.HalfUp); err != nil {
			return fmt.Errorf("compute the commission of account %s: %w", x.Account, err)
		}
	}
	l := line{
		Dealer: x.Dealer, Kind: kindPayment, Account: x.Account, SalesOrder: x.SalesOrder, Base: base - x.Base,
		Percent: x.Percent, Amount: money.Amount((shares[1] - shares[0]) * unit),
	}
	if l.Base < 0 {
		l.Kind = kindReversal
	}
	if _, err := db.Exec(ctx, tx, "note accrued payments", `UPDATE dealer_sales SET base = $3
		WHERE account = $1 AND subscription = $2`, x.Account, x.Subscription, int64(base)); err != nil {
		return err
	}
	return s.addLine(ctx, tx, l)
}
