package suite_test

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/testkit"
)

func startSandboxCards(t *testing.T) (f cardsWorld) {
	t.Parallel()
	f.World = testkit.Start(t, testkit.SandboxAt(t, time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC)),
		func(c *central.Config) {
			c.Outside.PublicURL = publicURL
			c.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		})
	return f
}

// attempts lists the card payments of an account that the outbox has, oldest first.
func (f cardsWorld) attempts(account string) (out []string) {
	var list api.List[outbox.SandboxItem]
	f.Get("/v1/sandbox/outbox?kind=card&customer=c-"+account, &list)
	for _, item := range slices.Backward(list.Items) {
		out = append(out, item.CreatedAt.UTC().Format("01-02 ")+item.Topic)
	}
	return out
}

//meridian:deep
func TestTestCardsAreApprovedDeclinedOrDisputed(t *testing.T) {
	f := startSandboxCards(t)
	f.AdvanceUntil("2027-03-01T13:00:00Z") // past the first daily run
	for _, outcome := range []string{"approve", "decline", "dispute"} {
		f.account(outcome, "EUR")
		f.Post("/v1/accounts/"+outcome+"/test-card", body{"outcome": outcome}, nil)
		f.issue(outcome, 30)
	}
	f.AdvanceUntil("2027-03-12")
	f.Equal("approved", f.attempts("approve"), "[03-02 card.paid]")
	f.Equal("declined", f.attempts("decline"), "[03-02 card.declined 03-05 card.declined 03-08 card.declined]")
	f.Equal("disputed", f.attempts("dispute"), "[03-02 card.paid 03-02 card.chargeback]")
	f.Want("0 1 1 true", len(f.cards("approve").Invoices), len(f.cards("decline").Invoices),
		len(f.cards("dispute").Invoices), f.cards("dispute").SavedCard == nil)

	reversal := "/v1/accounts/approve/payment-links/" + f.cards("approve").Links[0].ID + "/test-reversal"
	f.Post(reversal, body{"kind": "refund"}, nil)
	f.Equal("refunded", f.attempts("approve"), "[03-02 card.paid 03-12 card.refund]")
	f.Equal("balance", f.balance("approve"), f.balance("decline"))
	f.Refused(http.StatusConflict, "POST", reversal, body{})
}

//meridian:deep
func TestASandboxServesARealGatewayItself(t *testing.T) {
	f := startSandboxCards(t)
	stripe := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the gateway was called")
	}))
	t.Cleanup(stripe.Close)
	f.Post("/v1/card-gateways", body{"id": "stripe", "kind": "stripe", "api_url": stripe.URL, "secret_key": "live_key",
		"webhook_secret": secret}, nil)
	f.AdvanceUntil("2027-03-01T13:00:00Z")
	f.account("a", "EUR")

	_, hosted := f.checkout("a", body{"amount": "5"})
	f.wantStatus(http.StatusSeeOther, f.URL+hosted, "dispute=1")
	_, hosted = f.checkout("a", body{"amount": "10", "save_card": true})
	f.wantPage(f.URL+hosted, "Later charges of the saved card")
	f.wantStatus(http.StatusSeeOther, f.URL+hosted, "later=decline")
	f.issue("a", 30)
	f.AdvanceUntil("2027-03-03")

	// A card that came with a backup has the gateway's own token.
	sealed, err := f.Env.DataKey.Seal("saved card", "a", []byte("cus_1 pm_1"))
	testkit.Must(t, err)
	f.Exec(`UPDATE card_tokens SET sealed = $1 WHERE account = 'a'`, sealed)
	f.AdvanceUntil("2027-03-06")
	f.Equal("payments", f.attempts("a"),
		"[03-01 card.paid 03-01 card.chargeback 03-01 card.paid 03-02 card.declined 03-05 card.paid]")
	f.Equal("unpaid invoices", len(f.cards("a").Invoices), 0)
}

func TestProductionHasNoTestCards(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	f.account("a", "EUR")
	f.Refused(http.StatusConflict, "POST", "/v1/accounts/a/test-card", body{"outcome": "approve"})
	f.Refused(http.StatusConflict, "POST", "/v1/accounts/a/payment-links/any/test-reversal", body{})
}
