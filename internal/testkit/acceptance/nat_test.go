package acceptance

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"meridian/central/office/network/iplookup"
	"meridian/central/office/testkit"
	"meridian/internal/testkit/flowtest"
)

// TestDeepWhoWasBehindTheNAT follows port blocks from IPFIX and RADIUS through a real node to the lookup. It uses a
// sandbox, whose collector does not wait a minute for each batch.
func TestDeepWhoWasBehindTheNAT(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.serveNew("--sandbox --currency EUR --zone UTC")
	h.env = "export MERIDIAN_DIR=billing"
	h.write("plans.yaml", testkit.Offerings)
	h.write("people.csv", "name,login,password,offering,balance,customer_id\nAnna,anna,secret,home,50.00,anna\n")
	h.run("meridian ctl catalog publish plans.yaml && meridian ctl import subscribers people.csv")
	h.run("echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic && meridian ctl nas flows set --nas nas1")
	start := time.Now().Add(-40 * time.Minute).Truncate(time.Second)
	minute := func(n int) time.Time { return start.Add(time.Duration(n) * time.Minute) }
	radius := func(to, attributes string) {
		eventually(t, patience, func() error {
			_, err := h.try(fmt.Sprintf("echo 'User-Name=anna, Acct-Session-Id=s1, %s' | radclient -r 2 -t 1 127.0.0.1:%s my-radius-secret", attributes, to))
			return err
		})
	}
	account := func(n int, attributes string) {
		radius("1813 acct", fmt.Sprintf("Framed-IP-Address=100.64.0.7, Event-Timestamp=%d, Acct-Session-Time=%d, Acct-Delay-Time=%d, %s",
			minute(n).Unix(), 60*n, time.Since(minute(n))/time.Second, attributes))
	}
	finds := func(address string, n int, want string) {
		t.Helper()
		eventually(t, patience, func() error {
			var got iplookup.Lookup
			if err := h.decode(fmt.Sprintf("meridian ctl ip-lookup %s --at %s", address, minute(n).Format(time.RFC3339)), &got); err != nil {
				return err
			}
			var words []string
			for _, holder := range got.Holders {
				words = append(words, holder.Login, string(holder.Match))
			}
			if text := strings.Join(words, " ") + fmt.Sprint(got.Doubts); text != want {
				return fmt.Errorf("%s at minute %d: %s, want %s: %+v", address, n, text, want, got)
			}
			return nil
		})
	}

	const huawei = "Huawei-NAT-Public-Address=203.0.113.6, Huawei-NAT-Start-Port=2048, Huawei-NAT-End-Port=2559, Acct-Status-Type="
	const standard = "Acct-Status-Type=Interim-Update, IP-Port-Range-Ext-IPv4-Addr=203.0.113.7, " +
		"IP-Port-Range-Range-Start=2048, IP-Port-Range-Range-End=2559, IP-Port-Range-Alloc="
	account(0, huawei+"Start")
	account(5, standard+"Allocation")
	account(20, standard+"Deallocation")
	account(39, huawei+"Interim-Update")
	finds("203.0.113.6 --port 2559", 15, "anna confirmed[]")
	finds("203.0.113.7 --port 2048", 15, "anna confirmed[]")
	finds("203.0.113.7 --port 2048", 25, "[]")

	h.run("meridian ctl nat-rule add --region main --name cgn --private 100.64.0.0/25 --public 203.0.113.8 --ports 504 --from " + start.Format(time.RFC3339))
	finds("203.0.113.8 --port 4552", 15, "anna confirmed[]")
	finds("203.0.113.8", 15, "anna ambiguous[no_port]")

	eventually(t, patience, func() error {
		_, err := h.try("ss -Hlun 'sport = 2055' | grep -q .")
		return err
	})
	export := func(sequence uint32, n int, event uint8, first uint16) {
		h.write("datagram", string(flowtest.IPFIX(time.Now(), sequence, flowtest.Template(10, 256, 323, 8, 230, 1, 8, 4, 225, 4, 361, 2, 362, 2),
			flowtest.Set(256, minute(n), event, netip.MustParseAddr("100.64.0.7"), netip.MustParseAddr("203.0.113.5"), first, first+511))))
		h.run("cat datagram > /dev/udp/127.0.0.1/2055")
	}
	export(0, 5, 16, 2048)
	export(1, 10, 16, 4096)
	export(2, 20, 17, 2048)
	export(9, 30, 17, 4096) // six records are lost
	finds("203.0.113.5 --port 4096", 15, "anna probable[records_lost]")
	finds("203.0.113.5 --port 2559", 15, "anna confirmed[]")
	if out := h.run("meridian ctl ip-lookup 203.0.113.5 --port 4096 -o table --at " + minute(15).Format(time.RFC3339)); !strings.Contains(out, "were lost") {
		t.Errorf("the command does not say why the answer is not confirmed:\n%s", out)
	}
	h.run("meridian verify --dir billing")
}
