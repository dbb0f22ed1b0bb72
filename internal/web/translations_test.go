package web

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// TestTranslations holds every package of the tree to its locales.
func TestTranslations(t *testing.T) {
	for _, problem := range checkTranslations(t, os.DirFS("../..")) {
		t.Error(problem)
	}
}

func TestTranslationCheckFindsMistakes(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	got := checkTranslations(t, fstest.MapFS{
		"a/a.go": file(`package a
			var _ = []any{web.T(ctx, "Absent"), web.T(ctx, "Cancel"), web.T(ctx, "To {name}", n), web.T(ctx, "By {name}"),
				web.N(ctx, n, "{n} cat", "{n} cats"), "an error"}`),
		"a/locales/ru.json": file(`{"Old": "х", "an error": "х", "To {name}": "{имя}", "By {name}": "{name}", "{n} cats": {"one": "{n}", "few": "{n}"}}`),
		"a/locales/ar.json": file(`{"Absent": "س", "To {name}": "{name}", "By {name}": "{name}", "{n} cats": {"one": "س", "two": "س", "few": "{n}", "many": "{n}", "other": "{n}"}}`),
	})
	want := []string{
		`a/locales/ru.json: "Absent" is missing`,
		`a/locales/ru.json: "Old" is not used`,
		`a/locales/ru.json: "To {name}" has other placeholders in the translation "{имя}"`,
		`a/locales/ru.json: "{n} cats" lacks the plural form many`,
		`a: "By {name}" has 1 placeholders and 0 arguments`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// usage is what the sources ask to have translated.
type usage struct {
	texts    map[string]map[string]bool // by folder and text; true for a plural
	literals map[string]bool            // every string, since an API error may be translated too
	problems []string
}

func checkTranslations(t *testing.T, tree fs.FS) []string {
	u := usage{texts: map[string]map[string]bool{}, literals: map[string]bool{}}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case d.IsDir() && d.Name() == "locales":
			u.folder(path.Dir(name))
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			return u.scan(tree, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for dir := range u.texts {
		sub, _ := fs.Sub(tree, dir)
		catalog, err := ReadCatalog(sub)
		if err != nil {
			u.problems = append(u.problems, fmt.Sprintf("%s: %v", dir, err))
			continue
		}
		for lang, messages := range catalog.messages {
			u.compare(dir, lang, messages)
		}
	}
	slices.Sort(u.problems)
	return u.problems
}

func (u *usage) folder(dir string) map[string]bool {
	if u.texts[dir] == nil {
		u.texts[dir] = map[string]bool{}
	}
	return u.texts[dir]
}

func (u *usage) scan(tree fs.FS, name string) error {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	ast.Inspect(file, func(node ast.Node) bool {
		if text, ok := literal(node); ok {
			u.literals[text] = true
		}
		call, ok := node.(*ast.CallExpr)
		if !ok {
			return true
		}
		function := kitFunction(call, file.Name.Name)
		at, known := map[string]int{"Mark": 0, "T": 1, "N": 3}[function]
		if !known || at >= len(call.Args) {
			return true
		}
		if text, ok := literal(call.Args[at]); ok {
			u.folder(path.Dir(name))[text] = function == "N"
			if want, got := len(placeholders(text, function == "N")), len(call.Args)-at-1; function != "Mark" && !call.Ellipsis.IsValid() && want != got {
				u.problems = append(u.problems, fmt.Sprintf("%s: %q has %d placeholders and %d arguments", path.Dir(name), text, want, got))
			}
		}
		return true
	})
	return nil
}

// kitFunction returns the name of the function of this package that is called, or "".
func kitFunction(call *ast.CallExpr, pkg string) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		if pkg == "web" {
			return f.Name
		}
	case *ast.SelectorExpr:
		if x, ok := f.X.(*ast.Ident); ok && x.Name == "web" {
			return f.Sel.Name
		}
	}
	return ""
}

func literal(node ast.Node) (string, bool) {
	switch n := node.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil && n.Kind == token.STRING
	case *ast.BinaryExpr:
		left, ok := literal(n.X)
		right, also := literal(n.Y)
		return left + right, ok && also
	}
	return "", false
}

func placeholders(text string, withoutCount bool) []string {
	names := slices.Compact(slices.Sorted(slices.Values(placeholder.FindAllString(text, -1))))
	return slices.DeleteFunc(names, func(name string) bool { return withoutCount && name == "{n}" })
}

func (u *usage) compare(dir, lang string, messages map[string]message) {
	report := func(text, problem string) {
		u.problems = append(u.problems, fmt.Sprintf("%s/locales/%s.json: %q %s", dir, lang, text, problem))
	}
	for text := range u.texts[dir] {
		if messages[text] == nil && kitCatalog().messages[lang][text] == nil {
			report(text, "is missing")
		}
	}
	for text, m := range messages {
		// The kit also holds common words for other packages.
		if !u.literals[text] && dir != "internal/web" {
			report(text, "is not used")
		}
		plural, forms := u.texts[dir][text], []string{"other"}
		if plural {
			forms = map[string][]string{"ru": {"one", "few", "many"}, "ar": {"one", "two", "few", "many", "other"}}[lang]
		}
		for _, form := range forms {
			if m[form] == "" {
				report(text, "lacks the plural form "+form)
			}
		}
		for translated := range maps.Values(m) {
			if !slices.Equal(placeholders(text, plural), placeholders(translated, plural)) {
				report(text, fmt.Sprintf("has other placeholders in the translation %q", translated))
			}
		}
	}
}
