package suite_test

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/send/mail/mailtest"
)

type massWorld struct{ *testkit.World }

// previewMass waits for a preview.
func previewMass(t testing.TB, c *testkit.Client, request body) (m mass.MassChange) {
	t.Helper()
	request["reason"] = "Outage in March"
	c.Post(mass.Route, request, &m)
	return awaitMass(t, c, m.ID, func(m mass.MassChange) bool { return m.State != mass.Previewing })
}

func awaitMass(t testing.TB, c *testkit.Client, id string, done func(mass.MassChange) bool) (m mass.MassChange) {
	t.Helper()
	testkit.Eventually(t, "the mass change moves on", func() bool {
		m = mass.MassChange{}
		c.Get(mass.Route+"/"+id, &m)
		return done(m)
	})
	return m
}

func massPlaced(m mass.MassChange) bool { return m.Rows[mass.Ready] == 0 }
func massDone(m mass.MassChange) bool   { return m.State == mass.Done }

func (w massWorld) preview(request body) mass.MassChange { return previewMass(w.T, w.Client, request) }

func (w massWorld) run(m mass.MassChange, until func(mass.MassChange) bool) mass.MassChange {
	w.T.Helper()
	w.Post(mass.Route+"/"+m.ID+"/start", body{}, nil)
	return awaitMass(w.T, w.Client, m.ID, until)
}

// rows lists each row's login or name, state and note.
func (w massWorld) rows(m mass.MassChange) string {
	var list api.List[mass.MassRow]
	w.Get(mass.Route+"/"+m.ID+"/rows", &list)
	lines := db.Column(list.Items, func(r mass.MassRow) string {
		return strings.TrimSpace(cmp.Or(r.Login, r.Name, fmt.Sprint("line ", r.Line)) + " " + r.State + " " + r.Note)
	})
	slices.Sort(lines)
	return strings.Join(lines, "; ")
}

// answer lets north execute its open commands.
func (w massWorld) answer() {
	var results []journal.Entry
	for _, text := range w.Texts(`SELECT id || ' ' || account || ' ' || subscription FROM orders
		WHERE status = 'open' AND region = 'north' AND id NOT LIKE '%/%'`) {
		x := strings.Fields(text)
		results = append(results, journal.Entry{Kind: journal.KindOrder, Ref: x[0], Account: x[1], Subscription: x[2],
			Detail: "executed"})
	}
	if len(results) > 0 {
		w.Settle("north", results...)
	}
}

func TestMassPlanChangeAndItsOpposite(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna, busy := w.Subscriber("Anna", "anna", "north", "90"), w.Subscriber("Busy", "busy", "north", "90")
	moved := w.Subscriber("Moved", "moved", "north", "90")
	w.Subscriber("Poor", "poor", "north", "")
	w.Subscriber("Far", "far", "south", "90")
	w.Post("/v1/subscriptions", body{"account": anna.Account, "home": "north", "login": "spare", "password": "secret",
		"offering": "metered"}, nil)
	w.Post("/v1/service-changes", body{"process": "termination", "subscription": busy.Subscription, "reason": "moving",
		"date": w.Now().AddDate(0, 0, 9).Format(time.DateOnly)}, nil)

	m := w.preview(body{"action": "change_plan", "offering": "metered", "list": "customers", "all": true,
		"filter": "region=north&offering=home"})
	const running, poor = "busy skipped the service already has a running order; ",
		"; poor skipped the balance does not cover the new plan"
	const slower = " the new plan is slower" // 50 instead of 100 Mbit/s
	w.Want("anna ready"+slower+"; "+running+"moved ready"+slower+poor, w.rows(m))
	w.Want("2 -40.00 0", m.Customers, m.Totals[0].Monthly,
		w.Number(`SELECT count(*) FROM orders WHERE action = 'change_offering'`))

	w.Subscriber("Late", "late", "north", "90")
	w.Post("/v1/orders", body{"subscription": moved.Subscription, "action": "change_offering", "offering": "metered"}, nil)
	w.answer()
	w.Want("anna sent"+slower+"; "+running+"moved failed the plan has changed since the preview"+poor,
		w.rows(w.run(m, massPlaced)))
	w.answer()
	awaitMass(t, w.Client, m.ID, massDone)
	w.Refused(http.StatusConflict, http.MethodPost, mass.Route+"/"+m.ID+"/start", body{})

	w.Want("anna sent", w.rows(w.run(w.preview(body{"action": "change_plan", "rows_of": m.ID}), massPlaced)))
	w.answer()
	w.Want("home", w.Text(`SELECT offering FROM subscriptions WHERE login = 'anna'`))
	w.Want("2", w.Number(`SELECT count(*) FROM events WHERE kind = 'mass_change.applied' AND customer = $1`, anna.Customer))
}

//meridian:deep
func TestMassActionsAndTheirOpposites(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna := w.Subscriber("Anna", "anna", "north", "90")
	w.Post("/v1/customers/change", body{"customer": anna.Customer, "emails": []string{"anna@example.net"}}, nil)
	w.Post("/v1/notification-channels/email", body{"enabled": true, "server": mailtest.Start(t).Addr,
		"security": "none", "from": "hello@example.net"}, nil)
	const tagged, barred = `SELECT count(*) FROM customer_profiles WHERE details LIKE '%vip%'`,
		`SELECT count(*) FROM subscriptions WHERE barred`
	for _, step := range []struct {
		request body
		count   string
		want    int64
	}{
		{body{"action": "tag", "tag": "VIP"}, tagged, 1},
		{body{"action": "untag", "tag": "vip"}, tagged, 0},
		{body{"action": "bar"}, barred, 1},
		{body{"action": "unbar"}, barred, 0},
		{body{"action": "pause", "until": w.Now().AddDate(0, 0, 9).Format(time.DateOnly)},
			`SELECT count(*) FROM running_pauses`, 1},
		{body{"action": "resume"}, `SELECT count(*) FROM running_pauses`, 0},
		{body{"action": "message", "channel": "email", "subject": "Works", "text": "Dear {name}"},
			`SELECT count(*) FROM notifications WHERE key LIKE 'mass:%'`, 1},
		{body{"action": "terminate"}, `SELECT count(*) FROM subscriptions WHERE terminated`, 1},
	} {
		step.request["list"], step.request["ids"] = "accounts", []string{anna.Account}
		m := w.preview(step.request)
		w.Equal(fmt.Sprint("after the preview ", m), w.Number(step.count), 1-step.want)
		w.run(m, massPlaced)
		w.answer()
		w.Want("map[done:1]", awaitMass(t, w.Client, m.ID, massDone).Rows)
		w.Equal(m.Terms.Action, w.Number(step.count), step.want)
	}
}

func TestMassChangeKeepsToLimitsAndRegions(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna := w.Subscriber("Anna", "anna", "north", "")
	w.Subscriber("Omar", "omar", "north", "")
	w.Subscriber("Far", "far", "south", "")
	staff := func(login, limit string, regions ...string) testkit.User {
		permissions := strings.Fields("customers:read personal:read money:read approvals:read approvals:decide services:write")
		role := body{"name": login, "permissions": permissions}
		if limit != "" {
			role["permissions"], role["limits"] = append(permissions, "balances:adjust"), body{"balances:adjust": limit}
		}
		w.Post("/v1/roles", role, nil)
		return w.User(login, access.Role(login), regions...)
	}
	clerk, chief, stranger := staff("clerk", "10", "north"), staff("chief", "100", "north"), staff("stranger", "100", "south")
	number := w.Text(`SELECT number::TEXT FROM accounts WHERE id = $1`, anna.Account)
	credit := func(amount string) (mass.MassChange, int) {
		file := []byte("Login;Account\nanna;\nfar;\nnobody;\nomar;\n;" + number + "\n")
		m := previewMass(t, clerk.Client, body{"action": "credit", "amount": amount, "file": file})
		status := clerk.Do(http.MethodPost, mass.Route+"/"+m.ID+"/start", m.ID, body{}).Status
		clerk.Get(mass.Route+"/"+m.ID, &m)
		return m, status
	}
	m, status := credit("3")
	const missing = " skipped it was not found in your regions"
	w.Want("201 Anna done; Omar done; line 3"+missing+"; line 4"+missing, status,
		w.rows(awaitMass(t, w.Client, m.ID, massDone)))
	stranger.Refused(http.StatusNotFound, http.MethodGet, mass.Route+"/"+m.ID+"/rows", nil)

	m, status = credit("4") // 6.00 and 8.00 are more than the day's 10.00
	w.Want("202 ready -8.00", status, m.State, m.Totals[0].Amount)
	seller := staff("seller", "")
	seller.Refused(http.StatusForbidden, http.MethodPost, mass.Route+"/"+m.ID+"/start", body{})
	seller.Refused(http.StatusForbidden, http.MethodPost, mass.Route,
		body{"action": "credit", "amount": "1", "reason": "Outage", "rows_of": m.ID})
	approval := body{"id": m.Proposal, "outcome": "approved"}
	for _, user := range []testkit.User{clerk, stranger, staff("junior", "5"), seller} {
		user.Refused(http.StatusForbidden, http.MethodPost, "/v1/proposals/decide", approval)
	}
	chief.Post("/v1/proposals/decide", approval, nil)
	awaitMass(t, w.Client, m.ID, massDone)
	w.Equal("the credits", w.Number(`SELECT sum(amount)::INT8 FROM adjustments WHERE created_by = 'clerk'`),
		testkit.Micro("-14"))

	w.Post(mass.Route+"/settings", body{"approval_above": 1}, nil)
	m, status = credit("1")
	w.Want("202 ready", status, m.State)
	chief.Post("/v1/proposals/decide", body{"id": m.Proposal, "outcome": "approved"}, nil)
	awaitMass(t, w.Client, m.ID, massDone)
}

func TestMassChangeRefusesUnclearRequests(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	for _, x := range []struct {
		name, field string
		change      body
	}{
		{"a misspelt filter", "filter", body{"filter": "regoin=north"}},
		{"an empty filter", "filter", body{"filter": "region="}},
		{"no selection", "list", body{"all": false}},
		{"two selections", "list", body{"ids": []string{"a"}}},
		{"a fraction of a cent", "amount", body{"amount": "0.001"}},
		{"another action's field", "tag", body{"tag": "vip"}},
		{"a day in the past", "when", body{"when": "2020-01-01"}},
		{"a file without a header", "file", body{"all": nil, "list": nil, "file": []byte("anna\nomar\n")}},
	} {
		request := body{"action": "credit", "amount": "5", "reason": "Outage", "list": "accounts", "all": true}
		maps.Copy(request, x.change)
		maps.DeleteFunc(request, func(_ string, v any) bool { return v == nil })
		w.Equal(x.name, w.Refused(http.StatusBadRequest, http.MethodPost, mass.Route, request).Field, x.field)
	}
	w.Want("failed", w.preview(body{"action": "bar", "list": "accounts", "all": true, "filter": "state=asleep"}).State)
	w.Subscriber("Anna", "anna", "north", "")
	m := w.preview(body{"action": "credit", "amount": "5", "currency": "USD", "list": "accounts", "all": true})
	w.Want("Anna skipped the account has another currency", w.rows(m))
}

// killMass makes a centre two days ahead, which dies at its second batch.
func killMass(cfg *central.Config, round int) {
	var batches atomic.Int64
	cfg.OfficeClock = func() time.Time { return time.Now().Add(time.Duration(48+round) * time.Hour) }
	cfg.Database.BeforeCommit = func(op string, _ int) error {
		if op == "jobs.step" && testkit.CalledFrom("mass.(*worker).runNext") && batches.Add(1) == 2 {
			testkit.KillAtCommit(round)
		}
		return nil
	}
}

//meridian:deep
func TestDeepMassChangeSurvivesKills(t *testing.T) {
	const size = 130
	w := massWorld{testkit.Start(t)}
	w.Post(mass.Route+"/settings", body{"approval_above": size}, nil)
	for i := range size {
		w.Subscriber(fmt.Sprint("Customer ", i), fmt.Sprint("line", i), "north", "")
	}
	day := w.Now().UTC().Add(36 * time.Hour).Format(time.DateOnly)
	m := w.preview(body{"action": "credit", "amount": "5", "list": "accounts", "all": true, "when": day})
	path := mass.Route + "/" + m.ID
	w.Post(path+"/start", body{}, nil)
	for round := range 2 {
		w.RunVictim("mass", round)
		if n := w.Number(`SELECT count(*) FROM adjustments`); n == 0 || n == size {
			t.Fatalf("round %d was killed after %d credits", round, n)
		}
	}
	w.Post(path+"/pause", body{}, nil)
	w.Pass(72 * time.Hour)
	w.Post(path+"/resume", body{}, nil)
	w.Want("map[done:130]", awaitMass(t, w.Client, m.ID, massDone).Rows)
	w.Want("130 130 130", w.Number(`SELECT count(*) FROM adjustments`),
		w.Number(`SELECT count(DISTINCT account) FROM adjustments`),
		w.Number(`SELECT count(*) FROM events WHERE kind = 'mass_change.applied'`))
}

//meridian:deep
func TestMassChangeInTheBrowser(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	anna := w.Subscriber("Anna Weber", "anna", "north", "90")
	w.Subscriber("Omar Haddad", "omar", "north", "")
	w.Subscriber("Лев Громов", "lev", "south", "90")
	b := w.Browser(access.Admin)
	b.Open("/console/customers")
	b.NotSee("Credit an amount")
	b.Eval(`document.querySelector(".tick input").focus()`)
	b.Press(" ")
	b.See("Credit an amount", "Ticked rows 1")
	b.Press(" ")
	b.NotSee("Credit an amount", "Ticked rows")
	b.Tick("Select Anna Weber", true)
	b.Check("mass-list")
	b.Open("/console/customers")
	b.Tick("Select Anna Weber", true)
	b.Click("Credit an amount")
	b.Fill("Amount for each account", "5,50")
	b.Fill("Reason", "Outage in March")
	b.Click("Preview")
	b.See("Start the change", "5.50")
	b.Click("Start the change")
	b.See("Make the opposite change")
	b.Click("Make the opposite change")
	w.Want("5.50", b.Value("Amount for each account"))
	b.Check("mass-form")
	b.Open("/console/customers/" + anna.Customer + "/history")
	b.See("Included in a mass change")

	b.Open("/console/subscriptions?region=north")
	b.Tick("Select anna", true)
	b.Tick("All that match the filters", true)
	b.Click("Change plan")
	b.Fill("New plan", "Pay as you go")
	b.Fill("Reason", "One catalog")
	b.Click("Preview")
	b.See("Start the change", "The balance does not cover the new plan")
	b.NotSee("Громов")
	w.Contains(b.Download("CSV"), "omar", "The balance does not cover the new plan")
	b.Check("mass-preview")

	b.Open("/console/customers/" + anna.Customer + "/discount?service=" + anna.Subscription)
	b.Fill("Percentage off", "10")
	b.Fill("Last day", w.Now().AddDate(0, 3, 0).Format(time.DateOnly))
	b.Fill("Reason", "Loyal")
	b.Click("Preview")
	b.See("Total discount")
	b.Click("Give the discount")
	b.See("The region did not respond")
}
