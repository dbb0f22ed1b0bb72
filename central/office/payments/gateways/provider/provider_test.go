package provider_test

import (
	"bufio"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
)

const (
	signedAt   = 1800000000
	paymobHMAC = "84a7e50c7aa830f1d0b8b40af800ff7ac3938a6ac4ab6fdc911f93c71a95a14043dc191e65d40e341a5823637dd43e48971a313096515015bc8f179334c2bff1"
	paymobBody = `{"type":"TRANSACTION","obj":{"amount_cents":25000,"created_at":"2027-02-01T10:15:30.123456","currency":"EGP","error_occured":false,
		"has_parent_transaction":false,"id":1001,"integration_id":77,"is_3d_secure":true,"is_auth":false,"is_capture":false,"is_refunded":false,
		"is_standalone_payment":true,"is_voided":false,"order":{"id":5005},"owner":9,"pending":false,
		"source_data":{"pan":"2346","sub_type":"MasterCard","type":"card"},"success":true}}`
	stripeBody = `{"type":"payment_intent.succeeded","livemode":true,"data":{"object":{"id":"pi_1",` +
		`"amount_received":500,"currency":"jpy","metadata":{"meridian_order":"A"}}}}`
)

func config(age int64) provider.Config {
	return provider.Config{
		Settings: provider.Settings{WebhookSecret: "example-secret", MerchantID: "77"},
		Now:      func() time.Time { return time.Unix(signedAt+age, 0) },
	}
}

func verify(p provider.Provider, header, body string) (provider.Notice, error) {
	r := httptest.NewRequest(http.MethodPost, "/?hmac="+paymobHMAC, nil)
	r.Header.Set("Stripe-Signature", header)
	return p.Verify(r.Context(), r, []byte(body))
}

func sign(body string) string {
	mac := hmac.New(sha256.New, []byte("example-secret"))
	fmt.Fprintf(mac, "%d.%s", signedAt, body)
	return fmt.Sprintf("t=%d,v1=%x", signedAt, mac.Sum(nil))
}

func TestStripeSignature(t *testing.T) {
	const body, sum = `{"id":"evt_1","type":"payment_intent.succeeded"}`, "b36c10e851660b8435b04e1339bd505a48f24d0493edc5630d0ee1ed8d8c9fae"
	for _, c := range []struct {
		header string
		age    int64
		ok     bool
	}{
		{"t=1800000000,v1=" + sum, 300, true}, {"t=1800000000,v1=00,v1=" + sum, 0, true}, {"t=1800000000,v1=" + sum, 301, false},
		{"t=1800000001,v1=" + sum, 0, false}, {"t=1800000000,v0=" + sum, 0, false}, {"", 0, false},
	} {
		if _, err := verify(provider.Stripe{Config: config(c.age)}, c.header, body); errors.Is(err, provider.ErrRejected) == c.ok {
			t.Errorf("%+v: %v", c, err)
		}
	}
	for body, want := range map[string]provider.Kind{stripeBody: provider.Paid, strings.Replace(stripeBody, "true", "false", 1): ""} {
		if n, err := verify(provider.Stripe{Config: config(0)}, sign(body), body); err != nil || n.Kind != want {
			t.Errorf("%s: %+v, %v", body, n, err)
		}
	}
}

func TestPaymobSignature(t *testing.T) {
	p := provider.Paymob{Config: config(0)}
	want := provider.Notice{Kind: provider.Paid, Ref: "5005", Payment: "1001", ID: "1001", Amount: 250 * money.Micro, Currency: "EGP"}
	if n, err := verify(p, "", paymobBody); n != want {
		t.Errorf("%+v, %v", n, err)
	}
	for _, change := range [][]string{
		{"25000", "25001"}, {"1001", "10017", ":77", ":7"}, {"25000", "250002", "2027-", "027-"},
		{`false,"id":1001`, `"false1","id":"001"`},
	} {
		if n, err := verify(p, "", strings.NewReplacer(change...).Replace(paymobBody)); !errors.Is(err, provider.ErrRejected) {
			t.Errorf("%q: %+v, %v", change, n, err)
		}
	}
}

type answer string

func (a answer) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusBadRequest, Body: io.NopCloser(strings.NewReader(string(a)))}, nil
}

// refusal returns the error for an answer with the status 400. Nothing is sent.
func refusal(t *testing.T, body string) string {
	s := provider.Stripe{Config: provider.Config{Settings: provider.Settings{APIURL: "http://127.0.0.1", SecretKey: "sk_live_1"},
		Client: &http.Client{Transport: answer(body)}}}
	_, err := s.Open(t.Context(), provider.Order{Currency: "EUR"})
	return err.Error()
}

func TestARefusalKeepsItsCodeAndParameter(t *testing.T) {
	for body, want := range map[string]string{
		`{"error":{"type":"invalid_request_error","code":"url_invalid","param":"success_url","message":"sk_live_1"}}`: ", url_invalid, parameter success_url",

		`{"type":"error","code":"invalid_request","parameter":"amount.value"}`: ", invalid_request, parameter amount.value",

		`{"billing_data":{"phone_number":["Required"]}}`: ", parameter billing_data.phone_number",
		`{"detail":"No such integration"}`:               ", No such integration",
		`{"detail":"sk_live_1 is wrong"}`:                "",
		`<html>`:                                         "",
	} {
		if got := refusal(t, body); got != "the gateway answered with status 400"+want {
			t.Errorf("%s: %s", body, got)
		}
	}
}

func FuzzRefusal(f *testing.F) {
	f.Add(`{"error":{"code":"sk_live_1"},"a":{"b\n":[]}}`)
	f.Fuzz(func(t *testing.T, body string) {
		if got := refusal(t, body); strings.Contains(got, "sk_live_1") || strings.ContainsAny(got, "\x00\n") {
			t.Errorf("%q", got)
		}
	})
}

func FuzzVerify(f *testing.F) {
	f.Add(paymobBody)
	f.Add(stripeBody)
	f.Fuzz(func(t *testing.T, body string) {
		if n, _ := verify(provider.Paymob{Config: config(0)}, "", body); n.Kind != "" && (n.ID != "1001" || n.Amount != 250*money.Micro) {
			t.Errorf("one signature also stands for %+v", n)
		}
		if n, _ := verify(provider.Stripe{Config: config(0)}, sign(body), body); n.Kind != "" &&
			n.Kind != provider.Declined && (n.Amount <= 0 || n.Payment == "") {
			t.Errorf("%+v cannot be booked", n)
		}
	})
}

// stripe-mock checks requests against Stripe's OpenAPI description. The test builds it from the Go module proxy.
//
//meridian:deep
//meridian:norace
func TestDeepStripeMockAcceptsTheRequests(t *testing.T) {
	dir := t.TempDir()
	install := exec.CommandContext(t.Context(), "go", "install", "github.com/stripe/stripe-mock@v0.203.0")
	// With the Makefile's flags, the standard library is compiled already.
	install.Dir, install.Env = dir, append(os.Environ(), "GOBIN="+dir, "GOFLAGS=-trimpath -gcflags=all=-dwarf=false")
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("building stripe-mock: %v: %s", err, out)
	}
	mock := exec.CommandContext(t.Context(), filepath.Join(dir, "stripe-mock"), "-http-addr", "127.0.0.1:0", "-https-addr", "127.0.0.1:0")
	out, err := mock.StdoutPipe()
	if err = errors.Join(err, mock.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mock.Wait() })
	s := provider.Stripe{Config: provider.Config{Client: http.DefaultClient, AllowTest: true}}
	for lines := bufio.NewScanner(out); s.APIURL == ""; {
		if !lines.Scan() {
			t.Fatal("stripe-mock ended without an address")
		}
		if address, ok := strings.CutPrefix(lines.Text(), "Listening for HTTP at address: "); ok {
			s.APIURL, s.SecretKey = "http://"+address, "sk_test_123"
		}
	}
	go io.Copy(io.Discard, out)
	o := provider.Order{
		ID: "A", Amount: 25 * money.Micro, Currency: "EUR", Description: "INV-1", ReturnURL: "https://example.com/r",
		CancelURL: "https://example.com/c",
	}
	for _, o.SaveCard = range []bool{false, true} {
		if session, err := s.Open(t.Context(), o); err != nil || !strings.HasPrefix(session.URL, "https://") {
			t.Errorf("%+v, %v", session, err)
		}
	}
	_, _, err = s.Find(t.Context(), "A")
	if err = errors.Join(err, s.Test(t.Context(), o)); err != nil {
		t.Error(err)
	}
	// The mock's intent has a fixed last error. A request that it refuses would have the reason invalid_request_error.
	if n, err := s.Charge(t.Context(), o, "cus_1 pm_1"); err != nil || n.Reason != "idempotency_error" {
		t.Errorf("%+v, %v", n, err)
	}
}
