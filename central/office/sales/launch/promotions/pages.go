package promotions

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const textContext = web.Context("launch/promotions")

const home = offerings.PromotionsPage

func registerPages(pages console.Pages) {
	pages.Get(home, access.CatalogRead, listPage)
	pages.Form(home+"/new", access.CatalogWrite, formPage)
	pages.Get(home+"/{id}", access.CatalogRead, promotionPage)
	pages.Form(home+"/{id}/change", access.CatalogWrite, formPage)
	pages.Form(home+"/{id}/end", access.CatalogWrite, endPage)
}

func mayLaunch(r *console.Request) bool { return r.Can(access.CatalogWrite) && !r.User.Limited() }

func stateTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		waiting: web.Tag(web.Warn, web.T(ctx, "Waiting for approval")), scheduled: web.Tag(web.Info, web.T(ctx, "Starts later")),
		running: web.Tag(web.OK, web.T(ctx, "On offer")), soldOut: web.Tag(web.Warn, web.T(ctx, "Budget used up")),
		ended: web.Tag(web.Neutral, web.T(ctx, "No longer offered")),
	}[state]
}

func (p *OfferedPromotion) title(ctx context.Context) string { return naming.Of(ctx, p.Name, p.Names) }

func (p *OfferedPromotion) money(ctx context.Context, amount string) string {
	if amount == "" {
		return ""
	}
	return web.Money(ctx, amount, p.Currency)
}

func (p *OfferedPromotion) gives(ctx context.Context) string {
	var parts []string
	if p.Percent != "" {
		parts = append(parts, web.T(ctx, "{discount} off", web.LTR(ctx, p.Percent+"%")))
	}
	if p.Amount != "" {
		parts = append(parts, web.T(ctx, "{discount} off", p.money(ctx, p.Amount)))
	}
	switch {
	case p.Applies == onSetup:
		parts = append(parts, web.T(ctx, "Setup fees"))
	case p.PartPeriod == string(tariff.PartExtra):
		parts = append(parts, web.N(ctx, p.periods(), "for {n} full period", "for {n} full periods"))
	case p.periods() > 0:
		parts = append(parts, web.N(ctx, p.periods(), "for {n} period", "for {n} periods"))
	}
	return web.Join(ctx, parts...)
}

func audiences(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: string(tariff.Anyone), Label: web.T(ctx, "Anyone who takes the plan")},
		{Value: string(tariff.NewCustomers), Label: web.T(ctx, "New customers only")},
	}
}

func (p *OfferedPromotion) audience(ctx context.Context) web.Cell {
	label := audiences(ctx)[0].Label
	if p.To == string(tariff.NewCustomers) {
		label = audiences(ctx)[1].Label
	}
	return web.Text(label).WithNote(web.Join(ctx, p.Code, strings.Join(p.Segments, ", "), strings.Join(p.Regions, ", ")))
}

func (p *OfferedPromotion) takeUp(ctx context.Context) web.Cell {
	if p.TakeUp == nil {
		return web.Cell{}
	}
	return web.Cell{Text: web.Number(ctx, *p.TakeUp), Export: strconv.FormatInt(*p.TakeUp, 10)}
}

func (p *OfferedPromotion) facts(ctx context.Context) []web.Fact {
	fact := func(label, value string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(value), Hide: value == ""}
	}
	day := func(label, text string) web.Fact {
		if text == "" {
			return fact(label, "")
		}
		return fact(label, web.Day(ctx, text[:len("2006-01-02")]))
	}
	return []web.Fact{
		fact(web.T(ctx, "Discount"), p.gives(ctx)), {Label: web.T(ctx, "Who gets it"), Value: p.audience(ctx)},
		fact(web.T(ctx, "Plans"), strings.Join(p.Plans, ", ")),
		day(web.T(ctx, "Offered from"), p.From), day(web.T(ctx, "No longer offered from"), p.Until),
		{Label: web.T(ctx, "Ended early"), Value: web.TimeCell(ctx, p.EndedAt), Hide: p.EndedAt.IsZero()},
		fact(web.T(ctx, "Total budget"), p.money(ctx, p.Budget)),
		fact(web.T(ctx, "Contract"),
			minterm.MinimumTerm{Months: p.TermMonths, ExitFee: p.ExitFee, Declining: p.Declining}.Text(ctx, p.Currency)),
	}
}

func priceColumns(ctx context.Context, currency string) []web.Column[PromotedPlan] {
	amount := func(title string, get func(PromotedPlan) string) web.Column[PromotedPlan] {
		return web.Column[PromotedPlan]{Title: title, Numeric: true, Cell: func(p PromotedPlan) web.Cell { return web.MoneyCell(ctx, get(p), currency) }}
	}
	return []web.Column[PromotedPlan]{
		{Title: web.T(ctx, "Plan"), Cell: func(p PromotedPlan) web.Cell {
			return web.Link(p.Name, web.Path("/console/catalog", p.ID)).WithNote(web.T(ctx, "joining on {date}", web.Date(ctx, p.At)))
		}},
		amount(web.T(ctx, "With the promotion"), func(p PromotedPlan) string { return p.Price }),
		{Title: web.T(ctx, "Discount ends"), Cell: func(p PromotedPlan) web.Cell { return web.Text(web.Day(ctx, p.LastDay)) }},
		amount(web.T(ctx, "After it"), func(p PromotedPlan) string { return p.After }),
		amount(web.T(ctx, "Saves in all"), func(p PromotedPlan) string { return p.Worth }),
	}
}

func listPage(r *console.Request) error {
	var states []web.Option
	for _, state := range []string{running, scheduled, waiting, soldOut, ended} {
		states = append(states, web.Option{Value: state, Label: stateTag(r, state).Text})
	}
	return console.List[OfferedPromotion]{
		Title: web.T(r, "Catalog"), Path: route, Above: offerings.Tabs(r, home), Empty: web.T(r, "There is no promotion yet. Launch the first one."),
		Actions: []web.Action{{Label: web.T(r, "New promotion"), Href: home + "/new", Primary: true, Hide: !mayLaunch(r)}},
		Filters: []web.Field{{Name: "q", Label: web.T(r, "Name or code"), Type: "search"}, {Name: "state", Label: web.T(r, "Status"), Options: states}},
		Columns: []web.Column[OfferedPromotion]{
			{Title: web.T(r, "Promotion"), Cell: func(p OfferedPromotion) web.Cell {
				return web.Link(p.title(r), web.Path(home, p.ID)).WithNote(p.gives(r))
			}},
			{Title: web.T(r, "Plans"), Cell: func(p OfferedPromotion) web.Cell { return web.Text(strings.Join(p.Plans, ", ")) }},
			{Title: web.T(r, "Who gets it"), Cell: func(p OfferedPromotion) web.Cell { return p.audience(r) }},
			{Title: web.T(r, "Take-up"), Numeric: true, Hide: r.User.Limited(), Cell: func(p OfferedPromotion) web.Cell { return p.takeUp(r) }},
			{Title: web.T(r, "Promised"), Numeric: true, Hide: r.User.Limited() || !r.Can(access.MoneyRead),
				Cell: func(p OfferedPromotion) web.Cell { return web.MoneyCell(r, p.Promised, p.Currency) }},
			{Title: web.T(r, "Total budget"), Numeric: true, Cell: func(p OfferedPromotion) web.Cell { return web.MoneyCell(r, p.Budget, p.Currency) }},
			{Title: web.T(r, "Status"), Cell: func(p OfferedPromotion) web.Cell { return stateTag(r, p.State) }},
		},
	}.Serve(r)
}

func promotionPage(r *console.Request) error {
	var p OfferedPromotion
	if err := r.Get(web.Path(route, r.Param("id")), &p); err != nil {
		return err
	}
	return r.Render(p.title(r), promotionContent(&p, mayLaunch(r) && p.EndedAt.IsZero(), r.CanOpen("/console/approvals")))
}

func endPage(r *console.Request) error {
	path := web.Path(route, r.Param("id"))
	if r.Submitted() && r.Submit(path+"/end", nil, nil) {
		return r.Redirect(web.Path(home, r.Param("id")), web.T(r, "The promotion is ended."))
	}
	var p OfferedPromotion
	if err := r.Get(path, &p); err != nil {
		return err
	}
	return r.Render(web.T(r, "End the promotion"), endContent(&p, r.Form))
}

// formView is the form of a new promotion, or of a launched one.
type formView struct {
	id    string // empty for a new one
	form  *web.Form
	plans []web.Option
}

func (v *formView) head(ctx context.Context) web.Head {
	if v.id == "" {
		return web.Head{Title: web.T(ctx, "New promotion"), Back: web.Action{Label: web.T(ctx, "Promotions"), Href: home}}
	}
	return web.Head{Title: web.T(ctx, "Change the promotion"), Back: web.Action{Label: web.T(ctx, "Promotion"), Href: web.Path(home, v.id)}}
}

func commaList(text string) (list []string) {
	for _, item := range strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == '،' }) {
		if item = strings.TrimSpace(item); item != "" {
			list = append(list, item)
		}
	}
	return list
}

// formPage is fill in, see the cost, confirm.
func formPage(r *console.Request) error {
	v, f := &formView{id: r.Param("id"), form: r.Form}, r.Form
	in := web.Bind(r, f, PromotionRequest{})
	in.Segments, in.Regions = commaList(f.Get("segments")), commaList(f.Get("regions"))
	in.Plans = f.List("plans")
	if f.Values.Has("periods") && f.Get("periods") == "" { // staff have cleared it
		in.Periods = new(0)
	}
	var review PromotionReview
	switch {
	case !r.Submitted():
		if err := v.prefill(r); err != nil {
			return err
		}
	case f.WentBack() || f.Failed():
	case f.Confirmed():
		path, done := route, PromotionLaunch{}
		if v.id != "" {
			path = web.Path(route, v.id)
		}
		if !r.Submit(path, in, &done) {
			break
		}
		if done.Proposal != "" {
			return r.RedirectWith(web.Path(home, done.ID), web.Warn, web.T(r, "Sent for approval. Nothing changes until a second person approves it."))
		}
		return r.Redirect(web.Path(home, done.ID), web.T(r, "The promotion is published."))
	case r.Check(r.Post(route+"/check", checkRequest{v.id, in.PromotionTerms}, &review)):
		return r.Render(v.head(r).Title, reviewContent(v, &review))
	}
	var plans api.List[offerings.Offering]
	if err := r.Get("/v1/catalog/offerings?limit=1000", &plans); err != nil {
		return err
	}
	for i := range plans.Items {
		if o := &plans.Items[i]; o.State != offerings.Withdrawn || v.id != "" {
			v.plans = append(v.plans, web.Option{Value: o.ID, Label: o.Name, Hint: o.ID})
		}
	}
	return r.Render(v.head(r).Title, formContent(v))
}

// prefill shows a launched promotion, or starts a new one on the first day after the lead time.
func (v *formView) prefill(r *console.Request) error {
	if v.id == "" {
		var empty offerings.Content
		err := r.Get("/v1/catalog/template", &empty)
		v.form.Fill(PromotionTerms{Periods: new(defaultPeriods), From: cmp.Or(empty.Form, &offerings.Form{}).ValidFrom})
		return err
	}
	var p OfferedPromotion
	err := r.Get(web.Path(route, v.id), &p)
	v.form.Fill(p.PromotionTerms)
	v.form.Set("segments", strings.Join(p.Segments, ", "))
	v.form.Set("regions", strings.Join(p.Regions, ", "))
	return err
}
