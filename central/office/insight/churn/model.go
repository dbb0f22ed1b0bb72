package churn

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/office/insight/churn/logit"
	"meridian/internal/web"
)

// Customers are observed on today's day of earlier months. The newest observations with a known outcome are held out.
// Training ends so early that all its outcomes were known on the first held-out day.
const (
	oldestHeldOut  = horizon + 1 // months ago
	newestTraining = oldestHeldOut + horizon
	oldestTraining = newestTraining + 11

	minTraining = 20 // leavers, and rows of customers who stayed
	minHeldOut  = 10
	minAUC      = 0.6
	minEffect   = 0.05 // on the log-odds, of a reason
)

// sample is customers as they looked on some days.
type sample struct {
	logit.Data
	inputs      []input
	rows        []int
	leavers     map[string]bool
	first, last day
}

func newSample() *sample {
	s := &sample{inputs: inputs(), leavers: map[string]bool{}, first: math.MaxInt64}
	s.Columns = make([]logit.Column, len(s.inputs))
	return s
}

// observe adds a row, if the customer was active on the day.
func (s *sample) observe(h *history, d day) bool {
	if !h.active(d) {
		return false
	}
	for j, in := range s.inputs {
		s.Columns[j].Numbers = append(s.Columns[j].Numbers, in.value(h.sources[in.source].between(d-lookBack, d), d))
	}
	s.rows = append(s.rows, len(s.rows))
	return true
}

// follow adds a customer's rows with their outcomes, for a range of months before today.
func (s *sample) follow(h *history, today day, newest, oldest int) {
	for ago := newest; ago <= oldest; ago++ {
		if d, end := today.plusMonths(-ago), today.plusMonths(horizon-ago); h.recorded(d) && s.observe(h, d) {
			left := !h.active(end)
			if s.Labels, s.first, s.last = append(s.Labels, left), min(s.first, d), max(s.last, end); left {
				s.leavers[h.customer] = true
			}
		}
	}
}

func (s *sample) period() ChurnPeriod {
	if len(s.rows) == 0 {
		return ChurnPeriod{}
	}
	return ChurnPeriod{s.first.time().Format(time.DateOnly), s.last.time().Format(time.DateOnly), len(s.rows), len(s.leavers)}
}

func (s *sample) has(least int) bool {
	return len(s.leavers) >= least && len(s.rows)-logit.Positives(s.Labels) >= least
}

// trained is a model with its report. The model that is measured is the one that scores.
type trained struct {
	ChurnModel
	model *logit.Model
}

func fit(ctx context.Context, training, heldOut *sample) (t trained, err error) {
	t.Training, t.HeldOut = training.period(), heldOut.period()
	for _, in := range training.inputs {
		t.Inputs = append(t.Inputs, in.name)
	}
	if !training.has(minTraining) || !heldOut.has(minHeldOut) {
		t.State, t.Problem = TooLittle, web.Mark("There is too little history, so there are no scores. "+
			"The model needs six months, with 20 customers who left in the earlier months and 10 in the last three.")
		return t, nil
	}
	if t.model, err = logit.Train(ctx, &training.Data, training.rows); err != nil {
		return t, err
	}
	rate := t.model.Rate
	t.Groups = []RiskGroup{{Group: High, MinRisk: round(min(2*rate, (1+rate)/2))}, {Group: Medium, MinRisk: round(rate)}, {Group: Low}}
	scores := make([]float64, len(heldOut.rows))
	for row, left := range heldOut.Labels {
		scores[row] = t.model.Predict(&heldOut.Data, row)
		g := t.group(scores[row])
		if g.HeldOutRows++; left {
			g.HeldOutLeft++
		}
	}
	q := logit.Measure(scores, heldOut.Labels)
	q.AUC, q.Lift = round(q.AUC), round(q.Lift)
	for i, b := range q.Calibration {
		q.Calibration[i].Predicted, q.Calibration[i].Observed = round(b.Predicted), round(b.Observed)
	}
	if t.State, t.Quality = Ready, &q; q.AUC < minAUC {
		t.State, t.Groups, t.Problem = Weak, nil, web.Mark("On the held-out months the model was hardly better than guessing, so there are no scores.")
	}
	return t, nil
}

func round(x float64) float64 { return math.Round(x*1e4) / 1e4 }

func (t *trained) group(risk float64) *RiskGroup {
	return &t.Groups[slices.IndexFunc(t.Groups, func(g RiskGroup) bool { return risk >= g.MinRisk })]
}

// score rates the customers who are active and have a service today, and counts them in their groups.
func (t *trained) score(histories []*history, today day) (out []ChurnScore) {
	s := newSample()
	for _, h := range histories {
		served := slices.ContainsFunc(h.spans, func(x span) bool { return !x.Away && x.Till == nil })
		if row := len(s.rows); served && s.observe(h, today) {
			risk := t.model.Predict(&s.Data, row)
			g := t.group(risk)
			g.Customers++
			out = append(out, ChurnScore{Customer: h.customer, Risk: risk, Group: g.Group, Reasons: t.reasons(s, row)})
		}
	}
	return out
}

func (t *trained) reasons(s *sample, row int) []ChurnReason {
	out, effects := []ChurnReason{}, map[string]float64{}
	for j, in := range s.inputs {
		value, typical := math.Round(s.Columns[j].Numbers[row]), math.Round(t.model.Median(j))
		if effects[in.name] = t.model.Effect(&s.Data, row, j); effects[in.name] >= minEffect && !math.IsNaN(value) && value != typical {
			out = append(out, ChurnReason{Input: in.name, Value: int64(value), Typical: int64(typical)})
		}
	}
	slices.SortStableFunc(out, func(a, b ChurnReason) int { return cmp.Compare(effects[b.Input], effects[a.Input]) })
	return out[:min(len(out), 3)]
}
