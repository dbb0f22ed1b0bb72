//meridian:norace

package doctest

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	codeSpan = regexp.MustCompile("`[^`]*`")
	// link matches an inline link or image, a reference definition, or an HTML attribute.
	link     = regexp.MustCompile(`(?m)\]\(([^)\s]+)(?:\s+"[^"]*")?\)|^\[[^\]^]+\]:\s+(\S+)|\b(?:href|src)="([^"]+)"`)
	heading  = regexp.MustCompile(`(?m)^#{1,6} +(.+?) *$`)
	linkPart = regexp.MustCompile(`\]\([^)]*\)`)
	notSlug  = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// prose returns a document without its fenced code blocks.
func prose(document string) string {
	var out strings.Builder
	fenced := false
	for line := range strings.Lines(document) {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			fenced = !fenced
		} else if !fenced {
			out.WriteString(line)
		}
	}
	return out.String()
}

// anchors returns the anchors that GitHub gives to a document's headings.
func anchors(document string) []string {
	var out []string
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(prose(document), -1) {
		title := strings.ToLower(linkPart.ReplaceAllString(m[1], ""))
		slug := strings.ReplaceAll(notSlug.ReplaceAllString(title, ""), " ", "-")
		if n := seen[slug]; n > 0 {
			out = append(out, fmt.Sprintf("%s-%d", slug, n))
		} else {
			out = append(out, slug)
		}
		seen[slug]++
	}
	return out
}

// resolves reports whether a link in the given file leads somewhere. Links to other sites are not followed.
func resolves(tree fs.FS, file, target string) bool {
	u, err := url.Parse(target)
	if err != nil {
		return false
	}
	if u.Scheme != "" || u.Host != "" {
		return true
	}
	if u.Path != "" {
		file = path.Join(path.Dir(file), u.Path)
	}
	if u.Fragment == "" || path.Ext(file) != ".md" {
		_, err := fs.Stat(tree, file)
		return err == nil
	}
	document, err := fs.ReadFile(tree, file)
	return err == nil && slices.Contains(anchors(string(document)), u.Fragment)
}

// brokenLinks checks every Markdown file outside hidden and vendored directories. It also returns the number of links.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string, links int) {
	t.Helper()
	err := fs.WalkDir(tree, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && file != "." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "node_modules"):
			return fs.SkipDir
		case d.IsDir() || path.Ext(file) != ".md":
			return nil
		}
		document, err := fs.ReadFile(tree, file)
		if err != nil {
			return fmt.Errorf("read a document: %w", err)
		}
		for _, m := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(prose(string(document)), ""), -1) {
			links++
			if target := m[1] + m[2] + m[3]; !resolves(tree, file, target) {
				broken = append(broken, file+": "+target)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return broken, links
}

func TestLinksResolve(t *testing.T) {
	broken, links := brokenLinks(t, os.DirFS("../../.."))
	for _, b := range broken {
		t.Errorf("broken link in %s", b)
	}
	if links == 0 {
		t.Error("no link was found")
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	tree := fstest.MapFS{
		"docs/a b.md": {Data: []byte("# One, `two_2`\n## Again\n## Again\n```\n# Comment\n```\n[up](../README.md#top)\n")},
		"README.md": {Data: []byte(`# Top
[ok](docs/a%20b.md#one-two_2) [ok](docs/a%20b.md#again-1) [ok](#top) [ok](docs) [ok](https://example.net/x)
[file](gone.md) [anchor](#bottom) [code](docs/a%20b.md#comment) ![image](gone.png "title") <img src="gone.svg">
[outside](../README.md)

[reference]: gone.txt
` + "`[span](ignored.md)`\n```\n[block](ignored.md)\n```\n")},
	}
	want := []string{"gone.md", "#bottom", "docs/a%20b.md#comment", "gone.png", "gone.svg", "../README.md", "gone.txt"}
	for i := range want {
		want[i] = "README.md: " + want[i]
	}
	if got, _ := brokenLinks(t, tree); !slices.Equal(got, want) {
		t.Errorf("broken links are\n%q, want\n%q", got, want)
	}
}

var pagePath = regexp.MustCompile(`\b(?:docs|ops/runbooks)/[\w/-]+\.md(?:#[\w-]+)?`)

// TestNamedPagesExist checks the paths that messages, comments, scripts and packaging name.
func TestNamedPagesExist(t *testing.T) {
	tree, named := os.DirFS("../../.."), 0
	err := fs.WalkDir(tree, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		// A landed migration never changes, and the tests of links and of /help invent pages.
		case d.IsDir() && (file != "." && file != ".ci" && d.Name()[0] == '.' ||
			slices.Contains([]string{"bin", "testdata", "third_party", "node_modules", "migrations"}, d.Name())):
			return fs.SkipDir
		case !d.Type().IsRegular() || file == "internal/testkit/doctest/links_test.go" || file == "central/office/platform/help/help_test.go":
			return nil
		}
		text, err := fs.ReadFile(tree, file)
		for line := range strings.Lines(string(text)) {
			if !strings.Contains(line, ".md") {
				continue
			}
			for _, page := range pagePath.FindAllString(line, -1) {
				if named++; !resolves(tree, "README.md", page) {
					t.Errorf("%s names %s, which does not exist", file, page)
				}
			}
		}
		return err
	})
	if err != nil || named == 0 {
		t.Fatalf("found %d paths: %v", named, err)
	}
}

func TestReadmeIsShort(t *testing.T) {
	text, err := os.ReadFile("../../../README.md")
	if lines := strings.Count(string(text), "\n"); err != nil || lines > 100 {
		t.Errorf("README.md has %d lines (read error: %v): keep it to 100, and move the rest into docs", lines, err)
	}
}

func TestEveryRunbookIsIndexed(t *testing.T) {
	tree := os.DirFS("../../..")
	index, err := fs.ReadFile(tree, "docs/admin/runbooks.md")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := fs.Glob(tree, "ops/runbooks/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("list the runbooks: found %d, %v", len(pages), err)
	}
	for _, page := range pages {
		if !strings.Contains(string(index), "(../../"+page+")") {
			t.Errorf("docs/admin/runbooks.md does not link to %s", page)
		}
	}
}
