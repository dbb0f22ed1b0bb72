package render

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
)

// maxDepth bounds the nesting of a response. The APIs use fewer than ten levels.
const maxDepth = 64

// object is a JSON object whose fields keep their order. A value is an object, a []any, a string, a
// json.Number, a bool or nil.
type object []field

type field struct {
	key   string
	value any
}

func (o object) get(key string) any {
	for _, f := range o {
		if strings.EqualFold(f.key, key) {
			return f.value
		}
	}
	return nil
}

// parse reads exactly one JSON value.
func parse(text string) (any, error) {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	v, err := parseValue(d, 0)
	if err != nil {
		return nil, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("text follows the JSON value")
	}
	return v, nil
}

func parseValue(d *json.Decoder, depth int) (any, error) {
	token, err := d.Token()
	open, nested := token.(json.Delim)
	if err != nil || !nested {
		return token, err
	}
	if depth == maxDepth {
		return nil, errors.New("the JSON value is nested too deeply")
	}
	fields, items := object{}, []any{}
	for d.More() {
		var key json.Token
		if open == '{' {
			if key, err = d.Token(); err != nil {
				return nil, err
			}
		}
		v, err := parseValue(d, depth+1)
		if err != nil {
			return nil, err
		}
		if name, ok := key.(string); ok {
			fields = append(fields, field{name, v})
		} else {
			items = append(items, v)
		}
	}
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	if open == '{' {
		return fields, nil
	}
	return items, nil
}
