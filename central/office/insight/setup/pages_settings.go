package setup

import (
	"strconv"
	"time"

	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// settingForm is the page of one setting.
type settingForm struct {
	title, about string
	field        web.Field
	fixedBy      string // the key of the configuration that sets it, if one does
}

func (v settingForm) render(r *console.Request) error {
	v.field.ReadOnly = v.fixedBy != ""
	return r.Render(v.title, web.Header(web.Head{Title: v.title}), settingView(v, r.Form))
}

func publicURLPage(r *console.Request) error {
	if r.Submitted() && r.Submit(settingsRoute, installationChange{PublicURL: new(r.Form.Get("public_url"))}, nil) {
		return r.Redirect(publicURLPath, web.T(r, "The setting is saved."))
	}
	var now InstallationSettings
	if err := r.Get(settingsRoute, &now); err != nil {
		return err
	}
	if !r.Submitted() {
		r.Form.Set("public_url", now.PublicURL)
	}
	v := settingForm{
		title: web.T(r, "Public address"),
		about: web.T(r, "Links to self-care, payment links and the callbacks of card gateways begin with this "+
			"address. Links that were already sent keep the old one."),
		field: web.Field{Name: "public_url", Label: web.T(r, "Public address"), Code: true, Placeholder: "https://my.example.com",
			Hint: web.T(r, "Your reverse proxy must pass {first} and {second} from this address to Meridian.", web.LTR(r, "/public/"), web.LTR(r, "/my/"))},
	}
	if now.PublicURLFixed {
		v.fixedBy = "public_url"
	}
	return v.render(r)
}

func leadTimePage(r *console.Request) error {
	const name = "lead_time_hours"
	if r.Submitted() && r.Form.Require(r, name) {
		if in := web.Bind(r, r.Form, installationChange{}); r.Submit(settingsRoute, installationChange{LeadTimeHours: in.LeadTimeHours}, nil) {
			return r.Redirect(leadTimePath, web.T(r, "The setting is saved."))
		}
	}
	var now InstallationSettings
	if err := r.Get(settingsRoute, &now); err != nil {
		return err
	}
	v := settingForm{
		title: web.T(r, "Catalog lead time"),
		about: web.T(r, "A new plan or price starts this long after it is published, so that a region that is "+
			"offline gets it in time. An earlier start needs approval. It does not apply before the first subscriber."),
		field: web.Field{Name: name, Label: web.T(r, "Lead time"), Type: "numeric", Unit: web.T(r, "h"), Required: true,
			Hint: web.T(r, "Enter the longest time that a region may be offline. If everything runs on one machine, enter 0.")},
	}
	if !r.Submitted() {
		r.Form.Set(name, strconv.FormatInt(now.LeadTimeSeconds/3600, 10))
	}
	if now.LeadTimeFixed {
		v.fixedBy, v.field.Type, v.field.Unit = "catalog_lead_time", "", ""
		r.Form.Set(name, web.Plain(web.Duration(r, time.Duration(now.LeadTimeSeconds)*time.Second)))
	}
	return v.render(r)
}
