package pages

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/advisor"
	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

// usualTrafficGB is assumed for a new connection. With no traffic, every metered plan would look the cheapest.
const usualTrafficGB = 100

// offerForm lists the plans on sale, in the advisor's order.
func offerForm(r *console.Request, o *changes.Detail) (templ.Component, error) {
	known, err := readCustomer(r, o.Customer)
	if err != nil {
		return nil, err
	}
	accounts := accountOptions(r, o, known)
	prefill(r, "offering", o.Offering, "promo_code", o.PromoCode, "account", cmp.Or(o.Account, accounts[0].Value))
	present := ""
	if i := slices.IndexFunc(known.Subscriptions, func(s records.Subscription) bool { return s.ID == o.Subscription }); i >= 0 {
		present = known.Subscriptions[i].Offering
	}
	plans, err := plansOnSale(r, o.Customer, o.Subscription, present,
		status.Account{ID: r.Form.Get("account"), Region: o.Region}, status.Account{Region: o.Region})
	if err != nil || len(plans) == 0 {
		return web.Empty(web.T(r, "No plan is on sale for this customer in this region.")), err
	}
	questions := []web.Field{
		{Name: "users", Label: web.T(r, "Users"), Type: "numeric"}, {Name: "traffic_gb", Label: web.T(r, "Traffic a month, GB"), Type: "numeric"},
		{Name: "months", Label: web.T(r, "Term in months"), Type: "numeric", Placeholder: "12"},
	}
	if o.Subscription == "" {
		questions[1].Placeholder = strconv.Itoa(usualTrafficGB)
	}
	advice, err := advise(r, o, plans)
	basis := paragraph(web.T(r, "The plans are ranked by their whole cost for these needs, cheapest first."))
	if err != nil {
		basis = problem(r, err)
	} else if advice.UsageDays > 0 {
		basis = paragraph(web.T(r, "The plans are ranked by their whole cost for this service's recent usage, cheapest first."))
	}
	return web.Group(web.Filters(questions...), basis, form(r, o,
		r.Form.Radios(web.Field{Name: "offering", Label: web.T(r, "Plan"), Options: ranked(r, carepages.PlanOptions(r, plans, ""), &advice), Required: true}),
		r.Form.Input(frame.PromoCodeField(r)),
		when(len(accounts) > 1, r.Form.Select(web.Field{Name: "account", Label: web.T(r, "Account"), Options: accounts})), next(r))), nil
}

// accountOptions lists the accounts that can pay for a new connection. The last choice opens one.
func accountOptions(r *console.Request, o *changes.Detail, known *records.Customer) (out []web.Option) {
	for i := range known.Accounts {
		if a := &known.Accounts[i]; o.Process == changes.NewConnection && (a.Region == "" || a.Region == o.Region) {
			out = append(out, web.Option{Value: a.ID, Label: web.Join(r, cmp.Or(a.Number, a.ID), a.Currency)})
		}
	}
	return append(out, web.Option{Label: web.T(r, "A new account")})
}

// plansOnSale lists the plans for any of some accounts, except the service's present plan. An account without an id
// is a new one.
func plansOnSale(r *console.Request, customer, subscription, present string, accounts ...status.Account) (out []status.Plan, err error) {
	for _, account := range slices.Compact(accounts) {
		var offers api.List[status.Plan]
		if err := r.Get(web.URL(web.Path("/v1/customers", customer, "offers"), "region", account.Region, "account",
			account.ID, "subscription", subscription), &offers); err != nil {
			return nil, err
		}
		for _, plan := range offers.Items {
			if plan.ID != present && !slices.ContainsFunc(out, func(p status.Plan) bool { return p.ID == plan.ID }) {
				out = append(out, plan)
			}
		}
	}
	return out, nil
}

// advise asks the advisor with the answers in the page's address.
func advise(r *console.Request, o *changes.Detail, plans []status.Plan) (advice advisor.Advice, err error) {
	needs := map[string]any{"subscription": o.Subscription}
	if o.Subscription == "" {
		needs = map[string]any{"customer": o.Customer, "region": o.Region, "traffic_gb": usualTrafficGB}
		if !slices.ContainsFunc(plans, func(p status.Plan) bool { return p.Currency != plans[0].Currency }) {
			needs["currency"] = plans[0].Currency // the installation may have no default
		}
	}
	for _, name := range []string{"users", "traffic_gb", "months"} {
		if text := web.NewForm(name, r.Query(name)).Decimal(name); text != "" {
			if needs[name], err = strconv.Atoi(text); err != nil {
				return advice, fault.Bad(name, text, web.T(r, "Enter a whole number."), "")
			}
		}
	}
	err = r.Post("/v1/plan-advice", needs, &advice)
	return advice, err
}

// ranked puts the advised plans first, with their cost. An order sells one line, so advice for several is left out.
func ranked(r *console.Request, options []web.Option, advice *advisor.Advice) (out []web.Option) {
	for n := range advice.Options {
		a := &advice.Options[n]
		i := slices.IndexFunc(options, func(o web.Option) bool { return o.Value == a.Offering })
		if i < 0 || a.Lines > 1 {
			continue
		}
		option := options[i]
		option.Label = web.Join(r, option.Label, web.T(r, "about {amount} a month in all", web.Money(r, a.Monthly, advice.Currency)))
		if a.Slowed {
			option.Hint = web.Join(r, option.Hint, web.T(r, "slowed down at this traffic"))
		}
		if a.PostpaidOnly {
			option.Hint = web.Join(r, option.Hint, web.T(r, "needs a postpaid account"))
		}
		out, options = append(out, option), slices.Delete(options, i, i+1)
	}
	for _, option := range options {
		if advice.Months > 0 {
			option.Hint = web.Join(r, option.Hint, web.T(r, "not advised for these needs"))
		}
		out = append(out, option)
	}
	return out
}
