package api

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"meridian/central/base/fault"
	"meridian/internal/format/bounded"
	"meridian/internal/pure/invariant"
)

// input reads and validates the request type of a route.
type input struct {
	schemas huma.Registry
	params  []param
	body    *huma.Schema  // nil for GET and for an upload
	file    []int         // the index of the field that gets an upload
	turns   chan struct{} // for decoding
}

// param is a field that comes from the path or the query.
type param struct {
	name, in string
	field    reflect.StructField
	schema   *huma.Schema
}

func (a *API) newInput(route *Route) *input {
	schemas := a.schemas
	in := &input{schemas: schemas, turns: a.memory.decoding, params: paramsOf(schemas, route.In)}
	for _, f := range visibleFields(route.In) {
		if mediaType := f.Tag.Get("upload"); mediaType != "" {
			route.upload, in.file = mediaType, f.Index
		}
	}
	if route.Method == http.MethodPost && in.file == nil {
		in.body = schemas.Schema(route.In, true, schemaHint(route, "Request"))
		for _, p := range in.params {
			invariant.Check(p.field.Tag.Get("json") == "-", `%s: the parameter %s needs the tag json:"-"`, route.Pattern(), p.name)
		}
	}
	a.expandEnums(schemas, in.body)
	for _, p := range in.params {
		a.expandEnums(schemas, p.schema)
	}
	return in
}

// visibleFields returns none for a request that is no struct.
func visibleFields(t reflect.Type) []reflect.StructField {
	if t.Kind() != reflect.Struct {
		return nil
	}
	return reflect.VisibleFields(t)
}

func paramsOf(schemas huma.Registry, t reflect.Type) (out []param) {
	for _, f := range visibleFields(t) {
		for _, in := range []string{"path", "query"} {
			if name := f.Tag.Get(in); name != "" {
				out = append(out, param{name: name, in: in, field: f, schema: huma.SchemaFromField(schemas, f, "")})
			}
		}
	}
	return out
}

// read fills into, a pointer to the request type, and reports all invalid fields at once.
func (in *input) read(req request, into any) error {
	var faults fault.Collector
	if in.file != nil {
		reflect.ValueOf(into).Elem().FieldByIndex(in.file).SetBytes(req.body)
	}
	if in.body != nil {
		body := req.body
		if len(bytes.TrimSpace(body)) == 0 {
			body = []byte("{}")
		}
		if len(body) > smallBody { // nothing below waits, so a turn comes soon
			in.turns <- struct{}{}
			defer func() { <-in.turns }()
		}
		if err := decode(body, into); err != nil {
			return err
		}
		var loose any
		if err := bounded.JSON(body, &loose); err != nil {
			return fault.Bad("body", "", "the request body is not valid JSON", "send one JSON object")
		}
		in.validate(&faults, in.body, "", loose)
	}
	for _, p := range in.params {
		in.readParam(&faults, p, req, reflect.ValueOf(into).Elem().FieldByIndex(p.field.Index))
	}
	return faults.Err()
}

func (in *input) readParam(faults *fault.Collector, p param, req request, into reflect.Value) {
	text := req.query.Get(p.name)
	if p.in == "path" {
		text = req.path(p.name)
	} else if into.Kind() == reflect.Slice {
		text = strings.Join(req.query[p.name], ",")
	}
	if text = cmp.Or(text, p.field.Tag.Get("default")); text == "" {
		faults.Need(p.field.Tag.Get("required") != "true", p.name, "", "this field is required", "fill it in")
		return
	}
	loose, err := setParam(into, text)
	if err != nil {
		faults.Add(fault.Bad(p.name, text, "the value has the wrong type", err.Error()))
		return
	}
	in.validate(faults, p.schema, p.name, loose)
}

// setParam stores a parameter, and returns it as a JSON value. Its error is the remedy.
func setParam(into reflect.Value, text string) (any, error) {
	switch v := into.Addr().Interface().(type) {
	case *time.Time:
		t, err := time.Parse(time.RFC3339Nano, text)
		if err != nil {
			return nil, errors.New("write an RFC 3339 time, such as 2027-01-31T09:00:00Z")
		}
		*v = t
		return text, nil
	case *[]string:
		*v = strings.Split(text, ",")
		return *v, nil
	case *bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return nil, errors.New("write true or false")
		}
		*v = b
		return b, nil
	}
	if into.CanInt() {
		n, err := strconv.ParseInt(text, 10, into.Type().Bits())
		if err != nil {
			return nil, errors.New("write a whole number")
		}
		into.SetInt(n)
		return n, nil
	}
	into.SetString(text)
	return text, nil
}

var missingProperty = regexp.MustCompile(`^expected required property (\S+) to be present$`)

// validate leaves the offending value out of its faults, because it may be a password.
func (in *input) validate(faults *fault.Collector, schema *huma.Schema, name string, value any) {
	var result huma.ValidateResult
	huma.Validate(in.schemas, schema, huma.NewPathBuffer([]byte(name), len(name)), huma.ModeWriteToServer, value, &result)
	for _, err := range result.Errors[:min(len(result.Errors), maxInvalid)] {
		detail := &huma.ErrorDetail{Message: err.Error()}
		errors.As(err, &detail)
		if m := missingProperty.FindStringSubmatch(detail.Message); m != nil {
			faults.Add(fault.Bad(strings.TrimPrefix(detail.Location+"."+m[1], "."), "", "this field is required", "fill it in"))
			continue
		}
		message, remedy := plainly(detail.Message)
		faults.Add(fault.Bad(cmp.Or(detail.Location, "body"), "", message, remedy))
	}
}

// plainly turns the validator's "expected …" into a message and a remedy.
func plainly(expected string) (message, remedy string) {
	if expected == "expected length >= 1" {
		return "this field is required", "fill it in"
	}
	for _, rule := range [...]struct{ prefix, message, remedy string }{
		{"expected length >= ", "the text is too short", "use at least %s characters"},
		{"expected length <= ", "the text is too long", "use at most %s characters"},
		{"expected number >= ", "the number is too small", "use at least %s"},
		{"expected number <= ", "the number is too large", "use at most %s"},
		{"expected array length >= ", "the list is too short", "give at least %s"},
		{"expected array length <= ", "the list is too long", "give at most %s"},
		{"expected string to be ", "the text has the wrong form", "use %s"},
		{"expected value to be one of ", "the value is not one of the choices", "use one of %s"},
	} {
		if rest, ok := strings.CutPrefix(expected, rule.prefix); ok {
			return rule.message, fmt.Sprintf(rule.remedy, strings.Trim(rest, `"`))
		}
	}
	return "the value is not valid", expected
}
