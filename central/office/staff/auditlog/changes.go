package auditlog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// field is one value of an entry, before and after. An absent value is empty.
type field struct{ name, before, after string }

func (f field) changed() bool { return f.before != f.after }

// String writes the field on one line.
func (f field) String() string {
	text := f.after
	if f.before != "" {
		text = strings.TrimSpace(f.before + " → " + f.after)
	}
	if f.name == "" {
		return text
	}
	return f.name + ": " + text
}

// fields flattens two JSON values into named fields, the changed ones first.
func fields(before, after json.RawMessage) []field {
	byName := map[string]field{}
	flatten("", decode(before), func(name, text string) { byName[name] = field{name: name, before: text} })
	flatten("", decode(after), func(name, text string) { byName[name] = field{name, byName[name].before, text} })
	var changed, same []field
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if f := byName[name]; f.changed() {
			changed = append(changed, f)
		} else {
			same = append(same, f)
		}
	}
	return append(changed, same...)
}

// decode keeps numbers as they were written.
func decode(text json.RawMessage) (v any) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if d.Decode(&v) != nil {
		return string(text)
	}
	return v
}

// flatten reports each value that is not empty. A list of plain values is one value.
func flatten(name string, v any, report func(name, text string)) {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		for key, item := range v {
			flatten(strings.TrimPrefix(name+"."+key, "."), item, report)
		}
	case []any:
		var plain []string
		for i, item := range v {
			switch item.(type) {
			case map[string]any, []any:
				flatten(fmt.Sprintf("%s[%d]", name, i+1), item, report)
			default:
				plain = append(plain, fmt.Sprint(item))
			}
		}
		flatten(name, strings.Join(plain, ", "), report)
	default:
		if text := fmt.Sprint(v); text != "" {
			report(name, text)
		}
	}
}

// summary lists an entry's changes. With brief, it leaves out technical fields and stops at about one line.
func summary(e Entry, brief bool) string {
	const briefRunes = 110
	var parts []string
	for _, f := range fields(e.Before, e.After) {
		if f.changed() && (!brief || !f.technical()) {
			parts = append(parts, f.String())
		}
	}
	text := []rune(strings.Join(parts, "; "))
	if brief && len(text) > briefRunes {
		return string(text[:briefRunes]) + "…"
	}
	return string(text)
}

// technical reports whether a field is a new id, hash or timestamp.
func (f field) technical() bool {
	return f.before == "" && (uuid.MatchString(f.after) || hashOrTime.MatchString(f.after))
}

var (
	uuid       = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	hashOrTime = regexp.MustCompile(`^([0-9a-f]{32,}|\d{4}-\d\d-\d\dT\S+)$`)
)
