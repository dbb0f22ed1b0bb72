package moneytest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// takeOverTables follows the worked example of the manual, and returns the accounts by their old id.
func (s *sandbox) takeOverTables() map[string]string {
	file := s.t.TempDir() + "/lake.zip"
	extract := "branch extract --queries ../../../deploy/branch/normalised.sql --from " + oldTables +
		" --name Lake --currency PLN --zone Europe/Warsaw --as-of 2026-09-17T02:00:00+02:00 --out " + file
	if out, err := s.program(strings.Fields(extract)...).CombinedOutput(); err != nil {
		s.t.Fatalf("meridian %s: %v\n%s", extract, err, out)
	}
	for _, step := range []string{
		"create lake", "upload lake " + file, "map lake --grandfather", "check lake", "dry-run lake", "parallel lake",
		"wave lake --count 150",
	} {
		s.run(strings.Fields("ctl branch " + step)...)
	}
	s.settle()
	var moved struct {
		Items []struct{ Source, Account string }
	}
	c := s.client()
	c.get("/v1/branches/lake/runs/wave/1/accounts?limit=500", &moved)
	s.must(c.err)
	accounts := map[string]string{}
	for _, row := range moved.Items {
		accounts[row.Source] = row.Account
	}
	return accounts
}

// wantDryRun compares the dry run's next bills with those of the old system.
func (c *customer) wantDryRun(old map[string][]oldBill) {
	var list struct {
		Items []struct {
			Source, Cause string
			Next          []struct{ Day, Total string }
		}
	}
	c.get("/v1/branches/lake/bills?limit=500", &list)
	causes := map[string]int{}
	for _, row := range list.Items {
		causes[row.Cause]++
		var got, want []string
		for _, b := range row.Next {
			if b.Day < "2027-10" {
				got = append(got, b.Day, b.Total)
			}
		}
		for _, b := range old[row.Source][:min(len(old[row.Source]), 3)] {
			want = append(want, b.Day, b.Total.String())
		}
		c.want("the dry run's bills of customer "+row.Source, got, fmt.Sprint(want))
	}
	c.want("the dry run's causes", causes, "map[discount_ends:8 equal:124 leaving:2 stopped:8]")
}

// Customers pay on the 16th of each month, except those who were cut off for debt. The plans are retired after the year.
func TestATakenOverBranchGetsItsOldBillsForAYear(t *testing.T) {
	t.Parallel()
	warsaw, err := time.LoadLocation("Europe/Warsaw")
	if err != nil {
		t.Fatal(err)
	}
	s := newSandbox(t, time.Date(2026, time.September, 17, 10, 0, 0, 0, warsaw))
	s.post("/v1/billing/tax/default", object{"country": "PL", "percent": "23"})
	s.post("/v1/billing/settings", object{"scheduled": true})
	october := time.Date(2026, time.October, 1, 0, 0, 0, 0, warsaw)
	accounts, old := s.takeOverTables(), s.oldBills(october)
	c := &customer{client: s.client(), site: s, t: t}
	c.want("accounts, and seven plans with one in arrears", []int{len(accounts), len(c.plansInUse())}, "[150 8]")
	c.wantDryRun(old)

	pay := func(id string, sum amount) {
		c.post("/v1/deposits", object{"account": accounts[id], "amount": sum, "currency": "PLN", "method": "bank"}, nil)
	}
	for prepaid := 61; prepaid <= 75; prepaid++ {
		pay(fmt.Sprint(prepaid), 2000*whole)
	}
	for month := range 12 {
		s.advance(object{"to": october.AddDate(0, month, 15).Format(time.DateOnly)})
		owed := c.receivables()
		for id := range old {
			if sum := owed[accounts[id]]; sum > 0 {
				pay(id, sum)
			}
		}
	}
	for id, account := range accounts {
		var issued struct{ Items []oldBill }
		c.get("/v1/invoices?limit=500&account="+account, &issued)
		slices.Reverse(issued.Items)
		c.want("the bills of customer "+id, issued.Items, fmt.Sprint(old[id]))
	}
	s.wantNoWrongFees()
	c.retireOldTables()
	s.verify()
}

// retireOldTables moves the branch to the buyer's plans.
func (c *customer) retireOldTables() {
	plans := c.plansInUse()
	catalog, err := os.ReadFile(oldTables + "buyer-plans.yaml")
	c.site.must(err)
	c.site.run("ctl", "tax", "set", "--code", "TV8", "--percent", "8%")
	c.post("/v1/offerings", string(catalog), nil)
	c.post("/v1/mass-changes/settings", object{"approval_above": 200}, nil)
	var old struct {
		Items []struct{ Service, Offering string }
	}
	c.get("/v1/branches/lake/plans", &old)
	var table []string
	for _, p := range old.Items {
		if p.Service == "tv" && p.Offering != "" {
			table = append(table, p.Offering+"=tv")
		}
	}
	targets := strings.Fields("home-100 home-300 home-600 biz-1000 tv")
	f := c.forecast(forecasts, object{"plans": plans, "targets": targets, "table": table})
	c.want("the forecast for 153 services, of which two have ended", f.States, "map[planned:151]")
	c.want("the services that the wave skips", c.wave(f.ID, 0).Rows["skipped"], "0")
	c.site.advance(object{"to": "2027-12-03"})
	unbilled := 0
	for id, row := range c.forecastRows(f.ID) {
		switch {
		case row.At.Year() > 2027: // a paid year runs on
			c.want("the state of "+id, row.State, "told")
		case row.State != "moved":
			c.t.Errorf("service %s has not moved: %+v", id, row)
		case row.InvoiceTo > "2027-12-03":
		case row.Invoiced == 0:
			unbilled++
		default:
			c.want("the first new bill of "+id, row.Invoiced, row.Expected.String())
		}
	}
	var held struct{ Items []struct{ Total amount } }
	c.get("/v1/invoices?state=draft", &held)
	c.want("held for review: a month's bill after that of a year", held.Items, "[{59.99}]")
	c.want("services without a bill: that one, five paused and three suspended", unbilled, "9")
	c.want("five new plans and the old yearly one", len(c.plansInUse()), "6")
}
