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

// schemaPrefixes keeps the published names of schemas whose package or type now has another name.
var schemaPrefixes = strings.NewReplacer(
	"office/billing/runs.", "billing.",
	"office/customers/records.", "customers.",
	"office/network/iplookup.", "projection.",
	"office/network/live.", "network.",
	"office/payments/books.ChargedTaxes", "taxReportResponse",
	"office/platform/jobpages.", "platform.",
	"office/sales/changes.", "sales.",
)

// schemaName prefixes a type's name with its package, so that two features may use the same name.
func schemaName(t reflect.Type, hint string) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Name() == "" {
		return hint
	}
	name := schemaPrefixes.Replace(strings.TrimPrefix(t.PkgPath()+"."+t.Name(), "."))
	name = strings.ReplaceAll(importPath.ReplaceAllString(name, ""), "api.", "")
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
