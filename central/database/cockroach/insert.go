package cockroach

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/internal/pure/invariant"
)

var parameter = regexp.MustCompile(`\$\d+`)

// Insert runs an INSERT of one row. The rows of a batch share the statement: see package readahead. All its parameters
// must be in VALUES (…), which must have no parentheses within it.
func Insert(ctx context.Context, t store.Tx, what, sql string, args ...any) error {
	return readahead.Write(ctx, t, sql, [][]any{args}, func(rows [][]any) error {
		_, err := Exec(ctx, t, what, repeatValues(sql, len(args), len(rows)), slices.Concat(rows...)...)
		return err
	})
}

// repeatValues turns an INSERT of one row with some parameters into one of several rows.
func repeatValues(sql string, params, rows int) string {
	if rows == 1 {
		return sql
	}
	head, rest, found := strings.Cut(sql, "VALUES (")
	values, tail, _ := strings.Cut(rest, ")")
	invariant.Check(found && !strings.Contains(values, "(") && !strings.Contains(head+tail, "$"), "not a plain INSERT")
	all := make([]string, rows)
	for i := range all {
		all[i] = parameter.ReplaceAllStringFunc(values, func(param string) string {
			n, _ := strconv.Atoi(param[1:]) // only digits match
			return "$" + strconv.Itoa(i*params+n)
		})
	}
	return head + "VALUES (" + strings.Join(all, "), (") + ")" + tail
}
