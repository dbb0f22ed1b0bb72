package mutation

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Variable is the environment variable that names the mutation in force in a program that was
// built with Overlay; without it the program keeps all rules.
const Variable = "MERIDIAN_MUTATION"

// switchFile is added to each package that has a mutated function.
const switchFile = "mutation_in_force.go"

// Overlay returns the text of files, by path from the root, with which one build has all mutations
// in it: beside each function that a mutation changes stands its changed copy, and the function
// begins by asking which of them is in force. Errors: as Apply's, and an edit that reaches beyond a
// function's body, which nothing can choose at run time.
func Overlay(root string, table []Mutation) (map[string]string, error) {
	copies := map[string][]variant{}
	for i := range table {
		m := &table[i]
		files, err := m.Apply(root)
		if err != nil {
			return nil, err
		}
		for _, file := range slices.Sorted(maps.Keys(files)) {
			list, err := changed(filepath.Join(root, file), files[file])
			if err != nil {
				return nil, fmt.Errorf("mutation %s: %s: %w", m.Name, file, err)
			}
			for _, v := range list {
				v.mutation, v.copy = m.Name, fmt.Sprintf("%sMutated%d", v.decl.Name.Name, i)
				copies[file] = append(copies[file], v)
			}
		}
	}
	out := map[string]string{}
	for _, file := range slices.Sorted(maps.Keys(copies)) {
		text, name, err := choose(filepath.Join(root, file), copies[file])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		out[file] = text
		out[path.Join(path.Dir(file), switchFile)] = fmt.Sprintf("package %s\n\nimport \"os\"\n\nvar mutationInForce = os.Getenv(%q)\n", name, Variable)
	}
	return out, nil
}

// variant is a function as a mutation has it.
type variant struct {
	decl     *ast.FuncDecl // of the original, by name and receiver
	text     string        // of the whole declaration
	name     int           // where the function's name stands in text
	mutation string
	copy     string // its name beside the original
}

// source is a parsed file with its text.
type source struct {
	text  string
	set   *token.FileSet
	file  *ast.File
	funcs map[string]*ast.FuncDecl // by receiver and name
}

func parse(name, text string) (*source, error) {
	s := &source{text: text, set: token.NewFileSet(), funcs: map[string]*ast.FuncDecl{}}
	var err error
	if s.file, err = parser.ParseFile(s.set, name, text, parser.SkipObjectResolution); err != nil {
		return nil, err
	}
	for _, d := range s.file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			s.funcs[s.key(f)] = f
		}
	}
	return s, nil
}

func (s *source) at(p token.Pos) int { return s.set.Position(p).Offset }

func (s *source) of(n ast.Node) string { return s.text[s.at(n.Pos()):s.at(n.End())] }

func (s *source) key(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	return s.of(f.Recv.List[0].Type) + "." + f.Name.Name
}

// changed lists the functions that differ between a file and its mutated text.
func changed(name, mutated string) ([]variant, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	was, err := parse(name, string(b))
	if err != nil {
		return nil, err
	}
	is, err := parse(name, mutated)
	if err != nil {
		return nil, err
	}
	var out []variant
	rest := mutated
	for key, f := range is.funcs {
		old := was.funcs[key]
		if old == nil || was.of(old) == is.of(f) {
			continue
		}
		out = append(out, variant{decl: old, text: is.of(f), name: is.at(f.Name.Pos()) - is.at(f.Pos())})
		rest = strings.Replace(rest, is.of(f), was.of(old), 1)
	}
	if rest != was.text {
		return nil, fmt.Errorf("the edit reaches beyond a function: a mutation changes bodies of functions only")
	}
	slices.SortFunc(out, func(a, b variant) int { return cmp.Compare(a.decl.Pos(), b.decl.Pos()) })
	return out, nil
}

// choose writes a file in which each function with copies calls the one in force. It returns the
// package's name too.
func choose(name string, copies []variant) (text, pkg string, err error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return "", "", err
	}
	s, err := parse(name, string(b))
	if err != nil {
		return "", "", err
	}
	insert := map[int]string{} // by offset
	var tail strings.Builder
	for _, v := range copies {
		f := s.funcs[s.key(v.decl)]
		call, err := callOf(f, v.copy)
		if err != nil {
			return "", "", err
		}
		insert[s.at(f.Body.Lbrace)+1] += fmt.Sprintf("\nif mutationInForce == %q { %s }", v.mutation, call)
		tail.WriteString("\n" + v.text[:v.name] + v.copy + v.text[v.name+len(f.Name.Name):] + "\n")
	}
	var out strings.Builder
	from := 0
	for _, at := range slices.Sorted(maps.Keys(insert)) {
		out.WriteString(s.text[from:at] + insert[at])
		from = at
	}
	return out.String() + s.text[from:] + tail.String(), s.file.Name.Name, nil
}

// callOf is the statement by which a function hands its arguments on to a copy.
func callOf(f *ast.FuncDecl, copyName string) (string, error) {
	if f.Type.TypeParams != nil {
		return "", fmt.Errorf("%s has type parameters: mutate a plain function", f.Name.Name)
	}
	var args []string
	for _, field := range f.Type.Params.List {
		for _, n := range field.Names {
			arg := n.Name
			if arg == "_" {
				return "", fmt.Errorf("%s does not name each parameter, so they cannot be handed on: mutate what it calls", f.Name.Name)
			}
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				arg += "..."
			}
			args = append(args, arg)
		}
	}
	call := fmt.Sprintf("%s(%s)", copyName, strings.Join(args, ", "))
	if f.Recv != nil {
		if len(f.Recv.List[0].Names) == 0 {
			return "", fmt.Errorf("%s does not name its receiver: mutate what it calls", f.Name.Name)
		}
		call = f.Recv.List[0].Names[0].Name + "." + call
	}
	if f.Type.Results != nil {
		return "return " + call, nil
	}
	return call + "; return", nil
}
