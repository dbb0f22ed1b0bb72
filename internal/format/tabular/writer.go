package tabular

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/xuri/excelize/v2"
)

// Table is data to be written as CSV or XLSX.
type Table struct {
	Header  []string
	Numeric []bool // by column; a plain decimal in such a column is written as a number
	Rows    [][]string
}

var plainDecimal = regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`)

func (t Table) isNumber(column int, value string) bool {
	return column < len(t.Numeric) && t.Numeric[column] && plainDecimal.MatchString(value)
}

// WriteCSV writes UTF-8 with a byte order mark, without which Excel misreads it. Text that a spreadsheet would
// take for a formula gets a leading apostrophe.
func (t Table) WriteCSV(w io.Writer) error {
	if _, err := io.WriteString(w, "\ufeff"); err != nil {
		return fmt.Errorf("writing CSV: %w", err)
	}
	t.Rows = append([][]string{t.Header}, t.Rows...)
	return t.AppendCSV(w)
}

// AppendCSV continues a file that WriteCSV began: it writes the rows alone.
func (t Table) AppendCSV(w io.Writer) error {
	records := make([][]string, 0, len(t.Rows))
	for _, row := range t.Rows {
		record := make([]string, len(row))
		for i, value := range row {
			if record[i] = value; !t.isNumber(i, value) {
				record[i] = formulaStart.ReplaceAllString(value, "$1'$2")
			}
		}
		records = append(records, record)
	}
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if err := out.WriteAll(records); err != nil {
		return fmt.Errorf("writing CSV: %w", err)
	}
	return nil
}

// formulaStart also looks after semicolons, tabs and line breaks: Excel splits there in many locales.
var formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([ "]*[-=+@])`)

// WriteXLSX writes a workbook with one sheet. Text is stored as text, so it is never a formula.
func (t Table) WriteXLSX(w io.Writer) error { return WriteWorkbook(w, Worksheet{"Sheet1", t}) }

// Worksheet is a table with a name of at most 31 characters.
type Worksheet struct {
	Name string
	Table
}

// WriteWorkbook writes one or more sheets as WriteXLSX does.
func WriteWorkbook(w io.Writer, sheets ...Worksheet) (err error) {
	book := excelize.NewFile()
	defer func() {
		if err = errors.Join(err, book.Close()); err != nil {
			err = fmt.Errorf("writing XLSX: %w", err)
		}
	}()
	if err := book.SetSheetName(book.GetSheetName(0), sheets[0].Name); err != nil {
		return err
	}
	for _, s := range sheets {
		if err := s.addTo(book); err != nil {
			return err
		}
	}
	return book.Write(w)
}

func (t Worksheet) addTo(book *excelize.File) error {
	if _, err := book.NewSheet(t.Name); err != nil {
		return err
	}
	sheet, err := book.NewStreamWriter(t.Name)
	if err != nil {
		return err
	}
	if err := sheet.SetColWidth(1, max(len(t.Header), 1), 22); err != nil {
		return err
	}
	for n, row := range append([][]string{t.Header}, t.Rows...) {
		cells := make([]any, len(row))
		for i, value := range row {
			cells[i] = t.workbookValue(i, value)
		}
		if err := sheet.SetRow("A"+strconv.Itoa(n+1), cells); err != nil {
			return err
		}
	}
	return sheet.Flush()
}

// workbookValue keeps a number of more than 15 digits as text, because a spreadsheet would round it.
func (t Table) workbookValue(column int, value string) any {
	digits := len(strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return r
		}
		return -1
	}, value))
	if t.isNumber(column, value) && digits <= 15 {
		if number, err := strconv.ParseFloat(value, 64); err == nil {
			return number
		}
	}
	return value
}
