package feed

import (
	"encoding/json"
	"reflect"
	"testing"
)

// filled has every field of an entity set, so that a new one that plain does not know is told.
func filled[E any](t testing.TB) *E {
	e := new(E)
	v := reflect.ValueOf(e).Elem()
	for i := range v.NumField() {
		switch f := v.Field(i); f.Kind() {
		case reflect.String:
			f.SetString("Jürgen 日本/" + v.Type().Field(i).Name)
		case reflect.Int, reflect.Int64:
			f.SetInt(-1 << 59 / int64(i+1))
		case reflect.Uint64:
			f.SetUint(1<<59 + uint64(i))
		case reflect.Bool:
			f.SetBool(true)
		case reflect.Slice:
			f.SetBytes([]byte{0, 1, 2, 255, byte(i)})
		default:
			t.Fatalf("%T.%s is of a kind that the test does not know", *e, v.Type().Field(i).Name)
		}
	}
	return e
}

func TestPlainKnowsAllFields(t *testing.T) {
	body, err := Encode(filled[Lease](t))
	p, l := plain{rest: body, sep: '{', in: new(Reader)}, Lease{}
	if p.lease(&l); err != nil || p.odd || l != *filled[Lease](t) {
		t.Errorf("lease: %v, odd %t, got %+v of %s", err, p.odd, l, body)
	}
	body, err = Encode(filled[Subscription](t))
	p, s := plain{rest: body, sep: '{', in: new(Reader)}, Subscription{}
	if p.subscription(&s); err != nil || p.odd || !reflect.DeepEqual(&s, filled[Subscription](t)) {
		t.Errorf("subscription: %v, odd %t, got %+v of %s", err, p.odd, s, body)
	}
}

// FuzzPlain holds what is read without encoding/json against what that reads.
func FuzzPlain(f *testing.F) {
	for _, e := range []any{filled[Lease](f), filled[Subscription](f), &Lease{}, &Subscription{}} {
		body, err := Encode(e)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(body)
	}
	for _, body := range []string{
		``, `{}`, `{`, `{"epoch":01}`, `{"epoch":-1}`, `{"epoch":1e2}`, `{"epoch":1.0}`, `{"priority":-0}`, `{"granted":-}`, `{"granted":9223372036854775808}`,
		`{"Epoch":1}`, `{"epoch":1,}`, `{"epoch":1}}`, `{"epoch":1} `, `{"epoch":1,"epoch":2}`, `{"id":"a\u0062","id":"c"}`, `{"id":null}`, `{"id":"` + "\xff" + `"}`, `{"id":"a`,
		`{"id":"0123456\n89abcdef"}`, `{"id":"0123456` + "\n" + `89abcdef"}`, `{"id":"0123456` + "\xff" + `89abcdef"}`, `{"id":"0123456ü89abcdef"}`,
		`{"password":""}`, `{"password":"AA"}`, `{"password":"AAA="}`, `{"password":"AAEC","password":""}`, `{"gone":false}`, `{"gone":true`, `{"gone":truer}`, `{,"gone":true}`, `,"gone":true}`,
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, of := range [][2]any{{&Lease{}, &Lease{}}, {&Subscription{}, &Subscription{}}} {
			used := Reader{octets: []byte{1}, unit: "EUR", offering: "a"}
			got, want := used.decode(&Row{ID: "a", Body: body}, of[0]), json.Unmarshal(body, of[1])
			if (got == nil) != (want == nil) || want == nil && !reflect.DeepEqual(of[0], of[1]) {
				t.Errorf("%q: %+v, %v; encoding/json: %+v, %v", body, of[0], got, of[1], want)
			}
		}
	})
}
