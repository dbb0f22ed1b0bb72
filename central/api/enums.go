package api

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/invariant"
	"meridian/internal/web/lang"
)

// Enum defines the values that the tag enum:"@name" stands for, so that a list is declared once. Call it before adding
// the routes that use it. @languages and @tax-forms are always defined.
func (a *API) Enum(name string, values []string) {
	if a.enums == nil {
		a.enums = map[string][]string{}
	}
	a.enums[name] = values
}

func (a *API) enumValues(name string) []string {
	switch name {
	case "languages":
		return lang.Codes()
	case "tax-forms":
		return taxdoc.FormIDs()
	}
	invariant.Check(len(a.enums[name]) > 0, "the enum @%s is not defined", name)
	return a.enums[name]
}

// expandEnums replaces each @name in a schema, and in the schemas below it, by its values.
func (a *API) expandEnums(schemas huma.Registry, root *huma.Schema) {
	seen := map[*huma.Schema]bool{nil: true}
	for queue := []*huma.Schema{root}; len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		queue = append(queue, s.Items, schemas.SchemaFromRef(s.Ref))
		queue = slices.AppendSeq(queue, maps.Values(s.Properties))
		if len(s.Enum) != 1 {
			continue
		}
		if name, ok := strings.CutPrefix(fmt.Sprint(s.Enum[0]), "@"); ok {
			s.Enum = nil
			for _, value := range a.enumValues(name) {
				s.Enum = append(s.Enum, value)
			}
			s.PrecomputeMessages()
		}
	}
}
