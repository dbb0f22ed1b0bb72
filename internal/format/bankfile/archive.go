package bankfile

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"meridian/internal/format/bounded"
)

const (
	zipStart      = "PK\x03\x04"
	emptyZIPStart = "PK\x05\x06"
	maxWarnings   = 20 // of an archive
	fewerFiles    = "pack fewer statements into one archive"
)

var (
	// What operating systems add to an archive.
	systemFile = regexp.MustCompile(`(?i)(^|/)(__MACOSX/|\._|\.DS_Store$|Thumbs\.db$|desktop\.ini$)|/$`)
	// What banks enclose with statements: printed copies, signatures and style sheets.
	enclosure = regexp.MustCompile(`(?i)\.(pdf|rtf|docx?|html?|xslt?|xsd|css|png|jpe?g|sig|sgn|p7s|asc|md5|sha\d*)$|^readme`)
)

// workbookSize returns the unpacked size of an XLSX file, which is a ZIP archive too. It is not ok for anything else.
func workbookSize(data []byte) (size uint64, ok bool) {
	if !bytes.HasPrefix(data, []byte(zipStart)) {
		return 0, false
	}
	archive, err := bounded.ZIP(bytes.NewReader(data), int64(len(data)), math.MaxInt, math.MaxInt64)
	if err != nil { // the reader of tables says what is wrong with it
		return 0, bytes.Contains(data, []byte("xl/workbook"))
	}
	for _, member := range archive.File {
		size, ok = size+member.UncompressedSize64, ok || strings.HasPrefix(member.Name, "xl/")
	}
	return size, ok
}

func isArchive(data []byte) bool {
	_, workbook := workbookSize(data)
	return !workbook && (bytes.HasPrefix(data, []byte(zipStart)) || bytes.HasPrefix(data, []byte(emptyZIPStart)))
}

// readArchive reads the files of a ZIP archive in the order of their names. One that cannot be read refuses them all.
func readArchive(ctx context.Context, data []byte, o Options) (*File, error) {
	archive, err := bounded.ZIP(bytes.NewReader(data), int64(len(data)), MaxFiles, MaxBytes)
	if limit, ok := errors.AsType[*bounded.LimitError](err); ok {
		return nil, problem(0, limit.What, fewerFiles)
	} else if err != nil {
		return nil, problem(0, "the archive is damaged or incomplete", downloadAgain)
	}
	if slices.ContainsFunc(archive.File, func(m *zip.File) bool { return m.Name == "mimetype" || m.Name == "[Content_Types].xml" }) {
		return nil, problem(0, "the file is a document, or a spreadsheet that is not XLSX", "save it as XLSX or CSV")
	}
	all, room := &File{}, uint64(MaxBytes)
	for _, member := range slices.SortedStableFunc(slices.Values(archive.File), func(a, b *zip.File) int { return cmp.Compare(a.Name, b.Name) }) {
		if systemFile.MatchString(member.Name) {
			continue
		}
		f, err := readMember(ctx, member, o, &room)
		name := fmt.Sprintf("%q", tidy(member.Name, maxField))
		if e, ok := errors.AsType[*Error](err); ok {
			if e.Line > 0 {
				name += fmt.Sprintf(", line %d", e.Line)
			}
			return nil, problem(0, "in "+name+": "+(&Error{Column: e.Column, Value: e.Value, What: e.What}).Error(), e.Remedy)
		} else if err != nil {
			return nil, err
		}
		if err := all.add(f, name); err != nil {
			return nil, err
		}
	}
	if len(all.Statements) == 0 {
		return nil, problem(0, "the archive has no statement", "export the statements in a format such as camt.053, not as PDF")
	}
	if n := len(all.Warnings); n > maxWarnings {
		all.Warnings = append(all.Warnings[:maxWarnings], fmt.Sprintf("further warnings: %d", n-maxWarnings))
	}
	return all, nil
}

// readMember takes what a file unpacks to from room.
func readMember(ctx context.Context, member *zip.File, o Options, room *uint64) (*File, error) {
	const encrypted = 1
	if enclosure.MatchString(path.Base(member.Name)) {
		return &File{Warnings: []string{"the file is not a statement, and was skipped"}}, nil
	}
	if member.Flags&encrypted != 0 {
		return nil, problem(0, "the file has a password", "unpack the archive, and upload its files")
	}
	var data []byte
	r, err := member.Open()
	if err == nil {
		data, err = io.ReadAll(r)
		err = cmp.Or(err, r.Close())
	}
	if err != nil {
		return nil, problem(0, "the file is damaged, or packed by an unusual method", "unpack the archive, or "+downloadAgain)
	}
	if isArchive(data) {
		return nil, problem(0, "the file is another archive", "unpack the outer one, and upload its files")
	}
	size, _ := workbookSize(data)
	if size = max(size, uint64(len(data))); size > *room {
		return nil, problem(0, fmt.Sprintf("the archive and its workbooks unpack to more than %d MiB", MaxBytes>>20), fewerFiles)
	}
	*room -= size
	f, err := readFile(ctx, data, o)
	if e, ok := errors.AsType[*Error](err); ok && (e.What == emptyFile || e.What == emptyTable) { // a day without transactions
		return &File{Warnings: []string{e.What}}, nil
	}
	return f, err
}

// add appends a file of an archive.
func (f *File) add(member *File, name string) error {
	first := 0
	for i := range f.Statements {
		first = max(first, f.Statements[i].Source+1)
	}
	for _, list := range [][]Statement{member.Statements, member.Former} {
		for i := range list {
			list[i].Source += first
		}
	}
	f.Statements, f.Former = append(f.Statements, member.Statements...), append(f.Former, member.Former...)
	f.notUnicode = f.notUnicode || member.notUnicode
	for _, w := range member.Warnings {
		f.Warnings = append(f.Warnings, "in "+name+": "+w)
	}
	return f.describe()
}
