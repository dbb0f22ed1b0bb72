package sheet

import (
	"bytes"
	"encoding/json"

	"meridian/internal/pure/invariant"
)

// Schema is the language as a JSON Schema (draft 2020-12) of one offering or a
// list of them: what an editor needs to help while a sheet is written. It is made
// from the reader's own table. What depends on other fields (names that refer to
// others, the unit of a measure, limits) is checked by the reader alone.
func Schema() []byte {
	defs := map[string]any{}
	for _, t := range language() {
		properties, required := map[string]any{}, []string{}
		for i := range t.fields {
			f := &t.fields[i]
			properties[f.name] = schemaOf(f)
			if f.required && f.setBy == "" {
				required = append(required, f.name)
			}
		}
		def := map[string]any{"type": "object", "description": t.doc, "additionalProperties": false, "properties": properties}
		if len(required) > 0 {
			def["required"] = required
		}
		defs[t.name] = def
	}
	offering := map[string]any{"$ref": "#/$defs/offering"}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(map[string]any{
		"$schema": "https://json-schema.org/draft/2020-12/schema",
		"title":   "Catalog file",
		"oneOf":   []any{offering, map[string]any{"type": "array", "minItems": 1, "maxItems": MaxOfferings, "items": offering}},
		"$defs":   defs,
	})
	invariant.Check(err == nil, "schema: %v", err)
	return b.Bytes()
}

func schemaOf(f *field) map[string]any {
	s := formSchema(f)
	if f.many {
		s = map[string]any{"type": "array", "items": s}
	}
	s["description"] = f.doc
	return s
}

// formSchema is the shape of one value. Patterns accept what the reader's parsers
// accept, and little more.
func formSchema(f *field) map[string]any {
	pattern := func(p string) map[string]any { return map[string]any{"type": "string", "pattern": "^(" + p + ")$"} }
	const decimals, times = `-?[0-9]+(\.[0-9]{1,6})?`, `[smhd]|(sec|min)|(second|minute|hour|day)s?`
	switch f.form {
	case choice:
		return map[string]any{"enum": f.choices}
	case count:
		return map[string]any{"type": []string{"string", "integer"}, "pattern": "^-?[0-9]+$"}
	case yesNo:
		return map[string]any{"type": "boolean"}
	case amount:
		return decimalOr(decimals)
	case instant:
		return pattern(`[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]+(Z|[+-][0-9:]+))?`)
	case clock:
		return pattern(`[0-2]?[0-9]:[0-5][0-9](:[0-5][0-9])?`)
	case span:
		return numberOr(`[0-9]+(\.[0-9]{1,6})? ?(` + times + `)?`)
	case speed:
		return numberOr(`[0-9]+(\.[0-9]{1,6})? ?([kMG]?bit(/s)?|[kMG]bps)?`)
	case measure:
		return decimalOr(`[0-9]+(\.[0-9]{1,6})? ?([kKMGT]i?B|B|` + times + `)?`)
	case threshold:
		return decimalOr(`[0-9]+(\.[0-9]{1,6})? ?([kKMGT]i?B|B|` + times + `|%)?`)
	case percent:
		return pattern(`[0-9]+(\.[0-9]{1,4})? ?%`)
	case price:
		return decimalOr(`[0-9]+(\.[0-9]{1,12})?( per .+| ?/ ?.+| ?%)?`)
	case ratio:
		return decimalOr(`[0-9]+(\.[0-9]{1,6})?( ?/ ?[0-9]+)?`)
	case period:
		return pattern(`([0-9]+ )?(days?|weeks?|half-months?|months?|years?)|daily|weekly|monthly|quarter(ly)?|yearly`)
	case digits:
		return numberOr(`\+?[0-9]+`)
	case date:
		return map[string]any{"type": "string", "format": "date"}
	case weekday:
		const day = `([Mm]on|[Tt]ue|[Ww]ed|[Tt]hu|[Ff]ri|[Ss]at|[Ss]un)[a-z]*`
		return pattern(day + `(-` + day + `)?`)
	case record:
		return map[string]any{"$ref": "#/$defs/" + f.of}
	case csvFile:
		return pattern(`([^/\\\n]+|[^\n]*\n(.|\n)*)`)
	}
	return map[string]any{"type": "string"}
}

func numberOr(p string) map[string]any {
	return map[string]any{"type": []string{"string", "integer"}, "pattern": "^" + p + "$", "minimum": 0}
}

func decimalOr(p string) map[string]any {
	m := numberOr(p)
	m["type"] = []string{"string", "number"}
	return m
}
