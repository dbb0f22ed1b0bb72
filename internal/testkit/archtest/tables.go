package archtest

import (
	"errors"
	"fmt"
	"go/ast"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Both files have lines of the form "feature: table table ...".
const (
	ownersFile     = officeDir + "/tables.txt"
	crossReadsFile = officeDir + "/crossreads.txt"
)

// core owns the tables that central/database/cockroach and central/database/corerows write.
const core = "core"

var (
	created      = regexp.MustCompile(`\bCREATE\s+(?:OR\s+REPLACE\s+)?(TABLE|VIEW)\s+(?:IF\s+NOT\s+EXISTS\s+)?([\w.]+)`)
	tableUse     = regexp.MustCompile(`\b(INSERT\s+INTO|UPDATE|DELETE\s+FROM|FROM|JOIN|USING)\s+([\w.]+)`)
	dynamicWrite = regexp.MustCompile(`\b(INSERT\s+INTO|UPDATE|DELETE\s+FROM)\s+(x|%s)(\s|$)`)
)

// access is a feature and a table or view.
type access struct{ feature, table string }

// schema is who owns and who reads each table.
type schema struct {
	views  map[string]bool
	owners map[string]string
	listed map[access]bool // the cross-reads that are allowed; true once one is found
}

// tables checks that each table has one owner, and that other features neither write nor read it.
func (c *checker) tables(root string) error {
	owned, err := readAccesses(root, ownersFile)
	crossReads, err2 := readAccesses(root, crossReadsFile)
	if err := errors.Join(err, err2); err != nil || len(owned) == 0 {
		return err
	}
	s := &schema{views: map[string]bool{}, owners: map[string]string{}, listed: map[access]bool{}}
	for _, a := range owned {
		if s.owners[a.table] != "" {
			c.report(ownersFile, "table", "%s has two owners", a.table)
		}
		s.owners[a.table] = a.feature
	}
	for _, a := range crossReads {
		s.listed[a] = false
	}
	c.migrated(s)
	for _, p := range c.pkgs {
		feature := sqlAuthor(p.dir)
		for _, f := range p.files {
			if feature != "" && !f.test && !f.generated {
				c.statements(s, feature, f)
			}
		}
	}
	ranks := c.featureRanks()
	for _, a := range crossReads {
		if ranks[s.owners[a.table]] > ranks[a.feature] {
			c.report(crossReadsFile, "table", "%s reads %s of a later area: let its owner publish a view",
				a.feature, a.table)
		}
		if !s.listed[a] {
			c.report(crossReadsFile, "table", "%s no longer reads %s: remove it from the list", a.feature, a.table)
		}
	}
	return nil
}

// sqlAuthor returns the owner in whose name a package's SQL runs, or "" if its SQL is not checked.
func sqlAuthor(dir string) string {
	switch {
	case matches("central/database/cockroach/...", dir) || dir == "central/database/corerows":
		return core
	case path.Base(dir) == "workload" || path.Base(dir) == "baresql":
		return "" // they fill a benchmark's own database
	}
	return featureOf(dir)
}

// migrated compares the owners with the migrations. A view reads tables in its owner's name.
func (c *checker) migrated(s *schema) {
	missing := maps.Clone(s.owners)
	for _, f := range c.sql {
		text := sqlNoise.ReplaceAllString(string(f.text), "")
		m := created.FindStringSubmatch(text)
		if m == nil || path.Dir(f.path) != "central/database/cockroach/migrations" {
			continue
		}
		delete(missing, m[2])
		s.views[m[2]] = m[1] == "VIEW"
		if s.owners[m[2]] == "" {
			c.report(f.path, "table", "%s has no owner: add it to %s", m[2], ownersFile)
		} else if m[1] == "VIEW" {
			c.statement(s, s.owners[m[2]], f.path, text)
		}
	}
	for _, table := range slices.Sorted(maps.Keys(missing)) {
		if table != "schema_migrations" && table != "schema_lease" { // the migrator makes its own
			c.report(ownersFile, "table", "no migration creates %s", table)
		}
	}
}

// statements checks the SQL of a file. The field Table of a settings row counts as a write. So does a table's name in
// a list, or in a call with a context, if the file builds a write from a name.
func (c *checker) statements(s *schema, feature string, f *file) {
	dynamic := false
	var names []ast.Expr
	writes := func(e ast.Expr) {
		name, _ := literals(e)
		c.write(s, access{feature, name}, c.where(e.Pos()))
	}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			if fmt.Sprint(n.Key) == "Table" {
				writes(n.Value)
			}
		case *ast.CompositeLit:
			names = append(names, n.Elts...)
		case *ast.CallExpr:
			if len(n.Args) > 0 && fmt.Sprint(n.Args[0]) == "ctx" {
				names = append(names, n.Args...)
			}
		case *ast.BasicLit, *ast.BinaryExpr:
			text, found := literals(n.(ast.Expr))
			dynamic = dynamic || dynamicWrite.MatchString(text)
			c.statement(s, feature, c.where(n.Pos()), text)
			return !found
		}
		return true
	})
	for _, e := range names {
		if dynamic {
			writes(e)
		}
	}
}

func (c *checker) statement(s *schema, feature, where, text string) {
	for _, m := range tableUse.FindAllStringSubmatch(text, -1) {
		a := access{feature, m[2]}
		if !slices.Contains([]string{"FROM", "JOIN", "USING"}, m[1]) {
			c.write(s, a, where)
			continue
		}
		owner := s.owners[a.table]
		switch _, listed := s.listed[a]; {
		case owner == "" || owner == feature || s.views[a.table]:
		case listed:
			s.listed[a] = true
		default:
			c.report(where, "table", "%s reads %s, which %s owns: use a function or a view of the owner", feature, a.table, owner)
		}
	}
}

func (c *checker) write(s *schema, a access, where string) {
	if owner := s.owners[a.table]; owner != "" && owner != a.feature {
		c.report(where, "table", "%s writes %s, which %s owns: call a function of the owner", a.feature, a.table, owner)
	}
}

// readAccesses reads one of the two lists. A tree without the file has an empty list.
func readAccesses(root, name string) (list []access, err error) {
	text, err := os.ReadFile(filepath.Join(root, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for line := range strings.Lines(string(text)) {
		line, _, _ = strings.Cut(line, "#")
		feature, tables, ok := strings.Cut(line, ":")
		if !ok && strings.TrimSpace(line) != "" {
			return nil, fmt.Errorf("%s: %q: write \"feature: table table ...\"", name, strings.TrimSpace(line))
		}
		for table := range strings.FieldsSeq(tables) {
			list = append(list, access{feature, table})
		}
	}
	return list, err
}
