package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// mostFirstClicks is the promise of the checklist: links and buttons from the home page to a paid invoice.
const mostFirstClicks = 15

// founder is the first admin of an empty installation, who has only the console and a router.
type founder struct {
	*careDesk
	clicks int
	secret string // as the console shows it
}

func newFounder(t *testing.T, flags string) *founder {
	f := &founder{careDesk: &careDesk{host: newHost(t)}}
	f.serve("env MERIDIAN_CENTRAL_BACKUP_TRIAL=false meridian up --dir billing " + flags)
	base := f.expose("8080")
	f.api, f.b = testkit.NewClient(t, base, readFile(t, f.dir, "billing", "keys", "admin.token")), webtest.New(t, base)
	var link struct{ Path string }
	f.api.Post("/v1/users/admin/sign-in/link", "{}", &link)
	f.b.Open(link.Path)
	f.b.Eval(`document.querySelectorAll("input[type=password]").forEach(e => e.value = "a long enough password")`)
	f.submit()
	f.atChecklist()
	f.clicks = 0
	return f
}

func (f *founder) click(text string) {
	f.t.Helper()
	f.clicks++
	f.b.Click(text)
}

// submit presses the page's main button, whatever it is called.
func (f *founder) submit() {
	f.t.Helper()
	f.click(f.b.Eval(`document.querySelector("main .button.main").textContent.replace(/[\u2066-\u2069]/g, "").replace(/\s+/g, " ").trim()`))
}

// atChecklist wants the home page, with these steps done.
func (f *founder) atChecklist(done ...string) {
	f.t.Helper()
	if path := f.b.Eval("location.pathname"); path != "/console/" {
		f.t.Fatalf("%s is not the checklist:\n%s", path, f.b.Text())
	}
	f.b.See("First steps")
	for _, step := range done {
		f.b.See(step + " Done")
	}
}

// setUp takes the first three steps. check looks at a page.
func (f *founder) setUp(price string, check func(name string)) {
	b := f.b
	f.click("Enter company and tax")
	check("first-company")
	b.Fill("Company name", "Harbour Net")
	b.Fill("Tax rate", "20")
	f.submit()
	f.atChecklist("Company and tax")

	f.click("Choose a plan")
	check("first-plan")
	b.Fill("Fee", price)
	f.submit()
	f.submit()
	f.atChecklist("A plan")

	f.click("Add a router")
	b.Fill("Name", "bng-1")
	b.Fill("Address", "127.0.0.1")
	b.Fill("Vendor", "mikrotik")
	f.submit()
	f.atChecklist()
	b.See("Waiting for the first packet.", "RADIUS listens on loopback only", "address=127.0.0.1", "authentication-port=1812", "accept=yes port=3799")
	f.secret = b.Eval(`document.querySelector("pre").textContent.match(/secret=(\S+)/)[1]`)
	b.Screenshot("first-router-secret")
	check("first-router")
	f.radius("nobody", "Access-Reject")
	b.See("A router Done", "The NAS is connected.")
}

func (f *founder) radius(login, want string) {
	f.t.Helper()
	eventually(f.t, patience, func() error {
		out, _ := f.try(fmt.Sprintf("echo 'User-Name=%s, User-Password=her-password' | radclient -r 1 -t 2 127.0.0.1:1812 auth %s", login, f.secret))
		if !strings.Contains(out, "Received "+want) {
			return fmt.Errorf("want %s, got %s", want, out)
		}
		return nil
	})
}

// issue issues the invoice whose preview is open, and wants the end of the checklist.
func (f *founder) issue(currency string) {
	f.t.Helper()
	f.b.See("Issue the invoice")
	f.submit()
	f.b.See("is issued.", "Paid")
	f.b.Screenshot("first-invoice")
	if f.t.Logf("%d clicks", f.clicks); f.clicks > mostFirstClicks {
		f.t.Errorf("the first paid invoice took %d clicks, want at most %d", f.clicks, mostFirstClicks)
	}
	var list struct {
		Items []struct{ ID, State, Currency, Tax string }
	}
	f.api.Get("/v1/invoices", &list)
	if len(list.Items) != 1 || list.Items[0].State != "paid" || list.Items[0].Currency != currency || strings.Trim(list.Items[0].Tax, "0.") == "" {
		f.t.Fatalf("want one paid invoice in %s with tax, got %+v", currency, list.Items)
	}
	if form := f.api.Do("GET", "/v1/invoices/"+list.Items[0].ID+"/html", "", nil).Body; !strings.Contains(form, "Harbour Net") {
		f.t.Errorf("the invoice does not name the seller:\n%s", form)
	}
	var billing struct{ Scheduled bool }
	if f.api.Get("/v1/billing/settings", &billing); !billing.Scheduled {
		f.t.Error("the next invoices would not follow")
	}
	f.radius("anna", "Access-Accept")
	f.b.Open("/console/")
	f.b.Click("Choose the periods")
	f.b.See("Nothing is deleted until")
	f.b.Check("retention")
	f.b.Click("Save")
	if strings.Contains(f.b.Text(), "Secure the backups") { // a sandbox needs none
		f.secureBackups()
	}
	f.b.See("Meridian is set up.")
	f.b.Open("/console/")
	f.b.NotSee("Meridian is set up.", "A router")
}

func (f *founder) secureBackups() {
	b := f.b
	b.Click("Secure the backups")
	b.Check("backups-new")
	b.Click("I keep backups on another machine")
	b.Click("Confirm the passphrase")
	b.Fill("Passphrase", readFile(f.t, f.dir, "billing", "keys", "backup.passphrase"))
	f.submit()
	b.See("The passphrase is right.")
	b.Open("/console/")
}

// TestBrowserFirstHour takes a production installation to a paid invoice, with a customer entered in the form.
func TestBrowserFirstHour(t *testing.T) {
	t.Parallel()
	f := newFounder(t, "--currency RUB --zone Europe/Moscow")
	b := f.b
	f.setUp("900000", b.Check) // so that even the last second of a month has a price

	f.click("Add a customer")
	b.Fill("Name", "Anna Weber")
	f.submit()
	b.Fill("Login", "anna")
	b.Fill("Password", "her-password")
	for !strings.HasSuffix(b.Eval("location.pathname"), "/invoice-now") && f.clicks < 2*mostFirstClicks { // the service, then the payment
		f.submit()
	}
	b.Axe()
	f.issue("RUB")
}

// TestBrowserFirstHourWithAFile does the same in a sandbox with an import, and then makes a backup.
func TestBrowserFirstHourWithAFile(t *testing.T) {
	t.Parallel()
	f := newFounder(t, "--zone Europe/Berlin --sandbox --start 2027-02-15")
	b := f.b
	f.setUp("28", func(string) {})

	f.click("Import a file")
	b.Check("import")
	f.clicks++ // to choose the file
	b.Eval(`(() => { const files = new DataTransfer()
		files.items.add(new File(["name;login;password;offering;balance;paid until\n",
			"Anna Weber;anna;her-password;unlimited;30,00;2027-02-14\nBo;bo;pw;gold;1;\n"], "old.csv"))
		document.querySelector("input[type=file]").files = files.files })()`)
	f.submit()
	b.See("Can be imported 1", "Refused 1", "gold", "30.00 EUR")
	b.Axe()
	b.Screenshot("import-checked")
	f.click("Import 1 subscriber")
	f.atChecklist("Customers")
	f.radius("anna", "Access-Accept")
	f.click("Preview the invoice")
	b.See("14.00 EUR") // half of February
	f.issue("EUR")

	b.Open("/console/backups")
	b.See("There is no backup.")
	b.Click("Turn on the schedule")
	b.See("The last backup succeeded", "meridian-scheduled-")
	b.Check("backups")
	b.Open("/console/lead-time")
	b.Fill("Lead time", "0")
	b.Click("Save")
	b.See("The setting is saved.") // the only admin needs no second person
	b.Axe()
}
