package addons

import (
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/internal/web"
)

// EndingAddOn is an add-on that is terminated with its plan.
type EndingAddOn struct {
	Subscription string `json:"subscription"`
	Login        string `json:"login" needs:"personal:read"`
	Plan         string `doc:"The name of its plan." json:"plan"`
	Total        string `doc:"Its closing charges less its refunds." json:"total,omitempty" needs:"money:read"`
	FeesUntil    string `doc:"Its fees that fall due before a later date." json:"fees_until,omitempty" needs:"money:read"`
	ExitFee      string `doc:"For leaving within its minimum term, with tax." json:"exit_fee,omitempty" needs:"money:read"`
}

// PausedAddOn is an add-on that is suspended during its plan's pause.
type PausedAddOn struct {
	Subscription string `json:"subscription"`
	Plan         string `doc:"The name of its plan." json:"plan"`
	AtStart      string `doc:"Charges less refunds when the pause starts." json:"at_start" needs:"money:read"`
	AtEnd        string `doc:"Charges less refunds after that, up to the end of the pause." json:"at_end,omitempty" needs:"money:read"`
}

const textContext = web.Context("addons")

func translated(ctx context.Context) context.Context {
	locale := web.LocaleOf(ctx)
	locale.Context = textContext
	return web.WithLocale(ctx, locale)
}

// Notices warns of each add-on that ends, with what that costs.
func Notices(ctx context.Context, list []EndingAddOn, currency string) templ.Component {
	ctx = translated(ctx)
	var notices []templ.Component
	for _, x := range list {
		text := totalText(ctx, x.Total, currency)
		if x.ExitFee != "" {
			text += " " + web.T(ctx, "Its fee for leaving early is {amount}.", web.Money(ctx, x.ExitFee, currency))
		}
		notices = append(notices, web.Notice(web.Warn, web.T(ctx, "The add-on {plan} ends with this plan.",
			web.Join(ctx, x.Plan, x.Login)), text))
	}
	return web.Group(notices...)
}

// PauseText says what a pause does to an add-on: what happens, and what it costs.
func PauseText(ctx context.Context, x PausedAddOn, currency string) (title, cost string) {
	ctx = translated(ctx)
	var sentences []string
	if !IsZero(x.AtStart) {
		sentences = append(sentences, totalText(ctx, x.AtStart, currency))
	}
	if strings.HasPrefix(x.AtEnd, "-") {
		sentences = append(sentences, totalText(ctx, x.AtEnd, currency))
	} else if !IsZero(x.AtEnd) {
		sentences = append(sentences, web.T(ctx, "{amount} is charged when it resumes.", web.Money(ctx, x.AtEnd, currency)))
	}
	return web.T(ctx, "The add-on {plan} is paused too.", x.Plan), strings.Join(sentences, " ")
}

// IsZero reports whether the text of an amount is zero or empty.
func IsZero(amount string) bool { return strings.Trim(amount, "0.") == "" }

// totalText words charges less refunds. They are empty for a user who may not see amounts.
func totalText(ctx context.Context, total, currency string) string {
	refund, negative := strings.CutPrefix(total, "-")
	switch {
	case total == "":
		return ""
	case negative:
		return web.T(ctx, "{amount} is refunded for it.", web.Money(ctx, refund, currency))
	case IsZero(total):
		return web.T(ctx, "Nothing is refunded for it.")
	}
	return web.T(ctx, "{amount} is charged for it.", web.Money(ctx, total, currency))
}
