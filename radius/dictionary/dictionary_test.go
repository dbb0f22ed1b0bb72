//meridian:norace

package dictionary

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

//meridian:deep
func TestDictionariesOfFreeRADIUSParse(t *testing.T) {
	files, _ := filepath.Glob("/usr/share/freeradius/dictionary.*")
	parsed := 0
	for _, file := range files {
		text, _ := os.ReadFile(file)
		if _, err := Parse(string(text)); err == nil {
			parsed++
		} else if t.Log(file, err); !strings.Contains(err.Error(), "line") {
			t.Errorf("%s: the error names no line: %v", file, err)
		}
	}
	if parsed < 200 {
		t.Errorf("%d of %d dictionaries parse: is freeradius-common installed?", parsed, len(files))
	}
}

func FuzzParse(f *testing.F) {
	f.Add("VENDOR V 7 format=2,1\nBEGIN-VENDOR V\nATTRIBUTE A 300 integer has_tag\nVALUE A One 1\n", "One")
	f.Add("ATTRIBUTE P 97 ipv6prefix\n", "2001:db8::/56")
	f.Fuzz(func(t *testing.T, text, value string) {
		d, err := Parse(text)
		if err != nil {
			return
		}
		for _, a := range d.Attributes() {
			if list, err := d.Encode(a, 1, value); err == nil && (list.Check() != nil || len(d.Describe(list)) == 0) {
				t.Errorf("%s = %q is encoded as %x", a.Name, value, list)
			}
		}
	})
}
