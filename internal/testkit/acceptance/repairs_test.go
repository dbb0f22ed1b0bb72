package acceptance

import (
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// beforeRepairs has the centre bar one subscriber and bind another.
func (s *stopped) beforeRepairs() {
	admin := testkit.NewClient(s.t, s.url(""), s.token)
	admin.Post("/v1/orders", `{"subscription":"sub000035","action":"bar"}`, nil)
	admin.Post("/v1/subscriptions/sub000036/binding", `{"mac":"02:00:00:00:00:01"}`, nil)
}

// repairsWithoutTheCentre repairs at a node's console and with ctl, and logs in with radclient. The centre then comes
// back and changes one of the passwords before it hears of the repairs.
func (s *stopped) repairsWithoutTheCentre(noc staffUser) {
	const spareSecret, password, overruled, centres = "the-spare-router's-secret", "chosen-at-the-node", "overruled-password", "chosen-at-the-centre"
	t, spare := s.t, s.net+".9.10"
	ctl := func(input string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), binary, append([]string{"ctl", "edge", "--url", s.nodeURL(1), "--token", noc.credential}, args...)...)
		cmd.Stdin = strings.NewReader(input)
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	repair := func(input string, args ...string) {
		t.Helper()
		if out := ctl(input, append(args, "--reason", "ticket 17")...); !strings.Contains(out, `"by"`) {
			t.Fatalf("ctl edge %v: %s", args, out)
		}
	}
	// Each login has one session id, so that a second try is the same login.
	expect := func(answer, login, password string) {
		t.Helper()
		eventually(t, time.Minute, func() error {
			out, _ := radclient(t, s.net+".1.3:1812", "auth", spareSecret, "Packet-Src-IP-Address = "+spare, "User-Name = "+login,
				"User-Password = "+password, "Calling-Station-Id = 0200.0000.0002", "Acct-Session-Id = "+login)
			if !strings.Contains(out, "Received Access-"+answer) {
				return fmt.Errorf("%s with %s: want %s: %s", login, password, answer, out)
			}
			return nil
		})
	}
	eventually(t, time.Minute, func() error {
		if out := ctl("", "status"); !strings.Contains(out, `"isolated"`) {
			return fmt.Errorf("the region is not cut off: %s", out)
		}
		return nil
	})
	repair(spareSecret, "add-nas", "spare", "--address", s.net+".9.11", "--vendor", "generic")
	repair("", "change-nas", "spare", "--address", spare)
	for _, login := range []string{"user000035", "user000036", "user000037"} {
		repair(password, "reset-password", login)
	}
	repair(overruled, "reset-password", "user000034")
	expect("Accept", "user000037", password)
	expect("Accept", "user000034", overruled)
	expect("Reject", "user000036", password)
	repair("", "reset-binding", "user000036")
	expect("Accept", "user000036", password)
	expect("Reject", "user000035", password)

	b := webtest.New(t, s.nodeURL(2))
	b.Open("/console/logins?q=user000035")
	b.Fill("Login", noc.login)
	b.Fill("Regional credential", noc.credential)
	b.Click("Sign in")
	b.Click("Lift the bar")
	b.Check("noc-repair")
	b.Fill("Reason", "showed the receipt")
	b.Click("Lift the bar")
	b.See("The bar of user000035 is lifted")
	b.Open("/console/nas/edit?id=spare")
	b.Check("noc-edit-nas")
	expect("Accept", "user000035", password)

	for _, p := range s.region {
		p.stop(t, promised)
		if out := p.output(); strings.Contains(out, password) || strings.Contains(out, spareSecret) {
			t.Error("a node has logged a password or secret")
		}
	}
	s.startCentre()
	admin := testkit.NewClient(t, s.url(""), s.token)
	admin.Post("/v1/subscriptions/password", map[string]string{"subscription": "sub000034", "password": centres}, nil)
	copy(s.region[:], startRegion(t, s.net, s.dir))
	eventually(t, time.Minute, func() error {
		if out := ctl("", "repairs"); strings.Count(out, `"of"`) != 1 || !strings.Contains(out, `"lift"`) {
			return fmt.Errorf("more than the lift is in force: %s", out)
		}
		return nil
	})
	expect("Reject", "user000034", overruled)
	expect("Accept", "user000034", centres)
	for _, login := range []string{"user000035", "user000036", "user000037"} {
		expect("Accept", login, password)
	}
	if got := admin.Do(http.MethodGet, "/v1/nas/spare", "", nil).Body; !strings.Contains(got, spare) {
		t.Errorf("the centre has %s", got)
	}
	review := admin.Do(http.MethodGet, "/v1/region-actions?user="+noc.login, "", nil).Body
	if strings.Count(review, `"booked":true`) != 8 || strings.Count(review, `"conflict"`) != 1 || !strings.Contains(review, "repair_changed") {
		t.Errorf("the review has %s", review)
	}
	eventually(t, time.Minute, func() error {
		if out := ctl("", "lift-bar", "user000035", "--reason", "again"); !strings.Contains(out, "make this change at the centre") {
			return fmt.Errorf("a connected region takes a repair: %s", out)
		}
		return nil
	})
}
