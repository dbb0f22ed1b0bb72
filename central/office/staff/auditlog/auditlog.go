// Package auditlog searches the audit log, and shows it in the console. It writes nothing.
package auditlog

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"strings"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
)

// Entry is a row of the audit log.
type Entry struct {
	ID        string          `json:"id"`
	At        time.Time       `json:"at"`
	Operator  string          `doc:"The user's login."                                             json:"operator"`
	From      string          `doc:"The client's address."                                         json:"from"`
	Action    string          `doc:"A method and path, or an event such as sign-in."               json:"action"`
	Object    string          `json:"object"`
	User      string          `doc:"The login, if the object is a staff user."                     json:"object_user,omitempty"`
	Before    json.RawMessage `json:"before" needs:"personal:read,money:read"`
	After     json.RawMessage `json:"after" needs:"personal:read,money:read"`
	Truncated bool            `doc:"The values are null because they are large: get the entry by its id." json:"truncated,omitempty"`
}

// Search is the filters of a search. All that are given must match.
type Search struct {
	api.Page
	User   string    `doc:"The login of the user who acted." maxLength:"200" query:"user"`
	Action string    `doc:"An event (sign-in failed), a route (POST /v1/users/{login}), or part of an action." maxLength:"200" query:"action"`
	Object string    `doc:"A whole name such as customer/42 or user/anna, or part of one without a slash." maxLength:"200" query:"object"`
	Text   string    `doc:"Text in any field, including the values before and after if you may read them." maxLength:"200" query:"q"`
	Since  time.Time `doc:"The earliest time." query:"since"`
	Until  time.Time `doc:"The time before which entries were written." query:"until"`
}

// Result is a page of entries, newest first.
type Result struct {
	api.List[Entry]
	SearchedTo *time.Time `doc:"Set if the search paused at this time with a short page. Continue with next." json:"searched_to,omitempty"`
}

type service struct {
	env     *feature.Env
	actions func() []action // read after all features have added their routes
}

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := &service{env: env, actions: sync.OnceValue(func() []action { return knownActions(env.API.Routes()) })}
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Staff", Permission: access.AuditRead, Scope: api.National}
	}
	api.Get(env.API, op("/v1/audit/search", "search-audit", "Search the audit log, newest first"), s.search)
	api.Get(env.API, op("/v1/audit/{id}", "get-audit-entry", "Get an entry of the audit log"), s.get)
	s.pages()
}

func (s *service) search(ctx context.Context, c *api.Call, in Search) (out Result, err error) {
	from := position{AtUS: math.MaxInt64}
	if !in.Until.IsZero() {
		from.AtUS = in.Until.UnixMicro()
	}
	if err := db.ParseCursor(in.After, &from.AtUS, &from.ID); err != nil {
		return out, err
	}
	if !in.Until.IsZero() && in.Until.Before(in.Since) {
		return out, fault.Bad("until", in.Until.Format(time.RFC3339), "the period ends before it begins", "swap the two times")
	}
	users, err := s.env.Core.Access.Operators(ctx)
	if err != nil {
		return out, err
	}
	var rows []row
	var paused *position
	err = s.env.DB.View(ctx, "auditlog.search", func(ctx context.Context, tx store.Tx) (err error) {
		rows, paused, err = s.filterOf(in, users, c.User).find(ctx, tx, from, in.Limit+1)
		return err
	})
	out.List = api.ListOf(entries(rows, users), in.Limit, func(e Entry) string { return db.Cursor(e.At.UnixMicro(), e.ID) })
	if out.Next == "" && paused != nil {
		out.Next, out.SearchedTo = db.Cursor(paused.AtUS, paused.ID), new(time.UnixMicro(paused.AtUS).UTC())
	}
	return out, err
}

type byID struct {
	ID string `path:"id"`
}

func (s *service) get(ctx context.Context, _ *api.Call, in byID) (Entry, error) {
	found, err := store.Read(ctx, s.env.DB, "auditlog.get", func(ctx context.Context, tx store.Tx) (row, error) { return getRow(ctx, tx, in.ID) })
	if errors.Is(err, store.ErrNotFound) {
		return Entry{}, fault.Missing("id", in.ID, "the audit entry", "search for it; old entries are deleted after keep_audit_log")
	} else if err != nil {
		return Entry{}, err
	}
	users, err := s.env.Core.Access.Operators(ctx)
	return entries([]row{found}, users)[0], err
}

func entries(rows []row, users []access.Operator) []Entry {
	logins := make(map[string]string, len(users))
	for _, u := range users {
		logins["operator/"+u.ID], logins["user/"+u.Login] = u.Login, u.Login
	}
	return db.Column(rows, func(r row) Entry {
		return Entry{ID: r.ID, At: time.UnixMicro(r.AtUS).UTC(), Operator: r.Operator, From: r.Origin, Action: r.Action, Object: r.Object,
			User: logins[r.Object], Before: value(r.Before), After: value(r.After), Truncated: r.Truncated}
	})
}

// value returns stored JSON. Text that is not JSON, as in a row that was tampered with, becomes a string.
func value(text string) json.RawMessage {
	if json.Valid([]byte(text)) {
		return json.RawMessage(text)
	}
	quoted, _ := json.Marshal(strings.ToValidUTF8(text, "?")) // a string always encodes
	return quoted
}
