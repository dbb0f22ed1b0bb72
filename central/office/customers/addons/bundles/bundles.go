// Package bundles tells staff and customers what a bundle consists of, and what happens when one of its parts ends.
// It prices and orders nothing. See docs/office/bundles.md.
package bundles

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const textContext = web.Context("bundles")

func translated(ctx context.Context) context.Context {
	locale := web.LocaleOf(ctx)
	locale.Context = textContext
	return web.WithLocale(ctx, locale)
}

// InForce returns the version of a published offering that applies now, or else its first.
func InForce(ctx context.Context, tx store.Tx, env *feature.Env, id string) (*tariff.Offering, error) {
	latest, err := env.Core.Catalog.Latest(ctx, tx, "offering", id)
	now := env.Now().Unix()
	if err != nil || latest.ValidFrom <= now && !latest.Ended(now) {
		return &latest, err
	}
	return env.Core.Catalog.SoldAtTx(ctx, tx, id, now)
}

// Parts describes a bundle's parts in the reader's language. For any other offering it returns nil, and reads nothing.
func Parts(ctx context.Context, tx store.Tx, env *feature.Env, o *tariff.Offering) (out []status.BundlePart, _ error) {
	fee := o.Bundle()
	if fee == nil {
		return nil, nil
	}
	ctx = translated(ctx)
	for _, p := range fee.Parts {
		part := status.BundlePart{Name: p.Name, Title: naming.Title(ctx, web.T(ctx, "Part"), p.Name, p.Names), Service: p.Service, Without: p.Without}
		if p.Without != "" {
			rest, err := InForce(ctx, tx, env, p.Without)
			if err != nil {
				return nil, err
			}
			part.WithoutName, part.Currency, part.Fees = naming.Of(ctx, rest.Name, rest.Names), string(rest.Currency), status.FeesOf(rest)
		}
		out = append(out, part)
	}
	return out, nil
}

// Terms returns the sentences that an offer of a bundle must state, or nil without parts.
func Terms(ctx context.Context, parts []status.BundlePart) []string {
	if len(parts) == 0 {
		return nil
	}
	ctx = translated(ctx)
	var titles, rules []string
	for _, p := range parts {
		titles, rules = append(titles, web.Isolate(ctx, p.Title)), append(rules, Rule(ctx, p))
	}
	if !slices.ContainsFunc(parts, func(p status.BundlePart) bool { return p.Without != "" }) {
		rules = []string{web.T(ctx, "Ending any part ends the whole bundle.")}
	}
	return append([]string{web.T(ctx, "{parts} for one price.", strings.Join(titles, " + "))}, rules...)
}

// Text is Terms as one paragraph.
func Text(ctx context.Context, parts []status.BundlePart) string {
	return strings.Join(Terms(ctx, parts), " ")
}

// Leaving says what a change to another plan does to a bundle. It returns "" without parts.
func Leaving(ctx context.Context, parts []status.BundlePart, plan string) string {
	if i := slices.IndexFunc(parts, func(p status.BundlePart) bool { return p.Without == plan }); i >= 0 {
		return Rule(ctx, parts[i])
	}
	if len(parts) == 0 {
		return ""
	}
	return web.T(translated(ctx), "The present bundle ends with all its parts. Only what the new plan includes goes on.")
}

// Rule says what happens when a part ends.
func Rule(ctx context.Context, p status.BundlePart) string {
	switch ctx = translated(ctx); {
	case p.Without == "":
		return web.T(ctx, "Ending {part} ends the whole bundle.", p.Title)
	case len(p.Fees) == 0:
		return web.T(ctx, "Without {part}, the rest goes on as {plan}.", p.Title, p.WithoutName)
	}
	prices := make([]string, len(p.Fees))
	for i, fee := range p.Fees {
		prices[i] = feeText(ctx, fee, web.Money(ctx, fee.Amount, p.Currency))
	}
	return web.T(ctx, "Without {part}, the rest goes on as {plan} for {price}.", p.Title, p.WithoutName, strings.Join(prices, " + "))
}

func feeText(ctx context.Context, fee status.Fee, price string) string {
	months := map[tariff.PeriodUnit]int{tariff.Month: 1, tariff.Year: 12}[tariff.PeriodUnit(fee.Unit)] * fee.Count
	days := map[tariff.PeriodUnit]int{tariff.Day: 1, tariff.Week: 7}[tariff.PeriodUnit(fee.Unit)] * fee.Count
	switch {
	case fee.Daily:
		return web.T(ctx, "{price} a month, taken daily", price)
	case months == 1:
		return web.T(ctx, "{price} a month", price)
	case months > 1:
		return web.N(ctx, months, "{price} every {n} month", "{price} every {n} months", price)
	case days > 0:
		return web.N(ctx, days, "{price} every {n} day", "{price} every {n} days", price)
	}
	return web.N(ctx, fee.Count, "{price} every {n} half-month", "{price} every {n} half-months", price)
}
