package acceptance

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/testkit"
	amounts "meridian/internal/pure/money"
	"meridian/internal/web/webtest"
)

const carePlans = `
id: home
name: Home 100
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 20.00, every: 30 days, proration: actual-days, cancel: unused}]
usage: [{name: usage, unit: bytes, rates: [{price: 0.50 per GB}]}]
allowances: [{name: included, unit: bytes, amount: 5GB, every: 30 days}]
profile: {session_limit: 1, interim: 60s, up: 20Mbit, down: 100Mbit}
reservation: {quota: 100MB, ttl: 180s}
overrun: owed
---
id: giga
name: Home Giga
currency: EUR
service: internet
one_time: [{name: new router, price: 7.50}]
recurring: [{name: monthly fee, price: 45.00, every: 30 days, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s, up: 500Mbit, down: 1000Mbit}
overrun: owed
---
id: office
name: Office
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 107.50, every: 30 days, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`

// careDesk is a real installation, with its console in a browser and a NAS.
type careDesk struct {
	*host
	api *testkit.Client
	b   *webtest.Browser
	coa net.PacketConn

	customer, account, subscription string
}

// expose makes a port of the host's loopback reachable for the test and its browser.
func (h *host) expose(port string) string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:" + port})
	proxy.Transport = &http.Transport{DialContext: func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		h.inside(func() error {
			conn, err = (&net.Dialer{}).DialContext(ctx, network, address)
			return nil
		})
		return conn, err
	}}
	server := httptest.NewServer(proxy)
	h.t.Cleanup(server.Close)
	return server.URL
}

// TestCustomerCare follows a cashier and an agent through a customer's call, with a real region and RADIUS.
func TestCustomerCare(t *testing.T) {
	t.Parallel()
	d := &careDesk{host: newHost(t)}
	up := d.serveNew()
	d.env = "export MERIDIAN_DIR=billing"
	d.write("plans.yaml", carePlans)
	d.run("meridian ctl catalog publish plans.yaml; echo my-radius-secret | meridian ctl nas create --id bng-1 " +
		"--address 127.0.0.1 --vendor generic --coa 127.0.0.1:3799")
	d.inside(func() (err error) {
		d.coa, err = (&net.ListenConfig{}).ListenPacket(t.Context(), "udp", "127.0.0.1:3799")
		return err
	})
	t.Cleanup(func() { _ = d.coa.Close() })
	base := d.expose("8080")
	d.api, d.b = testkit.NewClient(t, base, readFile(t, d.dir, "billing", "keys", "admin.token")), webtest.New(t, base)

	anna := d.api.Sell(testkit.Sale{
		Name: "Anna Petrova", Login: "anna", Password: "first", Region: "main", Offering: "home", Deposit: "4.00", PayFirst: true,
	})
	d.customer, d.account, d.subscription = anna.Customer, anna.Account, anna.Subscription
	d.awaitService(status.Blocked, "unpaid")

	d.cashierTakesPayment()
	d.signIn("agent")
	d.agentExplainsAndResetsPassword()
	d.agentChangesPlan()
	d.agentBars()

	node := children(t, up)["node"]
	if node == 0 {
		t.Fatal("no process runs the node")
	}
	d.whileOffline(node)
	d.b.Open("/console/customers/" + d.customer)
	d.b.Click("Terminate")
	d.b.Fill("Reason", "moving")
	d.b.Click("Show the cost")
	d.b.Axe()
	d.b.Screenshot("care-terminate")
	d.b.Click("Terminate the service")
	d.awaitService(status.Terminated, "")
	d.login("anna", "second", "Access-Reject")
}

func (d *careDesk) signIn(role string) {
	const password = "a long enough password"
	d.api.Post("/v1/users", map[string]string{"login": role + "1", "role": role}, nil)
	d.api.Post("/v1/users/"+role+"1/sign-in/password", map[string]string{"password": password}, nil)
	d.b.Open("/console/sign-in")
	d.b.Fill("Login", role+"1")
	d.b.Fill("Password", password)
	d.b.Click("Sign in")
}

// awaitService waits until the region itself reports a state, and returns the overview.
func (d *careDesk) awaitService(state, cause string) (o status.Overview) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		o = status.Overview{}
		d.api.Get("/v1/customers/"+d.customer+"/overview", &o)
		if s := o.Services[0]; s.State != state || s.Cause != cause || len(s.Orders) > 0 || !s.Live && state != status.Terminated {
			return fmt.Errorf("want %s %s, got %+v", state, cause, s)
		}
		return nil
	})
	return o
}

// see reloads the customer's page until it has the texts, because a busy machine can make a region miss its deadline.
func (d *careDesk) see(page string, texts ...string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		d.b.Open("/console/customers/" + d.customer + page)
		shown := d.b.Text()
		for _, text := range texts {
			if !strings.Contains(shown, text) {
				return fmt.Errorf("%q is missing in: %s", text, shown)
			}
		}
		return nil
	})
	d.b.NotSee("epoch", "lease", "/cash", "micro-unit")
}

func (d *careDesk) login(login, password, want string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		out, _ := d.try(
			fmt.Sprintf("echo 'User-Name=%s, User-Password=%s, NAS-Port=1' | radclient -r 2 -t 2 127.0.0.1:1812 auth my-radius-secret", login, password))
		if !strings.Contains(out, "Received "+want) {
			return fmt.Errorf("want %s, got %s", want, out)
		}
		return nil
	})
}

func (d *careDesk) accounting(attributes string) {
	d.run("echo 'User-Name=anna, NAS-Port=1, Framed-IP-Address=198.51.100.7, " + attributes + "' | radclient -r 10 -t 2 127.0.0.1:1813 acct my-radius-secret")
}

func (d *careDesk) cashierTakesPayment() {
	b := d.b
	d.login("anna", "first", "Access-Reject")
	d.signIn("cashier")
	b.Check("care-home")
	search(b, "petrova")
	b.See("Anna Petrova")
	d.see("", "Cannot log in: the fee for Home 100 is not paid. Paying 16.00 EUR restores service at once.", "at bng-1")
	b.NotSee("Change plan")
	b.Check("care-unpaid")
	b.Click("Take payment")
	if got := b.Value("Amount"); got != "16.00" {
		d.t.Errorf("the form suggests %s, want 16.00", got)
	}
	b.Check("care-pay")
	b.Fill("Amount", "26")
	b.Click("Continue")
	b.See("service is restored")
	b.Axe()
	b.Screenshot("care-pay-confirm")
	b.Click("Take 26.00 EUR")
	b.See("The payment of 26.00 EUR was taken.")
	d.login("anna", "first", "Access-Accept")
	b.Click("Sign out")
}

func (d *careDesk) agentExplainsAndResetsPassword() {
	b := d.b
	d.accounting("Acct-Session-Id=s1, Acct-Status-Type=Start")
	d.accounting("Acct-Session-Id=s1, Acct-Status-Type=Interim-Update, Acct-Session-Time=5, Acct-Output-Octets=2000000000")
	d.see("", "Online", "3 GB of 5 GB")
	// 6 GB in all: the region has charged 0.50, and the centre has not heard of it.
	const sixGB = "Acct-Output-Gigawords=1, Acct-Output-Octets=1705032704"
	d.accounting("Acct-Session-Id=s1, Acct-Status-Type=Interim-Update, Acct-Session-Time=10, " + sixGB)
	d.see("", "9.50 EUR", "Live from main")

	b.Click("Disconnect")
	b.See("198.51.100.7")
	b.Check("care-disconnect")
	b.Click("Disconnect")
	b.See("The disconnect was sent.")
	d.awaitDisconnect("s1")
	d.accounting("Acct-Session-Id=s1, Acct-Status-Type=Stop, Acct-Terminate-Cause=Admin-Reset, Acct-Session-Time=12, " + sixGB)

	eventually(d.t, patience, func() error { // a refusal in the second of a session's start counts as fixed by it
		d.login("anna", "forgotten", "Access-Reject")
		var o status.Overview
		if d.api.Get("/v1/customers/"+d.customer+"/overview", &o); o.Services[0].Cause != "password" {
			return fmt.Errorf("the service is %+v", o.Services[0])
		}
		return nil
	})
	d.see("/sessions", "sends a wrong password", "6 GB", "Disconnected")
	b.Check("care-sessions")
	b.Click("Reset password")
	b.Fill("Password", "second")
	b.Click("Reset password")
	b.See("It is not shown again.", "second")
	b.Axe()
	b.Screenshot("care-password")
	d.login("anna", "second", "Access-Accept")

	d.see("/statement", "Usage · 6 GB", "−0.50", "Home 100 · monthly fee", "Closing balance 9.50 EUR")
	b.Check("care-statement")
	if file := b.Download("CSV"); !strings.Contains(file, "-20.00,10.00,EUR") {
		d.t.Errorf("the export lacks the fee:\n%s", file)
	}
	b.Click("Why?")
	b.See("Why this amount?", "0.50")
	b.Check("care-why")
	d.see("")
	b.Click("Add note")
	b.Fill("Note", "Asked about a faster plan <b>soon</b>")
	b.Click("Add note")
	d.see("", "Asked about a faster plan <b>soon</b>", "Show as table")
	b.Check("care-overview")
}

func (d *careDesk) awaitDisconnect(session string) {
	const disconnectRequest = 40 // RFC 5176
	packet := make([]byte, 4096)
	_ = d.coa.SetReadDeadline(time.Now().Add(patience)) // a failure shows in the read
	for {
		n, _, err := d.coa.ReadFrom(packet)
		if err != nil {
			d.t.Fatalf("the NAS got no Disconnect-Request: %v", err)
		}
		if packet[0] == disconnectRequest && bytes.Contains(packet[:n], []byte(session)) {
			return
		}
	}
}

// agentChangesPlan checks the preview against the ledger, and the warning against a login.
func (d *careDesk) agentChangesPlan() {
	b := d.b
	b.Click("Change plan")
	b.Check("care-plans")
	b.Tick("Home Giga", true)
	b.Click("Show the cost")
	b.See("The balance does not cover this.", "The change waits for the end of the paid period.")
	b.Axe()
	b.Screenshot("care-plan-short")

	d.api.Post("/v1/deposits", map[string]string{"account": d.account, "amount": "40.00", "method": "bank", "reference": "TR-1042"}, nil)
	var p care.Preview
	eventually(d.t, patience, func() error {
		p = care.Preview{}
		if d.api.Get("/v1/subscriptions/"+d.subscription+"/order-preview?offering=giga", &p); !p.Exact || p.Short {
			return fmt.Errorf("the preview is %+v", p)
		}
		return nil
	})
	b.Click("Back")
	b.Click("Show the cost")
	b.See("Charged now 32.50 EUR")
	b.NotSee("does not cover")
	b.Click("Change to Home Giga")
	d.awaitService(status.Ready, "")
	total, err := amounts.Parse(p.Total)
	if err != nil {
		d.t.Fatal(err)
	}
	eventually(d.t, patience, func() error {
		var a care.Activity
		d.api.Get("/v1/accounts/"+d.account+"/activity?period=since_payment", &a)
		if want := (49_500_000 - total).String(); a.Closing != want || len(a.Rows) != 1+len(p.Lines) {
			return fmt.Errorf("the preview %+v leaves %s, but the statement is %+v", p, want, a)
		}
		return nil
	})
}

func (d *careDesk) agentBars() {
	b := d.b
	d.see("", "Home Giga")
	b.Click("Bar")
	b.Check("care-bar")
	b.Fill("Reason", "on holiday")
	b.Click("Bar the service")
	d.see("", "the service is barred (on holiday)")
	d.login("anna", "second", "Access-Reject")
	b.Click("Unbar")
	b.Check("care-unbar")
	b.Click("Lift the bar")
	d.login("anna", "second", "Access-Accept")
	d.see("/history", "Barring", "Unbarring", "Plan change to Home Giga", "Password reset", "Payment of 26.00 EUR", "cashier1")
	b.Check("care-history")
	b.Click("Add service")
	b.Check("care-add-service")
	d.see("/service?service=" + d.subscription)
	b.Check("care-service")
}

// whileOffline freezes the region's only node.
func (d *careDesk) whileOffline(node int) {
	signal := func(s syscall.Signal) {
		if err := syscall.Kill(node, s); err != nil {
			d.t.Fatal(err)
		}
	}
	freeze(d.t, node)
	defer signal(syscall.SIGCONT)
	d.see("", "Region main does not respond.", "17.00 EUR", "As reported by main")
	out := d.run("meridian ctl order --login anna --action change_offering --offering office 2>&1 >/dev/null")
	if !strings.Contains(out, "warning: the balance does not cover Office") || !strings.Contains(out, "until 45.50 EUR is paid") {
		d.t.Errorf("ctl printed %q", out)
	}
	d.see("", "waits for region main")
	d.b.Check("care-offline")
}
