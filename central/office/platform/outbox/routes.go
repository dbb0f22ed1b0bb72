package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

const route = "/v1/sandbox/outbox"

// SandboxItem is a message or call that a sandbox did not send.
type SandboxItem struct {
	ID        string    `json:"id"`
	CreatedAt time.Time `doc:"By the sandbox's clock." json:"created_at"`
	Kind      string    `enum:"email,sms,telegram,webhook,card,partner" json:"kind"`
	Customer  string    `json:"customer,omitempty"`
	Topic     string    `doc:"A message's topic, an event's type, or a card payment's outcome." json:"topic,omitempty"`
	To        string    `doc:"The list masks a person's address." json:"to" needs:"personal:read"`
	Subject   string    `json:"subject,omitempty" needs:"personal:read,money:read"`
	Text      string    `json:"text,omitempty" needs:"personal:read,money:read"`
	Files     []string  `doc:"The names of the attachments." json:"files,omitempty" needs:"personal:read"`
	Private   bool      `doc:"The list leaves out the subject and the text." json:"private,omitempty"`
}

type row struct {
	ID, Kind, Customer, Topic string
	Seq                       int64
	CreatedAt                 time.Time
	Sealed                    []byte
}

const selectRows = `SELECT id, kind, customer, topic, seq, created_at, sealed FROM sandbox_outbox `

func (s service) routes() {
	op := api.Op{Path: route, ID: "list-sandbox-outbox", Summary: "List what a sandbox would have sent", Tag: "Sandbox",
		Description: "The newest comes first.", Permission: access.ChannelsManage, Scope: api.National}
	readtx.Report(s.Env, op, s.list)
	op.Path, op.ID, op.Summary = route+"/{id}", "get-sandbox-outbox-item", "Get an item of the outbox, unmasked"
	op.Description = "Each call is audited and counts against the user's hourly limit."
	op.And = []access.Permission{access.CustomersReveal}
	api.Get(s.API, op, s.get)
}

func (s service) open(r *row, whole bool) (SandboxItem, error) {
	var c Content
	plain, err := s.DataKey.Open(sealPurpose, r.ID, r.Sealed)
	if err == nil {
		err = json.Unmarshal(plain, &c)
	}
	if err != nil {
		return SandboxItem{}, fmt.Errorf("open item %s of the outbox: %w", r.ID, err)
	}
	if !whole {
		if c.To = cmp.Or(c.Masked, c.To); c.Private {
			c.Subject, c.Text = "", ""
		}
	}
	return SandboxItem{ID: r.ID, CreatedAt: r.CreatedAt, Kind: r.Kind, Customer: r.Customer, Topic: r.Topic,
		To: c.To, Subject: c.Subject, Text: c.Text, Files: c.Files, Private: c.Private}, nil
}

type filter struct {
	api.Page
	Kind     string `enum:"email,sms,telegram,webhook,card,partner" json:"-" query:"kind"`
	Customer string `json:"-" query:"customer"`
	Topic    string `json:"-" query:"topic"`
}

func (s service) list(ctx context.Context, tx store.Tx, _ *api.Call, in filter) (out api.List[SandboxItem], _ error) {
	var where db.Where
	where.Filter(`kind = ?`, in.Kind)
	where.Filter(`customer = ?`, in.Customer)
	where.Filter(`topic = ?`, in.Topic)
	if err := where.After(in.After, `(seq, id) < (?, ?)`, new(int64), new(string)); err != nil {
		return out, err
	}
	limit := where.Arg(in.Limit + 1)
	rows, err := db.Rows[row](ctx, tx, "read the outbox",
		selectRows+`WHERE `+where.SQL()+` ORDER BY seq DESC, id DESC LIMIT `+limit, where.Args...)
	if err != nil {
		return out, err
	}
	items, seqs := make([]SandboxItem, len(rows)), map[string]int64{}
	for i := range rows {
		if items[i], err = s.open(&rows[i], false); err != nil {
			return out, err
		}
		seqs[rows[i].ID] = rows[i].Seq
	}
	return api.ListOf(items, in.Limit, func(i SandboxItem) string { return db.Cursor(seqs[i.ID], i.ID) }), nil
}

type byID struct {
	ID string `json:"-" path:"id"`
}

// get counts and audits like the reveal of a customer, because a restored sandbox has real addresses.
func (s service) get(ctx context.Context, c *api.Call, in byID) (SandboxItem, error) {
	return store.Run(ctx, s.DB, "outbox.get", func(ctx context.Context, tx store.Tx) (out SandboxItem, _ error) {
		r, err := db.Row[row](ctx, tx, "read an item of the outbox", selectRows+`WHERE id = $1`, in.ID)
		if errors.Is(err, store.ErrNotFound) {
			return out, fault.Missing("id", in.ID, "the item", "choose one from the outbox")
		} else if err != nil {
			return out, err
		}
		if err := s.Disclose(ctx, tx, c.User, c.From, feature.Reveal, 1); err != nil {
			return out, err
		}
		if err := s.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From,
			Action: "GET " + route + "/" + r.ID, Object: "outbox/" + r.ID, Before: []byte("null"), After: []byte("null"),
		}); err != nil {
			return out, err
		}
		return s.open(&r, true)
	})
}

// Exporter returns the function that lists a customer's items for the export of their data.
func Exporter(env *feature.Env) func(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return func(ctx context.Context, tx store.Tx, customer string) (any, error) {
		rows, err := db.Rows[row](ctx, tx, "export the outbox", selectRows+`WHERE customer = $1 ORDER BY seq`, customer)
		items := make([]SandboxItem, len(rows))
		for i := 0; err == nil && i < len(rows); i++ {
			items[i], err = service{env}.open(&rows[i], true)
		}
		return items, err
	}
}
