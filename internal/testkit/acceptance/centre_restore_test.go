package acceptance

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/database/embedded"
	"meridian/internal/pure/verify"
)

const micro = 1_000_000

// restoreDrill is a centre and a region of one node. The database is dumped and restored with PostgreSQL's own tools.
type restoreDrill struct {
	*calamity
	store *embedded.Store
	acks  *ackCounter
}

// startRestoreDrill starts the installation. settings are pairs of old and new text in the node's configuration.
func startRestoreDrill(t *testing.T, n int, settings ...string) *restoreDrill {
	t.Helper()
	net, dir := network(n), t.TempDir()
	setUp := start(t, "demo", "--once", "--no-story", "--nodes", "1", "--dir", dir, "--network", net, "--subscribers", "40")
	if code := setUp.wait(t, 2*time.Minute); code != 0 {
		t.Fatalf("set-up ended with status %d", code)
	}
	dialCentre(t, dir, 1)
	file := filepath.Join(dir, "north-1.yaml")
	if err := os.WriteFile(file, []byte(strings.NewReplacer(settings...).Replace(readFile(t, file))), 0o600); err != nil {
		t.Fatal(err)
	}
	s := &stopped{t: t, net: net, dir: dir, witness: filepath.Join(dir, "witness.jsonl"), token: readFile(t, dir, "keys", "admin.token")}
	d := &restoreDrill{calamity: &calamity{stopped: s}, store: runStore(t, dir), acks: &ackCounter{path: s.witness}}
	d.startCentre()
	d.secondAdmin()
	d.begin()
	d.drained()
	return d
}

func (d *restoreDrill) drained() state {
	d.t.Helper()
	return d.until("connected and drained", func(s state) bool { return s.Role == "leader" && s.LinkConnected && s.Backlog == 0 })
}

func (d *restoreDrill) postgres(tool string, args ...string) {
	d.t.Helper()
	if out, err := exec.CommandContext(d.t.Context(), tool, append(args, "--dbname", d.store.URL())...).CombinedOutput(); err != nil {
		d.t.Fatalf("%s: %v\n%s", tool, err, out)
	}
}

func (d *restoreDrill) backUp() {
	d.t.Helper()
	d.postgres("pg_dump", "--format", "custom", "--file", filepath.Join(d.dir, "centre.dump"))
}

func (d *restoreDrill) restore() {
	d.t.Helper()
	d.centre.stop(d.t, promised)
	d.postgres("pg_restore", "--clean", "--single-transaction", filepath.Join(d.dir, "centre.dump"))
	d.startCentre()
}

// post sends a write to the centre with a new idempotency key.
func (d *restoreDrill) post(path, format string, args ...any) {
	d.t.Helper()
	req, err := http.NewRequestWithContext(d.t.Context(), http.MethodPost, d.url(path), strings.NewReader(fmt.Sprintf(format, args...)))
	if err != nil {
		d.t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+d.token)
	req.Header.Set("Idempotency-Key", rand.Text())
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		d.t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode >= http.StatusMultipleChoices {
		d.t.Fatalf("POST %s: %d %s %v", path, resp.StatusCode, body, err)
	}
}

func (d *restoreDrill) deposit(account string, amount int) {
	d.t.Helper()
	d.post("/v1/deposits", `{"account":%q,"amount":"%d.00","currency":"EUR","method":"bank"}`, account, amount)
}

func (d *restoreDrill) edgeURL(path string) string { return "http://" + d.net + ".1.1:8090" + path }

// granted returns what the node was granted of an account's money, or -1 if it has none.
func (d *restoreDrill) granted(account string) int64 {
	d.t.Helper()
	var list []struct {
		Bucket  string
		Granted int64
	}
	if _, err := ask(d.t, http.MethodGet, d.edgeURL("/v1/accounts/"+account), d.token, "", &list); err != nil {
		d.t.Fatal(err)
	}
	for _, b := range list {
		if b.Bucket == account+"/cash" {
			return b.Granted
		}
	}
	return -1
}

func (d *restoreDrill) awaitGranted(account string, want int64) {
	d.t.Helper()
	eventually(d.t, time.Minute, func() error {
		if got := d.granted(account); got != want {
			return fmt.Errorf("the node was granted %d of %s, want %d", got, account, want)
		}
		return nil
	})
}

// awaitToken waits until the node and the centre both answer a token with a status.
func (d *restoreDrill) awaitToken(token string, want int) {
	d.t.Helper()
	for _, url := range []string{d.edgeURL("/v1/accounts/acc000001"), d.url("/v1/accounts/acc000001")} {
		eventually(d.t, time.Minute, func() error {
			if status, err := ask(d.t, http.MethodGet, url, token, "", nil); err != nil || status != want {
				return fmt.Errorf("%s answers token %s with %d (%w), want %d", url, token, status, err, want)
			}
			return nil
		})
	}
}

// awaitText waits until a page contains a text.
func (d *restoreDrill) awaitText(url, want string) {
	d.t.Helper()
	eventually(d.t, time.Minute, func() error {
		var body json.RawMessage
		if _, err := ask(d.t, http.MethodGet, url, d.token, "", &body); err != nil || !bytes.Contains(body, []byte(want)) {
			return fmt.Errorf("%s lacks %s (%w): %s", url, want, err, body)
		}
		return nil
	})
}

// wantFindings compares the open findings, each as "kind subject" and what remains of an excess.
func (d *restoreDrill) wantFindings(want ...string) {
	d.t.Helper()
	var got []string
	for _, item := range d.ctl(0, d.first(), "recovery", "list")[0]["items"].([]any) {
		f := item.(map[string]any)
		remaining, _ := f["remaining"].(string)
		if f["region"] == "" { // the subject has the checkpoint's hash
			f["subject"] = "audit log"
		}
		got = append(got, strings.TrimSpace(fmt.Sprint(f["kind"], " ", f["subject"], " ", remaining)))
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("findings:\n got %q\nwant %q", got, want)
	}
}

// verify stops everything and runs meridian verify, which must pass.
func (d *restoreDrill) verify(args ...string) map[string]verify.Finding {
	d.t.Helper()
	d.drained()
	if n := queryOne[int64](d.t, d.store, `SELECT count(*) FROM reviews`); n != 0 {
		d.t.Errorf("%d entries went to suspense", n)
	}
	d.end()
	d.centre.stop(d.t, promised)
	if err := d.store.Close(); err != nil {
		d.t.Fatal(err)
	}
	return findings(d.t, 0, append(args, "--dir", d.dir)...)
}

// TestRestoredCentreGetsEntriesAgain restores a centre from before entries that it had acknowledged. The witness shows
// that each acknowledged packet is charged once.
func TestRestoredCentreGetsEntriesAgain(t *testing.T) {
	t.Parallel()
	d := startRestoreDrill(t, 11)
	d.backUp()
	d.load(d.acks, 60)
	before := d.drained()
	d.restore()
	d.load(d.acks, 20)
	if after := d.drained(); after.Epoch != before.Epoch || after.Fenced {
		t.Errorf("the region went from %+v to %+v", before, after)
	}
	d.wantFindings("restore ledger")
	d.verify("--witness", d.witness)
}

// TestRestoredCentreResynchronisesItsFeed loses changes of every kind, and makes more at the restored centre than it
// lost before the region returns, so that feed numbers alone show nothing.
func TestRestoredCentreResynchronisesItsFeed(t *testing.T) {
	t.Parallel()
	const (
		a, b, c, added                = "acc000001", "acc000002", "acc000004", "acc-new"
		lost, scoped, later, newcomer = "token-revoked-before-the-restore", "token-of-one-region-revoked-before",
			"token-revoked-after-the-restore", "token-created-after-the-backup"
	)
	d := startRestoreDrill(t, 12)
	d.post("/v1/users", `{"login":"lost","role":"admin","token":%q}`, lost)
	d.post("/v1/users", `{"login":"scoped","role":"operator","token":%q,"regions":["north"]}`, scoped)
	d.post("/v1/users", `{"login":"later","role":"admin","token":%q}`, later)
	for _, token := range []string{lost, scoped, later} {
		d.awaitToken(token, http.StatusOK)
	}
	hadA, hadB, hadC := d.granted(a), d.granted(b), d.granted(c)
	d.backUp()

	for range 3 {
		d.deposit(a, 10)
	}
	d.deposit(c, 4)
	d.post("/v1/users/lost/disable", `{}`)
	d.post("/v1/users/scoped/disable", `{}`)
	d.post("/v1/users", `{"login":"newcomer","role":"admin","token":%q}`, newcomer)
	d.post("/v1/nas", `{"id":"nas-new","region":"north","address":"127.9.9.9","vendor":"generic","secret":"a-secret-of-the-new-nas"}`)
	d.post("/v1/customers", `{"id":"cus-new","kind":"individual","name":"Nora New"}`)
	d.post("/v1/accounts", `{"id":%q,"customer":"cus-new","currency":"EUR"}`, added)
	d.deposit(added, 90)
	d.post("/v1/subscriptions", `{"id":"sub-new","account":%q,"home":"north","login":"nora","password":"pw-nora","offering":"flat-home"}`, added)
	d.post("/v1/subscriptions/password", `{"subscription":"sub000003","password":"a-newer-password"}`)
	d.post("/v1/orders", `{"id":"bar","subscription":"sub000039","action":"bar"}`)
	d.post("/v1/orders", `{"id":"waits","subscription":"sub000038","action":"bar","not_before":"2099-01-01T00:00:00Z"}`)
	d.post("/v1/orders", `{"id":"debit","subscription":"sub000001","action":"debit","amount":"2.00"}`)
	d.awaitText(d.url("/v1/orders/debit"), `"executed"`)
	d.awaitGranted(added, 90*micro)
	d.awaitGranted(c, hadC+4*micro)
	d.drained()
	d.end()

	d.restore()
	for range 30 {
		d.deposit(b, 1)
	}
	d.deposit(a, 10) // entered again before the region is back
	d.post("/v1/users/later/disable", `{}`)
	d.post("/v1/orders", `{"id":"after","subscription":"sub000002","action":"debit","amount":"1.00"}`)
	d.begin()
	d.drained()
	d.awaitGranted(b, hadB+30*micro)
	for _, token := range []string{lost, scoped, later, newcomer} {
		d.awaitToken(token, http.StatusUnauthorized)
	}
	d.awaitText(d.url("/v1/orders/after"), `"executed"`)
	d.awaitText(d.url("/v1/orders/debit"), `"executed"`)
	d.awaitText(d.url("/v1/subscriptions/sub000039"), `"barred":true`)
	for login, password := range map[string]string{"nora": "pw-nora", "user000003": "a-newer-password"} {
		if out, ok := radclient(t, d.net+".1.1:1812", "auth", secret, `User-Name = "`+login+`"`, `User-Password = "`+password+`"`,
			"NAS-IP-Address = 127.0.0.1", `Acct-Session-Id = "`+login+`"`, "Message-Authenticator = 0x00"); !ok {
			t.Errorf("%s is refused: %s", login, out)
		}
	}
	d.wantFindings("restore audit log", "account acc-new", "excess acc-new 90.00", "excess acc000001 20.00", "excess acc000004 4.00", "nas nas-new",
		"order bar", "order debit", "order waits", "restore feed", "restore ledger", "setting daily-login nas-new", "staff lost",
		"staff newcomer", "staff scoped", "subscription sub-new", "subscription sub000003")
	d.awaitText(d.url("/v1/recovery/holds"), `"amount":"114.00","accounts":3`)
	d.centre.prints(t, "centre_restored", time.Minute)
	d.centre.prints(t, "held_after_restore", time.Minute)
	d.ctl(0, d.first(), "series", "confirm", "--kind", "invoice", "--last", "7") // refused unless the series waits

	d.deposit(a, 10)
	d.deposit(a, 15) // the last lost payment, and 5 more
	d.awaitGranted(a, hadA+35*micro)
	d.ctl(0, d.first(), "recovery", "write-off", "--account", c, "--reason", "not found")
	d.ctl(1, d.first(), "recovery", "write-off", "--account", c, "--reason", "twice")
	d.deposit(c, 1)
	d.awaitGranted(c, hadC+5*micro)
	d.ctl(0, d.first(), "recovery", "review")
	d.wantFindings("excess acc-new 90.00")
	if log := d.verify()["A1"]; !strings.Contains(log.Detail, "lost in a restore") {
		t.Errorf("A1 hides the lost audit rows: %s", log.Detail)
	}
}

// discardSegments stops the node and deletes its acknowledged entries, as their age would. It first waits for two new
// snapshots, so that neither a snapshot nor the log brings them back.
func (d *restoreDrill) discardSegments() {
	d.t.Helper()
	seen := map[string]bool{}
	look := func() int {
		names, _ := filepath.Glob(filepath.Join(d.data("north-1"), "snapshots", "*[0-9]")) // the pattern is valid
		for _, name := range names {
			seen[name] = true
		}
		return len(seen)
	}
	want := look() + 2
	eventually(d.t, 3*time.Minute, func() error {
		if got := look(); got < want {
			return fmt.Errorf("%d of %d snapshots", got, want)
		}
		return nil
	})
	d.end()
	if err := os.RemoveAll(filepath.Join(d.data("north-1"), "segments")); err != nil {
		d.t.Fatal(err)
	}
}

// TestRestoredCentreBeyondRetention follows the runbook for entries that the region has deleted.
func TestRestoredCentreBeyondRetention(t *testing.T) {
	t.Parallel()
	d := startRestoreDrill(t, 13, "snapshot_entries: 8192", "snapshot_entries: 16", "tick_each: 1s", "tick_each: 100ms")
	had := d.granted("acc000003")
	d.backUp()
	d.deposit("acc000003", 7)
	d.awaitGranted("acc000003", had+7*micro)
	d.load(d.acks, 60)
	d.drained()
	d.discardSegments()
	d.restore()
	d.begin()
	d.awaitText(d.edgeURL("/status"), "acknowledged entries")

	d.ctl(0, d.first(), "recovery", "release", "--kind", "staff") // the approver waits, because this centre has no erasure_file
	d.decided("region", "close")
	refused := d.until("refused", func(s state) bool { return s.LinkRefusal != nil && strings.Contains(s.LinkRefusal.Detail, "ends at ") })
	_, heir, _ := strings.Cut(refused.LinkRefusal.Detail, "ends at ")
	d.decided("region", "new-epoch", "--heir", heir)
	d.ctl(0, d.first(), "region", "new-epoch", "--heir", heir, "--region", "north", "--reason", "drill")
	d.until("serving epoch 2", func(s state) bool { return s.Epoch == 2 && s.LinkConnected && !s.Fenced && s.Backlog == 0 })
	d.decided("region", "release-suspense", "--epoch", "1")
	d.ctl(0, d.first(), "region", "release-suspense", "--region", "north", "--epoch", "1", "--reason", "drill")
	left := queryOne[int64](t, d.store, `SELECT spent FROM leases WHERE bucket = 'acc000003/cash' AND epoch = 1`)
	d.awaitGranted("acc000003", had-left)
	d.deposit("acc000003", 7)
	d.awaitGranted("acc000003", had-left+7*micro)
	if out, ok := d.login(); !ok {
		t.Errorf("the new epoch refuses a login: %s", out)
	}
	d.verify()
}
