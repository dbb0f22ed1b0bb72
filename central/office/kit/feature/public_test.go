package feature_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"meridian/central/office/kit/feature"
)

func TestPublicRoutes(t *testing.T) {
	env := &feature.Env{}
	env.Public("POST /public/echo/{name}", 4, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, limited := r.Context().Deadline()
		fmt.Fprintf(w, "%s %s %s %t", r.PathValue("name"), body, feature.ClientAddr(r), limited)
	}))
	handler := env.PublicHandler(time.Hour)
	for _, c := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"POST", "/public/echo/a", "four", 200, "a four 192.0.2.1 true"},
		{"POST", "/public/echo/a", "five!", 413, "larger than 4 bytes"},
		{"GET", "/public/echo/a", "", 405, ""},
		{"POST", "/public/other", "", 404, ""},
	} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(c.method, c.path, strings.NewReader(c.body)))
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s %s %q: %d %q, want %d %q", c.method, c.path, c.body, w.Code, w.Body, c.status, c.want)
		}
	}
}
