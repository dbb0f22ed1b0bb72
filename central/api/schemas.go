package api

import (
	"reflect"
	"regexp"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

const schemaPrefix = "#/components/schemas/"

func newSchemas() huma.Registry { return huma.NewMapRegistry(schemaPrefix, schemaName) }

var importPath = regexp.MustCompile(`[\w.]+/`)

// schemaName prefixes a type's name with its package, so that two features may use the same name.
func schemaName(t reflect.Type, hint string) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Name() == "" {
		return hint
	}
	name := strings.ReplaceAll(importPath.ReplaceAllString(t.String(), ""), "api.", "")
	if t.PkgPath() == reflect.TypeFor[API]().PkgPath() {
		name = strings.ReplaceAll(name, "Body", "")
	}
	return camel(name)
}

// schemaHint names a route's unnamed request or response type.
func schemaHint(route *Route, suffix string) string { return camel(route.ID) + suffix }

func camel(s string) string {
	var b strings.Builder
	for word := range strings.FieldsFuncSeq(s, func(c rune) bool { return strings.ContainsRune(".,[]*-_ /{}", c) }) {
		b.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return b.String()
}
