package pack

import (
	"archive/zip"
	"bufio"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

const byteOrderMark = "\ufeff" // without it Excel misreads UTF-8

// Writer writes a package. Until Close, rows wait in compressed temporary files that have no name.
// The same rows give the same bytes. It is for one goroutine.
type Writer struct {
	out    io.Writer
	zone   *time.Location
	spools map[*table]*spool
	line   []byte
	err    error
}

// spool is one table on its way into the ZIP.
type spool struct {
	file    *os.File
	buffer  *bufio.Writer
	deflate *flate.Writer
	crc     hash.Hash32
	size    uint64
	rows    int
	row     any // a *T that fields point into
	fields  []any
	ownKeys []string // in the order of their cells, which follow the columns
}

// NewWriter begins the package of branch b. Call Close, or Discard.
func NewWriter(w io.Writer, b Branch) *Writer {
	zone, err := zones.Load(zones.Latest, b.Zone)
	writer := &Writer{out: w, zone: zone, spools: map[*table]*spool{}, err: err}
	writer.err = Add(writer, b)
	return writer
}

// Add appends a row to its table. Tables may be filled in any order. After an error every call fails.
func Add[T Row](w *Writer, row T) error {
	if w.err != nil {
		return w.err
	}
	t := tableOf[T]()
	s, err := w.spool(t)
	if err == nil {
		*s.row.(*T) = row
		err = w.writeRow(t, s)
	}
	if err != nil {
		w.err = fmt.Errorf("write %s.csv: %w", t.name, err)
	}
	return w.err
}

// Counts returns the number of rows added so far, by file name.
func (w *Writer) Counts() map[string]int {
	counts := map[string]int{}
	for t, s := range w.spools {
		counts[t.name+".csv"] = s.rows
	}
	return counts
}

func (w *Writer) spool(t *table) (*spool, error) {
	if s := w.spools[t]; s != nil {
		return s, nil
	}
	return w.newSpool(t, t.header())
}

func (w *Writer) newSpool(t *table, header []string) (*spool, error) {
	file, err := os.CreateTemp("", "meridian-package-")
	if err != nil {
		return nil, err
	}
	row := reflect.New(t.row)
	s := &spool{file: file, crc: crc32.NewIEEE(), row: row.Interface(), fields: t.fields(row.Elem())}
	w.spools[t] = s
	s.buffer = bufio.NewWriterSize(file, 64<<10)
	if s.deflate, err = flate.NewWriter(s.buffer, flate.BestSpeed); err != nil {
		return nil, err
	}
	return s, errors.Join(os.Remove(file.Name()), s.write(appendLine([]byte(byteOrderMark), header)))
}

func (s *spool) write(line []byte) error {
	s.size += uint64(len(line))
	_, _ = s.crc.Write(line) // a hash does not fail
	_, err := s.deflate.Write(line)
	return err
}

func (w *Writer) writeRow(t *table, s *spool) error {
	line := w.line[:0]
	for i, field := range s.fields {
		if i > 0 {
			line = append(line, ',')
		}
		line = w.appendCell(line, field, t.columns[i].secret)
	}
	line = s.appendOwnFields(line)
	w.line = append(line, "\r\n"...)
	if s.rows++; s.rows > t.maxRows {
		return fmt.Errorf("more than %d rows", t.maxRows)
	}
	if len(line) > tabular.MaxRowBytes {
		return fmt.Errorf("row %d is longer than %d bytes", s.rows, tabular.MaxRowBytes)
	}
	return s.write(w.line)
}

func (w *Writer) appendCell(line []byte, field any, secret bool) []byte {
	switch v := field.(type) {
	case *string:
		return appendQuoted(line, escape(*v, secret))
	case *bool:
		if *v {
			return append(line, "yes"...)
		}
	case *int64:
		if *v != 0 {
			return strconv.AppendInt(line, *v, 10)
		}
	case *money.Amount:
		return appendAmount(line, *v)
	case **money.Amount:
		if *v != nil {
			return appendAmount(line, **v)
		}
	case *time.Time:
		if v.IsZero() {
			return line
		}
		if year := v.UTC().Year(); year < 1980 || year > 2100 { // old offsets have seconds, which RFC 3339 cannot write
			return v.UTC().AppendFormat(line, time.RFC3339Nano)
		}
		return v.In(w.zone).AppendFormat(line, time.RFC3339Nano)
	}
	return line
}

func appendQuoted(line []byte, cell string) []byte {
	if strings.ContainsAny(cell, ",\"\n;\t") {
		return append(append(append(line, '"'), strings.ReplaceAll(cell, `"`, `""`)...), '"')
	}
	return append(line, cell...)
}

func appendLine(line []byte, cells []string) []byte {
	for _, cell := range cells {
		line = append(appendQuoted(line, cell), ',')
	}
	return append(line[:len(line)-1], "\r\n"...)
}

// appendAmount never writes three decimals: 1.255 could be read as a thousand and more.
func appendAmount(line []byte, a money.Amount) []byte {
	line = append(line, a.String()...)
	if a%1000 == 0 && a%10_000 != 0 {
		line = append(line, '0')
	}
	return line
}

// Close writes the ZIP, with a header row for each table that has no rows. It does not close the destination.
func (w *Writer) Close() error {
	defer w.Discard()
	if w.err != nil {
		return w.err
	}
	archive := zip.NewWriter(w.out)
	for _, t := range tables {
		s, err := w.spool(t)
		if err == nil && s.ownKeys != nil {
			s, err = w.widen(t, s)
		}
		if err == nil {
			err = s.copyTo(archive, t.name+".csv")
		}
		if err != nil {
			return fmt.Errorf("write %s.csv: %w", t.name, err)
		}
	}
	return archive.Close()
}

// Discard frees the temporary files without writing anything. It may follow Close.
func (w *Writer) Discard() {
	for _, s := range w.spools {
		_ = s.file.Close() // its content is no longer needed
	}
	if w.err == nil {
		w.err = errors.New("the package is closed")
	}
}

func (s *spool) flush() error { return errors.Join(s.deflate.Close(), s.buffer.Flush()) }

func (s *spool) copyTo(archive *zip.Writer, name string) error {
	if err := s.flush(); err != nil {
		return err
	}
	size, err := s.file.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	header := &zip.FileHeader{Name: name, Method: zip.Deflate, Comment: seal(s.crc.Sum32()), ReaderVersion: 20,
		CRC32: s.crc.Sum32(), CompressedSize64: uint64(size), UncompressedSize64: s.size}
	header.ModifiedDate = 1<<5 | 1 //nolint:staticcheck // CreateRaw ignores Modified; this is 1 January 1980
	header.SetMode(0o600)
	entry, err := archive.CreateRaw(header)
	if err != nil {
		return err
	}
	_, err = io.Copy(entry, io.NewSectionReader(s.file, 0, size))
	return err
}

// seal is the ZIP comment of a file that Writer wrote. It no longer fits once the file has been edited.
func seal(crc uint32) string { return fmt.Sprintf("meridian package 1 %08x", crc) }

// WriteFile creates path with mode 0600, since a package holds passwords. The file appears only when write has succeeded.
// It replaces a regular file, and nothing else.
func WriteFile(path string, write func(io.Writer) error) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s exists and is not a regular file: choose another name", path)
	}
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	if err = write(file); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}
