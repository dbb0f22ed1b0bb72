package suite_test

import (
	"cmp"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/office/testkit"
)

var update = flag.Bool("update", false, "rewrite docs/reference/routes.md")

func TestRoutesAreDocumented(t *testing.T) {
	c := testkit.Shared(t)
	routes := c.Env.API.Routes()
	slices.SortFunc(routes, func(a, b api.Route) int {
		return cmp.Or(cmp.Compare(a.Tag, b.Tag), cmp.Compare(a.Path, b.Path), cmp.Compare(a.Method, b.Method))
	})
	want := "# Routes of the centre\n\n<!-- Generated from the code. To update: make docs -->\n\n" +
		"A running centre lists each route's fields at `/docs/`, and serves the same as OpenAPI 3.1 at `/openapi.json`.\n" +
		"[HTTP API](api.md) has the conventions. † marks a route that a user with a region limit cannot call.\n"
	anonymous := testkit.NewClient(t, c.URL, "")
	for i, r := range routes {
		if i == 0 || r.Tag != routes[i-1].Tag {
			want += "\n## " + r.Tag + "\n\n| route | purpose | permission |\n| --- | --- | --- |\n"
		}
		want += fmt.Sprintf("| `%s` | %s | `%s`%s |\n", r.Pattern(), r.Summary, r.Permission, map[api.Scope]string{api.National: " †"}[r.Scope])
		if page := anonymous.Do("GET", "/docs/"+r.ID, "", nil); page.Status != http.StatusOK || !strings.Contains(page.Body, r.Pattern()) {
			t.Errorf("/docs/%s has status %d, or lacks %s", r.ID, page.Status, r.Pattern())
		}
	}
	const file = "../../../../docs/reference/routes.md"
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || string(got) != want {
		t.Errorf("docs/reference/routes.md is stale (read error: %v): run make docs", err)
	}
}
