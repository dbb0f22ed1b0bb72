package backup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"meridian/edge/packets"
)

// writeFile creates a private file. It does not sync it.
func writeFile(path string, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // callers check the path
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}

// replaceFile writes a private file durably. After a crash it has the old content or the new.
func replaceFile(path string, content io.Reader) error {
	next := path + partial
	if err := errors.Join(os.RemoveAll(next), writeFile(next, content), syncPath(next)); err != nil {
		return err
	}
	return publish(next, path)
}

func syncPath(path string) error {
	f, err := os.Open(path) //nolint:gosec // a file that this package wrote
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func syncTree(root string) error {
	return filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return syncPath(path)
	})
}

// treeSize adds up the files that it can read below root.
func treeSize(root string) (size uint64) {
	_ = filepath.Walk(root, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			size += uint64(info.Size()) //nolint:gosec // not negative
		}
		return nil
	})
	return size
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// stamp is the time as it appears in names of files.
func stamp(t time.Time) string { return t.UTC().Format("20060102-150405") }

// settled is the age from which a file's modification time is sure to change with its next write.
const settled = 2 * time.Second

// mirror copies a file or a tree, and can bring the copy up to date. It follows symbolic links.
type mirror struct {
	copied map[string]fs.FileInfo // by the copy's path, if the source had settled
}

func newMirror() mirror { return mirror{map[string]fs.FileInfo{}} }

// update makes to equal to from. Files that vanish meanwhile are left out.
func (m mirror) update(from, to string) error {
	info, err := os.Stat(from)
	switch {
	case err != nil:
	case info.IsDir():
		err = m.updateDir(from, to)
	case info.Mode().IsRegular():
		err = m.updateFile(from, to, info)
	default:
		err = fmt.Errorf("%s is not a regular file: move it out of the directory", from)
	}
	if errors.Is(err, fs.ErrNotExist) && !exists(from) {
		return os.RemoveAll(to)
	}
	return err
}

func (m mirror) updateDir(from, to string) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	names := map[string]bool{}
	for _, dir := range []string{from, to} {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, e := range entries {
			names[e.Name()] = true
		}
	}
	delete(names, "lost+found")    // only root can read it
	delete(names, packets.DirName) // personal data with a retention of its own
	for name := range names {
		if err := m.update(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

func (m mirror) updateFile(from, to string, info fs.FileInfo) error {
	if old := m.copied[to]; old != nil && os.SameFile(old, info) && old.Size() == info.Size() && old.ModTime().Equal(info.ModTime()) && exists(to) {
		return nil
	}
	if delete(m.copied, to); time.Since(info.ModTime()) > settled {
		m.copied[to] = info
	}
	source, err := os.Open(from) //nolint:gosec // a file of the installation
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // it was only read
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	return writeFile(to, source)
}
