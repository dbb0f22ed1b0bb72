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
	maxPathBytes  = 64 << 20      // the parser keeps the whole path of each token
	maxRepeated   = 1_000_000     // values that aliases stand for, in all documents of a file
	aliasedText   = 32            // bytes of an aliased text that count as one value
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

// excessNesting returns the first token that is nested too deeply, or whose path is one too many, and says which.
func excessNesting(tokens token.Tokens) (_ *token.Token, what, remedy string) {
	type level struct{ column, path int } // column is 0 for a bracket; path is in bytes
	open, brackets, total := []level{{}}, 0, 0
	// enter closes the block levels that end at a column, and opens one.
	enter := func(column, name int) {
		for open[len(open)-1].column >= column && column > 0 {
			open = open[:len(open)-1]
		}
		open = append(open, level{column, open[len(open)-1].path + name})
	}
	const index = len("[1000]")
	for _, t := range tokens {
		switch {
		case t.Type == token.SequenceStartType, t.Type == token.MappingStartType:
			brackets++
			enter(0, index)
		case t.Type == token.SequenceEndType, t.Type == token.MappingEndType:
			for brackets > 0 {
				closed := open[len(open)-1]
				if open = open[:len(open)-1]; closed.column == 0 {
					brackets--
					break
				}
			}
		case t.Type == token.CollectEntryType:
			for brackets > 0 && open[len(open)-1].column > 0 {
				open = open[:len(open)-1]
			}
		case t.Type == token.SequenceEntryType, t.Type == token.MappingKeyType:
			enter(2*t.Position.Column+1, index) // a list may stand in the column of its key
		case t.Type == token.MappingValueType && t.Prev != nil:
			enter(2*max(t.Prev.Position.Column, 1), len(t.Prev.Value)+1)
		}
		if total += open[len(open)-1].path; len(open) > 8*maxDepth {
			return t, "is nested too deeply", fmt.Sprintf("nest at most %d levels", maxDepth)
		}
		if total > maxPathBytes {
			return t, fmt.Sprintf("the paths of the document's values are longer than %d MiB together", maxPathBytes>>20), "remove the unknown fields"
		}
	}
	return nil, "", ""
}

// tooDense refuses a file with far more values than a catalog of its size has, and so bounds the memory for a request.
func tooDense(chunks []chunk, faults *sink) bool {
	const free, bytesEach = 100_000, 10
	found, size := 0, 0
	for _, c := range chunks {
		if n := separators(c.text); n <= maxSeparators { // build refuses the others unread
			found, size = found+n, size+len(c.text)
		}
	}
	most := free + size/bytesEach
	if found > most {
		faults.add(1, 1, "", "", fmt.Sprintf("the file has more than %d separators such as , and :, the limit for its size", most),
			"split it into several files, and move long prefix lists into a shared table")
	}
	return found > most
}
