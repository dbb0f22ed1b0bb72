// Package tabular reads the tables that users bring: CSV, TSV and XLSX, as spreadsheets and other systems save them.
//
// A caller names the columns it wants, and reads row by row:
//
//	r, err := tabular.Open(ctx, name, file, tabular.Schema{Columns: []tabular.Column{
//		{Name: "login", Required: true}, {Name: "password", Secret: true}, {Name: "balance"},
//	}}, options)
//	if err != nil { … }
//	defer r.Close()
//	for row, err := range r.Rows() {
//		if err != nil { … } // the rest of the file cannot be read
//		if row.Err != nil { … } // this row is malformed; later rows are not affected
//		balance, err := row.Money("balance", "EUR")
//		…
//	}
//	for _, w := range r.Warnings() { … } // always show them
//
// The reader finds the separator, the worksheet and the header row. It never guesses between two readings
// of a value: it returns an *Error whose remedy names the flag (a field of Options) that settles the question.
// Memory does not grow with the number of rows. The package does not know what the columns mean.
package tabular
