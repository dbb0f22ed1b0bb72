package suite_test

import (
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/payments/terminals"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/ops/metrics"
)

const (
	agentSecret = "the-password-of-the-kiosk"
	agents      = "/v1/terminals/agents"
	kiosk       = agents + "/kiosk"
)

// terminalsWorld has the agent kiosk, and the accounts anna and boris of the customers c-anna and c-boris.
type terminalsWorld struct{ world }

func startTerminals(t *testing.T) terminalsWorld {
	exported, err := metrics.NewRegistry()
	if err != nil {
		t.Fatal(err)
	}
	f := terminalsWorld{world{testkit.Start(t, func(cfg *central.Config) { cfg.Registry = exported })}}
	f.account("anna", "EUR", "+7 912 345-67-89")
	f.account("boris", "EUR", "+7 912 000-11-22")
	f.Post(agents, body{"id": "kiosk", "name": "<script>Kiosk", "secret": agentSecret, "addresses": []string{"127.0.0.0/8"}, "min": "1.00", "max": "15000",
		"identify_by": []string{"number", "login", "phone"}, "bank_account": "XX00 KIOSK 0001"}, nil)
	return f
}

func (f terminalsWorld) account(id, currency, phone string) {
	f.Post("/v1/customers", body{"id": "c-" + id, "kind": "individual", "name": id, "phones": []string{phone}}, nil)
	f.Post("/v1/accounts", body{"id": id, "customer": "c-" + id, "currency": currency}, nil)
}

// send calls as an agent. It may run in any goroutine.
func (f terminalsWorld) send(method, agent, password, query string) (status int, text string) {
	target, content := f.URL+"/public/osmp/"+agent, ""
	if method == http.MethodPost {
		content = query
	} else {
		target += "?" + query
	}
	r, _ := http.NewRequest(method, target, strings.NewReader(content))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.SetBasicAuth(agent, password)
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		f.T.Error(err)
		return 0, ""
	}
	defer resp.Body.Close()
	data, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(data)
}

func (f terminalsWorld) ask(query string) (out osmp.Response) {
	f.T.Helper()
	status, text := f.send(http.MethodGet, "kiosk", agentSecret, query)
	if err := xml.Unmarshal([]byte(text), &out); err != nil || status != http.StatusOK {
		f.T.Errorf("%s: status %d: %s", query, status, text)
	}
	return out
}

func (f terminalsWorld) want(result osmp.Result, query string) osmp.Response {
	f.T.Helper()
	out := f.ask(query)
	if out.Result != result {
		f.T.Errorf("%s: result %d (%s), want %d", query, out.Result, out.Comment, result)
	}
	return out
}

func pay(txn, account, sum string) string {
	return "command=pay&txn_date=20200201235950&txn_id=" + txn + "&account=" + account + "&sum=" + sum
}

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

// registry takes lines as "txn_id account sum".
func registry(day string, lines ...string) string {
	var text strings.Builder
	var total money.Amount
	for _, l := range lines {
		f := strings.Fields(l)
		sum, _ := money.Parse(f[2])
		total += sum
		fmt.Fprintf(&text, "%s\t%s\t23:59:50\t%s\t%s\r\n", f[0], day, f[1], f[2])
	}
	return fmt.Sprintf("%sTotal: %d\t%s\r\n", &text, len(lines), total)
}

// wantOpen returns the open differences by txn_id.
func (f terminalsWorld) wantOpen(want string) map[string]terminals.Difference {
	f.T.Helper()
	var list api.List[terminals.Difference]
	f.Get(kiosk+"/differences?state=open", &list)
	var got []string
	found := map[string]terminals.Difference{}
	for _, d := range list.Items {
		got, found[d.TxnID] = append(got, d.TxnID+" "+d.Kind), d
	}
	if strings.Join(got, ", ") != want {
		f.T.Fatalf("the open differences are %q, want %q", got, want)
	}
	return found
}

func (f terminalsWorld) wantDays(want string) {
	f.T.Helper()
	var list api.List[terminals.Day]
	f.Get(kiosk+"/days", &list)
	if got := strings.Join(db.Column(list.Items, func(d terminals.Day) string { return d.Day + " " + d.State + " " + d.Total }), ", "); got != want {
		f.T.Errorf("the days are %q, want %q", got, want)
	}
}
