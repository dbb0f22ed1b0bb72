// Package verified reads and writes the file of meridian verify --checkpoint.
//
// The file has a title line, a line of JSON, the state of internal/pure/verify, and the SHA-256 of all that. The sum finds
// damage. It is no signature, so the file must be kept from those whom verify is meant to catch.
package verified

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"meridian/central/core/access/auditchain"
	"meridian/internal/pure/verify"
)

const title = "meridian verify checkpoint\n"

// ErrForeign means that a file is something else, and must not be replaced.
var ErrForeign = errors.New("the file is not a checkpoint of meridian verify")

// Checkpoint is what a run that passed has verified.
type Checkpoint struct {
	Version string    `json:"version"` // of the program
	At      time.Time `json:"at"`
	FullAt  time.Time `json:"full_at"` // of the full check that it descends from

	RestoredAt time.Time `json:"restored_at"` // the database's last restore, or zero

	Mark      verify.Mark       `json:"mark"`
	Positions []verify.Position `json:"positions"`
	State     []byte            `json:"-"`

	Log    auditchain.Position `json:"log"`
	LogKey []byte              `json:"log_key"` // identifies the audit key, and does not reveal it
}

// Read returns a checkpoint of this version. An error wraps verify.ErrMisfit if a new one should replace the file.
func Read(path, version string) (*Checkpoint, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: the file does not exist yet", verify.ErrMisfit)
	}
	if err != nil {
		return nil, err
	}
	return parse(data, version)
}

func parse(data []byte, version string) (*Checkpoint, error) {
	if n := min(len(data), len(title)); string(data[:n]) != title[:n] {
		return nil, ErrForeign
	}
	damaged := fmt.Errorf("%w: the file is damaged", verify.ErrMisfit)
	end := len(data) - sha256.Size
	if end < len(title) || sha256.Sum256(data[:end]) != [sha256.Size]byte(data[end:]) {
		return nil, damaged
	}
	header, state, _ := bytes.Cut(data[len(title):end], []byte("\n"))
	c := &Checkpoint{State: state}
	err := json.Unmarshal(header, c)
	if c.Version != "" && c.Version != version { // its other fields may have other types
		return nil, fmt.Errorf("%w: version %.60q wrote it, and this is %q", verify.ErrMisfit, c.Version, version)
	}
	if err != nil || c.Version == "" {
		return nil, damaged
	}
	return c, nil
}

// CheckWritable finds out before a long check whether Write can create its file.
func CheckWritable(path string) error {
	f, err := createBeside(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// createBeside creates a temporary file with mode 0600.
func createBeside(path string) (*os.File, error) {
	return os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*")
}

// Write replaces the file, which only its owner can read. After a crash it holds this checkpoint or the one before.
func (c *Checkpoint) Write(path string) error {
	header, err := json.Marshal(c)
	if err != nil {
		return err
	}
	f, err := createBeside(path)
	if err != nil {
		return err
	}
	_, err = f.Write(sealed(header, c.State))
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

func sealed(header, state []byte) []byte {
	data := make([]byte, 0, len(title)+len(header)+1+len(state)+sha256.Size)
	data = append(append(data, title...), header...)
	data = append(append(data, '\n'), state...)
	sum := sha256.Sum256(data)
	return append(data, sum[:]...)
}
