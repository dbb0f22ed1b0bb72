// Package runs decides what goes on which invoice: billing profiles and cycles, lines, tax rates, and the billing run.
// Package invoices computes the totals and issues the documents. See docs/office/billing.md and docs/development/design/billing.md.
package runs

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/tz"
	"meridian/internal/web"
)

const textContext = web.Context("billing")

// Service bills accounts. Its clock is the office's.
type Service struct {
	env      *feature.Env
	invoices *invoices.Service

	collected func(context.Context, Collected) error // may be nil

	zones     sync.Map // *time.Location by name
	offerings sync.Map // *offering by id

	// issuing admits one batch at a time. Batches take their numbers from one counter, so of two that overlap one
	// would be rolled back.
	issuing chan struct{}
	// settingsChanged makes the scheduler act at its next tick.
	settingsChanged atomic.Bool
}

// Register adds the routes, pages, jobs and scheduler of billing.
func Register(env *feature.Env, documents *invoices.Service) *Service {
	s := &Service{env: env, invoices: documents, issuing: make(chan struct{}, 1)}
	env.Jobs.Register(jobs.Kind{Name: prepareJob, Run: s.prepareRun})
	env.Jobs.Register(jobs.Kind{Name: partJob, Here: env.Roster.First, Run: s.billPart})
	env.Jobs.Register(jobs.Kind{Name: finalJob, Run: s.billFinal})
	env.Jobs.Register(jobs.Kind{Name: missedJob, Run: s.billMissed})
	env.Jobs.Register(jobs.Kind{Name: creditsJob, Run: s.issueCredits})
	documents.OnOpen(s.issueGoodwill)
	env.Core.Payments.LimitPayout = s.limitPayout
	env.Core.Revenue.LoadDefaultTax = loadDefaultTax
	env.AddedTax = s.taxOfPlans
	env.Core.Changes.Subscribe(s.checkNetSales)
	env.Core.Changes.Subscribe(s.checkCreditChanges)
	env.Core.Changes.Subscribe(s.watchTerminations)
	loop.Start(env, loop.Loop{Name: "start scheduled billing runs", Every: time.Second,
		Step: s.scheduleEachMinute(s.Schedule), Next: s.nextSchedule})
	s.runRoutes()
	s.accountRoutes()
	s.settingsRoutes()
	registerPages(env.Console)
	return s
}

// now is the office's time, as exact as the database stores it.
func (s *Service) now() time.Time { return s.env.Now().UTC().Truncate(time.Microsecond) }

// zone loads a time zone. The empty name is the installation's.
func (s *Service) zone(name string) (*time.Location, error) {
	if known, ok := s.zones.Load(name); ok {
		return known.(*time.Location), nil
	}
	zone, err := tz.Named(s.env.Installation, name)
	if err == nil {
		s.zones.Store(name, zone)
	}
	return zone, err
}
