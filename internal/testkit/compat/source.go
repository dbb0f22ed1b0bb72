package compat

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Source is a module whose declarations have been type-checked. Nothing is compiled, so loading it costs the same
// whatever the build cache holds.
type Source struct {
	module   string
	fset     *token.FileSet
	packages map[string]*types.Package // by import path
	listed   map[string]listed         // by import path
	bodies   map[string]*checked       // by folder
}

// checked is a package whose function bodies were type-checked too.
type checked struct {
	files []*ast.File
	info  *types.Info
}

// listed is a package as go list prints it.
type listed struct {
	ImportPath, Name, Dir string
	GoFiles               []string
	ImportMap             map[string]string
	Module                *struct {
		Path string
		Main bool
	}
}

// resolve returns the path of an import, which differs for the packages that the standard library vendors.
func (p listed) resolve(path string) string { return cmp.Or(p.ImportMap[path], path) }

// Load reads the given folders of the module at root, and the declarations of what they import.
func Load(ctx context.Context, root string, withBodies ...string) (*Source, error) {
	// go test repeats a cached result unless a file or folder that this process opened has changed. It does not see
	// what go list opens, so go.mod and each package's folder are opened here as well.
	if _, err := os.ReadFile(filepath.Join(root, "go.mod")); err != nil {
		return nil, fmt.Errorf("find the module: %w", err)
	}
	var stderr bytes.Buffer
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-json=ImportPath,Name,Dir,GoFiles,ImportMap,Module", "./...")
	list.Dir, list.Stderr, list.Env = root, &stderr, append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64")
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages of %s: %w\n%s", root, err, &stderr)
	}
	s := &Source{
		fset: token.NewFileSet(), listed: map[string]listed{}, bodies: map[string]*checked{},
		packages: map[string]*types.Package{"unsafe": types.Unsafe},
	}
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		var p listed
		if err := packages.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the list of packages: %w", err)
		}
		s.listed[p.ImportPath] = p
		if p.Module != nil && p.Module.Main {
			if _, err := os.ReadDir(p.Dir); err != nil {
				return nil, err
			}
			s.module = p.Module.Path
		}
	}
	for _, folder := range withBodies {
		s.bodies[folder] = &checked{info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		}}
	}
	for _, folder := range withBodies {
		if _, err := s.load(s.module + "/" + folder); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// load type-checks a package, and those of its imports that it needs for that.
func (s *Source) load(path string) (*types.Package, error) {
	if pkg := s.packages[path]; pkg != nil {
		return pkg, nil
	}
	p, ok := s.listed[path]
	if !ok {
		return nil, fmt.Errorf("there is no package %s", path)
	}
	c := cmp.Or(s.bodies[s.relative(path)], &checked{})
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(s.fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		if c.info == nil {
			keepDeclarations(file, func(path string) string { return s.listed[p.resolve(path)].Name })
		}
		c.files = append(c.files, file)
	}
	config := types.Config{
		IgnoreFuncBodies: c.info == nil, Sizes: types.SizesFor("gc", "amd64"),
		Importer: importer(func(path string) (*types.Package, error) { return s.load(p.resolve(path)) }),
	}
	pkg, err := config.Check(path, s.fset, c.files, c.info)
	if err != nil {
		return nil, fmt.Errorf("read package %s: %w", path, err)
	}
	s.packages[path] = pkg
	return pkg, nil
}

// keepDeclarations removes what does not affect the types of a file's names: function bodies, the elements of
// composite literals, and the imports that only those use. This more than halves the cost of loading.
func keepDeclarations(file *ast.File, packageName func(path string) string) {
	used := map[string]bool{".": true}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			if n.Body != nil {
				n.Body.List = nil
			}
		case *ast.FuncLit:
			n.Body.List = nil
		case *ast.CompositeLit:
			if array, ok := n.Type.(*ast.ArrayType); !ok || array.Len == nil { // the elements may give an array's length
				n.Elts = nil
			}
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok {
				used[x.Name] = true
			}
		}
		return true
	})
	for _, decl := range file.Decls {
		if imports, ok := decl.(*ast.GenDecl); ok && imports.Tok == token.IMPORT {
			imports.Rparen = imports.End() // a declaration without specs has no other end
			imports.Specs = slices.DeleteFunc(imports.Specs, func(spec ast.Spec) bool {
				i := spec.(*ast.ImportSpec)
				if i.Name != nil {
					return !used[i.Name.Name]
				}
				return !used[packageName(strings.Trim(i.Path.Value, `"`))]
			})
		}
	}
}

// relative returns an import path without the module's name.
func (s *Source) relative(path string) string { return strings.TrimPrefix(path, s.module+"/") }

type importer func(path string) (*types.Package, error)

func (i importer) Import(path string) (*types.Package, error) { return i(path) }
