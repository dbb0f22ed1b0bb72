// Package jsonkeys refuses JSON in which an object repeats a key.
//
// encoding/json matches keys to fields in any letter case and keeps the last value. A proxy, a
// reviewer or a log may read the first, so {"amount":"1.00","AMOUNT":"800.00"} has two meanings.
//
// Every object is treated as a struct. A body with a map whose keys may differ in case only needs
// another check.
package jsonkeys

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode"

	"meridian/internal/format/bounded"
)

// RepeatedError names a key that occurs twice in one object.
type RepeatedError struct {
	Path  string // of the first occurrence, such as rows[2].amount
	First string // the key as it was first written, with escapes decoded
	Again string // the key as it was repeated
}

// Error names the key in both spellings.
func (e *RepeatedError) Error() string {
	if e.First == e.Again {
		return fmt.Sprintf("the key %.64q is repeated", e.First)
	}
	return fmt.Sprintf("the key %.64q is repeated as %.64q", e.First, e.Again)
}

// Decode reads the first JSON value of r into a struct. It refuses unknown fields, repeated
// keys, and what bounded.CheckJSON refuses. The caller limits the size of r.
func Decode(r io.Reader, into any) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	d, err := bounded.JSONDecoder(data)
	if err != nil {
		return err
	}
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if repeated := Find(data); repeated != nil {
		return repeated
	}
	return nil
}

// container is an open object or array.
type container struct {
	keys    map[string]string // first spelling by folded key; nil in an array
	key     string            // of the current member
	inValue bool              // the key has been read, and its value has not ended
	index   int               // of the current element
}

// Find returns the first repeated key in the first JSON value of data, or nil. It stops at a
// syntax error, which is for the caller's decoder to report.
func Find(data []byte) *RepeatedError {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber() // a number too large for a float must not end the search
	var open []container
	for {
		token, err := d.Token()
		if err != nil {
			return nil //nolint:nilerr // the result is a finding; syntax is the decoder's concern
		}
		last := len(open) - 1
		if key, ok := token.(string); ok && last >= 0 && open[last].keys != nil && !open[last].inValue {
			c, folded := &open[last], fold(key)
			if first, seen := c.keys[folded]; seen {
				c.key = first
				return &RepeatedError{Path: path(open), First: first, Again: key}
			}
			c.keys[folded], c.key, c.inValue = key, key, true
			continue
		}
		switch token {
		case json.Delim('{'):
			open = append(open, container{keys: map[string]string{}})
			continue
		case json.Delim('['):
			open = append(open, container{})
			continue
		case json.Delim('}'), json.Delim(']'):
			open = open[:last]
		}
		if len(open) == 0 {
			return nil
		}
		parent := &open[len(open)-1]
		parent.inValue = false
		parent.index++
	}
}

func path(open []container) string {
	var b strings.Builder
	for i, c := range open {
		switch {
		case c.keys == nil:
			fmt.Fprintf(&b, "[%d]", c.index)
		case i > 0:
			b.WriteString("." + c.key)
		default:
			b.WriteString(c.key)
		}
	}
	return b.String()
}

// fold gives two keys the same form exactly when encoding/json takes them for one field. That is
// Unicode simple folding, in which the Kelvin sign is a K and the long s is an S.
func fold(key string) string {
	return strings.Map(func(r rune) rune {
		least := r
		for next := unicode.SimpleFold(r); next != r; next = unicode.SimpleFold(next) {
			least = min(least, next)
		}
		return least
	}, key)
}
