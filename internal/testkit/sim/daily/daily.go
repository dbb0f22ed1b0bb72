// Package daily runs the checks of meridian verify --checkpoint on a centre in memory, for tests.
package daily

import (
	"context"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// Run is the last check that passed. Its zero value checks everything.
type Run struct {
	From     *verify.Checkpoint
	Journals map[string]bool // the sources that it has read
}

// Check continues from the run, and replaces it after a pass.
func (r *Run) Check(
	ctx context.Context, centre verify.CentreReader, edges []verify.EdgeReport, opt verify.Options,
) ([]verify.Finding, error) {
	view := &later{CentreReader: centre, run: *r, journals: map[string]bool{}}
	findings, next, err := verify.Continue(ctx, view, edges, opt, r.From)
	if next != nil {
		*r = Run{next, view.journals}
	}
	return findings, err
}

// later leaves out what a run has covered.
type later struct {
	verify.CentreReader
	run      Run
	journals map[string]bool // all that the centre has
}

func (l *later) position(region string) verify.Position {
	if l.run.From != nil {
		for _, p := range l.run.From.Positions {
			if p.Region == region {
				return p
			}
		}
	}
	return verify.Position{}
}

func (l *later) Entries(
	ctx context.Context, region string, fn func(epoch, seq uint64, raw []byte, hash journal.Hash) error,
) error {
	from := l.position(region)
	return l.CentreReader.Entries(ctx, region, func(epoch, seq uint64, raw []byte, hash journal.Hash) error {
		if epoch < from.Epoch || epoch == from.Epoch && seq <= from.Seq {
			return nil
		}
		return fn(epoch, seq, raw, hash)
	})
}

func (l *later) FeedRows(
	ctx context.Context, region string, fn func(number uint64, kind, id string, version uint64) error,
) error {
	from := l.position(region)
	return l.CentreReader.FeedRows(ctx, region, func(number uint64, kind, id string, version uint64) error {
		if number <= from.Feed {
			return nil
		}
		return fn(number, kind, id, version)
	})
}

// GrantedAt leaves out the grants that have not changed.
func (l *later) GrantedAt(ctx context.Context, region string, epoch, feedVersion uint64) (map[string]int64, error) {
	all, err := l.CentreReader.GrantedAt(ctx, region, epoch, feedVersion)
	from := l.position(region)
	if err != nil || from.GrantEpoch != epoch {
		return all, err
	}
	before, err := l.CentreReader.GrantedAt(ctx, region, epoch, from.GrantFeed)
	changed := map[string]int64{}
	for bucket, granted := range all {
		if was, known := before[bucket]; !known || was != granted {
			changed[bucket] = granted
		}
	}
	return changed, err
}

func (l *later) Journals(ctx context.Context, fn func(journal.Journal) error) error {
	return l.CentreReader.Journals(ctx, func(j journal.Journal) error {
		l.journals[j.Source] = true
		if l.run.Journals[j.Source] {
			return nil
		}
		return fn(j)
	})
}
