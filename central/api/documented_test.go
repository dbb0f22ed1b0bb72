package api_test

import (
	"os"
	"strings"
	"testing"

	"meridian/internal/testkit/sim/memstore"
)

// Each route that the package registers is in the manual.
func TestEveryRouteIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/routes.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range newClient(t, memstore.New()).api.Routes() {
		if !strings.Contains(string(page), "`"+r.Pattern()+"`") {
			t.Errorf("docs/reference/routes.md lacks %s: run make docs", r.Pattern())
		}
	}
}
