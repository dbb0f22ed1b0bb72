package invoices

import (
	"time"

	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/tz"
)

// Kinds of events. Their data has invoice (the id), number and kind.
const (
	EventIssued     events.Kind = "invoice.issued"   // a document of any kind; the amount is its total
	EventPaid       events.Kind = "invoice.paid"     // it was open after its issue, and is now paid
	EventReopened   events.Kind = "invoice.reopened" // the amount is what is open again
	EventWrittenOff events.Kind = "invoice.written_off"
)

// Service saves, issues and settles documents.
type Service struct {
	env       *feature.Env
	customers *records.Service
	zone      *time.Location
	settled   *SettlementObserver
	open      *SettlementObserver
	corrected SettlementObserver
}

// Register builds the service, and adds its routes and its observer of payments.
func Register(env *feature.Env, c *records.Service) *Service {
	s := &Service{env: env, customers: c, zone: tz.Of(env.Installation)}
	s.routes()
	c.Hold(records.Holder{Name: "invoices", Export: s.export, Erase: eraseLogins, Merge: mergeCustomers})
	env.Core.Changes.Subscribe(s.observe)
	env.Core.Changes.Subscribe(s.noteTransfers)
	env.Core.Changes.Subscribe(s.watchChanges)
	env.Jobs.Register(jobs.Kind{Name: reusedJob, Run: jobs.Steps(s.debitReused)})
	if env.Core.Imports != nil {
		env.Core.Imports.OpenDebts = s.openImported
	}
	s.scheduleCheckpoints()
	env.Jobs.Schedule(jobs.Kind{Name: "invoices.allocate", Run: jobs.Steps(s.sweep)}, jobs.Every(24*time.Hour))
	return s
}

// Today is the date in the installation's time zone.
func (s *Service) Today() time.Time { return Day(s.env.Now().In(s.zone)) }
