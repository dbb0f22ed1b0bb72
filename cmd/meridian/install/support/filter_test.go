//meridian:norace

package support

import (
	"strings"
	"testing"
)

const program = "\x00\x01 the login of a node was refused: level time error region took from account \x02"

func TestFilterKeepsOnlyTheProgramsWords(t *testing.T) {
	f := newFilter([]byte(program))
	f.allow("region: north\nhttp: 127.0.1.1:8090\n")
	const harmless = `time=2026-12-01T10:00:00.123Z level=WARN msg="the login was refused" region=north took=1.5s from=127.0.1.1:8090 node=3 edge/node.go:42`
	if got := f.apply(harmless); got != harmless {
		t.Errorf("got %s", got)
	}
	for _, personal := range []string{
		"apetrova", "Петрова", "ليلى", "Account", "anna@example.com", "+447700900123", "7700900123", "100234", "10.1.2.3", "10.1.2.3:1812",
		"2001:db8::1", "a::1", "02-00-00-00-00-01", "user000001", "/v1/account/acc000001", "login.petrova",
	} {
		got := f.apply(`error="the login ` + personal + ` was refused" login=` + personal)
		_, pseudonym, _ := strings.Cut(got, "login=")
		if !strings.HasPrefix(pseudonym, "#") || got != `error="the login `+pseudonym+` was refused" login=`+pseudonym {
			t.Errorf("%s: got %s", personal, got)
		}
	}
	if other := newFilter([]byte(program)); other.apply("apetrova") == f.apply("apetrova") {
		t.Error("two bundles share a pseudonym")
	}
}

func FuzzFilter(f *testing.F) {
	f.Add("login=", ` was "refused"`)
	f.Add("\xff::", ".:")
	filter := newFilter([]byte(program))
	f.Fuzz(func(t *testing.T, before, after string) {
		text := before + "Петрова" + after
		got := filter.apply(text)
		if strings.Contains(got, "Петрова") || strings.Count(got, "\n") != strings.Count(text, "\n") {
			t.Errorf("%q became %q", text, got)
		}
	})
}
