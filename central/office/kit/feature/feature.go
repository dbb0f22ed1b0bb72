// Package feature holds what every feature of the office is given: the database, the clock, the
// settlement core's services, and the places to register routes, pages, loops and alarms.
package feature

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/base/datakey"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/regions/recovery"
	"meridian/central/core/statements/explain"
	"meridian/central/core/statements/revenue"
	"meridian/central/core/statements/statement"
	"meridian/central/core/statements/usage"
	"meridian/central/database/cockroach"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/kit/roster"
	"meridian/internal/process/clockfile"
	"meridian/internal/pure/money"
	"meridian/internal/setting/fleet"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
)

// Core is the settlement core. A feature changes money or service only through it.
type Core struct {
	Access    *access.Service
	Accounts  *accounts.Service
	Approvals *approvals.Service
	Catalog   *catalog.Service
	Changes   *observe.Hub // Subscribe to run inside the core's transactions
	Explain   *explain.Service
	Imports   *imports.Service
	Feed      *feed.Appender
	Orders    *orders.Service
	Payments  *payments.Service
	Recovery  *recovery.Service
	Regions   *regions.Service
	Registry  *regions.Registry
	Revenue   *revenue.Service
	Statement *statement.Service
	Usage     *usage.Service
}

// Env is a feature's surroundings. Features register with it while the server starts, before any
// request or region is served.
type Env struct {
	// DB runs transactions (store.Runner), and gives the core's stores for reading.
	DB *cockroach.DB
	// Watcher wakes background work. Features use it through When, AlarmWhen and package loop.
	Watcher *cockroach.Watcher
	// Reports is a read-only pool for queries that read many rows. It may scan tables, which DB avoids.
	Reports store.Runner
	// Replica is Reports, or a replica if one is configured. It may lag, so it is only for analysts' figures.
	Replica      store.Runner
	Analytics    Analytics
	Core         Core
	Installation api.Installation
	Now          func() time.Time // business time
	NewID        func() string
	Log          *slog.Logger
	Metrics      *metrics.Registry // nil when the server exports none

	// CoreNow is the clock of the core and the regions. It is Now, except in tests that move the office's clock alone.
	CoreNow func() time.Time
	// Wall is the clock for sign-in, throttling, and whatever is compared with another system's time. It is Now,
	// except in a sandbox.
	Wall func() time.Time
	// Sandbox is nil in production.
	Sandbox *Sandbox
	// Agenda takes the timed work that is no job and no loop. It is nil in production, and its methods allow that.
	Agenda *agenda.Agenda

	// DataKey seals secrets at rest and keys search hashes. Its methods work on nil: without a
	// usable key they return a fault with the remedy.
	DataKey  *datakey.Key
	Security Security
	Backups  Backups
	// Retention says what leaves the database, and when.
	Retention Retention
	// ChosenRetention returns the periods that an admin has entered in the console. It may be nil.
	ChosenRetention func() Retention
	// Outside concerns payers, gateways and other systems. See Public.
	Outside Outside
	// ChosenPublicURL returns the public address that an admin has entered in the console. It may be nil.
	ChosenPublicURL func() string
	// Portal says where customers reach self-care.
	Portal Portal
	// Disclose must be called before customers' data is revealed or exported.
	Disclose DiscloseFunc
	// ServiceObserver is called by ServicesChanged. It may be nil.
	ServiceObserver func(ctx context.Context, tx store.Tx, subscriptions []string) error

	// Door changes services. It is set once all features have registered.
	Door change.Service
	// AddedTax returns an account's tax if one of two plans has net prices, and otherwise nil. mixed says that the other
	// has not. Billing sets it.
	AddedTax func(ctx context.Context, tx store.Tx, account, region, from, to string) (_ change.Tax, mixed bool, _ error)

	// OverdueToRestore returns the payment after which collections lift an account's restrictions, and 0 if it has none.
	// Collections set it.
	OverdueToRestore func(ctx context.Context, tx store.Tx, account string) (money.Amount, error)

	// BeforeWriteOff keeps off the services of an account that its credit limit has stopped, until its payer pays.
	// Collections set it.
	BeforeWriteOff func(ctx context.Context, tx store.Tx, payer, account string, amount money.Amount) error

	API     *api.API
	Console *console.Console

	// Workers is how many jobs of a lane, and how many regions' batches, this server works on at once.
	Workers int
	// Server names this server among those that use the database. If there can be no others, it is empty and Roster is nil.
	Server string
	Roster *roster.Roster
	// Process returns this server's version and the end of its certificate.
	Process func() fleet.Process

	Jobs   *jobs.Queue
	Events *events.Log
	// Holds stops, after a restore, whatever acts on the outside world or can be spent twice.
	Holds *hold.Holds
	// Revocations must be told of each change that ends a secret or a right, so that it outlives a restore.
	Revocations *revocation.Log
	// AlarmStates returns all of this server's alarms, active or not. It returns none while the server starts.
	AlarmStates func() []alarm.Alarm

	loops    []func(ctx context.Context)
	probes   []probed
	public   []publicRoute
	alarms   []Watch
	samplers []func(ctx context.Context) []metrics.Sample
}

// Sandbox describes an installation whose clock can be moved, and which sends nothing out.
type Sandbox struct {
	Clock *clockfile.Clock
	Since time.Time // by its own clock; older data comes from production
}

// MakeSandbox puts the features on a sandbox's clock. Call it before they register.
func (e *Env) MakeSandbox(s Sandbox) {
	e.Sandbox, e.Agenda, e.Wall, e.Outside.TestGateway = &s, &agenda.Agenda{}, time.Now, true //meridian:wallclock
}

// Watch is an alarm and the check behind it, which returns nil when all is well.
type Watch struct {
	alarm.Definition
	Find func(ctx context.Context) error
	// Look is called every second. It is Find, except that it leaves the database alone while nothing has changed.
	Look func(ctx context.Context) error
}

// Run registers a background loop. It must return when its context ends.
func (e *Env) Run(loop func(ctx context.Context)) { e.loops = append(e.loops, loop) }

// Probe says when background work has something to do. One statement runs the probes of all features, so no feature
// polls the database by itself.
type Probe = cockroach.Probe

type probed struct {
	Probe
	wake func()
}

// When has wake called whenever p says so, from Start on. wake must not block.
func (e *Env) When(p Probe, wake func()) { e.probes = append(e.probes, probed{p, wake}) }

// AtNow gives a probe the business time as $1.
func (e *Env) AtNow() []any { return []any{e.Now()} }

// AlarmWhen is Alarm for a find that reads the database. It is called only after p has said so, and while it finds a
// problem.
func (e *Env) AlarmWhen(d alarm.Definition, p Probe, find func(ctx context.Context) error) {
	var quiet atomic.Bool
	p.Every = time.Second
	e.When(p, func() { quiet.Store(false) })
	e.alarms = append(e.alarms, Watch{d, find, func(ctx context.Context) error {
		if quiet.Swap(true) {
			return nil
		}
		problem := find(ctx)
		if problem != nil || ctx.Err() != nil {
			quiet.Store(false)
		}
		return problem
	}})
}

// Alarm registers an alarm. It needs a runbook of its name. find is called every second, so it must be cheap.
func (e *Env) Alarm(d alarm.Definition, find func(ctx context.Context) error) {
	e.alarms = append(e.alarms, Watch{d, find, find})
}

// Alarms lists the registered alarms.
func (e *Env) Alarms() []Watch { return e.alarms }

// Sample registers a source of values for metrics that office.Metrics describes. It runs at each scrape.
func (e *Env) Sample(source func(ctx context.Context) []metrics.Sample) {
	e.samplers = append(e.samplers, source)
}

// Samples collects the values of the features' metrics. A source that waits for the database is cut short.
func (e *Env) Samples() (out []metrics.Sample) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for _, source := range e.samplers {
		out = append(out, source(ctx)...)
	}
	return out
}

// Start starts the loops. stop ends them and waits.
func (e *Env) Start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	for _, p := range e.probes {
		e.Watcher.Add(p.Probe, p.wake)
	}
	for _, loop := range e.loops {
		wg.Go(func() { loop(ctx) })
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// ServicesChanged tells partners' platforms of a change that has no event, such as another SIM or speed cap.
func (e *Env) ServicesChanged(ctx context.Context, tx store.Tx, subscriptions ...string) error {
	if e.ServiceObserver == nil || len(subscriptions) == 0 {
		return nil
	}
	return e.ServiceObserver(ctx, tx, subscriptions)
}
