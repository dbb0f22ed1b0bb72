package acceptance

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

const planWithUsage = `
id: plus
name: Plus
currency: EUR
service: internet
recurring: [{name: monthly fee, price: 59.90, every: month, anchor: calendar, proration: actual-days, cancel: unused}]
usage: [{name: usage, unit: bytes, rates: [{price: 50.00 per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 100MB, ttl: 180s}
overrun: owed
`

// creditIs checks an account's "balance uncounted available", and that the list of accounts agrees.
func (s *sandboxSite) creditIs(account, want string) {
	s.t.Helper()
	var credit, listed struct {
		Balance, Available string
		Uncounted          string `json:"uncounted_fees"`
	}
	s.api.Get("/v1/accounts/"+account+"/credit", &credit)
	s.api.Get("/v1/accounts?customer="+account, &struct{ Items []any }{Items: []any{&listed}})
	if got := credit.Balance + " " + credit.Uncounted + " " + credit.Available; got != want ||
		listed.Available != credit.Available {
		s.t.Errorf("%s at %s: %s, and %s available in the list; want %s", account, s.clock().Now, got, listed.Available, want)
	}
}

// stopsAre checks the stops and resumptions in a customer's history, and whether the service is in the list of work.
func (s *sandboxSite) stopsAre(customer, want string, listed bool) {
	s.t.Helper()
	var history, unpaid struct {
		Items []struct{ ID, Kind, Cause string }
	}
	s.api.Get("/v1/customers/"+customer+"/history?topic=services", &history)
	s.api.Get("/v1/subscriptions?status=unpaid&customer="+customer, &unpaid)
	var got []string
	for _, e := range slices.Backward(history.Items) {
		if e.Kind == "service.suspended" || e.Kind == "service.resumed" {
			got = append(got, e.Kind+":"+e.Cause)
		}
	}
	if fmt.Sprint(got) != want || (len(unpaid.Items) == 1) != listed {
		s.t.Errorf("%s at %s: %v, unpaid %v; want %s, %v", customer, s.clock().Now, got, unpaid.Items, want, listed)
	}
}

func TestDeepAUsageLimitLeavesFeesOut(t *testing.T) {
	t.Parallel()
	s := openSandbox(newHost(t), "--sandbox --zone Europe/Berlin --start '2028-01-01 10:00'")
	s.write("plans.yaml", planWithUsage)
	s.run("meridian ctl catalog publish plans.yaml && meridian ctl billing settings --scheduled")
	s.run("echo '" + secret + "' | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor mikrotik")
	for id, kind := range map[string]string{"anna": "usage", "never": "usage", "fixed": "fixed"} {
		s.api.Post("/v1/customers", map[string]any{"id": id, "kind": "individual", "name": id}, nil)
		s.api.Post("/v1/accounts", map[string]any{"id": id, "customer": id, "currency": "EUR"}, nil)
		s.run("meridian ctl credit limit " + id + " --kind " + kind)
		var preview struct {
			Short  bool
			Needed string `json:"limit_needed"`
		}
		s.api.Get("/v1/customers/"+id+"/service-preview?offering=plus&region=main&account="+id, &preview)
		if want := map[string]string{"usage": "{false }", "fixed": "{true 119.80}"}[kind]; fmt.Sprint(preview) != want {
			t.Errorf("the preview under a %s limit is %v, want %s", kind, preview, want)
		}
		s.api.Post("/v1/subscriptions", map[string]any{"id": id, "account": id, "home": "main", "login": id,
			"password": "first", "offering": "plus"}, nil)
	}
	const over, used = "service.suspended:over_limit", "service.suspended:credit_used"

	s.advance("--to '2028-02-01 10:00'")
	s.creditIs("anna", "-119.80 119.80 50.00")
	s.stopsAre("anna", "[]", false)
	s.stopsAre("fixed", "["+over+"]", true)
	s.radius("Access-Accept")
	for _, request := range []string{"Start", "Stop, Acct-Session-Time=0, Acct-Output-Octets=1000000000"} {
		s.run(fmt.Sprintf("echo 'User-Name=anna, NAS-Port=1, Acct-Session-Id=s1, Event-Timestamp=%d, Acct-Status-Type=%s' | "+
			"radclient -r 10 -t 2 127.0.0.1:1813 acct '%s'", time.Now().Unix(), request, secret))
	}
	s.advance("--by 1hour")
	s.creditIs("anna", "-169.80 119.80 0.00")
	s.stopsAre("anna", "["+used+"]", true)
	s.run("meridian ctl deposit --login anna --amount 119.80")

	s.advance("--to '2028-03-01 10:00'")
	s.creditIs("anna", "-109.90 109.90 50.00")
	s.stopsAre("anna", "["+used+" service.resumed:credit_used]", false)
	s.radius("Access-Accept")
	s.creditIs("never", "-179.70 119.80 0.00")
	s.stopsAre("never", "["+over+"]", true)
	s.stopsAre("fixed", "["+over+"]", true)
	s.run("meridian ctl deposit --login never --amount 59.90")
	s.advance("--by 2minutes")
	s.creditIs("never", "-119.80 119.80 50.00")
	s.stopsAre("never", "["+over+" service.resumed:over_limit]", false)
	s.run("meridian verify --dir billing")
}
