package acceptance

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// decodeExactly decodes JSON without rounding its numbers. Any other text is returned as a string.
func decodeExactly(text string) (v any) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	if !json.Valid([]byte(text)) || d.Decode(&v) != nil {
		return text
	}
	return v
}

// lostOrChanged lists where after differs from before. An added field is no difference, but an added item is.
func lostOrChanged(at string, before, after any) (found []string) {
	switch before := before.(type) {
	case map[string]any:
		if after, is := after.(map[string]any); is {
			for _, field := range slices.Sorted(maps.Keys(before)) {
				if value, has := after[field]; has {
					found = append(found, lostOrChanged(at+"."+field, before[field], value)...)
				} else {
					found = append(found, at+"."+field+" is lost")
				}
			}
			return found
		}
	case []any:
		if after, is := after.([]any); is {
			if len(before) != len(after) {
				return []string{fmt.Sprintf("%s had %d items and has %d", at, len(before), len(after))}
			}
			for i := range before {
				found = append(found, lostOrChanged(fmt.Sprintf("%s[%d]", at, i), before[i], after[i])...)
			}
			return found
		}
	default:
		if before == after {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s was %.200q and is %.200q", at, fmt.Sprint(before), fmt.Sprint(after))}
}

func listed(differences []string) error {
	if len(differences) == 0 {
		return nil
	}
	return fmt.Errorf("%d differences:\n%s", len(differences), strings.Join(differences[:min(len(differences), 2000)], "\n"))
}

func TestAResponseMayOnlyGainFields(t *testing.T) {
	for _, c := range []struct{ before, after, want string }{
		{`{"a":[{"b":1}],"c":null}`, `{"a":[{"b":1,"new":2}],"c":null,"new":3}`, ``},
		{`{"a":[{"b":null}]}`, `{"a":[{}]}`, `.a[0].b is lost`},
		{`{"a":"1.00"}`, `{"a":"1.01"}`, `.a was "1.00" and is "1.01"`},
		{`{"a":"1"}`, `{"a":1}`, `.a was "1" and is "1"`},
		{`[9007199254740992]`, `[9007199254740993]`, `[0] was "9007199254740992" and is "9007199254740993"`},
		{`{"a":[1,2]}`, `{"a":[1]}`, `.a had 2 items and has 1`},
		{`{"a":[1]}`, `{"a":[1,1]}`, `.a had 1 items and has 2`},
		{`{"a":[]}`, `{"a":null}`, `.a was "[]" and is "<nil>"`},
		{`{"a":1}`, `{"a":{}}`, `.a was "1" and is "map[]"`},
		{`1,a`, `1,b`, ` was "1,a" and is "1,b"`},
	} {
		got := strings.Join(lostOrChanged("", decodeExactly(c.before), decodeExactly(c.after)), "; ")
		if got != c.want {
			t.Errorf("%s to %s: %q, want %q", c.before, c.after, got, c.want)
		}
	}
}
