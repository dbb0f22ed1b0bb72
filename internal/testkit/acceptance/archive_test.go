package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/office/testkit"
)

// TestDeepArchiveKeepsVerifyAndBackupsWhole archives what a real node has charged, and restores it.
func TestDeepArchiveKeepsVerifyAndBackupsWhole(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.env = "export MERIDIAN_CENTRAL_ARCHIVE_DIR=archive"
	h.serveNew("--currency EUR --zone UTC")
	h.env += " MERIDIAN_DIR=billing"
	h.write("plans.yaml", testkit.Offerings)
	h.write("people.csv", "name,login,password,offering,balance\nAnna,anna,secret,metered,50.00\n")
	h.run("meridian ctl catalog publish plans.yaml && meridian ctl import subscribers people.csv")
	h.run("echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic")
	prints := func(command, want string) {
		t.Helper()
		eventually(t, patience, func() error {
			if out, err := h.try(command); err != nil || !strings.Contains(out, want) {
				return fmt.Errorf("%s does not print %q: %s (%w)", command, want, out, err)
			}
			return nil
		})
	}
	for _, session := range []string{"s1", "s2"} {
		const send = "echo 'User-Name=anna, Acct-Session-Id=%s, NAS-Port=1, %s' | radclient -r 2 -t 1 127.0.0.1:%s my-radius-secret"
		prints(fmt.Sprintf(send, session, "User-Password=secret", "1812 auth"), "Access-Accept")
		prints(fmt.Sprintf(send, session, "Acct-Status-Type=Stop, Acct-Session-Time=1, Acct-Output-Octets=5000000", "1813 acct"), "Accounting-Response")
	}
	const statement = "meridian ctl account statement --login anna --json"
	prints(statement, "49.99")
	prints("meridian archive run --before $(date -u +%FT%TZ) && "+statement, "archived_entries")
	prints(statement, "49.99")
	prints("meridian archive list", `"archived"`)
	prints("meridian verify --dir billing", "archive files are whole")
	prints("rm -f b.backup; meridian backup --dir billing --to b.backup --clear-text", "includes the archive")
	h.run(`test -z "$(grep -rL meridian-sealed-archive billing/archive)"`)

	h.run("mv billing/archive elsewhere")
	h.run("meridian restore --trial --from b.backup")
	h.run("meridian restore --dir copy --from b.backup && diff -r elsewhere copy/archive")
	prints("meridian verify --dir copy", "archive files are whole")
	h.run("meridian restore --sandbox --dir rehearsal --from b.backup --host 127.0.0.2 --api 127.0.0.2")
	h.run("diff -r elsewhere rehearsal/archive && grep -q 'dir: .\\?archive' rehearsal/centre.yaml")
	prints("meridian backup --dir billing --to lacking.backup --clear-text", "The backup lacks")
	if out, err := h.try("meridian verify --dir billing"); err == nil || !strings.Contains(fmt.Sprint(out, err), "is missing") {
		t.Errorf("verify without the files: %v: %s", err, out)
	}
	h.run("meridian verify --dir billing --archive-dir elsewhere && mv elsewhere billing/archive")
	h.run("meridian archive restore --from 2020-01-01 --to 2200-01-01")
	if out := h.run(statement + " && meridian verify --dir billing"); strings.Contains(out, "archived_entries") || !strings.Contains(out, "49.99") {
		t.Errorf("after the restore: %s", out)
	}
}
