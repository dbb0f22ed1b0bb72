package tabular

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

// formatted is a cell with a number format.
type formatted struct {
	value  any
	format string
}

// workbookOf writes the same rows, from cell B2 on, into each named sheet. Sheet1 stays empty.
func workbookOf(t testing.TB, from1904 bool, sheets []string, rows ...[]any) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	f := excelize.NewFile()
	defer f.Close()
	must(f.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &from1904}))
	for _, sheet := range sheets {
		_, err := f.NewSheet(sheet)
		must(err)
		for y, row := range rows {
			for x, value := range row {
				cell, err := excelize.CoordinatesToCellName(x+2, y+2)
				must(err)
				if v, ok := value.(formatted); ok {
					style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &v.format})
					must(err)
					must(f.SetCellStyle(sheet, cell, cell, style))
					value = v.value
				}
				must(f.SetCellValue(sheet, cell, value))
			}
		}
	}
	var out bytes.Buffer
	must(f.Write(&out))
	return out.String()
}

func TestWorkbookCellsAreReadAsTyped(t *testing.T) {
	data := workbookOf(t, false, []string{"March"}, []any{"Subscribers"}, nil, []any{"Login", "Name", "Balance"},
		[]any{formatted{123, "000000"}, "Иванов", formatted{1234.567, "#,##0.00"}},
		[]any{"8970101234567890123", "محمد", 12.340000000000002},
		[]any{4930123456789, "", "12,50"},
		[]any{"u", "", 1.234},
		[]any{"v", "", "1,234"})
	const want = "000123/Иванов/1234.567\n8970101234567890123/محمد/12.34\n4930123456789//12.50\nu//1.234\nv//1.234"
	if got, _ := read(t, data, Options{}); got != want {
		t.Error(got)
	}
}

func TestWorkbookTimesAndLongNumbers(t *testing.T) {
	for from1904, serial := range map[bool]float64{false: 46086.458333333336, true: 44624.458333333336} {
		data := workbookOf(t, from1904, []string{"a"}, []any{"start", "length", "card"},
			[]any{formatted{serial, "m/d/yy h:mm"}, formatted{1, "[h]:mm:ss"}, 8.97010123456789e18})
		r, err := Open(t.Context(), "f", strings.NewReader(data), Schema{Columns: []Column{{Name: "start"}, {Name: "length"}, {Name: "card"}}}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		row, err := r.Next()
		if err != nil {
			t.Fatal(err)
		}
		start, err := row.Time("start", time.UTC)
		expect(t, "start", start.Format(time.RFC3339), err, "2026-03-05T11:00:00Z")
		length, err := row.Duration("length")
		expect(t, "length", length, err, "24h0m0s")
		if card, err := row.Code("card"); err != nil || !strings.Contains(r.Warnings()[0].What, "may have lost digits") {
			t.Errorf("card %s: %v", card, err)
		}
		expect(t, "format", r.Format(), r.Close(), `XLSX, sheet "a"`)
	}
}

func TestTextInAWorkbookIsNotTakenForANumber(t *testing.T) {
	data := workbookOf(t, false, []string{"a"}, []any{"login", "balance"}, []any{"u", 2.345}, []any{"v", "1.234"})
	if got, _ := read(t, data, Options{}); !strings.HasPrefix(got, "u//2.345\nf:4: balance: \"1.234\" can be read in two ways") {
		t.Error(got)
	}
	if got, _ := read(t, data, Options{Decimal: Comma}); got != "u//2.345\nv//1234" {
		t.Error(got)
	}
}

func TestAMalformedSheetIsRefused(t *testing.T) {
	data := workbookOf(t, false, []string{"a"}, []any{"login", "balance"}, []any{"u", 1}, []any{"v", 777})
	in, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, part := range in.File {
		content, err := fs.ReadFile(in, part.Name)
		if err != nil {
			t.Fatal(err)
		}
		w, err := archive.Create(part.Name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(bytes.ReplaceAll(content, []byte(">777<"), []byte(">7&7<"))); err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	if got, _ := read(t, out.String(), Options{}); !strings.HasPrefix(got, "f: the file is not a readable XLSX") {
		t.Error(got)
	}
}

func TestSeveralSheetsNeedAChoice(t *testing.T) {
	data := workbookOf(t, false, []string{"March", "April"}, []any{"login", "name"}, []any{"u", "Anna"})
	for sheet, want := range map[string]string{"": `pass --sheet with one of ["March" "April"]`, "april": "u/Anna/", "2": "u/Anna/", "May": "is not a sheet"} {
		if got, _ := read(t, data, Options{Sheet: sheet}); !strings.Contains(got, want) {
			t.Errorf("sheet %q: %s", sheet, got)
		}
	}
}
