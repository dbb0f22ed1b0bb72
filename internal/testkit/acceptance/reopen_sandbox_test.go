//go:build upgrade

package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/pure/zones"
)

const (
	firstDeposit = "400.00"
	releasedFee  = "name: monthly fee, every: month, anchor: calendar, proration: actual-days, cancel: unused"
	// releasedKeys are required by the release.
	releasedKeys  = "currency: EUR, service: internet, profile: {session_limit: 1, interim: 60s}, overrun: owed"
	releasedPlans = `
- {id: home, name: Home, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 20}]}
- {id: solo, name: Solo, ` + releasedKeys + `, recurring: [{` + releasedFee + `, price: 30}]}
- {id: duo, name: Duo, ` + releasedKeys + `, services: [tv], recurring: [{` + releasedFee + `, price: 50, parts: [
    {name: internet, service: internet, percent: 60%}, {name: television, service: tv, percent: 40%, without: solo}]}]}
`
)

// reopenedSandbox is a sandbox that an earlier build created.
type reopenedSandbox struct {
	*sandboxSite
	promotion string
	// cards are hotspot cards of 48 hours.
	cards struct{ usedUp, running, unused, blocked string }
}

// TestReopenSandbox opens an earlier build's sandbox, which has a bundle, a promotion and hotspot cards. The API
// returns what it did, and all three go on from where they were.
func TestReopenSandbox(t *testing.T) {
	t.Parallel()
	s := earlierSandbox(t)
	s.beginSales()
	s.reopen(map[string][]string{"/v1/vouchers": {"1-0001", "1-0002", "1-0003", "1-0004"}},
		"clock", "promotions/"+s.promotion, "offerings/duo", "invoices/[^/]+", "voucher-batches/1",
		"vouchers/1-0002", "accounts/anna/statement", "accounts/omar/statement")
	s.continueSales()
	s.up.stop(t, patience)
	s.run("meridian verify --dir billing")
}

// earlierSandbox has the earlier build create a sandbox on 31 December 2027.
func earlierSandbox(t *testing.T) *reopenedSandbox {
	t.Helper()
	zone, err := zones.Load(zones.Latest, "Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	h := newHost(t)
	h.useEarlierBuild()
	s := &reopenedSandbox{sandboxSite: &sandboxSite{host: h, zone: zone}}
	s.up = h.serve("meridian up --dir billing --sandbox --zone Europe/Berlin --start '2027-12-31 10:00'")
	s.api = testkit.NewClient(t, h.expose("8080"), readFile(t, h.dir, "billing", "keys", "admin.token"))
	return s
}

// reopen replaces the earlier build with this one, and requires the same clock and responses. The arguments are those
// of takeSnapshot and requireCovers.
func (s *reopenedSandbox) reopen(ids map[string][]string, covers ...string) {
	t := s.t
	t.Helper()
	before := settledSnapshot(t, s.api, ids)
	before.requireCovers(t, covers...)
	stopped := s.clock().Now
	s.up.stop(t, patience)

	s.sandboxSite = openSandbox(s.host, "")
	if now := s.clock().Now; now.Before(stopped) || now.Sub(stopped) > 24*time.Hour {
		t.Fatalf("the clock was at %s, and is at %s", stopped, now)
	}
	before.requireKept(t, s.api)
}

// beginSales runs from 31 December to 10 February.
func (s *reopenedSandbox) beginSales() {
	s.api.Post("/v1/billing/tax/default", `{"country":"DE","percent":"19","code":"STD"}`, nil)
	s.write("plans.yaml", releasedPlans)
	s.run("meridian ctl catalog publish plans.yaml && meridian ctl billing settings --scheduled")
	s.run("echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor mikrotik")
	var promotion struct{ ID string }
	s.api.Post("/v1/promotions", `{"name":"Half price","plans":["home"],"percent":"50","periods":3,
		"part_period":"counts","budget":"100.00","urgent":"a test"}`, &promotion)
	s.promotion = promotion.ID

	var batch struct{ Vouchers []struct{ Code string } }
	s.api.Post("/v1/voucher-batches", `{"name":"Wi-Fi","amount":"5.00","size":4,"expires":"2028-12-31","region":"main",
		"hotspot":{"hours":"48"}}`, nil)
	s.api.Post("/v1/voucher-batches/1/issue", "{}", &batch)
	s.api.Post("/v1/voucher-batches/1/sales", `{"first":1,"last":3}`, nil)
	s.api.Post("/v1/vouchers/1-0004/block", `{"reason":"stolen"}`, nil)
	cards := batch.Vouchers
	s.cards.usedUp, s.cards.running = cards[0].Code, cards[1].Code
	s.cards.unused, s.cards.blocked = cards[2].Code, cards[3].Code

	s.advance("--to '2028-01-01 10:00'")
	s.subscribe("anna", "home", firstDeposit)
	s.subscribe("omar", "duo", firstDeposit)
	s.logsIn(s.cards.usedUp, "", "Access-Accept")
	s.advance("--to '2028-02-10 10:00'")
	s.logsIn(s.cards.running, "", "Access-Accept")
	s.advance("--by 1hour")
	s.requireFees("anna", "01-01 -10.00, 02-01 -10.00")
	s.requireFees("omar", "01-01 -50.00, 02-01 -50.00")
}

// continueSales runs from 10 February to 2 May.
func (s *reopenedSandbox) continueSales() {
	s.logsIn(s.cards.running, "", "Access-Accept")
	s.logsIn(s.cards.unused, "", "Access-Accept")
	s.logsIn(s.cards.usedUp, "", "Access-Reject")
	s.logsIn(s.cards.blocked, "", "Access-Reject")
	s.advance("--by 47hours") // 48 hours after the earlier build started its card
	s.logsIn(s.cards.running, "", "Access-Reject")

	s.advance("--to '2028-03-01 10:00'")
	s.subscribe("lena", "home", firstDeposit)
	s.advance("--to '2028-04-16 00:00'")
	s.api.Post("/v1/service-changes", `{"process":"end_part","subscription":"omar","part":"television"}`, nil)
	s.advance("--to '2028-05-02 10:00'")
	s.logsIn("anna", "first", "Access-Accept")
	s.logsIn("omar", "first", "Access-Accept")

	s.requireFees("anna", "01-01 -10.00, 02-01 -10.00, 03-01 -10.00, 04-01 -20.00, 05-01 -20.00")
	s.requireFees("lena", "03-01 -10.00, 04-01 -10.00, 05-01 -10.00")
	// Half of April is refunded at the bundle's price, and charged at that of the remaining plan.
	s.requireFees("omar", "01-01 -50.00, 02-01 -50.00, 03-01 -50.00, 04-01 -50.00, "+
		"04-16 -15.00, 04-16 25.00, 05-01 -30.00")

	var promotion struct {
		TakeUp          int `json:"take_up"`
		Promised, Spent string
	}
	s.api.Get("/v1/promotions/"+s.promotion, &promotion)
	if promotion.TakeUp != 2 || promotion.Promised != "60.00" || promotion.Spent != "60.00" {
		s.t.Errorf("the promotion has %+v, want two customers with 30.00 each", promotion)
	}
	// Television has 40% of the bundle's three and a half months.
	s.requireCredits("from=2028-01-01&through=2028-05-31",
		map[string]string{"income/hotspot": "15.00", "income/bundles/tv": "70.00"})
}

// logsIn repeats a login until it gets the reply, because the region learns of changes a moment later.
func (s *reopenedSandbox) logsIn(login, password, reply string) {
	s.t.Helper()
	if password == "" { // a hotspot card
		password = login
	}
	request := fmt.Sprintf(`User-Name="%s", User-Password="%s", Calling-Station-Id="02:00:00:00:00:01"`, login, password)
	eventually(s.t, patience, func() error {
		out, err := s.try("echo '" + request + "' | radclient -r 2 -t 2 127.0.0.1:1812 auth '" + secret + "'")
		if !strings.Contains(out, "Received "+reply) {
			return fmt.Errorf("want %s for %s, got %s: %w", reply, login, out, err)
		}
		return nil
	})
}

// requireFees compares a statement's lines that have an amount, apart from the deposit with which the account began.
func (s *reopenedSandbox) requireFees(account, want string) {
	s.t.Helper()
	var got []string
	for _, line := range s.statement(account) {
		if line.Amount != "" && line.Amount != firstDeposit {
			got = append(got, line.At.In(s.zone).Format("01-02 ")+line.Amount)
		}
	}
	slices.Sort(got)
	if got := strings.Join(got, ", "); got != want {
		s.t.Errorf("the statement of %s has %s, want %s", account, got, want)
	}
}

// requireCredits compares closing credit balances of the trial balance. The period is a query.
func (s *reopenedSandbox) requireCredits(period string, want map[string]string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		var balance struct {
			Items []struct {
				Account string
				Credit  string `json:"closing_credit"`
			}
		}
		s.api.Get("/v1/books/trial-balance?"+period, &balance)
		got := map[string]string{}
		for _, row := range balance.Items {
			got[row.Account] = row.Credit
		}
		for account, amount := range want {
			if got[account] != amount {
				return fmt.Errorf("%s has %q, want %s: %v", account, got[account], amount, got)
			}
		}
		return nil
	})
}
