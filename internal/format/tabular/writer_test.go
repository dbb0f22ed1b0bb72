package tabular

import (
	"bytes"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"
)

func exported() Table {
	return Table{Header: []string{"Name", "Balance"}, Numeric: []bool{false, true}, Rows: [][]string{
		{"=1+1", "-59.80"}, {"a;@SUM(A1)", "-1+1"}, {"+7 900", "9007199254740993.01"}, {"007", ""}, {`Анна "А", ليلى`, "0.1"},
	}}
}

func TestCSVKeepsFormulasAsText(t *testing.T) {
	var out bytes.Buffer
	if err := exported().WriteCSV(&out); err != nil {
		t.Fatal(err)
	}
	want := "\ufeffName,Balance\r\n'=1+1,-59.80\r\na;'@SUM(A1),'-1+1\r\n'+7 900,9007199254740993.01\r\n007,\r\n\"Анна \"\"А\"\", ليلى\",0.1\r\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestXLSXKeepsFormulasAsTextAndNumbersExact(t *testing.T) {
	var out bytes.Buffer
	if err := exported().WriteXLSX(&out); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	sheet := book.GetSheetName(0)
	rows, err := book.GetRows(sheet, excelize.Options{RawCellValue: true})
	want := [][]string{{"Name", "Balance"}, {"=1+1", "-59.8"}, {"a;@SUM(A1)", "-1+1"}, {"+7 900", "9007199254740993.01"}, {"007"}, {`Анна "А", ليلى`, "0.1"}}
	if err != nil || !slices.EqualFunc(rows, want, slices.Equal) {
		t.Errorf("got %q, %v", rows, err)
	}
	if formula, _ := book.GetCellFormula(sheet, "A2"); formula != "" {
		t.Errorf("A2 has the formula %q", formula)
	}
}
