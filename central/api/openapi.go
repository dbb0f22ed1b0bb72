package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

const aboutAPI = `The settlement centre's API. Amounts are decimal strings, and times are RFC 3339. A write needs an ` +
	`Idempotency-Key: repeating it with the same key has no further effect. Later versions may add fields to a response.`

// OpenAPI describes every route and webhook in OpenAPI 3.1, as JSON.
func (a *API) OpenAPI() ([]byte, error) {
	schemas := newSchemas()
	spec := &huma.OpenAPI{
		OpenAPI: "3.1.0",
		Info: &huma.Info{Title: "Meridian", Version: "1", Description: aboutAPI,
			License: &huma.License{Name: "Apache License 2.0", Identifier: "Apache-2.0"}},
		Servers:    []*huma.Server{{URL: "/", Description: "The server of this document."}},
		Components: &huma.Components{Schemas: schemas, SecuritySchemes: map[string]*huma.SecurityScheme{"token": {Type: "http", Scheme: "bearer"}}},
		Security:   []map[string][]string{{"token": {}}},
	}
	for _, r := range a.table {
		op := operationOf(schemas, r)
		for _, p := range op.Parameters {
			a.expandEnums(schemas, p.Schema)
			explainPattern(p.Schema)
		}
		spec.AddOperation(op)
	}
	a.describeWebhooks(spec)
	for done := map[string]bool{}; len(done) < len(schemas.Map()); { // finishing a schema may add others
		for _, name := range slices.Sorted(maps.Keys(schemas.Map())) {
			if !done[name] {
				done[name] = true
				finish(schemas, name)
				a.expandEnums(schemas, schemas.Map()[name])
				explainPattern(schemas.Map()[name])
			}
		}
	}
	text, err := json.MarshalIndent(spec, "", " ")
	if err != nil {
		return nil, fmt.Errorf("encode the OpenAPI document: %w", err)
	}
	return append(text, '\n'), nil
}

func (a *API) serveOpenAPI(w http.ResponseWriter, r *http.Request) {
	text, err := a.spec()
	if err != nil {
		a.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text) // a client that has gone needs no answer
}

func operationOf(schemas huma.Registry, r *Route) *huma.Operation {
	op := &huma.Operation{
		OperationID: r.ID, Method: r.Method, Path: r.Path, Summary: r.Summary, Description: r.Description, Tags: []string{r.Tag},
		Parameters: parametersOf(schemas, r), RequestBody: requestBodyOf(schemas, r),
		Extensions: map[string]any{"x-permission": r.Permission, "x-scope": r.Scope},
	}
	response := func(description string, t reflect.Type) *huma.Response {
		return &huma.Response{
			Description: description, Content: map[string]*huma.MediaType{"application/json": {Schema: schemas.Schema(t, true, schemaHint(r, "Response"))}},
		}
	}
	status := http.StatusOK
	if r.Changes {
		status = http.StatusCreated
	}
	op.Responses = map[string]*huma.Response{
		strconv.Itoa(status): response(http.StatusText(status), r.Out),
		"4XX":                response("The request was refused.", reflect.TypeFor[errorBody]()),
		"default":            response("An error, with the field and the remedy.", reflect.TypeFor[errorBody]()),
	}
	if r.MediaType != "" {
		op.Responses["200"].Content = map[string]*huma.MediaType{r.MediaType: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}}
	}
	if r.Amount != "" {
		op.Responses["202"] = response("The amount is above the role's limit, and waits for a second person.", reflect.TypeFor[decidedBody]())
	}
	if r.DualApproval || r.MayWait {
		op.Responses["202"] = response("The request waits for a second person.", reflect.TypeFor[decidedBody]())
	}
	return op
}

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

func parametersOf(schemas huma.Registry, r *Route) (out []*huma.Param) {
	text := &huma.Schema{Type: huma.TypeString}
	for _, p := range paramsOf(schemas, r.In) {
		out = append(out, &huma.Param{
			Name: p.name, In: p.in, Required: p.in == "path" || p.field.Tag.Get("required") == "true", Description: p.schema.Description, Schema: p.schema,
		})
	}
	for _, m := range pathParameter.FindAllStringSubmatch(r.Path, -1) {
		if !slices.ContainsFunc(out, func(p *huma.Param) bool { return p.In == "path" && p.Name == m[1] }) {
			out = append(out, &huma.Param{Name: m[1], In: "path", Required: true, Schema: text})
		}
	}
	if r.Changes {
		out = append(out, &huma.Param{
			Name: "Idempotency-Key", In: "header", Required: true, Schema: text, Description: "1 to 128 printable ASCII characters without spaces.",
		})
	}
	return out
}

func requestBodyOf(schemas huma.Registry, r *Route) *huma.RequestBody {
	if r.Method != http.MethodPost {
		return nil
	}
	mediaType, schema := r.upload, &huma.Schema{Type: huma.TypeString}
	if r.upload == "" {
		mediaType, schema = "application/json", schemas.Schema(r.In, true, schemaHint(r, "Request"))
	}
	return &huma.RequestBody{
		Required: true, Description: fmt.Sprintf("At most %d KiB.", r.MaxBody>>10), Content: map[string]*huma.MediaType{mediaType: {Schema: schema}},
	}
}

// finish completes the schema of a struct.
func finish(schemas huma.Registry, name string) {
	t, s := schemas.TypeFromRef(schemaPrefix+name), schemas.Map()[name]
	if t.Kind() != reflect.Struct || s.Properties == nil {
		return
	}
	s.AdditionalProperties = nil // a generated client must accept the fields of later versions
	for _, f := range reflect.VisibleFields(t) {
		key, ok := jsonName(f)
		if !ok {
			continue
		}
		if s.Properties[key] == nil { // huma leaves out the fields of an unexported embedded struct
			s.Properties[key] = huma.SchemaFromField(schemas, f, name+f.Name)
		}
		if p, needs := s.Properties[key], f.Tag.Get("needs"); needs != "" {
			p.Description = strings.TrimSpace(p.Description + " Absent without " + needs + ".")
			s.Required = slices.DeleteFunc(s.Required, func(required string) bool { return required == key })
		}
	}
}

// explainPattern moves huma's keyword patternDescription, which OpenAPI lacks, into the descriptions.
func explainPattern(s *huma.Schema) {
	if s == nil {
		return
	}
	if s.PatternDescription != "" {
		s.Description = strings.TrimSpace(s.Description + " Format: " + s.PatternDescription + ".")
		s.PatternDescription = ""
	}
	explainPattern(s.Items)
	for _, p := range s.Properties {
		explainPattern(p)
	}
}
