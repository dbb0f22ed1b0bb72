package suite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/staff/inbox"
	"meridian/central/office/testkit"
)

type proposed struct {
	Proposal struct{ ID, Outcome, Waived string }
}

// ask sends a request that must be held for approval, and returns the proposal's id.
func ask(t *testing.T, u testkit.User, path, key, body string) string {
	t.Helper()
	got := u.Do(post, path, key, body)
	var out proposed
	if err := json.Unmarshal([]byte(got.Body), &out); err != nil || got.Status != http.StatusAccepted || out.Proposal.ID == "" {
		t.Fatalf("POST %s: %+v", path, got)
	}
	return out.Proposal.ID
}

func decision(id, outcome string) string { return fmt.Sprintf(`{"id":%q,"outcome":%q}`, id, outcome) }

func rejection(id, reason string) string {
	return fmt.Sprintf(`{"id":%q,"outcome":"rejected","reason":%q}`, id, reason)
}

func deposit(account, amount string) string {
	return fmt.Sprintf(`{"account":%q,"amount":%q,"method":"cash","reference":"receipt 17"}`, account, amount)
}

func expectBalance(t *testing.T, c *testkit.World, account, want string) {
	t.Helper()
	var out struct{ Balance string }
	if c.Get("/v1/accounts/"+account, &out); out.Balance != want {
		t.Fatalf("the balance is %s, want %s", out.Balance, want)
	}
}

func TestAPaymentAboveTheLimitIsBookedOnceWhenApproved(t *testing.T) {
	c := testkit.Start(t)
	anna := c.Subscriber("Anna Petrova", "anna", "north", "")
	cashier, colleague := c.User("cashier", access.Cashier, "north"), c.User("colleague", access.Cashier)
	finance, southern := c.User("finance", access.Finance, "north"), c.User("southern", access.Finance, "south")

	cashier.Post("/v1/deposits", deposit(anna.Account, "1000.00"), nil)
	cashier.Refused(404, post, "/v1/deposits", deposit("nobody", "1000.01"))
	id := ask(t, cashier, "/v1/deposits", "slip-1", deposit(anna.Account, "1000.01"))
	if again := ask(t, cashier, "/v1/deposits", "slip-1", deposit(anna.Account, "1000.01")); again != id {
		t.Errorf("the retry made a second proposal")
	}
	expectBalance(t, c, anna.Account, "1000.00")

	var list api.List[inbox.Approval]
	finance.Get("/v1/approvals", &list)
	if a := list.Items[0]; len(list.Items) != 1 || a.Kind != "payment" || !a.CanApprove ||
		a.Request.Amount != "1000.01" || a.Request.Payer.Name != "Anna Petrova" {
		t.Errorf("the inbox is %+v", list)
	}
	for user, want := range map[*testkit.Client]int{finance.Client: 1, southern.Client: 0, cashier.Client: 0} {
		var n inbox.Count
		if user.Get("/v1/approvals/count", &n); n.Waiting != want {
			t.Errorf("%d wait, want %d", n.Waiting, want)
		}
	}
	for _, u := range []testkit.User{cashier, colleague, southern} {
		u.Refused(403, post, "/v1/proposals/decide", decision(id, "approved"))
	}
	colleague.Refused(403, post, "/v1/approvals/"+id+"/withdraw", nil)
	southern.Refused(404, get, "/v1/approvals/"+id, nil)

	var approved atomic.Int32
	var wg sync.WaitGroup
	for _, client := range []*testkit.Client{finance.Client, c.Client, finance.Client, c.Client} {
		wg.Go(func() {
			if client.Do(post, "/v1/proposals/decide", "", decision(id, "approved")).Status == http.StatusCreated {
				approved.Add(1)
			}
		})
	}
	wg.Wait()
	if approved.Load() != 1 {
		t.Errorf("it was approved %d times", approved.Load())
	}
	expectBalance(t, c, anna.Account, "2000.01")
	if cashier.Get("/v1/approvals?view=mine", &list); len(list.Items) != 1 || list.Items[0].Status != "approved" {
		t.Errorf("the cashier's requests are %+v", list)
	}
	if audit := c.Do(get, "/v1/audit", "", nil).Body; !strings.Contains(audit, `"operator":"cashier","from":"approved by `) {
		t.Errorf("the audit log does not name the cashier and the approver: %s", audit)
	}
}

func TestWhoMayApproveAnAmount(t *testing.T) {
	c := testkit.Shared(t)
	anna := c.Subscriber("Anna", "anna", "north", "50000")
	cashier, finance, second := c.User("cashier", access.Cashier), c.User("finance", access.Finance), c.User("second", access.Finance)

	billion := ask(t, cashier, "/v1/deposits", "", deposit(anna.Account, "1000000"))
	finance.Refused(403, post, "/v1/proposals/decide", decision(billion, "approved"))
	finance.Refused(400, post, "/v1/proposals/decide", rejection(billion, " "))
	finance.Post("/v1/proposals/decide", rejection(billion, "too many zeros"), nil)
	var rejected api.List[inbox.Approval]
	cashier.Get("/v1/approvals?view=rejected", &rejected)
	if len(rejected.Items) != 1 || rejected.Items[0].Answer != "too many zeros" {
		t.Errorf("the cashier's rejected requests are %+v", rejected)
	}
	c.Refused(409, post, "/v1/proposals/decide", decision(billion, "approved"))

	withdrawn := ask(t, cashier, "/v1/deposits", "", deposit(anna.Account, "2000"))
	cashier.Post("/v1/approvals/"+withdrawn+"/withdraw", nil, nil)
	c.Refused(409, post, "/v1/proposals/decide", decision(withdrawn, "approved"))

	orphan := ask(t, cashier, "/v1/deposits", "", deposit(anna.Account, "2000"))
	c.Post("/v1/users/cashier/disable", nil, nil)
	c.Refused(409, post, "/v1/proposals/decide", decision(orphan, "approved"))
	expectBalance(t, c, anna.Account, "50000.00")

	// A reversal without an amount is as large as its payment. Keys match in any letter case.
	whole := ask(t, finance, "/v1/chargebacks", "", fmt.Sprintf(`{"payment":%q,"reason":"bank"}`, anna.Payment))
	ask(t, finance, "/v1/orders", "", fmt.Sprintf(`{"subscription":%q,"Action":"debit","AMOUNT":"10000.01","reason":"fee"}`, anna.Subscription))
	finance.Refused(403, post, "/v1/proposals/decide", decision(whole, "approved"))
	second.Refused(403, post, "/v1/proposals/decide", decision(whole, "approved"))
	c.Post("/v1/proposals/decide", decision(whole, "approved"), nil)
	expectBalance(t, c, anna.Account, "0.00")
}

func TestARequestWaitsOnlyOnce(t *testing.T) {
	c := testkit.Shared(t)
	anna, other := c.Subscriber("Anna", "once", "north", ""), c.Subscriber("Omar", "once-2", "north", "")
	path := "/v1/accounts/" + anna.Account + "/adjustments"
	credit := func(amount, reason string) string {
		return fmt.Sprintf(`{"kind":"manual_credit","amount":%q,"reason":%q}`, amount, reason)
	}
	farid, nina := c.User("once-farid", access.Finance), c.User("once-nina", access.Finance)
	farid.Post(path, credit("30", "small"), nil)
	id := ask(t, farid, path, "", credit("20000", "outage"))
	for _, again := range []*testkit.Client{farid.Client, nina.Client, c.Client} { // the admin would need no approval
		again.Refused(409, post, path, credit("20000.00", "in other words"))
	}
	expectBalance(t, c, anna.Account, "30.00")
	ask(t, farid, path, "", credit("20001", "outage"))
	ask(t, farid, "/v1/accounts/"+other.Account+"/adjustments", "", credit("20000", "outage"))

	var a inbox.Approval
	c.Get("/v1/approvals/"+id, &a)
	if want := []inbox.Given{{Kind: "manual_credit", Count: 1, Amount: "30.00", Currency: "EUR"}}; !slices.Equal(a.Given, want) {
		t.Errorf("the month's give-aways are %+v, want %+v", a.Given, want)
	}
	var ofAnna api.List[inbox.Approval]
	c.User("once-agent", access.Agent, "north").Get("/v1/customers/"+anna.Customer+"/approvals", &ofAnna)
	if len(ofAnna.Items) != 2 || ofAnna.Items[0].CanOpen || ofAnna.Items[0].Request.Payer.ID != anna.Customer {
		t.Errorf("an agent sees %+v", ofAnna)
	}
	c.Get("/v1/customers/"+other.Customer+"/approvals?about=accounts/"+anna.Account, &ofAnna)
	c.Equal("requests about another customer's account", len(ofAnna.Items), 0)

	c.Post("/v1/proposals/decide", rejection(id, "ask again next week"), nil)
	ask(t, farid, path, "", credit("20000", "outage"))
}

func TestEveryRouteThatCanWaitHasATitle(t *testing.T) {
	c := testkit.Shared(t)
	request := &inbox.Request{Amount: "5.00", Currency: "EUR", Payer: &inbox.Party{Name: "Anna"}}
	for _, route := range c.Env.API.Routes() {
		if !route.MayWait && !route.DualApproval && route.Amount == "" {
			continue
		}
		a := inbox.Approval{Kind: inbox.KindOf(api.HeldRequest{Route: route.Pattern()}), Request: request, ProposedBy: "nobody"}
		if title := a.Title(t.Context()); a.Kind == inbox.Other || strings.Contains(title, "nobody") {
			t.Errorf("%s has the kind %s and the title %q: add it to inbox/kinds.go", route.Pattern(), a.Kind, title)
		}
	}
}

func TestOrdersAndImportsFollowTheRole(t *testing.T) {
	c := testkit.Shared(t)
	anna, sami := c.Subscriber("Anna", "anna2", "north", "100"), c.Subscriber("Sami", "sami", "south", "100")
	order := func(rest string) string { return fmt.Sprintf(`{"subscription":%q,%s}`, anna.Subscription, rest) }
	agent, finance := c.User("agent", access.Agent, "north"), c.User("fay", access.Finance, "north")

	c.User("carl", access.Cashier).Refused(403, post, "/v1/orders", order(`"action":"terminate"`))
	finance.Refused(403, post, "/v1/orders", order(`"action":"terminate"`))
	agent.Refused(403, post, "/v1/orders", order(`"action":"debit","amount":"1","reason":"fee"`))
	agent.Refused(403, post, "/v1/orders", order(`"action":"move","to":"south"`))
	finance.Refused(403, post, "/v1/orders", order(`"action":"transfer","amount":"1","to":"`+sami.Account+`"`))
	finance.Refused(403, post, "/v1/deposits", `{"ACCOUNT":"`+sami.Account+`","amount":"1","method":"cash"}`)
	finance.Post("/v1/orders", order(`"action":"debit","amount":"1","reason":"fee"`), nil)
	agent.Post("/v1/orders", order(`"action":"bar","reason":"asked"`), nil)

	c.Post("/v1/roles",
		`{"name":"importer","permissions":["customers:import","personal:read","money:read","payments:take"],"limits":{"payments:take":"50"}}`, nil)
	importer := c.User("importer", "importer", "north")
	row := func(login, rest string) string {
		return `{"rows":[{"name":"N","login":"` + login + `","password":"secret","offering":"home",` + rest + `}]}`
	}
	for _, body := range []string{
		row("new", `"region":"south"`), row("sami", `"region":"north"`), row("new", `"region":"north","customer_id":"`+sami.Customer+`"`),
		row("new", `"region":"north","balance":"50.01"`), row("new", `"region":"north","balance":"-1"`),
	} {
		importer.Refused(403, post, "/v1/imports/subscribers", body)
	}
	var result struct{ Imported []any }
	if importer.Post("/v1/imports/subscribers", row("new", `"region":"north","balance":"50"`), &result); len(result.Imported) != 1 {
		t.Errorf("imported %+v", result)
	}
}

func TestRolesDoNotWeakenDualApproval(t *testing.T) {
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Installation.SingleAdmin = true })
	publishFree := func(client *testkit.Client, id string) (out proposed) {
		plan, _, _ := strings.Cut(testkit.Offerings, "---")
		client.Post("/v1/offerings", strings.NewReplacer("id: home", "id: "+id, "20.00", "0.00").Replace(plan), &out)
		return out
	}
	marketer, finance := c.User("marketer", access.Marketer), c.User("finance", access.Finance)
	c.User("regional", access.Admin, "north")
	if p := publishFree(c.Client, "by-admin").Proposal; p.Waived == "" {
		t.Errorf("other staff ended the lone admin's waiver: %+v", p)
	}

	p := publishFree(marketer.Client, "by-marketer").Proposal
	if p.ID == "" || p.Outcome != "" {
		t.Fatalf("a marketer published a free plan alone: %+v", p)
	}
	for _, u := range []testkit.User{marketer, c.User("marketer-2", access.Marketer), finance} {
		u.Refused(403, post, "/v1/proposals/decide", decision(p.ID, "approved"))
	}
	var decided proposed
	if c.Post("/v1/proposals/decide", decision(p.ID, "approved"), &decided); decided.Proposal.Outcome != "approved" || decided.Proposal.Waived != "" {
		t.Errorf("the admin's approval is %+v", decided)
	}

	// A second admin under another name ends the waiver, and can approve.
	c.Post("/v1/roles", `{"name":"deputy","permissions":[]}`, nil)
	deputy := c.User("deputy", "deputy")
	c.Post("/v1/roles/deputy", map[string]any{"permissions": access.AllPermissions()}, nil)
	if p = publishFree(c.Client, "after").Proposal; p.Outcome != "" {
		t.Fatalf("the waiver outlived a second approver: %+v", p)
	}
	c.Refused(403, post, "/v1/proposals/decide", decision(p.ID, "approved"))
	deputy.Post("/v1/proposals/decide", decision(p.ID, "approved"), nil)
}
