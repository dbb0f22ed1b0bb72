package partners

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// ViewerState is all that a platform must know of a subscription.
type ViewerState struct {
	Revision  int64     `doc:"Rises with every change. A platform keeps the state with the highest one." json:"revision"`
	Active    bool      `json:"active"`
	Reason    string    `doc:"Why it is not active: unpaid, barred, paused, terminated, starting or not_in_plan." json:"reason,omitempty"`
	Packages  []string  `doc:"The platform's package codes." json:"packages"`
	Devices   int       `doc:"How many may be used at once. Absent for no limit." json:"devices,omitempty"`
	PaidUntil time.Time `doc:"The end of the period that is paid in advance, if any." json:"paid_until,omitzero"`
	SIM       SIMState  `doc:"For a mobile core." json:"sim,omitzero"`
}

func (a *ViewerState) equal(b *ViewerState) bool {
	return a.Active == b.Active && a.Reason == b.Reason && slices.Equal(a.Packages, b.Packages) && a.Devices == b.Devices &&
		a.SIM == b.SIM && a.PaidUntil.Equal(b.PaidUntil)
}

// viewer is a row of partner_viewers.
type viewer struct {
	Platform, Subscription, Account string

	Wanted      ViewerState
	ChangedAt   time.Time
	Confirmed   *ViewerState
	ConfirmedAt *time.Time
	NextAt      *time.Time
	LeasedUntil *time.Time // while a server sends it
	Attempts    int64      // failures in a row
	InDoubt     bool       // a request got no response, so it may still arrive
	Error       string

	imsis []string // read for each request, so that no copy is stored
}

func (v *viewer) pending() bool {
	return v.Confirmed == nil || v.Confirmed.Revision != v.Wanted.Revision
}

func (v *viewer) confirm(state ViewerState, now time.Time) {
	v.Confirmed, v.ConfirmedAt, v.Attempts, v.Error = &state, &now, 0, ""
	if !v.pending() {
		v.NextAt = nil
	}
}

// revise gives the wanted state a revision above its last one and above held, and makes it due. Revisions follow the
// clock, so that they also rise across a restore of the database.
func (s *service) revise(v *viewer, held int64) {
	now := s.Now()
	v.Wanted.Revision = max(v.Wanted.Revision+1, held+1, s.Wall().UnixMilli())
	v.ChangedAt, v.NextAt = now, &now
}

const viewerColumns = `platform, subscription, account, wanted, changed_at, confirmed, confirmed_at, next_at, leased_until, attempts, in_doubt, error`

func readViewers(ctx context.Context, tx store.Tx, where string, args ...any) ([]viewer, error) {
	return db.Rows[viewer](ctx, tx, "read viewers", `SELECT `+viewerColumns+` FROM partner_viewers WHERE `+where, args...)
}

func viewersByID(ctx context.Context, tx store.Tx, platform string, ids []string) (map[string]*viewer, error) {
	list, err := readViewers(ctx, tx, `platform = $1 AND subscription = ANY($2::TEXT[])`, platform, ids)
	out := make(map[string]*viewer, len(list))
	for i := range list {
		out[list[i].Subscription] = &list[i]
	}
	return out, err
}

func pageOfViewers(ctx context.Context, tx store.Tx, platform, after string, limit int) ([]viewer, error) {
	return readViewers(ctx, tx, `platform = $1 AND subscription > $2 ORDER BY subscription LIMIT $3`, platform, after, limit)
}

func saveViewers(ctx context.Context, tx store.Tx, list []viewer) error {
	if len(list) == 0 {
		return nil
	}
	wanted, confirmed := make([]string, len(list)), make([]string, len(list))
	for i := range list {
		for text, state := range map[*string]*ViewerState{&wanted[i]: &list[i].Wanted, &confirmed[i]: list[i].Confirmed} {
			encoded, err := json.Marshal(state)
			if err != nil {
				return fmt.Errorf("encode the state of %s: %w", list[i].Subscription, err)
			}
			*text = string(encoded)
		}
	}
	texts := func(get func(viewer) string) []string { return db.Column(list, get) }
	times := func(get func(viewer) *time.Time) []*time.Time { return db.Column(list, get) }
	_, err := db.Exec(ctx, tx, "save viewers", `INSERT INTO partner_viewers (`+viewerColumns+`)
		SELECT platform, subscription, account, wanted::JSONB, changed_at, nullif(confirmed, 'null')::JSONB,
		confirmed_at, next_at, leased_until, attempts, in_doubt, error
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TIMESTAMPTZ[], $6::TEXT[], $7::TIMESTAMPTZ[], $8::TIMESTAMPTZ[],
			$9::TIMESTAMPTZ[], $10::INT8[], $11::BOOL[], $12::TEXT[]) AS t (`+viewerColumns+`)
		ON CONFLICT (platform, subscription) DO UPDATE SET wanted = excluded.wanted, changed_at = excluded.changed_at, confirmed = excluded.confirmed,
			confirmed_at = excluded.confirmed_at, next_at = excluded.next_at, leased_until = excluded.leased_until, attempts = excluded.attempts,
			in_doubt = excluded.in_doubt, error = excluded.error`,
		texts(func(v viewer) string { return v.Platform }), texts(func(v viewer) string { return v.Subscription }),
		texts(func(v viewer) string { return v.Account }), wanted, times(func(v viewer) *time.Time { return &v.ChangedAt }), confirmed,
		times(func(v viewer) *time.Time { return v.ConfirmedAt }), times(func(v viewer) *time.Time { return v.NextAt }),
		times(func(v viewer) *time.Time { return v.LeasedUntil }), db.Column(list, func(v viewer) int64 { return v.Attempts }),
		db.Column(list, func(v viewer) bool { return v.InDoubt }), texts(func(v viewer) string { return v.Error }))
	return err
}

// PartnerViewer is a subscription on a platform.
type PartnerViewer struct {
	Platform     string       `json:"platform"`
	PlatformName string       `json:"platform_name"`
	Driver       string       `enum:"http,file,flussonic" json:"driver"`
	Subscription string       `json:"subscription"`
	Account      string       `json:"account"`
	Wanted       ViewerState  `json:"wanted"`
	Confirmed    *ViewerState `doc:"What the platform last said that it holds. A media server confirms nothing." json:"confirmed,omitempty"`
	ConfirmedAt  *time.Time   `json:"confirmed_at,omitempty"`
	Pending      bool         `doc:"The platform has yet to confirm the wanted revision." json:"pending"`
	Error        string       `doc:"Why the last delivery failed." json:"error,omitempty"`
}

func (v *viewer) view(p *platform) PartnerViewer {
	return PartnerViewer{Platform: p.ID, PlatformName: p.Name, Driver: p.Driver, Subscription: v.Subscription, Account: v.Account, Wanted: v.Wanted,
		Confirmed: v.Confirmed, ConfirmedAt: v.ConfirmedAt, Pending: p.Driver != Flussonic && v.pending(), Error: v.Error}
}
