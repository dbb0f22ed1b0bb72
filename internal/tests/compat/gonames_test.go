package compat_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"meridian/internal/tests/compat"
)

const goExample = `package p
const Limit = 2
var Default Stats
func Open(name string) error { return nil }
func First[T any](list []T) T { return list[0] }
type ID int64
type Stats struct { Rejects [2]uint64; Name string }
func (s Stats) Sum() int { return 0 }
func (s *Stats) Reset() {}
type Store interface { Get() int }
type Sealed interface { Kind() int; sealed() }
type hidden struct { Count int }
func Hidden() *hidden { return nil }
`

func TestGoChanges(t *testing.T) {
	changes := []change{
		{"removed function", "func Open", "func open", "p.Open was removed"},
		{"removed field", "; Name string", "", "p.Stats.Name was removed"},
		{"removed method", "Reset", "reset", "p.Stats.Reset was removed"},
		{"removed package", "package p", "package main", "p was removed"},
		{"field type", "Name string", "Name int", `p.Stats.Name changed from "field string" to "field int"`},
		{"array length", "[2]uint64", "[3]uint64", "p.Stats.Rejects (length) changed"},
		{"underlying type", "ID int64", "ID string", "p.ID (is) changed"},
		{"variable type", "Default Stats", "Default *Stats", "p.Default changed"},
		{"variadic parameter", "name string)", "name string, options ...int)", "p.Open changed"},
		{"constraint", "T any", "T comparable", "p.First changed"},
		{"constant value", "Limit = 2", "Limit = 3", "p.Limit (value) changed from 2 to 3"},
		{"constant type", "Limit = 2", "Limit int = 2", "p.Limit changed"},
		{"pointer receiver", "(s Stats)", "(s *Stats)", "p.Stats.Sum changed"},
		{"not comparable", "Name string", "Name string; list []int", "p.Stats (comparable) was removed"},
		{"interface method", "Get() int", "Get() int; Put()", "p.Store (to implement) changed"},
		{"field of an unexported result", "Count int", "Count uint", "p.hidden.Count changed"},

		{"new function", "type ID", "func New() {}\ntype ID", ""},
		{"new field", "Name string", "Name string; Age int", ""},
		{"parameter name", "Open(name", "Open(path", ""},
		{"value receiver", "(s *Stats)", "(s Stats)", ""},
		{"method of a sealed interface", "Kind() int", "Kind() int; More()", ""},
		{"renamed unexported type", "hidden", "secret", ""},
		{"renamed type with an alias", "type ID int64", "type ID = Key\ntype Key int64", ""},
		{"function to variable", "func Open(name", "var Open = func(name", ""},
	}
	// Each change is a package of one module, so that go list runs only twice.
	load := func(text func(change) string) compat.Facts {
		files := map[string]string{"go.mod": "module example\ngo 1.26\n"}
		for i, c := range changes {
			files[fmt.Sprintf("c%d/p/p.go", i)] = text(c)
		}
		source, err := compat.Load(t.Context(), folder(t, files))
		must(t, err)
		return source.GoNames()
	}
	release := load(func(change) string { return goExample })
	tree := load(func(c change) string { return c.apply(t, goExample) })
	for i, c := range changes {
		own := maps.Clone(release)
		maps.DeleteFunc(own, func(name string, _ map[string]string) bool {
			return !strings.HasPrefix(name, fmt.Sprintf("c%d/", i))
		})
		c.expect(t, compat.Go(), own, tree)
	}
}
