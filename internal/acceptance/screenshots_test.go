//go:build screenshots

package acceptance

import (
	"fmt"
	"net/http"
	"os"
	"testing"

	"meridian/internal/web/webtest"
)

// manualPictures maps each picture in docs/images to its page of the demo's console.
var manualPictures = map[string]string{
	"customer-care":   "customers/abelova",
	"customers":       "customers",
	"orders":          "sales-orders",
	"tickets":         "tickets",
	"cash-desk":       "cash",
	"tariffs":         "catalog",
	"promotions":      "promotions/new",
	"bank":            "bank/imports",
	"cards":           "card-gateways",
	"postpaid":        "customers/larkspur-1/credit",
	"collections":     "collections/debtors",
	"billing":         "billing/runs",
	"invoices":        "invoices",
	"books":           "books",
	"reports":         "reports/revenue?period=last_12_months&by=month",
	"list-price":      "reports/list-price-to-cash?period=last_month",
	"nas":             "regions/north/add-nas",
	"troubleshooting": "logins",
	"staff":           "users",
	"migration":       "branches",
}

// TestScreenshots is run by make screenshots. DEMO_URL names a demo that is running already.
func TestScreenshots(t *testing.T) {
	base := os.Getenv("DEMO_URL")
	if base == "" {
		net, dir := network(112), t.TempDir()
		demo := start(t, "demo", "--no-story", "--dir", dir, "--network", net)
		demo.prints(t, "  password ", longPatience)
		base = "http://" + net + ".0.1:8080"
		awaitShowcase(t, base, readFile(t, dir, "keys", "admin.token"))
	}
	b := webtest.New(t, base)
	b.Open("/console/")
	b.Fill("Login", "admin")
	b.Fill("Password", "meridian-demo-console")
	b.Click("Sign in")
	for name, page := range manualPictures {
		if b.Open("/console/" + page); b.Status() != http.StatusOK {
			t.Errorf("%s: status %d", page, b.Status())
		}
		firstScreen(b, name)
	}
}

// The demo makes no backups, so this picture is of a new installation.
func TestScreenshotsOfBackups(t *testing.T) {
	f := newFounder(t, "--currency EUR --zone Europe/Berlin")
	b := f.b
	b.Open("/console/backups")
	b.Click("Turn on the schedule")
	b.See("The last backup succeeded")
	b.Eval(fmt.Sprintf(`document.body.innerHTML = document.body.innerHTML.replace(%q, "/srv")`, f.dir))
	firstScreen(b, "backup")
}

// firstScreen takes a picture of the top of the page, without the banners of the demo.
func firstScreen(b *webtest.Browser, name string) {
	b.Resize(1280, 680)
	b.Eval(`document.querySelectorAll('.sandbox, #demo').forEach(e => e.remove()),
			Object.assign(document.body.style, {height: '100vh', contain: 'paint'})`)
	b.Screenshot(name)
}
