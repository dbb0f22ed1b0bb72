package logit

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
)

// ModelQuality says how well predictions fit outcomes that the model has not seen.
type ModelQuality struct {
	Rows        int              `json:"rows"`
	Positives   int              `json:"positives"`
	AUC         float64          `doc:"The chance that a positive row scores above a negative one. 0.5 is guessing." json:"auc"`
	Lift        float64          `doc:"The rate of positives in the tenth with the highest scores, over the overall rate." json:"lift"`
	Calibration []CalibrationBin `doc:"By tenths, the highest scores first." json:"calibration"`
}

// CalibrationBin compares the mean prediction of some rows with their share of positives.
type CalibrationBin struct {
	Rows      int     `json:"rows"`
	Predicted float64 `json:"predicted"`
	Observed  float64 `json:"observed"`
}

// Measure compares scores with labels, which must have both outcomes. Rows with equal scores share their positives, so
// the order of the rows does not matter.
func Measure(scores []float64, labels []bool) ModelQuality {
	n := len(scores)
	q := ModelQuality{Rows: n, Positives: Positives(labels), Calibration: make([]CalibrationBin, min(10, n))}
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(scores[b], scores[a]) })
	var above, pairs float64
	for start, end := 0, 0; start < n; start = end {
		var positives float64
		for ; end < n && cmp.Compare(scores[order[end]], scores[order[start]]) == 0; end++ {
			if labels[order[end]] {
				positives++
			}
		}
		tied := float64(end - start)
		pairs += (tied - positives) * (above + positives/2)
		above += positives
		for i := start; i < end; i++ {
			b := &q.Calibration[i*len(q.Calibration)/n]
			b.Rows, b.Predicted, b.Observed = b.Rows+1, b.Predicted+scores[order[i]], b.Observed+positives/tied
		}
	}
	for i := range q.Calibration {
		b := &q.Calibration[i]
		b.Predicted, b.Observed = b.Predicted/float64(b.Rows), b.Observed/float64(b.Rows)
	}
	q.AUC, q.Lift = pairs/(above*(float64(n)-above)), q.Calibration[0].Observed*float64(n)/above
	return q
}

// Validation is the result of CrossValidate. Its AUC is the mean of the folds'.
type Validation struct {
	ModelQuality
	FoldAUC []float64       `json:"fold_auc"`
	Columns []ColumnQuality `json:"columns"` // the strongest first
}

// ColumnQuality is the held-out AUC of one column's effect alone.
type ColumnQuality struct {
	Name string  `json:"name"`
	AUC  float64 `json:"auc"`
}

// CrossValidate predicts each row by a model that was trained on the other folds. Folds are stratified by label. Rows
// with the same non-empty group stay in one fold; groups may be nil.
func CrossValidate(ctx context.Context, d *Data, groups []string, folds int) (v Validation, _ error) {
	foldOf, scores := assignFolds(d.Labels, groups, folds), make([]float64, len(d.Labels))
	v.Columns = make([]ColumnQuality, len(d.Columns))
	var mean float64
	for fold := range folds {
		var train, test []int
		var labels []bool
		for row, f := range foldOf {
			if f == fold {
				test, labels = append(test, row), append(labels, d.Labels[row])
			} else {
				train = append(train, row)
			}
		}
		if n := Positives(labels); n == 0 || n == len(labels) {
			return v, fmt.Errorf("%d of %d rows are positive, and each of the %d folds needs both outcomes: add rows, or use fewer folds",
				Positives(d.Labels), len(d.Labels), folds)
		}
		m, err := Train(ctx, d, train)
		if err != nil {
			return v, err
		}
		held := make([]float64, len(test))
		for i, row := range test {
			held[i] = m.Predict(d, row)
			scores[row] = held[i]
		}
		auc := Measure(held, labels).AUC
		v.FoldAUC, mean = append(v.FoldAUC, auc), mean+auc/float64(folds)
		for j, c := range d.Columns {
			for i, row := range test {
				held[i] = m.Effect(d, row, j)
			}
			v.Columns[j] = ColumnQuality{c.Name, v.Columns[j].AUC + Measure(held, labels).AUC/float64(folds)}
		}
	}
	slices.SortStableFunc(v.Columns, func(a, b ColumnQuality) int { return cmp.Compare(b.AUC, a.AUC) })
	v.ModelQuality = Measure(scores, d.Labels)
	v.AUC = mean
	return v, nil
}

func assignFolds(labels []bool, groups []string, folds int) []int {
	out, dealt, ofGroup := make([]int, len(labels)), map[bool]int{}, map[string]int{}
	for _, row := range rand.New(rand.NewPCG(1, 1)).Perm(len(labels)) { //nolint:gosec // the folds must be repeatable
		group := ""
		if groups != nil {
			group = groups[row]
		}
		if _, known := ofGroup[group]; !known || group == "" {
			ofGroup[group] = dealt[labels[row]] % folds
			dealt[labels[row]]++
		}
		out[row] = ofGroup[group]
	}
	return out
}
