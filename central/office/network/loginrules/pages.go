package loginrules

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/web"
)

const textContext = web.Context("loginrules")

const home = "/console/login-rules"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.NetworkRead, listPage)
	pages.Form(home+"/edit", access.RadiusConfigure, editPage)
	pages.Form(home+"/remove", access.RadiusConfigure, removePage)
	pages.Form("/console/nas/{id}/security", access.NASWrite, securityPage)
	pages.Form("/console/customers/{id}/devices", access.ServicesWrite, devicesPage)
}

func typeName(ctx context.Context, kind string) string {
	return web.T(ctx, map[string]string{
		loginrule.MAC: web.Mark("MAC address"), loginrule.Circuit: web.Mark("Circuit id (option 82)"), loginrule.Remote: web.Mark("Remote id (option 82)"),
		loginrule.Port: web.Mark("NAS port"), loginrule.IMSI: web.Mark("SIM card (IMSI)"), loginrule.MSISDN: web.Mark("Phone number (MSISDN)"),
		loginrule.Alias: web.Mark("Another login or a SIP address (alias)"),
	}[kind])
}

func typeOptions(ctx context.Context, more ...string) (options []web.Option) {
	for _, kind := range append(loginrule.Types(), more...) {
		options = append(options, web.Option{Value: kind, Label: typeName(ctx, kind)})
	}
	return options
}

// toggle is a rule that is on or off.
type toggle struct {
	web.Field
	on *bool
}

func toggles(ctx context.Context, r *loginrule.Rules) []toggle {
	return []toggle{
		{web.Field{Name: "no_password", Label: web.T(ctx, "A known identifier needs no password"),
			Hint: web.T(ctx, "For IPoE and mobile networks. A subscriber can copy another's MAC address, so prefer option 82.")}, &r.NoPassword},
		{web.Field{Name: "ignore_case", Label: web.T(ctx, "Ignore letter case")}, &r.IgnoreCase},
		{web.Field{Name: "trim", Label: web.T(ctx, "Ignore spaces around a login")}, &r.Trim},
		{web.Field{Name: "bind_mac", Label: web.T(ctx, "Bind to the first MAC address")}, &r.BindMAC},
		{web.Field{Name: "bind_line", Label: web.T(ctx, "Bind to the first line")}, &r.BindLine},
		{web.Field{Name: "authorize_only", Label: web.T(ctx, "Accept Authorize-Only requests")}, &r.AuthorizeOnly},
	}
}

func (s RulesScope) link(page string) string {
	return web.URL(home+page, "region", s.Region, "nas", s.NAS)
}

// loadRules lists the rules of the user's regions, with empty ones for a region that has none.
func loadRules(r *console.Request) (all []LoginRules, err error) {
	var list api.List[LoginRules]
	var regions api.List[struct{ Name string }]
	if err := r.Get(Path, &list); err != nil {
		return nil, err
	}
	if err := r.Get("/v1/network/regions", &regions); err != nil {
		return nil, err
	}
	all = list.Items
	for _, region := range regions.Items {
		if scope := (RulesScope{Region: region.Name}); find(all, scope) == nil {
			all = append(all, LoginRules{RulesScope: scope})
		}
	}
	slices.SortFunc(all, func(a, b LoginRules) int { return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.NAS, b.NAS)) })
	return all, nil
}

func find(all []LoginRules, scope RulesScope) *LoginRules {
	if i := slices.IndexFunc(all, func(x LoginRules) bool { return x.RulesScope == scope }); i >= 0 {
		return &all[i]
	}
	return nil
}

func summary(ctx context.Context, rules loginrule.Rules) string {
	var parts []string
	for _, kind := range rules.IdentifyBy {
		parts = append(parts, typeName(ctx, kind))
	}
	for _, t := range toggles(ctx, &rules) {
		if *t.on {
			parts = append(parts, t.Label)
		}
	}
	return cmp.Or(strings.Join(parts, " · "), web.T(ctx, "Exact login and password"))
}

func listPage(r *console.Request) error {
	all, err := loadRules(r)
	if err != nil {
		return err
	}
	return r.Render(web.T(r, "Login rules"), listView(all, []web.Column[LoginRules]{
		{Title: web.T(r, "Region"), Cell: func(x LoginRules) web.Cell { return web.Link(x.Region, web.Path("/console/regions", x.Region)) }},
		{Title: "NAS", Cell: func(x LoginRules) web.Cell {
			return web.Text(cmp.Or(x.NAS, web.T(r, "Every NAS without rules of its own")))
		}},
		{Title: web.T(r, "Rules"), Cell: func(x LoginRules) web.Cell { return web.Text(summary(r, x.Rules)) }},
		{Title: web.T(r, "Realms to strip"), Cell: func(x LoginRules) web.Cell { return web.Text(strings.Join(x.Realms, ", ")) }},
		{Hide: !r.Can(access.RadiusConfigure), Cell: func(x LoginRules) web.Cell { return web.Link(web.T(r, "Edit"), x.link("/edit")) }},
	}))
}

// editPage starts a NAS that has no rules with those of its region.
func editPage(r *console.Request) error {
	f, in := r.Form, LoginRules{RulesScope: RulesScope{r.Query("region"), r.Query("nas")}}
	all, err := loadRules(r)
	if err != nil {
		return err
	}
	own := find(all, in.RulesScope)
	current := cmp.Or(own, find(all, RulesScope{Region: in.Region}))
	switch {
	case current == nil:
		return fault.Missing("region", in.Region, "the region", "choose one from the list")
	case r.Submitted():
		in.Rules = web.Bind(r, f, loginrule.Rules{})
		if r.Submit(Path, in, nil) {
			return r.Redirect(home, web.T(r, "Saved. It applies as soon as the change reaches the region."))
		}
	default:
		f.Fill(current.Rules)
	}
	title := web.T(r, "Login rules of {name}", cmp.Or(in.NAS, in.Region))
	return r.Render(title, rulesForm(title, f, in, own != nil))
}

func removePage(r *console.Request) error {
	scope := RulesScope{r.Query("region"), r.Query("nas")}
	if scope.NAS == "" {
		return r.Redirect(home, "")
	}
	if r.Form.Confirmed() && r.Submit(Path+"/remove", scope, nil) {
		return r.Redirect(home, web.T(r, "Saved. It applies as soon as the change reaches the region."))
	}
	title := web.T(r, "Login rules of {name}", scope.NAS)
	return r.Render(title, removeView(title, r.Form))
}

// formFor returns one of a page's several forms: the submitted one if it is this, or else one with initial values.
func formFor(r *console.Request, do string, initial ...string) *web.Form {
	if r.Submitted() && r.Form.Get("do") == do {
		return r.Form
	}
	return web.NewForm(append(initial, "do", do)...)
}

func securityPage(r *console.Request) error {
	f, route, saved := r.Form, web.Path("/v1/nas", r.Param("id")), false
	switch f.Get("do") {
	case "policy":
		saved = r.Submit(route+"/security", AuthenticatorPolicy{MessageAuthenticator: f.Get("message_authenticator")}, nil)
	case "rotate":
		hours, err := strconv.Atoi(f.Decimal("overlap_hours"))
		if err != nil {
			f.Fail("overlap_hours", web.T(r, "Enter a whole number."))
		}
		saved = f.Require(r, "secret") && r.Submit(route+"/rotate-secret", SecretRotation{Secret: f.Values.Get("secret"), OverlapHours: &hours}, nil)
	case "end":
		saved = r.Submit(route+"/end-overlap", struct{}{}, nil)
	}
	if saved {
		return r.Redirect(web.Path("/console/nas", r.Param("id"), "security"), web.T(r, "Saved. It applies as soon as the change reaches the region."))
	}
	var n NASSecurity
	if err := r.Get(route+"/security", &n); err != nil {
		return err
	}
	title := web.T(r, "Security of NAS {name}", n.NAS)
	return r.Render(title, securityView(title, n, formFor(r, "policy", "message_authenticator", n.MessageAuthenticator),
		formFor(r, "rotate", "overlap_hours", strconv.Itoa(DefaultOverlapHours)), formFor(r, "end")))
}
