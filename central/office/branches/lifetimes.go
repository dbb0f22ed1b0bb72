package branches

import (
	"context"
	"time"

	"meridian/central/internal/corerows"
	"meridian/central/office/db"
	"meridian/central/store"
)

// storeDates keeps when the accounts' customers joined and left in the old system. Reports read that, and the history,
// through the view branch_lifetimes, so the accounts are noted as changed for the roll-ups.
func (l *loader) storeDates(ctx context.Context, tx store.Tx, units []unit) error {
	past := func(t time.Time) *time.Time {
		if t.Unix() <= 0 || t.After(l.pack.Branch.ExtractedAt) {
			return nil
		}
		return &t
	}
	since := db.Column(units, func(u unit) *time.Time {
		if len(u.people) == 0 {
			return nil
		}
		return past(u.people[0].Since)
	})
	closed := db.Column(units, func(u unit) *time.Time {
		if u.ClosedAt.IsZero() && len(u.subscriptions) == 0 {
			return past(l.ended[u.position])
		}
		return past(u.ClosedAt)
	})
	if _, err := db.Exec(ctx, tx, "store the dates of moved accounts", `UPDATE branch_accounts AS b SET since = t.since, closed_at = t.closed_at
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TIMESTAMPTZ[]) AS t (account, since, closed_at)
		WHERE b.account = t.account AND b.wave = $4 AND coalesce(t.since, t.closed_at) IS NOT NULL`,
		targets(units), since, closed, l.run.Number); err != nil {
		return err
	}
	return corerows.NoteChanges(ctx, tx, targets(units), corerows.ServicesChanged)
}

// forgetLifetimes tells the reports' roll-ups that accounts were rolled back.
func forgetLifetimes(ctx context.Context, tx store.Tx, accounts []string) error {
	return corerows.NoteChanges(ctx, tx, accounts, corerows.ServicesChanged)
}
