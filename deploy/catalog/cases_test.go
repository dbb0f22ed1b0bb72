package catalog_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"meridian/internal/format/sheet"
)

// What the recipes page says can be written can be: its sheet, and that sheet with each of the
// parts in its table.
func TestCasesCanBeWritten(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/tariff-recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	block := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(text)
	if block == nil {
		t.Fatal("there is no sheet")
	}
	whole := string(block[1])
	head, _, _ := strings.Cut(whole, "usage:")
	if _, err := sheet.Read("case.yaml", []byte(whole), nil); err != nil {
		t.Errorf("the sheet: %v", err)
	}
	n := 0
	for _, m := range regexp.MustCompile("`((usage|allowances|recurring|windows|thresholds|rounding): [^`]+)`").FindAllStringSubmatch(string(text), -1) {
		part := head + m[1] + "\n"
		if m[2] != "usage" {
			part = whole + m[1] + "\n"
		}
		if _, err := sheet.Read("case.yaml", []byte(part), nil); err != nil {
			t.Errorf("%s: %v", m[1], err)
		}
		n++
	}
	if n < 18 {
		t.Errorf("%d parts were read", n)
	}
}
