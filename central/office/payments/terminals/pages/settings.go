package pages

import (
	"context"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/kit/console"
	"meridian/central/office/payments/terminals"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func readSettings(r *console.Request) terminals.Settings {
	f := r.Form
	currency := money.Currency(strings.ToUpper(f.Get("currency")))
	return web.Bind(r, f, terminals.Settings{Currency: currency, Min: f.Decimal("min"), Max: f.Decimal("max")})
}

func newPage(r *console.Request) error {
	f := r.Form
	if !r.Submitted() {
		f.Set("identify_by", terminals.ByNumber)
	} else if f.Require(r, "id", "name") &&
		r.Submit(agentsAPI, terminals.NewAgent{ID: f.Get("id"), Settings: readSettings(r), Secret: f.Values.Get("secret")}, nil) {
		return r.Redirect(web.Path(agentsPath, f.Get("id"), "settings"), web.T(r, "The agent was saved."))
	}
	title := web.T(r, "New agent")
	return r.Render(title,
		web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Terminals and agents"), Href: homePath}}),
		agentForm(f, &terminals.Agent{}, branchField(r)))
}

func settingsPage(r *console.Request, a *terminals.Agent) error {
	f := r.Form
	if !r.Submitted() {
		f.Fill(a.Settings)
		f.Set("addresses", strings.Join(a.Addresses, "\n"))
	} else if r.Submit(web.Path(agentsAPI, a.ID), terminals.AgentChange{Settings: readSettings(r),
		Secret: f.Values.Get("secret"), RemoveSecret: f.Checked("remove_secret")}, nil) {
		return r.Redirect(web.Path(agentsPath, a.ID, "settings"), web.T(r, "The agent was saved."))
	}
	return r.Render(a.Name, top(r, a), agentForm(f, a, branchField(r)))
}

func branchField(r *console.Request) templ.Component {
	return console.BranchField(r, web.T(r, "Old contract numbers and logins then mean only this branch's customers."))
}

func secretHint(ctx context.Context, a *terminals.Agent) string {
	if a.HasSecret {
		return web.T(ctx, "A password is set. Leave this empty to keep it.")
	}
	return web.T(ctx, "For HTTP Basic, 16 characters or more. It is never shown again.")
}

func identifyOptions(ctx context.Context) []web.Option {
	return []web.Option{{Value: terminals.ByNumber, Label: web.T(ctx, "Account number")}, {Value: terminals.ByLogin, Label: web.T(ctx, "Login")},
		{Value: terminals.ByPhone, Label: web.T(ctx, "Phone")}}
}
