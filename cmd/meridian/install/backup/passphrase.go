package backup

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"meridian/central/office/platform/backups"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

// unshownFile exists until the generated passphrase has been shown on a terminal.
const unshownFile = "backup.unshown"

// passphraseFile returns the file of the installation's passphrase, and whether it is the generated one.
func passphraseFile(d *install.Dir) (file string, generated bool, _ error) {
	cfg, err := config.PeekCentral(d.Resolve(install.CentreConfig), os.Environ())
	configured := cfg.Backup.PassphraseFile
	return d.Resolve(cmp.Or(configured, backups.PassphraseFile)), configured == "", err
}

// ensurePassphrase returns the configured passphrase, or else the installation's own, which it generates if needed.
func ensurePassphrase(d *install.Dir) (passphrase, file string, _ error) {
	file, generated, err := passphraseFile(d)
	if err != nil {
		return "", "", err
	}
	if generated && !exists(file) {
		if err := os.WriteFile(d.Resolve(unshownFile), nil, 0o600); err != nil {
			return "", "", err
		}
		if err := replaceFile(file, strings.NewReader(rand.Text()+"\n")); err != nil {
			return "", "", err
		}
	}
	passphrase, err = config.ReadSecret(file)
	return passphrase, file, err
}

// usePassphrase returns the passphrase for a backup. From then on an alarm asks for proof that it is kept, also
// without a schedule.
func usePassphrase(d *install.Dir) (passphrase, file string, err error) {
	if passphrase, file, err = ensurePassphrase(d); err != nil {
		return "", "", err
	}
	return passphrase, file, homeOf(d).NotePassphraseUse()
}

// PassphraseToShow returns the generated passphrase the first time that it is called, and "" from then on.
func PassphraseToShow(d *install.Dir) string {
	passphrase, err := config.ReadSecret(d.Resolve(backups.PassphraseFile))
	if err != nil || os.Remove(d.Resolve(unshownFile)) != nil {
		return ""
	}
	return passphrase
}

// ownPassphrase returns the passphrase of a directory's backups, or "" if it has none.
func ownPassphrase(d *install.Dir) string {
	file, _, _ := passphraseFile(d)          // a damaged configuration may be the reason for the restore
	passphrase, _ := config.ReadSecret(file) // the restore then asks for one
	return passphrase
}

// encryptOld encrypts the scheduled backups that an earlier release has left in clear text.
func encryptOld(ctx context.Context, d *install.Dir, dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if ctx.Err() == nil && (scheduledName.MatchString(e.Name()) || e.Name() == rejectedName) {
			err = errors.Join(err, encryptFile(d, filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// encryptFile keeps the file's time, which says how old the backup is.
func encryptFile(d *install.Dir, path string) error {
	file, err := os.Open(path) //nolint:gosec // in the configured directory
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	in := bufio.NewReader(file)
	info, err := file.Stat()
	if err != nil || info.Size() == 0 || isEncrypted(in) {
		return err
	}
	passphrase, _, err := usePassphrase(d)
	if err != nil {
		return err
	}
	unfinished := filepath.Join(filepath.Dir(path), unfinishedName)
	out, err := os.OpenFile(unfinished, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600) //nolint:gosec // as above
	if err != nil {
		return err
	}
	encrypted, err := encrypt(out, passphrase)
	if err == nil {
		_, err = io.Copy(encrypted, in)
		err = errors.Join(err, encrypted.Close())
	}
	err = errors.Join(err, out.Sync(), out.Close(), os.Chtimes(unfinished, info.ModTime(), info.ModTime()))
	if err != nil {
		return errors.Join(err, os.Remove(unfinished))
	}
	return publish(unfinished, path)
}
