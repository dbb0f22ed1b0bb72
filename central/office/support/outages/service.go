package outages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/support/outages/impact"
	"meridian/central/office/support/tickets"
)

const (
	columns = `id, title, regions, notice, started_at, updated_at, expected_at, resolved_at, planned_until, scope`
	// visible keeps the outages that touch the regions in $1.
	visible = `(cardinality($1::TEXT[]) = 0 OR cardinality(regions) = 0 OR regions && $1::TEXT[])`
)

// regionsOf is never nil, which would be NULL in SQL.
func regionsOf(user access.Principal) []string { return append([]string{}, user.Regions...) }

// inRegions is the condition on tickets AS t for the regions in parameter n. No regions stands for all.
func inRegions(n int) string {
	return fmt.Sprintf(`(cardinality($%d::TEXT[]) = 0 OR %s)`, n, tickets.InRegions(n))
}

func covers(user access.Principal, regions []string) bool {
	return !user.Limited() || len(regions) > 0 && !slices.ContainsFunc(regions, func(r string) bool { return !user.InRegion(r) })
}

func load(ctx context.Context, tx store.Tx, user access.Principal, id string) (Outage, error) {
	o, err := db.Row[Outage](ctx, tx, "read an outage", `SELECT `+columns+`, history FROM outages WHERE id = $2 AND `+visible, regionsOf(user), id)
	if errors.Is(err, store.ErrNotFound) {
		return o, fault.Missing("id", id, "the outage", "choose one from the list")
	}
	return o, err
}

func save(ctx context.Context, tx store.Tx, o *Outage) error {
	_, err := db.Exec(ctx, tx, "store an outage", `INSERT INTO outages (`+columns+`, history)
		VALUES ($1, $2, $3::TEXT[], $4, $5, $6, $7, $8, $9, $10, $11)
		ON CONFLICT (id) DO UPDATE SET title = excluded.title, regions = excluded.regions, notice = excluded.notice, updated_at = excluded.updated_at,
			expected_at = excluded.expected_at, resolved_at = excluded.resolved_at, history = excluded.history,
			started_at = excluded.started_at, planned_until = excluded.planned_until, scope = excluded.scope`,
		o.ID, o.Title, o.Regions, o.Notice, o.StartedAt, o.UpdatedAt, o.ExpectedAt, o.ResolvedAt, o.PlannedUntil,
		o.Scope, o.History)
	return err
}

// view returns a stored outage as a user may see it.
func view(ctx context.Context, tx store.Tx, user access.Principal, o Outage) (Outage, error) {
	n, err := db.Row[Outage](ctx, tx, "count an outage's tickets", `SELECT count(*) AS tickets, count(*) FILTER (WHERE t.state <> 'closed') AS open_tickets
		FROM outage_tickets AS l JOIN tickets AS t ON t.id = l.ticket WHERE l.outage = $1 AND `+inRegions(2), o.ID, regionsOf(user))
	o.Tickets, o.OpenTickets, o.CanChange = n.Tickets, n.OpenTickets, o.ResolvedAt == nil && covers(user, o.Regions)
	o.Regions = slices.DeleteFunc(slices.Clone(o.Regions), func(r string) bool { return !user.InRegion(r) })
	return o, err
}

// commit saves an outage, and returns the response to the write.
func commit(ctx context.Context, tx store.Tx, c *api.Call, o Outage) (Outage, error) {
	if err := save(ctx, tx, &o); err != nil {
		return o, err
	}
	return respond(ctx, tx, c, o)
}

func respond(ctx context.Context, tx store.Tx, c *api.Call, o Outage) (Outage, error) {
	c.Object = "outage/" + o.ID
	return view(ctx, tx, c.User, o)
}

type ref struct {
	ID string `json:"-" path:"id"`
}

func (s *service) get(ctx context.Context, tx store.Tx, c *api.Call, in ref) (Outage, error) {
	o, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	return view(ctx, tx, c.User, o)
}

type filter struct {
	api.Page
	State  string `doc:"compensate: lines that were undecided can be credited now." enum:"active,planned,resolved,compensate" json:"-" query:"state"`
	Ticket string `doc:"Only the outage that this ticket is linked to." json:"-" query:"ticket"`

	Around string `doc:"Only those that affect this ticket's customer, now or in the day before it." json:"-" query:"around"`
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in filter) (none api.List[Outage], _ error) {
	where := db.Where{Args: []any{regionsOf(c.User)}}
	where.And(visible)
	switch in.State {
	case "active":
		where.And(`resolved_at IS NULL AND (planned_until IS NULL OR started_at <= ?)`, s.Now())
	case "planned":
		where.And(`resolved_at IS NULL AND planned_until IS NOT NULL AND started_at > ?`, s.Now())
	case "resolved":
		where.And(`resolved_at IS NOT NULL`)
	case "compensate":
		where.And(impact.Decided)
	}
	where.Filter(`id = (SELECT l.outage FROM outage_tickets AS l JOIN tickets AS t ON t.id = l.ticket
		WHERE l.ticket = ? AND `+inRegions(1)+`)`, in.Ticket)
	if in.Around != "" {
		where.And(`started_at <= ? AND EXISTS (SELECT 1 FROM tickets AS t WHERE t.id = ? AND `+inRegions(1)+`
			AND (o.resolved_at IS NULL OR o.resolved_at >= greatest(o.started_at, t.created_at - INTERVAL '24 hours'))
			AND `+affects(`ARRAY[t.customer]`)+`)`, s.Now(), in.Around)
	}
	if err := where.After(in.After, `(started_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return none, err
	}
	limit := where.Arg(in.Limit + 1)
	rows, err := db.Rows[Outage](ctx, tx, "list outages", `SELECT `+columns+` FROM outages AS o WHERE `+where.SQL()+`
		ORDER BY started_at DESC, id DESC LIMIT `+limit, where.Args...)
	for i := 0; err == nil && i < len(rows); i++ {
		rows[i], err = view(ctx, tx, c.User, rows[i])
	}
	return api.ListOf(rows, in.Limit, func(o Outage) string { return db.Cursor(o.StartedAt, o.ID) }), err
}

// RegionNames lists regions.
type RegionNames struct {
	Regions []string `json:"regions" nullable:"false"`
	Routers []Router `doc:"The first 1000 NAS of each of those regions." json:"routers,omitempty"`
}

// Router is a NAS that an outage can name.
type Router struct {
	ID     string `json:"id"`
	Region string `json:"region"`
}

// maxRouters bounds the choices of one region.
const maxRouters = 1000

func (s *service) regions(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (RegionNames, error) {
	names, err := db.Values[string](ctx, tx, "list regions", `SELECT name FROM published.regions ORDER BY name`)
	out := RegionNames{Regions: slices.DeleteFunc(names, func(r string) bool { return !c.User.InRegion(r) })}
	for _, region := range out.Regions {
		found, err := s.DB.Accounts(tx).ListNAS(ctx, region, "", maxRouters)
		if err != nil {
			return out, err
		}
		for i := range found {
			out.Routers = append(out.Routers, Router{found[i].ID, region})
		}
	}
	return out, err
}
