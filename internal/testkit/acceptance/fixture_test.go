package acceptance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/database/embedded"
	"meridian/central/office/testkit"
	"meridian/edge/command"
)

// The files of a fixture, beside the installation's directory billing.
const (
	fixtureDump    = "database.dump"
	fixtureBackup  = "billing.backup"
	fixtureReport  = "reported.json"
	withPassphrase = " --passphrase-file passphrase"
)

// firstRelease has no meridian up, office, backup or archive. Its fixture is the directory of a demo.
const firstRelease = "0.1.0"

// fixture is a release's stored installation, on a host of its own. Anna pays 20.00 for the set-up, and 1.00 for each
// session. Ben's money pays exactly one fee, so no balance depends on the day on which the fixture is opened.
type fixture struct {
	*careDesk
	release string
	reported
}

// reported is what the release said about its own data. Responses are keyed by their path.
type reported struct {
	// AtBackup is from the time of the backup.
	AtBackup map[string]string `json:"at_backup"`
	// Delivered is from a copy of the fixture, after the node had delivered its last sessions.
	Delivered map[string]string `json:"delivered"`
	// Payment is the response to payOnce.
	Payment string `json:"payment"`
	Ticket  string `json:"ticket"`
	// Vouchers are codes, of which the first is used.
	Vouchers []string `json:"vouchers"`
}

// TestFixturesOfReleases opens the stored installation of each release in the changelog. The node delivers the rest of
// its ledger, the API returns what the release did, work continues, and the release's backup and archive are readable.
func TestFixturesOfReleases(t *testing.T) {
	t.Parallel()
	headings := regexp.MustCompile(`(?m)^## ([0-9.]+) \([0-9a-f]+\)$`)
	releases := headings.FindAllStringSubmatch(readFile(t, "../../../CHANGELOG.md"), -1)
	if len(releases) == 0 {
		t.Fatal("the changelog names no release")
	}
	for _, heading := range releases {
		t.Run(heading[1], func(t *testing.T) {
			t.Parallel()
			f := unpackFixture(t, heading[1])
			if f.release == firstRelease {
				f.continueDemo()
				return
			}
			f.continueInstallation()
			f.restoreBackup()
		})
	}
}

func newFixture(t *testing.T, release string) *fixture {
	t.Helper()
	return &fixture{careDesk: &careDesk{host: newHost(t), customer: "anna", account: "anna"}, release: release}
}

func (f *fixture) file() string {
	path, err := filepath.Abs(filepath.Join("testdata", "releases", f.release+".tar.gz"))
	testkit.Must(f.t, err)
	return path
}

// unpackFixture loads the database as the release left it, without a migration.
func unpackFixture(t *testing.T, release string) *fixture {
	t.Helper()
	f := newFixture(t, release)
	if _, err := os.Stat(f.file()); err != nil {
		t.Fatalf("%v: record the release with ops/record-release.sh", err)
	}
	f.run("tar --extract --no-same-owner --file '" + f.file() + "'")
	testkit.Must(t, json.Unmarshal([]byte(readFile(t, f.dir, fixtureReport)), &f.reported))
	f.withDatabase(func(tools embedded.Tools, url string) error {
		if err := tools.Load(t.Context(), url, filepath.Join(f.dir, fixtureDump)); err != nil || release == firstRelease {
			return err
		}
		return markAsOriginal(t.Context(), url)
	})
	f.env = "export MERIDIAN_DIR=billing"
	return f
}

// markAsOriginal puts this server's ids into the rows by which a centre notices a restore (corerows.Copy). An upgrade
// keeps its database, so it must hold nothing back.
func markAsOriginal(ctx context.Context, url string) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, `DO $$ DECLARE
		series TEXT := 'number_series'::REGCLASS::OID;
		server TEXT := (SELECT system_identifier FROM pg_control_system());
	BEGIN
		UPDATE number_series SET history = regexp_replace(history, '^\d+ 0 \d+$', series || ' 0 ' || server);
		IF to_regclass('restore_holds') IS NOT NULL THEN
			UPDATE restore_holds
			SET state = regexp_replace(state, '"copy":"\d+ \d+"', format('"copy":"%s %s"', series, server));
		END IF;
	END $$`)
	return errors.Join(err, conn.Close(ctx))
}

// withDatabase runs the stopped installation's database during a call. It creates an empty one if there is none.
func (f *fixture) withDatabase(call func(tools embedded.Tools, url string) error) {
	f.t.Helper()
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.NoSync = filepath.Join(f.dir, "billing", "store"), embedded.Postgres, true
	server, err := embedded.Start(f.t.Context(), cfg)
	testkit.Must(f.t, err)
	tools, err := embedded.ToolsFor(cfg.Dir)
	if err == nil {
		err = call(tools, server.URL())
	}
	testkit.Must(f.t, errors.Join(err, server.Close()))
}

// open runs a directory with the meridian in the host's PATH.
func (f *fixture) open(dir string, flags ...string) (p *process) {
	f.t.Helper()
	if f.release == firstRelease {
		p = f.start("meridian demo --no-story --dir " + dir + " " + strings.Join(flags, " "))
		p.prints(f.t, "The system goes on running", patience)
	} else {
		p = f.serve("meridian up --dir " + dir)
	}
	f.api = f.client(dir, "8080")
	return p
}

// node returns the address of the only node.
func (f *fixture) node() string {
	if f.release == firstRelease {
		return "127.0.1.1"
	}
	return "127.0.0.1"
}

func (f *fixture) continueDemo() {
	demo := f.open("billing", "--no-showcase")
	f.continueCharging()
	f.requireInvoice("25.00", "000001") // the set-up and five sessions
	f.awaitBalance("anna", "7.00")      // 25.00 + 7.00 - 25.00
	demo.stop(f.t, patience)
	f.run("meridian verify --dir billing")
}

func (f *fixture) continueInstallation() {
	if f.release == "0.3.0" { // its schema lacks what verify reads
		f.refuses("meridian verify --dir billing", "verify it with that release")
	}
	up := f.open("billing")
	f.continueCharging()
	f.api.Refused(http.StatusConflict, http.MethodPost, "/v1/vouchers/redeem", f.redemption(0))
	f.api.Post("/v1/vouchers/redeem", f.redemption(1), nil)
	f.api.Post("/v1/tickets/"+f.Ticket+"/messages", `{"text":"We have repaired the line."}`, nil)
	var transfers struct{ Items []struct{ ID string } }
	f.api.Get("/v1/bank/unidentified", &transfers)
	f.api.Post("/v1/bank/transactions/"+transfers.Items[0].ID+"/assign", `{"parts":[{"account":"anna"}]}`, nil)
	f.requireInvoice("3.00", "000002") // the first invoice has the set-up and two sessions
	f.awaitBalance("anna", "34.00")    // 25.00 + 7.00 - 25.00, a credit note of 2.00, a transfer of 5.00, two vouchers
	f.verifyWithArchive("billing")

	const statement = "meridian ctl account statement --login anna --json"
	f.printsSoon(statement, "archived_entries")
	f.run("meridian archive restore --from 2020-01-01 --to 2200-01-01")
	if out := f.run(statement); strings.Contains(out, "archived_entries") {
		f.t.Errorf("the archived usage is not back in the database: %s", out)
	}
	f.awaitBalance("anna", "34.00")
	up.stop(f.t, patience)
	f.run("meridian verify --dir billing")
}

// continueCharging waits for the unsent ledger, repeats a payment, and charges a fifth session.
func (f *fixture) continueCharging() {
	f.requireResponses(f.Delivered)
	node := " --url http://" + f.node() + ":8090"
	f.run("meridian ctl edge confirm-time" + node) // a node needs it after 31 days
	eventually(f.t, patience, func() error {
		var status struct {
			Level uint64 `json:"feature_level"`
		}
		err := f.decode("meridian ctl edge status --json"+node, &status)
		if err == nil && status.Level != command.Level {
			err = fmt.Errorf("the region is at level %d", status.Level)
		}
		return err
	})
	if err := listed(lostOrChanged("", decodeExactly(f.Payment), decodeExactly(f.payOnce()))); err != nil {
		f.t.Errorf("the repeated payment: %v", err)
	}
	f.session("anna", f.node(), "s5")
}

// requireInvoice bills Anna, and checks the end of the invoice's number.
func (f *fixture) requireInvoice(total, number string) {
	f.t.Helper()
	if invoice := f.bill(total); !strings.HasSuffix(invoice.Number, number) {
		f.t.Errorf("the invoice has the number %s, want %s at its end", invoice.Number, number)
	}
}

func (f *fixture) restoreBackup() {
	f.run("meridian restore --dir restored --from " + fixtureBackup + withPassphrase)
	if f.release == "0.2.0" { // its backups lack the archive
		f.run("cp -r billing/archive restored/")
	}
	up := f.open("restored")
	f.requireResponses(f.AtBackup)
	f.verifyWithArchive("restored")
	up.stop(f.t, patience)
}

func (f *fixture) verifyWithArchive(dir string) {
	f.t.Helper()
	if out := f.run("meridian verify --dir " + dir); !strings.Contains(out, "archive files are whole") {
		f.t.Errorf("verify has not read the archive:\n%s", out)
	}
}

// followsClock matches the recorded values that may differ: a statement's end, the state of its region's link, and
// whether a ticket is overdue.
var followsClock = regexp.MustCompile(`^(\S+/statement \.(to|leased\[0\]\.(heard_at|backlog_entries|mode))|` +
	`/v1/tickets/\d+ \.(response|resolution)\.state) was `)

// requireResponses waits until no recorded response has lost or changed a field.
func (f *fixture) requireResponses(recorded map[string]string) {
	f.t.Helper()
	if len(recorded) == 0 {
		f.t.Fatal("the fixture has no responses")
	}
	eventually(f.t, patience, func() error {
		var found []string
		for _, path := range slices.Sorted(maps.Keys(recorded)) {
			now := f.api.Do(http.MethodGet, path, "", nil).Body
			found = append(found, lostOrChanged(path+" ", decodeExactly(recorded[path]), decodeExactly(now))...)
		}
		return listed(slices.DeleteFunc(found, followsClock.MatchString))
	})
}

// payOnce sends a payment whose idempotency key is always the same, and returns the response.
func (f *fixture) payOnce() string {
	f.t.Helper()
	got := f.api.Do(http.MethodPost, "/v1/deposits", "transfer-1", transfer("anna", "7.00"))
	if got.Status != http.StatusCreated && got.Status != http.StatusOK {
		f.t.Fatalf("the payment: %+v", got)
	}
	return got.Body
}

func transfer(account, amount string) map[string]string {
	return map[string]string{"account": account, "amount": amount, "currency": "EUR", "method": "bank"}
}

func (f *fixture) redemption(voucher int) map[string]string {
	return map[string]string{"account": f.account, "code": f.Vouchers[voucher]}
}

func (f *fixture) awaitBalance(account, want string) {
	f.t.Helper()
	eventually(f.t, patience, func() error {
		var s struct{ Closing string }
		if f.api.Get("/v1/accounts/"+account+"/statement", &s); s.Closing != want {
			return fmt.Errorf("the statement of %s closes at %s, want %s", account, s.Closing, want)
		}
		return nil
	})
}
