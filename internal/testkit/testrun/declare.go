package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
)

// What tests declare about themselves. See the package comment.
const (
	deepDirective     = "//meridian:deep"
	everydayDirective = "//meridian:everyday"
	noRaceDirective   = "//meridian:norace"
	simDirective      = "//meridian:simulation"
)

// testPackage is a package with tests.
type testPackage struct {
	path   string
	tests  map[string]*declaration
	deep   bool // as a whole
	sim    bool // deep as a whole, and starts no cluster
	noRace bool
	size   int // of its test files, in bytes
}

// declaration is what one test says of itself.
type declaration struct{ deep, everyday, noRace bool }

func (p *testPackage) isDeep(test string) bool {
	return p.tests[test].deep || p.deep && !p.tests[test].everyday
}

// readPackage reads the declarations of a package's test files.
func readPackage(path string, files []string) (*testPackage, error) {
	p := &testPackage{path: path, tests: map[string]*declaration{}}
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.size += len(text)
		if err := p.declare(f); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	for name, test := range p.tests {
		if test.noRace && !test.deep {
			return nil, fmt.Errorf("%s %s: one test can have %s only with %s", path, name, noRaceDirective, deepDirective)
		}
		if test.everyday && (test.deep || !p.deep) {
			return nil, fmt.Errorf("%s %s: %s is only for a test of a deep package", path, name, everydayDirective)
		}
	}
	return p, nil
}

func (p *testPackage) declare(f *ast.File) error {
	tests := map[*ast.CommentGroup]*declaration{}
	for _, decl := range f.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if ok && fn.Recv == nil && isTest(fn.Name.Name) {
			tests[fn.Doc] = &declaration{}
			p.tests[fn.Name.Name] = tests[fn.Doc]
		}
	}
	for _, group := range f.Comments {
		for _, c := range group.List {
			switch whole, test := c.Pos() < f.Package, tests[group]; {
			case !strings.HasPrefix(c.Text, "//meridian:"):
			case c.Text == deepDirective && whole:
				p.deep = true
			case c.Text == simDirective && whole:
				p.deep, p.sim = true, true
			case c.Text == noRaceDirective && whole:
				p.noRace = true
			case c.Text == deepDirective && test != nil:
				test.deep = true
			case c.Text == everydayDirective && test != nil:
				test.everyday = true
			case c.Text == noRaceDirective && test != nil:
				test.noRace = true
			default:
				return fmt.Errorf("%s has no meaning here: see go doc ./internal/testkit/testrun", c.Text)
			}
		}
	}
	return nil
}

func isTest(name string) bool {
	return name != "TestMain" && (strings.HasPrefix(name, "Test") || strings.HasPrefix(name, "Fuzz"))
}
