package contracts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/timeline"
	"meridian/internal/web"
)

// oneLine joins the parts that are not empty, so that they add no line to a contract and do not turn its direction.
func oneLine(ctx context.Context, parts ...string) string {
	text := strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
	if text = strings.Join(strings.Fields(web.Plain(text)), " "); text == "" {
		return ""
	}
	return web.Isolate(ctx, text)
}

func customerValues(ctx context.Context, c *records.Record, serviceAddress string) map[string]string {
	values := map[string]string{
		"customer": oneLine(ctx, c.Name), "tax_number": oneLine(ctx, c.TaxNumber), "service_address": oneLine(ctx, serviceAddress),
		"phone": oneLine(ctx, cmp.Or(c.Phones...)), "email": oneLine(ctx, cmp.Or(c.Emails...)),
	}
	if d := c.Document; d != nil {
		values["document"] = oneLine(ctx, d.Number, d.IssuedBy, d.IssuedOn)
	}
	for _, a := range c.Addresses {
		name := "address"
		if a.Kind == "service" {
			name = "service_address"
		}
		values[name] = cmp.Or(values[name], oneLine(ctx, a.Street, a.City, a.Postcode))
	}
	return values
}

// addProvider adds the account's number and the legal entity that bills it.
func addProvider(ctx context.Context, tx store.Tx, values map[string]string, in *Request) error {
	account, err := db.Row[struct{ Entity, Number string }](ctx, tx, "read a contract's account", `SELECT
		coalesce((SELECT entity FROM billing_profiles WHERE account = $1), '') AS entity,
		coalesce((SELECT number::TEXT FROM published.accounts WHERE id = $1), '') AS number`, in.Account)
	if err != nil {
		return err
	}
	all, err := entities.All(ctx, tx)
	e, found := all.Find(account.Entity)
	if !found {
		e = all.ForRegion(in.Region)
	}
	maps.Copy(values, map[string]string{
		"account": account.Number, "provider": oneLine(ctx, e.Name), "provider_tax_number": oneLine(ctx, e.TaxID),
		"provider_address": oneLine(ctx, e.Address.Street, e.Address.City, e.Address.Postcode), "provider_contacts": oneLine(ctx, e.Phone, e.Email),
	})
	return err
}

// addPlan adds the version of an offering that is sold now, or else its first.
func (s *Service) addPlan(ctx context.Context, tx store.Tx, values map[string]string, id, promotion string) error {
	o, err := timeline.OnSale(ctx, tx, id, s.env.Now())
	if err != nil {
		return err
	}
	parts, err := bundles.Parts(ctx, tx, s.env, o)
	if err != nil {
		return err
	}
	prices := append(offerings.PriceLines(ctx, o, promotion), bundles.Terms(ctx, parts)...)
	net, err := runs.HasNetPrices(ctx, tx, id)
	if net {
		prices = append(prices, web.T(ctx, "Tax is added to these prices."))
	}
	values["plan"], values["prices"] = oneLine(ctx, naming.Of(ctx, o.Name, o.Names)), strings.Join(prices, "\n")
	return err
}
