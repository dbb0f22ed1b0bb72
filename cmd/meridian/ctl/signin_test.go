package ctl

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestResetSignInTakesOneUserOrAll(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"detail":%q}`, r.Method+" "+r.URL.Path)
	}))
	defer server.Close()
	for _, c := range []struct {
		flags  string
		status int
		want   string
	}{
		{"--login kate --oidc", 0, "POST /v1/users/kate/sign-in/reset"},
		{"--all --oidc", 0, "POST /v1/sign-in/oidc/reset"},
		{"--oidc", 2, "login"},
		{"--all --login kate --oidc", 2, "login"},
		{"--all", 2, "give it with --oidc"},
		{"--all=false --oidc", 2, "give it with --oidc"},
		{"--all --oidc --remove-password", 2, "only single sign-on"},
	} {
		command := "operator reset-sign-in --token secret --url " + server.URL + " " + c.flags
		var out strings.Builder
		status := run(strings.Fields("ctl "+command), &out, &out)
		if status != c.status || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: status %d: %s", c.flags, status, &out)
		}
	}
}
