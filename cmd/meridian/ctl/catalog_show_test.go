package ctl

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestCatalogShowPrintsOnlyTheYAML(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, map[string]string{
			"/v1/offerings/a%2Fb":           `{"id":"a/b","yaml":"name: newest\n"}`,
			"/v1/offerings/a%2Fb?version=1": `{"id":"a/b","yaml":"name: first\n"}`,
			"/v1/offerings/hidden":          `{"id":"hidden"}`,
		}[r.URL.RequestURI()])
	}))
	defer server.Close()
	for args, want := range map[string]string{"a/b": "name: newest\n", "a/b --version 1": "name: first\n", "hidden": ""} {
		var out, errs bytes.Buffer
		code := run(append(strings.Fields("ctl catalog show "+args), "--url", server.URL), &out, &errs)
		if out.String() != want || (code == 0) != (want != "") || (want == "") != strings.Contains(errs.String(), "money:read") {
			t.Errorf("%s: exit %d, printed %q and %q", args, code, out.String(), errs.String())
		}
	}
}
