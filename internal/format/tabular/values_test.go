package tabular

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// firstOf returns the first row of a semicolon file whose column v has the cells, which are separated by |.
func firstOf(t *testing.T, cells string, options Options) *Row {
	t.Helper()
	data := "id;v\n1;" + strings.ReplaceAll(cells, "|", "\n1;")
	r, err := Open(t.Context(), "f", strings.NewReader(data), Schema{Columns: []Column{{Name: "id"}, {Name: "v"}}}, options)
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Next()
	if err != nil {
		t.Fatal(err)
	}
	return row
}

// expect compares a value with want, or an error with the text after "!".
func expect(t *testing.T, input string, got any, err error, want string) {
	t.Helper()
	if part, bad := strings.CutPrefix(want, "!"); bad != (err != nil) || bad && !strings.Contains(err.Error(), part) || !bad && fmt.Sprint(got) != want {
		t.Errorf("%s: got %v (%v), want %s", input, got, err, want)
	}
}

func TestAmounts(t *testing.T) {
	for cells, want := range map[string]string{
		"": "0.00", "12": "12.00", "12,5": "12.50", "12.5": "12.50", ",5": "0.50", "0,125": "0.125", "1234.567": "1234.567",
		"1.234,5": "1234.50", "1,234.5": "1234.50", "1 234": "1234.00", "1'234.5": "1234.50", "1.234.567": "1234567.00",
		"12,34,567.5": "1234567.50", "١٢٫٥": "12.50", "١٫٢٣٤": "1.234", "１２": "12.00", "1.5E-2": "0.015", "1,5E+3": "1500.00",
		"-5": "-5.00", "5-": "-5.00", "(5)": "-5.00", "−5": "-5.00", "+5": "5.00", "-€5": "-5.00", "5,00 EUR": "5.00",
		"1,234|2,5": "1.234", "1,234|2.5": "1234.00", "1.234|2,5": "1234.00", "1.234|2.5": "1.234",
		"1,234": "!--decimal", "1.234|2.5|2,5": "!--decimal", "5 USD": "!not an amount in EUR", "5k": "!not an amount",
		"1,2,3": "!not a number", "12 50": "!not a number", "--5": "!not a number", "(-5)": "!not a number", "1-2": "!not a number",
		"#N/A": "!not a number", "NaN": "!not a number", "EUR.50": "!not a number", "05.03.2026": "!not a number", "1e999": "!not a number",
		"0,1234567": "!f:2: v:", "99999999999999999999": "!f:2: v:",
	} {
		got, err := firstOf(t, cells, Options{}).Money("v", "EUR")
		expect(t, cells, got, err, want)
	}
	got, err := firstOf(t, "12.50", Options{Decimal: Comma}).Money("v", "EUR")
	expect(t, "a point with --decimal comma", got, err, "!--decimal")
}

func TestTimes(t *testing.T) {
	const ten = "2026-03-05T10:00:00Z"
	for cells, want := range map[string]string{
		ten: ten, "2026-03-05 11:00": ten, "2026-03-05 12:00:00+02": ten, "2026-03-05T15:30:00+0530": ten, "2026-03-05 10:00:00 UTC": ten,
		"2026-03-05 05:00:00 -05:00": ten, "05.03.2026 11:00": ten, "5.3.26 11:00:00": ten, "2026/03/05 11:00": ten, "5 Mar 2026 11:00": ten,
		"March 5, 2026 11:00 AM": ten, "5 марта 2026 г. 11:00": ten, "٥ مارس ٢٠٢٦ ١١:٠٠ ص": ten, "05-Mar-26 11:00": ten, "20260305110000": ten,
		"20260305T100000Z": ten, "1772704800": ten, "1772704800000": ten, "46086,4583333333": ten,
		"05/03/2026 11:00|25/03/2026": ten, "3/5/2026 11:00|3/25/2026": ten,
		"03/03/2026 12:00 AM": "2026-03-02T23:00:00Z", "3/25/2026 1:00 PM": "2026-03-25T12:00:00Z", "2026-07-01": "2026-06-30T22:00:00Z",
		"05/03/2026": "!--date-order", "05/03/2026|25/03/2026|03/25/2026": "!--date-order", "26-03-05": "!--date-order",
		"30.02.2026": "!not a day", "2026-03-05 25:00": "!not a date", "2026-03-05 11:00 CET": "!not a date", "2026": "!not a date", "11:00": "!not a date",
		"29.03.2026 02:30": "!does not exist", "25.10.2026 02:30": "!write 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00",
	} {
		got, err := firstOf(t, cells, Options{Zone: "Europe/Berlin"}).Time("v", time.UTC)
		expect(t, cells, got.UTC().Format(time.RFC3339), err, want)
	}
	got, err := firstOf(t, "2026-03-05 11:00", Options{}).Time("v", nil)
	expect(t, "no zone", got, err, "!--zone")
	for order, want := range map[string]string{DayFirst: "2003-02-01", MonthFirst: "2003-01-02", YearFirst: "2001-02-03"} {
		got, err := firstOf(t, "01-02-03", Options{DateOrder: order}).Date("v")
		expect(t, order, got.Format(time.DateOnly), err, want)
	}
}

func TestDurationsCodesAndOtherValues(t *testing.T) {
	for cell, want := range map[string]string{
		"00:01:30": "1m30s", "26:00:00": "26h0m0s", "1m30s": "1m30s", "90": "1m30s", "1:30": "!hours and minutes or",
		"1,5": "!whole seconds", "-5": "!whole seconds",
	} {
		got, err := firstOf(t, cell, Options{}).Duration("v")
		expect(t, cell, got, err, want)
	}
	for cell, want := range map[string]string{"'007": "007", "1e5": "1e5", "#12": "#12", "4,93012E+11": "!shortened", "#REF!": "!error value"} {
		got, err := firstOf(t, cell, Options{}).Code("v")
		expect(t, cell, got, err, want)
	}
	for cell, want := range map[string]string{"1 000,0": "1000", "1,5": "!whole number", "5 GB": "!plain number"} {
		got, err := firstOf(t, cell, Options{}).Int("v")
		expect(t, cell, got, err, want)
	}
	for cell, want := range map[string]string{"Да": "true", "FALSE": "false", "maybe": "!yes or no"} {
		got, err := firstOf(t, cell, Options{}).Bool("v")
		expect(t, cell, got, err, want)
	}
}
