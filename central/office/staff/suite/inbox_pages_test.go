package suite_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

//meridian:deep
//meridian:norace
func TestFinanceApprovesInTheBrowser(t *testing.T) {
	c := testkit.Start(t)
	anna, omar := c.Subscriber("Anna <script>Petrova", "anna", "north", ""), c.Subscriber("عمر الحسن", "omar", "south", "90000")
	cashier := c.User("olga", access.Cashier)
	ask(t, cashier, "/v1/deposits", "", deposit(anna.Account, "1500"))
	mistake := ask(t, cashier, "/v1/deposits", "", deposit(omar.Account, "150000"))
	ask(t, c.User("farid", access.Finance), "/v1/chargebacks", "", fmt.Sprintf(`{"payment":%q,"reason":"returned by the bank"}`, omar.Payment))
	plan, _, _ := strings.Cut(testkit.Offerings, "---")
	maria := c.User("maria", access.Marketer)
	maria.Post("/v1/offerings", strings.NewReplacer("id: home", "id: free", "20.00", "0.00").Replace(plan), nil)

	b := c.Browser(access.Finance)
	b.Open("/console/approvals")
	b.See("Approvals 1")
	b.NotSee("Publish plans")
	b.Check("approvals")
	b.Click("Take a payment of 1,500.00 EUR from Anna <script>Petrova")
	b.Check("approval")
	b.Click("Approve")
	b.See("The request was approved.")
	expectBalance(t, c, anna.Account, "1500.00")
	b.Open("/console/approvals/" + mistake)
	b.See("You cannot approve it: the amount is above your limit too.")

	c.SignIn(b, cashier)
	b.Open("/console/approvals/" + mistake)
	b.Click("Withdraw")
	b.See("Withdrawn", "Approved")
	b.Check("approvals-mine")

	c.SignIn(b, c.User("root", access.Admin))
	b.Open("/console/approvals")
	b.Click("Publish plans")
	b.See("costs nothing")
	b.Check("approval-publish")
	b.Click("Reject")
	b.Check("approval-reject")
	b.Fill("Reason", "No free plans")
	b.Click("Reject")
	b.See("The request was rejected.")

	c.SignIn(b, maria)
	b.Open("/console/")
	b.Click("Your requests that were rejected in the last week")
	b.See("Rejected", "No free plans", "root")
}
