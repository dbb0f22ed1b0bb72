package api_test

import (
	"os"
	"strings"
	"testing"

	"meridian/internal/sim/memstore"
)

// Each route that the package registers is in the API's page of the manual.
func TestEveryRouteIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/api.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range newClient(t, memstore.New()).api.Routes() {
		if !strings.Contains(string(page), "`"+r.Pattern()+"`") {
			t.Errorf("docs/api.md lacks %s", r.Pattern())
		}
	}
}
