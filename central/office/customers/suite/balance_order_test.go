package suite_test

import (
	"fmt"
	"testing"

	"meridian/central/api"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// A credit limit is no balance, and the pages go on past zero, where the index ends.
func TestBalancesAreSortedAsTheyChange(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	c.RunJob("balances.compare")
	var accounts []string
	for i, deposit := range []string{"30.00", "", "20.00", "20.00", "", "5.00"} {
		accounts = append(accounts, c.Subscriber("Ann", fmt.Sprint("u", i), "north", deposit).Account)
	}
	c.Post("/v1/accounts/"+accounts[1]+"/credit-limit", `{"amount":"200.00"}`, nil)
	for _, account := range accounts[:2] {
		c.Settle("north", journal.Entry{Kind: journal.KindCharge, Account: account, Bucket: account + "/cash",
			Unit: "EUR", Amount: testkit.Micro("12.00")})
	}
	c.Equal("the copies", c.Texts(`SELECT (balance / 1000000)::INT8::TEXT FROM balance_order ORDER BY balance`),
		"[-12 5 18 20 20]")
	for sort, want := range map[string]string{
		"-balance": "[20.00 20.00 18.00 5.00 0.00 -12.00]",
		"balance":  "[-12.00 0.00 5.00 18.00 20.00 20.00]",
	} {
		var got []string
		for after := ""; got == nil || after != ""; {
			var page api.List[records.Account]
			c.Get("/v1/accounts?limit=1&sort="+sort+"&after="+after, &page)
			got, after = append(got, page.Items[0].Balance), page.Next
		}
		c.Equal(sort, got, want)
	}
}
