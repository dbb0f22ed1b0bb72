package acceptance

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/internal/format/cdr"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/send/telegram/telegramtest"
	"meridian/internal/send/webhook"
	"meridian/internal/web/webtest"
)

const callsOffering = `
id: calls
name: Calls
currency: EUR
zone: Europe/Berlin
service: voice
usage:
  - {name: calls, unit: seconds, rates: [{price: 0.01 per minute}]}
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 5m, ttl: 180s}
overrun: owed
`

// asteriskCall is a line of Master.csv for a call of one minute.
func asteriskCall(n int, caller string, at time.Time) string {
	return fmt.Sprintf(`"","%s","030123456","from-internal","","SIP/100-%08x","SIP/out","Dial","","%[3]s","%[3]s","%s",60,60,"ANSWERED","BILLING"`+"\n",
		caller, n, at.UTC().Format(time.DateTime), at.Add(time.Minute).UTC().Format(time.DateTime))
}

// Both are set up at the centre, which then stops. The leader is killed once it has begun to charge a file.
func TestDeepAnIsolatedRegionChargesCDRsAndDeliversAlarms(t *testing.T) {
	t.Parallel()
	const calls = 1500
	net, dir := network(163), t.TempDir()
	if code := start(t, "demo", "--once", "--no-story", "--dir", dir, "--network", net, "--subscribers", "20").wait(t, 3*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	for n := 1; n <= nodes; n++ {
		dialCentre(t, dir, n)
	}
	store := runStore(t, dir)
	s := &stopped{t: t, net: net, dir: dir, token: readFile(t, dir, "keys", "admin.token")}
	s.startCentre()
	copy(s.region[:], startRegion(t, net, dir))
	ctl := func(url, input, line string) (string, error) {
		cmd := exec.CommandContext(t.Context(), binary, append([]string{"ctl", "--url", url, "--token", s.token}, strings.Fields(line)...)...)
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		return strings.Join(strings.Fields(string(out)), ""), err
	}
	shows := func(url, line, want string) {
		t.Helper()
		eventually(t, 2*time.Minute, func() error {
			if out, err := ctl(url, "", line); err != nil || !strings.Contains(out, want) {
				return fmt.Errorf("%s lacks %s: %s: %w", line, want, out, err)
			}
			return nil
		})
	}

	mail, chat, key := mailtest.Start(t), telegramtest.Start(t), webhook.NewSecret()
	var hooked atomic.Bool
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); key.Verify(r.Header, body, time.Now()) == nil && strings.Contains(string(body), `"alarm":"cdr_errors"`) {
			hooked.Store(true)
		}
	}))
	defer hook.Close()
	for _, step := range [][2]string{
		{"", "alarms set-receiver --name noc --channel email --security none --from m@example.net --to noc@example.net --server " + mail.Addr},
		{telegramtest.Token, "alarms set-receiver --name chat --channel telegram --to 7 --secret-stdin --server " + chat.URL},
		{key.Text(), "alarms set-receiver --name pager --channel webhook --secret-stdin --webhook-url " + hook.URL},
		{"", "alarms set-thresholds --silent-minutes 30"},
		{callsOffering, "catalog publish -"},
		{"", "customer create --id ann --name Ann"},
		{"", "account create --id ann --customer ann"},
		{"her-password", "subscription create --account ann --login ann --offering calls"},
		{"", "deposit --login ann --amount 25.00"},
		{secret, "nas create --id pbx --vendor generic --address " + net + ".9.8"},
		{"", "cdr-source set --nas pbx --format asterisk --zone UTC"},
	} {
		if out, err := ctl(s.url(""), step[0], step[1]); err != nil {
			t.Fatalf("%s: %v: %s", step[1], err, out)
		}
	}
	noc := s.newUser(access.NOC, "north")
	s.fed()
	shows(s.url(""), "alarms list", "last_sent")
	shows(s.url(""), "cdr-source list", "north-3")
	shows(s.nodeURL(1), "edge account ann", "25000000")
	s.centre.stop(t, time.Minute)

	leader := leaderOf(t, net)
	other := s.nodeURL(leader%nodes + 1)
	var status cdr.Status
	testkit.NewClient(t, s.nodeURL(leader), s.token).Get("/v1/cdr", &status)
	file, at := filepath.Join(status.Sources[0].Folder, "Master.csv"), time.Now()
	var lines []byte
	for n := range calls {
		lines = append(lines, asteriskCall(n, "ann", at)...)
	}
	eventually(t, time.Minute, func() error { return os.WriteFile(file, lines, 0o600) })
	eventually(t, 2*time.Minute, func() error {
		var buckets []struct{ Spent int64 }
		if _, err := ask(t, "GET", s.nodeURL(leader)+"/v1/accounts/ann", s.token, "", &buckets); len(buckets) == 0 || buckets[0].Spent == 0 {
			return fmt.Errorf("nothing is charged: %w", err)
		}
		return nil
	})
	s.region[leader-1].signal(syscall.SIGKILL)
	s.region[leader-1].wait(t, time.Minute)
	shows(other, "edge cdr upload --nas pbx "+file, fmt.Sprintf(`"repeated":%d`, calls))
	s.region[leader-1] = start(t, "edge", "--config", filepath.Join(dir, fmt.Sprintf("north-%d.yaml", leader)))
	shows(s.nodeURL(leader), "edge cdr files", "Master.csv")

	correctInBrowser(t, other, noc, asteriskCall(0, "ann", at)+asteriskCall(calls, "anne", at)+"half a line\n")
	eventually(t, 2*time.Minute, func() error {
		mailed := slices.ContainsFunc(mail.Messages(), func(m mailtest.Message) bool { return strings.Contains(m.Text, "WARNING region_isolated") })
		if !mailed || !hooked.Load() || !strings.Contains(fmt.Sprint(chat.Messages()), "WARNING cdr_errors") {
			return fmt.Errorf("e-mail %t, webhook %t, Telegram %v", mailed, hooked.Load(), chat.Messages())
		}
		return nil
	})
	shows(other, "edge cdr replay", `"errors":1`)
	shows(other, "edge cdr discard --all --code malformed", `"discarded":1`)
	shows(other, "edge cdr errors", `"total":0`)

	s.startCentre()
	shows(other, "edge account ann", `"Available":9990000`) // 25.00 less 1501 calls
	shows(s.url(""), "account show ann", `"9.99`)
	for _, node := range s.region {
		node.stop(t, time.Minute)
	}
	s.centre.stop(t, time.Minute)
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	findings(t, 0, "--dir", dir)
}

func correctInBrowser(t *testing.T, node string, noc staffUser, file string) {
	b := webtest.New(t, node)
	b.Open("/console/cdr")
	b.Fill("Login", noc.login)
	b.Fill("Regional credential", noc.credential)
	b.Click("Sign in")
	b.See("Upload a file")
	b.Eval(fmt.Sprintf(`(() => { const d = new DataTransfer(); d.items.add(new File([%q], "late.csv"));
		document.querySelector("input[type=file]").files = d.files; return "" })()`, file))
	b.Click("Upload and charge")
	b.See("Repeated: 1", "Errors: 2")
	b.Check("noc-cdr")
	b.Open("/console/cdr/errors")
	b.See("Unknown subscriber", "Malformed row")
	b.Check("noc-cdr-errors")
	b.Click("late.csv:2")
	b.Check("noc-cdr-fix")
	b.Fill("Subscriber", "ann")
	b.Click("Save and charge")
	b.See("Charged: 1")
	b.Click("Replay")
	b.See("Rows to try again: 1")
	b.Click("Replay")
	b.See("Errors: 1")
	b.Click("Alarms")
	b.See("CDR records are not charged", "Delivered")
	b.Check("noc-alarms")
}
