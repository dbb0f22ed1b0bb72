//meridian:norace

package logit

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
)

// planted returns rows whose log-odds are 1.2 × x, plus 1 for the plan "b", minus 1.5; and their true probabilities.
func planted(n int) (d *Data, truth []float64, rows []int) {
	random := rand.New(rand.NewPCG(7, 7))
	d = &Data{Columns: []Column{{Name: "x"}, {Name: "plan"}, {Name: "noise"}, {Name: "street"}}}
	for row := range n {
		x, plan, c := random.NormFloat64(), random.IntN(2), d.Columns
		p := sigmoid(1.2*x + float64(plan) - 1.5)
		c[0].Numbers, c[1].Categories = append(c[0].Numbers, x), append(c[1].Categories, []string{"a", "b"}[plan])
		c[2].Numbers = append(c[2].Numbers, []float64{math.NaN(), random.ExpFloat64() * 1e12}[row%2])
		c[3].Categories = append(c[3].Categories, fmt.Sprint(random.IntN(100)))
		d.Labels, truth, rows = append(d.Labels, random.Float64() < p), append(truth, p), append(rows, row)
	}
	return d, truth, rows
}

func near(t *testing.T, what string, got, want, within float64) {
	t.Helper()
	if !(math.Abs(got-want) <= within) {
		t.Errorf("%s is %.4f, want %.4f ± %g", what, got, want, within)
	}
}

func TestRecoversAPlantedSignal(t *testing.T) {
	d, truth, rows := planted(4000)
	m, err := Train(t.Context(), d, rows)
	if err != nil {
		t.Fatal(err)
	}
	probe := &Data{Columns: []Column{{Numbers: []float64{-1, 1}}, {Categories: []string{"a", "b"}}, {Numbers: []float64{math.NaN(), 1e12}}}}
	for j, want := range []float64{2.4, 1, 0} {
		near(t, "the effect of "+d.Columns[j].Name, m.Effect(probe, 1, j)-m.Effect(probe, 0, j), want, 0.25)
	}
	v, err := CrossValidate(t.Context(), d, nil, 5)
	if err != nil || v.Columns[0].Name != "x" || v.Columns[1].Name != "plan" {
		t.Fatalf("%+v, %v", v, err)
	}
	near(t, "the AUC", v.AUC, Measure(truth, d.Labels).AUC, 0.01)
	for _, b := range v.Calibration {
		near(t, "a tenth's rate", b.Observed, b.Predicted, 0.06)
	}
}

// The streets can be memorised, so any leak between folds would show.
func TestShuffledLabelsGiveChance(t *testing.T) {
	d, _, rows := planted(3000)
	rand.New(rand.NewPCG(3, 3)).Shuffle(len(rows), func(i, j int) { d.Labels[i], d.Labels[j] = d.Labels[j], d.Labels[i] })
	v, err := CrossValidate(t.Context(), d, nil, 5)
	if err != nil {
		t.Fatal(err)
	}
	near(t, "the AUC", v.AUC, 0.5, 0.035)
}

func TestAGroupStaysInOneFold(t *testing.T) {
	d := &Data{Columns: []Column{{}}}
	for row := range 600 {
		d.Columns[0].Categories, d.Labels = append(d.Columns[0].Categories, fmt.Sprint(row/20)), append(d.Labels, row/20%2 == 0)
	}
	for want, groups := range map[float64][]string{1: nil, 0.5: d.Columns[0].Categories} {
		v, err := CrossValidate(t.Context(), d, groups, 5)
		if err != nil {
			t.Fatal(err)
		}
		near(t, "the AUC", v.AUC, want, 1e-9)
	}
}

func TestMeasureSharesTies(t *testing.T) {
	// Of six pairs, three are won, one is tied and two are lost. The top row is half of a tie with one positive.
	q := Measure([]float64{0.9, 0.9, 0.5, 0.3, 0.1}, []bool{true, false, false, true, false})
	near(t, "the AUC", q.AUC, 3.5/6, 1e-12)
	near(t, "the lift", q.Lift, 0.5/0.4, 1e-12)
}
