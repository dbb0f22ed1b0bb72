//meridian:norace

package recovery

import "testing"

// FuzzDecode checks that a page which is accepted can be given to the adopter of its kind.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`[{"kind":"operator","id":"o","version":2,"body":{"id":"o","revoked":true}}]`))
	f.Add([]byte(`[{"kind":"table","id":"t@1"},{"kind":"lease","id":"a/cash"}]`))
	f.Add([]byte(`[{"kind":"lease","id":"a/cash","body":{"bucket":"a/cash","account":"a","unit":"EUR","epoch":1,"granted":-1}}]`))
	f.Fuzz(func(t *testing.T, body []byte) {
		items, err := decode(body)
		if err != nil {
			return
		}
		for _, it := range items {
			if it.Kind != items[0].Kind || adopters[it.Kind] == nil || it.entity == nil && it.Kind != "table" {
				t.Fatalf("accepted %+v", it)
			}
		}
	})
}
