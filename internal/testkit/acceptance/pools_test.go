package acceptance

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/internal/pure/region/pool"
)

var poolAddresses = regexp.MustCompile(`(?s)Access-Accept.*Framed-IP-Address = (100\.99\.0\.\d+).*Delegated-IPv6-Prefix = (2001:db8:\S+/56)`)

// The centre is stopped before the first login, and the region's leader is killed after the fourth.
func TestDeepPoolGivesNoAddressTwiceAcrossALeadersDeath(t *testing.T) {
	t.Parallel()
	const size = 8
	net, dir := network(151), t.TempDir()
	demo := start(t, "demo", "--no-story", "--no-showcase", "--dir", dir, "--network", net, "--subscribers", "30")
	demo.prints(t, "goes on running", 3*time.Minute)
	token, pools := readFile(t, dir, "keys", "admin.token"), "http://"+net+".0.1:8080/v1/address-pools"
	body := `{"region": "north", "name": "main", "ipv4": ["100.99.0.1-100.99.0.8"], "delegated": "2001:db8::/40"}`
	if status, err := ask(t, http.MethodPost, pools, token, body, nil); err != nil || status >= http.StatusMultipleChoices {
		t.Fatalf("create the pool: %d, %v", status, err)
	}
	eventually(t, time.Minute, func() error {
		var list struct{ Items []struct{ Use []pool.Use } }
		if _, err := ask(t, http.MethodGet, pools, token, "", &list); err != nil || len(list.Items) != 1 || len(list.Items[0].Use) != 2 {
			return errors.Join(err, fmt.Errorf("the centre shows %+v", list))
		}
		return nil
	})
	demo.stop(t, time.Minute)

	region, node := startRegion(t, net, dir), 1
	login := func(n int) string {
		user := fmt.Sprintf("user%06d", 3*n) // on the flat rate
		out, _ := radclient(t, fmt.Sprintf("%s.1.%d:1812", net, node), "auth", secret, fmt.Sprintf("User-Name = %q", user),
			fmt.Sprintf("User-Password = %q", "pw-"+user), fmt.Sprintf("Acct-Session-Id = %q", user))
		return out
	}
	eventually(t, time.Minute, func() error { // a restarted node answers while it still applies its log
		if out := login(1); !poolAddresses.MatchString(out) {
			return errors.New(out)
		}
		return nil
	})
	holders := map[string]int{}
	take := func(n int) {
		out := login(n)
		given := poolAddresses.FindStringSubmatch(out)
		if given == nil {
			t.Fatalf("login %d: %s", n, out)
		}
		for _, address := range given[1:] {
			if other := holders[address]; other != 0 && other != n {
				t.Fatalf("login %d gets %s, which login %d has", n, address, other)
			}
			holders[address] = n
		}
	}
	for n := 1; n <= size; n++ {
		if take(n); n == size/2 {
			leader := leaderOf(t, net)
			region[leader-1].signal(syscall.SIGKILL)
			region[leader-1].wait(t, 10*time.Second)
			node = leader%nodes + 1
		}
	}
	take(1)
	if out := login(size + 1); len(holders) != 2*size || !strings.Contains(out, "Access-Reject") {
		t.Errorf("%d addresses and prefixes were given, and the full pool answers: %s", len(holders), out)
	}
	eventually(t, time.Minute, func() error {
		var status json.RawMessage
		if _, err := ask(t, http.MethodGet, fmt.Sprintf("http://%s.1.%d:8090/status", net, node), "", "",
			&status); err != nil ||
			!strings.Contains(string(status), "main (ipv4): 8 of 8") {
			return errors.Join(err, fmt.Errorf("no alarm in %s", status))
		}
		return nil
	})
}

func leaderOf(t *testing.T, net string) (leader int) {
	t.Helper()
	eventually(t, 30*time.Second, func() error {
		for leader = 1; leader <= nodes; leader++ {
			var s struct{ Role string }
			if _, err := ask(t, http.MethodGet, fmt.Sprintf("http://%s.1.%d:8090/status", net, leader), "", "", &s); err == nil && s.Role == "leader" {
				return nil
			}
		}
		return errors.New("no node leads")
	})
	return leader
}
