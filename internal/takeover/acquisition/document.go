package acquisition

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/pdf"
	"meridian/internal/format/tabular"
	"meridian/internal/takeover/check"
)

type unit int

const (
	count unit = iota
	percent
	monetary
)

// amountSuffix ends the key of the amount of a check's rule.
const amountSuffix = "/amount"

// lines are the statement's figures in their order. One without a key is a heading.
var lines = []struct {
	key, label string
	unit       unit
}{
	{"", "Subscribers", count},
	{"claimed", "Claimed by the seller", count},
	{"services", "Services that are not closed", count},
	{"test", "less: named like a test", count},
	{"stopped", "less: blocked, paused or ended", count},
	{"duplicate", "less: with the login, MAC or IP address of another account", count},
	{"free", "less: free of charge", count},
	{"overdue", "less: in debt for too long", count},
	{"not_paying", "less: not paying", count},
	{"offline", "less: not seen online", count},
	{"qualifying", "Qualifying subscribers", count},
	{"", "Recurring revenue for a month, less tax", count},
	{"listed", "At list prices", monetary},
	{"agreed", "At the subscribers' own prices", monetary},
	{"qualifying_fees", "Of the qualifying subscribers", monetary},
	{"charged", "Fees charged, on average", monetary},
	{"collected", "Of those, paid with money", monetary},
	{"received", "All money received, on average", monetary},
	{"months", "Whole months in these averages", count},
	{"", "Debt by the age of its charges", count},
	{"debt_30", "Up to 30 days", monetary},
	{"debt_60", "31 to 60 days", monetary},
	{"debt_90", "61 to 90 days", monetary},
	{"debt_older", "Over 90 days", monetary},
	{"debt_undated", "From before the history", monetary},
	{"debt", "All debt", monetary},
	{"", "Churn", count},
	{"left", "Services lost in the months of the rule", count},
	{"churn", "Lost in a month, %", percent},
	{"", "What the buyer inherits", count},
	{"prepaid", "Prepaid balances", monetary},
	{"unserved_days", "Days that are charged and not yet served", count},
	{"unserved", "The price of those days", monetary},
}

// Row is a heading, or a figure with a value for each statement. An unknown value is empty.
type Row struct {
	Label           string
	Values          []string
	Heading, Result bool
}

// Column names a statement.
type Column struct{ Name, Day string }

// Document is one statement, or several side by side.
type Document struct {
	Title, Language string
	Columns         []Column
	Rows            []Row
	Notes           []string
}

// NewDocument lays out statements that have one rule. translate may be nil.
func NewDocument(all []Figures, language string, translate func(string) string) Document {
	if translate == nil {
		translate = func(text string) string { return text }
	}
	first := &all[0]
	d := Document{Title: translate("Acquisition statement") + ": " + first.Branch, Language: language}
	for _, f := range all {
		name := translate("Package")
		if f.Hash == "" {
			name = translate("In Meridian")
		}
		d.Columns = append(d.Columns, Column{name, f.At.Format(time.DateOnly)})
	}
	add := func(key, label string) {
		row := Row{Label: label, Heading: key == "", Result: key == "qualifying" || key == "debt"}
		for _, f := range all {
			row.Values = append(row.Values, f.Values[key])
		}
		d.Rows = append(d.Rows, row)
	}
	for _, l := range lines {
		add(l.key, translate(l.label))
	}
	for i, r := range slices.DeleteFunc(check.Rules(), func(r check.Rule) bool { return first.Values[r.Name] == "" }) {
		if i == 0 {
			add("", translate("Findings of the check, which the figures above do not correct"))
		}
		add(r.Name+amountSuffix, translate(r.Title)+" × "+first.Values[r.Name])
	}
	d.addRule(&first.Rule, translate)
	d.Notes = []string{translate("Currency") + ": " + string(first.Currency),
		translate("A service is counted under the first reason that applies. A figure that the data cannot give is left out.")}
	if first.Values[check.BadRow] != "" {
		d.Notes = append(d.Notes, translate("Some rows could not be used, so the figures are incomplete. The check lists them."))
	}
	for _, hash := range [][2]string{{"SHA-256 of the package", first.Hash}, {"SHA-256 of the mapping", first.Mapping}} {
		if hash[1] != "" {
			d.Notes = append(d.Notes, translate(hash[0])+": "+hash[1])
		}
	}
	return d
}

func (d *Document) addRule(r *QualifyingRule, translate func(string) string) {
	for _, row := range [][2]string{
		{"The rule", ""},
		{"Has paid within, days", strconv.Itoa(r.PaidDays)},
		{"Was online within, days", strconv.Itoa(r.OnlineDays)},
		{"Has no debt older than, days", strconv.Itoa(r.OverdueDays)},
		{"Months to average", strconv.Itoa(r.Months)},
		{"Tax in the prices, %", r.TaxPercent},
	} {
		d.Rows = append(d.Rows, Row{Label: translate(row[0]), Heading: row[1] == "",
			Values: slices.Repeat(row[1:], len(d.Columns))})
	}
}

func (d Document) table() tabular.Table {
	t := tabular.Table{Header: []string{d.Title}, Numeric: []bool{false}}
	for _, c := range d.Columns {
		t.Header, t.Numeric = append(t.Header, c.Name+" "+c.Day), append(t.Numeric, true)
	}
	for _, r := range d.Rows {
		if r.Heading {
			t.Rows = append(t.Rows, make([]string, len(t.Header)))
		}
		t.Rows = append(t.Rows, append([]string{r.Label}, r.Values...))
	}
	return t
}

// Text returns the document with tabs between its columns. clean is applied to each cell.
func (d Document) Text(clean func(string) string) string {
	var out strings.Builder
	t := d.table()
	for _, row := range append([][]string{t.Header}, t.Rows...) {
		for _, cell := range row {
			out.WriteString(clean(cell) + "\t")
		}
		out.WriteString("\n")
	}
	for _, note := range d.Notes {
		out.WriteString("\n" + clean(note))
	}
	return out.String() + "\n"
}

// WriteXLSX writes a workbook.
func (d Document) WriteXLSX(w io.Writer) error {
	t := d.table()
	for _, note := range append([]string{""}, d.Notes...) {
		t.Rows = append(t.Rows, []string{note})
	}
	return t.WriteXLSX(w)
}

// WritePDF writes the document on A4.
func (d Document) WritePDF(out io.Writer) error {
	const margin, width, column, size = 50, pdf.Width - 100, 110, 8.5
	w := pdf.NewWriter(out, pdf.Info{Title: d.Title, Language: d.Language})
	page := w.Begin(pdf.Layout{Top: 40, Bottom: 40, RTL: d.Language == "ar"})
	page.Paragraph(margin, width, pdf.Style{Size: 16, Bold: true}, d.Title)
	for _, note := range d.Notes {
		page.Paragraph(margin, width, pdf.Style{Size: size, Color: 0x555555}, note)
	}
	page.Y += 8
	t := pdf.Table{X: margin, Padding: 2, Widths: []float64{width - column*float64(len(d.Columns))},
		Head: pdf.Row{Cells: []pdf.Cell{{}}}}
	for _, c := range d.Columns {
		style := pdf.Style{Size: size, Bold: true, Align: pdf.Right}
		t.Widths = append(t.Widths, column)
		t.Head.Cells = append(t.Head.Cells, pdf.Cell{Text: c.Name, Style: style, Note: c.Day, NoteStyle: style})
	}
	for _, r := range d.Rows {
		style := pdf.Style{Size: size, Bold: r.Heading || r.Result}
		row := pdf.Row{Cells: []pdf.Cell{{Text: r.Label, Style: style}}, Rule: 0xE4E4E4, KeepWithNext: r.Heading}
		style.Align, style.Figure = pdf.Right, true
		if r.Heading {
			row.Fill, row.Cells[0].Span, r.Values = 0xEEF1F5, len(t.Widths), nil
		}
		for _, value := range r.Values {
			row.Cells = append(row.Cells, pdf.Cell{Text: cmp.Or(value, "–"), Style: style})
		}
		t.Rows = append(t.Rows, row)
	}
	page.Table(t)
	page.End(nil)
	return w.Close()
}
