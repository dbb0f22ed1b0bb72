package suite_test

import (
	"bytes"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/central/office/testkit"
)

func TestProtocol(t *testing.T) {
	t.Parallel()
	f := startTerminals(t)
	f.account("dollars", "USD", "+7 912 555-00-01")
	f.account("twin-1", "EUR", "+7 912 555-00-02")
	f.account("twin-2", "EUR", "+7 912 555-00-02")
	carl := f.Subscriber("Carl", "carl", "north", "")
	number := f.Text(`SELECT number::TEXT FROM accounts WHERE id = 'anna'`)
	const big, head = "18446744073709551616", `<?xml version="1.0" encoding="UTF-8"?>` + "\n<response><osmp_txn_id>18446744073709551616</osmp_txn_id>"

	if _, got := f.send(http.MethodGet, "kiosk", agentSecret,
		"command=check&txn_id="+big+"&account="+number+"&sum=500.00"); got != head+"<result>0</result></response>" {
		t.Errorf("check: %s", got)
	}
	f.wantBalance("anna", "0.00")
	var wg sync.WaitGroup
	copies := make([]osmp.Response, 8)
	for i := range copies {
		wg.Go(func() {
			for copies[i].Result = osmp.TryLater; copies[i].Result == osmp.TryLater && t.Context().Err() == nil; {
				copies[i] = f.ask(pay(big, number, "500.00"))
			}
		})
	}
	wg.Wait()
	first := copies[0]
	for _, c := range copies {
		if _, err := strconv.ParseInt(c.PrvTxn, 10, 64); c != first || c.Result != osmp.OK || err != nil {
			t.Errorf("simultaneous copies got %+v and %+v", first, c)
		}
	}
	if _, got := f.send(post, "kiosk", agentSecret, pay(big, "00"+number, "500")); got != head+"<prv_txn>"+first.PrvTxn+
		"</prv_txn><sum>500.00</sum><result>0</result><comment>OK</comment></response>" {
		t.Errorf("a repeat by POST: %s", got)
	}
	for query, result := range map[string]osmp.Result{
		pay(big, number, "501.00"): 300, pay(big, "boris", "500.00"): 300, pay("1", "nobody", "5"): 5, pay("1", "'+OR+1=1", "5"): 5, pay("1", "", "5"): 4,
		pay("1", "a%00", "5"): 4, pay("1", strings.Repeat("1", 201), "5"): 4, pay("1", "anna", "0.99"): 241, pay("1", "anna", "15000.01"): 242,
		pay("1", "anna", strings.Repeat("9", 30)): 242, pay("1", "anna", "-5"): 300, pay("1", "anna", "5.001"): 300, pay("1", "anna", "5") + "&sum=6": 300,
		pay(big+"0", "anna", "5"): 300, pay("1", "anna", "5") + "&ccy=USD": 7, pay("1", "dollars", "5"): 7,
		pay("1", "79125550002", "5"): 5, pay("1", "6789", "5"): 5,
		"command=check&txn_id=1&account=anna&sum=0.00": 0, "command=check&txn_id=1&account=anna&sum=0.01": 0, pay("1", "anna", "0.00"): 241,
		"command=check&txn_id=1&account=nobody&sum=0.00": 5, "command=check&txn_id=1&account=anna&sum=15000.01": 242,
		"command=pay&txn_id=1&account=anna&sum=5": 300, "command=cancel&txn_id=1&account=anna": 300,
		"command=getInfo&account=anna": 0, "command=getInfo&account=x": 5,
		pay("2", "carl", "1.00") + "&ccy=978": 0, pay("3", "79120001122", "15000.00") + "&ccy=EUR": 0, pay("003", "%2B7+912+000-11-22", "15000.00"): 0,
	} {
		f.want(result, query)
	}
	f.wantBalance("anna", "500.00")
	f.wantBalance("boris", "15000.00")
	f.wantBalance(carl.Account, "1.00")
	f.wantOpen(big + " conflict")
	testkit.Eventually(t, "the alarm is raised", func() bool {
		return regexp.MustCompile(`alarm="agent_txn_conflict".* 1\n`).MatchString(f.Do(http.MethodGet, "/metrics", "", nil).Body)
	})

	// A migrated account's old contract number counts, unless it is another account's number too.
	f.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at)
		VALUES ('twin-1', 'lake', 1, '1', '1', '770001', '', 0, '', now()), ('twin-2', 'lake', 1, '2', '2', $1, '', 0, '', now())`, number)
	f.want(osmp.OK, pay("71", "770001", "3"))
	f.wantBalance("twin-1", "3.00")
	f.want(osmp.NoAccount, pay("72", number, "3"))
	f.Exec(`UPDATE branch_accounts SET rolled_back = true WHERE branch = 'lake'`)
	f.want(osmp.NoAccount, pay("73", "770001", "3"))

	// A former customer may pay a debt, and nothing else.
	f.Exec(`UPDATE subscriptions SET terminated = true WHERE id = $1`, carl.Subscription)
	f.want(osmp.NotActive, pay("4", "carl", "5"))
	f.want(osmp.OK, pay("2", "carl", "1.00"))
	f.Exec(`UPDATE accounts SET overdue_since = 1 WHERE id = $1`, carl.Account)
	f.want(osmp.OK, "command=check&txn_id=4&account=carl&sum=5")

	f.Post(agents, body{"id": "far", "name": "Far", "secret": agentSecret, "addresses": []string{"192.0.2.0/24"}}, nil)
	f.Post(agents, body{"id": "near", "name": "Near", "addresses": []string{"127.0.0.1"}, "account_pattern": "[0-9]|[0-9]+"}, nil)
	for _, c := range []struct {
		agent, password, account, result string
		status                           int
	}{
		{"kiosk", "wrong", "anna", "300", 401}, {"kiosk", "", "anna", "300", 401},
		{"far", agentSecret, "anna", "300", 403}, {"none", agentSecret, "anna", "300", 403},
		{"near", "", "anna", "4", 200}, {"near", "", "79123456789", "5", 200}, {"near", "", number, "0", 200},
	} {
		if status, got := f.send(http.MethodGet, c.agent, c.password, pay(big, c.account, "7.00")); status != c.status ||
			!strings.Contains(got, "<result>"+c.result+"<") {
			t.Errorf("%v: status %d: %s", c, status, got)
		}
	}
	f.wantBalance("anna", "507.00") // each agent has its own numbers

	// A transaction that fails books nothing, and the agent is told to repeat it.
	f.Exec(`INSERT INTO agent_payments (payment, agent, day, txn_id) VALUES ('in the way', 'kiosk', '2020-02-01', '9')`)
	f.want(osmp.TryLater, pay("9", "boris", "5"))
	f.wantBalance("boris", "15000.00")
	f.Exec(`DELETE FROM agent_payments WHERE payment = 'in the way'`)
	f.want(osmp.OK, pay("9", "boris", "5"))

	f.Post(kiosk, body{"name": "Kiosk", "disabled": true}, nil)
	f.want(osmp.Refused, pay("5", "anna", "5"))
	f.Post("/v1/payouts", body{"account": "anna", "amount": "507.00", "reason": "leaves"}, nil)
	if got := f.Do(http.MethodGet, "/v1/customers/c-anna/export", "", nil); !strings.Contains(got.Body, first.PrvTxn) {
		t.Errorf("the export lacks the payment: %s", got.Body)
	}
	f.Post("/v1/customers/c-anna/erase", nil, nil)
	if left := f.Text(`SELECT count(payer)::TEXT FROM agent_payments WHERE txn_id = $1`, big); left != "0" {
		t.Errorf("the erasure left %s payers", left)
	}
	if again := f.want(osmp.OK, pay(big, number, "500.00")); again != first {
		t.Errorf("a late repeat got %+v", again)
	}

	for field, in := range map[string]body{
		"addresses": {}, "id": {"id": "A/b"}, "secret": {"secret": "short"},
		"max": {"secret": agentSecret, "min": "2", "max": "1"}, "zone": {"secret": agentSecret, "zone": "Mars"},
	} {
		if in["name"] = "Other"; in["id"] == nil {
			in["id"] = "other"
		}
		if got := f.Refused(http.StatusBadRequest, post, agents, in); got.Field != field {
			t.Errorf("%v: %+v", in, got)
		}
	}
	f.Refused(http.StatusConflict, post, agents, body{"id": "kiosk", "name": "Again", "secret": agentSecret})
	for _, path := range []string{agents, "/v1/audit"} {
		if got := f.Do(http.MethodGet, path, "", nil); !strings.Contains(got.Body, "kiosk") || strings.Contains(got.Body, agentSecret) {
			t.Errorf("%s: %s", path, got.Body)
		}
	}
}

func TestReconciliation(t *testing.T) {
	t.Parallel()
	f := startTerminals(t)
	for _, txn := range []string{"1", "2", "3", "4", "5"} {
		f.want(osmp.OK, pay(txn, "anna", "10.00"))
	}
	f.want(osmp.OK, "command=pay&txn_date=20200202000001&txn_id=6&account=anna&sum=10.00")
	f.wantDays("2020-02-02 no_registry 10.00, 2020-02-01 no_registry 50.00")
	file := registry("01.02.2020", "1 anna 10.00", "3 anna 12.00", "4 anna 7.00", "5 boris 10.00", "6 anna 10.00",
		"7 boris 20.00", "8 typo 30.00", "9 boris 40.00")
	upload := body{"content": inBase64(file)}
	f.Post(kiosk+"/registries", upload, nil)
	f.Post(kiosk+"/registries", upload, nil)
	f.wantDays("2020-02-01 differs 60.00")
	f.wantBalance("anna", "60.00")
	f.want(osmp.OK, pay("9", "boris", "40.00"))
	open := f.wantOpen("2 missing_there, 3 amount, 4 amount, 5 account, 7 missing_here, 8 missing_here")
	at := func(txn, action string) string { return "/v1/terminals/differences/" + open[txn].ID + "/" + action }

	f.Refused(http.StatusConflict, post, at("2", "credit"), body{"amount": "10.00"})
	f.Refused(http.StatusConflict, post, at("7", "credit"), body{"amount": "21.00"})
	f.Refused(http.StatusBadRequest, post, at("8", "credit"), body{"amount": "30.00"})
	f.Refused(http.StatusBadRequest, post, at("5", "dismiss"), body{"note": " "})
	f.User("till", access.Cashier).Refused(http.StatusForbidden, post, at("7", "credit"), body{"amount": "20.00"})
	f.Post("/v1/roles", `{"name":"junior","permissions":["bank:import","money:read","payments:take",`+
		`"payments:reverse"],"limits":{"payments:take":"1","payments:reverse":"1"}}`, nil)
	junior := f.User("junior", "junior")
	f.Want("202 202", junior.Do(post, at("3", "credit"), "", body{"amount": "2.00"}).Status,
		junior.Do(post, at("4", "reverse"), "", body{"amount": "3.00"}).Status)
	f.Post(at("3", "credit"), body{"amount": "2.00"}, nil)
	f.Post(at("4", "reverse"), body{"amount": "3.00"}, nil)
	f.Post(at("7", "credit"), body{"amount": "20.00"}, nil)
	f.Refused(http.StatusConflict, post, at("7", "credit"), body{"amount": "20.00"})
	f.want(osmp.OK, pay("7", "boris", "20.00"))

	user := f.User("olga", access.Admin)
	const base = "/console/terminals/agents/kiosk"
	page := func(txn string) string { return "/console/terminals/differences/" + open[txn].ID }
	for path, want := range map[string]string{
		"/console/terminals": "<script>Kiosk", "/console/terminals/new": "Source addresses", base: "139.00",
		base + "/payments?txn_id=4": "7.00", base + "/payments?day=2020-02-01": "40.00",
		base + "/differences": "typo", base + "/settings": "/public/osmp/kiosk", base + "/upload": "Compare",
		page("2"): "Reverse", page("8"): "typo", page("3"): "Credited",
	} {
		if got := f.Page(user, path); got.Status != http.StatusOK || !strings.Contains(got.Text(), want) || strings.Contains(got.Body, "<script>Kiosk") {
			t.Errorf("%s: status %d, want %q in %s", path, got.Status, want, got.Text())
		}
	}
	for _, form := range [][]string{
		{page("2"), "reverse", "10.00", "_key", "twice"}, {page("2"), "reverse", "10.00", "_key", "twice"},
		{page("8"), "credit", "30.00", "account", "boris"}, {page("5"), "note", "A relative"},
		{"/console/terminals/new", "id", "post", "name", "Post", "addresses", "192.0.2.1\n2001:db8::/32"}, {base + "/settings", "name", "Kiosk", "min", "0,50"},
	} {
		if got := f.SubmitPage(user, form[0], form[1:]...); got.Status != http.StatusSeeOther {
			t.Errorf("%v: status %d: %s", form, got.Status, got.Text())
		}
	}
	f.wantBalance("anna", "49.00")
	f.wantBalance("boris", "90.00")
	if w := f.uploadPage(user, base+"/upload", file); w.Header().Get("Location") != base {
		t.Errorf("the upload page: status %d: %s", w.Code, w.Body)
	}
	f.wantOpen("")
	f.wantDays("2020-02-01 reconciled 139.00")

	// A difference whose payment has changed moves nothing.
	f.want(osmp.OK, "command=pay&txn_date=20200203120000&txn_id=10&account=anna&sum=0.50")
	f.Post(kiosk+"/registries", body{"day": "2020-02-03", "content": inBase64(registry(""))}, nil)
	open = f.wantOpen("10 missing_there")
	f.Post("/v1/deposits/reverse", body{"channel": "agent.kiosk", "channel_payment_id": "10", "amount": "0.20", "reason": "a test"}, nil)
	f.Refused(http.StatusConflict, post, at("10", "reverse"), body{"amount": "0.50"})

	f.Refused(http.StatusBadRequest, post, kiosk+"/registries", body{"content": inBase64(file[:strings.Index(file, "Total")])})
	f.Refused(http.StatusBadRequest, post, kiosk+"/registries", body{"day": "2020-02-02", "content": inBase64(file)})
	f.Refused(http.StatusRequestEntityTooLarge, post, kiosk+"/registries", body{"content": inBase64(strings.Repeat("\n", osmp.MaxRegistryBytes+1))})

	// The agent's transfer names an account, and still credits nobody.
	var imported bank.Import
	var lines api.List[bank.Line]
	statement := "Date,Amount,Payer,Payer account,Purpose\n2020-02-04,139.00,Kiosk,XX00KIOSK0001,account " +
		f.Text(`SELECT number::TEXT FROM accounts WHERE id = 'boris'`) + "\n"
	f.Post("/v1/bank/imports", bank.Upload{Name: "statement", Content: inBase64(statement), Start: true}, &imported)
	testkit.Eventually(t, "the statement is imported", func() bool {
		f.Get("/v1/bank/imports/"+imported.ID+"/transactions", &lines)
		return len(lines.Items) > 0
	})
	if l := lines.Items[0]; l.State != bank.Ignored || l.Reason != bank.Agent {
		t.Errorf("the settlement became %+v", l)
	}
	f.wantBalance("boris", "90.00")
}

func (f terminalsWorld) uploadPage(user testkit.User, path, content string) *httptest.ResponseRecorder {
	var form bytes.Buffer
	parts := multipart.NewWriter(&form)
	file, _ := parts.CreateFormFile("content", "QIWI_1_202002011.csv")
	file.Write([]byte(content))
	parts.Close()
	r, w := httptest.NewRequest(post, path, &form), httptest.NewRecorder()
	r.Header.Set("Content-Type", parts.FormDataContentType())
	f.Env.Console.As(user.Principal).ServeHTTP(w, r)
	return w
}
