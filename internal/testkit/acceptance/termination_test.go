package acceptance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"meridian/central/office/billing/postpaid"
	"meridian/central/office/payments/cashdesk"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/termination"
	"meridian/central/office/testkit"
)

const leaverPlan = `
id: fixed
name: Fixed
currency: EUR
service: internet
recurring: [{name: fee, price: 20.00, every: 30 days, proration: actual-days, cancel: none}]
usage: [{name: usage, unit: bytes, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 100MB, ttl: 180s}
overrun: owed
`

// leaverSite is a real installation whose customers leave.
type leaverSite struct {
	*host
	api *testkit.Client
}

// TestDeepTerminationSettlesAccounts follows the money of a prepaid and a postpaid customer through an offline region,
// a killed centre, an open session, deposits and a payout.
func TestDeepTerminationSettlesAccounts(t *testing.T) {
	t.Parallel()
	d := &leaverSite{host: newHost(t)}
	up := d.serveNew()
	d.env = "export MERIDIAN_DIR=billing"
	d.api = testkit.NewClient(t, d.expose("8080"), readFile(t, d.dir, "billing", "keys", "admin.token"))
	d.write("plans.yaml", leaverPlan)
	d.run("meridian ctl catalog publish plans.yaml; echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor generic")
	for _, id := range []string{"anna", "boris"} {
		d.api.Post("/v1/customers", map[string]string{"id": id, "kind": "individual", "name": id}, nil)
		d.api.Post("/v1/accounts", map[string]string{"id": id, "customer": id, "currency": "EUR"}, nil)
	}
	d.api.Post("/v1/deposits", `{"account":"anna","amount":"100.00","method":"bank"}`, nil)
	d.api.Post("/v1/accounts/boris/credit-limit", `{"amount":"200.00","kind":"fixed"}`, nil)
	for id, account := range map[string]string{"anna": "anna", "boris": "boris", "boris2": "boris"} {
		d.api.Post("/v1/subscriptions", map[string]string{
			"id": id, "account": account, "home": "main", "login": id, "password": "first", "offering": "fixed",
		}, nil)
	}
	var hers, his equipment.Rental
	d.api.Post("/v1/equipment", `{"serials":["ONT1","ONT2"],"model":"ONT","deposit":"30.00"}`, nil)
	d.api.Post("/v1/equipment-rentals", `{"subscription":"anna","serial":"ONT1"}`, &hers)
	d.api.Post("/v1/equipment-rentals", `{"subscription":"boris","serial":"ONT2"}`, &his)
	d.awaitCredit("anna", "50.00", "0.00")
	d.awaitCredit("boris", "-70.00", "200.00")
	d.accounting("Start", 0)

	var p termination.Preview
	if d.api.Post("/v1/terminations/preview", `{"subscriptions":["anna"]}`, &p); !p.Final || p.Refund != "80.00" {
		t.Errorf("the preview: %+v", p)
	}
	d.await(d.end("boris2"), "closed")
	d.awaitCredit("boris", "-70.00", "200.00")

	parts := children(t, up)
	signal := func(part string, s syscall.Signal) {
		if parts[part] == 0 || syscall.Kill(parts[part], s) != nil {
			t.Fatalf("cannot signal the %s", part)
		}
	}
	freeze(t, parts["node"])
	anna, boris := d.end("anna"), d.end("boris")
	d.await(anna, "ending region")
	signal("centre", syscall.SIGKILL)
	signal("node", syscall.SIGCONT)

	d.await(anna, "invoicing sessions")
	d.accounting("Stop", 2_000_000_000)
	d.await(anna, "equipment invoice=22.00 refund=48.00")
	d.api.Post("/v1/equipment-rentals/"+hers.ID+"/return", `{"condition":"damaged","charge":"5.00"}`, nil)
	d.await(anna, "refund invoice=22.00 invoice=5.00 refund=73.00")
	d.api.Refused(http.StatusConflict, http.MethodPost, "/v1/payouts", `{"account":"anna","amount":"73.01","reason":"left"}`)
	d.api.Post("/v1/payouts", `{"account":"anna","amount":"73.00","reason":"left"}`, nil)

	d.await(boris, "equipment invoice=40.00 debt=70.00")
	d.api.Post("/v1/equipment-rentals/"+his.ID+"/return", `{"condition":"returned"}`, nil)
	d.await(boris, "closed invoice=40.00 debt=40.00")
	d.await(anna, "closed invoice=22.00 invoice=5.00")
	d.awaitCredit("anna", "0.00", "0.00")
	d.awaitCredit("boris", "-40.00", "0.00")
	for account, want := range map[string]string{"anna": "0.00", "boris": "40.00"} {
		var unpaid cashdesk.UnpaidInvoices
		if d.api.Get("/v1/cash/accounts/"+account+"/unpaid", &unpaid); unpaid.Amount != want {
			t.Errorf("%s has unpaid invoices of %s, want %s", account, unpaid.Amount, want)
		}
	}
	d.run("meridian verify --dir billing")
}

func (d *leaverSite) end(subscription string) string {
	var made termination.Termination
	d.api.Post("/v1/terminations", termination.Request{Subscriptions: []string{subscription}, Reason: "moving"}, &made)
	return made.ID
}

// await waits until a termination's state, invoices and outcome read as want.
func (d *leaverSite) await(id, want string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		var x termination.Details
		body := d.api.Do(http.MethodGet, "/v1/terminations/"+id, "", nil).Body
		_ = json.Unmarshal([]byte(body), &x) // the centre may be down
		got := strings.TrimSpace(x.State + " " + x.Waiting)
		for _, v := range x.Documents {
			got += " invoice=" + v.Total
		}
		if x.Refund != "" {
			got += " refund=" + x.Refund
		}
		if x.Debt != "" {
			got += " debt=" + x.Debt
		}
		if got != want {
			return fmt.Errorf("got %q, want %q: %s", got, want, body)
		}
		return nil
	})
}

func (d *leaverSite) awaitCredit(account, balance, limit string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		var c postpaid.AccountCredit
		if d.api.Get("/v1/accounts/"+account+"/credit", &c); c.Balance != balance || c.CreditLimit != limit {
			return fmt.Errorf("got %+v, want a balance of %s and a limit of %s", c, balance, limit)
		}
		return nil
	})
}

func (d *leaverSite) accounting(status string, octets int) {
	d.run(fmt.Sprintf("echo 'User-Name=anna, NAS-Port=1, Acct-Session-Id=s1, Acct-Status-Type=%s, "+
		"Acct-Session-Time=%d, Acct-Output-Octets=%d' | radclient -r 10 -t 2 127.0.0.1:1813 acct '%s'",
		status, min(octets, 2), octets, secret))
}
