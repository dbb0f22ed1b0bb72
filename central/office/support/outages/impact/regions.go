package impact

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/loop"
	"meridian/central/office/network/live"
	"meridian/central/office/platform/projection/evidence"
	"meridian/internal/pure/region/uptime"
)

// catchUp is how long a survey waits for a region's ledger, in real time.
const catchUp = 20 * time.Second

// ask adds to lines what their region has not written to its ledger yet, and waits until the centre has the rest. It
// reports whether the accounting is complete. Without that check, a line that worked would look silent.
func (s *Surveyor) ask(ctx context.Context, o *outage, region string, lines []*line) (complete bool, _ error) {
	for {
		request := uptime.LinesRequest{Subscriptions: idsOf(lines), Since: o.StartedAt.Unix()}
		subject, _ := json.Marshal(request) // texts and numbers always encode
		got, err := live.Ask[uptime.Lines](ctx, s.env, access.Principal{}, region, uptime.QueryLines, string(subject))
		if err != nil {
			return false, err
		}
		if got == nil || len(got.Lines) > len(lines) || len(got.Lines) == 0 && len(lines) > 0 {
			return s.settled(ctx, o, region)
		}
		for i, live := range got.Lines {
			lines[i].place, lines[i].live = cmp.Or(lines[i].place, live.Place), live
		}
		if lines = lines[len(got.Lines):]; len(lines) == 0 {
			return s.projected(ctx, region, got.Epoch, got.Seq)
		}
	}
}

// settled reports whether a region that does not respond has nothing more to send about an outage.
func (s *Surveyor) settled(ctx context.Context, o *outage, region string) (bool, error) {
	all, err := store.Read(ctx, s.env.DB, "outages.regions", s.env.Core.Registry.ListTx)
	needed := cmp.Or(o.ResolvedAt, &o.StartedAt).Add(evidence.RecordedWithin)
	for _, r := range all {
		neverConnected := r.Seq == 0 && r.Epoch <= 1
		if r.Name == region && (r.Revoked || neverConnected || r.ClosedUntil >= needed.Unix()) {
			return s.projected(ctx, region, r.Epoch, r.Seq)
		}
	}
	return false, err
}

func (s *Surveyor) projected(ctx context.Context, region string, epoch, seq uint64) (bool, error) {
	waiting, cancel := context.WithTimeout(ctx, catchUp)
	defer cancel()
	for {
		done, err := store.Read(ctx, s.env.DB, "outages.projected", func(ctx context.Context, tx store.Tx) (bool, error) {
			return evidence.Projected(ctx, tx, region, epoch, seq)
		})
		if err != nil || done || !loop.Sleep(waiting, 50*time.Millisecond) {
			return done, err
		}
	}
}
