package suite_test

import (
	"testing"

	"meridian/internal/pure/feed"
)

//meridian:deep
//meridian:norace
func TestBrowserServicesAndProfile(t *testing.T) {
	w := startServices(t)
	w.telegram()
	w.Post("/v1/lead-settings", object{"form_enabled": true, "keep_days": 180}, nil)
	c := w.customer("ann.lee", "home")
	b := c.Browser()
	step := func(click, name string) {
		t.Helper()
		b.Click(click)
		b.Check("my-" + name)
	}
	b.Open("/my/services")
	step("Change plan", "plans")
	step("Choose Home Plus", "plan-preview")
	step("Change to Home Plus", "order")
	w.report(c, feed.ActionChange, "executed")
	b.See("Your plan was changed.")
	step("Back to the service", "service")
	step("Turbo", "turbo")
	b.Open(c.page + "/packs")
	step("5 GB", "pack")

	b.Open(c.page + "/pause")
	b.Fill("First day without service", w.day(3))
	b.Fill("Service resumes on", w.day(17))
	b.Click("Show the cost")
	b.Axe()
	step("Schedule the pause", "pauses")
	step("Cancel the pause", "pause-end")
	b.Open(c.page)
	step("Network password", "network-password")

	w.Post("/v1/subscriptions", object{"account": c.ids.Account, "home": "north", "login": "ann.tv", "password": "secret", "offering": "tv"}, nil)
	for _, name := range []string{"services", "referral", "consents", "data", "notifications"} {
		b.Open("/my/" + name)
		b.Check("my-" + name)
	}
	b.Click("Connect Telegram")
	b.See("Open Telegram")
	b.Axe()

	const next = "+4915177700001"
	b.Open("/my/contacts")
	b.Check("my-contacts")
	b.Fill("New phone number or e-mail address", next)
	b.Click("Send the codes")
	b.Axe()
	b.Screenshot("my-contact-codes")
	for field, phone := range map[string]string{"code": c.Phone, "contact_code": next} {
		b.Eval(`document.getElementById("field-` + field + `").value = "` + w.site.NextCode(phone) + `"`)
	}
	b.Click("Change the contact")
	b.See("Your contact was changed.", next)
}
