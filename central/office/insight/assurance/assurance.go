// Package assurance looks for lost revenue and fraud every day, and keeps each finding as a case. It moves no money,
// and its evidence holds ids, never personal data. See docs/analysis/assurance.md.
package assurance

import (
	"time"

	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
	"meridian/internal/pure/money"
)

// Outcomes of a case.
const (
	Fixed      = "fixed"
	Accepted   = "accepted" // it is real, and stays as it is
	FalseAlarm = "false_alarm"
)

// CaseEvidence is what a rule saw.
type CaseEvidence struct {
	Subject   string     `doc:"The id of the subscription, account, payment, plan, NAS, shift or employee." json:"subject"`
	Region    string     `json:"region,omitempty"`
	Customer  string     `json:"customer,omitempty"`
	Other     string     `doc:"A second customer who is involved." json:"other_customer,omitempty"`
	Employee  string     `doc:"The staff user whose work it concerns, and who cannot close the case." json:"employee,omitempty"`
	Since     *time.Time `json:"since,omitempty"`
	Count     int64      `doc:"Of the days, sessions, payments or other items behind the finding." json:"count,omitempty"`
	Bytes     int64      `json:"bytes,omitempty"`
	Documents string     `db:"-" doc:"The numbers of the invoices, or the ids of payments, payouts or journals, separated by commas." json:"documents,omitempty"`
	Traffic   *NASBytes  `db:"-" json:"traffic,omitempty"`

	Subscription string `db:"-" doc:"The service whose fees were wrong." json:"subscription,omitempty"`
	Cause        string `db:"-" doc:"Why its fees were wrong. The manual lists the causes." json:"cause,omitempty"`

	Flows *FlowComparison `db:"-" json:"flows,omitempty"`

	Platform   string `db:"-" doc:"The name of a partner's platform." json:"platform,omitempty"`
	Difference string `db:"-" doc:"How the platform differs, as in its list of differences." json:"difference,omitempty"`
}

// NASBytes is one day's traffic of a NAS at each stage.
type NASBytes struct {
	Reported int64 `doc:"The sum of the NAS's accounting requests." json:"reported"`
	Recorded int64 `doc:"In the region's usage records that overlap the day." json:"recorded"`
	AtCentre int64 `doc:"The part of those records that the centre's sessions include." json:"at_centre"`
}

// AssuranceCase is a finding that a person must decide on.
type AssuranceCase struct {
	ID   string `json:"id"`
	Rule string `json:"rule"`
	CaseEvidence
	Amount    string         `doc:"The money effect; the rule says what it means." json:"amount"`
	Currency  money.Currency `json:"currency"`
	OpenedAt  time.Time      `json:"opened_at"`
	Found     bool           `doc:"Whether the last run still found it." json:"found"`
	Owner     string         `doc:"A staff login; empty if nobody has the case." json:"owner"`
	Outcome   string         `doc:"Absent while the case is open." enum:"fixed,accepted,false_alarm" json:"outcome,omitempty"`
	Note      string         `json:"note,omitempty" needs:"personal:read"`
	Recovered string         `json:"recovered,omitempty"`
	ClosedBy  string         `json:"closed_by,omitempty"`
	ClosedAt  *time.Time     `json:"closed_at,omitempty"`
}

type service struct{ *feature.Env }

// Register adds the daily job, the routes and the pages.
func Register(env *feature.Env) {
	s := &service{env}
	long.Schedule(env.Jobs, jobs.Kind{Name: runJob, Run: s.run}, day)
	s.routes()
	registerPages(env.Console)
}
