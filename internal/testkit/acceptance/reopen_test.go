//go:build upgrade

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
	"meridian/internal/web/webtest"
)

// demoPatience is how long a whole demo may take on a busy machine.
const demoPatience = 20 * time.Minute

func earlierBuild(t *testing.T) string {
	t.Helper()
	if *earlier == "" {
		t.Fatal("-from names no earlier build: run make test-upgrade")
	}
	return *earlier
}

// TestReopenDemo opens the directory of an earlier build's demo. The API returns what it did, the scenario passes
// again, and the demo ends at a working console.
func TestReopenDemo(t *testing.T) {
	const subscribers = 60
	old, net, dir := earlierBuild(t), network(113), t.TempDir()
	base := "http://" + net + ".0.1:8080"
	demo := func(build string, flags ...string) *process {
		args := []string{"demo", "--dir", dir, "--network", net, "--subscribers", fmt.Sprint(subscribers)}
		return startBuild(t, build, append(args, flags...)...)
	}
	serve := func(build string, flags ...string) *process {
		p := demo(build, flags...)
		p.prints(t, "The system goes on running", demoPatience)
		return p
	}
	story, idle := []string{"--phase-seconds", "2", "--sessions", "24"}, []string{"--no-story", "--no-showcase"}

	// The scenario of a release can fail on timing. Its directory must open all the same.
	first := demo(old, append(story, "--once")...)
	t.Logf("the earlier demo ended with status %d", first.wait(t, demoPatience))
	if !strings.Contains(first.output(), "drained: ") {
		t.Fatal("the earlier demo did not reach its last phase")
	}
	help := startBuild(t, old, "demo", "--help")
	help.wait(t, patience)
	oldIdle, covers := idle[:1], []string{"accounts/acc000001", "accounts/family-.*/statement", "subscriptions/sub.*"}
	if strings.Contains(help.output(), "--no-showcase") {
		serve(old, "--no-story").stop(t, demoPatience) // adds the sample data
		oldIdle, covers = idle, append(covers, "invoices/[^/]+", "tickets/[-0-9a-f]+", "voucher-batches/1", "branches/lakeside")
	}

	ids := map[string][]string{}
	for n := 1; n <= subscribers; n += 2 {
		ids["/v1/accounts"] = append(ids["/v1/accounts"], fmt.Sprintf("acc%06d", n))
		ids["/v1/subscriptions"] = append(ids["/v1/subscriptions"], fmt.Sprintf("sub%06d", n))
	}
	if run := regexp.MustCompile(`parent-(\w+)`).FindStringSubmatch(first.output()); run != nil {
		ids["/v1/accounts"] = append(ids["/v1/accounts"], "family-"+run[1])
	}
	api := testkit.NewClient(t, base, readFile(t, dir, "keys", "admin.token"))
	p := serve(old, oldIdle...)
	before := settledSnapshot(t, api, ids)
	before.requireCovers(t, covers...)
	p.stop(t, demoPatience)

	p = serve(binary, idle...)
	before.requireKept(t, api)
	p.stop(t, demoPatience)

	p = serve(binary, story...)
	p.prints(t, "  password ", patience)
	_, password, _ := strings.Cut(p.output(), "  password ")
	awaitShowcase(t, base, readFile(t, dir, "keys", "admin.token"))
	b := webtest.New(t, base)
	b.Open("/console/")
	b.Fill("Login", "admin")
	b.Fill("Password", strings.Fields(password)[0])
	b.Click("Sign in")
	b.Open("/console/search?q=bramley+james")
	b.See("James Bramley")
	b.Open("/console/customers/cus000001")
	b.See("user000001")
	b.Close()
	p.stop(t, demoPatience) // its status is 0 only if every check of the scenario passed
	findings(t, 0, "--dir", dir)
}

// TestReopenInstallation opens the directory of an earlier build's meridian up. The API returns what it did, and work
// that the earlier build began continues.
func TestReopenInstallation(t *testing.T) {
	d := &careDesk{host: newHost(t)}
	up := d.serve("'" + earlierBuild(t) + "' up --dir billing")
	d.api = testkit.NewClient(t, d.expose("8080"), readFile(t, d.dir, "billing", "keys", "admin.token"))
	d.write("plans.yaml", strings.Replace(leaverPlan, "actual-days", "none", 1))
	d.run(fmt.Sprintf(`'%[1]s' ctl catalog publish --dir billing plans.yaml
		echo my-radius-secret | '%[1]s' ctl nas create --dir billing --id nas1 --address 127.0.0.1 --vendor generic`, *earlier))
	begun := d.beginWork()
	before := settledSnapshot(t, d.api, map[string][]string{"/v1/vouchers": {begun.cards[0].Serial, begun.cards[1].Serial}})
	before.requireCovers(t, "invoices/"+begun.invoice, "invoices/.*/ubl", "payments", "tickets/"+begun.ticket,
		"voucher-batches/1/vouchers", "vouchers/"+begun.cards[0].Serial, "accounts/"+d.account+"/statement")
	up.stop(t, patience)
	const verify, advice = "meridian verify --dir billing", "verify it with that release"
	if *fromMinor < 4 {
		d.refuses(verify, advice)
	} else if _, err := d.try(verify); err != nil && !strings.Contains(err.Error(), advice) {
		t.Fatal(err) // it passes as long as the earlier schema has all that it reads
	}

	up = d.serve("meridian up --dir billing")
	before.requireKept(t, d.api)
	d.continueWork(begun)
	up.stop(t, patience)
	d.run("meridian verify --dir billing")
}

// begunWork is what the earlier build leaves for this one.
type begunWork struct {
	invoice, ticket string
	cards           []struct{ Serial, Code string } // the first is used
	payment         testkit.Response
}

func (d *careDesk) payOnce() testkit.Response {
	return d.api.Do(http.MethodPost, "/v1/deposits", "transfer-1",
		map[string]string{"account": d.account, "amount": "7.00", "currency": "EUR", "method": "bank"})
}

func (d *careDesk) redemption(code string) map[string]string {
	return map[string]string{"account": d.account, "code": code}
}

// beginWork creates a customer with usage, an invoice, a credit note, payments, tickets and vouchers.
func (d *careDesk) beginWork() (w begunWork) {
	var made struct{ Subscribers []testkit.Subscriber }
	d.api.Post("/v1/subscribers", `{"subscribers":[{"name":"Anna","login":"anna","password":"anna-password",
		"home":"main","offering":"fixed","deposit":"25.00"}]}`, &made)
	d.customer, d.account = made.Subscribers[0].Customer, made.Subscribers[0].Account
	d.awaitService(status.Ready, "")
	d.api.Post("/v1/customers", `{"id":"omar","kind":"individual","name":"Omar","emails":["omar@example.org"]}`, nil)
	d.session("anna", "127.0.0.1", "s1")
	w.invoice = d.bill("20.01").ID
	d.api.Post("/v1/invoices/"+w.invoice+"/credit-notes", `{"amount":"2.00","reason":"An outage"}`, nil)
	if w.payment = d.payOnce(); w.payment.Status != http.StatusCreated {
		d.t.Fatalf("payment: %+v", w.payment)
	}

	var ticket struct{ ID string }
	d.api.Post("/v1/tickets/disputes", map[string]any{"invoice": w.invoice, "line": 1, "text": "Too much."}, nil)
	d.api.Post("/v1/tickets", map[string]string{
		"customer": d.customer, "channel": "agent", "category": "connection", "subject": "Slow", "text": "Очень медленно.",
	}, &ticket)
	w.ticket = ticket.ID
	d.api.Post("/v1/tickets/"+w.ticket+"/messages", `{"internal":true,"text":"The signal is weak."}`, nil)

	var issued struct {
		Vouchers []struct{ Serial, Code string }
	}
	expires := time.Now().AddDate(1, 0, 0).Format(time.DateOnly)
	d.api.Post("/v1/voucher-batches", map[string]any{"name": "Ten", "amount": "10.00", "size": 3, "expires": expires}, nil)
	d.api.Post("/v1/voucher-batches/1/issue", "{}", &issued)
	w.cards = issued.Vouchers
	d.api.Post("/v1/vouchers/redeem", d.redemption(w.cards[0].Code), nil)
	d.awaitClosing("23.99") // 25.00 - 20.01 + 2.00 + 7.00 + 10.00
	return w
}

// continueWork uses the secrets, idempotency keys and number series that the earlier build stored.
func (d *careDesk) continueWork(w begunWork) {
	again := d.payOnce()
	if err := listed(lostOrChanged("", decodeExactly(w.payment.Body), decodeExactly(again.Body))); err != nil {
		d.t.Errorf("the repeated payment: %v", err)
	}
	if got := d.api.Do(http.MethodGet, "/v1/customers/omar/personal", "", nil); !strings.Contains(got.Body, "omar@example.org") {
		d.t.Errorf("encrypted personal data: %+v", got)
	}
	d.api.Refused(http.StatusConflict, http.MethodPost, "/v1/vouchers/redeem", d.redemption(w.cards[0].Code))
	d.api.Post("/v1/vouchers/redeem", d.redemption(w.cards[1].Code), nil)
	d.api.Post("/v1/tickets/"+w.ticket+"/messages", `{"text":"We have repaired the line."}`, nil)
	d.session("anna", "127.0.0.1", "s2")
	if next := d.bill("0.01"); !strings.HasSuffix(next.Number, "000002") {
		d.t.Errorf("the second invoice has the number %s", next.Number)
	}
	d.awaitClosing("33.98")
}

func (d *careDesk) awaitClosing(want string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		var s struct{ Closing string }
		if d.api.Get("/v1/accounts/"+d.account+"/statement", &s); s.Closing != want {
			return fmt.Errorf("the statement closes at %s, want %s", s.Closing, want)
		}
		return nil
	})
}
