package doctest

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// sourcePath finds a path in backticks, which may end in a list such as {store,uplink}.
var sourcePath = regexp.MustCompile("`((?:central|cmd|edge|internal|ops|radius)/[a-z0-9_./]*)(?:\\{([a-z/,]+)\\})?`")

func TestArchitectureNamesFilesThatExist(t *testing.T) {
	page, err := os.ReadFile("../../../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	paths := sourcePath.FindAllStringSubmatch(string(page), -1)
	if len(paths) == 0 {
		t.Fatal("the page names no path")
	}
	for _, m := range paths {
		for name := range strings.SplitSeq(m[2], ",") {
			if _, err := os.Stat("../../../" + m[1] + name); err != nil {
				t.Errorf("docs/development/architecture.md names %s%s, which does not exist", m[1], name)
			}
		}
	}
}
