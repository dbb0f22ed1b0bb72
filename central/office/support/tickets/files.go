package tickets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// FileType is the media type of every attachment, whatever it holds, so that no browser runs or renders one.
const FileType = "application/octet-stream"

const (
	partSize    = 512 << 10 // CockroachDB advises values below 1 MB
	maxFileName = 120       // characters
)

// FormFiles returns the uploads in the field files of a parsed form.
func FormFiles(r *http.Request) ([]File, error) {
	if r.MultipartForm == nil {
		return nil, nil
	}
	var out []File
	for _, header := range r.MultipartForm.File["files"] {
		f, err := header.Open()
		if err != nil {
			return nil, fmt.Errorf("open an upload: %w", err)
		}
		data, err := io.ReadAll(io.LimitReader(f, MaxFileBytes+1))
		if err := errors.Join(err, f.Close()); err != nil {
			return nil, fmt.Errorf("read an upload: %w", err)
		}
		out = append(out, File{header.Filename, data})
	}
	var faults fault.Collector
	out = checkFiles(&faults, out)
	return out, faults.Err()
}

// fileName drops folders, and the invisible characters that can disguise an extension. A long name keeps its end.
func fileName(name string) string {
	letters := slices.DeleteFunc([]rune(name[strings.LastIndexAny(name, `/\`)+1:]), func(r rune) bool { return !unicode.IsGraphic(r) })
	return cmp.Or(strings.Trim(string(letters[max(len(letters)-maxFileName, 0):]), ". "), "file")
}

// checkFiles returns one message's files with their stored names.
func checkFiles(faults *fault.Collector, files []File) []File {
	faults.Need(len(files) <= MaxFiles, "files", "", "there are too many files", "attach at most 5 to one message")
	faults.Need(sizeOf(files) <= MaxFileBytes, "files", "", "the files are too large", "attach at most 3 MB to one message")
	faults.Need(!slices.ContainsFunc(files, func(f File) bool { return len(f.Data) == 0 }), "files", "", "a file is empty", "choose another file")
	return db.Column(files, func(f File) File { return File{fileName(f.Name), f.Data} })
}

func sizeOf(files []File) (size int) {
	for _, f := range files {
		size += len(f.Data)
	}
	return size
}

// checkFileRoom applies the limits of a whole ticket.
func checkFileRoom(ctx context.Context, tx store.Tx, ticket string, files []File) error {
	if len(files) == 0 {
		return nil
	}
	has, err := db.Row[struct{ Files, Size int }](ctx, tx, "sum a ticket's files",
		`SELECT count(*) AS files, coalesce(sum(size), 0)::INT8 AS size FROM ticket_files WHERE ticket = $1 AND part = 0`, ticket)
	if has.Files+len(files) > MaxTicketFiles || has.Size+sizeOf(files) > MaxTicketBytes {
		return fault.Bad("files", "", "a ticket holds at most 30 files and 20 MB", "send the message without files")
	}
	return err
}

func partLabel(file string, part int) string { return file + " " + strconv.Itoa(part) }

func (s *Service) storeFiles(ctx context.Context, tx store.Tx, ticket string, key *ticketKey, message int, files []File) error {
	for _, f := range files {
		id := s.env.NewID()
		for part, data := range slices.Collect(slices.Chunk(f.Data, partSize)) {
			if _, err := db.Exec(ctx, tx, "store an attachment", `INSERT INTO ticket_files (ticket, id, part, message,
				name, size, sealed) VALUES ($1, $2, $3, $4, $5, $6, $7)`,
				ticket, id, part, message, key.seal(id, []byte(f.Name)), len(f.Data), key.seal(partLabel(id, part), data)); err != nil {
				return err
			}
		}
	}
	return nil
}

// File returns an attachment. Serve it as a download of FileType.
func (s *Service) File(ctx context.Context, tx store.Tx, by Actor, id, file string) (File, error) {
	t, err := s.load(ctx, tx, by, id)
	if err != nil {
		return File{}, err
	}
	parts, err := db.Rows[struct{ Name, Sealed []byte }](ctx, tx, "read an attachment", `SELECT f.name, f.sealed FROM ticket_files AS f
		JOIN ticket_messages AS m ON m.ticket = f.ticket AND m.seq = f.message
		WHERE f.ticket = $1 AND f.id = $2 AND ($3::BOOL OR NOT m.internal) ORDER BY f.part`, id, file, by.staff)
	if err != nil {
		return File{}, err
	}
	if len(parts) == 0 {
		return File{}, fault.Missing("file", file, "the file", "choose one of the ticket's files")
	}
	key, err := s.keyOf(t)
	if err != nil {
		return File{}, err
	}
	out := File{Name: string(key.open(file, parts[0].Name))}
	for i, part := range parts {
		out.Data = append(out.Data, key.open(partLabel(file, i), part.Sealed)...)
	}
	return out, key.err
}
