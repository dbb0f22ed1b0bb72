// Package partners switches subscriptions on and off on partners' platforms, such as a TV service. See
// docs/admin/partner-platforms.md.
//
// A transaction that may change a service only queues its account. One loop then works out the wanted state of the
// account's viewers (wanted.go), and another sends each state until the platform confirms it (deliver.go). Every
// message has the whole state and a rising revision, so neither a repeated nor a late one does harm. A media server
// is sent nothing: it asks the nodes, which decide by the same rule, in package entitlement.
package partners

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/platform/projection"
	"meridian/internal/send/webhook"
)

const (
	poll  = time.Second
	batch = 200 // accounts or viewers in one transaction
	// rememberUse is how long a server believes in platforms after the watcher last saw one.
	rememberUse = 30 * time.Second
)

type service struct {
	*feature.Env
	guard   webhook.Guard
	client  *http.Client
	changed loop.Signal  // accounts are queued
	due     loop.Signal  // states are to be sent
	usedAt  atomic.Int64 // Unix nanoseconds of Wall
}

// Register adds the routes, the pages, the observers of services, the loops and the nightly comparison.
func Register(env *feature.Env, projector *projection.Projector) {
	s := &service{Env: env, guard: outbox.Guard(env), changed: loop.NewSignal(), due: loop.NewSignal()}
	s.client = s.guard.Client(timeout)
	s.noteUse()
	env.When(feature.Probe{Every: poll, Due: []string{`SELECT 1 FROM partner_platforms WHERE id > ''`}}, s.noteUse)
	env.Events.Follow(`EXISTS (SELECT 1 FROM partner_packages WHERE platform > '')`, s.follow)
	projector.OnStatuses(s.queue)
	env.ServiceObserver = s.queueServices
	loop.Start(env, loop.Loop{Name: "work out viewers' states", Every: poll, Wake: s.changed, Step: loop.Drain(s.refreshQueued),
		When: feature.Probe{Due: []string{`SELECT 1 FROM partner_changes WHERE id > ''`}}})
	env.Core.Catalog.OnPublish(s.inheritOnPublish)
	s.startDelivery()
	s.watchFailures()
	env.Jobs.Register(jobs.Kind{Name: applyJob, Run: jobs.Steps(s.applyPackages)})
	env.Jobs.Register(jobs.Kind{Name: forgetJob, Run: jobs.Steps(forget)})
	env.Jobs.ScheduleChore(jobs.Kind{Name: compareJob, Run: s.compareAll}, s.nightly())
	s.routes()
	s.registerPages()
}

func (s *service) noteUse() { s.usedAt.Store(s.Wall().UnixNano()) }

// inUse is false if the installation has no platform. It costs no statement.
func (s *service) inUse() bool { return s.Wall().Sub(time.Unix(0, s.usedAt.Load())) < rememberUse }

// follow queues the accounts of new subscriptions and of executed orders, which bar, pause, change and terminate.
func (s *service) follow(ctx context.Context, tx store.Tx, list []events.Event) error {
	var accounts []string
	for i := range list {
		if kind := list[i].Kind; kind == observe.SubscriptionCreated || kind == observe.OrderExecuted {
			accounts = append(accounts, list[i].Account)
			s.noteUse()
		}
	}
	return s.queue(ctx, tx, accounts)
}

func (s *service) queue(ctx context.Context, tx store.Tx, accounts []string) error {
	if len(accounts) == 0 || !s.inUse() {
		return nil
	}
	n, err := db.Exec(ctx, tx, "queue accounts for partners' platforms", `INSERT INTO partner_changes (id, account)
		SELECT gen_random_uuid()::TEXT, account FROM unnest($1::TEXT[]) AS t (account)
		WHERE EXISTS (SELECT 1 FROM partner_packages WHERE platform > '')`, accounts)
	if n > 0 {
		tx.AfterCommit(s.changed.Poke)
	}
	return err
}

// refreshQueued reads the queue apart from its write, so that it causes no retries of the transactions that add to it.
func (s *service) refreshQueued(ctx context.Context) (more bool, _ error) {
	type change struct{ ID, Account string }
	list, err := store.Read(ctx, s.DB, "partners.changes", func(ctx context.Context, tx store.Tx) ([]change, error) {
		return db.Rows[change](ctx, tx, "read queued accounts", `SELECT id, account FROM partner_changes WHERE id > '' ORDER BY id LIMIT $1`, batch)
	})
	if err != nil || len(list) == 0 {
		return false, err
	}
	return len(list) == batch, s.DB.Do(ctx, "partners.refresh", func(ctx context.Context, tx store.Tx) error {
		if _, err := db.Exec(ctx, tx, "take queued accounts", `DELETE FROM partner_changes WHERE id = ANY($1::TEXT[])`,
			db.Column(list, func(c change) string { return c.ID })); err != nil {
			return err
		}
		return s.refresh(ctx, tx, db.Column(list, func(c change) string { return c.Account }))
	})
}
