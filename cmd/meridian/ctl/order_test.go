package ctl

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// What the home answered is read without naming what an order needs.
func TestOrderIsShown(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.WriteString(w, `{"detail":"`+r.Method+" "+r.URL.RequestURI()+`"}`); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	var out, errs bytes.Buffer
	if code := run([]string{"ctl", "order", "show", "bonus/p1", "--url", server.URL, "--token", "secret"}, &out, &errs); code != 0 || !strings.Contains(out.String(), "GET /v1/orders/bonus%2Fp1") {
		t.Errorf("%d: %s%s", code, &out, &errs)
	}
}
