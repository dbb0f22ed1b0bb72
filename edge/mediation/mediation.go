// Package mediation charges CDR files at a node. Each record becomes one accounting Stop, so the region rates it like
// live usage, and recognises it when it comes again through any node.
//
// The package owns the node's watched folders, its error queue and its list of files. Losing them charges nothing twice.
package mediation

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/format/cdr"
	"meridian/replication/seal"
)

// Limits. When the queue is full, a file is not read beyond its next bad row.
const (
	MaxQueue    = 10_000
	filesListed = 100
	maxName     = 255
)

// Errors that callers tell apart. Any other is the request's or the file's fault.
var (
	ErrUnavailable = errors.New("records cannot be taken now")
	ErrNotFound    = errors.New("not found")
)

// Log is the region's replicated state.
type Log interface {
	View(func(*fsm.State))
	Propose(command.Command, func(command.Result, error))
}

// Config is what an Importer needs of its node.
type Config struct {
	Node      string
	Dir       string // has a folder for each source
	StateFile string
	Ring      *seal.Ring // seals StateFile
	Log       Log
	Meta      func() command.Meta
	Ready     func(context.Context) error // tells why the replica may be out of date
}

// Importer is safe for concurrent use.
type Importer struct {
	cfg     Config
	sources *settings.Cache[cdr.Source]

	work     sync.Mutex // one import or change at a time; its holder may read the state without mu
	dirty    bool
	sealedBy uint32
	broken   error // the state file cannot be read

	mu      sync.Mutex
	state   state
	trouble error // of the last scan
}

// New reads the state file. If it is damaged, the importer takes nothing and reports that as its problem.
func New(cfg Config) *Importer {
	m := &Importer{cfg: cfg, sources: settings.NewCache[cdr.Source](cdr.Kind), state: newState()}
	if err := m.load(); err != nil {
		m.broken = fmt.Errorf("%w: read %s: %w: move it away and restart the node", ErrUnavailable, cfg.StateFile, err)
	}
	return m
}

func (m *Importer) allSources() map[string]*cdr.Source {
	m.cfg.Log.View(func(s *fsm.State) { m.sources.Refresh(s) })
	return m.sources.All()
}

func (m *Importer) layout(nas string) (*cdr.Layout, error) {
	source := m.allSources()[nas]
	if source == nil || !filepath.IsLocal(nas) {
		return nil, fmt.Errorf("the CDR source of NAS %q was %w: add it at the centre", nas, ErrNotFound)
	}
	l, p := source.Layout()
	if p != nil {
		return nil, fmt.Errorf("the CDR source of NAS %q: %w", nas, p)
	}
	return l, nil
}

// exclusively runs work alone, and stores what it has changed even if it fails.
func (m *Importer) exclusively(work func() error) error {
	if m.broken != nil {
		return m.broken
	}
	m.work.Lock()
	defer m.work.Unlock()
	return errors.Join(work(), m.save())
}

// Upload charges a file. After an error, the result counts the rows before it, and the file can be sent again.
func (m *Importer) Upload(ctx context.Context, in cdr.Upload, by string) (cdr.File, error) {
	file := cdr.File{NAS: in.NAS, Name: in.Name, By: by, At: time.Now().UTC()} //meridian:wallclock
	switch {
	case in.Name == "" || len(in.Name) > maxName:
		return file, fmt.Errorf("name must have 1 to %d bytes", maxName)
	case len(in.Content) == 0:
		return file, errors.New("the file is empty")
	case len(in.Content) > cdr.MaxUpload:
		return file, fmt.Errorf("the file is larger than %d MiB: put it into the watched folder", cdr.MaxUpload>>20)
	}
	l, err := m.layout(in.NAS)
	if err != nil {
		return file, err
	}
	if in.Encoding != "" {
		source := l.Source
		source.Encoding = in.Encoding
		var p *cdr.Problem
		if l, p = source.Layout(); p != nil {
			return file, p
		}
	}
	err = m.exclusively(func() error {
		_, err := m.read(ctx, l, &file, bytes.NewReader(in.Content), 0)
		m.change(func(s *state) { s.Uploads = append(s.Uploads[max(len(s.Uploads)-filesListed+1, 0):], file) })
		return err
	})
	return file, err
}

// Status lists the sources and the files.
func (m *Importer) Status() cdr.Status {
	sources := slices.Sorted(maps.Keys(m.allSources()))
	m.mu.Lock()
	defer m.mu.Unlock()
	out := cdr.Status{Sources: []cdr.Intake{}, Files: append([]cdr.File{}, m.state.Uploads...)}
	if err := cmp.Or(m.broken, m.trouble); err != nil {
		out.Problem = err.Error()
	}
	for _, w := range m.state.Watched {
		out.Files = append(out.Files, w.File)
	}
	slices.SortFunc(out.Files, func(a, b cdr.File) int { return b.At.Compare(a.At) })
	queued := map[string]int{}
	for _, row := range m.state.Queue {
		queued[row.NAS]++
	}
	for _, nas := range sources {
		in := cdr.Intake{NAS: nas, Node: m.cfg.Node, Folder: filepath.Join(m.cfg.Dir, nas), Errors: queued[nas]}
		if i := slices.IndexFunc(out.Files, func(f cdr.File) bool { return f.NAS == nas }); i >= 0 {
			in.LastFile = out.Files[i].At
		}
		out.Sources = append(out.Sources, in)
	}
	out.Files = out.Files[:min(len(out.Files), filesListed)]
	return out
}

// Problem tells what needs a person. It names no file and no subscriber, because alarms are public.
func (m *Importer) Problem() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var found []string
	if n := len(m.state.Queue); n > 0 {
		found = append(found, fmt.Sprintf("rows in the error queue: %d of at most %d", n, MaxQueue))
	}
	if m.broken != nil || m.trouble != nil {
		found = append(found, "a file or folder cannot be read to its end")
	}
	if time.Since(m.state.LastTooOld) < time.Hour { //meridian:wallclock
		found = append(found, "a watched file had records that are too old to charge")
	}
	if len(found) == 0 {
		return nil
	}
	return errors.New(strings.Join(found, "; "))
}
