package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/web/webtest"
)

// office is a sandbox with staff who use only the console's menu, search box and links.
type office struct {
	*sandboxSite
	desk *careDesk
	b    *webtest.Browser
}

// TestBrowserWorkingDays walks a day of each role. Every page on the way passes axe.
func TestBrowserWorkingDays(t *testing.T) {
	t.Parallel()
	s := openSandbox(newHost(t), "--sandbox --zone Europe/Berlin --start '2027-01-10 10:00'")
	s.write("plans.yaml", sandboxPlans)
	s.run("meridian ctl catalog publish plans.yaml; echo my-radius-secret | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor generic")
	for login, name := range map[string]string{"anna": "Anna Petrova", "omar": "Omar Haddad"} {
		s.api.Post("/v1/customers", map[string]any{"id": login, "kind": "individual", "name": name}, nil)
		s.api.Post("/v1/accounts", map[string]any{"id": login, "customer": login, "currency": "EUR"}, nil)
		if login == "omar" {
			s.api.Post("/v1/accounts/omar/credit-limit", `{"amount":"200.00","kind":"fixed"}`, nil)
		}
		s.api.Post("/v1/subscriptions", map[string]any{
			"id": login, "account": login, "home": "main", "login": login, "password": "first", "offering": "home",
		}, nil)
	}
	b := webtest.New(t, s.expose("8080"))
	o := &office{s, &careDesk{host: s.host, api: s.api, b: b}, b}

	o.day("cashier", o.cashierDay)
	o.day("noc", o.nocDay)
	o.day("agent", o.agentDay)
	s.advance("--to 2027-02-10")
	o.day("finance", o.accountantDay)
}

// search submits a text in the search box.
func search(b *webtest.Browser, text string) {
	b.Fill("Search", text)
	b.Eval("window.left = true")
	b.Press("\r")
	b.Wait(`!window.left && document.readyState === "complete"`)
}

func (o *office) day(role string, work func()) {
	o.desk.signIn(role)
	o.b.Check("home-" + role)
	work()
	o.b.Click("Sign out")
}

// click follows links and buttons, and checks each page.
func (o *office) click(labels ...string) {
	o.t.Helper()
	for _, label := range labels {
		o.b.Click(label)
		o.b.Axe()
	}
}

// await reloads the page until it shows the texts.
func (o *office) await(texts ...string) {
	o.t.Helper()
	eventually(o.t, patience, func() error {
		o.b.Open(o.b.Path())
		for _, text := range texts {
			if shown := o.b.Text(); !strings.Contains(shown, text) {
				return fmt.Errorf("%q is missing in: %s", text, shown)
			}
		}
		return nil
	})
}

// cashierDay opens a shift, takes the money that starts a service, and counts the drawer.
func (o *office) cashierDay() {
	b := o.b
	o.await("Unpaid services 1")
	o.click("Cash desk", "Open the shift")
	b.Fill("Who is paying?", "petrova")
	o.click("Find")
	o.await("To restore service 22.00 EUR")
	o.click("Take cash")
	b.See("Receipt 1-0001", "22.00 EUR")
	o.desk.login("anna", "first", "Access-Accept")

	o.click("Close the shift")
	b.Fill("Counted cash", "22")
	o.click("Continue", "Close the shift")
	b.See("The shift is closed.")
	b.NotSee("Count differs")
}

// nocDay finds out why a login fails, and announces an outage.
func (o *office) nocDay() {
	b := o.b
	o.desk.login("omar", "mistyped", "Access-Reject")
	o.click("Network", "main", "Login log")
	o.await("omar Rejected Wrong password")
	o.click("Test a login")
	b.Fill("Login", "omar")
	o.click("Run the test")
	o.await("Every check has passed")

	o.click("Alarms", "Home", "Announce an outage")
	b.Fill("Title", "Cable")
	b.Tick("main", true)
	b.Fill("Message to customers", "A cable is cut.")
	o.click("Announce an outage", "Home")
	b.See("Ongoing outages 1")
}

// agentDay takes calls about the outage, a holiday and a change of plan.
func (o *office) agentDay() {
	b := o.b
	search(b, "Омар Хаддад")
	o.await("Known outage: A cable is cut.", "Next fee 31.00 EUR")
	b.Check("customer-in-outage")
	o.click("New ticket")
	b.Fill("Subject", "No internet")
	b.Fill("The customer's request", "Since the morning.")
	o.click("Open ticket", "Link this ticket", "Home")
	b.See("Unassigned tickets 1")
	o.click("Unassigned tickets", "No internet", "Assign to me", "Home")
	b.See("My tickets 1")

	search(b, "pause")
	b.See("Choose the customer")
	o.click("Anna Petrova")
	b.Fill("First day without service", "2027-03-01")
	b.Fill("Service resumes on", "2027-03-15")
	o.click("Show the cost", "Pause the service")
	b.See("Scheduled")

	// A change on a later date shows in the next fee until it is cancelled.
	search(b, "hadad") // a typing error
	o.click("Change plan")
	b.Tick("By the day", true)
	b.Tick("At the end of the paid period", true)
	o.click("Show the cost", "Schedule for")
	o.await("Next fee 1.00 EUR 1 Feb · By the day")
	o.click("Cancel the order", "Cancel the order")
	o.await("Next fee 31.00 EUR")
	o.click("Terminate")
	b.Fill("Reason", "moving")
	b.Fill("Last day of service", "2027-01-20")
	o.click("Show the cost", "Schedule for")
	o.await("Scheduled for 20 Jan")
	b.NotSee("Next fee")
	o.click("Cancel the order", "Cancel the order")
}

// accountantDay bills January, identifies a transfer, and closes the month.
func (o *office) accountantDay() {
	b := o.b
	b.See("Overdue tickets 1")
	o.click("New billing run", "Preview")
	o.await("Preview only", "Omar Haddad", "53.00 EUR", "Total 75.00 EUR")
	o.click("Issue these invoices", "Issue invoices")
	o.await("Done", "Total 75.00 EUR")

	search(b, "upload statement")
	b.Eval(`(() => { const files = new DataTransfer();
		files.items.add(new File(["Date,Amount,Payer,Purpose\n2027-02-09,22.00,HADDAD OMAR,Internet\n"], "february.csv"));
		document.querySelector("input[type=file]").files = files.files; return "" })()`)
	o.click("Show preview", "Import now", "Home")
	o.await("Unidentified payments 1")
	o.click("Unidentified payments", "Identify", "Credit this account", "Credit 22.00 EUR", "Home")
	b.NotSee("Unidentified payments")

	search(b, "haddad")
	o.await("Owed 31.00 EUR")
	search(b, "close a month")
	o.click("Close the month", "Close the month")
	b.See("January 2027 Closed")
}
