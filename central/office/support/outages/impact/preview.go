package impact

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

const (
	previewPages = 50 // of services, so that the answer comes in seconds
	previewLines = 10
)

// OutagePreview says whom an outage would affect.
type OutagePreview struct {
	Lines    int          `json:"lines"`
	Complete bool         `doc:"If false, there may be more: a region is offline, or has too many services." json:"complete"`
	First    []OutageLine `json:"first" needs:"customers:read" nullable:"false"`
}

// Draft is an outage that is not stored.
type Draft struct {
	Regions, Services []string
	Scope             OutageScope
	StartedAt         time.Time
}

// Preview finds the lines of an outage as its survey would. It changes nothing.
func (s *Surveyor) Preview(ctx context.Context, d Draft) (OutagePreview, error) {
	v := &survey{Surveyor: s, complete: map[string]bool{}, access: map[string]bool{},
		outage: outage{Regions: d.Regions, Scope: d.Scope, Services: d.Services, StartedAt: d.StartedAt}}
	var out OutagePreview
	var first []*line
	for page := 0; page < previewPages && !out.Complete; page++ {
		lines, last, err := v.nextLines(ctx)
		if err != nil {
			return out, err
		}
		out.Lines += len(lines)
		first = append(first, lines[:min(len(lines), previewLines-len(first))]...)
		v.progress.Checkpoint, out.Complete = last, last == ""
	}
	for _, complete := range v.complete {
		out.Complete = out.Complete && complete
	}
	err := v.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		out.First, err = db.Rows[OutageLine](ctx, tx, "name affected lines", `SELECT s.id AS subscription, s.account, s.login,
				s.home AS region, a.customer, 'affected' AS state
			FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
			WHERE s.id = ANY($1::TEXT[]) ORDER BY s.id`, idsOf(first))
		if err != nil {
			return err
		}
		return s.describe(ctx, tx, out.First, d.StartedAt)
	})
	out.First = append([]OutageLine{}, out.First...)
	return out, err
}
