package why

import (
	"testing"

	"meridian/internal/pure/journal"
)

func TestStoredReasonsAreRewordedOnDisplay(t *testing.T) {
	e := &journal.Entry{Kind: journal.KindOrder, Ref: "o1", Detail: "refused: subscription is not served here"}
	if got, want := Explain(English, &Question{Entry: e}).Sentence, "Order o1: refused: subscription is not served by this region."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := PlainDetail(journal.KindGiven, "no number is called"); got != "no number is called" {
		t.Errorf("an allowance's name became %q", got)
	}
}
