package compat

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
)

type openAPIContent map[string]struct{ Schema jsonSchema } // by media type

type openAPIOperation struct {
	OperationID string
	Parameters  []struct {
		Name, In string
		Required bool
		Schema   jsonSchema
	}
	RequestBody struct {
		Required bool
		Content  openAPIContent
	}
	Responses map[string]struct{ Content openAPIContent }
}

type jsonSchema map[string]any

// OpenAPI describes the routes of an OpenAPI 3.1 document, for CompareAPI.
func OpenAPI(document []byte) (Facts, error) {
	var spec struct {
		Paths      map[string]map[string]openAPIOperation
		Components struct{ Schemas map[string]jsonSchema }
	}
	if err := json.Unmarshal(document, &spec); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	r := openAPIReader{Facts{}, spec.Components.Schemas}
	for route, operations := range spec.Paths {
		for method, op := range operations {
			section := r.facts.Section(strings.ToUpper(method) + " " + route)
			for _, p := range op.Parameters {
				if p.In != "path" {
					section[p.In+" "+p.Name] = r.member(op.OperationID+"."+p.Name, p.Schema, p.Required)
				}
			}
			for media, c := range op.RequestBody.Content {
				section[bodyKey("request", media)] = r.member(op.OperationID+".request", c.Schema, op.RequestBody.Required)
			}
			for status, response := range op.Responses {
				for media, c := range response.Content {
					section[bodyKey("response "+status, media)] = r.member(op.OperationID+"."+status, c.Schema, false)
				}
			}
		}
	}
	return r.facts, nil
}

func bodyKey(key, media string) string { return strings.TrimSuffix(key+" "+media, " application/json") }

type openAPIReader struct {
	facts      Facts
	components map[string]jsonSchema
}

// member describes a value. An object that has no name of its own gets the given one.
func (r openAPIReader) member(name string, s jsonSchema, required bool) string {
	typ, words := r.schema(name, s)
	if required {
		words = append(words, "required")
	}
	return strings.Join(append([]string{typ}, words...), " ")
}

func (r openAPIReader) schema(name string, s jsonSchema) (typ string, words []string) {
	if ref, ok := s["$ref"].(string); ok {
		return r.schema(path.Base(ref), r.components[path.Base(ref)])
	}
	typ = "any"
	for _, t := range asList(s["type"]) {
		if t == "null" {
			words = append(words, "nullable")
		} else {
			typ = t
		}
	}
	words = append(words, restrictions(s, typ)...)
	elements := func(prefix string, element map[string]any) (string, []string) {
		inner, innerWords := r.schema(name, element)
		for _, word := range innerWords {
			words = append(words, "[]"+word)
		}
		return prefix + inner, words
	}
	properties, _ := s["properties"].(map[string]any)
	if items, _ := s["items"].(map[string]any); typ == "array" {
		return elements("[]", items)
	}
	if values, ok := s["additionalProperties"].(map[string]any); ok && properties == nil {
		return elements("{}", values)
	}
	if typ != "object" {
		return typ, words
	}
	if r.facts["@"+name] == nil {
		section := r.facts.Section("@" + name)
		for field, schema := range properties {
			schema, _ := schema.(map[string]any)
			section[field] = r.member(name+"."+field, schema, slices.Contains(asList(s["required"]), field))
		}
	}
	return "@" + name, words
}

func restrictions(s jsonSchema, typ string) (words []string) {
	for _, key := range []string{
		"enum", "format", "pattern", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems",
	} {
		if s[key] != nil && (key != "format" || typ == "string") { // a number's format is only its width in Go
			words = append(words, key+"="+strings.ReplaceAll(strings.Join(asList(s[key]), "|"), " ", "%20"))
		}
	}
	return words
}

// asList returns a JSON value, or the elements of a JSON array, as text.
func asList(value any) (texts []string) {
	list, ok := value.([]any)
	if !ok && value != nil {
		list = []any{value}
	}
	for _, v := range list {
		texts = append(texts, fmt.Sprint(v))
	}
	return texts
}
