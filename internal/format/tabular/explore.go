package tabular

import (
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Headers returns the column names of a table whose layout is not known. Of the first rows, the header is the earliest
// that has the most cells with a letter.
func Headers(ctx context.Context, name string, src io.Reader, options Options) ([]string, error) {
	r, err := Open(ctx, name, src, Schema{anyColumns: true}, options)
	if err != nil {
		return nil, err
	}
	var headers []string
	for _, cell := range r.header.cells {
		if cell = Clean(cell); cell != "" {
			headers = append(headers, cell)
		}
	}
	return headers, r.Close()
}

func wordCells(cells []string) map[string]int {
	index := map[string]int{}
	for i, cell := range cells {
		if strings.ContainsFunc(cell, unicode.IsLetter) {
			index[strconv.Itoa(i)] = i
		}
	}
	return index
}

// Sample returns the filled cells below a header, from the first rows. The column may be an ignored one.
func (r *Reader) Sample(header string) (cells []string) {
	at := slices.IndexFunc(r.header.cells, func(cell string) bool { return Clean(cell) == header })
	for _, rec := range r.sample {
		if at >= 0 && at < len(rec.cells) && Clean(rec.cells[at]) != "" {
			cells = append(cells, Clean(rec.cells[at]))
		}
	}
	return cells
}
