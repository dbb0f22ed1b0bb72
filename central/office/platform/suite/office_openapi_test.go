package suite_test

import (
	"encoding/json"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"meridian/central/office/testkit"
)

func specOf(t *testing.T, c *testkit.World) map[string]any {
	t.Helper()
	var spec map[string]any
	testkit.NewClient(t, c.URL, "").Get("/openapi.json", &spec)
	return spec
}

func schemasOf(spec map[string]any) map[string]any {
	return spec["components"].(map[string]any)["schemas"].(map[string]any)
}

func TestOpenAPIDescribesEveryRoute(t *testing.T) {
	c := testkit.Shared(t)
	spec := specOf(t, c)
	for _, r := range c.Env.API.Routes() {
		path, _ := spec["paths"].(map[string]any)[r.Path].(map[string]any)
		op, _ := path[strings.ToLower(r.Method)].(map[string]any)
		if op["operationId"] == nil || op["summary"] == nil || r.Tag == "" || op["x-permission"] != string(r.Permission) {
			t.Errorf("%s lacks an id, a summary, a tag or its permission: %v", r.Pattern(), op)
		}
	}
	snake := regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	for name, s := range schemasOf(spec) {
		properties, _ := s.(map[string]any)["properties"].(map[string]any)
		for _, field := range slices.Sorted(maps.Keys(properties)) {
			if !snake.MatchString(field) {
				t.Errorf("%s has the field %s: give it a json tag", name, field)
			}
		}
	}
}

// Real traffic is checked against the document, by another implementation of JSON Schema, with unknown fields forbidden.
func TestOpenAPIMatchesTheCoreRoutes(t *testing.T) {
	c := testkit.Start(t)
	spec := specOf(t, c)
	for _, s := range schemasOf(spec) {
		if s := s.(map[string]any); s["properties"] != nil {
			s["additionalProperties"] = false
		}
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("mem://spec", spec); err != nil {
		t.Fatal(err)
	}
	check := func(what, pointer, text string) {
		t.Helper()
		schema, err := compiler.Compile("mem://spec#" + pointer + "/content/application~1json/schema")
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if err := schema.Validate(value); err != nil {
			t.Errorf("%s: %v\n%s", what, err, text)
		}
	}
	anna := c.Subscriber("Anna", "anna", "north", "30.00")
	for _, x := range [][3]string{
		{"POST /v1/customers", "", `{"id":"c","kind":"company","name":"C"}`},
		{"POST /v1/customers/change", "", `{"customer":"c","name":"D"}`},
		{"POST /v1/accounts", "", `{"id":"a","customer":"c"}`},
		{"POST /v1/accounts/overdue", "", `{"account":"a","since":"2020-01-01T00:00:00Z"}`},
		{"POST /v1/subscriptions", "", `{"id":"s","account":"a","home":"north","login":"c","password":"p","offering":"home"}`},
		{"POST /v1/subscriptions/password", "", `{"subscription":"s","password":"q"}`},
		{"POST /v1/imports/subscribers", "", `{"rows":[{"name":"U","region":"north","login":"u","password":"p","offering":"home"}]}`},
		{"POST /v1/deposits", "", `{"account":"a","amount":"5.00","method":"cash"}`},
		{"POST /v1/chargebacks", "", `{"payment":"` + anna.Payment + `","reason":"bank"}`},
		{"POST /v1/orders", "", `{"id":"o","subscription":"s","action":"bar"}`},
		{"POST /v1/nas", "", `{"id":"n","region":"north","address":"192.0.2.1","vendor":"generic","secret":"a-long-nas-secret"}`},
		{"POST /v1/taxes", "", `{"code":"STD","percent":"20%"}`},
		{"POST /v1/users", "", `{"login":"eve","role":"auditor","token":"a-token-of-enough-letters"}`},
		{"POST /v1/regions/close", "", `{"region":"south","reason":"fire"}`},
		{"GET /v1/customers"}, {"GET /v1/customers/{id}", "c"}, {"GET /v1/accounts"}, {"GET /v1/accounts/{id}", anna.Account},
		{"GET /v1/accounts/{id}/statement", anna.Account}, {"GET /v1/accounts/{id}/period", "a", "?until=2020-01-01T00:00:00Z"},
		{"GET /v1/subscriptions"}, {"GET /v1/subscriptions/{id}", "s"}, {"GET /v1/orders/{id}", "o"}, {"GET /v1/offerings"},
		{"GET /v1/offerings/{id}/budgets", "home"}, {"GET /v1/catalog/status"}, {"GET /v1/tables"}, {"GET /v1/taxes"}, {"GET /v1/taxes/report"},
		{"GET /v1/partners"}, {"GET /v1/usage", "", "?region=north"}, {"GET /v1/reviews"}, {"GET /v1/approvals"}, {"GET /v1/users"},
		{"GET /v1/audit"}, {"GET /v1/installation"}, {"GET /v1/nas"}, {"GET /v1/regions"},
	} {
		method, path, _ := strings.Cut(x[0], " ")
		pointer := "/paths/" + url.PathEscape(strings.ReplaceAll(path, "/", "~1")) + "/" + strings.ToLower(method)
		var got testkit.Response
		if method == "POST" {
			check("the request of "+x[0], pointer+"/requestBody", x[2])
			got = c.Do(method, path, "", x[2])
		} else {
			got = c.Do(method, strings.Replace(path, "{id}", x[1], 1)+x[2], "", nil)
		}
		if got.Status > 201 {
			t.Errorf("%s: %v", x[0], got)
			continue
		}
		check(x[0], pointer+"/responses/"+strconv.Itoa(got.Status), got.Body)
	}
	check("an error", "/paths/~1v1~1deposits/post/responses/default", c.Do("POST", "/v1/deposits", "", `{"amount":"1"}`).Body)
}

func TestRawTotalsHaveDecimalsBesideThem(t *testing.T) {
	c := testkit.Shared(t)
	var account struct {
		Buckets []struct {
			Credited int64
			Amounts  struct{ Credited string }
		}
	}
	c.Get("/v1/accounts/"+c.Subscriber("Anna", "anna", "north", "30.50").Account, &account)
	if b := account.Buckets[0]; b.Credited != 30_500_000 || b.Amounts.Credited != "30.50" {
		t.Errorf("%+v", b)
	}
}

// The validator's own message would quote the regular expression.
func TestEveryPatternIsExplainedInWords(t *testing.T) {
	c := testkit.Shared(t)
	for _, route := range c.Env.API.Routes() {
		if route.In.Kind() != reflect.Struct {
			continue
		}
		for _, field := range reflect.VisibleFields(route.In) {
			if field.Tag.Get("pattern") != "" && field.Tag.Get("patternDescription") == "" {
				t.Errorf("%s: give %s a patternDescription", route.Pattern(), field.Name)
			}
		}
	}
	got := c.Do("POST", "/v1/credit-classes", "", `{"id":"Gold!","name":"Gold","limit":"1"}`).Body
	c.Contains(got, "use up to 40 lower-case letters, digits and hyphens")
	c.Lacks(got, "a-z")
}
