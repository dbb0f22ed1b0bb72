package ctl

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

func TestRequestsHoldOnlyWhatWasGiven(t *testing.T) {
	sent := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		if r.URL.Path != "/v1/installation" {
			sent <- strings.TrimSpace(r.Method + " " + r.URL.Path + " " + string(body))
		}
		fmt.Fprint(w, `{"items":[]}`)
	}))
	defer server.Close()
	for args, want := range map[string]string{
		"pause add s1":                           `POST /v1/subscriptions/s1/pauses {}`,
		"pause add s1 --cause debt":              `POST /v1/subscriptions/s1/pauses {"cause":"debt"}`,
		"regional-credential create --region n":  `POST /v1/regional-credentials {"region":"n"}`,
		"recovery release --kind messages":       `POST /v1/recovery/holds/release {"kind":"messages"}`,
		"billing settings":                       `GET /v1/billing/settings`,
		"billing settings --wait-days 0":         `POST /v1/billing/settings {"wait_days":0}`,
		"billing settings --scheduled=false":     `POST /v1/billing/settings {"scheduled":false}`,
		"billing profile a1 --zone=":             `POST /v1/accounts/a1/billing-profile {"zone":""}`,
		"invoice debit i1 --reason r --amount 1": `POST /v1/invoices/i1/debit-notes {"reason":"r","amount":"1"}`,
		"invoice credit i1 --reason r --line 2":  `POST /v1/invoices/i1/credit-notes {"reason":"r","lines":[{"line":2}]}`,
		"birthday --subscription s1 --day 12-31": `POST /v1/subscriptions/birthday {"subscription":"s1","birthday":"12-31"}`,
		"operator revoke --login ann":            `POST /v1/users/ann/disable {}`,
		"operator list":                          `GET /v1/users`,
		"proposal list":                          `GET /v1/approvals`,

		// The installation has no currency.
		"account create --customer c1": `POST /v1/accounts {"customer":"c1","currency":"EUR"}`,

		"address-pool set --region n --name a --ipv4 10.0.0.0/24,10.0.1.0/24 --static": `POST /v1/address-pools ` +
			`{"region":"n","name":"a","ipv4":["10.0.0.0/24","10.0.1.0/24"],"static":true}`,
		"address-pool remove --region n --name a": `POST /v1/address-pools/remove {"region":"n","name":"a"}`,

		"nat-rule end --region n --name a --until 2027-01-31": `POST /v1/nat-rules/end {"region":"n","name":"a","until":"2027-01-31T00:00:00Z"}`,
	} {
		if status, out := runCtl(strings.Fields(args + " --token t --url " + server.URL)...); status != 0 {
			t.Fatalf("ctl %s: status %d: %s", args, status, out)
		}
		if got := <-sent; got != want {
			t.Errorf("ctl %s sent %s, want %s", args, got, want)
		}
	}
	// Without the amount, the request would credit the whole invoice.
	expectCtl(t, "invoice credit i1 --reason r --amount= --token t --url "+server.URL, exitcode.Usage, "--amount is empty")
}

func TestOperatorCreateSendsTheTokenAndReusesARevokedLogin(t *testing.T) {
	var got struct {
		Login, Token string
		ReuseLogin   bool `json:"reuse_login"`
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := json.NewDecoder(r.Body).Decode(&got); err != nil || r.URL.Path != "/v1/users" {
			t.Errorf("%s: %v", r.URL.Path, err)
		}
		fmt.Fprint(w, `{}`)
	}))
	defer server.Close()
	const token = "a-token-of-enough-letters"
	cmd := (&ctl{url: server.URL, token: "t"}).addOperator()
	cmd.SetIn(strings.NewReader(token + "\n"))
	cmd.SetOut(io.Discard)
	cmd.SetArgs([]string{"--login", "ann", "--role", "operator"})
	if err := cmd.Execute(); err != nil || got.Login != "ann" || got.Token != token || !got.ReuseLogin {
		t.Errorf("sent %+v, error %v", got, err)
	}
}
