package moneytest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// The plans of this file cost 35.70 a month, which is 30.00 without tax, and 1.00 for a day of April.
const givenFee = "price: 35.70, every: month, proration: actual-days, cancel: unused"

// way is one way to give money away. It returns the request for a customer.
type way struct {
	name, plan string
	kind, bar  string
	cost       string // in the bar, over April and May
	granted    string
	waits      bool // a rule wants a second person
	roles      string
	request    func(g *givers, by *client, c *customer) (path string, body any)
}

func waysToGive() []way {
	on := func(path string, body object) func(*givers, *client, *customer) (string, any) {
		return func(_ *givers, _ *client, c *customer) (string, any) {
			return strings.NewReplacer("ID", c.id, "INVOICE", c.invoice.ID).Replace(path), body
		}
	}
	discount := func(percent, until string) func(*givers, *client, *customer) (string, any) {
		return on("/v1/subscriptions/ID/discounts", object{"percent": percent, "until": until, "reason": "loyal"})
	}
	const adjusters = "admin finance operator"
	return []way{
		{"credit", "line", "manual_credit", "other_credits", "10.00", "11.90", false, adjusters, on("/v1/accounts/ID/adjustments",
			object{"kind": "manual_credit", "amount": "11.90", "tax_code": "STD", "reason": "sorry"})},
		{"note", "line", "credit_note", "other_credits", "5.00", "5.95", false, "admin finance",
			on("/v1/invoices/INVOICE/credit-notes", object{"amount": "5.95", "reason": "sorry"})},
		{"bad-debt", "line", "write_off", "write_offs", "7.00", "7.00", false, "admin finance",
			on("/v1/invoices/INVOICE/write-off", object{"amount": "7.00", "reason": "hopeless"})},
		{"forgiven", "line", "write_off", "write_offs", "3.00", "3.00", false, adjusters,
			on("/v1/accounts/ID/adjustments", object{"kind": "write_off", "amount": "3.00", "reason": "hopeless"})},
		{"half", "line", "discount", "personal_discounts", "15.00", "142.80", false, adjusters, discount("50", "2028-12-31")},
		{"short", "line", "discount", "personal_discounts", "30.00", "107.10", false, adjusters, discount("100", "2028-07-10")},
		{"free", "line", "discount", "personal_discounts", "30.00", "285.60", true, adjusters, discount("100", "2028-12-31")},
		{"waiver", "bound", "waived_fee", "", "", "120.00", false, adjusters,
			on("/v1/subscriptions/ID/waive-exit-fee", object{"reason": "moved abroad"})},
		{"idle", "line", "backdating", "other_credits", "4.00", "4.76", false, "admin agent operator", (*givers).backdate},
		{"used", "line", "backdating", "other_credits", "4.00", "4.76", true, "admin agent operator", (*givers).backdate},
		{"many", "line", "manual_credit", "other_credits", "2.00", "2.38", false, adjusters, (*givers).creditMany},
		{"many-free", "line", "discount", "personal_discounts", "30.00", "285.60", true, adjusters, (*givers).discountMany},
		{"outage", "line", "outage", "outage_credits", "1.00", "1.19", false, adjusters, (*givers).compensate},
		{"own-outage", "line", "outage", "outage_credits", "1.00", "1.19", true, adjusters, (*givers).declareAndCompensate},
	}
}

// givers are a user of each built-in role, whose login is the role's name, and boss, who approves.
type givers struct {
	*world
	users map[string]*client
	boss  *client
	of    map[string]*customer
	want  map[string]amount // by employee, approver, kind and column
}

func (g *givers) user(login, role string) *client {
	var made struct{ Token string }
	c := g.client()
	c.post("/v1/users", object{"login": login, "role": role, "new_token": true}, &made)
	g.must(c.err)
	return &client{url: c.url, token: made.Token}
}

func (g *givers) connect(id, plan string) *customer {
	g.of[id] = &customer{client: g.client(), site: g.sandbox, t: g.t, id: id}
	g.of[id].connect(plan)
	return g.of[id]
}

func (g *givers) backdate(_ *client, c *customer) (string, any) {
	return "/v1/service-changes", object{"process": "termination", "subscription": c.id, "reason": "moving", "date": "2028-04-12"}
}

// preview returns the start of a mass change. For a user who may not preview it, it returns that request.
func (g *givers) preview(by *client, request object) (string, any) {
	request["reason"] = "for many"
	var m massChange
	if by.post("/v1/mass-changes", request, &m); by.err != nil {
		by.err = nil
		return "/v1/mass-changes", request
	}
	by.awaitMass(&m, func() bool { return m.State != "previewing" })
	return "/v1/mass-changes/" + m.ID + "/start", object{}
}

func (g *givers) creditMany(by *client, c *customer) (string, any) {
	return g.preview(by, object{"action": "credit", "amount": "2.38", "tax_code": "STD", "list": "accounts", "ids": []string{c.id}})
}

func (g *givers) discountMany(by *client, c *customer) (string, any) {
	return g.preview(by, object{"action": "discount", "percent": "100", "until": "2028-12-31",
		"list": "subscriptions", "ids": []string{c.id}})
}

func (g *givers) compensate(by *client, c *customer) (string, any) {
	outage := g.boss.pastOutage(object{"customers": []string{c.id}}, april(14, 0, 0), april(15, 0, 0))
	return g.preview(by, object{"action": "compensate", "outage": outage})
}

func (g *givers) declareAndCompensate(by *client, c *customer) (string, any) {
	outage := by.pastOutage(object{"customers": []string{c.id}}, april(14, 0, 0), april(15, 0, 0))
	if by.err != nil {
		by.err = nil
		return "/v1/outages", object{}
	}
	return g.preview(by, object{"action": "compensate", "outage": outage})
}

// send makes a request, and has boss approve it if it waits.
func (g *givers) send(by *client, path string, body any) (status int, approver string) {
	text, isText := body.(string)
	if !isText {
		encoded, _ := json.Marshal(body)
		text = string(encoded)
	}
	status, response, err := by.send(http.MethodPost, path, fmt.Sprint(time.Now().UnixNano()), []byte(text))
	g.must(err)
	var held struct{ Proposal *struct{ ID string } }
	if _ = json.Unmarshal(response, &held); held.Proposal == nil || status > http.StatusAccepted {
		if status >= http.StatusBadRequest && status != http.StatusForbidden {
			g.t.Errorf("POST %s %s: %s", path, text, response)
		}
		return status, ""
	}
	g.boss.post("/v1/proposals/decide", object{"id": held.Proposal.ID, "outcome": "approved"}, nil)
	g.must(g.boss.err)
	return status, "boss"
}

func (g *givers) expect(role, approver, kind, column, text string) {
	var sum amount
	if _ = sum.UnmarshalText([]byte(text)); sum != 0 {
		g.want[strings.Join([]string{role, approver, kind, column}, " ")] += sum
	}
}

func TestEachGiveAwayHasItsName(t *testing.T) {
	t.Parallel()
	g := &givers{world: newOutageWorld(t), of: map[string]*customer{}, want: map[string]amount{}}
	g.post("/v1/offerings", outagePlan("line", givenFee))
	g.post("/v1/offerings", outagePlan("bound", givenFee)+boundTerm)
	g.sellBelowList()
	g.users = map[string]*client{"admin": g.client()}
	for role := range strings.FieldsSeq("agent cashier finance marketer noc analyst security operator auditor") {
		g.users[role] = g.user(role, role)
	}
	g.boss = g.user("boss", "admin")
	g.sell()
	g.moveTo(april(16, 9, 0))
	g.giveInEveryWay()
	g.giveOwnPrices()
	checkHeld := g.leaveWorkBehind()
	g.moveTo(time.Date(2028, time.May, 20, 9, 0, 0, 0, time.UTC))
	checkHeld()
	g.checkNames()
	g.replayUpgrade()
	g.checkMay()
	g.verify()
	g.suppressFees()
	g.checkCases()
}

// sellBelowList sells an old version that costs 20.00 without tax, and a promotion of 20 %.
func (g *givers) sellBelowList() {
	g.post("/v1/offerings", outagePlan("old", strings.Replace(givenFee, "35.70", "23.80", 1))+"grandfathered: true\n")
	g.post("/v1/offerings", outagePlan("promoted", givenFee)+"promotions: [{id: intro, name: Intro, kind: discount, percent: 20%}]\n")
	g.connect("old", "old")
	g.connect("promoted", "promoted")
	g.settle()
	g.post("/v1/offerings", outagePlan("old", givenFee)+"valid_from: 2028-04-25T00:00:00Z\n")
}

// sell gives each role a customer for each of its ways. The other roles try theirs on the admin's.
func (g *givers) sell() {
	var online []*homeLine
	for _, w := range waysToGive() {
		for role := range strings.FieldsSeq(w.roles) {
			if c := g.connect(role+"-"+w.name, w.plan); w.name == "used" {
				online = append(online, &homeLine{login: c.id, port: "vlan7"})
			}
		}
	}
	for id := range strings.FieldsSeq("adopted dropped adopted-row dropped-row unbooked uncharged") {
		g.connect(id, "line")
	}
	g.settle()
	for _, c := range g.of {
		c.post("/v1/accounts/"+c.id+"/invoices", object{}, &c.invoice)
		g.must(c.err)
	}
	g.moveTo(april(14, 9, 0))
	g.reportAll(online, acctStart)
	g.moveTo(april(14, 9, 30))
	g.reportAll(online, acctStop)
}

func (g *givers) giveInEveryWay() {
	for _, w := range waysToGive() {
		for _, role := range slices.Sorted(maps.Keys(g.users)) {
			c := g.of[role+"-"+w.name]
			if c == nil && w.name == "outage" { // the outage of the next way is refused in the same place
				continue
			}
			may := c != nil
			if !may {
				c = g.of["admin-"+w.name]
			}
			path, body := w.request(g, g.users[role], c)
			status, approver := g.send(g.users[role], path, body)
			if (status == http.StatusForbidden) == may || (approver != "") != (may && w.waits) {
				g.t.Errorf("%s by %s: status %d, approved by %q", w.name, role, status, approver)
			}
			if may {
				g.expect(role, approver, w.kind, w.bar, w.cost)
				g.expect(role, approver, w.kind, "granted", w.granted)
			}
		}
	}
	g.settle()
}

// giveOwnPrices has the marketer publish two, which the admin sells. They cost 15 days of April, and May.
func (g *givers) giveOwnPrices() {
	for id, x := range map[string]struct{ price, approver, cost, granted string }{
		"acme": {"23.80", "", "15.00", "142.80"}, "tiny": {"11.90", "boss", "30.00", "285.60"},
	} {
		g.post("/v1/customers", object{"id": id, "kind": "company", "name": id})
		g.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"})
		g.post("/v1/accounts/"+id+"/credit-limit", object{"amount": "1000"})
		plan := outagePlan(id, strings.Replace(givenFee, "35.70", x.price, 1)) +
			"price_of: line\ncompany: " + id + "\neligibility: {customer_types: [company]}\n"
		if _, approver := g.send(g.users["marketer"], "/v1/offerings", plan); approver != x.approver {
			g.t.Errorf("the own price of %s is approved by %q", id, approver)
		}
		g.post("/v1/subscriptions", object{"id": id, "account": id, "home": mainRegion, "login": id, "password": "secret", "offering": id})
		g.expect("marketer", x.approver, "own_price", "own_prices", x.cost)
		g.expect("marketer", x.approver, "own_price", "granted", x.granted)
	}
}

// leaveWorkBehind disables a user who has given four discounts for May. owner adopts two, and nobody the others.
func (g *givers) leaveWorkBehind() (check func()) {
	leaver, finance := g.user("leaver", "finance"), g.users["finance"]
	terms := object{"percent": "10", "from": "2028-05-01", "until": "2028-05-31", "reason": "loyal"}
	changes := map[string]*massChange{}
	for _, id := range []string{"adopted", "dropped"} {
		leaver.post("/v1/subscriptions/"+id+"/discounts", terms, nil)
		changes[id] = new(leaver.mass(object{"action": "discount", "percent": "10", "when": "2028-05-01", "until": "2028-05-31"},
			"subscriptions", id+"-row"))
	}
	g.must(leaver.err)
	g.post("/v1/users/leaver/disable", object{})
	for _, m := range changes {
		finance.awaitMass(m, func() bool { return m.State == "paused" })
	}
	g.await("the alarm", g.alarmed)

	b := g.signIn("owner")
	b.Open("/console/mass-changes/" + changes["adopted"].ID)
	b.See("Its user is disabled")
	b.Check("mass-change-held")
	b.Click("Continue")
	b.Open("/console/customers/adopted/discount?service=adopted")
	b.Check("discount-held")
	b.Click("Adopt the discount")
	b.See("The discount was given.")
	b.Close()
	g.expect("owner", "", "discount", "personal_discounts", "3.00")
	g.expect("owner", "", "discount", "granted", "3.57")
	g.expect("leaver", "", "discount", "personal_discounts", "3.00") // the row that was scheduled keeps its author
	g.expect("leaver", "", "discount", "granted", "3.57")
	return func() {
		c := g.of["dropped"]
		c.awaitMass(changes["dropped"], func() bool { return true })
		c.want("the change that nobody adopted", changes["dropped"].Notes, "[{its user was disabled, and nobody adopted the change}]")
		c.want("its state", changes["dropped"].State, "cancelled")
		balances := []amount{c.balance("adopted"), c.balance("adopted-row"), c.balance("dropped"), c.balance("dropped-row")}
		c.want("21 days of April, and May", balances, "[-57.12 -57.12 -60.69 -60.69]")
		g.await("the end of the alarm", func() bool { return !g.alarmed() })
	}
}

func (g *givers) alarmed() bool {
	_, metrics, err := g.client().send(http.MethodGet, "/metrics", "", nil)
	g.must(err)
	return regexp.MustCompile(`work_of_disabled_user.*\} 1`).Match(metrics)
}

func (g *givers) report(query string) (items, totals []map[string]string) {
	var report struct{ Items, Totals []map[string]string }
	c := g.client()
	c.get(listPricePath+"?limit=1000&"+query, &report)
	g.must(c.err)
	return report.Items, report.Totals
}

func (g *givers) checkNames() {
	wanted := g.want
	g.want = map[string]amount{}
	items, _ := g.report("from=2028-04-01&through=2028-05-31&by=employee,approver,kind")
	for _, r := range items {
		for column := range strings.FieldsSeq("own_prices personal_discounts outage_credits other_credits write_offs granted") {
			g.expect(r["employee"], r["approver"], r["kind"], column, r[column])
		}
	}
	both := maps.Clone(wanted)
	maps.Copy(both, g.want)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		if g.want[key] != wanted[key] {
			g.t.Errorf("%s: %v, want %v", key, g.want[key], wanted[key])
		}
	}
}

func (g *givers) sql(statements string) string {
	database, err := os.ReadFile(filepath.Join(g.dir, "keys", "store.url"))
	g.must(err)
	cmd := exec.CommandContext(g.t.Context(), "psql", "-XAqt", "-vON_ERROR_STOP=1", strings.TrimSpace(string(database)))
	cmd.Stdin = strings.NewReader(statements)
	out, err := cmd.CombinedOutput()
	if err != nil {
		g.t.Fatalf("psql: %v\n%s", err, out)
	}
	return strings.Join(strings.Fields(string(out)), " ")
}

// replayUpgrade wants the migration to find the credits and write-offs again. It cannot know who ordered a job's notes.
func (g *givers) replayUpgrade() {
	migration, err := os.ReadFile("../../../central/database/cockroach/migrations/20270104010004_giveaways_of_earlier_releases.sql")
	g.must(err)
	got := g.sql("BEGIN; DELETE FROM giveaways;\n" + string(migration) + `;
		SELECT kind, count(*), sum(amount)::INT8 / 10000, count(nullif(author, '')) FROM giveaways GROUP BY kind ORDER BY kind;
		ROLLBACK`)
	g.of["old"].want("kind, count, cents and names", got,
		"credit_note|8|4046|2 manual_credit|6|4284|6 outage|6|714|6 write_off|5|2300|5")
}

func (g *givers) checkMay() {
	c := g.of["old"]
	c.pay("100.00", "")
	_, totals := g.report("from=2028-05-01&through=2028-05-31")
	var got []string
	for column := range strings.FieldsSeq("list old_versions promotions own_prices personal_discounts outage_credits " +
		"other_credits charges unexplained earned tax deferred write_offs bonuses other cash") {
		got = append(got, strings.TrimSuffix(totals[0][column], ".00"))
	}
	// 44 services run. The discounts are 3 × (15 + 30 + 30 + 30) + 2 × 3, and the tax is 19 % of what is earned.
	c.want("May", got, "[1320 10 6 30 321 0 0 0 0 953 181.07 0 0 0 0 100]")

	b := g.signIn("owner")
	b.Open("/console/reports")
	b.Click("From list price to cash")
	b.See("1,320.00 EUR", "953.00 EUR")
	b.Check("list-price-to-cash")
	b.Click("− Personal discounts")
	b.See("finance-free", "loyal")
	b.Check("list-price-rows")
	b.Language("ar")
	b.Open("/console/reports/list-price-to-cash?from=2028-04-01&through=2028-04-30")
	b.Check("list-price-to-cash-ar")
	b.Language("en")
	b.Open("/console/mass-change-rules")
	b.Check("approval-rules")
	b.Tick("More than half off for over three months", false)
	b.Click("Save")
	b.Close()
	status, _ := g.send(g.users["finance"], "/v1/subscriptions/old/discounts", object{"percent": "100", "until": "2028-12-31", "reason": "loyal"})
	c.want("a large discount without the rule", status, "201")
}

// suppressFees takes May's fee of one service out of the books, and that of another out of the ledger too.
func (g *givers) suppressFees() {
	g.sql(fmt.Sprintf(`DELETE FROM daily_charges WHERE subscription IN ('unbooked', 'uncharged') AND day = '2028-05-01';
		DELETE FROM ledger_entries WHERE subscription = 'uncharged' AND at_us >= %d`, april(30, 12, 0).UnixMicro()))
	c := g.of["unbooked"]
	items, totals := g.report("from=2028-05-01&through=2028-05-31&by=customer&nonzero=unexplained&sort=customer")
	var got []string
	for _, r := range items {
		got = append(got, r["customer"], r["unexplained"])
	}
	c.want("unexplained", got, "[unbooked 30.00 uncharged 30.00]")
	c.want("the list price and the revenue", []string{totals[0]["list"], totals[0]["earned"]}, "[1320.00 893.00]")
}

// checkCases first has one user give under 70 % of all, but more than five times the others' average.
func (g *givers) checkCases() {
	credit := func(by *client, sum string) {
		by.post("/v1/accounts/old/adjustments", object{"kind": "manual_credit", "amount": sum, "reason": "sorry"}, nil)
		g.must(by.err)
	}
	for _, colleague := range []*client{g.users["admin"], g.users["finance"], g.users["operator"], g.boss} {
		credit(colleague, "500")
	}
	generous := g.user("generous", "finance")
	for range 10 {
		credit(generous, "300")
	}
	g.post("/v1/assurance/runs", object{})
	c := g.of["old"]
	for _, x := range [][2]string{{"unexplained", "[{35.70} {35.70}]"}, {"adjustment-cluster", "[{3000.00}]"}} {
		var cases struct{ Items []struct{ Amount amount } }
		g.await("the cases of "+x[0], func() bool {
			c.get("/v1/assurance/cases?rule="+x[0], &cases)
			return c.err != nil || len(cases.Items) > 0
		})
		c.want(x[0], cases.Items, x[1])
	}
}
