package suite_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const staffText = "only for our staff"

// walletWorld has the test gateway. The test writes the ledger of the region north, which has no node.
type walletWorld struct{ *world }

func startWallet(t *testing.T) walletWorld {
	w := walletWorld{start(t, func(c *central.Config) {
		c.Outside.PublicURL, c.Outside.TestGateway = "https://my.example.com", true
	})}
	w.Post("/v1/card-gateways", object{"id": "test", "kind": "test"}, nil)
	w.Settle("north")
	return w
}

// see expects each part in a text, and nothing that staff wrote.
func (w walletWorld) see(text string, parts ...string) {
	w.T.Helper()
	w.Contains(text, parts...)
	w.Lacks(text, staffText)
}

func (w walletWorld) redirect(p testkit.Page) string {
	w.T.Helper()
	if p.Status != http.StatusSeeOther {
		w.T.Fatalf("status %d, want a redirect: %s", p.Status, p.Text())
	}
	return p.Header.Get("Location")
}

// book settles entries of north. An entry without a time happens now.
func (w walletWorld) book(entries ...journal.Entry) {
	w.T.Helper()
	for i := range entries {
		entries[i].At = cmp.Or(entries[i].At, time.Now().UnixMicro())
	}
	w.Settle("north", entries...)
}

// walletUser is a subscriber who is signed in.
type walletUser struct {
	*portaltest.Client
	ids           testkit.Subscriber
	route, number string // of the account
}

func (w walletWorld) customer(login, deposit string) walletUser {
	s := w.Subscriber("Customer "+login, login, "north", deposit)
	return walletUser{Client: w.site.SignIn(s.Customer), ids: s, route: "/my/api/accounts/" + s.Account,
		number: w.accountNumber(s.Account)}
}

func (w walletWorld) wantBalance(c walletUser, want string) {
	w.T.Helper()
	var got postpaid.AccountCredit
	if w.Get("/v1/accounts/"+c.ids.Account+"/credit", &got); got.Balance != want {
		w.T.Fatalf("balance %s, want %s", got.Balance, want)
	}
}

// spend books this month's fee of 20.00, and a session of 2 GB for 2.00.
func (w walletWorld) spend(s testkit.Subscriber) {
	now := time.Now().UTC()
	month, began := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC), now.Unix()-600
	var o tariff.Offering
	w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		o, err = w.Env.Core.Catalog.Latest(ctx, tx, "offering", "metered")
		return err
	})
	record := journal.Entry{Kind: journal.KindUsage, At: now.UnixMicro(), Account: s.Account, Subscription: s.Subscription,
		Session: journal.SessionKey{NAS: "bng-1", ID: s.Subscription, Start: began}, Cut: 1}
	charge := record
	record.Usage = &journal.UsageRecord{Number: 1, From: began, To: now.Unix(), Seconds: 600, OutOctets: 2e9,
		CumulativeOut: 2e9, CumulativeSeconds: 600, Service: "internet",
		TerminateCause: 1, Offering: o.ID, OfferingVersion: 1, TariffHash: o.Hash(),
		Slices: []rating.Slice{{Rule: "metered@1/usage", Quantity: 2e9, Amount: 2 * money.Micro}}}
	charge.Kind, charge.Bucket, charge.Unit, charge.Amount = journal.KindCharge, s.Account+"/cash", "EUR", 2*money.Micro
	w.book(journal.Entry{Kind: journal.KindRecurring, At: now.UnixMicro(), Account: s.Account,
		Subscription: s.Subscription, Bucket: charge.Bucket, Unit: "EUR", Amount: 20 * money.Micro,
		Quantity: month.AddDate(0, 1, 0).Unix() - month.Unix(), Ref: fmt.Sprintf("%s/monthly fee/%d", s.Subscription,
			month.Unix()), Offering: "home", Version: 1}, record, charge)
}

// issue returns a debit note over 45.00 to a buyer.
func (w walletWorld) issue(buyer, account string) *invoices.Invoice {
	return w.debitNote(buyer, account, manualLine("Installation", 40*money.Micro), manualLine("Cable", 5*money.Micro))
}

func (w walletWorld) charge(c walletUser, amount string) {
	w.Post("/v1/accounts/"+c.ids.Account+"/adjustments",
		object{"kind": "manual_charge", "amount": amount, "description": "A new cable", "reason": staffText}, nil)
}

// atGateway submits the test gateway's form, and returns where it sends the payer.
func (w walletWorld) atGateway(hosted, form string) string {
	r, out := httptest.NewRequestWithContext(w.T.Context(), post, hosted, strings.NewReader(form)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	w.Env.PublicHandler(time.Minute).ServeHTTP(out, r)
	return w.redirect(testkit.Page{Status: out.Code, Header: out.Header(), Body: out.Body.String()})
}

// company creates the customer hq, whose branches leeds, york and bath have the accounts a-leeds and so on.
func (w walletWorld) company() {
	w.Post("/v1/customers", object{"id": "hq", "kind": "company", "name": "Acme"}, nil)
	for _, id := range []string{"leeds", "york", "bath"} {
		w.Post("/v1/customers", object{"id": id, "kind": "company", "name": "Acme " + id, "parent": "hq"}, nil)
		w.Post("/v1/accounts", object{"id": "a-" + id, "customer": id, "currency": "EUR"}, nil)
	}
}
