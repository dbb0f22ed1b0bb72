//go:build screenshots

package acceptance

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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
	"list-price":      "reports/list-price-to-cash?period=last_month&by=branch",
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
	takeTourPictures(b)
	takeDiscount(b)
	takeReadme(b)
	takeSelfCare(t, b)
}

// openStop follows a link of the tour on the home page.
func openStop(b *webtest.Browser, part string) {
	b.Open("/console/")
	b.Open(b.Eval(fmt.Sprintf(`document.querySelector('.tour a[href*=%q]').getAttribute('href')`, part)))
}

func takeTourPictures(b *webtest.Browser) {
	openStop(b, "/service?")
	topOfPage(b, "timeline", 1280, 1300)
	b.Click("Correct")
	firstScreen(b, "correction")
	openStop(b, "/plan-forecasts/")
	topOfPage(b, "retiring-plans", 1280, 1020)
	b.Click("Preview the wave")
	b.See("Start the change")
	firstScreen(b, "mass-change")
	b.Click("Discard")
}

func takeDiscount(b *webtest.Browser) {
	b.Open("/console/customers/oashford/discount?service=sub-oashford")
	b.Fill("Percentage off", "10")
	b.Fill("Last day", time.Now().AddDate(0, 3, 0).Format(time.DateOnly))
	b.Fill("Reason", "A customer for many years")
	b.Click("Preview")
	b.See("Total discount")
	topOfPage(b, "discount", 1280, 480)
}

func takeReadme(b *webtest.Browser) {
	b.Open("/console/")
	topOfPage(b, "home", 1440, 1060)
	b.Open("/console/customers/abelova")
	topOfPage(b, "customer", 1440, 880)
	b.Open("/console/customers/ymansour?lang=ar")
	topOfPage(b, "customer-ar", 1440, 880)
	b.Language("en")
}

// takeSelfCare puts four screens of a phone side by side.
func takeSelfCare(t *testing.T, b *webtest.Browser) {
	const width, height, gap = 375, 740, 10
	b.Open("/my/")
	b.Fill("Phone, e-mail or account number", "oashford")
	b.Fill("Password", "meridian-demo-console")
	b.Click("Sign in")
	pages := []string{"", "expenses", "services", "?lang=ar"}
	path := filepath.Join(os.Getenv("WEBTEST_SCREENSHOTS"), "self-care.png")
	row := image.NewRGBA(image.Rect(0, 0, len(pages)*(width+gap)-gap, height))
	for i, page := range pages {
		b.Open("/my/" + page)
		topOfPage(b, "self-care", width, height)
		screen, err := png.Decode(strings.NewReader(readFile(t, path)))
		if err != nil {
			t.Fatal(err)
		}
		draw.Draw(row, screen.Bounds().Add(image.Pt(i*(width+gap), 0)), screen, image.Point{}, draw.Src)
	}
	b.Language("en")
	var picture bytes.Buffer
	if err := errors.Join(png.Encode(&picture, row), os.WriteFile(path, picture.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// The demo makes no backups, so this picture is of a new installation.
func TestScreenshotsOfBackups(t *testing.T) {
	f := newFounder(t, "--currency EUR --zone Europe/Berlin")
	b := f.b
	b.Open("/console/backups")
	b.Click("Back up now")
	b.See("The last backup succeeded")
	b.Eval(fmt.Sprintf(`document.body.innerHTML = document.body.innerHTML.replaceAll(%q, "/srv")`, f.dir))
	firstScreen(b, "backup")
}

func firstScreen(b *webtest.Browser, name string) { topOfPage(b, name, 1280, 680) }

// topOfPage takes a picture of the top of the page, without the banners of the demo.
func topOfPage(b *webtest.Browser, name string, width, height int64) {
	b.Resize(width, height)
	b.Eval(`document.querySelectorAll('.sandbox, #demo').forEach(e => e.remove()),
			Object.assign(document.body.style, {height: '100vh', contain: 'paint'})`)
	b.Screenshot(name)
}
