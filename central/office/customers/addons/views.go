package addons

import (
	"context"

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

// PauseText says that a pause suspends an add-on.
func PauseText(ctx context.Context, plan string) string {
	return web.T(translated(ctx), "The add-on {plan} is paused too.", plan)
}
