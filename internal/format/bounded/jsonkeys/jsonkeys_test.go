//meridian:norace

package jsonkeys

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
)

// cases maps a body to the path of its repeated key, or to "" if it has none.
func cases() map[string]string {
	return map[string]string{
		`{"amount":"1.00","AMOUNT":"800.00"}`:         "amount",
		`{"amount":"1.00","amount":"1.00"}`:           "amount",
		`{"amount":1,"\u0061mount":2}`:                "amount",
		`{"kind":1,"\u212aind":2}`:                    "kind",
		`{"since":1,"ſince":2}`:                       "since",
		`{"имя":1,"ИМЯ":2}`:                           "имя",
		`{"a":1e999,"b":{},"c":[],"A":null}`:          "a",
		`{"rows":[{"a":1},[],{"b":{"c":1,"C":2}}]}`:   "rows[2].b.c",
		`[0,{"a":{"x":1},"a":{"y":2}}]`:               "[1].a",
		`{"a":"a","b":"a","c":["a","a"],"d":{"a":1}}`: "",
		`[{"a":1},{"a":1}]`:                           "",
		`{"id":1,"ıd":2,"i_d":3}`:                     "",
		`{"a":"\",\"a\":"}`:                           "",
		`{"a":1} {"b":1,"b":2}`:                       "",
		`{"a":1,`:                                     "",
		`"a"`:                                         "",
		`}`:                                           "",
		``:                                            "",
	}
}

func TestFind(t *testing.T) {
	for body, want := range cases() {
		got := ""
		if repeated := Find([]byte(body)); repeated != nil {
			got = repeated.Path
		}
		if got != want {
			t.Errorf("%s: found %q, want %q", body, got, want)
		}
	}
}

func TestDecode(t *testing.T) {
	var in struct{ Kind string }
	if err := Decode(strings.NewReader(`{"\u212aIND":"a"} ignored`), &in); err != nil || in.Kind != "a" {
		t.Errorf("one key in another case gives %q, %v", in.Kind, err)
	}
	var repeated *RepeatedError
	err := Decode(strings.NewReader(`{"kind":"a","KIND":"b"}`), &in)
	if !errors.As(err, &repeated) || err.Error() != `the key "kind" is repeated as "KIND"` {
		t.Errorf("a repeated key gives %v", err)
	}
	if err := Decode(strings.NewReader(`{"other":1}`), &in); err == nil {
		t.Error("an unknown field is accepted")
	}
}

// repeats is a slow, recursive model of Find for valid JSON.
func repeats(t *testing.T, value []byte) bool {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	first, _ := d.Token()
	if _, nested := first.(json.Delim); !nested {
		return false
	}
	var keys []string
	for d.More() {
		if first == json.Delim('{') {
			token, _ := d.Token()
			key, _ := token.(string)
			if slices.ContainsFunc(keys, func(k string) bool { return strings.EqualFold(k, key) }) {
				return true
			}
			keys = append(keys, key)
		}
		var member json.RawMessage
		if err := d.Decode(&member); err != nil {
			t.Fatal(err)
		}
		if repeats(t, member) {
			return true
		}
	}
	return false
}

func FuzzFind(f *testing.F) {
	for body := range cases() {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got := Find(data)
		if json.Valid(data) && (got != nil) != repeats(t, data) {
			t.Errorf("%q: Find gives %v and the model disagrees", data, got)
		}
	})
}
