package mediation

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"time"

	"meridian/internal/format/cdr"
	"meridian/replication/seal"
)

// stateFormat is the associated data of the state file, so a file of another format does not open.
const stateFormat = "cdr-state/1"

// state is stored as a whole, so that a file never counts as read without its bad rows.
type state struct {
	Queue      map[string]cdr.BadRow `json:"queue"`   // by id
	Closed     map[string]closed     `json:"closed"`  // by the id that the row had in the queue
	Watched    map[string]watched    `json:"watched"` // by path below Config.Dir
	Uploads    []cdr.File            `json:"uploads"`
	LastTooOld time.Time             `json:"last_too_old"`
}

// closed keeps a row that a person has dealt with out of the queue when its file is read again.
type closed struct {
	Until int64 `json:"until"`           // Unix seconds
	Fixed bool  `json:"fixed,omitempty"` // it was charged with other values
}

func newState() state {
	return state{Queue: map[string]cdr.BadRow{}, Closed: map[string]closed{}, Watched: map[string]watched{}}
}

// change needs the lock Importer.work.
func (m *Importer) change(edit func(*state)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	edit(&m.state)
	m.dirty = true
}

func (m *Importer) load() error {
	sealed, err := os.ReadFile(m.cfg.StateFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	m.sealedBy, _ = seal.KeyID(sealed)
	plain, err := m.cfg.Ring.Open(nil, sealed, []byte(stateFormat))
	if err != nil {
		return err
	}
	return json.Unmarshal(plain, &m.state)
}

// save writes the state if it, or the node's data key, has changed.
func (m *Importer) save() error {
	key := m.cfg.Ring.Sealing()
	if !m.dirty && (m.sealedBy == 0 || m.sealedBy == key) {
		return nil
	}
	now := time.Now().Unix() //meridian:wallclock
	m.change(func(s *state) { maps.DeleteFunc(s.Closed, func(_ string, c closed) bool { return c.Until < now }) })
	plain, err := json.Marshal(m.state)
	if err == nil {
		err = replaceFile(m.cfg.StateFile, m.cfg.Ring.Seal(nil, plain, []byte(stateFormat)))
	}
	if err != nil {
		return fmt.Errorf("%w: store the error queue: %w", ErrUnavailable, err)
	}
	m.dirty, m.sealedBy = false, key
	return nil
}

func replaceFile(path string, data []byte) error {
	f, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
