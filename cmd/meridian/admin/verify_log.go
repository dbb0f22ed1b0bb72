package admin

import (
	"cmp"
	"errors"
	"io/fs"
	"os"

	"meridian/central/core/access"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/local/plant"
)

const logNotChecked = "not checked: the audit log, because no audit key was found: set audit_key_file at the centre, and give verify --dir or --audit-key"

// auditLog is what verify needs to check the audit log. Without a key it is not checked.
type auditLog struct {
	key        *access.Key
	checkpoint string
}

// findAuditLog takes the key and the checkpoint from the flags, or else from --dir.
func (v *verifyFlags) findAuditLog() (auditLog, error) {
	if v.auditCheckpoint != "" {
		if _, err := os.Stat(v.auditCheckpoint); err != nil {
			return auditLog{}, exitcode.Misuse("--audit-checkpoint: %w", err)
		}
	}
	keyFile, checkpoint, err := auditFilesOf(v.dir)
	if err != nil {
		return auditLog{}, err
	}
	key, err := access.LoadKey(cmp.Or(v.auditKey, keyFile))
	if err != nil {
		return auditLog{}, exitcode.Misuse("%w", err)
	}
	if key == nil && v.auditCheckpoint != "" {
		return auditLog{}, exitcode.Misuse("--audit-checkpoint needs --audit-key: give the centre's audit_key_file")
	}
	return auditLog{key, cmp.Or(v.auditCheckpoint, checkpoint)}, nil
}

// auditFilesOf returns the audit key and checkpoint of an installation or a demo, if it has them.
func auditFilesOf(dir string) (key, checkpoint string, err error) {
	if dir == "" {
		return "", "", nil
	}
	d, err := install.Load(dir)
	if err != nil {
		return "", "", err
	}
	if d.Kind != "" {
		return d.AuditFiles()
	}
	s, err := plant.StateOf(dir)
	if err != nil {
		return "", "", err
	}
	if _, err := os.Stat(s.AuditKeyFile()); errors.Is(err, fs.ErrNotExist) {
		return "", "", nil // the demo of an earlier release
	}
	return s.AuditKeyFile(), s.AuditCheckpointFile(), nil
}
