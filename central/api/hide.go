package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/internal/pure/invariant"
)

// hide removes the fields whose `needs` tag names a permission that the user lacks. It works on
// the JSON, so it also covers a stored response that is replayed.
func (r *Route) hide(body []byte, user access.Principal) ([]byte, error) {
	if !slices.ContainsFunc(r.needs, func(p access.Permission) bool { return !user.Can(p) }) {
		return body, nil
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	var value any
	if err := d.Decode(&value); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", r.Pattern(), err)
	}
	prune(r.Out, value, user)
	body, err := json.Marshal(value)
	return append(body, '\n'), err
}

func prune(t reflect.Type, value any, user access.Principal) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch value := value.(type) {
	case []any:
		if t.Kind() == reflect.Slice || t.Kind() == reflect.Array {
			for _, item := range value {
				prune(t.Elem(), item, user)
			}
		}
	case map[string]any:
		if t.Kind() == reflect.Map {
			for _, item := range value {
				prune(t.Elem(), item, user)
			}
		} else if t.Kind() == reflect.Struct {
			pruneFields(t, value, user)
		}
	}
}

func pruneFields(t reflect.Type, object map[string]any, user access.Principal) {
	for _, f := range reflect.VisibleFields(t) {
		name, ok := jsonName(f)
		if !ok {
			continue
		}
		if slices.ContainsFunc(needsOf(f), func(p access.Permission) bool { return !user.Can(p) }) {
			delete(object, name)
		}
		prune(f.Type, object[name], user)
	}
}

// jsonName returns the key of a field. An embedded struct has none: its fields stand for it.
func jsonName(f reflect.StructField) (string, bool) {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	if name == "-" || (f.Anonymous && name == "") || !f.IsExported() {
		return "", false
	}
	return cmp.Or(name, f.Name), true
}

func needsOf(f reflect.StructField) (out []access.Permission) {
	for name := range strings.FieldsFuncSeq(f.Tag.Get("needs"), func(c rune) bool { return c == ',' }) {
		out = append(out, access.Permission(name))
	}
	return out
}

// neededBy lists the permissions that the fields of t ask for, at any depth.
func neededBy(t reflect.Type, seen map[reflect.Type]bool) (out []access.Permission) {
	if t == nil || seen[t] {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return neededBy(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			for _, p := range needsOf(f) {
				invariant.Check(p.Known(), "%s.%s needs an unknown permission", t, f.Name)
				invariant.Check(!f.Anonymous, "%s.%s is embedded: put the needs tag on its fields", t, f.Name)
			}
			out = slices.Concat(out, needsOf(f), neededBy(f.Type, seen))
		}
	default:
	}
	return out
}
