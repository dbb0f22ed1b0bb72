package acceptance

import (
	"fmt"
	"slices"
	"testing"

	"meridian/central/office/customers/care/status"
	"meridian/central/office/selfcare/services"
	"meridian/central/office/testkit"
)

// TestDeepSelfCareServices has a real region execute what a customer orders, on the demo's plans.
func TestDeepSelfCareServices(t *testing.T) {
	t.Parallel()
	type body = map[string]any
	d := &careDesk{host: newHost(t)}
	d.serveNew()
	d.env = "export MERIDIAN_DIR=billing"
	d.write("plans.yaml", readFile(t, "../../../cmd/meridian/demo/showcase/plans.yaml"))
	d.run("meridian ctl catalog publish plans.yaml; echo my-radius-secret | meridian ctl nas create --id bng-1 --address 127.0.0.1 --vendor generic")
	base := d.expose("8080")
	d.api = testkit.NewClient(t, base, readFile(t, d.dir, "billing", "keys", "admin.token"))
	anna := d.api.Sell(testkit.Sale{
		Name: "Anna", Login: "anna", Password: "first", Region: "main", Offering: "wireless-200", Deposit: "25.00", PayFirst: true,
	})
	d.customer = anna.Customer
	d.awaitService(status.Ready, "")

	var entry struct{ Login, Code, Token string }
	d.api.Post("/v1/customers/"+d.customer+"/portal/access-code", body{}, &entry)
	testkit.NewClient(t, base, "").Post("/my/api/sign-in", body{"login": entry.Login, "code": entry.Code}, &entry)
	me, route := testkit.NewClient(t, base, entry.Token), "/my/api/services/"+anna.Subscription
	order := func(path string, in body, want string) {
		t.Helper()
		var o services.ServiceOrder
		me.Post(route+path, in, &o)
		eventually(t, patience, func() error {
			if me.Get("/my/api/orders/"+o.ID, &o); o.State+" "+o.Refusal != want {
				return fmt.Errorf("want %s, got %+v", want, o)
			}
			return nil
		})
	}
	order("/packs", body{"name": "data pack", "price": "5.00"}, "done ")
	order("/turbo", body{"name": "turbo time", "quantity": 3600, "price": "0.80"}, "done ")
	order("/packs", body{"name": "data pack", "price": "5.00"}, "refused no_money")
	o := d.awaitService(status.Ready, "")
	if o.Accounts[0].Balance != "1.70" || !slices.ContainsFunc(o.Services[0].Allowances, func(a status.Allowance) bool { return a.Left == 50e9 }) {
		t.Errorf("want 25.00 - 17.50 - 5.00 - 0.80 and the pack's 50 GB, got %+v", o)
	}

	me.Post(route+"/password", body{"password": "the-second-one"}, nil)
	d.login("anna", "the-second-one", "Access-Accept")
	d.accounting("Acct-Status-Type=Start, Acct-Session-Id=s1")
	d.accounting("Acct-Status-Type=Stop, Acct-Session-Id=s1, Acct-Session-Time=1, Acct-Output-Octets=4000000000")
	eventually(t, patience, func() error {
		var plans services.PlanChoices
		if me.Get(route+"/plans", &plans); plans.UsageDays == 0 || plans.Items[0].ID != "fibre-50" || plans.Items[0].Monthly == "" {
			return fmt.Errorf("with 4 GB a day, the small flat rate should be cheapest: %+v", plans)
		}
		return nil
	})
	order("/plan", body{"offering": "by-the-gigabyte"}, "done ")
	eventually(t, patience, func() error {
		if out, err := d.try("meridian verify --dir billing"); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}
