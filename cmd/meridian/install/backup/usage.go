package backup

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

// entry is a file that is packed from where it lies.
type entry struct{ name, source string }

// listArchive returns the usage archive's files, and counts them in the manifest. They are listed after the dump, so
// none that it refers to is left out. A missing file does not stop the backup, because the database must still be saved.
func listArchive(ctx context.Context, d *install.Dir, db *cockroach.DB, m *Manifest) (entries []entry, _ error) {
	files, err := store.Read(ctx, db, "backup.archive", func(ctx context.Context, tx store.Tx) ([]archive.File, error) {
		return db.Archive(tx).Files(ctx, archive.Filter{})
	})
	if err != nil || len(files) == 0 {
		return nil, err
	}
	dir, err := configuredArchive(d, d.Resolve(install.CentreConfig))
	if err != nil {
		return nil, err
	}
	m.ArchiveFiles, m.ArchiveIncluded = len(files), true
	m.ArchiveDir = slices.MaxFunc(files, func(a, b archive.File) int { return a.Day.Compare(b.Day) }).Dir
	for _, f := range files {
		if source := filepath.Join(cmp.Or(dir, f.Dir), f.Name()); exists(source) {
			entries = append(entries, entry{path.Join(install.ArchiveDir, filepath.ToSlash(f.Name())), source})
		} else {
			m.ArchiveMissing++
		}
	}
	return entries, nil
}

// configuredArchive returns the archive.dir of a configuration file that is, or will be, d's. It may be empty.
func configuredArchive(d *install.Dir, configFile string) (string, error) {
	cfg, err := config.PeekCentral(configFile, os.Environ())
	if err != nil || cfg.Archive.Dir == "" {
		return "", err
	}
	return d.Resolve(cfg.Archive.Dir), nil
}

// addFile writes a file to a backup without a copy on disk.
func addFile(to *tar.Writer, name, source string) error {
	file, err := os.Open(source) //nolint:gosec // a file of the archive
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if err := to.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: info.Size(), ModTime: info.ModTime()}); err != nil {
		return err
	}
	_, err = io.Copy(to, file)
	return err
}

// restoreArchive copies the staged files of the archive to where the restored centre reads them, and returns that
// directory. It deletes nothing: newer backups may need the other files there.
func restoreArchive(d *install.Dir, config, staging string, m Manifest) (string, error) {
	staged := filepath.Join(staging, install.ArchiveDir)
	if !exists(staged) {
		return "", nil
	}
	dir, err := configuredArchive(d, config)
	if err != nil {
		return "", err
	}
	dir = cmp.Or(dir, m.ArchiveDir)
	err = fs.WalkDir(os.DirFS(staged), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return placeFile(filepath.Join(staged, name), filepath.Join(dir, name))
	})
	if err != nil {
		return "", fmt.Errorf("restore the archive: %w: make %s writable, or name another directory in MERIDIAN_CENTRAL_ARCHIVE_DIR", err, dir)
	}
	return dir, nil
}

// placeFile copies a file durably. Another content under its name is kept beside it, because either may be the damaged one.
func placeFile(from, to string) error {
	data, err := os.ReadFile(from) //nolint:gosec // a staged file
	if err != nil {
		return err
	}
	present, err := os.ReadFile(to) //nolint:gosec // below the archive's directory
	switch {
	case err == nil && bytes.Equal(present, data):
		return nil
	case err == nil:
		err = os.Rename(to, to+".replaced")
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err := cmp.Or(err, os.RemoveAll(to+partial)); err != nil {
		return err
	}
	if err := cmp.Or(writeFile(to+partial, bytes.NewReader(data)), syncPath(to+partial)); err != nil {
		return err
	}
	month := filepath.Dir(to)
	return cmp.Or(publish(to+partial, to), syncPath(filepath.Dir(month)), syncPath(filepath.Dir(filepath.Dir(month))))
}
