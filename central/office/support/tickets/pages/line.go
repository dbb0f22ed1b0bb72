package pages

import (
	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/internal/web"
)

// lineCard shows whether the customer's services work, and the balances.
func (v *view) lineCard() templ.Component {
	if v.t.Customer == "" || !v.Can(access.CustomersRead) {
		return nil
	}
	var o status.Overview
	route := web.URL(web.Path("/v1/customers", v.t.Customer, "overview"), "account", v.t.Account, "limit", "3")
	if err := v.Get(route, &o); err != nil {
		return web.Notice(web.Warn, "", v.Explain(err))
	}
	var facts []web.Fact
	for i := range o.Services {
		s := &o.Services[i]
		facts = append(facts, web.Fact{Label: s.Plan.Name, Value: frame.StateTag(v, s).WithNote(s.Login)})
	}
	for i := range o.Accounts {
		if a := &o.Accounts[i]; a.Balance != "" {
			balance := web.MoneyCell(v, a.Balance, a.Currency).WithNote(a.Label())
			facts = append(facts, web.Fact{Label: web.T(v, "Balance"), Value: balance})
		}
	}
	if len(facts) == 0 {
		return nil
	}
	all := web.Action{Label: web.T(v, "Show all"), Href: frame.Link(o.ID, ""), Hide: o.Next == ""}
	return inside(web.Card(web.T(v, "Line and balance"), all), web.Facts(facts...))
}
