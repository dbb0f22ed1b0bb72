package suite_test

import (
	"testing"

	"meridian/central/core/access"
)

//meridian:deep
//meridian:norace
func TestBrowserFirstVisit(t *testing.T) {
	const phone = "+4915112345678"
	w := startPortal(t)
	anna := w.Subscriber("Anna Weber", "anna", "north", "42.50")
	w.Post("/v1/customers/change", object{"customer": anna.Customer, "phones": []string{phone}}, nil)
	w.Post("/v1/portal", object{"name": "Northlink", "colour": "#0b7a75", "support": "Support: 0800 123 456", "image": logo()}, nil)

	b := w.stranger.Browser()
	b.Open("/my")
	b.Check("portal-sign-in")
	b.Click("First visit")
	b.Fill("Phone, e-mail or account number", "0151 12345678")
	b.Click("Send the code")
	b.Fill("Code", "1")
	b.Click("Sign in")
	b.See("The code is wrong")
	b.Axe()
	b.Screenshot("portal-code")
	b.Fill("Code", w.site.NextCode(phone))
	b.Click("Sign in")
	b.Axe()
	b.Fill("New password", password)
	b.Fill("Repeat it", password)
	b.Click("Save")
	b.See("The password is saved", "Anna Weber")
	b.Open("/my/more")
	b.Check("portal-more")
	b.Click("Sign out")
	b.Fill("Phone, e-mail or account number", "anna")
	b.Fill("Password", password)
	b.Click("Sign in")
	b.See("Anna Weber")
	b.Check("portal-home")

	b.Resize(1200, 800)
	for _, colour := range []string{"#ffffff", "#000000", "#777777", "#ffee00"} {
		w.Post("/v1/portal", object{"colour": colour}, nil)
		b.Open("/my/")
		for _, dark := range []bool{true, false} {
			b.Dark(dark)
			b.Axe()
		}
	}
	b.Screenshot("portal-wide")

	w.Post("/v1/portal", object{"image": ""}, nil)
	w.SignIn(b, w.User("boss", access.Admin))
	b.Open("/console/portal")
	b.Check("portal-settings")
	b.Click("Save")
	b.See("The settings are saved")
	b.Open("/console/customers/" + anna.Customer + "/self-care")
	b.Click("Issue an access code")
	b.See("Works once")
	b.Axe()
	b.Screenshot("portal-access")
}
