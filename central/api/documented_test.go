package api_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each route that the package registers is in the API's page of the manual.
func TestEveryRouteIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/api.md")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	registration := regexp.MustCompile(`(?m)^\t(?:(get|post)\("|a\.mux\.HandleFunc\("(GET|POST) )(/v1/[^"]+)"`)
	routes := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range registration.FindAllStringSubmatch(string(source), -1) {
			routes++
			if route := strings.ToUpper(m[1]+m[2]) + " " + m[3]; !strings.Contains(string(page), "`"+route+"`") {
				t.Errorf("docs/api.md lacks %s", route)
			}
		}
	}
	if routes < 60 {
		t.Errorf("only %d routes were found: has the way of registering them changed?", routes)
	}
}
