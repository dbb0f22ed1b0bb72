package pages

import (
	"cmp"
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/observe"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/events"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

// adjustmentName is the English name of a kind of adjustment.
func adjustmentName(kind string) string {
	return cmp.Or(map[payments.AdjustmentKind]string{
		payments.ManualCharge: web.Mark("Manual charge"), payments.ManualCredit: web.Mark("Manual credit"),
		payments.LateFee: web.Mark("Late fee"), payments.InvoiceTax: web.Mark("Tax on an invoice"), payments.ExitFee: web.Mark("Exit fee"),
		payments.DebitNote: web.Mark("Debit note"), payments.CreditNote: web.Mark("Credit note"),
		payments.WriteOff: web.Mark("Debt written off"), payments.Payout: web.Mark("Payout"),
		payments.DepositHeld: web.Mark("Equipment deposit"), payments.DepositReleased: web.Mark("Deposit returned"),
		payments.RefundReduced: web.Mark("Refund already credited"), payments.WriteOffReversed: web.Mark("Write-off reversed"),
		payments.CashbackReversed: web.Mark("Bonus withdrawn"),
		payments.PaidFor:          web.Mark("Paid for another account"), payments.PaidBy: web.Mark("Paid by another account"),
		payments.MigrationCredit: web.Mark("Migration of a balance"), payments.MigrationDebit: web.Mark("Migration of a balance"),
	}[payments.AdjustmentKind(kind)], web.Mark("Adjustment"))
}

// creditEventText describes an adjustment, or a change of an account's credit.
func creditEventText(ctx context.Context, e *care.HistoryEntry) string {
	sum := web.Money(ctx, cmp.Or(strings.TrimPrefix(e.Amount, "-"), "0"), e.Currency)
	switch kind := observe.Kind(e.Kind); {
	case kind == observe.AdjustmentPosted:
		return web.Join(ctx, web.T(ctx, adjustmentName(e.Action)), sum)
	case kind == observe.PromiseChanged && e.Amount == "":
		return web.T(ctx, "Promised payment ended")
	case kind == observe.PromiseChanged:
		return web.T(ctx, "Promised payment of {amount}", sum)
	case e.Action == "postpaid":
		return web.T(ctx, "Credit limit set to {amount}", sum)
	}
	return web.T(ctx, "Changed to prepaid")
}

// cutOffText describes a service that a debt or the credit limit has stopped, or that has resumed after that.
func cutOffText(ctx context.Context, e *care.HistoryEntry) string {
	switch {
	case e.Kind == string(events.ServiceResumed) && e.Cause == projection.CauseInDebt:
		return web.T(ctx, "Service resumed: the debt is paid")
	case e.Cause == projection.CauseInDebt:
		return web.T(ctx, "Service stopped: the balance is negative")
	case e.Kind == string(events.ServiceResumed):
		return web.T(ctx, "Service resumed: the account is within its credit limit")
	case e.Cause == "over_limit":
		return web.T(ctx, "Service stopped: a fee exceeds the credit limit")
	}
	return web.T(ctx, "Service stopped: the credit limit is used up")
}

// limitNotice warns that an order makes a fixed credit limit too small.
func limitNotice(r *console.Request, customer, account string, p *care.Preview) templ.Component {
	change := web.Action{
		Label: web.T(r, "Change the limit"), Href: frame.Link(customer, "credit-limit", "account", account),
		Hide: !r.Can(access.CreditWrite),
	}
	text := web.T(r, "Fees can reach {amount} before an invoice is due, so the service may stop although the customer pays on time.",
		web.Money(r, p.LimitNeeded, p.Currency))
	return when(p.LimitNeeded != "", web.Notice(web.Warn, web.T(r, "The fixed credit limit is too small."), text, change))
}
