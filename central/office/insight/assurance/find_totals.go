package assurance

import (
	"context"
	"fmt"
	"maps"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
)

// A NAS's totals go by the region's clock, and its records by its own.
const clockSkew = 15 * time.Minute

func (b NASBytes) missing() int64 { return max(b.Reported-b.Recorded, 0) + b.Recorded - b.AtCentre }

// nasTotals reconciles each day of the last week once, when the region's watermark has passed it.
func (s *scan) nasTotals(ctx context.Context) ([]finding, error) {
	ledgers, err := s.ledgers(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range ledgers {
		for from := s.ago(week).Truncate(day); from.Before(s.now) && from.Add(day+clockSkew).Unix() <= l.Watermark; from = from.Add(day) {
			if err := s.reconcile(ctx, l, from); err != nil {
				return nil, err
			}
		}
	}
	days, err := query[struct {
		Region string
		Day    time.Time
		Gaps   map[string]NASBytes
	}](ctx, s, `SELECT region, day, gaps FROM assurance_days WHERE day > $1`, s.ago(month))
	if err != nil {
		return nil, err
	}
	var found []finding
	for _, d := range days {
		for nas, b := range d.Gaps {
			found = append(found, finding{
				Key: d.Day.Format(time.DateOnly), CaseEvidence: CaseEvidence{Subject: nas, Region: d.Region,
					Since: &d.Day, Bytes: b.missing(), Traffic: &b},
			})
		}
	}
	return s.priced(ctx, found)
}

// reconcile stores the gaps of one day. Every byte that a NAS reported on that day is in a record that began before the
// day's end and was written after its start. Those records also hold some traffic of the neighbouring days, so only a
// shortfall counts.
func (s *scan) reconcile(ctx context.Context, l ledger, from time.Time) error {
	state, err := query[struct{ Skip bool }](ctx, s, `SELECT EXISTS (SELECT 1 FROM assurance_days WHERE region = $1 AND epoch = $2 AND day = $3)
		OR EXISTS (SELECT 1 FROM archive_files WHERE region = $1 AND NOT restored AND last_us >= $4) AS skip`, l.Region, l.Epoch, from, from.UnixMicro())
	if err != nil || state[0].Skip {
		return err
	}
	sums := map[string]NASBytes{}
	after, err := s.seek(ctx, l, from)
	for complete := false; err == nil && !complete && after < l.Seq; after += ledgerPage {
		complete, err = s.sumPage(ctx, l, after, from, sums)
	}
	if err != nil {
		return err
	}
	maps.DeleteFunc(sums, func(_ string, b NASBytes) bool { return b.missing() == 0 })
	return s.DB.Do(ctx, "assurance.day", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store a reconciled day", `INSERT INTO assurance_days (region, epoch, day, gaps) VALUES ($1, $2, $3, $4)
			ON CONFLICT (region, epoch, day) DO NOTHING`, l.Region, l.Epoch, from, sums)
		return err
	})
}

// sumPage adds a page of a ledger to the sums of a day, and reports whether it has the watermark that ends the day.
func (s *scan) sumPage(ctx context.Context, l ledger, after int64, from time.Time, sums map[string]NASBytes) (complete bool, _ error) {
	rows, err := query[struct{ Raw []byte }](ctx, s, `SELECT raw FROM ledger_entries
		WHERE region = $1 AND epoch = $2 AND seq > $3 AND seq <= $4 AND kind IN (2, 11, 13, 27) AND NOT suspense`,
		l.Region, l.Epoch, after, min(after+ledgerPage, l.Seq))
	if err != nil {
		return false, err
	}
	end := from.Add(day + clockSkew).Unix()
	var records []*journal.Entry
	for _, row := range rows {
		e, err := journal.DecodeEntry(row.Raw)
		switch {
		case err != nil:
			return false, fmt.Errorf("an entry of %s after %d: %w", l.Region, after, err)
		case e.Kind == journal.KindWatermark:
			complete = complete || e.Quantity-e.DailyLag() >= end
		case e.Kind == journal.KindNASTotals && time.Unix(e.Usage.From, 0).Truncate(day).Equal(from):
			b := sums[e.Session.NAS]
			b.Reported += volume(e.Usage.InOctets, e.Usage.OutOctets)
			sums[e.Session.NAS] = b
		case e.Cut > 0 && e.Usage.From < end && e.Session.NAS != journal.SoldNAS && !e.Session.OfFlows():
			records = append(records, &e)
		}
	}
	return complete, s.sumRecords(ctx, l.Region, from.Add(day), records, sums)
}

// sumRecords counts a record as at the centre if its session there has reached the record's counters, or has expired.
// A record that was written after the day's end is checked with the next day.
func (s *scan) sumRecords(ctx context.Context, region string, end time.Time, records []*journal.Entry, sums map[string]NASBytes) error {
	rows, err := query[struct {
		NAS                string
		Recorded, AtCentre int64
	}](ctx, s, `SELECT t.nas, sum(t.bytes)::INT8 AS recorded,
			sum(CASE WHEN t.later OR n.bytes_in + n.bytes_out >= t.total OR t.started_at < (SELECT max(kept_since)
			FROM session_retention) THEN t.bytes ELSE 0 END)::INT8 AS at_centre
		FROM unnest($2::TEXT[], $3::TIMESTAMPTZ[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[],
		$8::BOOL[]) AS t (subscription, started_at, nas, session_id, bytes, total, later)
		LEFT JOIN network_sessions AS n ON n.subscription = t.subscription AND n.started_at = t.started_at
		AND n.region = $1 AND n.nas = t.nas AND n.session_id = t.session_id
		GROUP BY t.nas`, region,
		db.Column(records, func(e *journal.Entry) string { return e.Subscription }),
		db.Column(records, func(e *journal.Entry) time.Time { return time.Unix(max(e.Session.Start, 0), 0) }),
		db.Column(records, func(e *journal.Entry) string { return e.Session.NAS }), db.Column(records, func(e *journal.Entry) string { return e.Session.ID }),
		db.Column(records, func(e *journal.Entry) int64 { return volume(e.Usage.InOctets, e.Usage.OutOctets) }),
		db.Column(records, func(e *journal.Entry) int64 { return volume(e.Usage.CumulativeIn, e.Usage.CumulativeOut) }),
		db.Column(records, func(e *journal.Entry) bool { return e.At >= end.UnixMicro() }))
	for _, r := range rows {
		b := sums[r.NAS]
		sums[r.NAS] = NASBytes{b.Reported, b.Recorded + r.Recorded, b.AtCentre + r.AtCentre}
	}
	return err
}
