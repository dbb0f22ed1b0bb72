package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// TestNetworkPagesShowARealRegion signs a NOC engineer in at the centre, who looks at a region of three nodes.
func TestNetworkPagesShowARealRegion(t *testing.T) {
	t.Parallel()
	net, dir := network(131), t.TempDir()
	demo := start(t, "demo", "--no-story", "--sandbox=false", "--dir", dir, "--network", net, "--subscribers", "20")
	demo.prints(t, "goes on running", 3*time.Minute)
	centre := (&stopped{net: net}).url("")
	admin := testkit.NewClient(t, centre, readFile(t, dir, "keys", "admin.token"))

	began := time.Now().Add(-time.Minute).Unix()
	for n := 1; n <= nodes; n++ {
		login, mac := fmt.Sprintf("user%06d", n), fmt.Sprintf(`Calling-Station-Id = "02-00-5E-00-53-0%d"`, n)
		packet := append(usage(login, fmt.Sprint("open-", n), "Interim-Update", began-int64(n), 60, 1000, n*1_500_000), mac)
		if out, ok := radclient(t, fmt.Sprintf("%s.1.%d:1813", net, n), "acct", secret, packet...); !ok {
			t.Fatal(out)
		}
		name := []string{"user000001", "<script>", "=1+1"}[n-1]
		radclient(t, fmt.Sprintf("%s.1.%d:1812", net, n), "auth", secret, fmt.Sprintf("User-Name = %q", name),
			`User-Password = "wrong"`, "Message-Authenticator = 0x00", mac)
	}

	var nas string
	sessions := func(query string) (ids []string) {
		for after := ""; ; {
			var page struct {
				Items []struct{ ID, NAS string }
				Next  string
			}
			admin.Get("/v1/network/sessions?limit=2&"+query+"&after="+after, &page)
			for _, s := range page.Items {
				ids, nas = append(ids, s.ID), s.NAS
			}
			if after = page.Next; after == "" {
				return ids
			}
		}
	}
	all := []string{"open-1", "open-2", "open-3"}
	for query, want := range map[string][]string{
		"q=100.64.0.8/30": all, "q=0200.5e00.5302": all[1:2], "q=USER000003": all[2:], "q=open-1": all[:1], "nas=none": nil,
	} {
		eventually(t, time.Minute, func() error {
			if got := sessions(query); !slices.Equal(got, want) {
				return fmt.Errorf("%s: got %v, want %v", query, got, want)
			}
			return nil
		})
	}
	admin.Post("/v1/nas/change", map[string]string{"nas": nas, "coa": net + ".9.9:3799"}, nil)

	const password = "a long walk by the northern river"
	admin.Post("/v1/users", map[string]any{"login": "nadia", "role": "noc", "regions": []string{"north"}}, nil)
	admin.Post("/v1/users/nadia/sign-in/password", map[string]string{"password": password}, nil)
	b := webtest.New(t, centre)
	b.Open("/console/regions")
	b.Fill("Login", "nadia")
	b.Fill("Password", password)
	b.Click("Sign in")
	b.See("Online")
	b.Check("regions")
	b.Click("north")
	b.See("3 of 3", "Leader", "Follower", "north-3")
	b.Check("region")

	b.Click("Network")
	b.Click("Login log")
	b.See("user000001 02-00-5E-00-53-01 Rejected Wrong password", "<script> 02-00-5E-00-53-02 Rejected Unknown login", "=1+1")
	b.Check("logins")
	b.Fill("Login, MAC", "02:00:5e:00:53:03")
	b.Click("Apply")
	b.See("=1+1")
	b.NotSee("<script>")

	b.Open("/console/logins?q=user000001")
	b.Click("Follow a login")
	b.See("Wrong password", "Interim-Update", "1.5 MB")
	b.Check("packets")
	b.Click("open-1")
	b.Click("Interim-Update")
	b.See("Acct-Output-Octets = 1500000", "Accounting-Response")
	b.NotSee("Wrong password")
	b.Check("session-packets")

	b.Open("/console/sessions?q=100.64.0.9")
	b.See("3 open sessions", "4.5 MB")
	b.Check("sessions")
	b.Click("Disconnect")
	if text := b.Text(); !strings.Contains(text, "user000001") || strings.Contains(text, "user000002") {
		t.Errorf("the confirmation must show the sessions of one subscription: %s", text)
	}
	b.Check("disconnect")
	b.Click("Disconnect")
	b.See("The NAS is being told to disconnect.")
	demo.stop(t, time.Minute)
}
