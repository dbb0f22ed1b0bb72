package suite_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/central/office"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/screening"
	"meridian/central/office/sales/termination"
	"meridian/central/office/testkit"
	"meridian/internal/format/pdf/pdftest"
	"meridian/internal/pure/money"
	"meridian/internal/send/webhook"
)

const post = http.MethodPost

type stepsWorld struct {
	*testkit.World
	o *office.Office
}

func startSteps(t *testing.T) *stepsWorld {
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	})
	return &stepsWorld{c, c.Server.Office()}
}

func (w *stepsWorld) credit(account string) (c postpaid.AccountCredit) {
	w.Get("/v1/accounts/"+account+"/credit", &c)
	return c
}

//meridian:deep
func TestSteps(t *testing.T) {
	t.Parallel()
	w := startSteps(t)
	southerner := w.User("southerner", access.Agent, "south")
	w.screensApplicants(southerner)
	w.asksTheOutsideService()
	w.freezesContracts(southerner)
	w.holdsDeposits(southerner)
	w.keepsUnpaidDeposits()
	w.endsAutomaticPayment(southerner)
}

// check runs a credit check to its end.
func (w *stepsWorld) check(order, customer string) (k screening.CreditCheck) {
	w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		k, err = w.o.Screening.CheckCredit(ctx, tx, order, customer)
		return err
	})
	w.Await("the check ends", func() bool {
		w.Get("/v1/credit-checks/"+k.ID, &k)
		return k.State != screening.Pending
	})
	return k
}

func (w *stepsWorld) screensApplicants(southerner testkit.User) {
	old := w.Subscriber("Ivan Orlov", "ivan", "north", "")
	w.Post("/v1/customers/change", `{"customer":"`+old.Customer+`","phones":["+7 916 123-45-67"],"document":{"number":"45 01 123456"}}`, nil)
	for _, kind := range []string{"manual_charge", "write_off"} {
		w.Post("/v1/accounts/"+old.Account+"/adjustments", `{"kind":"`+kind+`","amount":"12.00","reason":"old"}`, nil)
	}
	var again records.Created
	southerner.Post("/v1/customers",
		`{"kind":"individual","name":"orlov ivan","phones":["89161234567"],"document":{"number":"4501123456"},"open_account":true}`, &again)
	var all, limited screening.Findings
	w.Post("/v1/screenings", screening.Applicant{Customer: again.ID}, &all)
	w.Want("1 [document phone name] 12.00", len(all.Duplicates), all.Duplicates[0].MatchedBy, all.Duplicates[0].Debts[0].Amount)
	southerner.Post("/v1/screenings", screening.Applicant{Customer: again.ID}, &limited)
	w.Want("0 1", len(limited.Duplicates), limited.Elsewhere)

	var b screening.Block
	w.Post("/v1/blocklist", `{"kind":"phone","value":"+7 (916) 1234567","reason":"fraud"}`, &b)
	w.Equal("blocked", w.check("o1", again.ID).State, "declined")
	w.Post("/v1/blocklist/"+b.ID+"/remove", nil, nil)
	w.Equal("unblocked", w.check("o1", again.ID).Rule, "written_off")
	apply := func(ctx context.Context, tx store.Tx) error {
		return w.o.Screening.ApplyClass(ctx, tx, "o1", again.Account)
	}
	w.Tx(apply)
	w.Equal("the account's class", w.credit(again.Account).Class.ID, "restricted")
	w.Post("/v1/accounts/"+again.Account+"/prepaid", `{"class":"trusted"}`, nil)
	w.Tx(apply)
	w.Equal("a class set by staff", w.credit(again.Account).Class.ID, "trusted")
}

func (w *stepsWorld) asksTheOutsideService() {
	secret, replies := webhook.NewSecret(), atomic.Value{}
	bureau := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if secret.Verify(r.Header, body, time.Now()) != nil || !bytes.Contains(body, []byte("Nora Hale")) || replies.Load() == "" {
			out.WriteHeader(http.StatusBadGateway)
		}
		fmt.Fprint(out, replies.Load())
	}))
	defer bureau.Close()
	nora := w.Subscriber("Nora Hale", "nora", "north", "").Customer
	policy := screening.Policy{Rules: []screening.Rule{}, Otherwise: "standard", URL: bureau.URL, Secret: secret.Text()}
	var saved screening.Policy
	w.Post("/v1/credit-policy", policy, &saved)
	w.Equal("the returned key", saved.Secret, "")
	for reply, want := range map[string]string{
		`{"class":"trusted"}`: "decided outside trusted", `{"decline":true}`: "declined outside",
		`{"class":"gold"}`: "decided rules standard", "": "decided rules standard",
	} {
		replies.Store(reply)
		k := w.check("", nora)
		w.Equal(reply, strings.TrimSpace(fmt.Sprintln(k.State, k.Source, k.Class)), want)
	}
	replies.Store("")
	saved.Wait = true
	w.Post("/v1/credit-policy", saved, nil)
	k := w.check("o2", nora)
	w.Equal("down", k.State, "manual")
	w.Post("/v1/credit-checks/"+k.ID+"/decide", `{"decline":true}`, nil)
	w.Equal("checked again", w.check("o2", nora).State, "declined")
}

func (w *stepsWorld) issue(customer, language string) (k contracts.Contract) {
	w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		k, err = w.o.Contracts.Issue(ctx, tx, contracts.Request{
			Order: language, Customer: customer, Region: "north", Offering: "home", Language: language, TermMonths: 12,
		})
		return err
	})
	return k
}

func (w *stepsWorld) freezesContracts(southerner testkit.User) {
	w.Post("/v1/customers", `{"id":"lea","kind":"individual","name":"Lea {plan}","phones":["+966501234567"],`+
		`"document":{"number":"P7654321"},"addresses":[{"street":"15 شارع الواحة"}]}`, nil)
	prints := func(name string, k contracts.Contract, parts ...string) {
		w.T.Helper()
		text := strings.Join(pdftest.Open(w.T, name, []byte(w.Do(http.MethodGet, "/v1/contracts/"+k.ID+"/pdf", "", nil).Body)).Pages(), " ")
		w.Contains(text, parts...)
	}
	first := w.issue("lea", "en")
	prints("en", first, first.Number, "Lea {plan}", "20.00", "12 months")
	prints("ru", w.issue("lea", "ru"), "12 месяцев")
	prints("ar", w.issue("lea", "ar"), "P7654321")
	w.Equal("a repeat", w.issue("lea", "en").Number, first.Number)
	w.Refused(400, post, "/v1/contract-templates/en", `{"text":"{costumer}"}`)
	w.Post("/v1/contract-templates/en", `{"text":"New terms for {plan}"}`, nil)
	prints("new", w.issue("lea", "en"), "New terms for Home 100")
	prints("void", first, "Void since", "12 months")
	southerner.Refused(404, http.MethodGet, "/v1/contracts/"+first.ID+"/pdf", nil)
	w.Equal("exported", strings.Contains(w.Do(http.MethodGet, "/v1/customers/lea/export", "", nil).Body, "New terms"), "true")
	w.Post("/v1/customers/lea/erase", nil, nil)
	w.Refused(409, http.MethodGet, "/v1/contracts/"+first.ID+"/pdf", nil)
}

func (w *stepsWorld) holdsDeposits(southerner testkit.User) {
	s, other := w.Subscriber("Rae Lund", "rae", "north", "100.00"), w.Subscriber("Sam Low", "sam", "south", "")
	books := func(what, want string) {
		held := money.Amount(w.Number(`SELECT coalesce(sum(amount), 0)::INT8 FROM ledger_balances WHERE account = $1`, buckets.SecurityDeposits))
		w.Equal(what, fmt.Sprint(w.credit(s.Account).Available, " ", -held), want)
	}
	w.Refused(400, "POST", "/v1/equipment", `{"serials":["ab-100, ab-101"],"model":"ONT","deposit":"30.00"}`)
	w.Post("/v1/equipment", `{"serials":["ab-100"],"model":"ONT","deposit":"30.00"}`, nil)
	var rentals []equipment.Rental
	for range 2 {
		w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
			rentals, err = w.o.Equipment.Reserve(ctx, tx, equipment.Reservation{
				Order: "o3", Customer: s.Customer, Region: "north", Items: []equipment.Wanted{{Serial: "AB 100"}},
			})
			return err
		})
	}
	books("reserved", "100.00 0.00")
	southerner.Refused(409, post, "/v1/equipment-rentals", `{"subscription":"`+other.Subscription+`","serial":"AB100"}`)
	southerner.Refused(403, post, "/v1/equipment-rentals", `{"subscription":"`+other.Subscription+`","serial":"AB200","model":"ONT","deposit":"900"}`)
	for range 2 {
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			return w.o.Equipment.Activate(ctx, tx, "o3", s.Subscription)
		})
	}
	books("activated", "70.00 30.00")
	back := "/v1/equipment-rentals/" + rentals[0].ID + "/return"
	southerner.Refused(404, post, back, `{"condition":"returned"}`)
	w.Refused(400, post, back, `{"condition":"damaged","charge":"30.01"}`)
	w.Post(back, `{"condition":"lost"}`, nil)
	w.Refused(409, post, back, `{"condition":"returned"}`)
	books("lost", "70.00 0.00")
}

func (w *stepsWorld) keepsUnpaidDeposits() {
	s := w.Subscriber("Uma Roy", "uma", "north", "")
	var r equipment.Rental
	w.Post("/v1/equipment-rentals", `{"subscription":"`+s.Subscription+`","serial":"AB300","model":"ONT","deposit":"30.00"}`, &r)
	adjust := "/v1/accounts/" + s.Account + "/adjustments"
	writeOff := func(amount string) string { return `{"kind":"write_off","amount":"` + amount + `","reason":"gone"}` }
	w.Post(adjust, `{"kind":"manual_charge","amount":"12.00","reason":"visit"}`, nil)
	w.Refused(409, post, adjust, writeOff("12.01"))
	w.Post(adjust, writeOff("12.00"), nil)
	w.Refused(409, post, adjust, writeOff("30.00"))
	w.Post("/v1/equipment-rentals/"+r.ID+"/return", `{"condition":"lost"}`, nil)
	w.Post(adjust, writeOff("30.00"), nil)
	w.Equal("after the write-off", w.credit(s.Account).Available, "0.00")
}

func (w *stepsWorld) endsAutomaticPayment(southerner testkit.User) {
	s := w.Subscriber("Tia Moss", "tia", "north", "10.00")
	in := termination.Request{Subscriptions: []string{s.Subscription}, Reason: "other"}
	w.Refused(400, post, "/v1/terminations", in)
	in.Note = "emigrates"
	southerner.Refused(403, post, "/v1/terminations", in)
	var d termination.Details
	w.Post("/v1/terminations", in, &d)
	w.Refused(409, post, "/v1/terminations", in)
	southerner.Refused(404, http.MethodGet, "/v1/terminations/"+d.ID, nil)
	change := func(sql string) (n int64) {
		w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
			n, err = db.Exec(ctx, tx, "change", sql, s.Account)
			return err
		})
		return n
	}
	change(`INSERT INTO card_tokens (account, gateway, sealed, saved_at) VALUES ($1, 'test', '', now())`)
	change(`INSERT INTO card_links (id, gateway, account, invoice, invoice_number, amount, currency, save_card, automatic, state, created_at, opened_at)
		VALUES ('unpaid', 'test', $1, '', '', 1000000, 'EUR', true, false, 'open', now(), now())`)
	change(`UPDATE subscriptions SET terminated = true, closed_at = 1 WHERE account = $1`) // this region has no nodes
	w.Await("the refund is due", func() bool {
		w.Get("/v1/terminations/"+d.ID, &d)
		return d.State == termination.Refund
	})
	w.Post("/v1/terminations/"+d.ID+"/close", nil, &d)
	w.Equal("links that would save a card", change(`DELETE FROM card_links WHERE account = $1 AND save_card`), "0")
	w.Want("closed 10.00 emigrates 0", d.State, d.Refund, d.Note, change(`DELETE FROM card_tokens WHERE account = $1`))
}

//meridian:deep
func TestBrowserSteps(t *testing.T) {
	w := startSteps(t)
	s := w.Subscriber("Rae Lund", "rae", "north", "100.00")
	w.issue(s.Customer, "en")
	w.Post("/v1/equipment", `{"serials":["ONT1"],"model":"ONT","deposit":"30.00"}`, nil)
	admin, customer := w.User("boss", access.Admin), "customers/"+s.Customer
	for _, page := range []string{"screening", "screening/blocklist", "screening/blocklist/new",
		"credit-checks/" + w.check("", s.Customer).ID, "credit-checks", "contracts",
		"contract-templates/ar", "contract-templates/ar/pdf", "equipment", "equipment/new", "equipment/items/ONT1",
		"equipment/items/ONT1/edit", "terminations", customer + "/contracts"} {
		w.Equal(page, w.Page(admin, "/console/"+page).Status, "200")
	}
	b := w.Browser(access.Admin)
	b.Open("/console/screening/rules")
	b.Click("Save")
	b.See("Saved.")
	b.Axe()
	b.Open("/console/" + customer + "/rent-equipment")
	b.Fill("Serial number", "ont1")
	b.Click("Continue")
	b.Click("Hand over equipment")
	b.See("With the customer")
	b.Open("/console/terminations/new?service=" + s.Subscription)
	b.Fill("Reason", "moving")
	b.Click("Show the cost")
	b.Axe()
	b.Screenshot("termination-preview")
	b.Click("Terminate the service")
	b.See("Waiting for the region")
	b.Axe()
	b.Open("/console/" + customer + "/equipment")
	b.Click("Take back")
	b.Click("Continue")
	b.Click("Take back")
	b.See("The rental has ended.", "Returned intact")
}

func FuzzTemplate(f *testing.F) {
	f.Add("# {customer}\n{ plan } {")
	f.Fuzz(func(t *testing.T, text string) {
		if contracts.CheckTemplate(text) == nil && strings.Count(text, "{") != strings.Count(text, "}") {
			t.Errorf("%q is accepted with a stray brace", text)
		}
	})
}
