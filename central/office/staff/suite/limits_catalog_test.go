package suite_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// publish returns the id of the proposal that a catalog file has become, or "" if it was published.
func publish(u testkit.User, file string) string {
	var out struct{ Proposal struct{ ID string } }
	u.Post("/v1/offerings", file, &out)
	return out.Proposal.ID
}

func TestOwnPricesCountAgainstTheLimit(t *testing.T) {
	c := testkit.Start(t)
	const plan = "{id: %s, name: Line, currency: EUR, recurring: [{name: fee, price: %d, every: month}]%s}"
	c.Post("/v1/offerings", fmt.Sprintf(plan, "list", 500, ""), nil)
	own := func(id, company string, price int) string {
		return fmt.Sprintf(plan, id, price, ", price_of: list, eligibility: {customer_types: [company]}, company: "+company)
	}
	for _, id := range []string{"acme", "bolt"} {
		c.Post("/v1/customers", object{"id": id, "kind": "company", "name": id}, nil)
	}
	c.Post("/v1/roles", object{"name": "lead", "limits": object{"balances:adjust": "1100"},
		"permissions": []access.Permission{access.CatalogRead, access.CatalogWrite, access.ApprovalsDecide}}, nil)
	marketer, lead := c.User("marketer", access.Marketer), c.User("lead", "lead")

	// The marketer's limit is 1000.00 a day for each company.
	c.Equal("12 × 50.00 waits", publish(marketer, own("first", "acme", 450)), "")
	again := publish(marketer, own("second", "acme", 450))
	c.Equal("as much again for the same company waits", again != "", true)
	large := publish(marketer, own("large", "bolt", 400))
	c.Equal("12 × 100.00 waits", large != "", true)
	c.Equal("12 × 50.00 for another company waits", publish(marketer, own("third", "bolt", 450)), "")

	lead.Post("/v1/proposals/decide", decision(again, "approved"), nil)
	lead.Refused(http.StatusForbidden, post, "/v1/proposals/decide", decision(large, "approved"))
	c.Post("/v1/proposals/decide", decision(large, "approved"), nil)
	c.Equal("the approvers", c.Texts(`SELECT approver FROM giveaways WHERE author = 'marketer' ORDER BY source`),
		[]string{"", "admin", "lead", ""})
}

func TestBonusesHaveAnAuthor(t *testing.T) {
	c := testkit.Start(t)
	const plan = `{id: plan, name: %s, currency: EUR, recurring: [{name: fee, price: 20, every: month}], promotions: [
		{id: kept, name: Kept, kind: top-up, bonus: [{from: 10, amount: 2}]},
		{id: raised, name: Raised, kind: top-up, bonus: [{from: 10, amount: %d}]}]}`
	ann, bob := c.User("ann", access.Marketer), c.User("bob", access.Marketer)
	c.Equal("the first version waits", publish(ann, fmt.Sprintf(plan, "Plan", 1)), "")
	c.Equal("the second version waits", publish(bob, fmt.Sprintf(plan, "Renamed", 5)), "")
	s := c.Sell(testkit.Sale{Name: "Eve", Login: "eve", Offering: "plan", Deposit: "10", PayFirst: true})
	now := time.Now().UTC()
	for promotion, amount := range map[string]string{"kept": "2", "raised": "5"} {
		c.Settle("north", journal.Entry{
			Kind: journal.KindBonus, At: now.UnixMicro(), Account: s.Account, Subscription: s.Subscription,
			Bucket: s.Account + "/cash", Unit: "EUR", Amount: testkit.Micro(amount),
			Ref: "payment", Detail: "A bonus (" + promotion + ")",
		})
	}

	c.Equal("entries in suspense", c.Texts(`SELECT reason FROM reviews`), []string{})

	var report struct{ Items []map[string]string }
	c.Get("/v1/reports/list-price-to-cash?by=employee,kind,reason&from="+now.Format(time.DateOnly), &report)
	got := map[string]string{}
	for _, row := range report.Items {
		got[row["reason"]] = row["employee"] + " " + row["kind"] + " " + row["bonuses"]
	}
	c.Equal("who gave what", got, map[string]string{"kept": "ann bonus 2.00", "raised": "bob bonus 5.00"})
}

func TestAnUpgradeTurnsTheRulesForApprovalOn(t *testing.T) {
	c := testkit.Start(t)
	const off, on = "20270104010007_giveaway_rules_off", "20270105160003_giveaway_rules_on"
	rules := func() []bool {
		var r giveaway.GiveawayRules
		c.Get("/v1/mass-changes/settings", &r)
		return []bool{*r.LargeDiscounts, *r.Backdating, *r.LateOutages}
	}
	c.Post("/v1/mass-changes/settings", object{"approval_above": 100,
		"approve_large_discounts": false, "approve_backdating": false, "approve_late_outages": false}, nil)
	replay(c, on)
	c.Equal("rules that staff of a new installation have turned off", rules(), []bool{false, false, false})

	c.Exec(`UPDATE operators SET created_at = 1`)
	c.Exec(`DELETE FROM giveaway_rules`)
	replay(c, off)
	replay(c, on)
	c.Equal("rules that an upgrade has turned off", rules(), []bool{true, true, true})

	replay(c, off)
	c.Post("/v1/mass-changes/settings", object{"approval_above": 100, "approve_backdating": true}, nil)
	replay(c, on)
	c.Equal("rules that staff have chosen since", rules(), []bool{false, true, false})
}
