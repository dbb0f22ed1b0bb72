//go:build upgrade

package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/office/insight/assurance"
	"meridian/central/office/payments/bank"
)

const meteredPlan = `{id: metered, name: Metered, currency: EUR, service: internet, overrun: owed,
  usage: [{name: usage, unit: bytes, rates: [{price: 1.00 per GB}]}],
  profile: {down: 100Mbit, up: 100Mbit, session_limit: 1, interim: 60s}, reservation: {quota: 500MB, ttl: 180s}}`

// TestReopenMistakes lets release 0.5.0 credit the wrong customer, credit a transfer twice and charge an impossible
// counter. After the upgrade, revenue assurance lists all three, and the same inputs do no harm.
func TestReopenMistakes(t *testing.T) {
	t.Parallel()
	s := earlierSandbox(t)
	s.write("plans.yaml", meteredPlan)
	s.run("meridian ctl catalog publish plans.yaml")
	s.run("echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor mikrotik")
	for id, name := range map[string]string{"100231": "Anna Quill", "100249": "Bob Stone", "100256": "Cleo Short"} {
		s.api.Post("/v1/customers", map[string]any{"id": "c-" + id, "kind": "individual", "name": name}, nil)
		s.api.Post("/v1/accounts", map[string]any{"id": id, "customer": "c-" + id, "currency": "EUR"}, nil)
	}
	s.subscribe("wanda", "metered", firstDeposit)
	s.subscribe("walter", "metered", firstDeposit)

	s.importTransfer("2027-12-01", "31.00", "Transit Bank", "account 100231, payer Anna Quill")
	s.importTransfer("2027-12-02", "32.00", "Transit Bank", "Internet, payer Bob Stone")
	s.enterTransfer("100256", "2027-12-03", "33.00")
	s.importTransfer("2027-12-03", "33.00", "Cleo Short", "account 100256")
	s.reportWildCounter("wanda")
	s.requireFees("100231", "12-31 31.00, 12-31 32.00")
	s.requireFees("100256", "12-31 33.00, 12-31 33.00")

	s.up.stop(t, patience)
	s.sandboxSite = openSandbox(s.host, "")
	s.requireCases("beyond-speed wanda", "doubled-transfer c-100256", "misdirected-transfer c-100231")
	var payers api.List[bank.Payer]
	if s.api.Get("/v1/bank/payers?account=100231", &payers); len(payers.Items) != 0 {
		t.Errorf("the bank is still a known payer: %+v", payers.Items)
	}

	s.importTransfer("2027-12-04", "34.00", "Transit Bank", "Internet, payer Bob Stone")
	s.enterTransfer("100249", "2027-12-05", "35.00")
	s.importTransfer("2027-12-05", "35.00", "Bob Stone", "account 100249")
	s.reportWildCounter("walter")
	s.requireFees("100231", "12-31 31.00, 12-31 32.00")
	s.requireFees("100249", "12-31 35.00")
	s.requireFees("walter", "12-31 -0.10")
	s.up.stop(t, patience)
	s.run("meridian verify --dir billing")
}

// importTransfer imports a statement with one credit. Each payer has a bank account of its own.
func (s *reopenedSandbox) importTransfer(day, amount, payer, purpose string) {
	s.write(day+".csv", fmt.Sprintf("date,amount,currency,name,account,text\n%s,%s,EUR,%s,XX00TEST%010d,%q\n",
		day, amount, payer, len(payer), purpose))
	s.run("meridian ctl bank import " + day + ".csv")
	s.advance("--by 1minute")
}

func (s *reopenedSandbox) enterTransfer(account, day, amount string) {
	s.api.Post("/v1/deposits", map[string]any{"account": account, "amount": amount, "method": "bank", "received_on": day}, nil)
}

// reportWildCounter sends a session of 100 MB. One of its reports has 40 TB more.
func (s *reopenedSandbox) reportWildCounter(login string) {
	s.logsIn(login, "first", "Access-Accept")
	for _, report := range []string{
		"Start",
		"Interim-Update, Acct-Session-Time=60, Acct-Output-Octets=50000000, Acct-Output-Gigawords=10000",
		"Stop, Acct-Session-Time=120, Acct-Output-Octets=100000000, Acct-Output-Gigawords=0",
	} {
		s.run(fmt.Sprintf("echo 'User-Name=%[1]s, Acct-Session-Id=%[1]s, Acct-Status-Type=%s' | "+
			"radclient -r 10 -t 2 127.0.0.1:1813 acct '%s'", login, report, secret))
		s.advance("--by 1minute")
	}
	s.advance("--by 30minutes")
}

// requireCases runs revenue assurance, and requires open cases, each as its rule and customer. The rules have no others.
func (s *reopenedSandbox) requireCases(want ...string) {
	s.t.Helper()
	s.api.Post("/v1/assurance/runs", "{}", nil)
	eventually(s.t, patience, func() error {
		var list api.List[assurance.AssuranceCase]
		s.api.Get("/v1/assurance/cases?state=open", &list)
		var got []string
		for _, c := range list.Items {
			if slices.ContainsFunc(want, func(w string) bool { return strings.HasPrefix(w, c.Rule+" ") }) {
				got = append(got, c.Rule+" "+c.Customer)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("the cases are %q, want %q", got, want)
		}
		return nil
	})
}
