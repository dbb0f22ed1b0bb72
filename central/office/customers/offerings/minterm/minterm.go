// Package minterm shows a minimum term alike in the API, on pages and in contracts.
package minterm

import (
	"context"

	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const textContext = web.Context("minterm")

// MinimumTerm is the term that a sale begins.
type MinimumTerm struct {
	Months    int    `json:"months"`
	ExitFee   string `doc:"For leaving early, with tax." json:"exit_fee,omitempty"`
	Declining bool   `doc:"The fee falls in equal steps with each completed month." json:"declining,omitempty"`
}

// Of converts a term of the catalog.
func Of(t tariff.Term) MinimumTerm {
	if t.ExitFee == 0 {
		return MinimumTerm{Months: t.Months}
	}
	return MinimumTerm{t.Months, t.ExitFee.String(), t.Declining}
}

// Text words the term in the reader's language. It is empty without one.
func (t MinimumTerm) Text(ctx context.Context, currency string) string {
	if t.Months == 0 {
		return ""
	}
	locale := web.LocaleOf(ctx)
	locale.Context = textContext
	ctx = web.WithLocale(ctx, locale)
	text := web.T(ctx, "Minimum term: {months}.", web.N(ctx, t.Months, "{n} month", "{n} months"))
	switch fee := web.Money(ctx, t.ExitFee, currency); {
	case t.Declining:
		return text + " " + web.T(ctx, "Leaving early costs up to {amount}, and less with each month.", fee)
	case t.ExitFee != "":
		return text + " " + web.T(ctx, "Leaving early costs {amount}.", fee)
	}
	return text
}
