package jsonkeys

import (
	"strings"
	"testing"
)

func TestOutlineLeavesOutOnlyLongStrings(t *testing.T) {
	long := strings.Repeat(`a\"`, longString)
	for name, c := range map[string]struct{ text, want string }{
		"a short text":       {`{"a":"b\""}`, `{"a":"b\""}`},
		"two long strings":   {`{"a":"` + long + `","A":["c\\","` + long + `"]}`, `{"a":"","A":["c\\",""]}`},
		"an unclosed string": {`{"a":"` + long, `{"a":"` + long},
		"a final backslash":  {`"` + long + `\`, `"` + long + `\`},
	} {
		if got := string(Outline([]byte(c.text))); got != c.want {
			t.Errorf("%s: got %.60s, want %.60s", name, got, c.want)
		}
	}
}
