package profile

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const textContext = web.Context("selfcare/profile")

const (
	contactsPath      = "/my/contacts"
	notificationsPath = "/my/notifications"
	consentsPath      = "/my/consents"
	referralPath      = "/my/referral"
	dataPath          = "/my/data"
)

func registerPages(p *portal.Portal) {
	pages := p.Pages(textContext)
	pages.Get(referralPath, portal.Referrals, referralPage)
	pages.Form(contactsPath, portal.Contacts, contactsPage)
	pages.Form(notificationsPath, portal.Notifications, notificationsPage)
	pages.Form(notificationsPath+"/telegram", portal.Notifications, telegramPage)
	pages.Post(notificationsPath+"/unlink", portal.Notifications, unlinkPage)
	pages.Form(consentsPath, portal.Consents, consentsPage)
	pages.Get(dataPath, portal.DataDownload, dataPage)
	pages.Nav(portal.Entry{Label: web.Mark("Invite a friend"), Path: referralPath, Capability: portal.Referrals, Order: 200})
	pages.Nav(portal.Entry{Label: web.Mark("Phone and e-mail"), Path: contactsPath, Capability: portal.Contacts, Order: 210})
	pages.Nav(portal.Entry{Label: web.Mark("Notifications"), Path: notificationsPath, Capability: portal.Notifications, Order: 220})
	pages.Nav(portal.Entry{Label: web.Mark("Consents"), Path: consentsPath, Capability: portal.Consents, Order: 230})
	pages.Nav(portal.Entry{Label: web.Mark("Your data"), Path: dataPath, Capability: portal.DataDownload, Order: 240})
}

func show(r *portal.Request, title string, content templ.Component) error {
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "More"), Href: "/my/more"}}), content)
}

func referralPage(r *portal.Request) error {
	var referral OwnReferral
	if err := r.Get(referralRoute, &referral); err != nil {
		return err
	}
	return show(r, web.T(r, "Invite a friend"), referralView(referral))
}

func contactsPage(r *portal.Request) error {
	title, contact := web.T(r, "Phone and e-mail"), r.Form.Get("contact")
	switch {
	case r.Form.Confirmed():
		if r.Submit(contactsRoute, ContactChange{r.Fresh(), r.NewContact(contact)}, nil) {
			return r.Redirect(contactsPath, web.T(r, "Your contact was changed."))
		}
		return show(r, title, codesView(r))
	case r.Submitted() && r.Form.Require(r, "contact") && r.SendContactCode(contact) && r.SendCode(portal.ForContacts):
		return show(r, title, codesView(r))
	}
	var contacts OwnContacts
	if err := r.Get(contactsRoute, &contacts); err != nil {
		return err
	}
	items := slices.Concat(contactItems(r, contacts.Phones, web.T(r, "Main phone number")), contactItems(r, contacts.Emails, web.T(r, "Main e-mail address")))
	return show(r, title, contactsView(r.Form, items))
}

func contactItems(ctx context.Context, contacts []string, main string) []portal.Item {
	items := db.Column(contacts, func(c string) portal.Item { return portal.Item{Title: web.LTR(ctx, c)} })
	if len(items) > 0 {
		items[0].Note = main
	}
	return items
}

// ticked says of each of the offered values whether its box is ticked.
func ticked(f *web.Form, field string, offered []string) map[string]bool {
	out := map[string]bool{}
	for _, value := range offered {
		out[value] = slices.Contains(f.List(field), value)
	}
	return out
}

func notificationsPage(r *portal.Request) error {
	f := r.Form
	if r.Submitted() && r.Submit(notificationsRoute, NotificationsChange{ticked(f, "channels", f.List("offered")), f.Get("language")}, nil) {
		return r.Redirect(notificationsPath, web.T(r, "Your choices are saved."))
	}
	var n OwnNotifications
	if err := r.Get(notificationsRoute, &n); err != nil {
		return err
	}
	if !r.Submitted() {
		f.Set("language", n.Language)
		for _, c := range n.Channels {
			if f.Values.Add("offered", c.Channel); c.On {
				f.Values.Add("channels", c.Channel)
			}
		}
	}
	return show(r, web.T(r, "Notifications"), notificationsView(f, n))
}

func channelOptions(ctx context.Context, channels []OwnChannel) []web.Option {
	return db.Column(channels, func(c OwnChannel) web.Option {
		o := map[string]web.Option{
			"email":    {Label: web.T(ctx, "E-mail"), Hint: web.T(ctx, "We do not have your address.")},
			"sms":      {Label: "SMS", Hint: web.T(ctx, "We do not have your number.")},
			"telegram": {Label: "Telegram", Hint: web.T(ctx, "Connect it below.")},
		}[c.Channel]
		if o.Value = c.Channel; c.Reachable {
			o.Hint = ""
		}
		return o
	})
}

func languageOptions(ctx context.Context, present string) (options []web.Option) {
	if !web.IsLanguage(present) {
		options = append(options, web.Option{Label: web.T(ctx, "Not chosen")})
	}
	return append(options, db.Column(web.Languages(), func(l web.Language) web.Option { return web.Option{Value: l.Code, Label: l.Name} })...)
}

func telegramPage(r *portal.Request) error {
	if !r.Submitted() {
		return r.Redirect(notificationsPath, "")
	}
	var link OwnTelegramLink
	if err := r.Post(telegramRoute+"/link", struct{}{}, &link); err != nil {
		return r.RedirectWith(notificationsPath, web.Bad, r.Explain(err))
	}
	return show(r, web.T(r, "Connect Telegram"), telegramView(link))
}

func unlinkPage(r *portal.Request) error {
	if err := r.Post(telegramRoute+"/unlink", struct{}{}, nil); err != nil {
		return err
	}
	return r.Redirect(notificationsPath, web.T(r, "Telegram is disconnected."))
}

func consentsPage(r *portal.Request) error {
	if r.Submitted() && r.Submit(consentsRoute, ConsentsChange{ticked(r.Form, "consents", records.Purposes())}, nil) {
		return r.Redirect(consentsPath, web.T(r, "Your choices are saved."))
	}
	var list api.List[OwnConsent]
	if err := r.Get(consentsRoute, &list); err != nil {
		return err
	}
	labels := map[string]string{
		"marketing_email": web.Mark("Offers by e-mail"), "marketing_sms": web.Mark("Offers by SMS and Telegram"),
		"marketing_calls": web.Mark("Offers by phone"), "data_sharing": web.Mark("Sharing my data with partners"),
	}
	options := make([]web.Option, len(list.Items))
	for i, c := range list.Items {
		if options[i] = (web.Option{Value: c.Purpose, Label: web.T(r, labels[c.Purpose])}); c.Given && !r.Submitted() {
			options[i].Hint = web.T(r, "Given on {date}", web.Date(r, c.At))
			r.Form.Values.Add("consents", c.Purpose)
		}
	}
	return show(r, web.T(r, "Consents"), consentsView(r.Form, options))
}

func dataPage(r *portal.Request) error {
	if r.Query("download") != "" && r.HTTP.Header.Get("Sec-Fetch-Site") != "cross-site" {
		return r.Relay(dataRoute)
	}
	return show(r, web.T(r, "Your data"), dataView(r.Viewing))
}
