package reports

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/network/live"
	"meridian/internal/web"
)

// A refused login writes no ledger entry, so the regions' login logs are sampled.
const (
	sampleEvery  = 5 * time.Minute
	keepRefusals = 400 * 24 * time.Hour
)

// SampleRefusals stores the newest refusals of each reachable region. Repeating it, on any server, counts none twice.
func (s *Service) SampleRefusals(ctx context.Context) error {
	regions, failed := store.Read(ctx, s.env.DB, "reports.regions", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list regions", `SELECT name FROM published.regions WHERE NOT revoked`)
	})
	reader := access.Principal{Permissions: []access.Permission{access.SessionsRead, access.PersonalRead}}
	for _, region := range regions {
		var log live.LoginAttempts
		_, err := s.env.API.Do(ctx, reader, api.Local{Method: http.MethodGet,
			Target: web.URL("/v1/network/logins", "region", region, "refused", "true", "limit", "1000")}, &log)
		log.Items = slices.DeleteFunc(log.Items, func(l live.LoginAttempt) bool { return l.Restored }) // counted before the restart
		if err == nil && len(log.Items) > 0 {
			err = s.env.DB.Do(ctx, "reports.refusals", func(ctx context.Context, tx store.Tx) error { return s.storeRefusals(ctx, tx, region, log.Items) })
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

// storeRefusals gives the day of a line's last request what the line's count has gained since earlier days.
func (s *Service) storeRefusals(ctx context.Context, tx store.Tx, region string, lines []live.LoginAttempt) error {
	type line = live.LoginAttempt
	text := func(get func(line) string) []string {
		return db.Column(lines, func(l line) string { return strings.ReplaceAll(get(l), "\x00", "\ufffd") })
	}
	const key = `region, first_at, node, nas, subscription, reason, day`
	if _, err := db.Exec(ctx, tx, "store refusals", `INSERT INTO login_refusals AS r (`+key+`, refusals)
		SELECT `+key+`, greatest(n - coalesce((SELECT sum(o.refusals)::INT8 FROM login_refusals AS o WHERE o.day <> l.day AND o.region = l.region
			AND o.first_at = l.first_at AND o.node = l.node AND o.nas = l.nas AND o.subscription = l.subscription AND o.reason = l.reason), 0), 0)
		FROM (SELECT $1::TEXT AS region, t.first_at, t.node, t.nas, coalesce(s.id, '') AS subscription, t.reason, max(t.day) AS day, sum(t.n)::INT8 AS n
			FROM unnest($2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::DATE[],
			$8::INT8[]) AS t (first_at, node, nas, login, reason, day, n)
				LEFT JOIN published.subscriptions AS s ON s.login = t.login AND s.home = $1::TEXT GROUP BY 2, 3, 4, 5, 6) AS l
		ON CONFLICT (`+key+`) DO UPDATE SET refusals = excluded.refusals WHERE r.refusals < excluded.refusals`,
		region, db.Column(lines, func(l line) time.Time { return l.First }),
		text(func(l line) string { return l.Node }), text(func(l line) string { return l.NAS }),
		text(func(l line) string { return l.Login }), text(func(l line) string { return l.Reason }),
		db.Column(lines, func(l line) time.Time { return dateOf(l.At.In(s.zone)) }),
		db.Column(lines, func(l line) int64 { return int64(l.Count) })); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "expire refusals", `DELETE FROM login_refusals WHERE region = $1 AND first_at < $2`, region, s.env.Now().Add(-keepRefusals))
	return err
}
