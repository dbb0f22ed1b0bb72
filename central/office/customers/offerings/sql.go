package offerings

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/catalog"
	"meridian/central/database/db"
	"meridian/internal/pure/tariff"
)

func offeringIDs(ctx context.Context, tx store.Tx, after string, limit int) ([]string, error) {
	return db.Values[string](ctx, tx, "offering ids", `SELECT DISTINCT id FROM published.offerings WHERE id > $1 ORDER BY id LIMIT $2`, after, limit)
}

// versionsOf returns the versions of each offering in order.
func versionsOf(ctx context.Context, tx store.Tx, ids []string) (map[string][]tariff.Offering, error) {
	rows, err := db.Rows[struct{ Body, Names string }](ctx, tx, "offering versions", `SELECT body, names
		FROM published.offerings WHERE id = ANY($1::TEXT[]) ORDER BY id, version`, ids)
	out := map[string][]tariff.Offering{}
	for _, r := range rows {
		o, err := catalog.Decode(r.Body, r.Names)
		if err != nil {
			return nil, err
		}
		out[o.ID] = append(out[o.ID], o)
	}
	return out, err
}

// subscriberCounts counts by offering and region, in the user's regions.
func (s *service) subscriberCounts(ctx context.Context, tx store.Tx, ids []string, user access.Principal) (map[string]map[string]int64, error) {
	now, out, unknown := s.env.Now(), map[string]map[string]int64{}, []string{}
	for _, id := range ids {
		counts, ok := s.counts.get(id, now)
		if !ok {
			counts, unknown = map[string]int64{}, append(unknown, id)
		}
		out[id] = maps.Clone(counts)
	}
	rows, err := db.Rows[struct {
		Offering, Home string
		N              int64
	}](ctx, tx, "subscribers of offerings",
		`SELECT offering, home, count(*) AS n FROM published.subscriptions
			WHERE offering = ANY($1::TEXT[]) AND NOT terminated GROUP BY offering, home`, unknown)
	for _, r := range rows {
		out[r.Offering][r.Home] = r.N
	}
	for _, id := range unknown {
		s.counts.put(id, now, total(out[id]), maps.Clone(out[id]))
	}
	for _, counts := range out {
		maps.DeleteFunc(counts, func(region string, _ int64) bool { return !user.InRegion(region) })
	}
	return out, err
}

// proposals returns the waiting publications that have a version of an offering.
func (s *service) proposals(ctx context.Context, tx store.Tx, id string) (out []Proposal, _ error) {
	open, err := s.env.DB.Approvals(tx).Open(ctx, s.env.Now().Add(-approvals.Life).UnixMicro(), approvals.MaxOpen)
	for _, p := range open {
		if p.Action != approvals.Publish {
			continue
		}
		drafts, _ := catalog.Parse("proposal", p.Body) // it was valid when it was proposed
		if slices.ContainsFunc(drafts, func(o tariff.Offering) bool { return o.ID == id }) {
			out = append(out, Proposal{ID: p.ID, Says: p.Says, Reason: p.Reason, ProposedBy: p.ProposedBy, ProposedAt: time.UnixMicro(p.ProposedAt).UTC()})
		}
	}
	return out, err
}
