package terminals

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/terminals/osmp"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

const (
	maxDifferences = 5000 // of one registry
	maxDays        = 62   // in one page, since each day sums its payments
)

// States of a day.
const (
	Running    = "running"     // it has not ended
	NoRegistry = "no_registry" // it has ended, and no registry was uploaded
	Differs    = "differs"     // differences are open
	Changed    = "changed"     // the totals differ, and no open or dismissed difference explains it
	Reconciled = "reconciled"
)

// Day compares an agent's payments of one day with its registry.
type Day struct {
	Day         string `json:"day"`
	State       string `enum:"running,no_registry,differs,changed,reconciled" json:"state"`
	Payments    int    `doc:"Those that are not reversed in full." json:"payments"`
	Total       string `json:"total"`
	Listed      int    `json:"registry_payments"`
	ListedTotal string `json:"registry_total,omitempty"`
	Open        int    `json:"open_differences"`
	UploadedBy  string `json:"uploaded_by,omitempty"`
}

// Upload is the request that reconciles a day.
type Upload struct {
	ID      string `json:"-" path:"id"`
	Day     string `doc:"As 2027-02-01. The default is the day of the file's payments." json:"day,omitempty"`
	Content string `doc:"The file, in base64." json:"content"`
}

func (in Upload) read(set *Settings) (r osmp.Registry, day string, _ error) {
	if err := checkDay(in.Day); err != nil {
		return r, "", err
	}
	data, err := base64.StdEncoding.DecodeString(in.Content)
	if err != nil {
		return r, "", fault.Bad("content", "", "this is not base64", "encode the file in standard base64")
	}
	if r, err = osmp.ParseRegistry(data); errors.Is(err, osmp.ErrTooLarge) {
		return r, "", fault.New(fault.TooLarge, "content", "", osmp.ErrTooLarge.Error(), "check that this is the registry of one day")
	} else if err != nil {
		return r, "", fault.Bad("content", "", err.Error(), "ask the agent for the whole file in the standard layout")
	}
	day = in.Day
	for _, l := range r.Lines {
		if day = cmp.Or(day, l.Day); l.Day != day {
			return r, "", fault.Bad("content", "", fmt.Sprintf("payment %s is of %s, not of %s", l.TxnID, l.Day, day), "upload one day's registry at a time")
		}
		if !set.whole(l.Sum) {
			return r, "", fault.Bad("content", "", "payment "+l.TxnID+" has more decimals than the currency",
				"ask the agent for the whole file in the standard layout")
		}
	}
	if day == "" {
		return r, "", fault.Bad("day", "", "the registry lists no payment", "give its day")
	}
	return r, day, nil
}

func (s *service) upload(ctx context.Context, tx store.Tx, c *api.Call, in Upload) (Day, error) {
	a, err := loadAgent(ctx, tx, in.ID)
	if err != nil {
		return Day{}, err
	}
	r, day, err := in.read(&a.Settings)
	if err != nil {
		return Day{}, err
	}
	ids := db.Column(r.Lines, func(l osmp.Line) string { return l.TxnID })
	found, err := s.compare(ctx, tx, a, day, r.Lines, ids)
	if err != nil {
		return Day{}, err
	}
	if len(found) > maxDifferences {
		return Day{}, fault.Bad("content", "", "the registry has more than 5,000 differences", "check that it is this agent's")
	}
	// Another day's difference about a listed payment is out of date too.
	_, err = db.Exec(ctx, tx, "drop old differences", `DELETE FROM agent_differences
		WHERE agent = $1 AND outcome = '' AND kind <> $2 AND (day = $3 OR txn_id = ANY($4::TEXT[]))`, a.ID, Conflict, day, ids)
	if err != nil {
		return Day{}, err
	}
	if err := s.addDifferences(ctx, tx, a.ID, day, found); err != nil {
		return Day{}, err
	}
	_, err = db.Exec(ctx, tx, "store a registry", `INSERT INTO agent_registries (agent, day, payments, total,
		uploaded_by, uploaded_at) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (agent, day) DO UPDATE SET payments = excluded.payments, total = excluded.total,
		uploaded_by = excluded.uploaded_by, uploaded_at = excluded.uploaded_at`,
		a.ID, day, len(r.Lines), int64(r.Total), c.User.Login, s.Now())
	if err != nil {
		return Day{}, err
	}
	c.Object = "agent/" + a.ID
	days, err := s.days(ctx, tx, a, []string{day})
	return cmp.Or(days...), err
}

// compare returns a registry's differences. A listed payment that was reported with another day's txn_date moves to
// this day, or it would seem cancelled on the other.
func (s *service) compare(ctx context.Context, tx store.Tx, a *agent, day string, lines []osmp.Line, ids []string) (found []difference, _ error) {
	ours, err := readPayments(ctx, tx, `g.agent = $1 AND g.day = $2`, a.ID, day)
	if err != nil {
		return nil, err
	}
	unlisted := make(map[string]booked, len(ours))
	for _, b := range ours {
		unlisted[b.TxnID] = b
	}
	var others []string
	for _, id := range ids {
		if _, ok := unlisted[id]; !ok {
			others = append(others, id)
		}
	}
	moved, err := findPayments(ctx, tx, a.ID, others...)
	if err != nil {
		return nil, err
	}
	for _, b := range moved {
		unlisted[b.TxnID] = b
	}
	for _, l := range lines {
		b, ok := unlisted[l.TxnID]
		delete(unlisted, l.TxnID)
		d := difference{TxnID: l.TxnID, Kind: MissingHere, Listed: l.Sum, Booked: b.Net, Account: b.Account, typed: l.Account}
		if !ok {
			found = append(found, d)
			continue
		}
		if d.Kind = OtherAmount; b.Net != l.Sum {
			found = append(found, d)
		}
		same, err := s.samePayer(ctx, tx, a, b, l.Account)
		if err != nil {
			return nil, err
		}
		if d.Kind = OtherAccount; !same {
			found = append(found, d)
		}
	}
	for _, b := range unlisted {
		if b.Net != 0 {
			found = append(found, difference{TxnID: b.TxnID, Kind: MissingThere, Booked: b.Net, Account: b.Account})
		}
	}
	_, err = db.Exec(ctx, tx, "move payments to their registry's day", `UPDATE agent_payments SET day = $1 WHERE payment = ANY($2::TEXT[])`,
		day, db.Column(moved, func(b booked) string { return b.Payment }))
	return found, err
}

type daysRequest struct {
	ID string `json:"-" path:"id"`
	api.Page
}

func (s *service) listDays(ctx context.Context, tx store.Tx, _ *api.Call, in daysRequest) (out api.List[Day], _ error) {
	before, limit := "~", min(in.Limit, maxDays)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return out, err
	}
	a, err := loadAgent(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	names, err := db.Values[string](ctx, tx, "list an agent's days", `
		(SELECT DISTINCT day FROM agent_payments WHERE agent = $1 AND day < $2 ORDER BY day DESC LIMIT $3)
		UNION SELECT day FROM agent_registries WHERE agent = $1 AND day < $2 ORDER BY day DESC LIMIT $3`, a.ID, before, limit+1)
	if err != nil {
		return out, err
	}
	days, err := s.days(ctx, tx, a, names)
	return api.ListOf(days, limit, func(d Day) string { return db.Cursor(d.Day) }), err
}

type dayRow struct {
	Day, UploadedBy                   string
	Uploaded                          bool
	Payments, Listed, Open, Dismissed int
	Total, ListedTotal                money.Amount
}

func (s *service) days(ctx context.Context, tx store.Tx, a *agent, names []string) ([]Day, error) {
	zone, err := zones.Load("", a.Settings.Zone)
	if err != nil {
		return nil, fmt.Errorf("load the agent's zone: %w", err)
	}
	rows, err := db.Rows[dayRow](ctx, tx, "sum an agent's days", `SELECT t.day, r.day IS NOT NULL AS uploaded, coalesce(r.uploaded_by, '') AS uploaded_by,
			coalesce(r.payments, 0) AS listed, coalesce(r.total, 0) AS listed_total, coalesce(o.payments, 0) AS payments, coalesce(o.total, 0) AS total,
			(SELECT count(*) FROM agent_differences AS d WHERE d.agent = $1 AND d.day = t.day AND d.outcome = '') AS open,
			(SELECT count(*) FROM agent_differences AS d WHERE d.agent = $1 AND d.day = t.day AND d.outcome = 'dismissed') AS dismissed
		FROM unnest($2::TEXT[]) AS t (day) LEFT JOIN agent_registries AS r ON r.agent = $1 AND r.day = t.day
		LEFT JOIN (SELECT day, count(*) FILTER (WHERE net <> 0) AS payments, sum(net)::INT8 AS total FROM (
			SELECT g.day, `+netSQL+` AS net FROM agent_payments AS g JOIN published.payments AS p ON p.id = g.payment
			WHERE g.agent = $1 AND g.day = ANY($2::TEXT[])
		) AS n GROUP BY day) AS o ON o.day = t.day ORDER BY t.day DESC`, a.ID, names)
	today := s.Now().In(zone).Format(time.DateOnly)
	return db.Column(rows, func(r dayRow) Day { return r.view(today) }), err
}

func (r dayRow) view(today string) Day {
	d := Day{Day: r.Day, State: Reconciled, Payments: r.Payments, Total: r.Total.String(), Listed: r.Listed, Open: r.Open, UploadedBy: r.UploadedBy}
	if r.Uploaded {
		d.ListedTotal = r.ListedTotal.String()
	}
	switch {
	case !r.Uploaded && r.Day >= today:
		d.State = Running
	case !r.Uploaded:
		d.State = NoRegistry
	case r.Open > 0:
		d.State = Differs
	case r.Total != r.ListedTotal && r.Dismissed == 0:
		d.State = Changed
	}
	return d
}
