package cdr

import (
	"bufio"
	"cmp"
	"encoding/csv"
	"slices"
	"strings"
)

// split returns the cells of a line, and whether its quotes leave no doubt about them. FreeSWITCH puts a value between
// quotes without escaping those in it, and a caller chooses its own name.
func (l *Layout) split(text string, buffer *bufio.Reader) (cells []string, certain bool) {
	comma := cmp.Or(map[string]rune{"semicolon": ';', "tab": '\t', "pipe": '|'}[l.Separator], ',')
	if text = strings.TrimRight(text, " \r"); l.Format == FreeSWITCH && len(text) > 1 && text[0] == '"' && text[len(text)-1] == '"' {
		if cells = splitFromEnd(text[1:len(text)-1], `"`+string(comma)+`"`); len(cells) == freeSWITCHWidth {
			return cells, true
		}
	}
	buffer.Reset(strings.NewReader(text))
	r := csv.NewReader(buffer)
	r.Comma, r.TrimLeadingSpace = comma, comma != '\t'
	if cells, err := r.Read(); err == nil {
		return cells, true
	}
	return splitUnescaped(text, string(comma))
}

// splitFromEnd leaves a doubtful quote or comma to the earlier cell: the first one is the caller's name.
func splitFromEnd(text, separator string) (cells []string) {
	for at := strings.LastIndex(text, separator); at >= 0; at = strings.LastIndex(text, separator) {
		cells, text = append(cells, text[at+len(separator):]), text[:at]
	}
	cells = append(cells, text)
	slices.Reverse(cells)
	return cells
}

// splitUnescaped ends a quoted cell at the first quote that a separator follows. If that was too early, the rest of the
// cell ends with a quote that nothing has opened.
func splitUnescaped(text, separator string) (cells []string, certain bool) {
	certain = true
	for more := true; more; {
		var cell string
		if inner, quoted := strings.CutPrefix(strings.TrimLeft(text, " "), `"`); quoted {
			if cell, text, more = strings.Cut(inner, `"`+separator); !more {
				cell, quoted = strings.CutSuffix(cell, `"`)
				certain = certain && quoted
			}
		} else {
			cell, text, more = strings.Cut(text, separator)
			certain = certain && !strings.HasSuffix(cell, `"`)
		}
		cells = append(cells, cell)
	}
	return cells, certain
}

// separatorOf names a separator that would give a line so many columns, or returns "".
func separatorOf(text string, columns int) string {
	for _, s := range [...][2]string{{";", "semicolon"}, {"\t", "tab"}, {"|", "pipe"}, {",", "comma"}} {
		if strings.Count(text, s[0]) >= max(columns-1, 1) {
			return s[1]
		}
	}
	return ""
}
