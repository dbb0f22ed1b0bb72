package projection

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
)

const (
	// SampleLength is the time that a Sample covers.
	SampleLength = journal.SlotSeconds * time.Second
	// SampleRetention is how long samples are kept at least.
	SampleRetention = 180 * 24 * time.Hour
)

// Sample is the bytes of a burstable line in the SampleLength from At, with the offering that it had.
type Sample struct {
	At       time.Time
	Down, Up int64
	Offering string
	Version  uint32
}

// Sampled is a subscription that has got samples, with the earliest of them.
type Sampled struct {
	Subscription, Account string
	First                 time.Time
}

// OnSamples names an observer that runs in the projection's transaction. Call it while the server starts.
func (p *Projector) OnSamples(o func(context.Context, store.Tx, []Sampled) error) {
	p.sampleObserver = o
}

type sampleKey struct {
	subscription, account string
	at                    time.Time
}

// foldSamples adds the samples of an entry. Those of a late entry are left out: the next epoch may have got the same flows.
func (c *tariffs) foldSamples(ctx context.Context, tx store.Tx, b *batch, r *ledgerRow, e *journal.Entry) error {
	list, err := e.Samples()
	if err != nil {
		return fmt.Errorf("entry %s/%d/%d: %w", r.Region, r.Epoch, r.Seq, err)
	}
	for _, x := range list {
		t, err := c.of(ctx, tx, versionID{x.Offering, x.Version})
		if err != nil {
			return err
		}
		if r.Late || !t.bursts {
			continue
		}
		key := sampleKey{x.Subscription, x.Account, Instant(x.Slot).Truncate(SampleLength)}
		sum, seen := b.samples[key]
		if !seen {
			sum = Sample{At: key.at, Offering: x.Offering, Version: x.Version}
		}
		sum.Down, sum.Up = min(sum.Down+counter(x.Down), maxCounter), min(sum.Up+counter(x.Up), maxCounter)
		b.samples[key] = sum
	}
	return nil
}

func (p *Projector) writeSamples(ctx context.Context, tx store.Tx, b *batch) error {
	expired := p.env.Now().Add(-SampleRetention) // a rebuild must not bring them back
	keys := sortedKeys(b.samples, func(k *sampleKey) string { return k.subscription })
	keys = slices.DeleteFunc(keys, func(k sampleKey) bool { return k.at.Before(expired) })
	if len(keys) == 0 {
		return nil
	}
	number := func(get func(Sample) int64) []int64 {
		return db.Column(keys, func(k sampleKey) int64 { return get(b.samples[k]) })
	}
	_, err := db.Exec(ctx, tx, "project samples", `INSERT INTO rate_samples AS s (subscription, at, down, up, offering, version)
		SELECT subscription, at, down, up, offering, version
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::INT8[], $4::INT8[], $5::TEXT[], $6::INT8[]) AS t (subscription, at, down, up, offering, version)
		ON CONFLICT (subscription, at) DO UPDATE SET down = least(s.down + excluded.down, $7::INT8), up = least(s.up + excluded.up, $7::INT8)`,
		db.Column(keys, func(k sampleKey) string { return k.subscription }), db.Column(keys, func(k sampleKey) time.Time { return k.at }),
		number(func(x Sample) int64 { return x.Down }), number(func(x Sample) int64 { return x.Up }),
		db.Column(keys, func(k sampleKey) string { return b.samples[k].Offering }), number(func(x Sample) int64 { return int64(x.Version) }), int64(maxCounter))
	if err != nil || p.sampleObserver == nil {
		return err
	}
	var lines []Sampled
	for _, k := range keys {
		if n := len(lines); n > 0 && lines[n-1].Subscription == k.subscription {
			lines[n-1].First = earliest(lines[n-1].First, k.at)
		} else {
			lines = append(lines, Sampled{k.subscription, k.account, k.at})
		}
	}
	return p.sampleObserver(ctx, tx, lines)
}

// Samples returns a subscription's first samples that begin in [from, until).
func Samples(ctx context.Context, tx store.Tx, subscription string, from, until time.Time, limit int) ([]Sample, error) {
	return db.Rows[Sample](ctx, tx, "read samples", `SELECT at, down, up, offering, version FROM rate_samples
		WHERE subscription = $1 AND at >= $2 AND at < $3 ORDER BY at LIMIT $4`, subscription, from, until, limit)
}

// ForgetSamples deletes a subscription's samples before an Instant, and returns the time of the oldest one left, or nil.
func ForgetSamples(ctx context.Context, tx store.Tx, subscription string, before time.Time) (*time.Time, error) {
	if _, err := db.Exec(ctx, tx, "expire samples", `DELETE FROM rate_samples WHERE subscription = $1 AND at < $2`, subscription, before); err != nil {
		return nil, err
	}
	return db.Value[*time.Time](ctx, tx, "find the oldest sample", `SELECT min(at) FROM rate_samples WHERE subscription = $1`, subscription)
}
