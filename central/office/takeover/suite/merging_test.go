package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/merging"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/takeover/pack"
)

//meridian:deep
func TestDuplicateCustomers(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	for _, test := range []struct {
		id  string
		run func(*branch)
	}{{"tables", everyTableFollowsAMerge}, {"found", findsDuplicates}, {"merged", mergesEverything},
		{"refused", refusesMerges}, {"homes", namesAndAddressesInWaves}} {
		t.Run(test.id, func(t *testing.T) { test.run(newBranch(t, c, test.id)) })
	}
}

func TestNameAndAddress(t *testing.T) {
	t.Parallel()
	person := func(text string) *records.Person {
		parts := strings.Split(text+"|", "|")
		return &records.Person{Name: parts[0], Personal: records.Personal{Addresses: []records.Address{{Street: parts[1], City: parts[2]}}}}
	}
	for _, test := range []struct {
		a, b string
		same bool
	}{
		{"Ковалёв Пётр|ул. Зелёная, д. 5, кв. 12", "ПЕТР КОВАЛЕВ|Зеленая улица 5-12", true},
		{"Ковалёв Пётр|г. Тверь, ул. Зелёная, 5", "Ковалев, Петр|Зеленая 5|Тверь", true},
		{"أَحْمَد إبراهيم|شارع النَّصْر ١٢", "ابراهيم احمد|12 ش النصر", true},
		{"فاطمة مصطفى|حي الروضة", "فاطمه مصطفي|الروضه", true},
		{"Ann O'Lee|Flat 2, 14 Mill Lane", "olee, ann|14 Mill Ln.|York", false}, // each says something that the other does not
		{"Ann O'Lee|Flat 2, 14 Mill Lane", "olee, ann|14 Mill Ln.", true},
		{"Ann Lee|14 Mill Lane flat 2", "Ann Lee|14 Mill Lane flat 3", false},
		{"Ann Lee|14 Mill Lane", "Ann Lee|41 Mill Lane", false},
		{"Ann Lee|14 Mill Lane", "Ann Lee|Mill Lane", false},
		{"Ann Lee|14 Mill Lane|York", "Ann Lee|14 Mill Lane|Leeds", false},
		{"Ann Lee|14 Mill Lane", "Bob Lee|14 Mill Lane", false},
		{"Ann Lee||York", "Ann Lee||York", false},
		{"-|14 Mill Lane", "?|14 Mill Lane", false},
	} {
		a, b := person(test.a), person(test.b)
		testkit.Equal(t, test.a+" and "+test.b, []bool{a.Resembles(b) != "", b.Resembles(a) != ""}, []bool{test.same, test.same})
	}
}

// everyTableFollowsAMerge makes the author of a column that names a customer decide what a merge does with it.
func everyTableFollowsAMerge(f *branch) {
	decided := slices.Concat(db.Column(f.Server.Office().Customers.MovedTables(), func(table string) string { return table + ".customer" }),
		// The merge itself, or a Holder.Merge, moves or removes these rows.
		strings.Fields(`accounts.customer accounts.payer campaign_members.customer customer_merges.survivor customer_pairs.customer customer_terms.customer
			campaign_files.customer customer_regions.customer
			events.customer invoices.customer notification_recipients.customer portal_activity.customer portal_codes.customer portal_devices.customer
			portal_passwords.customer portal_sessions.customer portal_waits.customer customer_labels.customer`),
		// These stay with the closed record: its own rows, scores until the next run, and a sandbox's log. A merge of a parent is refused.
		strings.Fields(`churn_scores.customer customer_merges.customer customer_profiles.customer `+
			`customer_profiles.parent customer_responses.customer sandbox_outbox.customer`),
		// The roll-up copies it again from the accounts that a merge has moved.
		[]string{"rollup_differences.customer", "rollup_month_totals.customer", "rollup_months.customer",
			"rollup_services.customer"},
		// These hold no id of a customer in Meridian.
		strings.Fields(`branch_accounts.source_customer bank_payers.payer overdue_limits.payer`))
	columns := testkit.Values[string](f.T, f.Env.Reports, `SELECT c.table_name || '.' || c.column_name FROM information_schema.columns AS c
		JOIN information_schema.tables AS t ON t.table_schema = c.table_schema AND t.table_name = c.table_name
		WHERE c.table_schema = 'public' AND t.table_type = 'BASE TABLE' AND c.data_type = 'text'
			AND (c.column_name LIKE '%customer%' OR c.column_name IN ('payer', 'parent', 'survivor'))`)
	for _, column := range columns {
		if !slices.Contains(decided, column) {
			f.T.Errorf("%s names a customer: list its table in the feature's records.Holder, or move its rows in Holder.Merge and add it here", column)
		}
	}
	for _, column := range decided {
		if !slices.Contains(columns, column) {
			f.T.Errorf("%s does not exist", column)
		}
	}
}

func (f *branch) customer(id, fields string) {
	f.T.Helper()
	f.Post("/v1/customers", `{"id":"`+id+`","kind":"individual",`+fields+`}`, nil)
}

// pairs waits until all customers are compared, and lists the pairs whose ids have a prefix.
func (f *branch) pairs(prefix string) (out []string) {
	f.T.Helper()
	f.Await("the comparison", func() bool { return f.query(records.UncomparedSQL) == "" })
	for _, d := range list[merging.DuplicateCustomers](f, merging.PairsPath) {
		if strings.HasPrefix(d.Customer, prefix) {
			out = append(out, d.Customer+" "+d.Other+" "+d.MatchedBy)
		}
	}
	return out
}

func findsDuplicates(f *branch) {
	f.customer("f1", `"name":"Ковалёв Пётр","addresses":[{"street":"ул. Зелёная, д. 5, кв. 12"}]`)
	f.customer("f2", `"name":"петр ковалев","addresses":[{"street":"Зеленая 5-12","city":"Тверь"}]`)
	f.customer("f3", `"name":"Ida Moss","phones":["+44 7700 900555"]`)
	f.customer("f4", `"name":"I. Moss","phones":["07700 900555"]`)
	f.customer("f5", `"name":"A Lodger","phones":["07700 900555"]`)
	f.Equal("pairs", f.pairs("f"), "[f1 f2 name_address f3 f4 phone]")
	var page api.List[merging.DuplicateCustomers]
	f.Get(merging.PairsPath+"?limit=1", &page)
	f.Get(merging.PairsPath+"?limit=1&after="+page.Next, &page)
	f.Want("f3 ", page.Items[0].Customer, page.Next)

	agent := f.User("finder", access.Agent)
	f.Contains(f.Page(agent, "/console/customers").Body, "/console/customers/duplicates")
	f.Contains(f.Page(agent, "/console/customers/duplicates").Text(), "Ковалёв Пётр", "Name and address", "Different people")
	f.Contains(f.Page(agent, "/console/customers/f4").Text(), "Ida Moss", "may be the same customer")
	f.SubmitPage(agent, "/console/customers/f4/different?other=f3")
	f.Lacks(f.Page(agent, "/console/customers/f4").Text(), "may be the same customer")

	f.Post("/v1/customers/change", `{"customer":"f3","emails":["ida@example.com"]}`, nil)
	f.Post("/v1/customers/change", `{"customer":"f2","name":"Анна Ковалева"}`, nil)
	f.Post("/v1/customers/change", `{"customer":"f5","name":"Lodger Moss"}`, nil)
	f.Equal("after a decision and two new names", f.pairs("f"), "[f3 f5 phone f4 f5 phone]")
	f.Post("/v1/customers/f4/merge", `{"into":"f5","reason":"one person"}`, nil)
	f.Equal("the decision follows a merge", f.pairs("f"), "[]")
}

func mergesEverything(f *branch) {
	stays, twin := f.Subscriber("Vera Holt", "vera", "north", "30.00"), f.Subscriber("Holt Vera-Maria", "vholt", "south", "7.00")
	from, into := "/v1/customers/"+twin.Customer, "/v1/customers/"+stays.Customer
	f.Post("/v1/customers/change", `{"customer":"`+stays.Customer+`","phones":["+447700900777"],"consents":{"marketing_sms":true}}`, nil)
	f.Post("/v1/customers/change", `{"customer":"`+twin.Customer+`","phones":["+447700900778","07700900777"],"tax_number":"TX99881","tags":["vip"],
		"consents":{"marketing_sms":false}}`, nil)
	f.Post(from+"/notes", `{"text":"has a loud dog"}`, nil)
	var ticket, note struct{ ID string }
	f.Post("/v1/tickets", `{"customer":"`+twin.Customer+`","subject":"Slow at night","text":"Since May"}`, &ticket)
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		issued := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: twin.Account, Currency: "EUR", Reason: "a visit",
			Lines: []invoices.Line{{Account: twin.Account, Description: "A visit", Amount: 9 * eur}}}
		err := f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{issued})
		note.ID = issued.ID
		return err
	})
	site := portaltest.New(f.T, f.Centre)
	old := site.SignIn(twin.Customer)
	old.Post("/my/api/password", `{"password":"a long enough password"}`, nil)
	f.Exec(`INSERT INTO notification_recipients (customer, muted) VALUES ($1, '{email}') ON CONFLICT (customer) DO UPDATE SET muted = '{email}'`, twin.Customer)
	const books = `SELECT count(*) FROM journals`
	journals, balances := f.query(books), f.balance(stays.Account)+" "+f.balance(twin.Account)

	f.Post("/v1/roles", `{"name":"merger","permissions":["customers:read","customers:write","customers:erase","personal:read"]}`, nil)
	request := merging.MergeRequest{Into: stays.Customer, Reason: "confirmed by phone"}
	local := f.User("north-merger", "merger", "north")
	local.Refused(http.StatusForbidden, "POST", from+"/merge", request)
	f.Lacks(local.Do("GET", merging.PairsPath+"?customer="+stays.Customer, "", nil).Body, twin.Customer)
	f.User("no-merger", access.Agent).Refused(http.StatusForbidden, "POST", from+"/merge", request)
	merger, form := f.User("merger", "merger"), "/console/customers/"+twin.Customer+"/merge"
	f.Contains(f.Page(merger, form+"?q=vera").Body, "into="+stays.Customer)
	f.Contains(f.Page(merger, form+"?into="+stays.Customer).Text(), "Holt Vera-Maria", "After the merge", "south")
	f.Equal("without a reason", f.SubmitPage(merger, form+"?into="+stays.Customer).Status, http.StatusUnprocessableEntity)
	f.SubmitPage(merger, form+"?into="+stays.Customer, "reason", request.Reason)

	var all records.Export
	f.Get(into+"/export", &all)
	got := all.Customer
	f.Want("2 2 [+447700900777 +447700900778] TX99881 [vip] false", len(got.Accounts), len(got.Subscriptions),
		got.Phones, got.TaxNumber, got.Tags, got.Consents[0].Given)
	f.Contains(fmt.Sprint(all.Other), "has a loud dog", "Slow at night", "Holt Vera-Maria ("+twin.Customer+"): confirmed by phone")
	f.Want(journals+" "+balances, f.query(books), f.balance(stays.Account), f.balance(twin.Account))
	f.Equal("the invoice", f.query(`SELECT customer || ' ' || buyer_name FROM invoices WHERE id = $1`, note.ID), stays.Customer+" Holt Vera-Maria")
	f.Equal("muted", f.query(`SELECT muted FROM notification_recipients WHERE customer = $1`, stays.Customer), "[email]")

	old.Refused(http.StatusUnauthorized, "GET", "/my/api/me", nil)
	var session struct{ Token string }
	site.With("").Post("/my/api/sign-in", `{"login":"vholt","password":"a long enough password"}`, &session)
	f.Contains(site.With(session.Token).Do("GET", "/my/api/invoices", "", nil).Body, note.ID)

	f.Contains(f.Page(merger, "/console/customers/"+stays.Customer+"/history").Text(), "Duplicate merged into this customer", "has a loud dog")
	f.Contains(f.Page(merger, "/console/customers/"+twin.Customer+"/history").Text(), "Record merged into another customer", "Open that customer")
	f.Equal("the audit rows", f.query(`SELECT count(DISTINCT object) FROM audit_log WHERE operator = 'merger' AND after LIKE '%confirmed by phone%'`), 2)
	f.Lacks(f.Do("GET", "/v1/customers?limit=500", "", nil).Body, twin.Customer)
	for path, body := range map[string]string{
		"/v1/customers/change": `{"customer":"ID","name":"Back"}`, "/v1/accounts": `{"customer":"ID","currency":"EUR"}`, from + "/notes": `{"text":"late"}`,
		"/v1/tickets": `{"customer":"ID","subject":"s","text":"t"}`, from + "/erase": `{}`,
		from + "/merge": `{"into":"` + stays.Customer + `","reason":"again"}`,
	} {
		f.Contains(f.Refused(http.StatusConflict, "POST", path, strings.Replace(body, "ID", twin.Customer, 1)).Message, "was merged")
	}

	f.customer("third", `"name":"V. Holt"`)
	f.Post(into+"/merge", `{"into":"third","reason":"once more"}`, nil)
	f.Contains(f.Do("GET", "/v1/customers/third/history", "", nil).Body, "has a loud dog")
	for _, q := range []string{twin.Customer, stays.Customer, got.Accounts[0].Number, got.Accounts[1].Number, "900778", "holt"} {
		var found records.Page
		f.Get("/v1/customers?q="+q, &found)
		f.Equal("the search for "+q, db.Column(found.Items, func(c records.Summary) string { return c.ID }), "[third]")
	}
	f.verify()

	f.Exec(`UPDATE subscriptions SET terminated = true WHERE id IN ($1, $2)`, stays.Subscription, twin.Subscription)
	f.Post("/v1/customers/third/erase", `{}`, nil)
	f.Equal("erased records without a key", f.query(`SELECT count(*) FROM customers AS c JOIN customer_profiles AS p ON p.customer = c.id
		WHERE c.id IN ($1, $2, 'third') AND c.name = $3 AND p.wrapped_key IS NULL`, stays.Customer, twin.Customer, records.ErasedName), 3)
}

func refusesMerges(f *branch) {
	f.customer("r1", `"name":"One","document":{"number":"AB 111"},"tax_number":"T111"`)
	f.customer("r2", `"name":"Two","document":{"number":"AB 222"}`)
	f.customer("r3", `"name":"Three","tax_number":"T333"`)
	f.customer("gone", `"name":"Gone"`)
	f.Post("/v1/customers/gone/erase", `{}`, nil)
	f.Post("/v1/customers", `{"id":"firm","kind":"company","name":"Firm","tax_number":"GB12345"}`, nil)
	f.Post("/v1/customers", `{"id":"firm-unit","kind":"company","name":"Firm Leeds","parent":"firm","tax_number":"GB12345"}`, nil)
	var group records.Created
	f.Post("/v1/customers", `{"id":"group","kind":"company","name":"Group","open_account":true}`, &group)
	f.Post("/v1/accounts/"+group.Account+"/billing-profile", `{"consolidated":true}`, nil)
	for pair, want := range map[[2]string]string{
		{"r1", "r1"}: "themselves", {"r1", "nobody"}: "does not exist", {"r1", "r2"}: "documents differ", {"r1", "r3"}: "tax numbers differ",
		{"r1", "gone"}: "erased", {"gone", "r1"}: "erased", {"r2", "firm"}: "a person", {"firm", "group"}: "structure", {"group", "firm"}: "consolidated",
	} {
		f.Contains(f.Do("GET", "/v1/customers/"+pair[0]+"/merge-preview?into="+pair[1], "", nil).Body, want)
		f.Contains(f.Do("POST", "/v1/customers/"+pair[0]+"/merge", "", merging.MergeRequest{Into: pair[1], Reason: "test"}).Body, want)
	}
	f.Equal("units of a company", f.pairs("firm"), "[]")
}

func namesAndAddressesInWaves(f *branch) {
	f.customer("h1", `"name":"Семён Ёлкин","addresses":[{"street":"Садовая 7, кв. 1"}]`)
	f.customer("h2", `"name":"Omar Said","addresses":[{"street":"3 Quay Road"}]`)
	f.customer("h3", `"name":"Semyon Yolkin"`)
	var rows [][]any
	for _, c := range []pack.Customer{{ID: "semen", Name: "ЕЛКИН Семен", Address: "ул. Садовая, д. 7, кв. 1"},
		{ID: "omar", Name: "Said, Omar", Address: "3 Quay Rd"},
		{ID: "kim1", Name: "Kim Roe", Address: "8 Birch Street"}, {ID: "kim2", Name: "ROE KIM", Address: "Birch St. 8"},
		{ID: "kim3", Name: "Kim Roe", Address: "8 Elm Street"}} {
		rows = append(rows, append(subscriber(c.ID, -5*eur)[1:], c))
	}
	f.take(time.Now(), rows...)
	var found []string
	for _, d := range list[branches.Duplicate](f, f.path+"/duplicates") {
		found = append(found, d.Customer+" "+d.Other+" "+d.MatchedBy)
		decision := map[bool]string{true: branches.Same, false: branches.Different}[d.Customer == "semen"]
		f.Post(f.path+"/duplicates", branches.DecideRequest{Keys: []string{d.Key}, Decision: decision}, nil)
	}
	f.Equal("before the wave", found, "[semen h1 name_address omar h2 name_address kim2 kim1 name_address]")

	f.Post("/v1/customers/h1/merge", `{"into":"h3","reason":"after the decision"}`, nil)
	moved := f.accounts(f.run("/waves", everyone))
	owner := func(old string) string {
		return f.query(`SELECT customer FROM accounts WHERE id = $1`, moved[old].Account)
	}
	f.Equal("the wave follows a merge", owner("semen"), "h3")
	f.Equal("pairs that were decided before the wave", f.pairs("c-"), "[]")

	own := f.Subscriber("Kim Roe", "kim", "north", "11.00")
	f.Post("/v1/customers/"+owner("kim3")+"/merge", merging.MergeRequest{Into: own.Customer, Reason: "has moved house"}, nil)
	f.run("/waves/1/roll-back", `{"reason":"test"}`)
	f.Want("0.00 11.00 kim", f.balance(moved["kim3"].Account), f.balance(own.Account), f.query(`SELECT login FROM subscriptions AS s
		WHERE account = $1 AND NOT EXISTS (SELECT 1 FROM orders WHERE subscription = s.id AND action = 'terminate')`, own.Account))
	f.Equal("the merge outlives the roll-back", owner("kim3"), own.Customer)
}

//meridian:deep
func TestBrowserMergesDuplicates(t *testing.T) {
	c := testkit.Start(t)
	f := &branch{World: c}
	for _, s := range []testkit.Subscriber{c.Subscriber("Vera Holt", "vera", "north", "30.00"), c.Subscriber("HOLT, Vera", "vholt", "south", "7.00")} {
		c.Post("/v1/customers/change", `{"customer":"`+s.Customer+`","phones":["+447700900777"],"addresses":[{"street":"4 Mill Lane","city":"York"}]}`, nil)
	}
	c.Equal("pairs", len(f.pairs("")), 1)
	b := c.Browser(access.Admin)
	b.Open("/console/customers")
	b.Click("Possible duplicates")
	b.Check("duplicates")
	b.Click("Vera Holt")
	b.See("may be the same customer")
	b.Check("duplicate-notice")
	b.Click("Compare and merge")
	b.Check("merge")
	b.Fill("Reason", "Confirmed by phone")
	b.Click("Merge customers")
	b.See("The customers were merged.", "2 accounts")
}
