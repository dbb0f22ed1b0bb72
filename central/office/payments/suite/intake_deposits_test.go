package suite_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/payments/intake"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func TestPaymentIsBookedOnceHoweverOftenItIsReported(t *testing.T) {
	c := world{testkit.Shared(t)}
	account := c.Subscriber("Ann", "ann", "north", "").Account
	v := c.invoice(account, "EUR", "500")
	gateway := c.User("gateway", access.Writer)
	report := body{"account": account, "amount": "500.00", "method": "card", "channel": "gateway", "channel_payment_id": "tr_1"}

	// The gateway's notification and the payer's return arrive together, and the notification comes again.
	var wg sync.WaitGroup
	var got [3]testkit.Response
	var direct intake.Receipt
	var err error
	wg.Go(func() { got[0] = gateway.Do(http.MethodPost, "/v1/deposits", "", report) })
	wg.Go(func() { got[1] = c.Do(http.MethodPost, "/v1/deposits", "", report) })
	wg.Go(func() {
		direct, err = c.Server.Office().Intake.Receive(t.Context(), intake.Payment{
			Channel: "gateway", ID: "tr_1", Account: account, Amount: 500 * money.Micro, Reference: "return",
		})
	})
	wg.Wait()
	testkit.Must(t, err)
	got[2] = gateway.Do(http.MethodPost, "/v1/deposits", "", report)
	for i, r := range got {
		var d intake.Deposit
		if json.Unmarshal([]byte(r.Body), &d) != nil || r.Status != http.StatusCreated || d.ID != direct.ID || i == 2 && !d.Repeated {
			t.Errorf("report %d: %+v", i, r)
		}
	}
	c.wantBalance(account, "0.00")
	c.wantUnpaid(v, "0.00")

	report["amount"] = "50.00"
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/deposits", report)
	report["amount"], report["channel_payment_id"] = "500.00", "tr_2"
	c.Post("/v1/deposits", report, nil)
	c.wantBalance(account, "500.00")

	for field, value := range (body{"channel": "Not A Name", "channel_payment_id": "", "invoice": "INV-0"}) {
		bad := body{"account": account, "amount": "1.00", "method": "card", "channel": "gateway", "channel_payment_id": "tr_3", field: value}
		if r := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/deposits", bad); r.Field != field {
			t.Errorf("%s: %+v", field, r)
		}
	}
	for _, channel := range []string{"cashdesk", "voucher"} {
		c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/deposits", body{
			"account": account, "amount": "1.00", "method": "cash", "channel": channel, "channel_payment_id": "1",
		})
		c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/deposits/reverse", body{"channel": channel, "channel_payment_id": "1", "reason": "a test"})
	}
}

func TestNamedInvoiceAndReversalByTheChannelsID(t *testing.T) {
	c := world{testkit.Shared(t)}
	account := c.Subscriber("Bob", "bob", "north", "").Account
	older, newer := c.invoice(account, "EUR", "30"), c.invoice(account, "EUR", "30")
	c.Post("/v1/deposits", body{
		"account": account, "amount": "30.00", "method": "card", "channel": "gateway", "channel_payment_id": "tr_8",
		"invoice": newer,
	}, nil)
	c.wantUnpaid(older, "30.00")
	c.wantUnpaid(newer, "0.00")

	refund := body{"channel": "gateway", "channel_payment_id": "tr_8", "reversal_id": "re_1", "amount": "10.00", "reason": "refund"}
	c.Post("/v1/deposits/reverse", refund, nil)
	c.Post("/v1/deposits/reverse", refund, nil)
	c.wantUnpaid(newer, "10.00")
	refund["amount"] = "11.00"
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/deposits/reverse", refund)
	rest := body{"channel": "gateway", "channel_payment_id": "tr_8", "reason": "chargeback"}
	c.Post("/v1/deposits/reverse", rest, nil)
	c.Post("/v1/deposits/reverse", rest, nil)
	c.wantBalance(account, "-60.00")

	rest["channel_payment_id"] = "tr_9"
	c.Refused(http.StatusNotFound, http.MethodPost, "/v1/deposits/reverse", rest)
	c.Post("/v1/deposits", body{"account": account, "amount": "20000.00", "method": "card", "channel": "gateway", "channel_payment_id": "tr_9"}, nil)
	finance := c.User("fay", access.Finance)
	if got := finance.Do(http.MethodPost, "/v1/deposits/reverse", "", rest); got.Status != http.StatusAccepted {
		t.Errorf("above the limit: %+v", got)
	}
	c.wantBalance(account, "19940.00")
}

func TestProbableDuplicateIsCreditedAndFlagged(t *testing.T) {
	t.Parallel()
	c := world{testkit.Start(t)}
	account := c.Subscriber("<script>Ann", "ann", "north", "").Account
	pay := func(amount, reference string) (d intake.Deposit) {
		c.Post("/v1/deposits", body{"account": account, "amount": amount, "method": "bank", "reference": reference}, &d)
		return d
	}
	first, other, larger, second := pay("5.00", "tx-1"), pay("5.00", "tx-2"), pay("6.00", "tx-1"), pay("5.00", "TX-1")
	if first.DuplicateOf+other.DuplicateOf+larger.DuplicateOf != "" || second.DuplicateOf != first.ID {
		t.Errorf("%+v\n%+v\n%+v\n%+v", first, other, larger, second)
	}
	c.wantBalance(account, "21.00")
	third := pay("6.00", "tx-1")

	finance := c.User("fay", access.Finance)
	if page := c.Page(finance, "/console/duplicate-payments"); strings.Count(page.Text(), "Not a duplicate") != 2 ||
		strings.Contains(page.Body, "<script>Ann") {
		t.Errorf("the list: %s", page.Text())
	}
	c.SubmitPage(finance, "/console/duplicate-payments/"+third.ID+"/dismiss")
	c.Post("/v1/chargebacks", body{"payment": second.ID, "reason": "entered twice"}, nil)
	var left api.List[intake.Duplicate]
	if c.Get("/v1/deposits/duplicates", &left); len(left.Items) != 0 {
		t.Errorf("still listed: %+v", left.Items)
	}
}

func TestPayout(t *testing.T) {
	c := world{testkit.Shared(t)}
	s := c.Subscriber("Cy", "cy", "north", "15000.00")
	finance, page := c.User("finn", access.Finance), "/console/customers/"+s.Customer+"/payout"
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/payouts", body{"account": s.Account, "amount": "15000.01", "reason": "left"})
	if text := c.SubmitPage(finance, page, "amount", "15 000,01", "reason", "left").Text(); !strings.Contains(text, "At most") {
		t.Errorf("too much: %s", text)
	}
	if text := c.SubmitPage(finance, page, "amount", "100", "reason", "overpaid").Text(); !strings.Contains(text, "Pay out 100.00") {
		t.Errorf("the confirmation: %s", text)
	}
	for range 2 {
		c.SubmitPage(finance, page, "amount", "100", "reason", "overpaid", "_step", "confirm", "_key", "one")
	}
	c.wantBalance(s.Account, "14900.00")

	var held struct{ Proposal struct{ ID string } }
	got := finance.Do(http.MethodPost, "/v1/payouts", "", body{"account": s.Account, "amount": "14900.00", "reason": "left"})
	if json.Unmarshal([]byte(got.Body), &held) != nil || got.Status != http.StatusAccepted {
		t.Fatalf("above the limit: %+v", got)
	}
	c.wantBalance(s.Account, "14900.00")
	c.Post("/v1/proposals/decide", body{"id": held.Proposal.ID, "outcome": "approved"}, nil)
	c.wantBalance(s.Account, "0.00")
}
