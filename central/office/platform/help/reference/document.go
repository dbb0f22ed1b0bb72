package reference

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// document is the part of OpenAPI 3.1 that the pages show.
type document struct {
	Info struct {
		Description string `json:"description"`
	} `json:"info"`
	Paths      map[string]map[string]operation `json:"paths"`
	Components struct {
		Schemas map[string]*schema `json:"schemas"`
	} `json:"components"`

	operations []operation // by tag, path and method
}

type operation struct {
	ID          string             `json:"operationId"`
	Summary     string             `json:"summary"`
	Description string             `json:"description"`
	Tags        []string           `json:"tags"`
	Permission  string             `json:"x-permission"`
	Parameters  []parameter        `json:"parameters"`
	Request     *payload           `json:"requestBody"`
	Responses   map[string]payload `json:"responses"`

	method, path string
}

type parameter struct {
	Name        string  `json:"name"`
	In          string  `json:"in"`
	Description string  `json:"description"`
	Required    bool    `json:"required"`
	Schema      *schema `json:"schema"`
}

type payload struct {
	Description string `json:"description"`
	Content     map[string]struct {
		Schema *schema `json:"schema"`
	} `json:"content"`
}

type schema struct {
	Ref         string             `json:"$ref"`
	Type        any                `json:"type"` // a name, or a list of names
	Format      string             `json:"format"`
	Description string             `json:"description"`
	Enum        []any              `json:"enum"`
	Default     any                `json:"default"`
	Required    []string           `json:"required"`
	Items       *schema            `json:"items"`
	Properties  map[string]*schema `json:"properties"`
}

func parse(text []byte) (*document, error) {
	var d document
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	for path, methods := range d.Paths {
		for method, o := range methods {
			o.method, o.path = strings.ToUpper(method), path
			delete(o.Responses, "4XX") // the default response shows the same body
			d.operations = append(d.operations, o)
		}
	}
	slices.SortFunc(d.operations, func(a, b operation) int {
		return cmp.Or(cmp.Compare(a.tag(), b.tag()), cmp.Compare(a.path, b.path), cmp.Compare(a.method, b.method))
	})
	return &d, nil
}

func (o operation) tag() string   { return strings.Join(o.Tags, ", ") }
func (o operation) route() string { return o.method + " " + o.path }

func (d *document) tags() (out []string) {
	for _, o := range d.operations {
		out = append(out, o.tag())
	}
	return slices.Compact(out)
}

// find lists the operations of a tag whose route or summary contains a text.
func (d *document) find(tag, text string) []operation {
	return slices.DeleteFunc(slices.Clone(d.operations), func(o operation) bool {
		return o.tag() != tag || !strings.Contains(strings.ToLower(o.route()+" "+o.Summary), strings.ToLower(text))
	})
}

// field is one row of a table of parameters or JSON fields.
type field struct {
	name, kind, about string
	required          bool
}

func (d *document) parameters(o operation) (out []field) {
	for _, p := range o.Parameters {
		s := *p.Schema
		s.Description = p.Description
		out = append(out, field{name: p.Name, kind: p.In + ", " + d.kind(&s), about: s.about(), required: p.Required})
	}
	return out
}

// fields flattens a payload into rows such as items[].name. A type inside itself is not repeated.
func (d *document) fields(p payload) []field {
	return d.flatten(p.Content["application/json"].Schema, "", nil)
}

func (d *document) flatten(s *schema, prefix string, inside []*schema) (out []field) {
	if s = d.resolve(s); s == nil || slices.Contains(inside, s) {
		return nil
	}
	if s.Items != nil {
		return d.flatten(s.Items, prefix+"[]", inside)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		p, name := s.Properties[key], strings.TrimPrefix(prefix+"."+key, ".")
		out = append(out, field{name: name, kind: d.kind(p), about: p.about(), required: slices.Contains(s.Required, key)})
		out = append(out, d.flatten(p, name, append(inside, s))...)
	}
	return out
}

func (d *document) resolve(s *schema) *schema {
	if s != nil && s.Ref != "" {
		return d.Components.Schemas[path.Base(s.Ref)]
	}
	return s
}

func (d *document) kind(s *schema) string {
	switch s = d.resolve(s); {
	case s.Items != nil:
		return "list of " + d.kind(s.Items)
	case s.Format == "date-time":
		return "time"
	}
	if names, ok := s.Type.([]any); ok && len(names) > 0 {
		return fmt.Sprint(names[0])
	}
	name, _ := s.Type.(string)
	return cmp.Or(name, "any")
}

func (s *schema) about() string {
	text := s.Description
	if len(s.Enum) > 0 {
		choices := make([]string, len(s.Enum))
		for i, v := range s.Enum {
			choices[i] = fmt.Sprint(v)
		}
		text += " One of: " + strings.Join(choices, ", ") + "."
	}
	if s.Default != nil {
		text += fmt.Sprintf(" Default: %v.", s.Default)
	}
	return strings.TrimSpace(text)
}

// curl is a command that calls the operation, with its required fields to fill in.
func (d *document) curl(o operation) string {
	var query []string
	for _, p := range o.Parameters {
		if p.In == "query" && p.Required {
			query = append(query, p.Name+"=…")
		}
	}
	lines := []string{`curl "$MERIDIAN_URL` + strings.TrimSuffix(o.path+"?"+strings.Join(query, "&"), "?") + `"`, `-H "Authorization: Bearer $MERIDIAN_TOKEN"`}
	if slices.ContainsFunc(o.Parameters, func(p parameter) bool { return p.Name == "Idempotency-Key" }) {
		lines = append(lines, `-H "Idempotency-Key: …"`)
	}
	if o.Request != nil {
		body := "--data-binary @FILE"
		if s := d.resolve(o.Request.Content["application/json"].Schema); s != nil {
			keys := make([]string, len(s.Required))
			for i, key := range s.Required {
				keys[i] = `"` + key + `": …`
			}
			body = "-d '{" + strings.Join(keys, ", ") + "}'"
		}
		lines = append(lines, body)
	}
	return strings.Join(lines, " \\\n  ")
}
