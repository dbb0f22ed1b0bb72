package entities

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// SeriesState is a number series as staff see it.
type SeriesState struct {
	NumberSeries
	Next        string `doc:"The number that its next document would get. Absent for a replaced series." json:"next_number,omitempty"`
	Unconfirmed bool   `doc:"The centre was restored: nothing is issued until a person confirms the last number." json:"unconfirmed"`
	Current     bool   `doc:"It numbers the documents of today." json:"current"`
}

func (s service) state(n NumberSeries, history string) SeriesState {
	if !n.Active {
		return SeriesState{NumberSeries: n}
	}
	year := s.year()
	current := n.serves(year)
	if !current {
		year = n.Year
	}
	next := n.Format(n.Last+1, time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC))
	return SeriesState{NumberSeries: n, Next: next, Unconfirmed: n.History != history, Current: current}
}

type seriesFilter struct {
	api.Page
	Entity string `doc:"Only this legal entity's." json:"-" maxLength:"64" query:"entity"`
}

func (s service) listSeries(ctx context.Context, tx store.Tx, _ *api.Call, in seriesFilter) (api.List[SeriesState], error) {
	var where db.Where
	if err := where.After(in.After, `(entity, id) > (?, ?)`, new(string), new(string)); err != nil {
		return api.List[SeriesState]{}, err
	}
	where.Filter(`entity = ?`, in.Entity)
	current, err := history(ctx, tx)
	if err != nil {
		return api.List[SeriesState]{}, err
	}
	sql := `SELECT ` + seriesColumns + ` FROM number_series WHERE ` + where.SQL() + ` ORDER BY entity, id LIMIT ` + where.Arg(in.Limit+1)
	rows, err := db.Rows[NumberSeries](ctx, tx, "list number series", sql, where.Args...)
	found := db.Column(rows, func(n NumberSeries) SeriesState { return s.state(n, current) })
	return api.ListOf(found, in.Limit, func(n SeriesState) string { return db.Cursor(n.Entity, n.ID) }), err
}

// activeSeries returns an entity's series for a kind and a year, and all its series.
func activeSeries(
	ctx context.Context, tx store.Tx, entity, kind string, year int,
) (active NumberSeries, all []NumberSeries, err error) {
	all, err = db.Rows[NumberSeries](ctx, tx, "read an entity's series", `SELECT `+seriesColumns+` FROM number_series WHERE entity = $1`, entity)
	if i := slices.IndexFunc(all, func(n NumberSeries) bool { return n.serves(year) && n.Kind == kind }); i >= 0 {
		return all[i], all, nil
	}
	if len(all) > 0 {
		return active, nil, fault.Bad("year", fmt.Sprint(year), "no series is active for this year", "see the list of series")
	}
	return active, nil, cmp.Or(err, fault.Missing("entity", entity, "this legal entity", "choose one from the list of legal entities"))
}

type seriesRequest struct {
	Entity string `json:"entity" maxLength:"64"`
	Kind   string `enum:"invoice,credit_note,debit_note,pro_forma" json:"kind"`
	Prefix string `doc:"Up to 30 letters, digits and - / . _; {year} stands for the year of the document's date." json:"prefix" maxLength:"200"`
	Digits int    `doc:"The counter is padded with zeros to this width. Default: 6." json:"digits,omitempty" maximum:"12" minimum:"1"`
	First  int64  `doc:"The first counter value, for a branch that continues its own numbers. Default: 1." json:"first,omitempty"`
	Yearly bool   `doc:"Start at 1 each year. With the present prefix and no other change, the series continues until the year ends." json:"yearly,omitempty"`
}

// keeps reports whether the request changes no number that a series gives this year.
func (in seriesRequest) keeps(n NumberSeries) bool {
	return in.Prefix == n.Prefix && cmp.Or(in.Digits, n.Digits) == n.Digits && cmp.Or(in.First, n.Last+1) == n.Last+1
}

// setSeries changes a series that has given no number. One that has is kept as it is, and a new one takes its place.
func (s service) setSeries(ctx context.Context, tx store.Tx, c *api.Call, in seriesRequest) (SeriesState, error) {
	n, all, err := activeSeries(ctx, tx, in.Entity, in.Kind, s.year())
	if err != nil {
		return SeriesState{}, err
	}
	current, err := history(ctx, tx)
	if err != nil {
		return SeriesState{}, err
	}
	if slices.ContainsFunc(all, func(o NumberSeries) bool { return o.Active && o.Kind == n.Kind && o.History != current }) {
		return SeriesState{}, errUnconfirmed(in.Entity)
	}
	c.Object, c.Before = "entity/"+n.Entity, n
	if !in.Yearly || !in.keeps(n) {
		if n, err = replaceSeries(ctx, tx, in, n, all); err != nil {
			return SeriesState{}, err
		}
	}
	if in.Yearly && n.Year == 0 {
		err = restartYearly(ctx, tx, &n, s.year())
	}
	return s.state(n, current), err
}

// replaceSeries ends the active series of a kind, and stores a new one. Those that have given no number are deleted.
func replaceSeries(
	ctx context.Context, tx store.Tx, in seriesRequest, old NumberSeries, all []NumberSeries,
) (NumberSeries, error) {
	first := cmp.Or(in.First, 1)
	n := NumberSeries{Entity: old.Entity, ID: old.ID, Kind: old.Kind, Active: true, Prefix: in.Prefix,
		Digits: cmp.Or(in.Digits, 6), First: first, Last: first - 1, Gaps: []NumberGap{}, History: old.History}
	if err := n.validate(); err != nil {
		return n, err
	}
	unused := func(o NumberSeries) bool { return o.Active && o.Kind == n.Kind && o.Last < o.First }
	kept := slices.DeleteFunc(slices.Clone(all), unused)
	if slices.ContainsFunc(kept, func(o NumberSeries) bool { return mayCollide(n.Prefix, o.Prefix) }) {
		return n, fault.New(fault.Conflict, "prefix", n.Prefix,
			"another series of this legal entity could give the same numbers", "choose another prefix")
	}
	n.ID = baseID(old)
	for i := len(all) + 1; slices.ContainsFunc(kept, func(o NumberSeries) bool { return baseID(o) == n.ID }); i++ {
		n.ID = fmt.Sprintf("%s-%d", n.Kind, i)
	}
	for _, sql := range []string{
		`DELETE FROM number_series WHERE entity = $1 AND kind = $2 AND active AND last_number < first_number`,
		`UPDATE number_series SET active = false WHERE entity = $1 AND kind = $2 AND active`,
	} {
		if _, err := db.Exec(ctx, tx, "end a number series", sql, n.Entity, n.Kind); err != nil {
			return n, err
		}
	}
	return n, saveSeries(ctx, tx, n)
}

// ConfirmRequest is the request to confirm a series' last number.
type ConfirmRequest struct {
	Entity string `help:"the legal entity's {id}" json:"entity" maxLength:"64"`
	Kind   string `enum:"invoice,credit_note,debit_note,pro_forma" help:"the {kind} of document: invoice, credit_note, debit_note or pro_forma" json:"kind"`
	Last   int64  `doc:"The counter value of the last document that was issued before the restore, such as 101 for INV-2027-000101." help:"the {number} of the last document that was issued before the restore, without its prefix" json:"last"`
	Year   int    `doc:"Of a series that restarts each year. Default: this year." help:"the {year} of a series that restarts each year (default: this year)" json:"year,omitempty"`
}

// confirm ends the wait after a restore. The numbers between the stored last one and the confirmed one become a gap.
func (s service) confirm(ctx context.Context, tx store.Tx, c *api.Call, in ConfirmRequest) (SeriesState, error) {
	n, _, err := activeSeries(ctx, tx, in.Entity, in.Kind, cmp.Or(in.Year, s.year()))
	if err != nil {
		return SeriesState{}, err
	}
	current, err := history(ctx, tx)
	switch {
	case err != nil:
		return SeriesState{}, err
	case n.History == current:
		return SeriesState{}, fault.New(fault.Conflict, "kind", in.Kind, "this series does not wait for confirmation", "")
	case in.Last < n.Last:
		return SeriesState{}, fault.Bad("last", fmt.Sprint(in.Last), "the database has a higher number than this", fmt.Sprintf("enter %d or more", n.Last))
	case in.Last >= maxNumber:
		return SeriesState{}, fault.Bad("last", fmt.Sprint(in.Last), "not a valid number", "use a whole number of up to 12 digits, from 1")
	}
	c.Object, c.Before = "entity/"+n.Entity, n
	if in.Last > n.Last {
		n.Gaps = append(slices.Clone(n.Gaps), NumberGap{From: n.Last + 1, To: in.Last, By: c.User.Login, At: s.Now().UTC()})
	}
	n.Last, n.History = in.Last, current
	return s.state(n, current), saveSeries(ctx, tx, n)
}
