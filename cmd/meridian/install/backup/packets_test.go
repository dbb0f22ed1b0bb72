package backup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"meridian/edge/packets"
)

func TestABackupLeavesThePacketRecordOut(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(from, packets.DirName), 0o700), os.Mkdir(filepath.Join(from, "ledger"), 0o700))
	if err := errors.Join(err, newMirror().update(from, to)); err != nil {
		t.Fatal(err)
	}
	if copied, err := os.ReadDir(to); err != nil || len(copied) != 1 || copied[0].Name() != "ledger" {
		t.Errorf("the copy has %v: %v", copied, err)
	}
}
