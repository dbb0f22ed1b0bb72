package moneytest

import "meridian/internal/web/webtest"

// asksAndIsAnswered follows "Approvals" of the manual, for a discount that needs a second person. It is rejected, asked
// for again, and approved. The line pays 35.70 a month.
func (c *customer) asksAndIsAnswered(asker *webtest.Browser) {
	approver := c.site.signIn("finance")
	defer approver.Close()
	c.bill()
	const title = "Give ann a discount worth"
	ask := func(lastDay string) {
		asker.Open("/console/customers/ann/discount?service=ann")
		asker.Fill("Percentage off", "60")
		asker.Fill("Last day", lastDay)
		asker.Fill("Reason", "Threatens to leave")
		asker.Click("Preview")
		asker.Click("Give the discount")
	}
	ask("2028-12-31")
	asker.See("Waits for approval:", title+" 149.94 EUR") // 21.42 for each month from June
	asker.Check("customer-approval-waits")
	ask("2028-12-31")
	asker.See("The same request already waits for approval")

	approver.Open("/console/approvals")
	approver.Click(title + " 149.94 EUR")
	approver.See("Threatens to leave", "More than half off for over three months", "Given away by owner", "14.28", "35.70")
	approver.Check("approval-discount")
	approver.Click("Reject")
	approver.Fill("Reason", "Four months at most")
	approver.Click("Reject")
	asker.Open("/console/customers/ann")
	asker.See("Rejected by finance:", "Four months at most")

	ask("2028-09-30")
	approver.Open("/console/approvals")
	approver.Click(title + " 85.68 EUR")
	approver.Click("Approve")
	asker.Open("/console/customers/ann/service?service=ann")
	asker.See("Approved by finance:", "Personal discount until 30 Sep")

	c.post("/v1/roles", object{
		"name": "junior", "permissions": []string{"services:write", "payments:take"}, "limits": object{"payments:take": "0"},
	}, nil)
	c.post("/v1/users", object{"login": "clerk", "role": "junior", "token": "the-token-of-the-clerk-1"}, nil)
	var held struct{ Proposal struct{ ID string } }
	clerk := &client{url: c.url, token: "the-token-of-the-clerk-1"}
	clerk.post("/v1/service-changes",
		object{"process": "termination", "subscription": c.id, "reason": "moving", "date": "2028-04-20"}, &held)
	c.site.must(clerk.err)
	asker.Open("/console/approvals/" + held.Proposal.ID)
	asker.See("Backdate the end of a service", "Moving away", "20 Apr", "What it would do now", "Next bill")
	asker.NotSee("It cannot be carried out now.")
	asker.Check("approval-backdated-end")
}
