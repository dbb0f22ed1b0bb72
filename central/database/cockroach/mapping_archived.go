package cockroach

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

// This file makes the ledger's reads count archived entries, or refuse.

var _ ledger.Summarised = ledgerStore{}

// dayNear returns the date in UTC some days from an instant, within the years that both databases hold.
func dayNear(at int64, days int) time.Time {
	const lastYear = 253_370_000_000_000_000
	return time.UnixMicro(min(max(at, 0), lastYear)).UTC().AddDate(0, 0, days)
}

func (t ledgerStore) SumsOf(ctx context.Context, account string, from, to int64) (out []ledger.Sum, err error) {
	if none, err := t.nothingArchived(ctx, account, from); none || err != nil {
		return nil, err
	}
	days, err := rows(ctx, t.tx, "archived sums of an account", scanSums, `SELECT account, day, sums FROM archived_usage
		WHERE account = $1 AND day >= $2::DATE AND day <= $3::DATE ORDER BY day`, account, dayNear(from, -1), dayNear(to, 1))
	for _, d := range days {
		out = append(out, slices.DeleteFunc(d.sums, func(s ledger.Sum) bool { return s.Last < from || s.First >= to })...)
	}
	return out, err
}

func (t ledgerStore) EntriesOf(ctx context.Context, account string, from, to int64, limit int) ([]ledger.Record, error) {
	records, err := t.RemainingOf(ctx, account, from, to, limit)
	if err != nil {
		return nil, err
	}
	return records, t.refuseArchived(ctx, account, from, to)
}

// refuseArchived refuses if an account may have archived entries in [from, to).
func (t ledgerStore) refuseArchived(ctx context.Context, account string, from, to int64) error {
	sums, err := t.SumsOf(ctx, account, from, to)
	if err != nil || len(sums) == 0 {
		return err
	}
	return ledger.Archived(sums[0].Day, sums[len(sums)-1].Day)
}

// refuseArchivedSessions refuses if sessions of an account, written NAS/ID@start, may have archived entries.
func (t ledgerStore) refuseArchivedSessions(ctx context.Context, account string, sessions []string) error {
	const clockSkew = 3600 // seconds
	from := int64(math.MaxInt64)
	for _, s := range sessions {
		if start, err := strconv.ParseInt(s[strings.LastIndexByte(s, '@')+1:], 10, 64); err == nil {
			from = min(from, time.Unix(start-clockSkew, 0).UnixMicro())
		}
	}
	return t.refuseArchived(ctx, account, from, math.MaxInt64)
}

// refuseArchivedUsage refuses if a region may have archived entries in [from, to).
func (t ledgerStore) refuseArchivedUsage(ctx context.Context, region string, from, to int64) error {
	days, err := row(ctx, t.tx, "archived days of a region", func(r pgx.CollectableRow) (d [2]*time.Time, err error) {
		return d, r.Scan(&d[0], &d[1])
	}, `SELECT min(day), max(day) FROM archive_files WHERE region = $1 AND NOT restored AND last_us >= $2 AND first_us < $3 AND moved > 0`, region, from, to)
	if err != nil || days[0] == nil {
		return err
	}
	return ledger.Archived(*days[0], *days[1])
}

// orArchived turns the error of an entry that was not found into a refusal, if the entry is archived.
func (t ledgerStore) orArchived(ctx context.Context, p ledger.Place, err error) error {
	if !errors.Is(err, store.ErrNotFound) || p.Seq == 0 {
		return err
	}
	f, failed := archiveStore(t).file(ctx, `region = $1 AND epoch = $2 AND last_seq >= $3 ORDER BY last_seq`, p.Region, int64(p.Epoch), int64(p.Seq))
	if failed != nil || f.LastSeq == 0 || f.Restored {
		return cmp.Or(failed, err)
	}
	return ledger.Archived(f.Day, f.Day)
}

// sumsBetween lists the sums in [from, to), and refuses if one lies across a bound.
func (t ledgerStore) sumsBetween(ctx context.Context, account string, from, to int64) ([]ledger.Sum, error) {
	sums, err := t.SumsOf(ctx, account, from, to)
	if err != nil {
		return nil, err
	}
	return sums, ledger.Whole(sums, from, to)
}

// withArchived adds an account's archived entries before an instant to the totals of its other entries.
func (t ledgerStore) withArchived(ctx context.Context, account string, before int64, totals []journal.Total) ([]journal.Total, error) {
	sums, err := t.sumsBetween(ctx, account, math.MinInt64, before)
	if err != nil || len(sums) == 0 {
		return totals, err
	}
	for i := range sums {
		s := &sums[i]
		totals = append(totals, journal.Total{Subscription: s.Subscription, Bucket: s.Bucket, Unit: s.Unit, Kind: s.Kind,
			Amount: s.Record(account, 0).Entry.Amount, First: s.First, Last: s.Last})
	}
	order := func(a, b journal.Total) int {
		return cmp.Or(cmp.Compare(a.Bucket, b.Bucket), cmp.Compare(a.Subscription, b.Subscription), cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Kind, b.Kind))
	}
	slices.SortFunc(totals, order)
	out := totals[:1]
	for _, x := range totals[1:] {
		if o := &out[len(out)-1]; order(*o, x) == 0 {
			o.Amount, o.First, o.Last = o.Amount+x.Amount, min(o.First, x.First), max(o.Last, x.Last)
		} else {
			out = append(out, x)
		}
	}
	return out, nil
}
