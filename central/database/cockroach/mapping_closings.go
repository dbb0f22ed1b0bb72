package cockroach

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
)

func (t bucketStore) EndedLeases(ctx context.Context, region string, epoch uint64, after string, limit int) ([]string, error) {
	return rows(ctx, t.tx, "leases in suspense", pgx.RowTo[string], `SELECT l.bucket FROM leases AS l JOIN regions AS r ON r.name = l.region
		WHERE l.region = $1 AND l.epoch = $2 AND l.bucket > $3 AND (r.revoked OR l.epoch < r.epoch)
			AND (l.granted + l.taken + l.borrowed - l.repaid - l.spent - l.returned > l.released OR l.borrowed > l.repaid)
		ORDER BY l.bucket LIMIT $4`, region, int64(epoch), after, limit)
}

func (t regionStore) Revoke(ctx context.Context, region string) error {
	return t.execN(ctx, 1, store.ErrConflict, "close region", `UPDATE regions SET revoked = TRUE WHERE name = $1 AND NOT revoked`, region)
}

func (t regionStore) PutClosing(ctx context.Context, c regions.Closing) error {
	_, err := t.exec(ctx, "insert closing", `INSERT INTO epoch_closings (region, epoch, seq, closed_at, reason, released_at, release_reason)
		VALUES ($1, $2, $3, $4, $5, 0, '')`, c.Region, int64(c.Epoch), int64(c.Seq), c.At, c.Reason)
	return err
}

func (t regionStore) Closing(ctx context.Context, region string, epoch uint64) (regions.Closing, error) {
	c, err := row(ctx, t.tx, "closing", func(r pgx.CollectableRow) (c regions.Closing, err error) {
		return c, r.Scan(&c.Region, &c.Epoch, &c.Seq, &c.At, &c.Reason, &c.ReleasedAt, &c.ReleaseReason)
	}, `SELECT region, epoch, seq, closed_at, reason, released_at, release_reason FROM epoch_closings WHERE region = $1 AND epoch = $2`, region, int64(epoch))
	if err != nil {
		return c, fmt.Errorf("end of epoch %d of region %s: %w", epoch, region, err)
	}
	return c, nil
}

func (t regionStore) AllowRelease(ctx context.Context, region string, epoch uint64, at int64, reason string) error {
	return t.execN(ctx, 1, store.ErrConflict, "allow a release", `UPDATE epoch_closings SET released_at = $3, release_reason = $4
		WHERE region = $1 AND epoch = $2 AND released_at = 0`, region, int64(epoch), at, reason)
}

func (t regionStore) ClosePeriod(ctx context.Context, name string, epoch uint64, until int64) error {
	return t.execN(ctx, 1, store.ErrNotFound, "close a period", `UPDATE epochs SET closed_until = $3 WHERE region = $1 AND epoch = $2`, name, int64(epoch), until)
}

func (t regionStore) Begin(ctx context.Context, o regions.Opening, previous journal.Hash) error {
	if err := t.execN(ctx, 1, store.ErrConflict, "issue an epoch", `UPDATE regions SET epoch = $2::INT8, revoked = FALSE WHERE name = $1 AND epoch = $2::INT8 - 1`,
		o.Region, int64(o.Epoch)); err != nil {
		return err
	}
	if _, err := t.exec(ctx, "insert epoch", `INSERT INTO epochs (region, epoch, prev_hash, seq, hash, raft_term, started_at, closed_until)
		SELECT region, $2::INT8, $3::BYTEA, 0, $4::BYTEA, 0, $5::INT8, closed_until FROM epochs WHERE region = $1 AND epoch = $2::INT8 - 1`,
		o.Region, int64(o.Epoch), previous[:], make([]byte, len(previous)), o.At); err != nil {
		return err
	}
	_, err := t.exec(ctx, "insert opening", `INSERT INTO epoch_openings (region, epoch, heir_epoch, heir_seq, heir_hash, opened_at, after_id, services, ready_at)
		VALUES ($1, $2, $3, $4, $5, $6, '', 0, 0)`, o.Region, int64(o.Epoch), int64(o.Heir.Epoch), int64(o.Heir.Seq), o.Heir.Hash[:], o.At)
	return err
}

func (t regionStore) Opening(ctx context.Context, region string, epoch uint64) (regions.Opening, error) {
	return row(ctx, t.tx, "opening", func(r pgx.CollectableRow) (o regions.Opening, err error) {
		var hash []byte
		err = r.Scan(&o.Region, &o.Epoch, &o.Heir.Epoch, &o.Heir.Seq, &hash, &o.At, &o.After, &o.Services, &o.ReadyAt)
		copy(o.Heir.Hash[:], hash)
		return o, err
	}, `SELECT region, epoch, heir_epoch, heir_seq, heir_hash, opened_at, after_id, services, ready_at FROM epoch_openings
		WHERE region = $1 AND epoch = $2`, region, int64(epoch))
}

func (t regionStore) SaveOpening(ctx context.Context, o regions.Opening) error {
	return t.execN(ctx, 1, store.ErrNotFound, "save an opening", `UPDATE epoch_openings SET after_id = $3, services = $4, ready_at = $5
		WHERE region = $1 AND epoch = $2`, o.Region, int64(o.Epoch), o.After, int64(o.Services), o.ReadyAt)
}

func (t ledgerStore) ServiceOf(ctx context.Context, subscriptions []string) ([]journal.Entry, error) {
	return rows(ctx, t.tx, "fees and allowances of subscriptions",
		func(r pgx.CollectableRow) (e journal.Entry, err error) {
			var raw []byte
			if err := r.Scan(&raw); err != nil {
				return e, err
			}
			return journal.DecodeEntry(raw)
		}, `SELECT raw FROM (SELECT subscription, region, epoch, seq, raw FROM ledger_entries WHERE subscription = ANY($1::TEXT[]) AND kind IN (4, 14, 18, 19, 20) AND NOT suspense
			UNION ALL SELECT subscription, region, epoch, seq, raw FROM ledger_entries WHERE subscription = ANY($1::TEXT[]) AND kind = 28 AND NOT suspense) AS e
		ORDER BY subscription, region, epoch, seq`, subscriptions) // recurring, given, one_time, credit, owed; fee_begun
}

func (t ledgerStore) LastRecordsOf(ctx context.Context, accounts []string, since int64) ([]ledger.Record, error) {
	return rows(ctx, t.tx, "last records of sessions", scanRecord, `SELECT DISTINCT ON (account, session)
		region, epoch, seq, raw, hash FROM ledger_entries
		WHERE account = ANY($1::TEXT[]) AND account <> '' AND at_us >= $2 AND kind = 2 AND NOT suspense
		ORDER BY account, session, at_us DESC, seq DESC`, accounts, since)
}

func (t ledgerStore) SaveCounted(ctx context.Context, in []ledger.Counted) error {
	_, err := t.exec(ctx, "note what is counted by period", `INSERT INTO usage_counted (subscription, offering, component, account, region, epoch, at_us)
		SELECT subscription, offering, component, account, region, epoch, at_us
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[])
			AS t (subscription, offering, component, account, region, epoch, at_us)
		ON CONFLICT (subscription, offering, component) DO UPDATE SET account = excluded.account, region = excluded.region, epoch = excluded.epoch, at_us = excluded.at_us`,
		column(in, func(c ledger.Counted) string { return c.Subscription }), column(in, func(c ledger.Counted) string { return c.Offering }),
		column(in, func(c ledger.Counted) string { return c.Component }), column(in, func(c ledger.Counted) string { return c.Account }),
		column(in, func(c ledger.Counted) string { return c.Region }), column(in, func(c ledger.Counted) int64 { return int64(c.Epoch) }),
		column(in, func(c ledger.Counted) int64 { return c.At }))
	return err
}

func (t ledgerStore) CountedOf(ctx context.Context, subscriptions []string) ([]ledger.Record, error) {
	return rows(ctx, t.tx, "records of what is counted by period", scanRecord, `SELECT e.region, e.epoch, e.seq, e.raw, e.hash
		FROM (SELECT DISTINCT account, at_us, region, epoch FROM usage_counted WHERE subscription = ANY($1::TEXT[])) AS c
		JOIN ledger_entries AS e ON e.account = c.account AND e.at_us = c.at_us AND e.region = c.region AND e.epoch = c.epoch
		WHERE e.account <> '' AND NOT e.suspense ORDER BY e.at_us, e.region, e.epoch, e.seq`, subscriptions)
}

func (t accountStore) SubscriptionsAt(ctx context.Context, home, after string, limit int) ([]accounts.Subscription, error) {
	return rows(ctx, t.tx, "subscriptions of a home", scanSubscription,
		`SELECT `+subscriptionColumns+` FROM subscriptions WHERE home = $1 AND id > $2 ORDER BY id LIMIT $3`, home, after, limit)
}

func (t orderStore) TransfersOf(ctx context.Context, account string, since int64) ([]orders.Order, error) {
	return rows(ctx, t.tx, "transfers", scanOrder, `SELECT `+orderColumns+` FROM orders
		WHERE account = $1 AND action = 'transfer' AND (status = 'open' OR done_at >= $2) ORDER BY placed_at, id`, account, since)
}

func (t orderStore) OpenOf(ctx context.Context, subscriptions []string) ([]orders.Order, error) {
	read := func(ids []string) ([]orders.Order, error) {
		return rows(ctx, t.tx, "open orders", scanOrder, `SELECT `+orderColumns+` FROM orders
			WHERE subscription = ANY($1::TEXT[]) AND status = 'open' ORDER BY placed_at, id`, ids)
	}
	return readahead.Rows(ctx, t.tx, "open orders", readahead.Subscription, subscriptions, read,
		func(o *orders.Order) string { return o.Subscription })
}

func (t orderStore) BarsOf(ctx context.Context, subscriptions []string) ([]orders.Order, error) {
	return rows(ctx, t.tx, "bars", scanOrder, `SELECT `+orderColumns+` FROM orders
		WHERE subscription = ANY($1::TEXT[]) AND action IN ('bar', 'unbar') AND status = 'executed' ORDER BY done_at, placed_at, id`, subscriptions)
}

func (t orderStore) ChangesOf(ctx context.Context, subscriptions []string) ([]orders.Order, error) {
	return rows(ctx, t.tx, "changes", scanOrder, `SELECT `+orderColumns+` FROM orders
		WHERE subscription = ANY($1::TEXT[]) AND action IN ('change_offering', 'terminate') AND status = 'executed' ORDER BY done_at, placed_at, id`, subscriptions)
}

func (t orderStore) LastMove(ctx context.Context, account string) (orders.Order, error) {
	return row(ctx, t.tx, "last move", scanOrder, `SELECT `+orderColumns+` FROM orders
		WHERE account = $1 AND action = 'move' AND status = 'executed' ORDER BY placed_at DESC, id DESC LIMIT 1`, account)
}

func (t orderStore) Carry(ctx context.Context, in []orders.Order) error {
	bodies := make([]string, len(in))
	for i := range in {
		body, err := json.Marshal(&in[i].Order)
		if err != nil {
			return fmt.Errorf("encode order %s: %w", in[i].ID, err)
		}
		bodies[i] = string(body)
	}
	return t.execN(ctx, len(in), store.ErrConflict, "carry orders over", `UPDATE orders AS o SET body = d.body, region = d.region
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS d (id, body, region) WHERE o.id = d.id AND o.status = 'open'`,
		column(in, func(o orders.Order) string { return o.ID }), bodies, column(in, func(o orders.Order) string { return o.Region }))
}
