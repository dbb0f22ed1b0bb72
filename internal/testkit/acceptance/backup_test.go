package acceptance

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/platform/backups"
	"meridian/central/office/testkit"
)

// newBilling starts an installation in the directory billing, with a NAS and two subscribers.
func newBilling(t *testing.T) (*host, *process) {
	t.Helper()
	h := newHost(t)
	up := h.serveNew()
	h.env = "export MERIDIAN_DIR=billing"
	h.write("passphrase", "correct horse\n")
	h.write("subscribers.csv", "name,login,password,offering,balance\nAnna,anna,anna-password,starter,10.00\nBusy,busy,busy-password,starter,9000.00\n")
	h.run(`meridian catalog example starter | meridian ctl catalog publish -
		meridian ctl import subscribers subscribers.csv
		meridian ctl customer create --id gone --name 'Zelda Quimby'
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic`)
	h.session("anna", "127.0.0.1", "s1")
	h.statementIs("anna", "0.10", "9.90")
	return h, up
}

// printsSoon waits until a command prints a text.
func (h *host) printsSoon(command, text string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		out, err := h.try(command)
		if err == nil && !strings.Contains(out, text) {
			err = fmt.Errorf("%s does not print %q:\n%.2000s", command, text, out)
		}
		return err
	})
}

func TestBackupUnderTrafficRestoresOnAnotherMachine(t *testing.T) {
	t.Parallel()
	h, up := newBilling(t)
	h.run(shellBlocks(t, "docs/admin/languages.md")[0])
	h.write("traffic.sh", `for i in $(seq 100000); do
		echo "User-Name=busy, Acct-Session-Id=b$i, NAS-Port=2, Acct-Status-Type=Stop, Acct-Session-Time=1, Acct-Output-Octets=1000000" |
			radclient -r 5 -t 3 127.0.0.1:1813 acct my-radius-secret > /dev/null || exit 1
		echo "acknowledged $i"; [ ! -e stop ] || exit 0
	done`)
	traffic := h.start("bash traffic.sh")
	traffic.prints(t, "acknowledged 10", patience)
	// The configuration names a file that is not in the backup.
	h.run(`sed -i 's|^\( *passphrase_file:\).*|\1 ../passphrase|' billing/centre.yaml; meridian backup --dir billing --to b.backup; touch stop`)
	if status := traffic.wait(t, patience); status != 0 {
		t.Fatalf("a request went unanswered during the backup:\n%s", traffic.output())
	}
	h.refuses("meridian backup --dir billing --to b.backup", "exists")
	h.refuses("meridian restore --dir billing --from b.backup --passphrase-file passphrase", "already running")
	h.session("anna", "127.0.0.1", "lost")
	h.run("meridian ctl customer erase gone --yes")
	h.statementIs("anna", "0.20", "9.80")
	up.stop(t, patience)
	h.write("billing/data/eap.crl", "newer\n")

	other := newHost(t)
	other.env = h.env
	other.run(fmt.Sprintf("meridian restore --dir billing --from %[1]s/b.backup --passphrase-file %[1]s/passphrase", h.dir))
	other.run("diff -r billing/languages " + h.dir + "/billing/languages")
	other.run("cp -p " + h.dir + "/passphrase .; meridian verify --dir billing")
	h.refuses("meridian restore --dir empty --from b.backup", "is encrypted")
	h.run("meridian restore --dir billing --from b.backup --passphrase-file passphrase; test -d billing/replaced-*/store -a -d billing/replaced-*/data")
	h.run("grep -x newer billing/data/eap.crl; rm billing/data/eap.crl")
	for _, m := range []*host{other, h} {
		up := m.serve("meridian up --dir billing")
		m.statementIs("anna", "0.10", "9.90")
		m.session("anna", "127.0.0.1", "s2")
		m.statementIs("anna", "0.20", "9.80")
		m.printsSoon("meridian ctl audit", `"restore"`)
		m.printsSoon("meridian ctl recovery holds", `"held"`)
		m.run("meridian ctl recovery check-cards; meridian ctl recovery release --kind cards; meridian ctl recovery release --kind messages --discard")
		m.printsSoon("meridian ctl recovery holds", `"released"`)
		if m == h {
			m.printsSoon("meridian ctl customer show gone", "Erased customer")
		}
		m.run("meridian verify --dir billing")
		up.stop(t, patience)
	}
}

func TestRestoreOfTheCentreIsRecordedAndASilentOneDetected(t *testing.T) {
	t.Parallel()
	h, up := newBilling(t)
	up.stop(t, patience)
	said := h.run("meridian backup --dir billing --to b.backup --clear-text; cp -a billing/store old-store")
	if !strings.Contains(said, "not encrypted") {
		t.Errorf("no warning about the keys:\n%s", said)
	}
	h.run(`cp -a billing/data old-data
		meridian restore --dir billing --from b.backup --centre-only
		diff -r old-data billing/data; test -d billing/replaced-*/store -a ! -e billing/replaced-*/keys
		meridian verify --dir billing`)

	h.run("rm -r billing/store; mv old-store billing/store") // it lacks the audit row of the restore
	h.refuses("meridian verify --dir billing", "rolled back")
	h.run("meridian restore --record --dir billing; meridian verify --dir billing")
}

func TestRestoreRefusesTheNodeOfARegionThatHasGrown(t *testing.T) {
	t.Parallel()
	plug := newLAN(t)
	h, second := plug(newHost(t), "192.0.2.1"), plug(newHost(t), "192.0.2.2")
	up := h.serveNew("--host 192.0.2.1")
	h.run("meridian backup --dir billing --to alone.backup --clear-text")
	second.write("invitation", h.run("meridian ctl region invite main --dir billing"))
	second.run("meridian join --dir node --no-start < invitation")
	if out := h.run("meridian backup --dir billing --to grown.backup"); !strings.Contains(out, "centre only") {
		t.Errorf("the backup of a region with two nodes prints:\n%s", out)
	}
	up.stop(t, patience)
	h.refuses("meridian restore --dir billing --from alone.backup", "other nodes have joined")
	h.run("meridian restore --trial --from grown.backup --passphrase-file billing/keys/backup.passphrase")
}

func TestScheduledBackups(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("passphrase", "correct horse\n")
	h.env = "export MERIDIAN_CENTRAL_BACKUP_DIR=backups MERIDIAN_CENTRAL_BACKUP_KEEP=1 MERIDIAN_CENTRAL_BACKUP_PASSPHRASE_FILE=$PWD/passphrase"
	h.run("mkdir -p billing/backups; cd billing/backups; echo old | tee mine.backup meridian-scheduled-20200101-000000.backup; touch -d 2020-01-01 *")
	h.run("mkdir billing/backup.lock") // makes the first attempts fail
	up := h.serve("env MERIDIAN_CENTRAL_BACKUP_EVERY=2s meridian up --dir billing")
	const metrics = `exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; grep backup <&3`
	up.prints(t, "the scheduled backup failed", patience)
	h.printsSoon(metrics, `alarm="backup_overdue",severity="warning"} 1`)
	h.run("rmdir billing/backup.lock")
	h.printsSoon(metrics, `alarm="backup_overdue",severity="warning"} 0`)
	h.printsSoon(metrics, "meridian_central_backup_age_seconds")
	up.stop(t, patience)
	h.run("cd billing/backups; test -e mine.backup -a ! -e meridian-scheduled-20200101-000000.backup")
	h.refuses("meridian restore --trial --from billing/backups/meridian-scheduled-*.backup", "is encrypted")
	h.run("meridian restore --trial --from billing/backups/meridian-scheduled-*.backup --passphrase-file passphrase")
}

// TestDefaultBackupsSurviveTheMachine follows an operator who changes no setting, and then loses the machine.
func TestDefaultBackupsSurviveTheMachine(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.run("meridian up --dir billing --no-start; mkdir billing/backups")
	h.run("echo 'keys of an earlier release' > " + oldBackup + "; touch -d '1 hour ago' " + oldBackup)
	up := h.serve("meridian up --dir billing")
	passphrase, api := readFile(t, h.dir, "billing", "keys", "backup.passphrase"), h.client("billing", "8080")
	if up.prints(t, "keys/backup.passphrase", patience); strings.Contains(up.output(), passphrase) {
		t.Errorf("the log has the passphrase:\n%s", up.output())
	}
	const metrics = `exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; grep backup <&3`
	h.printsSoon(metrics, `alarm="backup_at_risk",severity="warning"} 1`)
	api.Refused(http.StatusBadRequest, http.MethodPost, "/v1/backups/passphrase", map[string]any{"passphrase": "a guess"})
	api.Post("/v1/backups/passphrase", map[string]any{"passphrase": passphrase}, nil)
	api.Post("/v1/backups/elsewhere", map[string]any{"elsewhere": true}, nil)
	h.printsSoon(metrics, `alarm="backup_at_risk",severity="warning"} 0`)
	const clerk = "the-token-of-a-clerk-who-is-dismissed-later"
	api.Post("/v1/users", map[string]any{"login": "clerk", "role": "admin", "token": clerk}, nil)
	api.Post("/v1/backups", "{}", nil)
	h.printsSoon("ls billing/backups/*.backup | wc -l", "2")
	wrong := h.run("grep -L age-encryption.org billing/backups/* || true; find " + oldBackup + " -mmin -50")
	if strings.TrimSpace(wrong) != "" {
		t.Errorf("these backups are in clear text, or look newer than they are:\n%s", wrong)
	}
	api.Post("/v1/users/clerk/disable", "{}", nil)
	up.stop(t, patience)

	h.write("passphrase", passphrase)
	h.run("rm " + oldBackup + "; meridian restore --dir new --from billing/backups/*.backup " +
		"--passphrase-file passphrase")
	up = h.serve("meridian up --dir new")
	base, admin := h.expose("8080"), h.client("new", "8080")
	dismissed := testkit.NewClient(t, base, clerk)
	dismissed.Refused(http.StatusForbidden, http.MethodGet, "/v1/customers", nil)
	api.Refused(http.StatusUnauthorized, http.MethodGet, "/v1/customers", nil) // the backup's token may have leaked
	var state backups.BackupState
	if admin.Get("/v1/backups", &state); !state.Scheduled || state.NeedsDisk || state.NeedsPassphrase {
		t.Errorf("the restored installation has %+v", state)
	}
	admin.Post("/v1/users/clerk/disable", "{}", nil)
	h.run("meridian ctl recovery release --kind staff --dir new; meridian verify --dir new")
	dismissed.Refused(http.StatusUnauthorized, http.MethodGet, "/v1/customers", nil)
	admin.Post("/v1/backups/schedule", map[string]any{"scheduled": false}, nil)
	h.run("meridian backup --dir new --to own.backup; grep -q age-encryption.org own.backup")
	h.refuses("meridian backup --dir new --to clear.backup --clear-text --passphrase-file passphrase", "only one")
	h.run("meridian backup --dir new --to clear.backup --clear-text")
	h.run(`test -z "$(tar tzf clear.backup | grep passphrase)"`)
	up.stop(t, patience)
	h.run("meridian restore --dir new --from own.backup") // the directory has the passphrase
	h.run("meridian restore --dir third --from clear.backup; grep -x off third/backup.schedule")
}

const oldBackup = "billing/backups/meridian-scheduled-20200101-000000.backup"

func TestNodeThatAKilledBackupLeftPausedIsResumed(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	node := children(t, h.serveNew())["node"]
	if node == 0 {
		t.Fatal("no process runs the node")
	}
	if err := syscall.Kill(node, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	h.write("billing/backup.paused", "")
	long := time.Now().Add(-time.Minute)
	_ = os.Chtimes(filepath.Join(h.dir, "billing/backup.paused"), long, long) // only shortens the wait
	h.printsSoon("ls billing/backup.paused || echo gone", "gone")
	h.run("meridian ctl edge members --dir billing")
}
