package assurance

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

const ledgerPage = 20_000

// ledger is one epoch of a region, as far as it is projected.
type ledger struct {
	Region                string
	Epoch, Seq, Watermark int64
}

func (s *scan) ledgers(ctx context.Context) ([]ledger, error) {
	return query[ledger](ctx, s, `SELECT region, epoch, seq, watermark - daily_lag AS watermark FROM published.projection_cursors`)
}

// seek returns the position after which a ledger's entries are of an instant or later. No index has their times.
func (s *scan) seek(ctx context.Context, l ledger, at time.Time) (int64, error) {
	low, high := int64(0), l.Seq
	for low < high {
		middle := (low + high) / 2
		next, err := query[struct{ AtUS int64 }](ctx, s, `SELECT at_us FROM ledger_entries
			WHERE region = $1 AND epoch = $2 AND seq > $3 ORDER BY seq LIMIT 1`, l.Region, l.Epoch, middle)
		switch {
		case err != nil:
			return 0, err
		case len(next) > 0 && next[0].AtUS < at.UnixMicro():
			low = middle + 1
		default:
			high = middle
		}
	}
	return low, nil
}

// volume adds two counters, each bounded as in the projections.
func volume(in, out uint64) int64 { return int64(min(in, 1<<48) + min(out, 1<<48)) }

// quarantined is the uncharged usage of one session.
type quarantined struct {
	CaseEvidence
	records, beyond int64 // bytes in numbered records, and the most that a single request reported beyond the last record
}

// unchargedUsage sums the quarantined usage of the last week by subscription, or by NAS for unknown logins.
func (s *scan) unchargedUsage(ctx context.Context) ([]finding, error) {
	ledgers, err := s.ledgers(ctx)
	if err != nil {
		return nil, err
	}
	sessions := map[journal.SessionKey]quarantined{}
	for _, l := range ledgers {
		after, err := s.seek(ctx, l, s.ago(week))
		for ; err == nil && after < l.Seq; after += ledgerPage {
			err = s.readQuarantine(ctx, l, after, sessions)
		}
		if err != nil {
			return nil, err
		}
	}
	found := map[string]finding{}
	for _, q := range sessions {
		f, known := found[q.Subject]
		if !known || q.Since.Before(*f.Since) {
			f.Subject, f.Region, f.Customer, f.Since = q.Subject, q.Region, q.Customer, q.Since
		}
		f.Count, f.Bytes = f.Count+1, f.Bytes+q.records+q.beyond
		found[q.Subject] = f
	}
	return s.priced(ctx, slices.Collect(maps.Values(found)))
}

type quarantinedEntry struct {
	Raw                        []byte
	Account, Session, Customer string
	Cut                        int64 // 0 for a request, which is no record
}

// lastRecords returns the latest record of each session that has a request among entries, by account and session.
func (s *scan) lastRecords(ctx context.Context, entries []quarantinedEntry) (map[[2]string][]byte, error) {
	out := map[[2]string][]byte{}
	var keys [][]any
	for _, e := range entries {
		key := [2]string{e.Account, e.Session}
		if _, asked := out[key]; !asked && e.Cut == 0 && e.Account != "" {
			out[key], keys = nil, append(keys, []any{e.Account, e.Session})
		}
	}
	if len(keys) == 0 {
		return out, nil
	}
	records, err := store.Read(ctx, s.Reports, "assurance.scan", func(ctx context.Context, tx store.Tx) ([]quarantinedEntry, error) {
		return db.PerKey[quarantinedEntry](ctx, tx, "read the last records of sessions", `SELECT raw, account, session FROM ledger_entries
			WHERE account = ? AND account <> '' AND session = ? AND kind IN (2, 11) AND cut > 0 AND NOT suspense ORDER BY at_us DESC, seq DESC LIMIT 1`, keys)
	})
	for _, r := range records {
		out[[2]string{r.Account, r.Session}] = r.Raw
	}
	return out, err
}

// readQuarantine leaves out what re-rating or an old system has charged, and requests that a record of their session covers.
func (s *scan) readQuarantine(ctx context.Context, l ledger, after int64, sessions map[journal.SessionKey]quarantined) error {
	rows, err := query[quarantinedEntry](ctx, s, `SELECT e.raw, e.account, e.session, e.cut, coalesce(a.customer, '') AS customer
		FROM ledger_entries AS e LEFT JOIN published.accounts AS a ON a.id = e.account
		WHERE e.region = $1 AND e.epoch = $2 AND e.seq > $3 AND e.seq <= $4 AND e.kind = 11 AND NOT e.suspense
			AND NOT EXISTS (SELECT 1 FROM corrections AS c WHERE c.account = e.account AND c.region = e.region AND c.epoch = e.epoch AND c.seq = e.seq)`,
		l.Region, l.Epoch, after, after+ledgerPage)
	if err != nil {
		return err
	}
	records, err := s.lastRecords(ctx, rows)
	for _, row := range rows {
		e, err := journal.DecodeEntry(row.Raw)
		if err != nil {
			return fmt.Errorf("an entry of %s after %d: %w", l.Region, after, err)
		}
		bytes, seconds := volume(e.Usage.InOctets, e.Usage.OutOctets), e.Usage.Seconds
		if record, err := journal.DecodeEntry(records[[2]string{row.Account, row.Session}]); err == nil && row.Cut == 0 {
			bytes = volume(e.Usage.CumulativeIn, e.Usage.CumulativeOut) - volume(record.Usage.CumulativeIn, record.Usage.CumulativeOut)
			seconds = e.Usage.CumulativeSeconds - record.Usage.CumulativeSeconds
		}
		// flowGap has the flows that nobody owns.
		if bytes <= 0 && seconds <= 0 || e.IsFreeUsage() || e.IsImplausible() || e.Session.OfFlows() {
			continue
		}
		q, known := sessions[e.Session]
		if !known {
			q.CaseEvidence = CaseEvidence{
				Subject: cmp.Or(e.Subscription, e.Session.NAS), Region: l.Region, Customer: row.Customer,
				Since: new(time.UnixMicro(e.At).UTC()),
			}
		}
		if e.Cut > 0 {
			q.records += bytes
		} else {
			q.beyond = max(q.beyond, bytes)
		}
		sessions[e.Session] = q
	}
	return err
}

// priced estimates the worth of each finding's bytes: its region's charges for traffic in the last week, in the
// installation's currency, over all its traffic. Where every plan is flat, that is nothing.
func (s *scan) priced(ctx context.Context, found []finding) ([]finding, error) {
	if len(found) == 0 {
		return nil, nil
	}
	prices, err := query[struct {
		Region  string
		Charged money.Amount
		Bytes   int64
	}](ctx, s, `SELECT l.home AS region, sum(t.charged)::INT8 AS charged, sum(t.bytes)::INT8 AS bytes FROM (
			SELECT subscription, amount AS charged, 0 AS bytes FROM daily_charges WHERE day >= $1 AND kind = 'usage' AND unit = 'bytes' AND currency = $2
			UNION ALL SELECT subscription, 0, bytes_in + bytes_out FROM daily_traffic WHERE day >= $1
		) AS t JOIN published.subscriptions AS l ON l.id = t.subscription GROUP BY l.home`, s.ago(week), string(s.Installation.Currency))
	for i := range found {
		found[i].Currency = s.Installation.Currency
		for _, p := range prices {
			if p.Region == found[i].Region {
				found[i].Amount = rounded(scale(max(p.Charged, 0), found[i].Bytes, p.Bytes), found[i].Currency)
			}
		}
	}
	return found, err
}
