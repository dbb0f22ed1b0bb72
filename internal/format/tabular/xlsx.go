package tabular

import (
	"bytes"
	"cmp"
	"context"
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

	allowed      allowance
	cells, bytes int64 // read so far, of all sheets
}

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
	found := inspection{allowed: allowanceOf(len(data)), cancelled: r.cancelled, texts: map[string]bool{}}
	if data, err = found.inspect(data); err != nil {
		return cmp.Or(r.cancelled(), error(refused(err)))
	}
	file, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{UnzipSizeLimit: MaxUnzippedBytes, UnzipXMLSizeLimit: found.spillAbove()})
	if file != nil {
		r.book = &workbook{file: file, texts: found.texts, cancelled: r.cancelled}
		r.book.allowed = allowanceOf(len(data)) // without the pictures
		r.src = r.book
	}
	if err != nil {
		return damaged(err)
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

// Sheets lists the worksheets of an XLSX workbook.
func Sheets(ctx context.Context, name string, src io.Reader) ([]string, error) {
	r := &Reader{name: name, settings: settings{sheet: "1"}, cancelled: ctx.Err}
	if err := r.openWorkbook(src); err != nil {
		return nil, errors.Join(r.located(err), r.Close())
	}
	sheets := r.book.file.GetSheetList()
	return sheets, r.Close()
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
		if err := r.book.spend(&record{}); err != nil {
			return "", refused(err)
		}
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
	if err := b.spend(&rec); err != nil {
		return rec, refused(err)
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
