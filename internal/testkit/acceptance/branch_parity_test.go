package acceptance

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/office/network/realms"
	"meridian/central/office/takeover/branches"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
	"meridian/radius/radtest"
)

// oldLogin logs in at a server, and describes the reply without the timers and the Class, which are each server's own.
func oldLogin(t *testing.T, nas *radtest.Exchanger, server, secret, login, password string) string {
	t.Helper()
	reply, err := nas.Do(t.Context(), radtest.Exchange{Code: radius.CodeAccessRequest,
		To: netip.MustParseAddrPort(server + ":1812"), Secret: []byte(secret), MA: true,
		Fill: func(b *attr.Builder, authenticator [16]byte) {
			b.String(attr.UserName, login)
			b.UserPassword([]byte(password), []byte(secret), authenticator)
		}})
	if err != nil {
		t.Fatalf("%s at %s: %v", login, server, err)
	}
	if reply.Code != radius.CodeAccessAccept {
		return "reject"
	}
	var pairs []string
	for _, p := range dictionary.Builtin().Describe(reply.Attributes) {
		if !slices.Contains([]string{"Class", "Session-Timeout", "Acct-Interim-Interval", "Message-Authenticator"}, p.Name) {
			pairs = append(pairs, p.Name+"="+p.Value)
		}
	}
	slices.Sort(pairs)
	return fmt.Sprint("accept ", pairs)
}

func startOldNAS(t *testing.T, ip string) *radtest.Exchanger {
	nas, err := radtest.NewExchanger(radtest.ExchangerConfig{Local: netip.MustParseAddr(ip), Sockets: 1,
		Timeout: time.Second, Tries: 60})
	if err == nil {
		err = nas.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nas.Close() })
	return nas
}

// branchCommand runs a command of ctl branch with the old secret as its input, and checks its exit status.
func (s *realmSite) branchCommand(status int, args ...string) string {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), binary, append([]string{"ctl", "branch", "-o", "table"}, args...)...)
	cmd.Env, cmd.Stdin = append(os.Environ(), "MERIDIAN_DIR="+s.dir), strings.NewReader(oldSecret+"\n")
	out, err := cmd.CombinedOutput()
	if s.t.Logf("$ meridian ctl branch %s\n%s", strings.Join(args, " "), out); cmd.ProcessState.ExitCode() != status {
		s.t.Fatalf("want the status %d: %v", status, err)
	}
	return string(out)
}

// reported returns what the dry run says against each login, and waives everything that can be.
func (s *realmSite) reported() map[string][]string {
	said, causes := map[string][]string{}, []string{}
	var differences api.List[branches.Difference]
	if err := json.Unmarshal(s.meridian("ctl", "branch", "differences", "old", "--all"), &differences); err != nil {
		s.t.Fatal(err)
	}
	for _, d := range differences.Items {
		if d.Cause == "timers" { // FreeRADIUS makes a Session-Timeout of an Expiration
			continue
		}
		if d.Cause == "one_session" { // of a fixed address; the reply must still be the same
			continue
		}
		said[d.Login], causes = append(said[d.Login], fmt.Sprint(d.Cause, " ", d.Old, " -> ", d.New, " ", d.Sources)), append(causes, d.Cause)
	}
	s.Post("/v1/branches/old/waivers", branches.WaiveRequest{Keys: causes, Reason: "seen"}, nil)
	var problems api.List[branches.Problem]
	s.Get("/v1/branches/old/runs/dry-run/1/problems?severity=error&limit=1000", &problems)
	for _, p := range problems.Items {
		said[p.Account] = append(said[p.Account], p.Message)
	}
	var findings api.List[branches.Finding]
	s.Get("/v1/branches/old/findings?severity=critical&limit=1000", &findings)
	for _, f := range findings.Items {
		s.Post("/v1/branches/old/waivers", branches.WaiveRequest{Keys: []string{f.Key}, Reason: "seen"}, nil)
	}
	return said
}

// The old server is a real FreeRADIUS. Every login gets the same answer after the migration, unless that was reported.
func TestDeepMigrationKeepsTheAnswersOfFreeRADIUS(t *testing.T) {
	t.Parallel()
	ip := network(152) + ".0."
	script, users := oldDatabase(t, 170)
	database, log := startFreeRADIUS(t, ip+"2", script)
	s := &realmSite{t: t, ip: ip + "1", dir: filepath.Join(t.TempDir(), "billing")}
	s.connect()
	s.Post("/v1/nas", map[string]string{"id": "nas", "region": "main", "address": ip + "3", "vendor": "mikrotik", "secret": secret}, nil)
	nas := startOldNAS(t, ip+"3")
	await := func(login, want string) {
		eventually(t, patience, func() error {
			if got := oldLogin(t, nas, s.ip, secret, login, oldPassword); !strings.HasPrefix(got, want) {
				return fmt.Errorf("%s gets %s, want %s", login, got, want)
			}
			return nil
		})
	}

	zip := filepath.Join(t.TempDir(), "old.zip")
	s.meridian("branch", "extract", "--system", "freeradius", "--from", database, "--name", "Old", "--currency", "EUR", "--zone", "UTC", "--out", zip)
	s.branchCommand(0, "create", "old")
	s.branchCommand(0, "upload", "old", zip)
	s.branchCommand(0, "map", "old", "--grandfather")
	s.Post("/v1/branches/old/checks", "{}", nil)

	// In shadow mode, each subscriber logs in through Meridian.
	s.Post(radiusAccess+"/proxy-routes", realms.ProxyRoute{Name: "old", Unknown: true, AllowUnsigned: true, TimeoutMS: 10000,
		Servers: []realms.HomeServer{{Auth: ip + "2", Secret: oldSecret}}}, nil)
	await("in-a-file", "accept")
	before := map[string]string{}
	for _, u := range users {
		before[u.login] = oldLogin(t, nas, s.ip, secret, u.login, oldPassword)
	}
	s.branchCommand(0, "answers", "old", "--log", log, "--zone", "UTC")
	s.branchCommand(0, "answers", "old", "--ask", ip+"2", "--package", zip, "--rate", "500")
	eventually(t, patience, func() error {
		var check branches.Run
		if s.Get("/v1/branches/old/runs/check/1", &check); check.State != branches.Done {
			return fmt.Errorf("the check is %s", check.State)
		}
		return nil
	})
	s.branchCommand(1, "dry-run", "old")
	s.branchCommand(1, "access", "old")
	var found branches.Access
	if s.Get("/v1/branches/old/access", &found); found.Answers["shadow"] != int64(len(users)) || found.Answers["log"] < 100 || found.Answers["asked"] < 20 {
		t.Errorf("the old server's answers are %v", found.Answers)
	}
	said := s.reported()
	if !slices.Equal(said["in-a-file"], []string{"missing accept -> reject [log shadow]"}) {
		t.Errorf("the login that no table has is reported as %q", said["in-a-file"])
	}
	s.branchCommand(0, "access", "old")
	s.branchCommand(0, "wave", "old", "--count", "1000", "--hold-back")
	s.Post(radiusAccess+"/proxy-routes/remove", realms.ProxyRouteRemoval{Name: "old"}, nil)
	await("in-a-file", "reject")
	await("zz-last", "accept") // the whole wave has arrived

	accepted := 0
	for _, u := range users {
		was, is := before[u.login], oldLogin(t, nas, s.ip, secret, u.login, oldPassword)
		switch {
		case len(said[u.login]) > 0 && u.exotic:
			t.Logf("%s (%s) got %s, and is reported: %q", u.login, u.traits, was, said[u.login])
		case len(said[u.login]) > 0, was != is:
			t.Errorf("%s (%s) got %s, and now gets %s; reported: %q", u.login, u.traits, was, is, said[u.login])
		case is != "reject":
			accepted++
		}
	}
	if accepted < len(users)/4 {
		t.Errorf("only %d logins are accepted by both", accepted)
	}
}
