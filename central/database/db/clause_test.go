//meridian:norace

package db

import (
	"fmt"
	"testing"
)

func TestWhere(t *testing.T) {
	if got := new(Where).SQL(); got != "true" {
		t.Errorf("without conditions: %s", got)
	}
	w := Where{Args: []any{"own"}}
	w.Filter("state = ?", "")
	w.Filter("region = ANY(?::TEXT[])", []string{})
	w.Filter("owner = ?", nil)
	w.Filter("name = ?", "x' OR ? = $1")
	w.And("a = ? OR b = ?", 1, 2)
	var id string
	var seq int64
	if err := w.After("", "(id, seq) > (?, ?)", &id, &seq); err != nil {
		t.Fatal(err)
	}
	if err := w.After(Cursor("k", int64(7)), "(id, seq) > (?, ?)", &id, &seq); err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintf("%s LIMIT %s", w.SQL(), w.Arg(50)) + fmt.Sprint(w.Args)
	if want := "(name = $2) AND (a = $3 OR b = $4) AND ((id, seq) > ($5, $6)) LIMIT $7[own x' OR ? = $1 1 2 k 7 50]"; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	if err := w.After("not a cursor", "id > ?", &id); err == nil {
		t.Error("a malformed cursor was accepted")
	}
}
