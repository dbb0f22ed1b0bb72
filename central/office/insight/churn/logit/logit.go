// Package logit trains and evaluates a penalised logistic regression. It does no I/O, and the same data gives the same
// model.
//
// The model is additive: each column adds to the log-odds, so a score can be explained column by column. A number acts
// through a line that may bend at its quantiles. A category has one weight for each frequent value. Everything that is
// learnt from data, also the quantiles and the frequent values, comes from the training rows alone.
package logit

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
)

const (
	maxLevels    = 100 // of a category; rarer values share one weight
	minLevelRows = 5
)

// ErrOneClass is returned when all training rows have the same label.
var ErrOneClass = errors.New("training needs rows of both outcomes")

// Column is one input, with a value for each row. It has either Numbers or Categories.
type Column struct {
	Name       string
	Numbers    []float64 // finite, or NaN for a blank
	Categories []string
}

// Data is a table of inputs and outcomes. Scoring needs no Labels.
type Data struct {
	Columns []Column
	Labels  []bool
}

// term is what the model knows of one column. Its weights are those of its knots or levels, then one for other values.
type term struct {
	knots  []float64
	levels map[string]int
	first  int     // its first weight
	mean   float64 // of its effect on the training rows
	median float64
}

func (t *term) size() int { return len(t.knots) + len(t.levels) + 1 }

// cell is a value as a mix of two neighbouring weights.
type cell struct {
	index int32
	next  float32 // the share of the weight after index
}

func (c cell) of(w []float64) float64 { return w[c.index] + float64(c.next)*(w[c.index+1]-w[c.index]) }

func (t *term) encode(c *Column, row int) cell {
	other := cell{index: int32(t.first + t.size() - 1)}
	if c.Categories != nil {
		if level, known := t.levels[c.Categories[row]]; known {
			return cell{index: int32(t.first + level)}
		}
		return other
	}
	x := c.Numbers[row]
	if math.IsNaN(x) || len(t.knots) == 0 {
		return other
	}
	i, _ := slices.BinarySearch(t.knots, x)
	if i == 0 || i == len(t.knots) { // outliers count as the nearest knot
		return cell{index: int32(t.first + max(i-1, 0))}
	}
	return cell{int32(t.first + i - 1), float32((x - t.knots[i-1]) / (t.knots[i] - t.knots[i-1]))}
}

func numericTerm(numbers []float64, rows []int) (t term) {
	var values []float64
	for _, row := range rows {
		if !math.IsNaN(numbers[row]) {
			values = append(values, numbers[row])
		}
	}
	if len(values) == 0 {
		return t
	}
	slices.Sort(values)
	for _, percent := range []int{1, 10, 25, 50, 75, 90, 99} {
		t.knots = append(t.knots, values[len(values)*percent/100])
	}
	if t.knots = slices.Compact(t.knots); len(t.knots) == 1 { // a rare flag
		t.knots = slices.Compact([]float64{values[0], t.knots[0], values[len(values)-1]})
	}
	t.median = values[len(values)/2]
	return t
}

func categoryTerm(categories []string, rows []int) term {
	counts := map[string]int{}
	for _, row := range rows {
		counts[categories[row]]++
	}
	maps.DeleteFunc(counts, func(_ string, n int) bool { return n < minLevelRows })
	frequent := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	t := term{levels: map[string]int{}}
	for i, value := range frequent[:min(len(frequent), maxLevels)] {
		t.levels[value] = i
	}
	return t
}

// Model is a trained regression. The data that it scores must have the columns that it was trained on.
type Model struct {
	Rate float64 // the share of positive training rows

	terms   []term
	weights []float64 // the last is the intercept
}

// Train fits a model to some rows of d.
func Train(ctx context.Context, d *Data, rows []int) (*Model, error) {
	p := problem{labels: make([]bool, len(rows)), cells: make([]cell, 0, len(rows)*len(d.Columns)), size: 1}
	for _, c := range d.Columns {
		var t term
		if c.Categories != nil {
			t = categoryTerm(c.Categories, rows)
		} else {
			t = numericTerm(c.Numbers, rows)
		}
		t.first = p.size - 1
		p.terms, p.size = append(p.terms, t), p.size+t.size()
	}
	for i, row := range rows {
		p.labels[i] = d.Labels[row]
		for j := range p.terms {
			p.cells = append(p.cells, p.terms[j].encode(&d.Columns[j], row))
		}
	}
	positives := Positives(p.labels)
	if positives == 0 || positives == len(rows) {
		return nil, ErrOneClass
	}
	m := &Model{Rate: float64(positives) / float64(len(rows)), terms: p.terms}
	var err error
	if m.weights, err = p.solve(ctx, m.Rate); err != nil {
		return nil, err
	}
	for i, c := range p.cells {
		m.terms[i%len(m.terms)].mean += c.of(m.weights) / float64(len(rows))
	}
	return m, nil
}

// Predict returns the probability that a row is positive.
func (m *Model) Predict(d *Data, row int) float64 {
	z := m.weights[len(m.weights)-1]
	for j := range m.terms {
		z += m.terms[j].encode(&d.Columns[j], row).of(m.weights)
	}
	return sigmoid(z)
}

// Effect is what a column adds to a row's log-odds, compared with the average training row.
func (m *Model) Effect(d *Data, row, column int) float64 {
	t := &m.terms[column]
	return t.encode(&d.Columns[column], row).of(m.weights) - t.mean
}

// Median is that of a numeric column in the training rows.
func (m *Model) Median(column int) float64 { return m.terms[column].median }

// Positives counts the true labels.
func Positives(labels []bool) (n int) {
	for _, positive := range labels {
		if positive {
			n++
		}
	}
	return n
}

func sigmoid(z float64) float64 { return 1 / (1 + math.Exp(-z)) }
