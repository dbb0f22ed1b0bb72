package acceptance

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/testkit"
)

const (
	rehearsalPlan = `
id: home
name: Home
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 20.00, every: 30 days, proration: actual-days, cancel: unused}]
profile: {session_limit: 2, interim: 60s, up: 20Mbit, down: 100Mbit}
overrun: owed
---
id: daily
name: Daily
currency: EUR
service: internet
recurring: [{name: daily fee, price: 1.00, every: 1 day, proration: actual-days, cancel: unused}]
profile: {session_limit: 2, interim: 60s, up: 20Mbit, down: 100Mbit}
overrun: owed
`
	// restoreBeside restores billing.backup with addresses that production does not use.
	restoreBeside = "meridian restore --sandbox --from billing.backup --host 127.0.0.2 --api 127.0.0.1:8081 --dir "
)

// client returns a client of the installation in dir, whose API is at this port of 127.0.0.1.
func (h *host) client(dir, port string) *testkit.Client {
	return testkit.NewClient(h.t, h.expose(port), readFile(h.t, h.dir, dir, "keys", "admin.token"))
}

// accepts waits until a node accepts a subscriber's login.
func (h *host) accepts(login, radius string) {
	h.t.Helper()
	h.acceptsWith(login, login+"-password", radius)
}

func (h *host) acceptsWith(login, password, radius string) {
	h.t.Helper()
	h.printsSoon(fmt.Sprintf("echo 'User-Name=%s, User-Password=%s' | radclient -r 2 -t 1 %s auth my-radius-secret",
		login, password, radius), "Access-Accept")
}

// addPostpaid adds a customer with every kind of personal data, and issues their first invoice. Their fee is daily,
// so the next billing cycle has charges whatever today's date is.
func addPostpaid(t *testing.T, api *testkit.Client) {
	api.Post("/v1/billing/settings", `{"scheduled":true,"outlier_factor":0,"term_days":90}`, nil)
	api.Post("/v1/customers", `{"id":"c1","kind":"individual","name":"Zelda Quimby","phones":["+15550107733"],
		"emails":["zquimby@example.org"],"addresses":[{"street":"9 Wombat Walk","city":"Gorseham","country":"DE"}],
		"document":{"number":"PX4471902"},"tax_number":"TN8830155"}`, nil)
	api.Post("/v1/accounts", `{"id":"a1","customer":"c1","currency":"EUR"}`, nil)
	api.Post("/v1/subscriptions", `{"account":"a1","home":"main","login":"u1","password":"u1-password","offering":"daily"}`, nil)
	api.Post("/v1/accounts/a1/credit-limit", `{"amount":"500.00","kind":"fixed"}`, nil)
	var preview struct {
		Total string
		Until time.Time
	}
	eventually(t, patience, func() error {
		if api.Post("/v1/accounts/a1/invoice-preview", nil, &preview); preview.Total != "1.00" {
			return fmt.Errorf("the preview is %+v", preview)
		}
		return nil
	})
	api.Post("/v1/accounts/a1/invoices", map[string]any{"until": preview.Until}, nil)
}

// invoiceCount counts the issued invoices of the postpaid customer.
func invoiceCount(api *testkit.Client) (n int) {
	var list struct{ Items []struct{ Number string } }
	api.Get("/v1/invoices?account=a1&kind=invoice", &list)
	for _, v := range list.Items {
		if v.Number != "" {
			n++
		}
	}
	return n
}

// TestRestoreAsSandbox rehearses a month beside a running centre with a remote region, on invented personal data. It
// then backs the sandbox up and restores that.
func TestRestoreAsSandbox(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.serveNew("--zone Europe/Berlin")
	h.env = "export MERIDIAN_DIR=billing"
	h.write("invitation", h.run("meridian ctl region invite north"))
	h.serve("meridian join --dir node --host 127.0.0.3 < invitation")
	h.write("plan.yaml", rehearsalPlan)
	h.run(`meridian ctl catalog publish plan.yaml
		for region in main north; do
			echo my-radius-secret | meridian ctl nas create --id $region --region $region --address 127.0.0.1 --vendor generic
		done`)
	production := h.client("billing", "8080")
	production.Sell(testkit.Sale{
		Name: "Ivo Krumholtz", Login: "u2", Password: "u2-password", Region: "north", Offering: "home", Deposit: "70.00", PayFirst: true,
	})
	addPostpaid(t, production)
	var ticket struct{ ID string }
	production.Post("/v1/customers/c1/notes", `{"text":"keeps an axolotl"}`, nil)
	production.Post("/v1/tickets", `{"customer":"c1","subject":"Marzipan outage","text":"Call my aunt Hortensia"}`, &ticket)
	production.Post("/v1/leads", `{"name":"Leopold Vantongeren","phone":"+15550109911"}`, nil)
	production.Post("/v1/deposits", `{"account":"a1","amount":"5.00","method":"bank","reference":"from Zelda Quimby"}`, nil)
	h.statementIs("u2", "20.00", "50.00")
	h.run("meridian backup --dir billing --to billing.backup --clear-text")
	reads := []string{"/v1/customers", "/v1/customers/c1/export", "/v1/invoices", "/v1/leads", "/v1/tickets/" + ticket.ID, "/v1/audit"}
	originals := strings.Fields(`zelda quimby krumholtz vantongeren 5550107733 wombat gorseham px4471902 tn8830155
		axolotl marzipan hortensia`)
	if found := foundIn(readAll(t, production, reads), originals); len(found) != len(originals) {
		t.Fatalf("production's API shows only %q, so their absence would prove nothing", found)
	}

	h.refuses("meridian restore --sandbox --from billing.backup --dir rehearsal", "choose another address with --api")
	killed := h.start(restoreBeside + "rehearsal")
	h.printsSoon("ls rehearsal", "centre.yaml")
	killed.signal(syscall.SIGKILL)
	killed.wait(t, patience)
	h.refuses("meridian up --dir rehearsal", "was interrupted")
	h.run(restoreBeside + "rehearsal --anonymise")
	h.refuses(restoreBeside+"rehearsal", "already an installation")
	if left, _ := h.try("grep -rlaiE '" + strings.Join(originals, "|") + "' rehearsal"); left != "" {
		t.Errorf("these files hold personal data:\n%s", left)
	}
	if left, _ := h.try("grep -rlai quimby billing/store"); left == "" {
		t.Error("the search does not find a name in production's database")
	}

	up := h.serve("meridian up --dir rehearsal")
	h.env = "export MERIDIAN_DIR=rehearsal"
	sandbox := h.client("rehearsal", "8081")
	shown := readAll(t, sandbox, reads)
	if found := foundIn(shown, originals); len(found) > 0 || !strings.Contains(shown, "@example.com") {
		t.Errorf("the sandbox's API shows %q, or no invented address:\n%s", found, shown)
	}
	for _, name := range []string{"ca.crt", "admin.token"} {
		if readFile(t, h.dir, "billing", "keys", name) == readFile(t, h.dir, "rehearsal", "keys", name) {
			t.Errorf("the sandbox has production's %s", name)
		}
	}
	if config := readFile(t, h.dir, "rehearsal", "centre.yaml"); !strings.Contains(config, "Europe/Berlin") {
		t.Errorf("the sandbox has lost its time zone:\n%s", config)
	}
	h.refuses("meridian ctl region invite north", "a sandbox invites no nodes")
	h.statementIs("u2", "20.00", "50.00")
	h.run("meridian ctl clock advance --by 35days")
	h.statementIs("u2", "40.00", "30.00")
	h.acceptsWith("u1", "sandbox", "127.0.0.2:1812")
	h.acceptsWith("u2", "sandbox", "127.0.0.2:1912")
	if n, original := invoiceCount(sandbox), invoiceCount(production); n < 2 || original != 1 {
		t.Errorf("the sandbox has %d invoices and production %d, want at least 2 and 1", n, original)
	}
	h.run("meridian verify --dir rehearsal; meridian ctl region create east")
	h.run("meridian backup --dir rehearsal --to rehearsal.backup --clear-text")
	up.stop(t, patience)

	h.run("meridian restore --dir again --from rehearsal.backup")
	up = h.serve("meridian up --dir again")
	up.prints(t, "Region  east", patience)
	h.env = "export MERIDIAN_DIR=again"
	h.run("meridian ctl clock advance --by 30days")
	h.statementIs("u2", "60.00", "10.00")
	up.stop(t, patience)
	h.run("meridian verify --dir again")
}

func readAll(t *testing.T, api *testkit.Client, paths []string) (text string) {
	t.Helper()
	for _, path := range paths {
		r := api.Do(http.MethodGet, path, "", nil)
		if r.Status != http.StatusOK {
			t.Fatalf("GET %s: %d %s", path, r.Status, r.Body)
		}
		text += strings.ToLower(r.Body)
	}
	return text
}

func foundIn(text string, words []string) (found []string) {
	for _, word := range words {
		if strings.Contains(text, word) {
			found = append(found, word)
		}
	}
	return found
}
