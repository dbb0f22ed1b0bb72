package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/office/network/iplookup"
	"meridian/central/office/testkit"
)

// TestAddressesAndUnpaidFeesReachTheCentre follows a dual-stack session that costs nothing, and a
// subscription whose first fee cannot be paid, from a real node to the centre.
func TestAddressesAndUnpaidFeesReachTheCentre(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.serveNew("--currency EUR --zone UTC")
	h.env = "export MERIDIAN_DIR=billing"
	h.write("plans.yaml", testkit.Offerings)
	h.write("people.csv", "name,login,password,offering,balance,customer_id,paid until\n"+
		"Anna,anna,secret,home,50.00,anna,2020-01-31\nOmar,omar,secret,home,0,omar,2020-01-31\n")
	h.run("meridian ctl catalog publish plans.yaml && meridian ctl import subscribers people.csv")
	h.run("echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic")
	radius := func(attributes, to string) {
		eventually(t, patience, func() error {
			_, err := h.try(fmt.Sprintf("echo 'User-Name=anna, Acct-Session-Id=s1, NAS-Port=1, "+
				"Calling-Station-Id=\"AA-BB-CC-00-11-22\", %s' | radclient -r 2 -t 1 127.0.0.1:%s my-radius-secret",
				attributes, to))
			return err
		})
	}
	holder := func(ip string, at time.Time, online bool) {
		t.Helper()
		eventually(t, patience, func() error {
			var got iplookup.Lookup
			if err := h.decode(fmt.Sprintf("meridian ctl ip-lookup %s --at %s", ip, at.Format(time.RFC3339)), &got); err != nil {
				return err
			}
			if !got.Complete || len(got.Holders) != 1 || got.Holders[0].Login != "anna" ||
				got.Holders[0].Online != online || got.Holders[0].Match != iplookup.Confirmed {
				return fmt.Errorf("%s: %+v", ip, got)
			}
			return nil
		})
	}

	radius("User-Password=secret", "1812 auth")
	const addresses = "Framed-IP-Address=10.0.0.7, Delegated-IPv6-Prefix=2001:db8:100::/56, Acct-Session-Time=20, "
	radius(addresses+"Acct-Status-Type=Interim-Update", "1813 acct")
	during := time.Now().Add(-10 * time.Second)
	holder("10.0.0.7", during, true)
	holder("2001:db8:100:1::5", during, true)
	radius(addresses+"Acct-Status-Type=Stop, Acct-Output-Octets=1000, Acct-Terminate-Cause=User-Request", "1813 acct")
	holder("10.0.0.7", during, false)
	holder("2001:db8:100:1::5", during, false)

	h.serviceEventsAre("omar", "service.suspended")
	h.run("meridian ctl deposit --login omar --amount 25.00")
	h.serviceEventsAre("omar", "service.resumed service.suspended")
	h.serviceEventsAre("anna", "")
	if out := h.run("meridian verify --dir billing"); !strings.Contains(out, "P1 ok") {
		t.Errorf("verify does not check the projections:\n%s", out)
	}
}

// serviceEventsAre waits until a customer's suspensions and resumptions are these, newest first.
func (h *host) serviceEventsAre(customer, want string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		var list struct{ Items []struct{ Kind string } }
		if err := h.decode("meridian ctl customer events "+customer, &list); err != nil {
			return err
		}
		var kinds []string
		for _, e := range list.Items {
			if strings.HasPrefix(e.Kind, "service.") {
				kinds = append(kinds, e.Kind)
			}
		}
		if got := strings.Join(kinds, " "); got != want {
			return fmt.Errorf("%s has the events %q, want %q", customer, got, want)
		}
		return nil
	})
}
