package acceptance

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/runs"
	"meridian/central/office/payments/bank"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/coa"
)

// debtorSite is a real installation with one postpaid customer, a mail server and a NAS.
type debtorSite struct {
	*host
	testkit.Subscriber
	api   *testkit.Client
	mail  *mailtest.Server
	steps []string // of the policy

	mu       sync.Mutex
	requests []string // what the NAS was asked to do
}

// TestDeepAnOverdueInvoiceIsCollected follows an invoice from its reminder, through a slower and then a suspended
// RADIUS session, to the bank statement that pays it.
func TestDeepAnOverdueInvoiceIsCollected(t *testing.T) {
	t.Parallel()
	d := newDebtorSite(t)
	d.login("Access-Accept", "20M/100M")
	d.accounting("s1", "Start")
	invoice := d.invoice()

	d.take(`{"days":0,"action":"remind"}`)
	d.mail.Wait(t, "anna@example.org", "overdue", invoice.Number, "20.00")

	d.take(`{"days":0,"action":"slow_down","speed_kbps":512}`)
	d.awaitRequest("change s1 512k/512k")

	d.take(`{"days":0,"action":"suspend"}`)
	d.awaitRequest("disconnect s1")
	d.accounting("s1", "Stop")
	d.login("Access-Reject")

	var statement bank.Import
	file := "Date,Amount,Payer,Purpose\n" + time.Now().Format(time.DateOnly) + ",20.00,Anna Petrova,Invoice " + invoice.Number + "\n"
	d.api.Post("/v1/bank/imports", bank.Upload{Name: "statement.csv", Content: base64.StdEncoding.EncodeToString([]byte(file))}, &statement)
	d.api.Post("/v1/bank/imports/"+statement.ID+"/start", nil, nil)
	d.login("Access-Accept", "20M/100M")
	d.accounting("s2", "Start")

	var a collections.AccountCollections
	if d.api.Get("/v1/accounts/"+d.Account+"/collections", &a); a.Overdue != "0.00" || len(a.Services) != 0 || len(a.Steps) != 3 {
		t.Errorf("after the payment: %+v", a)
	}
}

func newDebtorSite(t *testing.T) *debtorSite {
	d := &debtorSite{host: newHost(t)}
	d.serveNew()
	d.env = "export MERIDIAN_DIR=billing"
	d.api = testkit.NewClient(t, d.expose("8080"), readFile(t, d.dir, "billing", "keys", "admin.token"))
	d.write("plans.yaml", carePlans)
	d.run("meridian ctl catalog publish plans.yaml")

	var nas *coa.Server
	d.inside(func() (err error) {
		d.mail = mailtest.Start(t)
		nas, err = coa.NewServer(coa.ServerConfig{Addr: netip.MustParseAddrPort("127.0.0.1:3799"),
			Secret: []byte(secret)}, d.answer, slog.New(slog.DiscardHandler))
		if err != nil {
			return err
		}
		return nas.Start(t.Context())
	})
	t.Cleanup(func() { _ = nas.Close() })
	d.run("echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor mikrotik --coa 127.0.0.1:3799")
	d.api.Post("/v1/notification-channels/email",
		map[string]any{"enabled": true, "server": d.mail.Addr, "security": "none", "from": "billing@example.net"}, nil)
	d.api.Post("/v1/collections/calendar", `{"weekend":[],"holidays":[]}`, nil)

	d.Customer, d.Account = "c-anna", "a-anna"
	d.api.Post("/v1/customers", `{"id":"c-anna","kind":"individual","name":"Anna Petrova","emails":["anna@example.org"]}`, nil)
	d.api.Post("/v1/accounts", `{"id":"a-anna","customer":"c-anna","currency":"EUR"}`, nil)
	d.api.Post("/v1/accounts/a-anna/billing-profile", `{"term_days":0}`, nil)
	d.api.Post("/v1/subscriptions", `{"account":"a-anna","home":"main","login":"anna","password":"first","offering":"home"}`, nil)
	d.api.Post("/v1/accounts/a-anna/credit-limit", `{"amount":"50.00","kind":"fixed"}`, nil)
	return d
}

// invoice bills the first monthly fee, which is due at once.
func (d *debtorSite) invoice() (v runs.Billed) {
	var p runs.InvoicePreview
	eventually(d.t, patience, func() error {
		if d.api.Post("/v1/accounts/"+d.Account+"/invoice-preview", nil, &p); p.Total != "20.00" {
			return fmt.Errorf("the preview is %+v", p)
		}
		return nil
	})
	if d.api.Post("/v1/accounts/"+d.Account+"/invoices", map[string]any{"until": p.Until}, &v); v.Total != "20.00" || v.Number == "" {
		d.t.Fatalf("the invoice is %+v", v)
	}
	return v
}

// take adds a step to the policy and starts a run. This stands in for the days between two steps.
func (d *debtorSite) take(step string) {
	d.steps = append(d.steps, step)
	d.api.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[`+strings.Join(d.steps, ",")+`]}`, nil)
	d.api.Post("/v1/collections/runs", "{}", nil)
}

func (d *debtorSite) answer(q coa.Request) coa.Answer {
	session := q.Attributes.Text(attr.AcctSessionID)
	request := "disconnect " + session
	if q.Code == radius.CodeCoARequest {
		const rateLimit = 8 // Mikrotik-Rate-Limit
		rates, _ := q.Attributes.VSA(attr.VendorMikrotik, rateLimit)
		request = "change " + session + " " + string(rates)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.requests = append(d.requests, request)
	return coa.Answer{ACK: true}
}

func (d *debtorSite) awaitRequest(want string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if !slices.Contains(d.requests, want) {
			return fmt.Errorf("the NAS got %q, want %q", d.requests, want)
		}
		return nil
	})
}

// login tries until the reply has the code and the texts.
func (d *debtorSite) login(code string, texts ...string) {
	d.t.Helper()
	eventually(d.t, patience, func() error {
		out, _ := d.try("echo 'User-Name=anna, User-Password=first, NAS-Port=1' | radclient -x -r 2 -t 2 127.0.0.1:1812 auth '" + secret + "'")
		if !strings.Contains(out, "Received "+code) || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
			return fmt.Errorf("want %s with %q, got %s", code, texts, out)
		}
		return nil
	})
}

func (d *debtorSite) accounting(session, status string) {
	d.run(fmt.Sprintf("echo 'User-Name=anna, NAS-Port=1, Framed-IP-Address=198.51.100.7, Acct-Session-Id=%s, "+
		"Acct-Status-Type=%s' | radclient -r 10 -t 2 127.0.0.1:1813 acct '%s'",
		session, status, secret))
}
