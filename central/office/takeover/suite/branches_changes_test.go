package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/sales/mass"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/takeover/pack"
)

func TestAfterTheCutOver(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	for id, run := range map[string]func(*branch){
		"later": laterChanges, "older": movedByAnOldRelease, "letters": waveLetters,
	} {
		t.Run(id, func(t *testing.T) { run(newBranch(t, w.Centre, id)) })
	}
}

// openItems lists a branch's changes or bars. A star marks those for staff.
func (f *branch) openItems(path string) string {
	var texts []string
	for _, c := range list[map[string]any](f, f.path+path) {
		texts = append(texts, fmt.Sprint(c["source"], " ", c["kind"], map[any]string{true: "*"}[c["by_hand"]]))
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ")
}

// massChange previews a change, and starts it unless all rows are skipped.
func (f *branch) massChange(c *testkit.Client, request string) (m mass.MassChange) {
	f.T.Helper()
	c.Post(mass.Route, `{"reason":"test",`+request+`}`, &m)
	path := mass.Route + "/" + m.ID
	read := func() mass.MassChange {
		m = mass.MassChange{}
		c.Get(path, &m)
		return m
	}
	if f.Await("the preview", func() bool { return read().State != mass.Previewing }); m.Customers > 0 {
		c.Post(path+"/start", "{}", nil)
		f.Await("the change", func() bool { return read().Rows[mass.Ready] == 0 })
	}
	return m
}

func limited(id string, limit money.Amount) []any {
	rows := subscriber(id, 0)
	rows[1] = pack.Account{ID: id, Customer: id, Postpaid: true, CreditLimit: limit * eur}
	return rows
}

func withStatus(id, status string) []any {
	sub := service(id)
	sub.Status = status
	return append(subscriber(id, 0)[:2], sub)
}

func laterChanges(f *branch) {
	f.take(time.Now().Add(-time.Hour), limited("there", 100), limited("here", 100), limited("both", 100), subscriber("all", 0),
		subscriber("vanishes", 0), withStatus("erased", "closed"))
	made := f.accounts(f.run("/waves", everyone))
	setLimit := func(id, amount string) {
		f.Post("/v1/accounts/"+made[id].Account+"/credit-limit", `{"amount":"`+amount+`"}`, nil)
	}
	customer := func(id string) string {
		return f.query(`SELECT customer FROM accounts WHERE id = $1`, made[id].Account)
	}
	setLimit("here", "150")
	setLimit("both", "150")
	f.Post("/v1/customers/"+customer("erased")+"/erase", "{}", nil)
	changed, added := service("all"), service("added")
	changed.Password, changed.Address, changed.TermUntil, added.Account = "new-password", "192.0.2.9", time.Now().AddDate(1, 0, 0), "all"
	f.take(time.Now(), limited("there", 200), limited("here", 100), limited("both", 200), withStatus("erased", "closed"), []any{
		pack.Customer{ID: "all", Name: "Renamed", Email: "all@example.net", Address: "1 New Street"},
		pack.Account{ID: "all", Customer: "all", DaysToPay: "45"}, changed, added})
	for _, r := range []branches.Run{f.run("/dry-runs", "{}"), f.run("/waves", `{"rest":true,"override":"test"}`)} {
		f.Equal("the run's changes", r.Result.Counts["open_changes"], 11)
		f.Contains(fmt.Sprint(f.problems(r)), "another credit limit: 200.00", "changed in Meridian too", "no longer has the service")
		f.Lacks(fmt.Sprint(f.problems(r)), "new-password", "Renamed")
	}
	const byHand = "all days_to_pay*, all ip_address*, all name*, all new_service*, all password*, all term*, "
	f.Want("all address*, all contacts*, "+byHand+"both credit*, there credit, vanishes termination", f.openItems("/changes"))
	f.Equal("records, without the erased", f.query(`SELECT count(*) FROM branch_lines WHERE run = 'later/moved'`), 5)

	admin := f.User("follower", access.Admin)
	f.Contains(f.Page(admin, "/console/branches/later/wave/changes").Text(), "another password", "New mass change")
	f.Contains(f.Page(admin, "/console/branches/later/wave/bars").Text(), "No bar stands")
	const form = "/console/mass-changes/new?action=catch_up&branch=later"
	f.Contains(f.Page(admin, form).Body, `value="later"`)
	f.SubmitPage(admin, form, "branch", "later", "reason", "from the console")
	f.Contains(f.Page(admin, "/console/mass-changes").Text(), "from the console")
	m := f.massChange(f.Client, `"action":"catch_up","branch":"later"`)
	f.Equal("rows", m.Rows, "map[done:1 skipped:10]")
	f.Contains(f.Page(admin, "/console/mass-changes/"+m.ID).Text(), "extract is complete")
	f.Want("200.00 usage 150.00 usage", f.limitOf(made["there"].Account), f.limitOf(made["both"].Account))

	setLimit("there", "100") // an applied change does not come back
	setLimit("both", "200")
	f.Post("/v1/customers/change", map[string]any{"customer": customer("all"), "emails": []string{"all@example.net"}}, nil)
	f.run("/dry-runs", "{}")
	f.Want("all address*, "+byHand+"vanishes termination", f.openItems("/changes"))
	massLimits(f, made["there"].Account, made["all"].Account)
}

func (f *branch) limitOf(account string) string {
	var out map[string]any
	f.Get("/v1/accounts/"+account+"/credit", &out)
	return fmt.Sprint(out["credit_limit"], " ", out["kind"])
}

func massLimits(f *branch, fixed, prepaid string) {
	f.Post("/v1/roles", `{"name":"lender","permissions":["customers:read","money:read","credit:write","payments:take"],
		"limits":{"payments:take":"50"}}`, nil)
	f.Post("/v1/accounts/"+fixed+"/credit-limit", `{"amount":"100","kind":"fixed"}`, nil)
	lender := f.User("lender", "lender")
	request := fmt.Sprintf(`"action":"credit_limit","list":"accounts","ids":[%q,%q],`, fixed, prepaid)
	for _, c := range []struct{ terms, note, limit string }{
		{`"amount":"1"`, "too small", "100.00 fixed"},
		{`"kind":"usage"`, "prepaid", "100.00 usage"},
		{`"amount":"140"`, "prepaid", "140.00 usage"},
		{`"amount":"151"`, "amount limit", "140.00 usage"},
	} {
		f.Contains(fmt.Sprint(f.massChange(lender.Client, request+c.terms).Notes), c.note)
		f.Want(c.limit, f.limitOf(fixed))
	}
	lender.Refused(http.StatusForbidden, "POST", mass.Route, `{"action":"catch_up","branch":"later","reason":"test"}`)
}

// Release 0.4.0 recorded no extract, and made a bar and a warning of a pause.
func movedByAnOldRelease(f *branch) {
	f.take(time.Now().Add(-time.Hour), withStatus("o1", "blocked"), withStatus("o2", "blocked"), subscriber("o3", 0), limited("o4", 100))
	f.run("/waves", everyone)
	f.Exec(`DELETE FROM branch_lines WHERE run = 'older/moved'`)
	const problems = "older/wave/1/problems"
	warning, err := f.Env.DataKey.Seal("branch migration", problems,
		[]byte(`{"account":"o1","message":"the paused subscription becomes a blocked one, which pays no fees"}`))
	testkit.Must(f.T, err)
	f.Exec(`INSERT INTO branch_lines (run, n, class, topic, key, subjects, sealed) VALUES ($1, 999, 'warning', '', '', '', $2)`, problems, warning)
	f.Want("o1 status", f.openItems("/bars"))

	f.take(time.Now(), withStatus("o1", "paused"), withStatus("o2", "blocked"), withStatus("o3", "closed"), limited("o4", 200))
	f.run("/dry-runs", "{}")
	f.Want("o1 status, o3 termination, o4 credit*", f.openItems("/changes"))
}

func waveLetters(f *branch) {
	reached := subscriber("reached", 0)
	reached[0] = pack.Customer{ID: "reached", Name: "Reached", Email: "reached@example.net"}
	f.take(time.Now(), reached, subscriber("unreached", 0))
	wave := everyone
	wave.Letters = true
	f.Contains(f.Refused(http.StatusConflict, "POST", f.path+"/waves", wave).Message, "neither e-mail")
	f.Post("/v1/notification-channels/email", map[string]any{"enabled": true, "server": mailtest.Start(f.T).Addr,
		"security": "none", "from": "hello@example.net"}, nil)
	f.Post("/v1/entities/default", `{"name":"Buyer","bank":{"iban":"DE89370400440532013000"}}`, nil)
	r := f.run("/waves", wave)
	number := func(id string) string {
		return f.query(`SELECT number::TEXT FROM accounts WHERE id = $1`, f.accounts(r)[id].Account)
	}
	f.Contains(fmt.Sprint(f.problems(r)), "unreached no e-mail or SMS", number("unreached"))
	f.run("/waves", `{"rest":true,"override":"test","letters":true}`)
	letters := f.Texts(`SELECT body FROM notifications WHERE topic = 'account.moved'`)
	f.Equal("letters", len(letters), 1)
	f.Contains(fmt.Sprint(letters), number("reached"), "Buyer, DE89370400440532013000", "Your next bill")
}
