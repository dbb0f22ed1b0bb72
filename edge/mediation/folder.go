package mediation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"meridian/internal/format/cdr"
)

const (
	quietAfter = 5 * time.Minute  // a file that does not end with a line break is complete when it is this old
	retryAfter = 15 * time.Second // for a file that was not read to its end
	markBytes  = 4096             // at each end of what was read; they tell a grown file from a new one
)

// watched is how far a file in a folder has been read.
type watched struct {
	cdr.File
	Size     int64     `json:"size"`
	Modified time.Time `json:"modified"`
	Offset   int64     `json:"offset"`
	Line     int       `json:"line"`
	Mark     string    `json:"mark"`
	Encoding string    `json:"encoding,omitempty"` // the source's, when the file was read
}

// Scan reads what is new in the sources' folders. It changes no file there. Problem and Status tell of failures.
func (m *Importer) Scan(ctx context.Context) {
	if m.cfg.Ready(ctx) != nil { // other alarms say so
		return
	}
	err := m.exclusively(func() (first error) {
		present := map[string]bool{}
		for _, nas := range slices.Sorted(maps.Keys(m.allSources())) {
			first = cmp.Or(first, m.scanFolder(ctx, nas, present))
		}
		for path := range m.state.Watched {
			if !present[path] && ctx.Err() == nil {
				m.change(func(s *state) { delete(s.Watched, path) })
			}
		}
		return first
	})
	m.mu.Lock()
	defer m.mu.Unlock()
	m.trouble = err
}

func (m *Importer) scanFolder(ctx context.Context, nas string, present map[string]bool) error {
	l, err := m.layout(nas)
	if err != nil {
		return err
	}
	dir := filepath.Join(m.cfg.Dir, nas)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	entries, first := os.ReadDir(dir)
	for _, e := range entries {
		name := strings.ToValidUTF8(e.Name(), "?")
		if ctx.Err() != nil || e.IsDir() || name[0] == '.' || slices.Contains([]string{".tmp", ".part", ".filepart"}, filepath.Ext(name)) {
			continue
		}
		path := filepath.Join(nas, name)
		present[path] = true
		w := m.state.Watched[path]
		w.NAS, w.Name = nas, name
		changed, err := m.follow(ctx, l, dir, e, &w)
		if changed {
			m.change(func(s *state) { s.Watched[path] = w })
		}
		if err == nil && w.Problem != "" {
			err = errors.New(w.Problem)
		}
		if err != nil && first == nil && !errors.Is(err, fs.ErrNotExist) {
			first = fmt.Errorf("%s: %w", path, err)
		}
	}
	return first
}

// follow reads a file from where it was left, or from its beginning if it has been replaced.
func (m *Importer) follow(ctx context.Context, l *cdr.Layout, dir string, e fs.DirEntry, w *watched) (changed bool, err error) {
	info, err := e.Info()
	if err != nil {
		return false, err
	}
	size := info.Size()
	if w.Encoding != l.Encoding && w.Errors > 0 { // its bad rows may be valid now
		w.Size, w.Offset = 0, 0
	}
	switch {
	case !info.Mode().IsRegular():
		return false, errors.New("it is not a regular file: copy the file here, or link the whole folder")
	case size == 0, w.Problem != "" && time.Since(w.At) < retryAfter, //meridian:wallclock
		w.Problem == "" && w.Size == size && w.Modified.Equal(info.ModTime()):
		return false, nil
	}
	f, err := os.OpenInRoot(dir, e.Name())
	if err != nil {
		return false, err
	}
	defer func() { _ = f.Close() }()
	mark, ended := markOf(f, size)
	if !ended && time.Since(info.ModTime()).Abs() < quietAfter { //meridian:wallclock
		return false, nil
	}
	if old, whole := markOf(f, w.Offset); old != w.Mark || !whole || size == w.Offset {
		w.Offset, w.Line, w.Counts = 0, 0, cdr.Counts{}
	}
	from := w.Offset
	if l.HasHeader() {
		from = 0
	}
	part := cdr.File{NAS: w.NAS, Name: w.Name, At: time.Now().UTC()} //meridian:wallclock
	line, err := m.read(ctx, l, &part, io.NewSectionReader(f, from, size-from), w.Line)
	if w.At, w.Problem = time.Now().UTC(), part.Problem; err != nil { //meridian:wallclock
		w.Charged += part.Charged
		return true, err
	}
	w.Encoding = l.Encoding
	if w.Add(part.Counts); part.TooOld > 0 {
		m.change(func(s *state) { s.LastTooOld = w.At })
	}
	w.Size, w.Modified, w.Offset, w.Line, w.Mark = size, info.ModTime(), size, line, mark
	return true, nil
}

// markOf fingerprints the first size bytes of a file, and reports whether they end with a line break.
func markOf(f io.ReaderAt, size int64) (mark string, ended bool) {
	n := min(size, markBytes)
	ends, err := io.ReadAll(io.MultiReader(io.NewSectionReader(f, 0, n), io.NewSectionReader(f, size-n, n)))
	return cdr.Digest(string(ends)), err == nil && strings.HasSuffix(string(ends), "\n")
}
