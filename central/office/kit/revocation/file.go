package revocation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// mark is the kind of a line that a server writes to its file and to the database once the file has all revocations.
// If a restored database has a mark of the file, the server has kept that file since before the backup. A backup's own
// copy of the file has no marks.
const mark Kind = "mark"

// Append adds lines of JSON to a file, durably.
func Append[T any](file string, values []T) error {
	if len(values) == 0 {
		return nil
	}
	lines := bytes.NewBufferString("\n") // ends a torn line
	for _, v := range values {
		if err := json.NewEncoder(lines).Encode(v); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600) //nolint:gosec // named in the configuration
	if err != nil {
		return err
	}
	_, err = lines.WriteTo(f)
	return errors.Join(err, f.Sync(), f.Close())
}

// IsLine tells this package's lines from the erasures, which share the file.
func IsLine(line []byte) bool { return bytes.HasPrefix(line, []byte(`{"revoked":`)) }

// parse reports false for an erasure, and for a line that a crash tore.
func parse(line []byte) (c change, ok bool) {
	ok = IsLine(line) && json.Unmarshal(line, &c) == nil
	return c, ok
}

// read returns the newest change of each subject in a file, and the file's marks.
func read(file string) (newest map[key]change, marks []string, _ error) {
	data, err := os.ReadFile(file) //nolint:gosec // named in the configuration
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	newest = map[key]change{}
	for line := range bytes.Lines(data) {
		switch c, ok := parse(line); {
		case ok && c.Kind == mark:
			marks = append(marks, c.Subject)
		case ok && c.AtUs > newest[c.key()].AtUs:
			newest[c.key()] = c
		}
	}
	return newest, marks, nil
}

// WithoutMarks returns the content of a file for a copy that no server keeps up to date.
func WithoutMarks(data []byte) (kept []byte) {
	for line := range bytes.Lines(data) {
		if c, _ := parse(line); c.Kind != mark {
			kept = append(kept, line...)
		}
	}
	return kept
}

// Covers reports whether a file has the revocations that were made since the database's backup.
func Covers(ctx context.Context, tx store.Tx, file string) (bool, error) {
	_, marks, err := read(file)
	if err != nil {
		return false, err
	}
	return hasMark(ctx, tx, marks)
}

func hasMark(ctx context.Context, tx store.Tx, marks []string) (bool, error) {
	found, err := db.Values[string](ctx, tx, "find a file's mark", `SELECT subject FROM revocations
		WHERE subject = ANY($1::TEXT[]) AND kind = $2`, marks, string(mark))
	return len(found) > 0, err
}
