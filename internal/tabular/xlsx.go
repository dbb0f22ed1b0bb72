package tabular

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// workbook reads one worksheet twice in step: the stored values are exact, and only the displayed ones show that a number
// is a time or has leading zeros.
type workbook struct {
	file          *excelize.File
	sheet         string
	from1904      bool
	stored, shown *excelize.Rows
	line          int
	texts         map[string]bool // text cells such as 1.234, which Rows does not tell from numbers
	cancelled     func() error
}

// Larger parts of a workbook are unpacked into temporary files.
const inMemoryBytes = 8 << 20

func damaged(err error) *Error {
	return &Error{What: fmt.Sprintf("the file is not a readable XLSX workbook (%q)", shorten(err.Error())), Remedy: "save it again as XLSX or CSV"}
}

// contain turns a panic of the XLSX library, which malformed workbooks can cause, into an error.
func contain(err *error) {
	if p := recover(); p != nil {
		*err = damaged(fmt.Errorf("%v", p))
	}
}

func (r *Reader) openWorkbook(in io.Reader) (err error) {
	defer contain(&err)
	data, err := io.ReadAll(io.LimitReader(in, MaxWorkbookBytes+1))
	if err != nil {
		return err
	}
	if len(data) > MaxWorkbookBytes {
		return &Error{What: fmt.Sprintf("the workbook is larger than %d MiB", MaxWorkbookBytes>>20), Remedy: "save it as CSV, which has no such limit"}
	}
	file, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{UnzipSizeLimit: MaxUnzippedBytes, UnzipXMLSizeLimit: inMemoryBytes})
	if file != nil {
		r.book = &workbook{file: file, cancelled: r.cancelled}
		r.src = r.book
	}
	if err != nil {
		return damaged(err)
	}
	if err := r.book.inspect(data); err != nil {
		return err
	}
	properties, err := file.GetWorkbookProps()
	if err != nil {
		return damaged(err)
	}
	r.book.from1904 = properties.Date1904 != nil && *properties.Date1904
	sheet, err := r.chooseSheet()
	if err != nil {
		return err
	}
	return r.book.start(sheet)
}

// inspect reads the XML of the cells once. The XLSX library takes malformed XML for the end of a sheet, which would drop
// rows without a word.
func (b *workbook) inspect(data []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return damaged(err)
	}
	b.texts = map[string]bool{}
	for _, part := range archive.File {
		if name := strings.ToLower(part.Name); strings.HasSuffix(name, ".xml") && (strings.Contains(name, "worksheets") || strings.Contains(name, "sharedstrings")) {
			if err := b.inspectPart(part); err != nil {
				return cmp.Or(b.cancelled(), error(damaged(err)))
			}
		}
	}
	return nil
}

var pointOrGroup = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)

func (b *workbook) inspectPart(part *zip.File) error {
	in, err := part.Open()
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // it was only read
	decoder := xml.NewDecoder(in)
	decoder.CharsetReader = b.file.CharsetReader
	for inText := false; b.cancelled() == nil; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if text, ok := token.(xml.CharData); ok && inText && pointOrGroup.Match(text) {
			b.texts[string(text)] = true
		}
		start, ok := token.(xml.StartElement)
		inText = ok && start.Name.Local == "t"
	}
	return b.cancelled()
}

// numeric reports whether a cell is a number, which has a decimal point in every locale, as far as that matters to it.
func (b *workbook) numeric(cell string) bool {
	return b != nil && storedFloat.MatchString(cell) && !b.texts[cell]
}

// chooseSheet returns the sheet that --sheet names, or else the only visible one that has the columns.
func (r *Reader) chooseSheet() (string, error) {
	sheets := r.book.file.GetSheetList()
	if len(sheets) == 0 {
		return "", damaged(errors.New("it has no worksheet"))
	}
	if want := r.settings.sheet; want != "" {
		if i := slices.IndexFunc(sheets, func(s string) bool { return strings.EqualFold(s, want) }); i >= 0 {
			return sheets[i], nil
		}
		if n, err := strconv.Atoi(want); err == nil && n >= 1 && n <= len(sheets) {
			return sheets[n-1], nil
		}
		return "", &Error{Value: want, What: "is not a sheet of the workbook", Remedy: fmt.Sprintf("pass --sheet with one of %q", sheets)}
	}
	best, bestScore := sheets[0], 0
	var complete []string
	for _, sheet := range sheets {
		if visible, err := r.book.file.GetSheetVisible(sheet); err != nil || !visible || r.book.start(sheet) != nil {
			continue
		}
		h, _, _ := r.findHeader(r.book) // the real pass reports errors
		if h.complete() {
			complete = append(complete, sheet)
		}
		if h.score() > bestScore {
			best, bestScore = sheet, h.score()
		}
	}
	if len(complete) > 1 {
		return "", &Error{What: "several sheets have the columns", Remedy: fmt.Sprintf("pass --sheet with one of %q", complete)}
	}
	return best, nil
}

func (b *workbook) start(sheet string) error {
	err := b.closeRows()
	b.sheet, b.line = sheet, 0
	if err == nil {
		b.stored, err = b.file.Rows(sheet)
	}
	if err == nil {
		b.shown, err = b.file.Rows(sheet)
	}
	if err != nil {
		return damaged(err)
	}
	return nil
}

func (b *workbook) next() (rec record, err error) {
	defer contain(&err)
	if err := b.cancelled(); err != nil {
		return rec, err
	}
	if !b.stored.Next() || !b.shown.Next() {
		if err := errors.Join(b.stored.Error(), b.shown.Error()); err != nil {
			return rec, damaged(err)
		}
		return rec, io.EOF
	}
	if b.line++; b.line > excelize.TotalRows {
		return rec, damaged(excelize.ErrMaxRows)
	}
	rec.line = b.line
	if rec.cells, err = b.stored.Columns(excelize.Options{RawCellValue: true}); err == nil {
		rec.shown, err = b.shown.Columns()
	}
	if err != nil {
		return rec, damaged(err)
	}
	for i := range min(len(rec.cells), len(rec.shown)) {
		rec.cells[i] = cellText(rec.cells[i], rec.shown[i])
	}
	return rec, nil
}

var storedFloat = regexp.MustCompile(`^-?\d+(\.\d+)?([Ee][-+]?\d+)?$`)

// cellText returns what the user entered into a cell. Only a number is displayed differently from how it is stored.
func cellText(stored, shown string) string {
	if stored == shown || !storedFloat.MatchString(stored) {
		return stored
	}
	if allDigits(stored) && strings.TrimLeft(shown, "+0") == stored { // the formats 000000 and +0
		return shown
	}
	f, err := strconv.ParseFloat(stored, 64)
	if err != nil {
		return stored
	}
	if f >= 1e15 { // Excel keeps 15 digits; Row.Code refuses this form
		return strconv.FormatFloat(f, 'E', -1, 64)
	}
	// Excel stores 12.34 as 12.339999999999999. Rounding to its 15 digits restores the decimal that was typed.
	if f, err = strconv.ParseFloat(strconv.FormatFloat(f, 'e', 14, 64), 64); err != nil {
		return stored
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}

func (b *workbook) closeRows() error {
	var errs []error
	for _, rows := range []*excelize.Rows{b.stored, b.shown} {
		if rows != nil {
			errs = append(errs, rows.Close())
		}
	}
	b.stored, b.shown = nil, nil
	return errors.Join(errs...)
}

func (b *workbook) close() error { return errors.Join(b.closeRows(), b.file.Close()) }
