// Package churn predicts which customers will leave, by a regression on the operator's own history. See docs/analysis/churn.md.
//
// As in the reports, a customer is active while they have a service that has neither ended nor counts as left for being
// unpaid. To leave is to be active on one day and not two months later.
package churn

import (
	"time"

	"meridian/central/office/insight/churn/logit"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
)

// States of the model. Only a ready model gives scores.
const (
	Untrained = "untrained"
	TooLittle = "too_little_history"
	Weak      = "weak"
	Ready     = "ready"
)

// Risk groups.
const (
	High   = "high"
	Medium = "medium"
	Low    = "low"
)

// ChurnModel describes the last training.
type ChurnModel struct {
	State     string              `enum:"untrained,too_little_history,weak,ready" json:"state"`
	Problem   string              `doc:"Why there are no scores." json:"problem,omitempty"`
	Invented  bool                `doc:"Trained on invented data, so it says nothing about real customers." json:"invented_data"`
	Running   bool                `doc:"A new training is under way." json:"running"`
	TrainedAt time.Time           `json:"trained_at,omitzero"`
	Training  ChurnPeriod         `json:"training,omitzero"`
	HeldOut   ChurnPeriod         `json:"held_out,omitzero"`
	Quality   *logit.ModelQuality `doc:"On the held-out months." json:"quality,omitempty"`
	Inputs    []string            `doc:"What it was trained on. Absent for a model from before tickets and self-care were inputs." json:"inputs,omitempty"`
	Groups    []RiskGroup         `json:"groups,omitempty"`
}

// ChurnPeriod is one side of the split by time.
type ChurnPeriod struct {
	From    string `doc:"The first day on which customers were observed." json:"from,omitempty"`
	To      string `doc:"The day on which the last outcome was known." json:"to,omitempty"`
	Rows    int    `doc:"One for each active customer and month." json:"rows"`
	Leavers int    `doc:"Different customers who left." json:"leavers"`
}

// RiskGroup is the customers in a range of risk.
type RiskGroup struct {
	Group       string  `enum:"high,medium,low" json:"group"`
	MinRisk     float64 `json:"min_risk"`
	Customers   int     `json:"customers"`
	HeldOutRows int     `json:"held_out_rows"`
	HeldOutLeft int     `json:"held_out_left"`
}

// ChurnScore is a customer's risk.
type ChurnScore struct {
	Customer string        `json:"customer"`
	Name     string        `json:"name,omitempty" needs:"personal:read"`
	Risk     float64       `doc:"The probability of leaving within two months." json:"risk"`
	Group    string        `enum:"high,medium,low" json:"group"`
	Reasons  []ChurnReason `doc:"Up to three inputs that raise the risk, the strongest first." json:"reasons" nullable:"false"`
}

// ChurnReason is an input that raises a customer's risk.
type ChurnReason struct {
	Input   string `json:"input"`
	Value   int64  `json:"value"`
	Typical int64  `doc:"The median customer's." json:"typical"`
	Text    string `doc:"In English." json:"text,omitempty"`
}

type service struct{ *feature.Env }

// Register adds the weekly job, the routes and the pages.
func Register(env *feature.Env) {
	s := &service{env}
	long.Schedule(env.Jobs, jobs.Kind{Name: trainJob, Run: s.run}, 7*24*time.Hour)
	s.routes()
	registerPages(env.Console)
}
