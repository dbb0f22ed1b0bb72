package tabular

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"meridian/internal/format/bounded/boundedtest"
)

func countRows(t *testing.T, data string) (n int, _ error) {
	r, err := Open(t.Context(), "f", strings.NewReader(data), Schema{Columns: []Column{{Name: "date"}, {Name: "text"}}}, Options{})
	if err != nil {
		return 0, err
	}
	defer func() { _ = r.Close() }()
	for _, err := range r.Rows() {
		if err != nil {
			return n, err
		}
		n++
	}
	return n, nil
}

func TestSmallWorkbooksThatUnpackToMuchAreRefused(t *testing.T) {
	for _, c := range boundedtest.Workbooks() {
		t.Run(c.Name, func(t *testing.T) {
			if _, err := countRows(t, c.Data); err == nil || !strings.Contains(err.Error(), c.Limit) {
				t.Errorf("%d bytes: got %v, want %q", len(c.Data), err, c.Limit)
			}
		})
	}
}

func TestAPictureBuysNoRoomForRepeatedText(t *testing.T) {
	picture := make([]byte, 5<<20)
	_, _ = rand.Read(picture)
	rows := strings.Repeat(`<row><c t="s"><v>0</v></c></row>`, 30_000)
	data := boundedtest.Workbook(rows, "<si><t>"+strings.Repeat("a", 30_000)+"</t></si>", "", "xl/media/a.png", string(picture))
	if n, err := countRows(t, data); n > 1200 || err == nil || !strings.Contains(err.Error(), "32 MiB of text") {
		t.Errorf("read %d rows: %v", n, err)
	}
}

// The shared texts are large enough for a temporary file, and the chain of formulas is never read.
func TestALargeWorkbookIsRead(t *testing.T) {
	const n = 5000
	var rows, shared strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, `<row r="%d" ht="12.8"><c r="A%[1]d"><v>46000</v></c><c r="C%[1]d" t="s"><v>%d</v></c></row>`, i+2, i)
		fmt.Fprintf(&shared, `<si><t xml:space="preserve">%d%s</t></si>`, i, strings.Repeat(" payment", 50))
	}
	data := boundedtest.Workbook(rows.String(), shared.String(), "", "xl/media/logo.png", "\x89PNG<\x00",
		"xl/calcChain.xml", "<calcChain>"+strings.Repeat("<c/>", 900_000))
	if got, err := countRows(t, data); got != n || err != nil {
		t.Errorf("read %d rows: %v", got, err)
	}
}
