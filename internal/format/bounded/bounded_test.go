package bounded

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"meridian/internal/format/bounded/boundedtest"
)

func expect(t *testing.T, name string, err error, want string) {
	t.Helper()
	if _, limit := errors.AsType[*LimitError](err); want == "" && err != nil || want != "" && (!limit || !strings.Contains(err.Error(), want)) {
		t.Errorf("%s: got %v, want %q", name, err, want)
	}
}

func TestJSONIsBoundedAtItsLimits(t *testing.T) {
	list := func(n int) string { return "[" + strings.Repeat("{ },", n-1) + "{}]" }
	nested := func(n int) string { return strings.Repeat(`["]\"]",`, n) + "1" + strings.Repeat("]", n) }
	for _, c := range [][2]string{
		{list(MaxJSONValues), ""}, {list(MaxJSONValues + 1), "50000 values"},
		{nested(MaxDepth), ""}, {nested(MaxDepth + 1), "64 levels"},
		{`"\\\"` + strings.Repeat("[{,", MaxJSONValues) + `"`, ""},
		{`"` + strings.Repeat("x", 1<<20) + `"`, "longer than 1048576 bytes"},
	} {
		var v any
		expect(t, c[0][:20], ReadJSON(strings.NewReader(c[0]), 1<<20, &v), c[1])
	}
}

// FuzzJSON pads a value to the limit with as many items as the decoder's tokens say, so the count must be exact.
func FuzzJSON(f *testing.F) {
	for _, seed := range []string{`{"a":[1,{},[ ],"\\"],"b,":"\"["}`, `[[[]]]`, `""`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if CheckJSON([]byte("["+text+"]")) != nil || !json.Valid([]byte(text)) {
			return
		}
		var count func(d *json.Decoder) int
		count = func(d *json.Decoder) int {
			n := 1
			if open, _ := d.Token(); open == json.Delim('[') || open == json.Delim('{') {
				for d.More() {
					if open == json.Delim('{') {
						_, _ = d.Token()
					}
					n += count(d)
				}
				_, _ = d.Token()
			}
			return n
		}
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		full := "[" + text + strings.Repeat(",0", MaxJSONValues-count(d))
		expect(t, "at the limit", CheckJSON([]byte(full+"]")), "")
		expect(t, "past the limit", CheckJSON([]byte(full+",0]")), "values")
	})
}

func TestXMLCountsItsElements(t *testing.T) {
	for n, want := range map[int]string{9: "", 10: "more than 10 elements"} {
		x := NewXML(strings.NewReader("<a>"+strings.Repeat("<b/>", n)+"</a>"), 10, nil)
		var err error
		for err == nil {
			_, err = x.Token()
		}
		if errors.Is(err, io.EOF) {
			err = nil
		}
		expect(t, fmt.Sprint(n), err, want)
	}
}

func TestZIPIsJudgedBeforeUnpacking(t *testing.T) {
	zeros := strings.Repeat("0", 3<<20)
	for want, files := range map[string]map[string]string{
		"":                        {"a": zeros},
		"more than 3 files":       {"a": "", "b": "", "c": "", "d": ""},
		`"a" unpacks to`:          {"a": zeros + zeros},
		"archive unpacks to 6291": {"a": zeros, "b": zeros},
		"more than 8 MiB":         {"a": zeros, "b": zeros, "c": zeros},
	} {
		data := boundedtest.ZIP(files)
		_, err := ZIP(strings.NewReader(data), int64(len(data)), 3, 8<<20)
		expect(t, want, err, want)
	}
}

func TestLargeBodiesTakeTurns(t *testing.T) {
	const large = 1 << 20
	bodies := NewBodies(large)
	read := func(ctx context.Context, size int) (release func(), err error) {
		r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(strings.Repeat("x", size)))
		release = bodies.Limit(httptest.NewRecorder(), r, large)
		_, err = io.ReadAll(r.Body)
		return release, err
	}
	first, err := read(t.Context(), large)
	expect(t, "the first", err, "")
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = read(impatient, FreeBody)
	expect(t, "a small one", err, "")
	release, err := read(impatient, large)
	if release(); !errors.Is(err, ErrBusy) {
		t.Errorf("a second large body: %v", err)
	}
	go first()
	_, err = read(t.Context(), large)
	expect(t, "after the first", err, "")
}
