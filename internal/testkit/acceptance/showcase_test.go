package acceptance

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

// The demo ends at a console with data in it. Every kind of page that an admin can reach by links
// opens and passes axe, and the books agree afterwards.
//
// With WEBTEST_SCREENSHOTS set, this test takes the README's pictures.
func TestDemoConsole(t *testing.T) {
	t.Parallel()
	net, dir := network(112), t.TempDir()
	args := []string{"demo", "--phase-seconds", "1", "--nodes", "1", "--dir", dir, "--network", net, "--subscribers", "20"}
	demo := start(t, append(args, "--no-story")...)
	demo.prints(t, "  password ", longPatience)
	base := "http://" + net + ".0.1:8080"
	if first, _, _ := strings.Cut(demo.output(), "\n"); !strings.HasSuffix(first, base+"/console/") {
		t.Error("the demo does not print the console's address first")
	}
	_, password, _ := strings.Cut(demo.output(), "  password ")
	awaitShowcase(t, base, readFile(t, dir, "keys", "admin.token"))
	requireHistory(t, base, readFile(t, dir, "keys", "admin.token"))

	b := webtest.New(t, base)
	b.Open("/console/")
	b.Fill("Login", "admin")
	b.Fill("Password", strings.Fields(password)[0])
	b.Click("Sign in")
	for search, finds := range map[string]string{
		"bramley james": "James Bramley", "Северлес": "Северлесснаб", "احمد النجار": "أحمد النجار",
		"100.64.1.10": "Olivia Ashford",
	} {
		b.Open("/console/search?q=" + strings.ReplaceAll(search, " ", "+"))
		b.See(finds)
	}
	eventually(t, time.Minute, func() error {
		b.Open("/console/customers?q=larkspur")
		if !regexp.MustCompile(`3 services\s+north, south\s+Online`).MatchString(b.Text()) {
			return fmt.Errorf("the company's branches are not online: %s", b.Text())
		}
		return nil
	})
	b.Open("/console/")
	b.See("Cut-over of Lakeside Net", "Being taken over", "east")
	takeTour(t, b, base, dir)
	b.Open("/console/approvals")
	b.See("Three years in advance")
	if pages := crawl(t, b, "/console/", "/console/customers/anajjar", "/console/customers/larkspur/details", "/docs/"); pages < 40 {
		t.Errorf("only %d kinds of page were reached", pages)
	}
	for name, path := range map[string]string{"unpaid": "/console/customers/abelova", "online": "/console/customers/ymansour"} {
		b.Open(path)
		b.Check("demo-" + name)
	}
	b.Resize(375, 740)
	b.Open("/my/")
	b.Fill("Phone, e-mail or account number", "oashford")
	b.Fill("Password", strings.Fields(password)[0])
	b.Click("Sign in")
	b.See("Olivia Ashford")
	for _, page := range []string{"", "expenses", "services"} {
		b.Open("/my/" + page)
		b.Check("demo-my-" + page)
	}
	b.Close()
	demo.stop(t, time.Minute)

	again := start(t, args...) // resumes, and creates nothing twice
	again.prints(t, "  password ", longPatience)
	again.prints(t, "  alone ", patience) // the scenario spares the centre
	again.prints(t, "Verdict: the books agree.", patience)
	if strings.Contains(again.output(), "statement of") {
		t.Error("the demo prints its details without --verbose")
	}
	awaitOfflinePeriod(t, base, readFile(t, dir, "keys", "admin.token"))
	again.stop(t, time.Minute)
	findings(t, 0, "--dir", dir)
}

// awaitOfflinePeriod waits until the centre has checked what the region served during the scenario's outage.
func awaitOfflinePeriod(t *testing.T, base, token string) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		var list struct {
			Items []struct {
				Sessions int
				Books    string
			}
		}
		if _, err := ask(t, http.MethodGet, base+"/v1/network/regions/north/offline-periods", token, "", &list); err != nil {
			return err
		}
		for _, p := range list.Items {
			if p.Sessions > 0 && p.Books == "agreed" {
				return nil
			}
		}
		return fmt.Errorf("the offline periods are %+v", list.Items)
	})
}

// requireHistory expects a sandbox at the present, with monthly invoices that reach back about a year.
func requireHistory(t *testing.T, base, token string) {
	t.Helper()
	var clock struct {
		Now     time.Time
		Sandbox bool
	}
	before := time.Now()
	_, err := ask(t, http.MethodGet, base+"/v1/clock", token, "", &clock)
	if err != nil || !clock.Sandbox || clock.Now.Before(before.Add(-time.Second)) || clock.Now.After(time.Now().Add(time.Second)) {
		t.Errorf("at %s the clock is %+v: %v", before, clock, err)
	}
	var invoices struct{ Items []struct{ Date, Open string } }
	_, err = ask(t, http.MethodGet, base+"/v1/invoices?sort=date&account=acc-larkspur", token, "", &invoices)
	if list := invoices.Items; err != nil || len(list) < 11 || list[0].Open != "0.00" ||
		list[0].Date > before.AddDate(0, -10, 0).Format(time.DateOnly) {
		t.Errorf("a company's invoices are %+v: %v", list, err)
	}
}

// awaitShowcase waits until the centre knows of unpaid services and of live traffic in both regions. The history has
// sessions too, but those are on other routers.
func awaitShowcase(t *testing.T, base, token string) {
	t.Helper()
	for path, gateway := range map[string]string{
		"/v1/subscriptions?status=unpaid": "", "/v1/subscriptions?status=barred": "",
		"/v1/customers/oashford/sessions": "bng-north", "/v1/customers/ymansour/sessions": "bng-south",
	} {
		eventually(t, 3*time.Minute, func() error {
			var list struct{ Items []struct{ NAS string } }
			status, err := ask(t, http.MethodGet, base+path, token, "", &list)
			if err != nil || len(list.Items) == 0 || list.Items[0].NAS != gateway {
				return fmt.Errorf("%s has %v, status %d: %w", path, list.Items, status, err)
			}
			return nil
		})
	}
}

// crawl follows links, checks one page of each kind, and returns how many kinds there were. Axe takes most of
// the time, so it sees each page in Arabic only. The features' own tests check both languages.
func crawl(t *testing.T, b *webtest.Browser, queue ...string) int {
	t.Helper()
	seen := map[string]bool{}
	pictures := os.Getenv("WEBTEST_SCREENSHOTS") != ""
	if !pictures {
		b.Language("ar")
		defer b.Open("/console/?lang=en")
	}
	for ; len(queue) > 0; queue = queue[1:] {
		kind := pageKind(queue[0])
		if seen[kind] {
			continue
		}
		seen[kind] = true
		b.Open(queue[0])
		if b.Status() != http.StatusOK {
			t.Errorf("%s: status %d", queue[0], b.Status())
		}
		if pictures {
			b.Check("demo" + strings.NewReplacer("/", "-", "*", "x").Replace(kind))
		} else {
			b.Axe()
		}
		queue = append(queue, strings.Fields(b.Eval(`[...document.querySelectorAll('a[href^="/console/"], a[href^="/docs/"]')]
			.filter(a => !a.hasAttribute('download') && !/\/(pdf|ubl|usage|html)$/.test(a.pathname) && !/[?&](export|format|lang)=/.test(a.search))
			.map(a => a.pathname + a.search).join(' ')`))...)
	}
	return len(seen)
}

// pageKind replaces the ids in an address: paths go /console/things/ID/things/ID, and /docs/ID.
func pageKind(address string) string {
	path, _, _ := strings.Cut(address, "?")
	parts := strings.Split(strings.Replace(path, "/docs/", "/docs/routes/", 1), "/")
	for i := 3; i < len(parts); i += 2 {
		if parts[i] != "new" && parts[i] != "" && parts[2] != "profile" && parts[2] != "collections" && (parts[2] != "notifications" || i > 3) {
			parts[i] = "*"
		}
	}
	if len(parts) > 4 && strings.ContainsAny(parts[4], ".0123456789") { // /console/area/things/ID
		parts[3], parts[4] = strings.Split(path, "/")[3], "*"
	}
	return strings.Join(parts, "/")
}
