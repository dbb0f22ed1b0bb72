package bankfile_test

import (
	"strings"
	"testing"

	"meridian/internal/format/bankfile"
)

const tableHeader, tableRow = "date,amount,text\n", "2027-01-01,1,a\n"

func TestRowsAreCountedBeforeTheirValuesAreRead(t *testing.T) {
	const badRow = "no date,1,a\n"
	for name, c := range map[string]struct{ rest, want string }{
		"one row too many": {strings.Repeat(tableRow, bankfile.MaxTransactions), "more than 100000 transactions"},
		"at the limit":     {strings.Repeat(tableRow, bankfile.MaxTransactions-1), "is not a date"},
		"empty lines":      {strings.Repeat("\n", 2*bankfile.MaxTransactions), "is not a date"},
		"cells of 3 lines": {strings.Repeat("2027-01-01,1,\"a\nb\nc\"\n", bankfile.MaxTransactions/2), "is not a date"},
	} {
		_, err := bankfile.Read(t.Context(), []byte(tableHeader+badRow+c.rest), bankfile.Options{Currency: "EUR"})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func BenchmarkTable(b *testing.B) {
	for name, rows := range map[string]int{"longest": bankfile.MaxTransactions, "too long": 18 * bankfile.MaxTransactions} {
		b.Run(name, func(b *testing.B) {
			data := []byte(tableHeader + strings.Repeat(tableRow, rows))
			for b.Loop() {
				_, err := bankfile.Read(b.Context(), data, bankfile.Options{Currency: "EUR"})
				if refused := err != nil; refused != (rows > bankfile.MaxTransactions) {
					b.Fatalf("%d rows: %v", rows, err)
				}
			}
		})
	}
}
