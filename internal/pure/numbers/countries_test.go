package numbers

import (
	"crypto/sha256"
	"fmt"
	"testing"
)

// Replicas of two builds must price a call alike.
func TestCountriesNeverChange(t *testing.T) {
	const want = "15e34fadd32e0cfa229d409c48f66f9e733a20b7ca9ff66f4ca104c6139dd13c"
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(countries))); got != want {
		t.Errorf("the table of countries has changed: its SHA-256 is %s", got)
	}
}
