package catalog_test

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"meridian/deploy/catalog"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// refused names, for each offering of the library, what keeps it from being published to
// the edges; nothing where the edges execute all of it.
func refused() map[string]string {
	return map[string]string{}
}

// Which offerings of the library can be published, and what is refused of the others:
// a part that the edges learn, or lose, changes this list.
func TestLibraryPublishable(t *testing.T) {
	files, err := fs.Sub(catalog.Library, "library")
	if err != nil {
		t.Fatal(err)
	}
	for name := range library() {
		offerings, err := sheet.Read(name+".yaml", read(t, files, name+".yaml"), files)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for i := range offerings {
			for _, f := range tariff.Faults(offerings[i].Publishable()) {
				got = append(got, fmt.Sprintf("%s %s", f.Path, f.Value))
			}
		}
		if s := strings.Join(got, "; "); s != refused()[name] {
			t.Errorf("%s: refused are %q, want %q", name, s, refused()[name])
		}
	}
}

// The commonest fair-use offer, as the manual writes it, runs at the edges.
func TestFairUseWithoutALimit(t *testing.T) {
	offerings, err := sheet.Read("fair.yaml", []byte(`id: fair
name: Fair
currency: EUR
service: internet
recurring: [{name: fee, price: 20.00, every: month}]
usage: [{name: data, unit: bytes, rates: [{price: 0 per GB}]}]
allowances: [{name: fast, unit: bytes, amount: 100GB, every: month}]
profile: {session_limit: 1, interim: 5m}
profiles: [{name: slow, up: 1Mbit, down: 1Mbit}]
switches: [{when: [{kind: allowance-used, allowance: fast}], profile: slow}]
overrun: absorbed
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := offerings[0].Publishable(); err != nil {
		t.Error(err)
	}
}
