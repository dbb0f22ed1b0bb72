package assurance

import (
	"context"
	"fmt"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Below feature level 9, a region took a byte counter that was absent, zero or reset for one that had wrapped.

const counterWrap = 1 << 32

// falseWraps finds the sessions that were charged for such a wrap. It reads the records only of those that end at a
// whole number of wraps, or have a day with a price for half a wrap.
func (s *scan) falseWraps(ctx context.Context) ([]finding, error) {
	const suspect = `greatest(n.bytes_in, n.bytes_out) >= $2::INT8 AND ` + chargedDay + `
		AND (c.amount > 0 AND 2 * c.quantity >= $2::INT8 OR greatest(n.bytes_in, n.bytes_out) % $2::INT8 = 0) OFFSET 0)`
	return s.overchargedSessions(ctx, suspect, counterWrap, falselyWrapped)
}

// chargedDay begins a condition on a day c with charges for the bytes of the session n. Its user closes the bracket.
const chargedDay = `EXISTS (SELECT 1 FROM daily_charges AS c
	WHERE c.account = n.account AND c.subscription = n.subscription AND c.kind = 'usage' AND c.unit = 'bytes'
		AND c.day BETWEEN (n.started_at - INTERVAL '24 hours')::DATE AND (n.last_seen + INTERVAL '24 hours')::DATE`

type suspectSession struct {
	Subscription, Account, Customer, Region, NAS, SessionID string
	Currency                                                money.Currency
	StartedAt                                               time.Time
}

// suspectSessions returns the sessions of the scope that meet a condition.
func (s *scan) suspectSessions(ctx context.Context, suspect string, size int64) (all []suspectSession, _ error) {
	from, batches := `network_sessions`, [][]any{nil}
	if s.scope != nil {
		batches = s.scope.sessionBatches()
		from = `unnest($3::TEXT[], $4::TIMESTAMPTZ[]) AS t (id, since),
			LATERAL (SELECT subscription, account, region, nas, session_id, started_at, last_seen, bytes_in, bytes_out
				FROM network_sessions WHERE subscription = t.id AND started_at >= t.since OFFSET 0)`
	}
	for _, batch := range batches {
		found, err := query[suspectSession](ctx, s, `SELECT n.subscription, n.account, n.region, n.nas, n.session_id,
				n.started_at, a.customer, a.currency
			FROM `+from+` AS n JOIN published.accounts AS a ON a.id = n.account
			WHERE n.session_id NOT LIKE $1 AND `+suspect, append([]any{journal.FlowsPrefix + "%", size}, batch...)...)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// overchargedSessions prices the bytes that are too many in the records of some sessions. suspect is the condition on
// such a session n, in which $2 is size.
func (s *scan) overchargedSessions(
	ctx context.Context, suspect string, size int64, tooMany func(*journal.Entry) int64,
) (found []finding, _ error) {
	sessions, err := s.suspectSessions(ctx, suspect, size)
	if err != nil {
		return nil, err
	}
	for _, n := range sessions {
		key := journal.SessionKey{NAS: n.NAS, ID: n.SessionID, Start: n.StartedAt.Unix()}
		f := finding{Key: key.String(), Currency: n.Currency, CaseEvidence: CaseEvidence{Subject: n.Subscription,
			Region: n.Region, Customer: n.Customer, Since: new(n.StartedAt.UTC())}}
		records, err := query[struct{ Raw []byte }](ctx, s, `SELECT raw FROM ledger_entries
			WHERE account = $1 AND account <> '' AND at_us >= $2 AND session = $3 AND kind = 2 AND NOT suspense`,
			n.Account, n.StartedAt.Add(-day).UnixMicro(), key.String())
		if err != nil {
			return nil, err
		}
		for _, record := range records {
			e, err := journal.DecodeEntry(record.Raw)
			if err != nil {
				return nil, fmt.Errorf("a usage record of session %s: %w", key, err)
			}
			if bytes := tooMany(&e); bytes > 0 {
				f.Bytes += bytes
				f.Amount += scale(priceOf(e.Usage), bytes, int64(min(e.Usage.InOctets+e.Usage.OutOctets, mostBytes)))
			}
		}
		if f.Amount = rounded(f.Amount, f.Currency); f.Bytes > 0 {
			found = append(found, f)
		}
	}
	return found, nil
}

// falselyWrapped returns the bytes of a record that only a wrap has added. A report is suspect if it brings the counters
// to exactly zero, or if it is far above the session's mean and leaves them as low as a reset would.
func falselyWrapped(e *journal.Entry) (bytes int64) {
	u := e.Usage
	before := volume(u.CumulativeIn, u.CumulativeOut) - volume(u.InOctets, u.OutOctets)
	for r := range u.Reports() {
		added := volume(r.Octets, 0)
		rest := (before + added) % counterWrap
		usual := before / max(r.From-e.Session.Start, 1) * min(r.To-r.From, int64(month.Seconds()))
		reset := added > counterWrap/2 && added > 4*usual && rest <= 2*usual && rest < before%counterWrap
		if before > 0 && added > rest && (rest == 0 || reset) {
			bytes += added - rest
		}
		before += added
	}
	return bytes
}

// priceOf is what a record's usage was rated at.
func priceOf(u *journal.UsageRecord) (price money.Amount) {
	for _, slice := range u.Slices {
		price += slice.Amount
	}
	for i := range u.Parts {
		for _, slice := range u.Parts[i].Slices {
			price += slice.Amount
		}
	}
	return price
}
