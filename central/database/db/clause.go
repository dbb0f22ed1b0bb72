package db

import (
	"reflect"
	"strconv"
	"strings"

	"meridian/internal/pure/invariant"
)

// This file builds the WHERE clause of a list from its filters. Values always travel as arguments.

// Where is conditions that must all hold. The zero value holds for every row.
type Where struct {
	// Args are the statement's arguments. They may begin with those that the statement numbers itself.
	Args []any

	conditions []string
}

// Arg adds an argument, such as a LIMIT, and returns its placeholder.
func (w *Where) Arg(value any) string {
	w.Args = append(w.Args, value)
	return "$" + strconv.Itoa(len(w.Args))
}

// And adds a condition, in which each ? stands for the next argument.
func (w *Where) And(condition string, args ...any) {
	parts := strings.Split(condition, "?")
	invariant.Check(len(parts) == len(args)+1, "%d arguments for the condition %s", len(args), condition)
	for i, arg := range args {
		parts[i] += w.Arg(arg)
	}
	w.conditions = append(w.conditions, "("+strings.Join(parts, "")+")")
}

// Filter adds a condition with one ?, unless the filter is not set: its value is zero or an empty list.
func (w *Where) Filter(condition string, value any) {
	v := reflect.ValueOf(value)
	if v.IsValid() && !v.IsZero() && (v.Kind() != reflect.Slice || v.Len() > 0) {
		w.And(condition, value)
	}
}

// After adds the condition that continues a list from a Cursor, such as `(at, id) < (?, ?)`.
// key has a pointer of the right type for each part of the cursor. An empty cursor adds nothing.
func (w *Where) After(cursor, condition string, key ...any) error {
	if err := ParseCursor(cursor, key...); err != nil || cursor == "" {
		return err
	}
	w.And(condition, Column(key, func(p any) any { return reflect.ValueOf(p).Elem().Interface() })...)
	return nil
}

// SQL returns the conditions, without the word WHERE.
func (w *Where) SQL() string {
	if len(w.conditions) == 0 {
		return "true"
	}
	return strings.Join(w.conditions, " AND ")
}
