//meridian:norace

package parquetfile

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func TestColumnsKeepTheirOrderAndValues(t *testing.T) {
	var file bytes.Buffer
	w := NewWriter(&file, []Column{{"name", Text}, {"count", Int}, {"amount", Decimal}, {"paid", Bool}, {"day", Date}, {"at", Time}})
	for _, row := range [][]string{{"Мир", "-7", "-0.000002", "true", "1970-01-11", "1970-01-01T01:00:01.5+01:00"}, {"", "", "1.5", "", "", ""}} {
		if err := w.Write(row); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	r := parquet.NewGenericReader[any](bytes.NewReader(file.Bytes()))
	if got := fmt.Sprint(r.Schema().Columns()); got != "[[name] [count] [amount] [paid] [day] [at]]" {
		t.Errorf("columns %s", got)
	}
	rows := make([]parquet.Row, 2)
	if n, err := r.ReadRows(rows); n != 2 {
		t.Fatalf("%d rows: %v", n, err)
	}
	for i, want := range []string{
		"Мир -7 fffffffffffffffffffffffffffffffe true 10 1500000",
		" <null> 0000000000000000000000000016e360 <null> <null> <null>",
	} {
		v := rows[i]
		if got := fmt.Sprintf("%s %s %s %s %s %s", v[0], v[1], hex.EncodeToString(v[2].ByteArray()), v[3], v[4], v[5]); got != want {
			t.Errorf("row %d is %q, want %q", i, got, want)
		}
	}
}

func TestADecimalIsNeverRounded(t *testing.T) {
	for _, cell := range []string{"0.0000001", "1e3", "-", strings.Repeat("9", 33)} {
		if err := NewWriter(io.Discard, []Column{{"amount", Decimal}}).Write([]string{cell}); err == nil || !strings.Contains(err.Error(), "amount") {
			t.Errorf("%s: %v", cell, err)
		}
	}
}
