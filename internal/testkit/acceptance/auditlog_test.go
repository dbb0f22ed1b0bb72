package acceptance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An installation seals its audit log with no set-up, and verify names a row that was deleted.
func TestVerifyChecksTheAuditLog(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	up := h.serveNew()
	h.run("echo my-radius-secret | meridian ctl --dir billing nas create --id nas1 --address 127.0.0.1 --vendor generic")
	up.stop(t, patience)
	dir := filepath.Join(h.dir, "billing")
	if f := findings(t, 0, "--dir", dir)["A1"]; f.Checked < 2 || strings.Contains(f.Detail, ";") {
		t.Errorf("want every row sealed and the checkpoint found: %+v", f)
	}

	t.Run("delete the newest row", func(t *testing.T) {
		tag, err := database(t, dir).Exec(t.Context(), `DELETE FROM audit_log WHERE action = 'POST /v1/nas'`)
		if err != nil || tag.RowsAffected() != 1 {
			t.Fatalf("%d rows were deleted: %v", tag.RowsAffected(), err)
		}
	})
	if found := findings(t, 1, "--dir", dir); !found["V7"].OK || !strings.Contains(found["A1"].Detail, "was deleted") {
		t.Errorf("got %+v", found)
	}

	config := filepath.Join(dir, "centre.yaml")
	keyless := strings.NewReplacer("audit_key_file:", "# ", "audit_checkpoint_file:", "# ").Replace(readFile(t, config))
	if err := os.WriteFile(config, []byte(keyless), 0o600); err != nil {
		t.Fatal(err)
	}
	if out := h.run("meridian verify --dir billing"); !strings.Contains(out, "not checked: the audit log") {
		t.Errorf("without a key, verify prints:\n%s", out)
	}
	findings(t, 1, "--dir", dir, "--audit-key", filepath.Join(dir, "keys", "audit.key"))
}
