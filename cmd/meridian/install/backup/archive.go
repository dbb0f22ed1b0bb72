// Package backup backs up and restores a one-machine installation.
//
// It owns the backup file's format, the consistent copy of the database and the node, the
// schedule, and the record that a restore leaves in the audit log. docs/admin/backup.md is its manual.
package backup

import (
	"archive/tar"
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"meridian/central/database/cockroach"
	"meridian/central/office/platform/backups"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/install"
)

// A backup is a gzipped tar archive, which age may encrypt. Its first entry is the manifest. The
// gzip trailer has the checksum and length of the whole.
const (
	format       = 1
	manifestName = "manifest.json"
	dumpName     = "database.dump"
	erasuresName = "erasures"
	ageMagic     = "age-encryption.org/"
	maxManifest  = 1 << 20
)

// setup names the configuration and keys of a directory.
func setup() []string {
	return []string{install.KeysDir, install.CentreConfig, install.NodeConfig, install.ClientFile, install.StateFile}
}

// Manifest describes a backup.
type Manifest struct {
	Format     int       `json:"format"`
	TakenAt    time.Time `json:"taken_at"`
	Migrations []string  `json:"migrations"`
	NodeData   bool      `json:"node_data"` // false if the region has other nodes, or the node has no data
	// The database refers to ArchiveFiles files in ArchiveDir. With ArchiveIncluded they are in the backup, except
	// ArchiveMissing ones that were not found.
	ArchiveIncluded bool   `json:"archive_included,omitempty"`
	ArchiveMissing  int    `json:"archive_missing,omitempty"`
	ArchiveFiles    int    `json:"archive_files,omitempty"`
	ArchiveDir      string `json:"archive_dir,omitempty"`
	// SandboxTime is what the clock of a sandbox showed. It is zero for production.
	SandboxTime time.Time `json:"sandbox_time,omitzero"`
	// Scheduled says whether backups into the installation's directory were on. It is nil if that was never decided.
	Scheduled *bool `json:"scheduled,omitempty"`
}

// File is a backup file. Passphrase is empty if it is not encrypted.
type File struct{ Path, Passphrase string }

func encrypt(out io.Writer, passphrase string) (io.WriteCloser, error) {
	recipient, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return nil, err
	}
	return age.Encrypt(out, recipient)
}

func isEncrypted(in *bufio.Reader) bool {
	magic, _ := in.Peek(len(ageMagic)) // a shorter file is not
	return string(magic) == ageMagic
}

// pack writes the manifest, everything in dir and further files to out.
func pack(ctx context.Context, out io.Writer, passphrase string, m Manifest, dir string, further ...entry) (err error) {
	if passphrase != "" {
		encrypted, failed := encrypt(out, passphrase)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, encrypted.Close()) }()
		out = encrypted
	}
	buffered := bufio.NewWriterSize(out, 1<<16)
	zipped, err := gzip.NewWriterLevel(buffered, gzip.BestSpeed)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(zipped)
	manifest, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := archive.WriteHeader(&tar.Header{Name: manifestName, Mode: 0o600, Size: int64(len(manifest)), ModTime: m.TakenAt}); err != nil {
		return err
	}
	if _, err := archive.Write(manifest); err != nil {
		return err
	}
	if err := archive.AddFS(cancellable{ctx, os.DirFS(dir)}); err != nil {
		return err
	}
	for _, e := range further {
		if err := cmp.Or(ctx.Err(), addFile(archive, e.name, e.source)); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), zipped.Close(), buffered.Flush())
}

// cancellable is a file system that stops opening files when its context ends.
type cancellable struct {
	ctx   context.Context //nolint:containedctx // fs.FS has no other way to take it
	files fs.FS
}

// Open implements fs.FS.
func (c cancellable) Open(name string) (fs.File, error) {
	if err := c.ctx.Err(); err != nil {
		return nil, err
	}
	return c.files.Open(name)
}

// unpack reads the whole file and extracts it into dir, except the entries named in omit and those below them. With an
// empty dir it only checks the file.
func (f File) unpack(ctx context.Context, dir string, omit ...string) (Manifest, error) {
	file, err := os.Open(f.Path)
	if err != nil {
		return Manifest{}, exitcode.Misuse("--from: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	in, err := f.decrypt(bufio.NewReader(file))
	if err != nil {
		return Manifest{}, err
	}
	m, err := extract(ctx, in, dir, omit...)
	var known *exitcode.Error
	var disk *fs.PathError
	if err != nil && !errors.As(err, &known) && !errors.As(err, &disk) && ctx.Err() == nil {
		return m, f.damaged(err)
	}
	return m, err
}

func (f File) damaged(err error) error {
	return exitcode.Check("%s is damaged or is not a Meridian backup: %w: use another copy", f.Path, err)
}

func (f File) decrypt(in *bufio.Reader) (io.Reader, error) {
	if !isEncrypted(in) {
		return in, nil
	}
	if f.Passphrase == "" {
		return nil, exitcode.Misuse("%s is encrypted: give --passphrase-file; "+
			"unless you chose a passphrase, it is in %s of the installation that made the backup",
			f.Path, backups.PassphraseFile)
	}
	identity, err := age.NewScryptIdentity(f.Passphrase)
	if err != nil {
		return nil, err
	}
	plain, err := age.Decrypt(in, identity)
	if wrong := new(*age.NoIdentityMatchError); errors.As(err, wrong) {
		return nil, exitcode.Check("the passphrase does not open %s: check --passphrase-file", f.Path)
	}
	if err != nil {
		return nil, f.damaged(err)
	}
	return plain, nil
}

func extract(ctx context.Context, in io.Reader, dir string, omit ...string) (Manifest, error) {
	unzipped, err := gzip.NewReader(in)
	if err != nil {
		return Manifest{}, err
	}
	archive := tar.NewReader(unzipped)
	m, err := readManifest(archive)
	if err != nil {
		return m, err
	}
	seen := map[string]bool{}
	for ctx.Err() == nil {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			if _, err := io.Copy(io.Discard, unzipped); err != nil { //nolint:gosec // reads up to the checksum, and stores nothing
				return m, err
			}
			return m, requireEntries(m, seen)
		}
		if err != nil {
			return m, err
		}
		name := strings.TrimSuffix(h.Name, "/")
		top, _, _ := strings.Cut(name, "/")
		known := slices.Contains(setup(), top) || top == install.DataDir || name == dumpName || name == erasuresName ||
			top == languagesName ||
			top == install.ArchiveDir && m.ArchiveIncluded || top == install.RegionsDir && !m.SandboxTime.IsZero()
		if !known || !fs.ValidPath(name) || seen[name] || (h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeDir) {
			return m, fmt.Errorf("it has the unexpected entry %.200q", h.Name)
		}
		seen[name] = true
		switch {
		case dir == "" || slices.Contains(omit, name) || slices.Contains(omit, top):
		case h.Typeflag == tar.TypeDir:
			err = os.MkdirAll(filepath.Join(dir, name), 0o700)
		default:
			err = writeFile(filepath.Join(dir, name), archive)
		}
		if err != nil {
			return m, err
		}
	}
	return m, ctx.Err()
}

func readManifest(archive *tar.Reader) (m Manifest, err error) {
	h, err := archive.Next()
	if err != nil {
		return m, err
	}
	if h.Name != manifestName {
		return m, errors.New("it has no manifest")
	}
	if err := json.NewDecoder(io.LimitReader(archive, maxManifest)).Decode(&m); err != nil {
		return m, err
	}
	if m.Format != format {
		return m, exitcode.Check("the backup has format %d and this version reads %d: upgrade Meridian", m.Format, format)
	}
	for _, name := range m.Migrations {
		if !cockroach.KnowsMigration(name) {
			return m, exitcode.Check("the backup has a newer schema (%.100q): upgrade Meridian", name)
		}
	}
	return m, nil
}

func requireEntries(m Manifest, seen map[string]bool) error {
	required := append(setup(), dumpName)
	if m.NodeData {
		required = append(required, install.DataDir)
	}
	for _, name := range required {
		if !seen[name] {
			return fmt.Errorf("it lacks %s", name)
		}
	}
	return nil
}
