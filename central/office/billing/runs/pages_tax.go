package runs

import (
	"cmp"
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func taxHeader(ctx context.Context, title string) templ.Component {
	return web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(ctx, "Tax"), Href: taxPath}})
}

// entityOptions lists the legal entities.
func entityOptions(r *console.Request) ([]web.Option, error) {
	var list api.List[entities.Entity]
	err := r.Get("/v1/entities", &list)
	return db.Column(list.Items, func(e entities.Entity) web.Option { return web.Option{Value: e.ID, Label: e.Name} }), err
}

// labelOf returns an option's label, or the value if there is no such option.
func labelOf(options []web.Option, value string) string {
	if i := slices.IndexFunc(options, func(o web.Option) bool { return o.Value == value }); i >= 0 {
		return options[i].Label
	}
	return value
}

func taxPage(r *console.Request) error {
	var taxes InvoiceTaxes
	if err := r.Get("/v1/billing/tax", &taxes); err != nil {
		return err
	}
	var fallback DefaultTax
	if err := r.Get(defaultTaxRoute, &fallback); err != nil {
		return err
	}
	sellers, err := entityOptions(r)
	if err != nil {
		return err
	}
	configure := r.Can(access.BillingConfigure) && !r.User.Limited()
	rates := web.Table([]web.Column[InvoiceTaxRate]{
		{Title: web.T(r, "Tax code"), Cell: func(t InvoiceTaxRate) web.Cell { return web.Text(cmp.Or(t.Code, web.T(r, "Charges without a code"))) }},
		{Title: web.T(r, "Legal entity"), Cell: func(t InvoiceTaxRate) web.Cell {
			return web.Text(cmp.Or(labelOf(sellers, t.Entity), web.T(r, "All entities")))
		}},
		{Title: web.T(r, "First day"), Cell: func(t InvoiceTaxRate) web.Cell {
			if t.From == "" {
				return web.Text(web.T(r, "Always"))
			}
			return web.Text(web.Day(r, t.From))
		}},
		{Title: web.T(r, "Tax rate"), Numeric: true, Cell: func(t InvoiceTaxRate) web.Cell { return percentCell(r, t.Percent) }},
		{Hide: !configure, Cell: func(t InvoiceTaxRate) web.Cell {
			return web.Custom(buttons(web.Action{Label: web.T(r, "Remove"), Post: true, Hide: t.Entity == "",
				Href: web.URL(taxPath+"/remove-rate", "entity", t.Entity, "code", t.Code, "from", t.From)}))
		}},
	}, taxes.Rates, web.T(r, "No rate is set, so invoices show no tax."))
	net := web.Table([]web.Column[string]{
		{Title: web.T(r, "Plan"), Cell: web.ID},
		{Hide: !configure, Cell: func(id string) web.Cell {
			return web.Custom(buttons(web.Action{Label: web.T(r, "Change"), Href: web.URL(taxPath+"/net-prices", "offering", id)}))
		}},
	}, taxes.NetOfferings, web.T(r, "All prices include tax."))
	return r.Render(web.T(r, "Tax"),
		web.Header(web.Head{
			Title: web.T(r, "Tax"), Details: []string{web.T(r, "A charge is taxed at the rate of its day. A legal entity's own rate comes first.")},
		}),
		defaultTaxCard(r, fallback),
		card(web.T(r, "Tax rates"), []web.Action{{Label: web.T(r, "Set a rate"), Href: taxPath + "/rate", Hide: !configure}}, rates),
		card(web.T(r, "Plans with net prices"), []web.Action{{Label: web.T(r, "Add a plan"), Href: taxPath + "/net-prices", Hide: !configure}}, net))
}

func percentCell(ctx context.Context, percent string) web.Cell {
	return web.Cell{Text: web.Plain(web.Decimal(ctx, percent)) + "%", Code: true}
}

func ratePage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Set a rate")
	if r.Submitted() && f.Require(r, "percent") {
		in := entityRateRequest{Entity: f.Get("entity"), Code: f.Get("code"), From: f.Get("from"), Percent: f.Decimal("percent")}
		path, body := "/v1/billing/tax/rates", any(in)
		if in.Entity == "" && f.Require(r, "code") {
			path, body = "/v1/taxes", map[string]string{"code": in.Code, "from": in.From, "percent": in.Percent + "%"}
		}
		if r.Submit(path, body, nil) {
			return r.Redirect(taxPath, web.T(r, "The rate is saved."))
		}
	}
	sellers, err := entityOptions(r)
	if err != nil {
		return err
	}
	if r.Can(access.TaxesWrite) {
		sellers = append([]web.Option{{Label: web.T(r, "All entities")}}, sellers...)
	}
	return r.Render(title, taxHeader(r, title), formCard(f.Post(""),
		f.Select(web.Field{Name: "entity", Label: web.T(r, "Legal entity"), Options: sellers}),
		f.Input(web.Field{Name: "code", Label: web.T(r, "Tax code"), Code: true,
			Hint: web.T(r, "As in the plan, such as STD. With one legal entity, leave it empty to tax charges that name no code.")}),
		f.Input(web.Field{Name: "percent", Label: web.T(r, "Tax rate"), Type: "decimal", Unit: "%", Required: true}),
		f.Input(web.Field{
			Name: "from", Label: web.T(r, "First day"), Type: "date",
			Hint: web.T(r, "Leave it empty for a code's first rate. Issued invoices never change."),
		}),
		web.Submit(web.T(r, "Save"), taxPath)))
}

func removeRateAction(r *console.Request) error {
	if err := r.Post("/v1/billing/tax/rates", entityRateRequest{Entity: r.Query("entity"), Code: r.Query("code"),
		From: r.Query("from"), Remove: true}, nil); err != nil {
		return r.RedirectWith(taxPath, web.Bad, r.Explain(err))
	}
	return r.Redirect(taxPath, web.T(r, "The rate is removed."))
}

func netPricesPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Plans with net prices")
	if !r.Submitted() {
		f.Set("offering", r.Query("offering"))
		f.Set("net", "true")
	} else if f.Require(r, "offering") && r.Submit("/v1/billing/tax/net-prices", web.Bind(r, f, netPricesRequest{}), nil) {
		return r.Redirect(taxPath, web.T(r, "The settings are saved."))
	}
	return r.Render(title, taxHeader(r, title), formCard(f.Post(""),
		f.Input(web.Field{Name: "offering", Label: web.T(r, "Plan"), Code: true, Required: true, Hint: web.T(r, "Its id in the catalog.")}),
		f.Checkbox(web.Field{Name: "net", Label: web.T(r, "Its prices exclude tax"),
			Hint: web.T(r, "The invoice adds the tax, also to charges that are not billed yet. The plan is then sold to postpaid accounts only.")}),
		web.Submit(web.T(r, "Save"), taxPath)))
}
