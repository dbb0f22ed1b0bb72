// Package events records what happens to customers, in the transaction that makes it happen.
//
// Events feed a customer's history, and through jobs whatever must react to them exactly once. They
// hold ids and amounts but no personal data, so erasing a customer leaves them alone.
package events

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// Kind names what happened, as object.verb. The core's kinds are the constants of package observe,
// and a feature may add its own.
type Kind = observe.Kind

// Kinds that the projections write.
const (
	ServiceSuspended Kind = "service.suspended" // a fee could not be paid, or the credit limit is reached; data: since, cause
	ServiceResumed   Kind = "service.resumed"   // data: paid_until, if the fee is paid in advance; cause
)

// Kinds that package pauses writes when a region reports them. Their data: pause, cause.
const (
	PauseStarted Kind = "service.paused"
	PauseEnded   Kind = "service.pause_ended"
)

// ServiceCorrected is written when the correction of a mistake is settled. Its amount is what is left to pay of the
// invoices that it has caused. Its data: mistake, corrected (the subscription), result, offering, from, until, due.
const ServiceCorrected Kind = "service.corrected"

// Event is one thing that happened to a customer.
type Event struct {
	ID           string            `json:"ID"` // default: a new id
	Kind         Kind              `json:"Kind"`
	At           time.Time         `json:"At"`       // default: now
	Customer     string            `json:"Customer"` // default: the owner of Account
	Account      string            `json:"Account"`
	Subscription string            `json:"Subscription"`
	Actor        string            `json:"Actor"`    // the staff user's login; default: the user in the context, or none
	Amount       money.Amount      `json:"Amount"`   // 0 when the event moves no money
	Currency     money.Currency    `json:"Currency"` // of Amount; default: the account's
	Data         map[string]string `json:"Data"`     // ids and codes; never personal data. Only an order's result may quote an amount.
}

// Log writes events. Consume must be called before it is used.
type Log struct {
	queue     *jobs.Queue
	consumers []consumer
}

type consumer struct {
	job       string // enqueued for each event, unless follow is set
	batched   bool   // a job takes many events
	kinds     []Kind // of a job's events
	condition string // SQL; empty for always
	follow    func(ctx context.Context, tx store.Tx, events []Event) error
}

func (c *consumer) wants(e Event) bool { return c.follow != nil || slices.Contains(c.kinds, e.Kind) }

// New builds the log. It takes its clock and ids from the queue.
func New(queue *jobs.Queue) *Log { return &Log{queue: queue} }

// Consume has fn called exactly once for each later event of the given kinds, in no fixed order.
// Each event enqueues a job of the kind name, and fn runs in the transaction that completes it.
func (l *Log) Consume(name string, kinds []Kind, fn func(ctx context.Context, tx store.Tx, e Event) error) {
	l.ConsumeIf(name, kinds, "", fn)
}

// ConsumeIf is Consume for the events that are written while an SQL condition holds, such as
// EXISTS (SELECT 1 FROM channels WHERE enabled). The statement that writes the events tests it, so it costs no
// round trip and misses no event after the commit that makes it true, on any server. It takes no parameters, and
// must read only small tables that seldom change: a write to them conflicts with transactions that emit events.
func (l *Log) ConsumeIf(name string, kinds []Kind, condition string, fn func(ctx context.Context, tx store.Tx, e Event) error) {
	l.registerSingle(name, fn)
	l.consumers = append(l.consumers, consumer{job: name, kinds: kinds, condition: condition})
}

// registerSingle adds the kind of job whose argument is one event.
func (l *Log) registerSingle(name string, fn func(ctx context.Context, tx store.Tx, e Event) error) {
	l.queue.Register(jobs.Kind{Name: name, AnyOrder: true, Run: jobs.Steps(func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		var e Event
		if err := job.Decode(&e); err != nil {
			return err
		}
		p.Finished = true
		return fn(ctx, tx, e)
	})})
}

// Follow has fn called with the events of every kind that are written while condition holds (see ConsumeIf).
// It runs in their transaction, so it should only queue work. An event that is emitted twice reaches it twice.
func (l *Log) Follow(condition string, fn func(ctx context.Context, tx store.Tx, events []Event) error) {
	l.consumers = append(l.consumers, consumer{condition: condition, follow: fn})
}

// Emit writes events in the caller's transaction. Each needs a Kind, and a Customer or an Account.
func (l *Log) Emit(ctx context.Context, tx store.Tx, events ...Event) error {
	events = slices.Clone(events)
	user, _ := access.PrincipalFrom(ctx)
	for i := range events {
		e := &events[i]
		if e.ID == "" {
			e.ID = l.queue.NewID()
		}
		if e.At.IsZero() {
			e.At = l.queue.Now()
		}
		if e.Actor == "" {
			e.Actor = user.Login
		}
	}
	return readahead.Write(ctx, tx, "events", events, func(all []Event) error { return l.write(ctx, tx, all) })
}

// write stores events, and passes them to their consumers.
func (l *Log) write(ctx context.Context, tx store.Tx, events []Event) error {
	var consumers []consumer
	var conditions []string
	for _, c := range l.consumers {
		if slices.ContainsFunc(events, c.wants) {
			consumers, conditions = append(consumers, c), append(conditions, "("+cmp.Or(c.condition, "true")+")")
		}
	}
	holds, err := insertAndTest(ctx, tx, events, conditions)
	if err != nil {
		return err
	}
	var requests []jobs.Request
	for n, c := range consumers {
		if !holds[n] {
			continue
		}
		if c.follow != nil {
			if err := c.follow(ctx, tx, events); err != nil {
				return err
			}
		}
		requests = append(requests, c.requests(events)...)
	}
	_, err = l.queue.Enqueue(ctx, tx, requests...)
	return err
}

// complete fills in the customer and the currency from the account.
func complete(ctx context.Context, tx store.Tx, events []Event) error {
	type owner struct {
		ID, Customer string
		Currency     money.Currency
	}
	incomplete := func(e *Event) bool { return e.Customer == "" || e.Amount != 0 && e.Currency == "" }
	var ids []string
	for i := range events {
		if incomplete(&events[i]) {
			ids = append(ids, events[i].Account)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	found, err := db.Rows[owner](ctx, tx, "owners of accounts", `SELECT id, customer, currency FROM published.accounts WHERE id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	owners := make(map[string]owner, len(found))
	for _, o := range found {
		owners[o.ID] = o
	}
	for i := range events {
		e := &events[i]
		if !incomplete(e) {
			continue
		}
		o, ok := owners[e.Account]
		if !ok {
			return fmt.Errorf("write an event %s: account %q does not exist", e.Kind, e.Account)
		}
		if e.Customer == "" {
			e.Customer = o.Customer
		}
		if e.Amount != 0 && e.Currency == "" {
			e.Currency = o.Currency
		}
	}
	return nil
}

// insert completes and stores events, except those that are stored already.
func insert(ctx context.Context, tx store.Tx, events []Event) error {
	_, err := insertAndTest(ctx, tx, events, nil)
	return err
}

// insertAndTest is insert, and returns the values of SQL conditions from the same statement.
func insertAndTest(ctx context.Context, tx store.Tx, events []Event, conditions []string) ([]bool, error) {
	if len(events) == 0 {
		return nil, nil
	}
	if err := complete(ctx, tx, events); err != nil {
		return nil, err
	}
	data := make([]string, len(events))
	for i := range events {
		text, err := json.Marshal(events[i].Data)
		if err != nil {
			return nil, fmt.Errorf("encode an event %s: %w", events[i].Kind, err)
		}
		data[i] = string(text)
	}
	text := func(get func(Event) string) []string { return db.Column(events, get) }
	const write = `INSERT INTO events (` + columns + `) SELECT ` + columns + `
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[],
		$8::INT8[], $9::TEXT[], $10::TEXT[]) AS t (` + columns + `)
		ON CONFLICT (customer, at, id) DO NOTHING`
	args := []any{
		text(func(e Event) string { return e.Customer }), db.Column(events, func(e Event) time.Time { return e.At }),
		text(func(e Event) string { return e.ID }), text(func(e Event) string { return string(e.Kind) }),
		text(func(e Event) string { return e.Account }), text(func(e Event) string { return e.Subscription }),
		text(func(e Event) string { return e.Actor }), db.Column(events, func(e Event) int64 { return int64(e.Amount) }),
		text(func(e Event) string { return string(e.Currency) }), data,
	}
	if len(conditions) == 0 {
		_, err := db.Exec(ctx, tx, "write events", write, args...)
		return nil, err
	}
	return db.Value[[]bool](ctx, tx, "write events", fmt.Sprintf(`WITH written AS (%s RETURNING id) SELECT ARRAY[%s]`,
		write, strings.Join(conditions, ", ")), args...)
}

const columns = `customer, at, id, kind, account, subscription, actor, amount, currency, data`

// Filter selects a customer's events.
type Filter struct {
	Customer  string
	Kinds     []Kind   // empty for all
	Objects   []string // the first words of the kinds, such as payment; empty for all
	Except    []Kind
	Regions   []string // leaves out the events of accounts outside these regions; empty for all
	NoBonuses bool     // leaves out the placing of the centre's own orders, whose ids have a slash
	After     string   // the Cursor of the previous page's last event
	Limit     int

	ExceptObjects []string
}

// Cursor is the event's position in a list: db.Cursor of its time and id.
func (e Event) Cursor() string { return db.Cursor(e.At, e.ID) }

// List returns a customer's events, newest first.
func List(ctx context.Context, tx store.Tx, f Filter) ([]Event, error) {
	before, id := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC), ""
	if err := db.ParseCursor(f.After, &before, &id); err != nil {
		return nil, err
	}
	return db.Rows[Event](ctx, tx, "events", `SELECT customer, at, id, kind, account, subscription, actor, amount,
		currency, data::JSONB AS data FROM events AS e
		WHERE customer = $1 AND (at, id) < ($2, $3) AND ($4::BOOL OR kind = ANY($5::TEXT[]))
			AND ($6::BOOL OR split_part(kind, '.', 1) = ANY($7::TEXT[])) AND ($8::BOOL OR kind <> ALL($9::TEXT[]))
			AND ($10::BOOL OR account = '' OR `+corerows.Scope("$11").AccountOr(`e.account`, `e.customer`)+`)
			AND ($12::BOOL OR id NOT LIKE 'order.placed:%/%') AND ($14::BOOL OR split_part(kind, '.', 1) <> ALL($15::TEXT[]))
		ORDER BY at DESC, id DESC LIMIT $13`,
		f.Customer, before, id, len(f.Kinds) == 0, f.Kinds, len(f.Objects) == 0, f.Objects, len(f.Except) == 0, f.Except,
		len(f.Regions) == 0, f.Regions, !f.NoBonuses, f.Limit, len(f.ExceptObjects) == 0, f.ExceptObjects)
}
