package campaigns

import (
	"cmp"
	"context"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/churn"
	"meridian/central/office/console"
	"meridian/central/office/customers"
	"meridian/internal/web"
)

func fillForm(ctx context.Context, f *web.Form, d *CampaignDraft) {
	f.Fill(d)
	f.Fill(d.Audience) // the form names its fields without a prefix
	zone := web.LocaleOf(ctx).Zone
	if from := d.Audience.From; !from.IsZero() {
		f.Set("from", from.In(zone).Format(time.DateOnly))
	}
	if to := d.Audience.To; !to.IsZero() { // the form's last day is included
		f.Set("to", to.Add(-time.Second).In(zone).Format(time.DateOnly))
	}
}

func readForm(ctx context.Context, f *web.Form) CampaignDraft {
	d := web.Bind(ctx, f, CampaignDraft{})
	d.Audience = web.Bind(ctx, f, customers.Audience{MinBalance: f.Decimal("min_balance"), MaxBalance: f.Decimal("max_balance")})
	if !d.Audience.To.IsZero() {
		d.Audience.To = d.Audience.To.AddDate(0, 0, 1)
	}
	return d
}

// draftPage edits a draft, or makes a new one, which starts as the campaign of the parameter copy.
func draftPage(r *console.Request) error {
	target, back, title := route, listPath, web.T(r, "New campaign")
	if id := r.Param("id"); id != "" {
		target, back, title = web.Path(route, id), web.Path(listPath, id), web.T(r, "Edit campaign")
	}
	c := Campaign{CampaignDraft: CampaignDraft{Channel: "email", PerMinute: defaultPerMinute}}
	if r.Submitted() {
		if r.Form.Require(r, "name", "channel", "text") && r.Submit(target, readForm(r, r.Form), &c) {
			return r.Redirect(web.Path(listPath, c.ID), web.T(r, "The draft was saved. Nothing is sent until you start it."))
		}
	} else {
		if id := cmp.Or(r.Param("id"), r.Query("copy")); id != "" {
			if err := r.Get(web.Path(route, id), &c); err != nil {
				return err
			}
		}
		if risk := r.Query("risk"); risk != "" {
			c.Audience.Risk, c.ControlPercent = risk, suggestedControl
		}
		fillForm(r, r.Form, &c.CampaignDraft)
	}
	fields, err := audienceFields(r, r.Form.Get("offering"))
	if err != nil {
		return err
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Campaigns"), Href: listPath}}), draftForm(r.Form, fields, back))
}

func options(ctx context.Context, values ...string) (out []web.Option) {
	for _, v := range values {
		out = append(out, web.Option{Value: v, Label: label(ctx, v)})
	}
	return out
}

// audienceFields are the filters. Those with options start with one that selects everybody.
func audienceFields(r *console.Request, plan string) ([]web.Field, error) {
	type named struct {
		Retired bool   `json:"retired"`
		ID      string `json:"id"`
		Name    string `json:"name"`
	}
	var known struct {
		Regions []named `json:"regions"`
	}
	if err := r.Get("/v1/regions", &known); err != nil {
		return nil, err
	}
	var catalog api.List[named]
	if r.Can(access.CatalogRead) {
		if err := r.Get("/v1/catalog/offerings?limit=1000", &catalog); err != nil {
			return nil, err
		}
	}
	choice := func(list []web.Option) []web.Option {
		if len(list) == 0 {
			return nil
		}
		return append([]web.Option{{Label: web.T(r, "Any")}}, list...)
	}
	var regions, plans, languages []web.Option
	for _, x := range known.Regions {
		regions = append(regions, web.Option{Value: x.Name, Label: x.Name})
	}
	for _, x := range catalog.Items {
		if !x.Retired || x.ID == plan {
			plans = append(plans, web.Option{Value: x.ID, Label: cmp.Or(x.Name, x.ID)})
		}
	}
	for _, x := range web.Languages() {
		languages = append(languages, web.Option{Value: x.Code, Label: x.Name})
	}
	return []web.Field{
		{Name: "region", Label: web.T(r, "Region"), Options: choice(regions)},
		{Name: "offering", Label: web.T(r, "Plan"), Options: choice(plans)},
		{Name: "status", Label: web.T(r, "Status"), Options: choice(options(r, "active", "unpaid", "barred", "terminated"))},
		{Name: "balance", Label: web.T(r, "Balance"), Options: choice(options(r, "negative", "zero", "positive"))},
		{Name: "min_balance", Label: web.T(r, "Lowest balance"), Type: "decimal"},
		{Name: "max_balance", Label: web.T(r, "Highest balance"), Type: "decimal"},
		{Name: "kind", Label: web.T(r, "Customer type"), Options: choice(options(r, "individual", "company"))},
		{Name: "language", Label: web.T(r, "Language"), Options: choice(languages)},
		{Name: "risk", Label: web.T(r, "Churn risk"), Options: choice(churn.GroupOptions(r))},
		{Name: "segment", Label: web.T(r, "Segment")},
		{Name: "tag", Label: web.T(r, "Tag")},
		{Name: "from", Label: web.T(r, "Created from"), Type: "date"},
		{Name: "to", Label: web.T(r, "Created until"), Type: "date"},
	}, nil
}

// audienceFacts lists the filters that are set.
func audienceFacts(ctx context.Context, c *Campaign, fields []web.Field) (facts []web.Fact) {
	f := web.NewForm()
	fillForm(ctx, f, &c.CampaignDraft)
	for i := range fields {
		value := f.Get(fields[i].Name)
		if value == "" {
			continue
		}
		for _, o := range fields[i].Options {
			if o.Value == f.Get(fields[i].Name) {
				value = o.Label
			}
		}
		facts = append(facts, web.Fact{Label: fields[i].Label, Value: web.Text(value)})
	}
	return facts
}
