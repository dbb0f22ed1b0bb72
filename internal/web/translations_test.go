package web

import (
	"flag"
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

	"meridian/internal/web/lang"
)

var update = flag.Bool("update", false, "rewrite the built-in catalogs from the sources")

// TestTranslations holds the built-in catalogs to the sources of the tree.
func TestTranslations(t *testing.T) {
	u := scanTree(t, os.DirFS("../.."))
	for _, problem := range u.problems {
		t.Error(problem)
	}
	for _, l := range lang.All()[1:] {
		name := "lang/builtin/" + l.Code + ".po"
		wanted, problems := u.compare(l.Catalog())
		if *update {
			if err := os.WriteFile(name, wanted.Format(), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		for _, problem := range problems {
			t.Errorf("%s: %s: run make texts, and fill in each empty msgstr", name, problem)
		}
	}
}

// catalogOf takes text, translation, text, translation.
func catalogOf(t *testing.T, code string, pairs ...string) *lang.File {
	draft := lang.File{Language: code}
	for pair := range slices.Chunk(pairs, 2) {
		draft.Entries = append(draft.Entries, lang.Entry{ID: pair[0], Forms: pair[1:]})
	}
	f, err := lang.Parse(draft.Format())
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestTranslationCheckFindsMistakes(t *testing.T) {
	u := scanTree(t, fstest.MapFS{"a/a.go": {Data: []byte(`package a
		var _ = []any{web.T(ctx, "Absent"), web.T(ctx, "Empty"), web.T(ctx, "By {name}"),
			web.N(ctx, n, "{n} cat", "{n} cats"), "an error"}`)}})
	_, got := u.compare(catalogOf(t, "ru", "Old", "х", "an error", "х", "Empty", "", "By {name}", "{name}",
		"{n} cats", "{n}"))
	want := []string{
		`"Absent" is missing`, `"Empty" is not translated`, `"Old" is not used`, `"{n} cats" needs plural forms`,
		`a: "By {name}" has 1 placeholders and 0 arguments`,
	}
	if got = append(got, u.problems...); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// usage is what the sources ask to have translated.
type usage struct {
	texts    map[string]lang.Entry
	shownBy  map[string][]string // folders, by text
	literals map[string][]string // the same for every string, since an API error may be translated too
	problems []string
}

func scanTree(t *testing.T, tree fs.FS) *usage {
	u := &usage{texts: map[string]lang.Entry{}, shownBy: map[string][]string{}, literals: map[string][]string{}}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
			return u.scan(tree, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return u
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
			u.literals[text] = append(u.literals[text], path.Dir(name))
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
			u.shownBy[text] = append(u.shownBy[text], path.Dir(name))
			u.texts[text] = lang.Entry{ID: text}
			if function == "N" {
				one, _ := literal(call.Args[at-1])
				u.texts[text] = lang.Entry{ID: one, Plural: text}
			}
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

// compare returns the catalog as the sources need it, and what is wrong with the present one.
func (u *usage) compare(have *lang.File) (wanted lang.File, problems []string) {
	report := func(e lang.Entry, problem string) {
		problems = append(problems, fmt.Sprintf("%q %s", e.Text(), problem))
	}
	missing := maps.Clone(u.texts)
	wanted = *have
	wanted.Entries = nil
	for _, e := range have.Entries {
		switch {
		case !e.OffPage() && (u.literals[e.Text()] == nil || e.Context != "" && u.literals[e.Context] == nil):
			report(e, "is not used")
			continue
		case !have.Has(e.Context, e.Text()) || slices.Contains(e.Forms, ""):
			report(e, "is not translated")
		case e.Plural == "" && u.texts[e.ID].Plural != "":
			report(e, "needs plural forms")
		}
		if e.Context == "" {
			delete(missing, e.Text())
			e.UsedBy = u.usedBy(e.Text())
		}
		wanted.Entries = append(wanted.Entries, e)
	}
	for text, e := range missing {
		report(e, "is missing")
		e.UsedBy = u.usedBy(text)
		wanted.Entries = append(wanted.Entries, e)
	}
	slices.Sort(problems)
	return wanted, problems
}

func (u *usage) usedBy(text string) string {
	folders := u.shownBy[text]
	if folders == nil {
		folders = u.literals[text]
	}
	list := strings.Join(slices.Compact(slices.Sorted(slices.Values(folders))), " ")
	return strings.NewReplacer("central/office/", "", "central/", "", "internal/", "").Replace(list)
}
