package suite_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"meridian/central"
	"meridian/central/office/support/webhooks"
	"meridian/central/office/testkit"
)

// redocly is one package without dependencies, which npx keeps in its cache.
const redocly = "@redocly/cli@2.83.0"

// The strict rules are the recommended ones, with warnings as errors.
//
//meridian:deep
//meridian:norace
func TestOpenAPIPassesRedocly(t *testing.T) {
	c := testkit.Shared(t)
	lint := exec.CommandContext(t.Context(), "npx", "--yes", "--prefer-offline", "--ignore-scripts", redocly,
		"lint", "--extends=recommended-strict", "--format=stylish")
	lint.Dir = t.TempDir()
	lint.Env = append(os.Environ(), "REDOCLY_TELEMETRY=off", "REDOCLY_SUPPRESS_UPDATE_NOTICE=true")
	for name, path := range map[string]string{"staff.json": "/openapi.json", "self-care.json": "/my/api/openapi.json"} {
		var document json.RawMessage
		testkit.NewClient(t, c.URL, "").Get(path, &document)
		testkit.Must(t, os.WriteFile(filepath.Join(lint.Dir, name), document, 0o600))
		lint.Args = append(lint.Args, name)
	}
	if out, err := lint.CombinedOutput(); err != nil {
		t.Fatalf("Redocly, which needs npm and Node.js 20.19 or 22.12 and later: %v\n%s", err, out)
	}
}

//meridian:deep
//meridian:norace
func TestOpenAPIMatchesAWebhook(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	})
	type delivery struct {
		header http.Header
		body   []byte
	}
	arrived := make(chan delivery, 10)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		data, _ := io.ReadAll(r.Body)
		arrived <- delivery{r.Header, data}
	}))
	t.Cleanup(receiver.Close)
	const event = "payment.received"
	c.Post("/v1/webhooks", webhooks.WebhookSettings{Name: "CRM", URL: receiver.URL, Events: []string{event}}, nil)
	c.Subscriber("Anna", "anna", "north", "30.00")
	c.Await("the webhook arrives", func() bool { return len(arrived) > 0 })
	got := <-arrived

	var payload any
	testkit.Must(t, json.Unmarshal(got.body, &payload))
	compiler := jsonschema.NewCompiler()
	testkit.Must(t, compiler.AddResource("mem://spec", specOf(t, c)))
	for _, name := range append(webhooks.Types(), webhooks.TestType) {
		schema, err := compiler.Compile("mem://spec#/webhooks/" + name + "/post/requestBody/content/application~1json/schema")
		testkit.Must(t, err)
		if err := schema.Validate(payload); (err == nil) != (name == event) {
			t.Errorf("%s as %s: %v", got.body, name, err)
		}
	}

	type header struct {
		Name   string
		Schema struct{ Pattern string }
	}
	var spec struct {
		Webhooks map[string]struct{ Post struct{ Parameters []header } }
	}
	c.Get("/openapi.json", &spec)
	headers := spec.Webhooks[event].Post.Parameters
	c.Equal("headers", len(headers), 3)
	for _, h := range headers {
		if value := got.header.Get(h.Name); !regexp.MustCompile(h.Schema.Pattern).MatchString(value) {
			t.Errorf("%s is %q, want %s", h.Name, value, h.Schema.Pattern)
		}
	}
}
