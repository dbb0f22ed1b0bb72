package serve

import (
	"strings"
	"testing"

	"meridian/cmd/meridian/install"
)

func TestUpSuggestsTheExampleInItsCurrency(t *testing.T) {
	text := readyText(install.Serving{Kind: install.Single, Dir: "d", Currency: "RUB"})
	if !strings.Contains(text, "catalog example starter --currency RUB >") {
		t.Errorf("up prints:\n%s", text)
	}
}
