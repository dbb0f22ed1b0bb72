package sheet

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml/token"
)

// Limits of input files, in bytes.
const (
	MaxFileBytes  = 8 << 20  // a catalog file
	MaxTableBytes = 24 << 20 // a prefix table
)

// Limits that are checked before a document is parsed. The YAML parser takes about a kilobyte for each value, and time
// that is quadratic in the keys of a mapping.
const (
	maxSeparators = 500_000
	maxKeys       = 2 * maxFaults // of one mapping
	maxKeyBytes   = 1024          // YAML's own limit for a key without "?"
)

// tooLarge is the error for a catalog file past MaxFileBytes.
func tooLarge(name string) Faults {
	return Faults{{
		File: name, Line: 1, Column: 1, What: fmt.Sprintf("the file is larger than the limit of %d MiB", MaxFileBytes>>20),
		Remedy: "split it into several files, and move long prefix lists into a shared table",
	}}
}

// separators estimates the number of values in a document without parsing it.
func separators(document string) int {
	n := 0
	for _, s := range [...]string{",", ":", "- ", "-\n", "-\r", "? ", "[", "{", "&", "*", "#"} {
		n += strings.Count(document, s)
	}
	return n
}

// excessKey returns the first key that is too long, or one too many for its block mapping, and says which.
func excessKey(tokens token.Tokens) (*token.Token, string) {
	type level struct{ column, keys int }
	var open []level
	closeBeyond := func(column int) {
		for len(open) > 0 && open[len(open)-1].column > column {
			open = open[:len(open)-1]
		}
	}
	brackets := 0
	for _, t := range tokens {
		switch {
		case t.Type == token.SequenceStartType, t.Type == token.MappingStartType:
			brackets++
		case t.Type == token.SequenceEndType, t.Type == token.MappingEndType:
			brackets--
		case t.Type == token.SequenceEntryType:
			closeBeyond(t.Position.Column)
		case t.Type != token.MappingValueType || t.Prev == nil:
		case len(t.Prev.Value) > maxKeyBytes:
			return t.Prev, fmt.Sprintf("a field name is longer than %d bytes", maxKeyBytes)
		case brackets <= 0:
			column := t.Prev.Position.Column
			if closeBeyond(column); len(open) == 0 || open[len(open)-1].column < column {
				open = append(open, level{column: column})
			}
			last := &open[len(open)-1]
			if last.keys++; last.keys > maxKeys {
				return t.Prev, fmt.Sprintf("a mapping has more than %d fields", maxKeys)
			}
		}
	}
	return nil, ""
}
