// Package pages is the console's pages about self-care: its settings, and a customer's access.
package pages

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const textContext = web.Context("portal/pages")

const (
	settingsPath = "/console/portal"
	// maxUpload is just above the largest logo, so that the route refuses a larger one in its own words.
	maxUpload = 513 << 10
)

// Register adds the pages.
func Register(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Form(settingsPath, access.PortalConfigure, settingsPage)
	pages.Form("/console/customers/{id}/self-care", access.PortalView, accessPage)
	console.Extend(pages, frame.Tab{Label: web.Mark("Self-care"), Page: "self-care", Order: 90})
}

func capabilityOptions(ctx context.Context) (out []web.Option) {
	labels := map[portal.Capability]string{
		portal.Expenses: web.Mark("See expenses"), portal.Sessions: web.Mark("See sessions"), portal.Invoices: web.Mark("See invoices and receipts"),
		portal.CardPayments: web.Mark("Pay by card"), portal.Vouchers: web.Mark("Pay by voucher"), portal.AutoPay: web.Mark("Set up automatic payment"),
		portal.PromisedPayments: web.Mark("Take a promised payment"), portal.Transfers: web.Mark("Transfer money"),
		portal.PlanChange: web.Mark("Change the plan"), portal.Packs: web.Mark("Buy packs"), portal.Turbo: web.Mark("Buy turbo"),
		portal.Pause: web.Mark("Pause a service"), portal.ServicePassword: web.Mark("Change a service's password"),
		portal.Referrals: web.Mark("Get a referral link"), portal.Contacts: web.Mark("Change contacts"),
		portal.Notifications: web.Mark("Choose notification channels"), portal.Consents: web.Mark("Manage consents"),
		portal.DataDownload: web.Mark("Download their data"), portal.Tickets: web.Mark("Open and follow tickets"),
		portal.Branches: web.Mark("See a company's subsidiaries"),
	}
	for _, c := range portal.Capabilities() {
		out = append(out, web.Option{Value: string(c), Label: web.T(ctx, labels[c])})
	}
	return out
}

func settingsPage(r *console.Request) error {
	var s portal.Setup
	if err := r.Get("/v1/portal", &s); err != nil {
		return err
	}
	if !r.Submitted() {
		r.Form.Fill(s.Settings)
		for _, c := range portal.Capabilities() {
			if !slices.Contains(s.Off, c) {
				r.Form.Values.Add("on", string(c))
			}
		}
	} else if in, err := readSettings(r); r.Check(err) && r.Submit("/v1/portal", in, nil) {
		return r.Redirect(settingsPath, web.T(r, "The settings are saved."))
	}
	return r.Render(web.T(r, "Self-care"), settingsView(r.Form, &s))
}

func readSettings(r *console.Request) (portal.SettingsChange, error) {
	f := r.Form
	number := func(name string) *int64 {
		n, err := strconv.ParseInt(f.Decimal(name), 10, 64)
		if err != nil {
			f.Fail(name, web.T(r, "Enter a whole number."))
		}
		return &n
	}
	in := portal.SettingsChange{
		Name: new(f.Get("name")), Colour: new(f.Get("colour")), Support: new(f.Get("support")),
		CodesPerNumber: number("codes_per_number"), CodesPerHour: number("codes_per_hour"),
		Off: new(slices.DeleteFunc(portal.Capabilities(), func(c portal.Capability) bool { return slices.Contains(f.List("on"), string(c)) })),
	}
	if f.Checked("remove_logo") {
		in.Image = &[]byte{}
	}
	file, _, err := r.HTTP.FormFile("image")
	if errors.Is(err, http.ErrMissingFile) || errors.Is(err, http.ErrNotMultipart) {
		return in, nil
	} else if err != nil {
		return in, err
	}
	image, err := io.ReadAll(io.LimitReader(file, maxUpload))
	if in.Image = &image; len(image) == 0 {
		f.Fail("image", web.T(r, "The file is empty."))
	}
	return in, errors.Join(err, file.Close())
}

func accessPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	route := web.Path("/v1/customers", o.ID, "portal")
	var code portal.AccessCode
	r.Form.Key = web.NewForm().Key // a replay would lack the token or code, and a repeat does no harm
	switch r.Form.Get("do") {
	case "view":
		var s portal.Session
		if r.Submit(route+"/view", nil, &s) {
			portal.SetCookie(r.W, r.HTTP, s.Token, 0)
			return r.Redirect(portal.HomePath, "")
		}
	case "code":
		r.Submit(route+"/access-code", nil, &code)
	case "reset":
		if r.Submit(route+"/reset", nil, nil) {
			return r.Redirect(frame.Link(o.ID, "self-care"), web.T(r, "The password is removed, and all sessions have ended."))
		}
	}
	var a portal.Access
	if err := r.Get(route, &a); err != nil {
		return err
	}
	return r.Render(web.Join(r, frame.Title(r, o), web.T(r, "Self-care")), frame.Top(r, o), accessView(r, &a, code))
}

func accessFacts(ctx context.Context, a *portal.Access) []web.Fact {
	password, codes := web.T(ctx, "No"), web.ID(a.CodesTo)
	if a.HasPassword {
		password = web.T(ctx, "Yes")
	}
	if a.CodesTo == "" {
		codes = web.Tag(web.Warn, web.T(ctx, "No working contact"))
	}
	facts := []web.Fact{
		{Label: web.T(ctx, "Address"), Value: web.ID(a.URL)},
		{Label: web.T(ctx, "Password"), Value: web.Text(password)},
		{Label: web.T(ctx, "Codes go to"), Value: codes},
		{Label: web.T(ctx, "Signed-in devices"), Value: web.Text(web.Number(ctx, a.Sessions))},
	}
	if !a.TransfersFrom.IsZero() {
		facts = append(facts, web.Fact{Label: web.T(ctx, "Transfers wait until"), Value: web.Text(web.DateTime(ctx, a.TransfersFrom))})
	}
	return facts
}

func activityColumns(ctx context.Context) []web.Column[portal.Day] {
	count := func(title string, of func(portal.Day) int64) web.Column[portal.Day] {
		return web.Column[portal.Day]{Title: title, Numeric: true, Cell: func(d portal.Day) web.Cell { return web.Text(web.Number(ctx, of(d))) }}
	}
	return []web.Column[portal.Day]{
		{Title: web.T(ctx, "Date"), Cell: func(d portal.Day) web.Cell { return web.ID(d.Day) }},
		count(web.T(ctx, "Sign-ins"), func(d portal.Day) int64 { return d.SignIns }),
		count(web.T(ctx, "Active minutes"), func(d portal.Day) int64 { return d.Visits }),
		count(web.T(ctx, "Changes"), func(d portal.Day) int64 { return d.Changes }),
	}
}
