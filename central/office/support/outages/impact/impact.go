// Package impact finds the lines that an outage affects, measures how long each was down, and grants their credits.
//
// One job, the survey, does the first two. It reads the services of the outage's regions in the order of their ids, and
// runs again whenever the outage changes. See docs/network/outages.md.
package impact

import (
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
)

// OutageScope narrows an outage within its regions. A line must match every part that is given.
type OutageScope struct {
	NAS    string `json:"nas,omitempty" maxLength:"200"`
	Prefix string `doc:"Of the port, the circuit id or the remote id." json:"prefix,omitempty" maxLength:"253"`
	Tag    string `doc:"Of the customer." json:"tag,omitempty" maxLength:"40"`
	Listed int    `doc:"How many services its list of customers has. Send it back to keep that list." json:"listed,omitempty"`
}

// States of a survey.
const (
	Running  = "running"
	Waiting  = "waiting"  // for regions
	Archived = "archived" // the usage records are no longer in the database
	Done     = "done"
)

// States of a line.
const (
	Affected = "affected" // not measured yet
	Back     = "back"
	Down     = "down"
	Unseen   = "unseen"  // it has no sessions
	Stopped  = "stopped" // it was suspended, paused or barred anyway
)

const (
	surveyJob  = "outages.survey"
	recheckJob = "outages.recheck"
)

// outage is what this package needs of one.
type outage struct {
	ID         string
	Regions    []string // empty for all
	Scope      OutageScope
	Services   []string
	Message    int
	Survey     string
	StartedAt  time.Time
	ResolvedAt *time.Time
	MeasuredAt *time.Time
	WaitsFor   []string
}

const selectOutages = `SELECT id, regions, coalesce(scope, '{}') AS scope, services, message, survey, started_at,
	resolved_at, measured_at, waits_for FROM outages WHERE `

func load(ctx context.Context, tx store.Tx, id string) (outage, error) {
	return db.Row[outage](ctx, tx, "read an outage", selectOutages+`id = $1`, id)
}

// Tell sends an outage's current message to some customers.
type Tell func(ctx context.Context, tx store.Tx, outage string, customers []string) error

// Surveyor runs the surveys.
type Surveyor struct {
	env  *feature.Env
	tell Tell
}

// Register adds the jobs, and the loop that waits for regions.
func Register(env *feature.Env, tell Tell) *Surveyor {
	s := &Surveyor{env, tell}
	env.Jobs.Register(jobs.Kind{Name: surveyJob, Run: s.run, Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: recheckJob, Run: jobs.Steps(s.recheck)})
	loop.Start(env, loop.Loop{Name: "resume surveys of outages", Every: 5 * time.Second, Step: s.resume, RealTime: true,
		FirstOnly: true, When: feature.Probe{Due: []string{`SELECT 1 FROM outages WHERE survey_state = 'waiting'`}}})
	return s
}

// Start begins a survey, in place of any that is running. It is repeated at each of the later times.
func (s *Surveyor) Start(ctx context.Context, tx store.Tx, id string, later ...time.Time) error {
	requests := []jobs.Request{{ID: s.env.NewID(), Kind: surveyJob, Args: id}}
	for _, at := range later {
		if at.After(s.env.Now()) {
			once := fmt.Sprintf("%s:%s:%d", recheckJob, id, at.Unix())
			requests = append(requests, jobs.Request{ID: once, Kind: recheckJob, Args: id, RunAt: at})
		}
	}
	if _, err := s.env.Jobs.Enqueue(ctx, tx, requests...); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "start a survey",
		`UPDATE outages SET survey = $2, survey_state = 'running', waits_for = NULL WHERE id = $1`, id, requests[0].ID)
	return err
}

func (s *Surveyor) recheck(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	p.Finished = true
	return s.Start(ctx, tx, id)
}

// resume repeats the surveys of which a missing region has returned.
func (s *Surveyor) resume(ctx context.Context) error {
	waiting, err := store.Read(ctx, s.env.DB, "outages.waiting", func(ctx context.Context, tx store.Tx) ([]outage, error) {
		return db.Rows[outage](ctx, tx, "list waiting surveys", selectOutages+`survey_state = 'waiting'`)
	})
	failures := []error{err}
	for i := range waiting {
		failures = append(failures, s.resumeOne(ctx, &waiting[i]))
	}
	return errors.Join(failures...)
}

func (s *Surveyor) resumeOne(ctx context.Context, o *outage) error {
	for _, region := range o.WaitsFor {
		complete, err := s.ask(ctx, o, region, nil)
		if err != nil {
			return err
		}
		if complete {
			return s.env.DB.Do(ctx, "outages.resume", func(ctx context.Context, tx store.Tx) error {
				return s.Start(ctx, tx, o.ID)
			})
		}
	}
	return nil
}
