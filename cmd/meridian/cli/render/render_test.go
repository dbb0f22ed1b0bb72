//meridian:norace

package render

import (
	"strings"
	"testing"
	"time"
	"unicode"
)

func TestJSON(t *testing.T) {
	east := time.FixedZone("EET", 2*3600)
	for _, c := range []struct {
		name, json string
		options    Options
		want       string
	}{
		{"empty list", `{"items":[],"next":""}`, Options{}, "(none)\n"},
		{"list", `{"items":[{"id":"a","name":"Иван","balance":"5.00"},{"id":"bb","barred":true,"balance":"-12.50"}],"next":"bb"}`, Options{}, `
ID  NAME  BALANCE  BARRED
a   Иван     5.00  -
bb  -      -12.50  yes
`},
		{"chosen columns", `[{"a":1,"b":"x","c":"y"}]`, Options{Columns: []string{"c", "unset", "a"}}, "C  A\ny  1\n"},
		{"record", `{"id":"p","hash":"ff","at":"2026-11-01T22:30:00.5Z","link":{"connected":false},"keys":[1,2],"says":["one thing","another"]}`,
			Options{Zone: east, Hide: []string{"hash"}}, `
id:              p
at:              2026-11-02 00:30:00 EET
link connected:  no
keys:            1, 2
says:            one thing
                 another
`},
		{"money is a decimal, other units are not",
			`{"id":"a","buckets":[{"unit":"EUR","credited":25000001,"leases":[{"epoch":1,"spent":1500000}]},{"unit":"bytes","credited":1000000}]}`, Options{}, `
id:  a

buckets:
  UNIT    CREDITED
  EUR    25.000001
      leases:
        EPOCH  SPENT
            1   1.50
  bytes    1000000
`},
		{"a claim is money", `{"amount":5000000,"served":0}`, Options{}, "amount:  5.00\nserved:  0.00\n"},
		{"large numbers stay exact", `{"seq":18446744073709551615}`, Options{}, "seq:  18446744073709551615\n"},
		{"control characters", `{"na\u001bme":"a\u001b[2J\n\u009b\u202eb"}`, Options{}, `na\x1bme:  a\x1b[2J\n\u009b\u202eb` + "\n"},
	} {
		var out strings.Builder
		if err := JSON(&out, c.json, c.options); err != nil || out.String() != strings.TrimPrefix(c.want, "\n") {
			t.Errorf("%s: %v, got\n%swant\n%s", c.name, err, &out, c.want)
		}
	}
}

func TestInvalidJSONPrintsNothing(t *testing.T) {
	for _, text := range []string{"", "<html>", `{"a":1} x`, `{"a":`, strings.Repeat("[", 100) + strings.Repeat("]", 100)} {
		var out strings.Builder
		if err := JSON(&out, text, Options{}); err == nil || out.Len() > 0 {
			t.Errorf("%.20q: %v, printed %q", text, err, &out)
		}
	}
}

// No response can send a control character other than a line feed to the terminal.
func FuzzJSON(f *testing.F) {
	f.Add(`{"items":[{"a\t":"\u001b","b":[[1,{"c":[{}]}],"x y"]}],"next":null}`)
	f.Add(`"\r"`)
	f.Fuzz(func(t *testing.T, text string) {
		var out strings.Builder
		if JSON(&out, text, Options{}) == nil && strings.ContainsFunc(out.String(), func(r rune) bool { return r != '\n' && unicode.IsControl(r) }) {
			t.Errorf("printed %q", &out)
		}
	})
}
