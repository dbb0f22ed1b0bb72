// Package dataset reads any table as training data. It decides from a column's name and values, never from the labels,
// whether the column holds numbers, categories or identifiers.
package dataset

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"meridian/central/office/insight/churn/logit"
	"meridian/internal/format/tabular"
)

// Limits of a table, which is held in memory.
const (
	MaxBytes   = 128 << 20
	MaxColumns = 1000
	MaxCells   = 12_000_000
)

// Options say what to read. Each is a flag of the same name.
type Options struct {
	tabular.Options
	Label    string   // the column with the outcome
	Positive string   // its value for a customer who left, if that is not a word for yes
	Group    string   // the column whose equal values stay in one fold; by default, a customer's id
	Ignore   []string // columns to leave out
}

// Set is a table that is ready for training.
type Set struct {
	logit.Data
	Groups   []string // for logit.CrossValidate
	Skipped  []Skipped
	Warnings []*tabular.Error
}

// Skipped is a column that is not an input.
type Skipped struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
}

// Read reads a CSV or XLSX file. name is for messages.
func Read(ctx context.Context, name string, src io.Reader, o Options) (*Set, error) {
	file, err := io.ReadAll(io.LimitReader(tabular.Interruptible(ctx, src), MaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if len(file) > MaxBytes {
		return nil, tooLarge(name, MaxBytes>>20, "MiB")
	}
	schema, columns, err := readHeader(ctx, name, file, &o)
	if err != nil {
		return nil, err
	}
	r, err := tabular.Open(ctx, name, bytes.NewReader(file), schema, o.Options)
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }()
	s := &Set{}
	if err := s.readRows(name, r, columns, &o); err != nil {
		return nil, err
	}
	s.Warnings = append(s.Warnings, r.Warnings()...)
	if n := logit.Positives(s.Labels); n == 0 || n == len(s.Labels) {
		return nil, &tabular.Error{File: name, Column: o.Label, What: fmt.Sprintf("%d of %d rows are of customers who left", n, len(s.Labels)),
			Remedy: "the table needs both outcomes; check --label and --positive"}
	}
	for _, c := range columns {
		if err := s.add(c); err != nil {
			return nil, err
		}
	}
	if len(s.Columns) == 0 {
		return nil, &tabular.Error{File: name, What: "no column can be an input", Remedy: "add columns that are neither identifiers nor constant"}
	}
	return s, nil
}

func tooLarge(name string, limit int, unit string) error {
	return &tabular.Error{File: name, What: fmt.Sprintf("the table has more than %d %s", limit, unit), Remedy: "evaluate a part of it"}
}

// readHeader finds the header by the columns that the options name. All others are candidates for inputs.
func readHeader(ctx context.Context, name string, file []byte, o *Options) (schema tabular.Schema, columns []*column, _ error) {
	schema.AssumePoint = true
	for _, named := range append([]string{o.Label, o.Group}, o.Ignore...) {
		if named != "" {
			schema.Columns = append(schema.Columns, tabular.Column{Name: named, Required: true})
		}
	}
	r, err := tabular.Open(ctx, name, bytes.NewReader(file), schema, o.Options)
	if e, ok := errors.AsType[*tabular.Error](err); ok && e.What == "no header row was found" {
		e.What, e.Remedy = fmt.Sprintf("no header has the column %q", o.Label), "check --label; if it is right, pass --separator or --encoding"
	}
	if err != nil {
		return schema, nil, err
	}
	defer func() { _ = r.Close() }()
	for _, header := range r.Ignored() {
		if strings.ContainsFunc(header, func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }) {
			schema.Columns = append(schema.Columns, tabular.Column{Name: header})
			columns = append(columns, &column{Column: logit.Column{Name: header}, seen: map[string]value{}})
		}
	}
	if len(columns) > MaxColumns {
		return schema, nil, tooLarge(name, MaxColumns, "columns")
	}
	return schema, columns, nil
}

func (s *Set) readRows(name string, r *tabular.Reader, columns []*column, o *Options) error {
	unlabelled := 0
	for row, err := range r.Rows() {
		switch {
		case err != nil:
			return err
		case row.Err != nil:
			return row.Err
		case (len(s.Labels)+1)*len(columns) > MaxCells:
			return tooLarge(name, MaxCells, "cells")
		case blank(strings.ToLower(row.Text(o.Label))):
			unlabelled++
			continue
		}
		left, err := label(row, o)
		if err != nil {
			return err
		}
		if s.Labels = append(s.Labels, left); o.Group != "" {
			s.Groups = append(s.Groups, row.Text(o.Group))
		}
		for _, c := range columns {
			c.read(row)
		}
	}
	if unlabelled > 0 {
		s.Warnings = append(s.Warnings, &tabular.Error{File: name, Column: o.Label, What: fmt.Sprintf("rows without a label were left out: %d", unlabelled)})
	}
	return nil
}

func label(row *tabular.Row, o *Options) (bool, error) {
	text := strings.TrimSuffix(strings.ToLower(row.Text(o.Label)), ".")
	switch {
	case o.Positive != "":
		return strings.EqualFold(text, strings.TrimSuffix(o.Positive, ".")), nil
	case slices.Contains([]string{"true", "t", "yes", "+1", "1.0", "1,0", "churn", "churned"}, text):
		return true, nil
	case slices.Contains([]string{"false", "f", "no", "-1", "0.0", "0,0", "stayed"}, text):
		return false, nil
	}
	left, err := row.Bool(o.Label)
	if err != nil {
		return false, row.Problem(o.Label, "is neither yes nor no", "pass --positive with the value of customers who left")
	}
	return left, nil
}

func blank(lower string) bool {
	return slices.Contains([]string{"", "na", "n/a", "#n/a", "nan", "null", `\n`, "?", "-"}, lower)
}
