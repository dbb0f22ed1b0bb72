package inbox

import (
	"cmp"
	"context"
	"regexp"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/internal/web"
)

// Kinds that the code names. kindsOfRoutes has the rest.
const (
	massChange = "mass_change"
	reopening  = "reopening"
	// Other is the kind of a request to a route that has no words here.
	Other = "other"
)

// kindsOfRoutes has every route that can wait for approval, by its path below /v1.
func kindsOfRoutes() map[string]string {
	kinds := map[string]string{}
	for kind, paths := range map[string]string{ //nolint:gosec // routes, not credentials
		"payment": `deposits cash/receipts vouchers/redeem bank/transactions/{id}/assign bank/suggestions/accept
			terminals/differences/{id}/credit`,
		"reversal": `chargebacks deposits/reverse cash/receipts/{id}/reverse bank/transactions/{id}/reverse
			bank/transactions/{id}/undo terminals/differences/{id}/reverse`,
		"payout":           `payouts cash/payouts`,
		"promised_payment": `accounts/{id}/promised-payment`,
		"credit_limit":     `accounts/{id}/credit-limit`,
		"manual_credit":    `accounts/{id}/adjustments tickets/{id}/penalties/{clock}/grant`,
		"credit_note":      `invoices/{id}/credit-notes tickets/{id}/dispute/credit`,
		"debit_note":       `invoices/{id}/debit-notes`,
		"write_off":        `invoices/{id}/write-off recovery/write-off`,
		"discount":         `subscriptions/{id}/discounts`,
		"correction":       `subscriptions/{id}/correction`,
		"waived_fee":       `subscriptions/{id}/waive-exit-fee`,
		"service_change":   `orders service-changes terminations sales-orders sales-orders/{id}/activation`,
		"exit_fee":         `sales-orders/{id}/contract`,
		"manual_charge":    `equipment-rentals/{id}/return`,
		"vouchers":         `voucher-batches`,
		"card_sale":        `voucher-batches/{number}/sales voucher-batches/{number}/returns`,
		"partner_payout":   `books/partner-payouts dealers/{code}/statements/{month}/paid`,
		"commission":       `dealers/{code}/corrections`,
		"credit_class":     `credit-classes`,
		"emergency_credit": `emergency-credit`,
		"net_prices":       `billing/tax/net-prices`,
		"settings":         `installation/settings`,
		"wave":             `branches/{id}/waves`,
		massChange:         `mass-changes/{id}/start`,
		reopening:          `books/periods/{month}/reopen`,
	} {
		for path := range strings.FieldsSeq(paths) {
			kinds[path] = kind
		}
	}
	return kinds
}

// KindOf says what a held request does.
func KindOf(held api.HeldRequest) string {
	path := strings.TrimPrefix(held.Route, "POST /v1/")
	kind, action := kindsOfRoutes()[path], held.Field("action")
	switch {
	case path == "accounts/{id}/adjustments":
		return cmp.Or(held.Field("kind"), kind)
	case path == "orders" && (action == "debit" || action == "transfer"):
		return action
	case kind == "service_change" && len(held.Gifts) > 0 && held.Gifts[0].Kind == "backdating":
		return "backdating"
	case kind == "" && held.Permission == access.PaymentsTake:
		return "payment"
	case kind == "" && held.LimitOf == access.PaymentsReverse:
		return "reversal"
	}
	return cmp.Or(kind, Other)
}

// titles say in one line what each kind of proposal would do.
func titles() map[string]string {
	return map[string]string{
		"payment":          web.Mark("Take a payment of {amount} from {customer}"),
		"reversal":         web.Mark("Reverse {amount} paid by {customer}"),
		"payout":           web.Mark("Pay out {amount} to {customer}"),
		"promised_payment": web.Mark("Grant {customer} a promised payment of {amount}"),
		"credit_limit":     web.Mark("Raise the credit limit of {customer} by {amount}"),
		"manual_credit":    web.Mark("Credit {amount} to {customer}"),
		"manual_charge":    web.Mark("Debit {amount} from {customer}"),
		"debit":            web.Mark("Debit {amount} from {customer}"),
		"transfer":         web.Mark("Transfer {amount} from {customer} to {receiver}"),
		"write_off":        web.Mark("Write off {amount} owed by {customer}"),
		"credit_note":      web.Mark("Issue a credit note of {amount} to {customer}"),
		"debit_note":       web.Mark("Issue a debit note of {amount} to {customer}"),
		"discount":         web.Mark("Give {customer} a discount worth {amount}"),
		"waived_fee":       web.Mark("Waive an exit fee of {amount} for {customer}"),
		"exit_fee":         web.Mark("Raise the exit fee of {customer} by {amount}"),
		"backdating":       web.Mark("Backdate the end of a service, and credit {amount} to {customer}"),
		"correction":       web.Mark("Correct a mistake, and credit {amount} to {customer}"),
		"service_change":   web.Mark("Change a service of {customer}, for {amount}"),
		"vouchers":         web.Mark("Create vouchers worth {amount}"),
		"card_sale":        web.Mark("Book {amount} for hotspot cards"),
		"partner_payout":   web.Mark("Pay {amount} to the partner {partner}"),
		"commission":       web.Mark("Correct the commission of {partner} by {amount}"),
		"credit_class":     web.Mark("Raise the promised payment of a credit class by {amount}"),
		"emergency_credit": web.Mark("Allow emergency credit of {amount}"),
		"net_prices":       web.Mark("Switch a plan between net and gross prices"),
		"settings":         web.Mark("Shorten the lead time or the retention"),
		"wave":             web.Mark("Move a wave of a branch's accounts"),
		massChange:         web.Mark("Start a mass change"),
		reopening:          web.Mark("Reopen the books of {month}"),
		Other:              web.Mark("Book {amount} for {customer}"),

		approvals.Publish:         web.Mark("Publish plans"),
		approvals.Rerate:          web.Mark("Re-rate past usage"),
		approvals.CloseRegion:     web.Mark("Close a region permanently"),
		approvals.ReleaseSuspense: web.Mark("Return the balances of a lost region"),
		approvals.NewEpoch:        web.Mark("Restart a region's ledger"),
		approvals.RebuildRegion:   web.Mark("Rebuild a lost region"),
		approvals.ReconcileLate:   web.Mark("Settle charges recovered from a lost region"),
		approvals.TakeRelease:     web.Mark("Complete the move of an account"),
	}
}

var placeholder = regexp.MustCompile(`\{[a-z]+\}`)

// Title says in one line what a proposal would do.
func (a Approval) Title(ctx context.Context) string {
	title, q := titles()[a.Kind], cmp.Or(a.Request, &Request{})
	if title == "" || a.Request == nil && strings.Contains(title, "{amount}") || q.Payer == nil && strings.Contains(title, "{customer}") {
		return web.T(ctx, "Request of {user}", a.ProposedBy)
	}
	values := map[string]string{
		"{amount}": web.Money(ctx, q.Amount, q.Currency), "{customer}": q.Payer.name(ctx), "{receiver}": q.To.name(ctx),
		"{partner}": q.Partner, "{month}": a.Month,
	}
	var args []any
	for _, name := range placeholder.FindAllString(title, -1) {
		args = append(args, values[name])
	}
	return web.T(ctx, title, args...)
}

// fieldLabels names the fields of requests that an approver needs.
func fieldLabels() map[string]string {
	return map[string]string{
		"percent": web.Mark("Percentage off"), "from": web.Mark("First day"), "until": web.Mark("Last day"),
		"date": web.Mark("Date"), "received_on": web.Mark("Received on"), "offering": web.Mark("Plan"),
		"description": web.Mark("Description"), "class": web.Mark("Credit class"), "size": web.Mark("Vouchers"),
		"exit_fee": web.Mark("Exit fee with tax"), "term_months": web.Mark("Minimum term in months"),
		"net": web.Mark("Prices exclude tax"), "lead_time_hours": web.Mark("Lead time in hours"),
		"groups": web.Mark("Groups"), "count": web.Mark("At most this many accounts"),
		"rest": web.Mark("All accounts that have not moved"), "override": web.Mark("Reason"),
		"undo": web.Mark("Undo the last action"),
	}
}

// giftNames names the kinds of give-aways.
func giftNames() map[string]string {
	return map[string]string{
		"manual_credit": web.Mark("Manual credit"), "credit_note": web.Mark("Credit note"), "write_off": web.Mark("Write-off"),
		"discount": web.Mark("Personal discount"), "own_price": web.Mark("Own price"), "waived_fee": web.Mark("Waived exit fee"),
		"backdating": web.Mark("Backdated end"), "outage": web.Mark("Outage credit"),
	}
}
