//meridian:norace

package gateways

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/office/payments/gateways/provider"
)

func TestDescriptors(t *testing.T) {
	sources, _ := filepath.Glob("*.go")
	calls, _ := filepath.Glob("provider/*.go")
	for _, k := range provider.Gateways() {
		if !gatewayID.MatchString(k.Kind) || kindOf(k.Kind).Name != k.Name || k.New(provider.Config{}).Step("EUR") <= 0 {
			t.Errorf("%s needs a Kind of its own in small letters, and a Step", k.Name)
		}
		for name := range k.Fields {
			var s provider.Settings
			if json.Unmarshal([]byte(`{"`+name+`":"x"}`), &s); s == (provider.Settings{}) {
				t.Errorf("%s: provider.Settings has no field %s", k.Name, name)
			}
		}
		brand := regexp.MustCompile(`(?i)\b` + k.Kind + `\b`)
		for _, name := range slices.Concat(sources, calls) {
			text, _ := os.ReadFile(name)
			if brand.Match(text) && name != "provider/"+k.Kind+".go" && !strings.HasSuffix(name, "_test.go") {
				t.Errorf("%s names %s: let the descriptor in provider/%s.go say what differs", name, k.Name, k.Kind)
			}
		}
	}
}
