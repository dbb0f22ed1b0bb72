package outages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/db"
	"meridian/central/office/internal/clause"
	"meridian/central/office/tickets"
	"meridian/central/store"
)

const (
	columns = `id, title, regions, notice, started_at, updated_at, expected_at, resolved_at`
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
	_, err := db.Exec(ctx, tx, "store an outage", `INSERT INTO outages (`+columns+`, history) VALUES ($1, $2, $3::TEXT[], $4, $5, $6, $7, $8, $9)
		ON CONFLICT (id) DO UPDATE SET title = excluded.title, regions = excluded.regions, notice = excluded.notice, updated_at = excluded.updated_at,
			expected_at = excluded.expected_at, resolved_at = excluded.resolved_at, history = excluded.history`,
		o.ID, o.Title, o.Regions, o.Notice, o.StartedAt, o.UpdatedAt, o.ExpectedAt, o.ResolvedAt, o.History)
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
	State  string `enum:"active,resolved" json:"-" query:"state"`
	Ticket string `doc:"Only the outage that this ticket is linked to." json:"-" query:"ticket"`
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in filter) (none api.List[Outage], _ error) {
	where := clause.Where{Args: []any{regionsOf(c.User)}}
	where.And(visible)
	switch in.State {
	case "active":
		where.And(`resolved_at IS NULL`)
	case "resolved":
		where.And(`resolved_at IS NOT NULL`)
	}
	where.Filter(`id = (SELECT l.outage FROM outage_tickets AS l JOIN tickets AS t ON t.id = l.ticket
		WHERE l.ticket = ? AND `+inRegions(1)+`)`, in.Ticket)
	if err := where.After(in.After, `(started_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return none, err
	}
	limit := where.Arg(in.Limit + 1)
	rows, err := db.Rows[Outage](ctx, tx, "list outages", `SELECT `+columns+` FROM outages WHERE `+where.SQL()+`
		ORDER BY started_at DESC, id DESC LIMIT `+limit, where.Args...)
	for i := 0; err == nil && i < len(rows); i++ {
		rows[i], err = view(ctx, tx, c.User, rows[i])
	}
	return api.ListOf(rows, in.Limit, func(o Outage) string { return db.Cursor(o.StartedAt, o.ID) }), err
}

// RegionNames lists regions.
type RegionNames struct {
	Regions []string `json:"regions" nullable:"false"`
}

func (s *service) regions(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (RegionNames, error) {
	names, err := db.Values[string](ctx, tx, "list regions", `SELECT name FROM regions ORDER BY name`)
	return RegionNames{slices.DeleteFunc(names, func(r string) bool { return !c.User.InRegion(r) })}, err
}

// Announcement describes an outage.
type Announcement struct {
	Title      string   `doc:"For staff. Customers do not see it." json:"title" maxLength:"200"`
	Regions    []string `doc:"Give these, or all_regions." json:"regions,omitempty"`
	AllRegions bool     `json:"all_regions,omitempty"`
	Notice
	ExpectedAt *time.Time `doc:"When it should be over." json:"expected_at,omitempty"`
}

func checkText(faults *fault.Collector, field string, text *string, required bool) {
	*text = strings.TrimSpace(strings.ReplaceAll(*text, "\r\n", "\n"))
	faults.Need(*text != "" || !required, field, "", "this field is required", "fill it in")
	faults.Need(!strings.ContainsFunc(*text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }), field, "", "the text has a control character", "type it again")
}

func (n *Notice) check() error {
	var faults fault.Collector
	checkText(&faults, "text", &n.Text, true)
	checkText(&faults, "text_en", &n.TextEN, false)
	checkText(&faults, "text_ru", &n.TextRU, false)
	checkText(&faults, "text_ar", &n.TextAR, false)
	return faults.Err()
}

func (s *service) apply(ctx context.Context, tx store.Tx, c *api.Call, o Outage, in Announcement, kind string) (Outage, error) {
	now := s.Now()
	var faults fault.Collector
	checkText(&faults, "title", &in.Title, true)
	faults.Add(in.check())
	faults.Need(in.AllRegions != (len(in.Regions) > 0), "regions", "", "it is not clear where the outage is", "choose either some regions or all regions")
	faults.Need(in.ExpectedAt == nil || in.ExpectedAt.After(now) && in.ExpectedAt.Before(now.AddDate(1, 0, 0)), "expected_at", "",
		"the time has passed, or is more than a year away", "correct it or leave it empty")
	if err := faults.Err(); err != nil {
		return o, err
	}
	if !covers(c.User, in.Regions) {
		return o, errBeyondRegions("regions")
	}
	if err := s.API.CheckRegions(ctx, tx, "regions", in.Regions); err != nil {
		return o, err
	}
	slices.Sort(in.Regions)
	o.Title, o.Regions, o.Notice, o.ExpectedAt, o.UpdatedAt = in.Title, append([]string{}, slices.Compact(in.Regions)...), in.Notice, in.ExpectedAt, now
	o.History = append(o.History, Step{At: now, Kind: kind, Author: c.User.Login, Text: in.Text})
	return commit(ctx, tx, c, o)
}

func errBeyondRegions(field string) error {
	return fault.New(fault.Forbidden, field, "", "the outage reaches beyond your regions", "ask a colleague who works in all of them")
}

func errLongHistory() error {
	return fault.New(fault.Conflict, "", "", "the outage has too many updates", "announce a new outage")
}

func (s *service) announce(ctx context.Context, tx store.Tx, c *api.Call, in Announcement) (Outage, error) {
	return s.apply(ctx, tx, c, Outage{ID: s.NewID(), Banner: Banner{StartedAt: s.Now()}}, in, "announced")
}

// changeable loads an outage whose banner the user may change.
func changeable(ctx context.Context, tx store.Tx, user access.Principal, id string) (Outage, error) {
	o, err := load(ctx, tx, user, id)
	switch {
	case err != nil:
		return o, err
	case !covers(user, o.Regions):
		return o, errBeyondRegions("id")
	case o.ResolvedAt != nil:
		return o, fault.New(fault.Conflict, "id", id, "the outage is already resolved", "announce a new outage")
	}
	return o, nil
}

type update struct {
	ID string `json:"-" path:"id"`
	Announcement
}

func (s *service) update(ctx context.Context, tx store.Tx, c *api.Call, in update) (Outage, error) {
	o, err := changeable(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if len(o.History) >= MaxUpdates {
		return o, errLongHistory()
	}
	return s.apply(ctx, tx, c, o, in.Announcement, "updated")
}

func (s *service) resolve(ctx context.Context, tx store.Tx, c *api.Call, in Answer) (Outage, error) {
	o, err := changeable(ctx, tx, c.User, in.ID)
	if err != nil {
		return o, err
	}
	if err := in.check(); err != nil {
		return o, err
	}
	now := s.Now()
	o.Notice, o.UpdatedAt, o.ResolvedAt, o.ExpectedAt = in.Notice, now, &now, nil
	o.History = append(o.History, Step{At: now, Kind: "resolved", Author: c.User.Login, Text: in.Text})
	if in.CloseTickets {
		if _, err := s.enqueueAnswer(ctx, tx, c.User, &o, in); err != nil {
			return o, err
		}
	}
	return commit(ctx, tx, c, o)
}
