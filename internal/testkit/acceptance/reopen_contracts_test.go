//go:build upgrade

package acceptance

import (
	"archive/zip"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/office/sales/termination"
)

const (
	contractPlans = `
- {id: small, name: Small, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 10}]}
- {id: large, name: Large, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 13}],
    one_time: [{name: set-up, price: 50}]}
- {id: flat, name: Flat, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 29}]}
- {id: solo, name: Solo, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 30}]}
`
	january  = "from=2028-01-01&through=2028-01-31"
	february = "from=2028-02-01&through=2028-02-29"
)

// reopenedContracts is a sandbox in which an earlier build left work for the following months.
//
//	rita       has the plan small, which is being retired
//	dora       has a personal discount
//	hans       has handed the line over to nina
//	ben, cleo  have come from the branch lake
type reopenedContracts struct {
	*reopenedSandbox
	forecast, wave, termination string
	accounts                    map[string]string // of the branch, by login
	closed                      snapshot          // January's reports
}

// TestReopenContracts opens an earlier build's sandbox, which has a closed month, a scheduled retirement of a plan, a
// personal discount, a handover and a migrated branch. The API returns what it did, and all five continue by the
// manual's rules.
func TestReopenContracts(t *testing.T) {
	t.Parallel()
	s := &reopenedContracts{reopenedSandbox: earlierSandbox(t)}
	s.api.Post("/v1/billing/tax/default", `{"country":"DE","percent":"19","code":"STD"}`, nil)
	s.write("plans.yaml", contractPlans)
	s.run("meridian ctl catalog publish plans.yaml && meridian ctl billing settings --scheduled")
	s.advance("--to '2028-01-01 10:00'")
	s.subscribe("rita", "small", firstDeposit)
	s.subscribe("dora", "solo", firstDeposit)
	s.subscribe("hans", "flat", firstDeposit)
	s.advance("--to '2028-01-20 10:00'")
	s.migrateBranch()
	s.advance("--to '2028-02-10 10:00'")
	s.closeJanuary()
	s.scheduleRetirement()
	s.api.Post("/v1/subscriptions/dora/discounts", `{"percent":"10","until":"2028-04-30","reason":"Loyalty"}`, nil)
	s.handOver()

	s.reopen(map[string][]string{"/v1/subscriptions": {"dora"}},
		"books/periods/2028-01/checks", "plan-forecasts/"+s.forecast+"/rows", "mass-changes/"+s.wave+"/rows",
		"customers/rita/service-changes", "subscriptions/dora/discounts", "terminations/"+s.termination,
		"accounts/hans/statement", "accounts/nina/statement", "branches/lake",
		"accounts/"+s.accounts["ben"]+"/statement")

	s.postIntoJanuary()
	s.api.Post("/v1/terminations/"+s.termination+"/close", "{}", nil)
	s.logsIn("cleo", "old-password", "Access-Accept")
	s.advance("--to '2028-03-02 10:00'")
	s.closeFebruary()
	s.advance("--to '2028-07-02 10:00'")
	s.requireRetired()
	// The fee of 1 May begins just after the discount's last day.
	s.requireFees("dora", "01-01 -30.00, 02-01 -30.00, 02-10 7.00, 03-01 -27.00, 04-01 -27.00, "+
		"05-01 -30.00, 06-01 -30.00, 07-01 -30.00")
	s.requireHandedOver()
	s.requireBranchBilled()
	s.requireNothingUnexplained()
	s.closed.requireKept(t, s.api)
	s.up.stop(t, patience)
	s.run("meridian verify --dir billing")
}

// requireNothingUnexplained also wants the upgrade to have turned the rules for approval on.
func (s *reopenedContracts) requireNothingUnexplained() {
	var report struct{ Totals []map[string]string }
	s.api.Get("/v1/reports/list-price-to-cash?from=2028-01-01&through=2028-06-30", &report)
	if total := report.Totals[0]; total["unexplained"] != "0.00" || total["personal_discounts"] == "0.00" {
		s.t.Errorf("from list price to cash: %v", total)
	}
	var rules map[string]any
	if s.api.Get("/v1/mass-changes/settings", &rules); rules["approve_large_discounts"] != true {
		s.t.Errorf("the rules for approval: %v", rules)
	}
}

// migrateBranch moves two customers and the only NAS. Their fee of 36.89 is 31.00 without tax.
func (s *reopenedContracts) migrateBranch() {
	var file strings.Builder
	archive := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"branch.csv":    "name,currency,time_zone,extracted_at\nLake,EUR,Europe/Berlin,2028-01-20T09:00:00+01:00",
		"nas.csv":       "address,name,secret,vendor\n127.0.0.1,lake-1," + secret + ",mikrotik",
		"plans.csv":     "id,name,price,down_kbps,up_kbps\np,Lake 50,36.89,50000,10000",
		"customers.csv": "id,name\nben,Ben Rich\ncleo,Cleo Short",
		"accounts.csv":  "id,customer,balance\nben,ben," + firstDeposit + "\ncleo,cleo,40.00",
		"subscriptions.csv": "id,account,plan,login,password,paid_until\n" +
			"1,ben,p,ben,old-password,2028-01-25\n2,cleo,p,cleo,old-password,2028-02-20",
	} {
		w, err := archive.Create(name)
		if err != nil {
			s.t.Fatal(err)
		}
		fmt.Fprintln(w, text)
	}
	if err := archive.Close(); err != nil {
		s.t.Fatal(err)
	}
	s.write("lake.zip", file.String())
	x := &takeover{host: s.host}
	for _, step := range []string{"create lake", "upload lake lake.zip", "map lake --grandfather", "check lake"} {
		x.step(0, step)
	}
	x.step(0, "wave lake --count 2 --override 'The package has no history'", "all accounts have moved")
	s.accounts = map[string]string{}
	for _, login := range []string{"ben", "cleo"} {
		var statement struct{ Account string }
		x.read("meridian ctl account statement --login "+login, &statement)
		s.accounts[login] = statement.Account
	}
}

func (s *reopenedContracts) closeJanuary() {
	s.closeMonth("2028-01")
	// The fees are 10.00, 30.00, 29.00 and 36.89. Of the 31 days of Ben's fee, 24 are in February.
	s.requireCredits(january, map[string]string{"income/recurring": "105.89", "liability/deferred-revenue": "24.00"})
	s.closed = snapshot{}
	for _, report := range []string{"trial-balance?", "summary?", "branches?", "tax?", "journal?limit=500&"} {
		s.closed.read(s.t, s.api, "/v1/books/"+report+january)
	}
	s.closed.read(s.t, s.api, "/v1/books/periods/2028-01/checks")
	s.closed.requireCovers(s.t, "books/trial-balance.*", "books/summary.*", "books/branches.*", "books/tax.*",
		"books/journal.*", "books/periods/2028-01/checks")
}

// closeMonth closes a month once none of its checks shows a difference.
func (s *reopenedContracts) closeMonth(month string) {
	s.t.Helper()
	type check struct {
		Name, Difference string
		OK               bool
	}
	eventually(s.t, patience, func() error {
		var checks struct {
			Behind bool
			Items  []check
		}
		s.api.Get("/v1/books/periods/"+month+"/checks", &checks)
		differs := slices.ContainsFunc(checks.Items, func(c check) bool { return !c.OK })
		if checks.Behind || len(checks.Items) == 0 || differs {
			return fmt.Errorf("the checks of %s are %+v", month, checks)
		}
		return nil
	})
	s.api.Post("/v1/books/periods/"+month+"/close", "{}", nil)
}

// postIntoJanuary tries to change the closed month. Only the payment is accepted, and the books put it into February.
func (s *reopenedContracts) postIntoJanuary() {
	for _, c := range []struct{ path, body, field string }{
		{"/v1/books/periods/2028-01/close", "{}", "month"},
		{"/v1/service-changes", `{"process":"termination","subscription":"dora","reason":"moving","date":"2028-01-20"}`,
			"date"},
	} {
		got := s.api.Refused(http.StatusConflict, http.MethodPost, c.path, c.body)
		if got.Field != c.field || !strings.Contains(got.Message, "closed") {
			s.t.Errorf("%s is refused with %+v, want the closed month as the reason", c.path, got)
		}
	}
	s.api.Post("/v1/deposits", `{"account":"dora","amount":"7.00","method":"other","received_on":"2028-01-28"}`, nil)
}

func (s *reopenedContracts) closeFebruary() {
	s.closeMonth("2028-02")
	// January's 105.89, and 10.00 of Rita, 30.00 of Dora, 29.00 of Hans and Nina together, and twice 36.89.
	s.requireCredits(february, map[string]string{"income/recurring": "248.67"})
}

// scheduleRetirement announces a rise from 10.00 to 13.00 at the first renewal from 15 March on.
func (s *reopenedContracts) scheduleRetirement() {
	var made struct{ ID string }
	s.api.Post("/v1/plan-forecasts", `{"name":"One catalog","plans":["small"],"targets":["large"],"max_rise":"30",
		"taper_months":3,"day":"2028-03-15"}`, &made)
	s.forecast = made.ID
	s.awaitText("/v1/plan-forecasts/"+s.forecast, `"ready":true`)
	s.api.Post("/v1/plan-forecasts/"+s.forecast+"/waves", "{}", &made)
	s.wave = made.ID
	s.awaitText("/v1/mass-changes/"+s.wave, `"state":"ready"`)
	s.api.Post("/v1/mass-changes/"+s.wave+"/start", "{}", nil)
	s.awaitText("/v1/mass-changes/"+s.wave, `"scheduled":1`)
}

func (s *reopenedContracts) requireRetired() {
	// There is no set-up charge. The discount is the whole rise, then two thirds of it, then one third.
	s.requireFees("rita", "01-01 -10.00, 02-01 -10.00, 03-01 -10.00, "+
		"04-01 -10.00, 05-01 -11.00, 06-01 -12.00, 07-01 -13.00")
	s.logsIn("rita", "first", "Access-Accept")
	var forecast struct {
		States  map[string]int
		Results []struct{ Compared, Equal int }
		Empty   []string `json:"empty_plans"`
	}
	s.api.Get("/v1/plan-forecasts/"+s.forecast, &forecast)
	if got, want := fmt.Sprint(forecast), "{map[moved:1] [{1 1}] [small]}"; got != want {
		s.t.Errorf("the retirement's states, compared invoices and empty plans are %s, want %s", got, want)
	}
}

// handOver leaves the old holder's termination open.
func (s *reopenedContracts) handOver() {
	s.api.Post("/v1/customers", `{"id":"nina","kind":"individual","name":"Nina"}`, nil)
	s.api.Post("/v1/accounts", `{"id":"nina","customer":"nina","currency":"EUR"}`, nil)
	s.api.Post("/v1/deposits", map[string]any{"account": "nina", "amount": firstDeposit, "method": "cash"}, nil)
	var made struct{ Termination string }
	s.api.Post("/v1/service-changes", `{"process":"handover","subscription":"hans","customer":"nina","account":"nina",
		"password":"second"}`, &made)
	s.termination = made.Termination
	s.advance("--by 3hours")
	s.requireTermination("refund")
}

// requireHandedOver requires that the last 19 of February's 29 days, and all later ones, are the new holder's.
func (s *reopenedContracts) requireHandedOver() {
	s.requireFees("hans", "01-01 -29.00, 02-01 -29.00, 02-10 19.00")
	s.requireFees("nina", "02-11 -19.00, 03-01 -29.00, 04-01 -29.00, 05-01 -29.00, 06-01 -29.00, 07-01 -29.00")
	s.requireTermination("closed")
	s.logsIn("hans", "second", "Access-Accept")
	s.logsIn("hans", "first", "Access-Reject")
}

func (s *reopenedContracts) requireTermination(state string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		var got termination.Details
		if s.api.Get("/v1/terminations/"+s.termination, &got); got.State != state {
			return fmt.Errorf("the old holder's termination is %+v, want the state %s", got, state)
		}
		return nil
	})
}

// requireBranchBilled requires fees from the end of the period that was paid in the old system. Cleo can pay only one.
func (s *reopenedContracts) requireBranchBilled() {
	s.requireFees(s.accounts["ben"],
		"01-25 -36.89, 02-25 -36.89, 03-25 -36.89, 04-25 -36.89, 05-25 -36.89, 06-25 -36.89")
	s.requireFees(s.accounts["cleo"], "01-20 40.00, 02-20 -36.89")
	s.logsIn("ben", "old-password", "Access-Accept")
	s.logsIn("cleo", "old-password", "Access-Reject")
	var totals []string
	for _, invoice := range s.invoices(s.accounts["ben"]) {
		totals = append(totals, strings.Join(strings.Fields(invoice)[:3], " "))
	}
	const want = "2028-02-01 36.89 0.00, 2028-03-01 36.89 0.00, 2028-04-01 36.89 0.00, " +
		"2028-05-01 36.89 0.00, 2028-06-01 36.89 0.00, 2028-07-01 36.89 0.00"
	if got := strings.Join(totals, ", "); got != want {
		s.t.Errorf("the dates, totals and open amounts of Ben's invoices are %s, want %s", got, want)
	}
}

// awaitText waits until a response contains a text.
func (s *reopenedContracts) awaitText(path, text string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		if got := s.api.Do(http.MethodGet, path, "", nil); !strings.Contains(got.Body, text) {
			return fmt.Errorf("%s lacks %s: %s", path, text, got.Body)
		}
		return nil
	})
}
