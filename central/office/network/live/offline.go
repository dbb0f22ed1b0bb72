package live

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
)

// keepPeriods is how many offline periods of a region are kept. A new one deletes the oldest.
const keepPeriods = 200

// What the centre has found of the entries of an offline period.
const (
	booksArriving = "arriving"
	booksPosted   = "posted"
	booksAgree    = "agreed"
	booksSuspense = "suspense"
	booksHeld     = "held"
	booksNewEpoch = "new_epoch"
)

// periodRow is a row of offline_periods. Its times are business time, like those of the ledger.
type periodRow struct {
	Region         string
	LostAt, BackAt time.Time
	Epoch          int64
	Summary        periodSummary
	Finished       bool
}

const selectPeriods = `SELECT region, lost_at, back_at, epoch, summary, finished FROM offline_periods `

// offlinePeriod is a time in which the centre heard nothing from a region, with the entries that the region wrote.
type offlinePeriod struct {
	LostAt time.Time `doc:"The last heartbeat before the silence." json:"lost_at"`
	BackAt time.Time `doc:"The first heartbeat after it." json:"back_at"`

	Entries      int64           `doc:"The ledger entries that the region wrote in this time." json:"entries"`
	UsageRecords int64           `json:"usage_records"`
	Sessions     int64           `doc:"Those that began in this time, and got their first usage record in it." json:"sessions"`
	Bytes        int64           `doc:"Of the usage records, in both directions." json:"bytes"`
	Charged      []offlineCharge `doc:"Usage and fees less refunds, by currency." json:"charged,omitempty" needs:"money:read"`

	Books      string   `doc:"arriving: the figures are not complete yet. posted: all entries have arrived and are posted. agreed: a signed checkpoint also confirms them. suspense: some were posted to suspense. held: the region is on hold. new_epoch: an epoch has ended, so entries may be missing." enum:"arriving,posted,agreed,suspense,held,new_epoch" json:"books"`
	InSuspense int64    `doc:"Entries that were posted to suspense. Their usage and amounts are not counted." json:"in_suspense"`
	SignedBy   []string `doc:"The nodes with a signed checkpoint that covers these entries and matches the centre's copy." json:"signed_by,omitempty"`
}

type offlineCharge struct {
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
}

func (s service) offlineRoutes() {
	loop.Start(s.Env, loop.Loop{
		Name: "summarise the regions' offline periods", RealTime: true, FirstOnly: true, Every: 2 * time.Second,
		When: feature.Probe{Due: []string{`SELECT 1 FROM offline_periods WHERE region > '' AND NOT finished`}},
		Step: loop.Drain(s.summarisePeriods),
	})
	readtx.Get(s.Env, api.Op{
		Path: "/v1/network/regions/{name}/offline-periods", ID: "list-offline-periods", Tag: "Network",
		Summary:     "List the times in which a region was offline, and what it served",
		Description: "The newest comes first. A period is listed once the region is back.",
		Permission:  access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"name": api.RegionRef},
	}, s.listOfflinePeriods)
}

// recordOfflinePeriod stores the silence that a heartbeat has ended, unless another server heard the region meanwhile.
// It must run before that heartbeat is stored.
func (s service) recordOfflinePeriod(ctx context.Context, tx store.Tx, region string, back comeback) error {
	if s.Sandbox != nil && !back.noticed { // the whole sandbox was stopped, or busy with moving its clock
		return nil
	}
	stored, err := storedContact(ctx, tx, region)
	if err != nil {
		return err
	}
	last := stored.HeardAt
	if back.before.After(last) {
		last = back.before
	}
	silence := back.at.Sub(last)
	if last.IsZero() || silence < offlineAfter {
		return nil
	}
	_, err = db.Exec(ctx, tx, "store an offline period", `
		INSERT INTO offline_periods (region, lost_at, back_at, epoch, summary, finished)
		SELECT name, $2::TIMESTAMPTZ, $3::TIMESTAMPTZ, epoch, $4::JSONB, FALSE FROM published.regions WHERE name = $1
		ON CONFLICT (region, lost_at) DO NOTHING`,
		region, back.businessAt.Add(-silence), back.businessAt, periodSummary{Books: booksArriving}.encode())
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "delete old offline periods", `DELETE FROM offline_periods WHERE region = $1 AND lost_at <=
		(SELECT lost_at FROM offline_periods WHERE region = $1 ORDER BY lost_at DESC LIMIT 1 OFFSET $2)`, region, keepPeriods)
	return err
}

func (s service) listOfflinePeriods(
	ctx context.Context, tx store.Tx, c *api.Call, in healthRequest,
) (list api.List[offlinePeriod], err error) {
	if _, err := s.statesIn(ctx, tx, c.User, in.Name); err != nil {
		return list, err
	}
	before := time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return list, err
	}
	rows, err := db.Rows[periodRow](ctx, tx, "list offline periods",
		selectPeriods+`WHERE region = $1 AND lost_at < $2 ORDER BY lost_at DESC LIMIT $3`, in.Name, before, in.Limit+1)
	if err != nil {
		return list, err
	}
	cursor := func(p offlinePeriod) string { return db.Cursor(p.LostAt) }
	return api.ListOf(db.Column(rows, periodRow.view), in.Limit, cursor), nil
}

func (p periodRow) view() offlinePeriod {
	sum := p.Summary
	out := offlinePeriod{
		LostAt: p.LostAt.UTC(), BackAt: p.BackAt.UTC(),
		Entries: sum.Entries, UsageRecords: sum.UsageRecords, Sessions: sum.Sessions, Bytes: sum.Bytes,
		Books: sum.Books, InSuspense: sum.InSuspense, SignedBy: sum.SignedBy,
	}
	for _, currency := range slices.Sorted(maps.Keys(sum.Charged)) {
		out.Charged = append(out.Charged, offlineCharge{sum.Charged[currency].String(), currency})
	}
	return out
}
