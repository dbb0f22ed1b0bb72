// Package outbox keeps what a sandbox would have sent, and has the guard through which the office connects to other
// systems. See docs/start/sandbox.md.
package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/internal/send/webhook"
)

// Kinds of items, besides the channels of package notify.
const (
	Webhook = "webhook"
	Card    = "card"
	Partner = "partner"
)

const (
	sealPurpose = "sandbox outbox"
	// retention is how long an item is kept, by the sandbox's clock.
	retention = 400 * 24 * time.Hour
	purgeStep = 2000
)

// Guard is the source of every client and dialer of the office. In a sandbox they connect to nothing.
func Guard(env *feature.Env) webhook.Guard {
	return webhook.Guard{Allowed: env.Outside.PrivateTargets, Sandbox: env.Sandbox != nil}
}

// Item is one message or call that was not sent.
type Item struct {
	Key      string // optional: a second item with this key is dropped
	Kind     string
	Customer string // optional: the item is exported and erased with this customer
	Topic    string
	Content
}

// Content is the part of an item that is stored sealed.
type Content struct {
	To      string   `json:"to"`
	Masked  string   `json:"masked,omitempty"` // stands for To in lists, if To is personal data
	Subject string   `json:"subject,omitempty"`
	Text    string   `json:"text,omitempty"`
	Files   []string `json:"files,omitempty"`
	Private bool     `json:"private,omitempty"` // lists leave out Subject and Text
}

// Host leaves out an address's path and query, which may hold a token.
func Host(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// Put stores items in the caller's transaction.
func Put(ctx context.Context, tx store.Tx, env *feature.Env, items ...Item) error {
	if len(items) == 0 {
		return nil
	}
	ids, seqs, sealed := make([]string, len(items)), make([]int64, len(items)), make([][]byte, len(items))
	first := env.Wall().UnixNano()
	for i := range items {
		ids[i], seqs[i] = cmp.Or(items[i].Key, env.NewID()), first+int64(i)
		plain, err := json.Marshal(items[i].Content)
		if err == nil {
			sealed[i], err = env.DataKey.Seal(sealPurpose, ids[i], plain)
		}
		if err != nil {
			return fmt.Errorf("seal an item of the outbox: %w", err)
		}
	}
	_, err := db.Exec(ctx, tx, "write to the outbox", `
		INSERT INTO sandbox_outbox (id, seq, created_at, kind, customer, topic, sealed)
		SELECT id, seq, $7::TIMESTAMPTZ, kind, customer, topic, sealed
		FROM unnest($1::TEXT[], $2::INT8[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::BYTEA[])
			AS t (id, seq, kind, customer, topic, sealed)
		ON CONFLICT (id) DO NOTHING`, ids, seqs,
		db.Column(items, func(i Item) string { return i.Kind }),
		db.Column(items, func(i Item) string { return i.Customer }),
		db.Column(items, func(i Item) string { return i.Topic }), sealed, env.Now())
	return err
}

// Send stores an item in a transaction of its own.
func Send(ctx context.Context, env *feature.Env, item Item) error {
	return env.DB.Do(ctx, "outbox.send", func(ctx context.Context, tx store.Tx) error { return Put(ctx, tx, env, item) })
}

// Erase deletes the items of a customer.
func Erase(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase the outbox", `DELETE FROM sandbox_outbox WHERE customer = $1`, customer)
	return err
}

type service struct{ *feature.Env }

// Register adds the routes and the pages. In production the outbox stays empty.
func Register(env *feature.Env) {
	s := service{env}
	s.routes()
	registerPages(env.Console)
	if env.Sandbox != nil {
		env.Jobs.ScheduleChore(jobs.Kind{Name: "outbox.purge", Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	}
}

func (s service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	n, err := db.Exec(ctx, tx, "purge the outbox", `DELETE FROM sandbox_outbox
		WHERE id IN (SELECT id FROM sandbox_outbox ORDER BY seq LIMIT $2) AND created_at < $1`,
		s.Now().Add(-retention), purgeStep)
	p.Done, p.Finished = p.Done+n, n < purgeStep
	return err
}
