package httpsms_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"meridian/internal/send"
	"meridian/internal/send/httpsms"
)

func TestValuesStayValues(t *testing.T) {
	const text = "Счёт \"1\" &to=2+2 {secret}\n\\"
	requests := make(chan map[string]string, 1)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got := map[string]string{"to": r.FormValue("to"), "text": r.FormValue("text"), "key": r.FormValue("key") + r.Header.Get("X-Key"), "method": r.Method}
		if r.Header.Get("Content-Type") == "application/json" {
			json.NewDecoder(r.Body).Decode(&got)
		}
		requests <- got
	}))
	defer web.Close()
	for method, configs := range map[string][]httpsms.Config{
		"GET":  {{URL: web.URL + "?to={to}&text={text}&key={secret}"}},
		"POST": {{URL: web.URL, Body: "to={to}&text={text}&key={secret}"}, {URL: web.URL, Body: `{"to":"{to}","text":"{text}"}`, Header: "X-Key: {secret}"}},
	} {
		for _, c := range configs {
			c.Secret = "k&y"
			if err := httpsms.Send(t.Context(), c, "+4915", text); err != nil {
				t.Fatal(err)
			}
			if got := <-requests; !maps.Equal(got, map[string]string{"to": "4915", "text": text, "key": "k&y", "method": method}) {
				t.Errorf("%+v sent %q", c, got)
			}
		}
	}
}

func TestResponses(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.FormValue("to"))
		w.Header().Set("Retry-After", "90")
		w.WriteHeader(status)
		fmt.Fprint(w, r.FormValue("text"), r.FormValue("key"))
	}))
	defer web.Close()
	c := httpsms.Config{URL: web.URL + "?to={to}&text={text}&key={secret}", Secret: "hunter2", Success: "OK"}
	if err := httpsms.Send(t.Context(), c, "202", "OK"); err != nil {
		t.Error(err)
	}
	for status, rejected := range map[string]bool{"200": true, "400": true, "401": false, "429": false, "503": false} {
		if err := httpsms.Send(t.Context(), c, status, "ERROR"); err == nil ||
			errors.Is(err, send.ErrRejected) != rejected || strings.Contains(err.Error(), c.Secret) {
			t.Errorf("%s: %v", status, err)
		}
	}
	if wait := send.RetryAfter(httpsms.Send(t.Context(), c, "429", "x")); wait.Seconds() != 90 {
		t.Errorf("the gateway asks for 90 s, and the error says %s", wait)
	}
}

func TestAConnectionIsReusedAndNoRequestRepeated(t *testing.T) {
	from := make(chan string, 100)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if from <- r.RemoteAddr; r.FormValue("text") == "hang up" || len(r.TransferEncoding) > 0 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer web.Close()
	c, connections := httpsms.Config{URL: web.URL + "?to={to}&text={text}"}, map[string]bool{}
	for range 10 {
		if err := httpsms.Send(t.Context(), c, "1", "x"); err != nil {
			t.Fatal(err)
		}
		connections[<-from] = true
	}
	err := httpsms.Send(t.Context(), c, "1", "hang up")
	if len(connections) == 10 || len(from) != 1 || !errors.Is(err, send.ErrUnconfirmed) {
		t.Errorf("%d connections; the last message arrived %d times: %v", len(connections), len(from), err)
	}
}

func TestValidate(t *testing.T) {
	const good = "https://sms.example.net/?to={to}&text={text}"
	for want, c := range map[string]httpsms.Config{
		"url is not a web":     {URL: "https://{to}/{text}"},
		"placeholder {phone}":  {URL: good + "{phone}"},
		"no place for":         {URL: "https://sms.example.net"},
		"body is not valid":    {URL: good, Body: `{"text":{text}}`},
		"header is not one li": {URL: good, Header: "X: {secret}", Secret: "a\r\nY: b"},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
