package extract

import (
	"fmt"
	"slices"
	"testing"
	"time"
	"unicode/utf8"

	"meridian/internal/takeover/pack"
)

// Any text parses without a panic, and any bytes survive as a quoted value that is wrapped over lines.
func FuzzRouterOS(f *testing.F) {
	for _, seed := range []string{"/ppp secret\r\nadd name=a password=\"\\D2\\\r\n  \\_\"", "/ppp/profile/set [ find ] rate-limit=1M", `\`, `/=`, `""`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for c := range commands(text) {
			if c.line < 1 {
				t.Fatalf("%+v has no line", c)
			}
		}
		script := []byte(`/ppp secret add password="`)
		for i, b := range []byte(text) {
			if b <= ' ' || b == '"' || b == '\\' {
				script = fmt.Appendf(script, `\%02X`, b)
			} else {
				script = append(script, b)
			}
			if i%7 == 0 {
				script = append(script, "\\\r\n    "...)
			}
		}
		if got := slices.Collect(commands(string(script) + `"`)); len(got) != 1 || got[0].err != nil || got[0].values["password"] != text {
			t.Fatalf("got %+v", got)
		}
	})
}

func FuzzValues(f *testing.F) {
	for _, seed := range []string{"1.2e-13", "-0,5", "1e999", "5M/20M", "31 Dec 9999", "Ð˜Ð²", "\xc8\xe2", "4111111111111111"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		x := &extraction{}
		if a, ok := x.amount(text); !ok && a != 0 {
			t.Errorf("amount %v", a)
		}
		if down, up, _ := rateLimit(text); down < 0 || up < 0 {
			t.Errorf("speed %d/%d", down, up)
		}
		if at, _ := expiration(text, time.UTC); at.UTC().Year() > 9999 {
			t.Errorf("expiration %v", at)
		}
		if got := withoutCards(x.decode(text, func() pack.Origin { return pack.Origin{} })); !utf8.ValidString(got) {
			t.Errorf("text %q", got)
		}
	})
}

// Whatever the file, each query is a SELECT that stays the same when the file is written again.
func FuzzQueryFile(f *testing.F) {
	f.Add(QueryTemplate)
	for _, system := range QuerySystems() {
		f.Add(SystemQueries(system))
	}
	f.Add("\ufeff--TABLE : Customers\r\n/* a */ (select 1)\r-- table: accounts\n# b\nWITH\n-- table: subscriptions\nSELECT")
	f.Fuzz(func(t *testing.T, file string) {
		parsed, err := parseQueries(file)
		if err != nil {
			return
		}
		queries := parsed.queries
		written := []byte("\ufeff")
		for table, q := range queries {
			written = fmt.Appendf(written, "-- table: %s\n%s\n", table, q.sql)
		}
		again, err := parseQueries(string(written))
		for table, q := range queries {
			if q.line < 1 || !selectStatement.MatchString(q.sql) || again.queries[table].sql != q.sql {
				t.Fatalf("%s: %+v became %+v, %v", table, q, again.queries[table], err)
			}
		}
	})
}
