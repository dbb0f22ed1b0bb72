package acceptance

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/web/webtest"
)

// No fee is prorated, so the amounts do not depend on the time of day.
const journeyPlans = `
id: home
name: Home 100
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 20.00, every: 30 days, proration: none, cancel: none}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: metered
name: Metered
currency: EUR
service: internet
eligibility: {channels: [office, self-care]}
one_time: [{name: setup fee, price: 7.50}]
usage: [{name: traffic, unit: bytes, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 100MB, ttl: 180s}
overrun: owed
`

// journey is a real installation. Staff use the desk's browser, and the customer a phone on self-care's own listener.
type journey struct {
	*careDesk
	phone  *webtest.Browser
	portal string
	mail   *mailtest.Server
}

// TestBrowserCustomerJourney follows one customer from the public form to the refund after termination.
func TestBrowserCustomerJourney(t *testing.T) {
	t.Parallel()
	j := newJourney(t)
	j.apply()
	j.connect()
	j.signInToSelfCare()

	j.login("anna", "her-radius-password", "Access-Reject")
	j.payByCard()
	j.awaitBalance("50.00") // 100.00, less the deposit of 30.00 and the fee
	j.login("anna", "her-radius-password", "Access-Accept")

	j.changePlan()
	j.awaitBalance("42.50")
	j.disputeSetupFee()
	j.awaitBalance("50.00")

	j.accounting("Acct-Status-Type=Start, Acct-Session-Id=s1")
	j.accounting("Acct-Status-Type=Stop, Acct-Session-Id=s1, Acct-Session-Time=1, Acct-Output-Octets=2000000000")
	j.terminate()
	j.awaitBalance("0.00")
	j.login("anna", "her-radius-password", "Access-Reject")
	eventually(t, patience, func() error {
		if out, err := j.try("meridian verify --dir billing"); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

func newJourney(t *testing.T) *journey {
	j := &journey{careDesk: &careDesk{host: newHost(t)}}
	j.portal = j.expose("8081")
	j.serveNew().stop(t, patience)
	j.run(`sed -i -e 's|^public_url:.*|public_url: ` + j.portal + `|' -e 's|^test_gateway:.*|test_gateway: true|' ` +
		`-e 's|^\(  *http:\).*|\1 127.0.0.1:8081|' billing/centre.yaml`)
	j.serve("meridian up --dir billing")
	j.env = "export MERIDIAN_DIR=billing"
	j.write("plans.yaml", journeyPlans)
	j.run("meridian ctl catalog publish plans.yaml; echo my-radius-secret | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor generic")
	j.inside(func() error {
		j.mail = mailtest.Start(t)
		return nil
	})

	base, token := j.expose("8080"), readFile(t, j.dir, "billing", "keys", "admin.token")
	j.api, j.b, j.phone = testkit.NewClient(t, base, token), webtest.New(t, base), webtest.New(t, j.portal)
	j.phone.Resize(375, 740)
	j.api.Post("/v1/notification-channels/email", map[string]any{"enabled": true, "server": j.mail.Addr, "security": "none", "from": "care@example.net"}, nil)
	j.api.Post("/v1/card-gateways", `{"id":"test","kind":"test","name":"Test gateway"}`, nil)
	j.api.Post("/v1/lead-settings", `{"form_enabled":true,"keep_days":180}`, nil)
	j.api.Post("/v1/equipment", `{"serials":["ONT1"],"model":"ONT","deposit":"30.00"}`, nil)
	for _, role := range []string{"agent", "finance"} {
		j.api.Post("/v1/users", map[string]string{"login": role, "role": role}, nil)
		j.api.Post("/v1/users/"+role+"/sign-in/password", `{"password":"a long enough password"}`, nil)
	}
	if got, _ := ask(t, http.MethodGet, j.portal+"/v1/customers", token, "", nil); got != http.StatusNotFound {
		t.Errorf("self-care's listener answers a staff route with %d", got)
	}
	return j
}

// as signs a member of staff in, and opens a page.
func (j *journey) as(login, page string) {
	if strings.HasPrefix(j.b.Path(), "/console/") {
		j.b.Click("Sign out")
	}
	j.b.Open("/console/sign-in")
	j.b.Fill("Login", login)
	j.b.Fill("Password", "a long enough password")
	j.b.Click("Sign in")
	j.b.Open(page)
}

// reload opens a page until it shows the text.
func (j *journey) reload(b *webtest.Browser, page, text string) {
	j.t.Helper()
	eventually(j.t, patience, func() error {
		if b.Open(page); !strings.Contains(b.Text(), text) {
			return fmt.Errorf("%s does not show %q:\n%s", page, text, b.Text())
		}
		return nil
	})
}

func (j *journey) awaitBalance(want string) {
	j.t.Helper()
	eventually(j.t, patience, func() error {
		var o status.Overview
		j.api.Get("/v1/customers/"+j.customer+"/overview", &o)
		if j.account = o.Accounts[0].ID; o.Accounts[0].Balance != want {
			return fmt.Errorf("the balance is %s, want %s", o.Accounts[0].Balance, want)
		}
		return nil
	})
}

func (j *journey) apply() {
	p := j.phone
	p.Open("/public/apply")
	p.Screenshot("journey-apply")
	p.Fill("Your name", "Anna Petrova")
	p.Fill("Phone", "+44 7700 900123")
	p.Fill("E-mail", "anna@example.org")
	p.Tick("I agree", true)
	p.Click("Send the request")
	p.See("Thank you")
}

func (j *journey) connect() {
	b := j.b
	j.as("agent", "/console/leads")
	b.Click("Anna Petrova")
	b.Fill("Note", "Prefers mornings")
	b.Click("Save")
	b.Click("Start an order")
	b.Fill("Street, house and flat", "14 Heron Lane")
	b.Fill("City", "Kiel")
	b.Click("Start the order")
	page := b.Path()
	var order struct{ Customer string }
	j.api.Get(strings.Replace(page, "/console/", "/v1/", 1), &order)
	j.customer = order.Customer

	b.Fill("Document number", "C01X00T47")
	b.Tick("I have checked", true)
	b.Click("Continue")
	b.See("Step 3 of 9: Credit check")
	b.Click("Continue")
	b.Screenshot("journey-offer")
	b.Tick("Home 100", true)
	b.Click("Continue")
	b.Click("Prepare the contract")
	b.Tick("The customer has signed", true)
	b.Click("Continue")
	b.Fill("Appointment", time.Now().Format("2006-01-02T15:04"))
	b.Fill("Installer", "agent")
	b.Fill("Equipment", "ONT1")
	b.Click("The installation is done")
	b.Fill("Login", "anna")
	b.Fill("Password", "her-radius-password")
	b.Click("Continue")
	j.awaitBalance("0.00") // nothing is charged before activation
	b.Click("Activate the service")
	j.reload(b, page, "The service is activated.")
	b.Click("Finish the order")
	j.see("/history", "Prefers mornings")
	j.mail.Wait(j.t, "anna@example.org", "Welcome", "Home 100", j.portal+"/my")
}

func (j *journey) signInToSelfCare() {
	p := j.phone
	p.Open("/my/")
	p.Click("First visit")
	p.Fill("Phone, e-mail or account number", "anna@example.org")
	p.Click("Send the code")
	p.Fill("Code", regexp.MustCompile(`\d{6,8}`).FindString(j.mail.Wait(j.t, "is your sign-in code").Text))
	p.Click("Sign in")
}

func (j *journey) payByCard() {
	p := j.phone
	j.reload(p, "/my/", "Pay 50.00 EUR")
	p.Check("journey-unpaid")
	p.Click("Pay 50.00 EUR")
	p.Fill("Amount", "100")
	p.Click("Pay by card")
	p.See("Test gateway")
	p.Click("Pay")
	p.See("Payment received")
}

func (j *journey) changePlan() {
	p := j.phone
	j.reload(p, "/my/services", "Change plan")
	p.Click("Change plan")
	p.Click("Choose Metered")
	p.Click("Now") // a cheaper plan would wait for the end of the paid period
	p.See("7.50 EUR")
	p.Screenshot("journey-plan")
	p.Click("Change to Metered")
	j.reload(p, p.Path(), "Your plan was changed.")
}

func (j *journey) disputeSetupFee() {
	invoice := j.bill("27.50")
	p, b := j.phone, j.b
	p.Open("/my/invoices")
	p.Click(invoice.Number)
	p.Screenshot("journey-invoice")
	p.Open(p.Eval(`[...document.querySelectorAll('a[href$="/dispute"]')].find(a => /setup fee/i.test(a.closest('li').innerText)).pathname`))
	p.Fill("What is wrong?", "I was told that the change is free.")
	p.Click("Dispute this charge")

	j.as("finance", "/console/tickets?show=dispute")
	b.Click(invoice.Number)
	b.See("I was told that the change is free.", "7.50 EUR")
	b.Screenshot("journey-ticket")
	b.Click("Issue credit note")
	b.Click("Issue credit note")
	j.reload(p, p.Path(), "Dispute accepted")
	p.Check("journey-dispute")
}

func (j *journey) terminate() {
	b := j.b
	j.as("agent", "/console/customers/"+j.customer)
	b.NotSee(j.customer) // the history names no id for her own actions
	b.Screenshot("journey-customer")
	b.Click("Terminate")
	b.Fill("Reason", "moving")
	b.Click("Show the cost")
	b.Click("Terminate the service")
	page := b.Path()
	j.reload(b, page, "Equipment to take back")
	b.See("Final invoice", "Deposits held")
	b.NotSee("To refund")
	b.Click("Take back")
	b.Click("Continue")
	b.Click("Take back")

	j.as("finance", page)
	j.reload(b, page, "Refund due")
	b.Screenshot("journey-refund")
	b.Click("Pay out")
	b.Fill("Reason", "Refund by bank transfer")
	b.Click("Continue")
	b.Click("78.00 EUR") // 50.00 and the deposit, less 2 GB
	j.mail.Wait(j.t, "anna@example.org", "Your service has ended")
	j.reload(j.phone, "/my/invoices", "2.00 EUR")
}
