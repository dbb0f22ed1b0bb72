package postpaid

import (
	"context"

	"github.com/a-h/templ"

	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// limitKindName names a kind of credit limit.
func limitKindName(ctx context.Context, kind string) string {
	if kind == usageLimit {
		return web.T(ctx, "On usage only")
	}
	return web.T(ctx, "Fixed")
}

// limitKindField is the choice between the kinds of credit limit.
func (v view) limitKindField() templ.Component {
	return v.Form.Radios(web.Field{Name: "kind", Label: web.T(v, "Kind of limit"), Required: true, Options: []web.Option{
		{Value: usageLimit, Label: limitKindName(v, usageLimit),
			Hint: web.T(v, "Fees do not count against the limit while invoices are paid on time.")},
		{Value: fixedLimit, Label: limitKindName(v, fixedLimit),
			Hint: web.T(v, "Fees and usage both count against the limit.")},
	}})
}

// smallLimitNotice warns if a limit is too small for the account's fees.
func (v view) smallLimitNotice(kind string, limit money.Amount) templ.Component {
	if kind == usageLimit && v.credit.Kind == usageLimit && v.credit.Warning != "" {
		return web.Notice(web.Warn, "", web.T(v, v.credit.Warning))
	}
	if kind != fixedLimit || limit >= amountOf(v.credit.LimitNeeded) {
		return web.Group()
	}
	return web.Notice(web.Warn, web.T(v, "The fixed credit limit is too small."),
		web.T(v, "Fees can reach {amount} before an invoice is due, so the service may stop although the customer pays on time.",
			v.money(v.credit.LimitNeeded)))
}
