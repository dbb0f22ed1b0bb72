package requests

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestIDIsInTheResponseAndTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		given string
		kept  bool
	}{
		"none":         {"", false},
		"of a proxy":   {"5f1c-9a_0.b", true},
		"with a space": {"a level=ERROR b", false},
		"too long":     {strings.Repeat("a", maxID+1), false},
	} {
		t.Run(name, func(t *testing.T) {
			var lines strings.Builder
			log := Logger(slog.New(slog.NewTextHandler(&lines, nil))).With("part", "api")
			r, w := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil), httptest.NewRecorder()
			r.Header.Set(Header, c.given)
			Handler(nil, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				log.ErrorContext(r.Context(), "failed")
			})).ServeHTTP(w, r)
			id := w.Header().Get(Header)
			if id == "" || (id == c.given) != c.kept || !strings.Contains(lines.String(), "request_id="+id+"\n") {
				t.Errorf("the id is %q, and the log has: %s", id, &lines)
			}
		})
	}
}

func TestAPageIsMeasuredUnderItsOwnRoute(t *testing.T) {
	var m Meter
	for _, status := range []int{http.StatusOK, http.StatusNotFound, http.StatusServiceUnavailable} {
		Handler(&m, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			Route(r.Context(), "GET /page")
			Route(r.Context(), "GET /v1/called")
			w.WriteHeader(status)
		})).ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
	}
	all := m.Routes()
	page, count := all["GET /page"], uint64(0)
	for _, n := range page.Counts {
		count += n
	}
	if len(all) != 1 || count != 3 || page.ClientErrors != 1 || page.ServerErrors != 1 {
		t.Errorf("the totals are %+v", all)
	}
}
