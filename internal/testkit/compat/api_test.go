//meridian:norace

package compat_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/testkit/compat"
)

const openAPIExample = `{
"paths": {"/v1/bills/{id}": {"post": {
	"operationId": "change-bill",
	"parameters": [{"name": "lang", "in": "query", "schema": {"type": "string", "enum": ["en", "ru"]}}],
	"requestBody": {"content": {"application/json": {"schema": {
		"type": "object", "required": [], "properties": {"note": {"type": "string", "maxLength": 80}}}}}},
	"responses": {"200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Bill"}}}}}}}},
"components": {"schemas": {"Bill": {"type": "object", "required": ["total"], "properties": {
	"total": {"type": "string"},
	"days": {"type": "array", "items": {"type": "integer"}},
	"parts": {"type": "array", "items": {"$ref": "#/components/schemas/Bill"}}}}}}}`

func TestARenamedSchemaIsABreak(t *testing.T) {
	release, err := compat.OpenAPI([]byte(openAPIExample))
	must(t, err)
	tree, err := compat.OpenAPI([]byte(strings.ReplaceAll(openAPIExample, `Bill"`, `Invoice"`)))
	must(t, err)
	found := compat.API("staff-api").Compare(release, tree)
	if len(found) != 1 || found[0].String() != "@Bill was removed" {
		t.Errorf("found %v, want only that @Bill was removed", found)
	}
}

func TestOpenAPIChanges(t *testing.T) {
	release, err := compat.OpenAPI([]byte(openAPIExample))
	must(t, err)
	for _, c := range []change{
		{"removed route", `"post"`, `"put"`, "POST /v1/bills/{id} was removed"},
		{"removed parameter", `"lang"`, `"language"`, "query lang was removed"},
		{"removed input", `"note"`, `"text"`, "request.note was removed"},
		{"removed output", `"days"`, `"dates"`, "@Bill.days was removed, in POST /v1/bills/{id}"},
		{"output type", `"total": {"type": "string"`, `"total": {"type": "number"`,
			`total changed from "string" to "number"`},
		{"input type", `"string", "maxLength": 80`, `"integer"`, `note changed from "string" to "integer"`},
		{"element type", `"integer"`, `"string"`, `days changed from "[]integer" to "[]string"`},
		{"status", `"200"`, `"201"`, "response 200 was removed"},
		{"optional output", `["total"]`, `[]`, "total may now be absent"},
		{"nullable output", `"total": {"type": "string"`, `"total": {"type": ["string", "null"]`,
			"total may now be null"},
		{"required input", `"required": []`, `"required": ["note"]`, "note is now required"},
		{"new required input", `[], "properties": {`, `["why"], "properties": {"why": {},`, "why is new and required"},
		{"lower limit", "80", "40", "changed its maxLength from 80 to 40"},
		{"fewer values", `, "ru"`, "", `no longer accepts "ru"`},

		{"new optional input", `"note":`, `"why": {}, "note":`, ""},
		{"new output", `"days":`, `"tax": {}, "days":`, ""},
		{"higher limit", "80", "100", ""},
		{"more values", `"ru"`, `"ru", "ar"`, ""},
		{"renamed path parameter", "{id}", "{bill}", ""},
	} {
		tree, err := compat.OpenAPI([]byte(c.apply(t, openAPIExample)))
		must(t, err)
		c.expect(t, compat.API("api"), release, tree)
	}
}

const handlersExample = `package p
import ("encoding/json"; "net/http")
type status struct { Leader string ` + "`json:\"leader\"`" + ` }
func routes(mux *http.ServeMux) {
	mux.HandleFunc("GET /status", getStatus)
	mux.HandleFunc("POST /v1/cut", cut)
}
func getStatus(w http.ResponseWriter, r *http.Request) {
	_ = r.URL.Query().Get("format")
	write(w, status{})
}
func cut(w http.ResponseWriter, r *http.Request) {
	type status struct { Age int }
	var in status
	_ = json.NewDecoder(r.Body).Decode(&in)
	write(w, map[string]any{"records": 1})
}
func write(w http.ResponseWriter, v any) { _ = json.NewEncoder(w).Encode(v) }
`

func TestHandlerChanges(t *testing.T) {
	changes := []change{
		{"removed route", "GET /status", "GET /state", "GET /status was removed"},
		{"removed parameter", `"format"`, `"as"`, "query format was removed"},
		{"removed output", `"leader"`, `"head"`, "status.leader was removed"},
		{"removed map key", `"records"`, `"count"`, "response.records was removed"},
		{"output type", "Leader string", "Leader int", `leader changed from "string" to "integer"`},
		{"input type", "Age int", "Age string", `Age changed from "integer" to "string"`},
		{"optional output", `"leader"`, `"leader,omitempty"`, "leader may now be absent"},

		{"renamed Go field", "Leader", "Head", ""},
		{"new input", "Age int", "Age, Amount int", ""},
		{"map to struct", `map[string]any{"records": 1}`, "struct{ N int `json:\"records\"` }{}", ""},
	}
	files := map[string]string{"go.mod": "module example\ngo 1.26\n", "release/p.go": handlersExample}
	folders := []string{"release"}
	for i, c := range changes {
		folders = append(folders, fmt.Sprint("c", i))
		files[folders[i+1]+"/p.go"] = c.apply(t, handlersExample)
	}
	source, err := compat.Load(t.Context(), folder(t, files), folders...)
	must(t, err)
	for i, c := range changes {
		c.expect(t, compat.Handlers("api"), source.Handlers("release"), source.Handlers(folders[i+1]))
	}
}
