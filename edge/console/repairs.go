package console

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"meridian/edge/activity"
	"meridian/internal/pure/region/local"
	"meridian/internal/setting/grant"
	"meridian/internal/web"
	"meridian/radius/nasprofile"
)

const (
	repairPath = home + "logins/repair"
	nasForm    = home + "nas/edit"
)

// The tabs of the page for repairs, which are also the names of the routes.
const (
	passwordTab = "password"
	bindingTab  = "binding"
	barTab      = "bar"
)

// repairInForce is a row of GET /v1/repairs.
type repairInForce struct {
	Of, Name, By string
	At, Until    time.Time
}

// mayRepair reports whether to offer repairs that need a permission.
func (r *request) mayRepair(p grant.Permission) bool {
	return r.status.Mode != "connected" && r.user.Can(p)
}

func (r *request) repairAction() web.Action {
	return web.Action{Label: web.T(r.ctx, "Help a subscriber"), Href: creditPath, Hide: !r.mayRepair(grant.RegionsHelp)}
}

// repairLink leads from a refused login to its remedy.
func (r *request) repairLink(l *loginRecord) web.Cell {
	tab := map[string]string{"password": passwordTab, "bound": bindingTab, "barred": barTab, "suspended": barTab}[l.Reason]
	switch {
	case tab != "" && r.mayRepair(grant.RegionsHelp):
		return web.Link(repairLabel(r.ctx, tab), web.URL(repairPath, "what", tab, "login", l.Login))
	case slices.Contains([]string{"no_balance", "unpaid", "over_limit"}, l.Reason) && r.mayRepair(grant.RegionsHelp):
		return web.Link(web.T(r.ctx, "Credit and vouchers"), web.URL(creditPath, "login", l.Login))
	case l.Reason == "unknown_nas" && r.mayRepair(grant.NASWrite):
		return web.Link(web.T(r.ctx, "Add a NAS"), web.URL(nasForm, "address", l.Source))
	}
	return web.Custom(web.Group())
}

func repairLabel(ctx context.Context, tab string) string {
	switch tab {
	case bindingTab:
		return web.T(ctx, "Reset the binding")
	case barTab:
		return web.T(ctx, "Lift the bar")
	}
	return web.T(ctx, "Reset the password")
}

func repairPage(r *request) error {
	ctx, q, status := r.ctx, r.http.URL.Query(), http.StatusOK
	f, err := web.ReadForm(r.http)
	if err != nil {
		return &apiError{status: http.StatusBadRequest, Message: web.FormProblem(ctx, err)}
	}
	tab := q.Get("what")
	if tab != bindingTab && tab != barTab {
		tab = passwordTab
	}
	if r.http.Method == http.MethodPost {
		if f.Require(ctx, "login", "reason") && r.repairLogin(f, tab) {
			return nil
		}
		status = http.StatusConflict
	} else {
		f.Set("login", q.Get("login"))
		f.Set("hours", "24")
	}
	var list struct{ Repairs []repairInForce }
	if err := r.get("/v1/repairs", &list); err != nil && code(err) != "forbidden" {
		return err
	}
	slices.Reverse(list.Repairs)
	return r.render(status, web.T(ctx, "Help a subscriber"), repairView(r, tab, f, list.Repairs))
}

// helpTabs are the kinds of help for one login. The tab for money has no name.
func helpTabs(ctx context.Context, current, login string) []web.NavLink {
	tabs := []web.NavLink{{Label: web.T(ctx, "Credit and vouchers"), Href: web.URL(creditPath, "login", login), Current: current == ""}}
	labels := map[string]string{passwordTab: web.T(ctx, "Password"), bindingTab: web.T(ctx, "Binding"), barTab: web.T(ctx, "Bar or suspension")}
	for _, tab := range []string{passwordTab, bindingTab, barTab} {
		tabs = append(tabs, web.NavLink{Label: labels[tab], Href: web.URL(repairPath, "what", tab, "login", login), Current: tab == current})
	}
	return tabs
}

// repairLogin submits the form, and reports whether it has redirected with the outcome.
func (r *request) repairLogin(f *web.Form, tab string) bool {
	ctx, login := r.ctx, f.Get("login")
	in := map[string]any{"login": login}
	switch tab {
	case passwordTab:
		in["password"] = f.Values.Get("password")
	case bindingTab:
		in["mac"] = f.Get("mac")
	default:
		in["hours"], _ = strconv.Atoi(f.Decimal("hours")) // the API refuses 0
	}
	done, ok := r.sendRepair(f, "/v1/repairs/"+tab, in)
	if !ok {
		return false
	}
	message := web.T(ctx, "{login} can log in with the new password.", login)
	switch tab {
	case bindingTab:
		message = web.T(ctx, "The binding of {login} was reset.", login)
	case barTab:
		message = web.T(ctx, "The bar of {login} is lifted until {time}.", login, web.DateTime(ctx, done.Until))
	}
	web.Redirect(r.w, r.http, web.URL(repairPath, "what", tab), web.OK, message)
	return true
}

// nasFormPage changes the NAS that the parameter id names, or else adds one.
func nasFormPage(r *request) error {
	ctx, q, status := r.ctx, r.http.URL.Query(), http.StatusOK
	f, err := web.ReadForm(r.http)
	if err != nil {
		return &apiError{status: http.StatusBadRequest, Message: web.FormProblem(ctx, err)}
	}
	old, title, path := activity.NAS{Address: q.Get("address"), CoA: ":3799"}, web.T(ctx, "Add a NAS"), "/v1/nas"
	if id := q.Get("id"); id != "" {
		var list activity.NASList
		if err := r.get("/v1/nas", &list); err != nil {
			return err
		}
		i := slices.IndexFunc(list.NAS, func(n activity.NAS) bool { return n.ID == id })
		if i < 0 {
			return &apiError{status: http.StatusNotFound, Message: web.T(ctx, "There is no such page.")}
		}
		old, title, path = list.NAS[i], web.T(ctx, "Edit NAS {name}", id), "/v1/nas/change"
	}
	if r.http.Method == http.MethodPost {
		id := cmp.Or(old.ID, f.Get("id"))
		in := map[string]any{"id": id, "address": f.Get("address"), "vendor": f.Get("vendor"), "secret": f.Values.Get("secret"), "coa": f.Get("coa")}
		if old.ID != "" && old.CoA != "" && f.Get("coa") == "" {
			f.Fail("coa", web.T(ctx, "A CoA address can be changed, but not removed."))
		}
		if f.Require(ctx, "address", "vendor", "reason") && !f.Failed() {
			if _, ok := r.sendRepair(f, path, in); ok {
				web.Redirect(r.w, r.http, home+"nas", web.OK, web.T(ctx, "NAS {name} was saved. The region accepts its requests now.", id))
				return nil
			}
		}
		status = http.StatusConflict
	} else {
		if to, err := netip.ParseAddrPort(old.CoA); err == nil && to.Addr().String() == old.Address {
			old.CoA = ":" + strconv.Itoa(int(to.Port())) // so that it follows a new address
		}
		f.Set("address", old.Address)
		f.Set("vendor", old.Vendor)
		f.Set("coa", old.CoA)
	}
	vendors := nasprofile.Vendors()
	if !slices.Contains(vendors, old.Vendor) { // none yet, or one from before the names were checked
		vendors = append([]string{old.Vendor}, vendors...)
	}
	return r.render(status, title, nasFormView(r, title, f, old.ID == "", web.Options(vendors...)))
}

// sendRepair calls a route of repairs. A refusal becomes an error of the form.
func (r *request) sendRepair(f *web.Form, path string, in map[string]any) (done repairInForce, ok bool) {
	in["reason"], in["key"] = f.Get("reason"), f.Key
	err := r.call(http.MethodPost, path, in, &done)
	if err != nil {
		f.Fail(repairProblem(r.ctx, err))
	}
	return done, err == nil
}

func repairProblem(ctx context.Context, err error) (field, message string) {
	switch code(err) {
	case "region_connected":
		return "", web.T(ctx, "The region is connected. Make this change at the centre.")
	case "not_found", "not_served":
		return "login", web.T(ctx, "No running service of this region has this login.")
	case "not_bound":
		return "login", web.T(ctx, "This login is not bound to a device or line. Test it to see why it is refused.")
	case "not_barred":
		return "login", web.T(ctx, "This service is neither barred nor suspended for debt. Test the login to see why it is refused.")
	case "on_holiday":
		return "login", web.T(ctx, "This service is on a holiday pause, which only the centre can end.")
	case "invalid_password":
		return "password", web.T(ctx, "Use 1 to 128 bytes.")
	case "invalid_mac":
		return "mac", web.T(ctx, "Write 12 hexadecimal digits.")
	case "invalid_hours":
		return "hours", web.T(ctx, "At most {hours} hours, and at least one.", local.MaxLiftHours)
	case "invalid_id":
		return "id", web.T(ctx, "Use up to 64 Latin letters, digits, dots and dashes.")
	case "nas_exists":
		return "id", web.T(ctx, "The region has a NAS with this name. Edit that one instead.")
	case "invalid_address":
		return "address", web.T(ctx, "Write an IP address, or a network such as {example}.", web.LTR(ctx, "192.0.2.0/24"))
	case "address_taken":
		return "address", web.T(ctx, "Another NAS has this address. Edit that one instead.")
	case "invalid_secret":
		return "secret", web.T(ctx, "Use 8 to 256 bytes.")
	case "invalid_started_at":
		return "at", web.T(ctx, "Give a time in UTC within the last 30 days.")
	case "invalid_ended_at":
		return "at", web.T(ctx, "Give a time in UTC between the start and now.")
	case "invalid_coa":
		return "coa", coaHint(ctx)
	case "invalid", "invalid_reason":
		return "reason", web.T(ctx, "Keep it short, and leave out the password or secret.")
	case "unavailable":
		return "", web.T(ctx, "The region did not confirm the request. Check its alarms and try again.")
	}
	return "", err.Error()
}

func coaHint(ctx context.Context) string {
	return web.T(ctx, "A port such as {port}, or for a single device an address with a port.", web.LTR(ctx, ":3799"))
}

func repairColumns(ctx context.Context) []web.Column[repairInForce] {
	words := map[string]string{"nas": web.T(ctx, "NAS"), "password": web.T(ctx, "Password"), "binding": web.T(ctx, "Binding"), "lift": web.T(ctx, "Lifted bar")}
	return []web.Column[repairInForce]{
		{Title: web.T(ctx, "Name"), Cell: func(x repairInForce) web.Cell { return web.ID(x.Name).WithNote(words[x.Of]) }},
		{Title: web.T(ctx, "Time"), Cell: func(x repairInForce) web.Cell { return web.TimeCell(ctx, x.At).WithNote(x.By) }},
		{Title: web.T(ctx, "Until"), Cell: func(x repairInForce) web.Cell {
			if x.Until.IsZero() {
				return web.Text(web.T(ctx, "The centre decides"))
			}
			return web.TimeCell(ctx, x.Until)
		}},
	}
}
