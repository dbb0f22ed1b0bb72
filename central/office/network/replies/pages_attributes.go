package replies

import (
	"cmp"
	"slices"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/internal/web/radiusview"
)

func (a *ReplyAttributes) at(path string) string {
	return web.URL(path, "nas", a.NAS, "offering", a.Offering, "subscription", a.Subscription, "region", a.Region)
}

func (a *ListedAttributes) title(r *console.Request) string {
	switch {
	case a.NAS != "":
		return web.T(r, "NAS {name}", a.NAS)
	case a.Offering != "":
		return web.T(r, "Plan {name}", a.Offering)
	}
	return web.T(r, "Service {name}", cmp.Or(a.Login, a.Subscription))
}

func attributesPage(r *console.Request) error {
	var list api.List[ListedAttributes]
	if err := r.Get(web.URL(AttributesPath, "after", r.Query("after")), &list); err != nil {
		return err
	}
	columns := []web.Column[ListedAttributes]{
		{Title: web.T(r, "Applies to"), Cell: func(a ListedAttributes) web.Cell {
			c := web.Text(a.title(r)).WithNote(regionName(r, a.Region))
			if mayEdit(r, a.Region) {
				c.Href = a.at(attributesHome + "/edit")
			}
			return c
		}},
		{Title: web.T(r, "Vendor profile"), Cell: func(a ListedAttributes) web.Cell { return web.ID(a.Profile) }},
		{Title: web.T(r, "Attributes"), Cell: func(a ListedAttributes) web.Cell { return radiusview.Lines(a.Attributes) }},
	}
	return r.Render(web.T(r, "RADIUS replies"), attributesView(r, columns, list))
}

// choosePage leads to the form of one owner, so that a list is never replaced unseen.
func choosePage(r *console.Request) error {
	if f := r.Form; !r.Submitted() {
		f.Set("kind", "subscription")
	} else if f.Require(r, "id") {
		var to ReplyAttributes
		var found api.List[struct{ ID string }]
		switch id := f.Get("id"); {
		case f.Get("kind") == "nas":
			to.NAS = id
			r.Check(r.Get(web.Path("/v1/nas", id), &struct{}{}))
		case f.Get("kind") == "offering":
			to.Offering, to.Region = id, f.Get("region")
		case !r.Check(r.Get(web.URL("/v1/subscriptions", "login", id), &found)):
		case len(found.Items) == 0:
			f.Fail("id", web.T(r, "No service has this login."))
		default:
			to.Subscription = found.Items[0].ID
		}
		if !f.Failed() {
			return r.Redirect(to.at(attributesHome+"/edit"), "")
		}
	}
	regions, err := regionOptions(r, true)
	if err != nil {
		return err
	}
	return r.Render(web.T(r, "Set attributes"), chooseView(r.Form, regions))
}

func editAttributesPage(r *console.Request) error {
	a := ListedAttributes{
		ReplyAttributes: ReplyAttributes{
			NAS: r.Query("nas"), Offering: r.Query("offering"), Subscription: r.Query("subscription"),
			Region: r.Query("region"),
		},
	}
	if a.NAS+a.Offering+a.Subscription == "" {
		return r.Redirect(attributesHome+"/choose", "")
	}
	if a.Offering == "" {
		a.Region = "" // it may have changed since the link was made
	}
	var stored api.List[ListedAttributes]
	if err := r.Get(a.at(AttributesPath), &stored); err != nil {
		return err
	}
	for _, item := range stored.Items { // a region's own list comes after that of all regions
		if a.Offering == "" || item.Region == "" || item.Region == a.Region {
			a.Extra = item.Extra
		}
	}
	if !r.Submitted() {
		r.Form.Fill(a.Extra)
	} else if a.Profile, a.Attributes = r.Form.Get("profile"), splitLines(r.Form.Values.Get("attributes")); r.Submit(AttributesPath, a.ReplyAttributes, nil) {
		return saved(r, attributesHome)
	}
	var profiles api.List[VendorProfile]
	if err := r.Get(ProfilesPath, &profiles); err != nil {
		return err
	}
	options := []web.Option{{Label: web.T(r, "That of its vendor")}}
	for _, p := range profiles.Items {
		options = append(options, web.Options(p.Name)...)
	}
	var sub struct{ Login string }
	if a.Subscription != "" && r.Get(web.Path("/v1/subscriptions", a.Subscription), &sub) == nil {
		a.Login = sub.Login
	}
	title := a.title(r)
	if a.Offering != "" {
		title = web.Join(r, title, regionName(r, a.Region))
	}
	return r.Render(title, attributesForm(title, r.Form, a.NAS != "", slices.Compact(options)))
}
