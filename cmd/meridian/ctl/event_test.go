package ctl

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

// A sale goes to the node as it was told, and a refusal is told with its remedy.
func TestEventIsSold(t *testing.T) {
	var asked string
	status, answer := http.StatusOK, `{"id":"e1","repeated":false}`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		asked = r.Method + " " + r.URL.Path + " " + r.Header.Get("Authorization") + " " + strings.TrimSpace(string(body))
		w.WriteHeader(status)
		if _, err := io.WriteString(w, answer); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	sale := []string{"ctl", "edge", "event", "--id", "e1", "--subscription", "s", "--usage", "sms", "--at", "2026-11-25T19:00:00Z", "--quantity", "2", "--destination", "+43", "--url", server.URL, "--token", "secret"}
	var out, errs bytes.Buffer
	if code := run(sale, &out, &errs); code != 0 || !strings.Contains(out.String(), `"repeated": false`) {
		t.Fatalf("%d: %s%s", code, &out, &errs)
	}
	if want := `POST /v1/events Bearer secret {"id":"e1","subscription":"s","usage":"sms","at":"2026-11-25T19:00:00Z","quantity":2,"destination":"+43"}`; asked != want {
		t.Errorf("asked %s", asked)
	}
	if code := run(append(sale, "--quantity=-2", "--weight", "0"), &out, &errs); code != 0 || !strings.Contains(asked, `"quantity":-2,"destination":"+43","weight":0}`) {
		t.Errorf("%d: asked %s", code, asked)
	}
	status, answer = http.StatusUnprocessableEntity, `{"code":"refused","message":"balance used up","remedy":"nothing was charged"}`
	if code := run(sale, &out, &errs); code != exitcode.Failed || !strings.Contains(errs.String(), "balance used up") || !strings.Contains(errs.String(), "nothing was charged") {
		t.Errorf("%d: %s", code, &errs)
	}
}

// What a node is asked for by edge entries and edge why.
func TestEdgeIsAskedWhy(t *testing.T) {
	var asked []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.Method+" "+r.URL.RequestURI())
		if _, err := io.WriteString(w, `{"sentence":"6.50 EUR"}`); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	for _, args := range [][]string{
		{"entries", "s"}, {"entries", "s", "--limit", "7", "--before", "19", "--lang", "ru"}, {"why", "entry/north/1/3", "--lang", "ar"},
	} {
		var out, errs bytes.Buffer
		if code := run(append([]string{"ctl", "edge"}, append(args, "--url", server.URL, "--token", "secret")...), &out, &errs); code != 0 || !strings.Contains(out.String(), "6.50 EUR") {
			t.Fatalf("%v: %d: %s%s", args, code, &out, &errs)
		}
	}
	if want := "[GET /v1/subscriptions/s/entries? GET /v1/subscriptions/s/entries?before=19&lang=ru&limit=7 GET /v1/entries/entry%2Fnorth%2F1%2F3/why?lang=ar]"; fmt.Sprint(asked) != want {
		t.Errorf("asked %v", asked)
	}
}
