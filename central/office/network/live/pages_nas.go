package live

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strconv"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/radius/nasprofile"
)

func nasColumns(r *console.Request, region RegionDetails, health []routerHealth) []web.Column[NAS] {
	columns := []web.Column[NAS]{
		{Title: web.T(r, "Name"), Cell: func(n NAS) web.Cell {
			if name := region.NASNames[n.ID]; name != "" && name != n.ID {
				return web.Link(name, nasPath(n.ID)).WithNote(n.ID)
			}
			return web.Link(n.ID, nasPath(n.ID))
		}},
		{Title: web.T(r, "Address"), Cell: func(n NAS) web.Cell { return web.ID(n.Address).WithNote(n.Vendor) }},
		{Title: web.T(r, "CoA address"), Cell: func(n NAS) web.Cell {
			if slices.Contains(region.DiameterPeers, n.ID) {
				return web.Tag(web.Neutral, "Diameter").WithNote(n.CoA)
			}
			if n.CoA == "" {
				return web.Tag(web.Warn, web.T(r, "Cannot disconnect"))
			}
			return web.ID(n.CoA)
		}},
	}
	return append(columns, healthColumns(r, health)...)
}

func nasActions(r *console.Request, n NAS) []web.Action {
	path, readOnly := nasPath(n.ID), !r.Can(access.NASWrite)
	return []web.Action{
		{Label: web.T(r, "Sessions"), Href: web.URL("/console/sessions", "region", n.Region, "nas", n.ID),
			Hide: !r.Can(access.SessionsRead)},
		{Label: web.T(r, "Connect"), Href: connectPath(n.ID)},
		{Label: web.T(r, "Edit"), Href: path + "/edit", Hide: readOnly},
		{Label: web.T(r, "Login rules"), Href: web.URL("/console/login-rules/edit", "region", n.Region, "nas", n.ID),
			Hide: !r.Can(access.RadiusConfigure)},
		{Label: web.T(r, "Security"), Href: path + "/security", Hide: readOnly},
		{Label: web.T(r, "Flows"), Href: path + "/flows"},
		{Label: web.T(r, "Address list"), Href: path + "/address-list", Hide: readOnly},
		{Label: web.T(r, "Move to another region"), Href: web.URL("/console/mass-changes/new", "action", "move_router", "nas", n.ID),
			Hide: readOnly || !r.Can(access.ServicesWrite) || !r.Can(access.RadiusConfigure)},
		{Label: web.T(r, "Remove"), Href: path + "/remove", Hide: readOnly},
	}
}

// vendorOptions also has the vendor of a NAS that was registered before the names were checked.
func vendorOptions(current string) []web.Option {
	names := nasprofile.Vendors()
	if current != "" && !slices.Contains(names, current) {
		names = append([]string{current}, names...)
	}
	return append([]web.Option{{}}, web.Options(names...)...)
}

// defaultCoA is the port of RFC 5176.
const defaultCoA = ":3799"

func addNASPage(r *console.Request) error {
	region, f := r.Param("name"), r.Form
	if _, err := regionFilter(r, region); err != nil {
		return err
	}
	if f.Get("generated") == "" { // it stays in the form, so that a second submission is the same request
		f.Set("generated", rand.Text())
	}
	if !r.Submitted() {
		f.Set("coa", defaultCoA)
	}
	secret := cmp.Or(f.Values.Get("secret"), f.Get("generated"))
	diameter, valid := readDiameter(r)
	name, id := f.Get("id"), idFor(f.Get("id"))
	if len([]rune(name)) > maxName {
		f.Fail("id", web.T(r, "Use at most 100 characters."))
		valid = false
	}
	if r.Submitted() && f.Require(r, "id", "address", "vendor") && valid && r.Submit("/v1/nas", map[string]string{
		"id": id, "region": region, "address": f.Get("address"), "vendor": f.Get("vendor"), "secret": secret,
		"coa": f.Get("coa"), "service": f.Get("service"), "calls": f.Get("calls"),
	}, nil) && saveDiameter(r, id, diameter) && saveName(r, id, name) {
		passSecret(r, id, secret)
		return r.Redirect(connectPath(id), web.T(r,
			"NAS {name} was added. The region accepts its requests as soon as the change reaches it.", name))
	}
	title := web.T(r, "Add a NAS")
	return r.Render(title, nasForm(title, f, NAS{Region: region}))
}

func editNASPage(r *console.Request) error {
	var n NAS
	if err := r.Get(web.Path("/v1/nas", r.Param("id")), &n); err != nil {
		return err
	}
	var daily dailyLogin
	if err := r.Get(web.Path("/v1/nas", n.ID, "daily-login"), &daily); err != nil {
		return err
	}
	if !r.Submitted() {
		r.Form.Fill(n)
		r.Form.Set("daily_login", strconv.FormatBool(daily.Enabled))
		r.Form.Set("name", nameOf(r, n.ID))
		fillDiameter(r, n.ID)
	} else if diameter, valid := readDiameter(r); valid && changeNAS(r, n) && saveDiameter(r, n.ID, diameter) &&
		saveName(r, n.ID, r.Form.Get("name")) && saveDailyLogin(r, n, daily) {
		return r.Redirect(regionPath(n.Region), web.T(r, "NAS {name} was changed.", nameOf(r, n.ID)))
	}
	title := web.T(r, "Edit NAS {name}", nameOf(r, n.ID))
	return r.Render(title, nasForm(title, r.Form, n))
}

// changeNAS makes two writes, because the API keeps a NAS's connection and its services apart.
func changeNAS(r *console.Request, n NAS) bool {
	f := r.Form
	if n.CoA != "" && f.Get("coa") == "" {
		f.Fail("coa", web.T(r, "A CoA address can be changed, but not removed."))
	}
	if !f.Require(r, "address", "vendor") {
		return false
	}
	secret := f.Values.Get("secret")
	coa := f.Get("coa")
	if coa == n.CoA { // it may then follow a new address
		coa = ""
	}
	if secret != "" || f.Get("address") != n.Address || f.Get("vendor") != n.Vendor || coa != "" {
		if !r.Submit("/v1/nas/change", map[string]string{"nas": n.ID, "address": f.Get("address"),
			"vendor": f.Get("vendor"), "secret": secret, "coa": coa}, nil) {
			return false
		}
		// If the second write is refused, the form comes back without the secret, and must not repeat this key.
		defer func() { f.Key = web.NewForm().Key }()
	}
	return f.Get("service") == n.Service && f.Get("calls") == n.Calls ||
		r.Submit("/v1/nas/services", map[string]string{"nas": n.ID, "service": f.Get("service"), "calls": f.Get("calls")}, nil)
}

func removeNASPage(r *console.Request) error {
	n := NAS{ID: r.Param("id")}
	// A confirmation that is sent twice finds the NAS gone, so the write comes first.
	if r.Form.Confirmed() && r.Submit("/v1/nas/remove", map[string]string{"nas": n.ID}, &n) {
		return r.Redirect(regionPath(n.Region), web.T(r, "NAS {name} was removed.", n.ID))
	}
	if err := r.Get(web.Path("/v1/nas", n.ID), &n); err != nil {
		return err
	}
	open := web.T(r, "Unknown")
	var sessions OpenSessions
	if r.Get(web.URL("/v1/network/sessions", "region", n.Region, "nas", n.ID, "limit", "1"), &sessions) == nil && len(sessions.Gaps) == 0 {
		open = web.Number(r, sessions.Total)
	}
	title := web.T(r, "Remove NAS {name}", nameOf(r, n.ID))
	return r.Render(title, removeNASView(title, r.Form, n, open))
}

func (n NAS) back() web.Action { return web.Action{Label: n.Region, Href: regionPath(n.Region)} }
