package cockroach

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type catalogStore struct{ *tx }

func (t catalogStore) Insert(ctx context.Context, in []catalog.Version) error {
	bodies, names := make([]string, len(in)), make([]string, len(in))
	for i := range in {
		b, err := json.Marshal(&in[i].Offering)
		if err != nil {
			return fmt.Errorf("encode offering %s: %w", in[i].Offering.ID, err)
		}
		bodies[i], names[i] = string(b), catalog.EncodeNames(&in[i].Offering)
	}
	_, err := t.exec(ctx, "insert offerings", `INSERT INTO offerings (id, version, valid_from, body, hash, published_at, names, opt_in)
		SELECT id, version, valid_from, body, hash, published_at, names, true
		FROM unnest($1::TEXT[], $2::INT4[], $3::INT8[], $4::TEXT[], $5::BYTEA[], $6::INT8[], $7::TEXT[]) AS t (id, version, valid_from, body, hash, published_at, names)`,
		column(in, func(v catalog.Version) string { return v.Offering.ID }), column(in, func(v catalog.Version) int32 { return int32(v.Offering.Version) }),
		column(in, func(v catalog.Version) int64 { return v.Offering.ValidFrom }), bodies,
		column(in, func(v catalog.Version) []byte { return v.Hash[:] }), column(in, func(v catalog.Version) int64 { return v.PublishedAt }), names)
	return err
}

// selectVersions reads each version with its own translations and those of the offering's newest version.
const selectVersions = `SELECT o.body, o.hash, o.published_at, o.names,
	(SELECT n.names FROM offerings AS n WHERE n.id = o.id ORDER BY n.version DESC LIMIT 1) FROM offerings AS o`

func scanVersion(r pgx.CollectableRow) (v catalog.Version, err error) {
	var body, names, newestNames string
	var hash []byte
	if err := r.Scan(&body, &hash, &v.PublishedAt, &names, &newestNames); err != nil {
		return v, err
	}
	copy(v.Hash[:], hash)
	v.Offering, err = catalog.Decode(body, names, newestNames)
	return v, err
}

// read runs a query for versions. The rows of a batch share its result: see package readahead.
func (t catalogStore) read(ctx context.Context, what, sql string, args ...any) ([]catalog.Version, error) {
	read := func() ([]catalog.Version, error) {
		return rowsOf(ctx, t.tx, "offerings", what, scanVersion, sql, args...)
	}
	key := keyOf(sql, args)
	if key == "" || t.Pipelining() {
		return read()
	}
	found, err := readahead.Once(ctx, t.tx, key, read)
	return slices.Clone(found), err
}

func (t catalogStore) Latest(ctx context.Context, ids []string) ([]catalog.Version, error) {
	return t.read(ctx, "latest offerings", selectVersions+`
		WHERE o.id = ANY($1::TEXT[]) AND NOT EXISTS (SELECT 1 FROM offerings AS n WHERE n.id = o.id AND n.version > o.version)
		ORDER BY o.id`, ids)
}

func (t catalogStore) Versions(ctx context.Context, afterID string, afterVersion uint32, limit int) ([]catalog.Version, error) {
	return t.read(ctx, "offerings", selectVersions+`
		WHERE (o.id, o.version) > ($1, $2) ORDER BY o.id, o.version LIMIT $3`, afterID, int32(afterVersion), limit)
}

// InSelfCareByDefault looks for the channels in the versions' JSON.
func (t catalogStore) InSelfCareByDefault(ctx context.Context) ([]string, error) {
	return rows(ctx, t.tx, "offerings in self-care by default", pgx.RowTo[string], `SELECT DISTINCT o.id FROM offerings AS o
		WHERE NOT o.opt_in AND o.body NOT LIKE $1 AND NOT EXISTS (SELECT 1 FROM offerings AS n
			WHERE n.id = o.id AND n.version > o.version AND n.body LIKE $1 AND n.body NOT LIKE $2)
		ORDER BY o.id`, `%"channels":[%`, `%"`+tariff.SelfCareChannel+`"%`)
}

type paymentStore struct{ *tx }

const paymentColumns = `id, key, request_hash, account, bucket, amount, currency, method, reference, at_us, lent`

func (t paymentStore) Insert(ctx context.Context, in []payments.Payment) error {
	t.freeKeys = nil
	return t.later(ctx, "insert payments", `INSERT INTO payments (`+paymentColumns+`)
		SELECT `+paymentColumns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::BYTEA[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::TEXT[], $8::TEXT[], $9::TEXT[], $10::INT8[], $11::INT8[])
			AS t (`+paymentColumns+`)`,
		column(in, func(p payments.Payment) string { return p.ID }), column(in, func(p payments.Payment) string { return p.Key }),
		column(in, func(p payments.Payment) []byte { return p.RequestHash[:] }), column(in, func(p payments.Payment) string { return p.Account }),
		column(in, func(p payments.Payment) string { return p.Bucket }), column(in, func(p payments.Payment) int64 { return int64(p.Amount) }),
		column(in, func(p payments.Payment) string { return string(p.Currency) }), column(in, func(p payments.Payment) string { return p.Method }),
		column(in, func(p payments.Payment) string { return p.Reference }), column(in, func(p payments.Payment) int64 { return p.At }),
		column(in, func(p payments.Payment) int64 { return p.Lent }))
}

func scanPayment(r pgx.CollectableRow) (p payments.Payment, err error) {
	var hash []byte
	var amount int64
	var currency string
	err = r.Scan(&p.ID, &p.Key, &hash, &p.Account, &p.Bucket, &amount, &currency, &p.Method, &p.Reference, &p.At, &p.Lent)
	copy(p.RequestHash[:], hash)
	p.Amount, p.Currency = money.Amount(amount), money.Currency(currency)
	return p, err
}

func (t paymentStore) Get(ctx context.Context, id string) ([]payments.Payment, error) {
	return rows(ctx, t.tx, "payment", scanPayment, `SELECT `+paymentColumns+` FROM payments WHERE id = $1`, id)
}

// ByKeys does not repeat a look that found nothing: a channel and then the core ask for the same keys.
func (t paymentStore) ByKeys(ctx context.Context, keys []string) ([]payments.Payment, error) {
	if slices.Equal(keys, t.freeKeys) || store.KeysAreNew(ctx) {
		return nil, nil
	}
	found, err := rows(ctx, t.tx, "payments by key", scanPayment, `SELECT `+paymentColumns+` FROM payments WHERE key = ANY($1::TEXT[]) ORDER BY key`, keys)
	if err == nil && len(found) == 0 {
		t.freeKeys = slices.Clone(keys)
	}
	return found, err
}

// MayBringBonus implements payments.BonusFinder. It looks for the kind's name anywhere in the offerings' JSON.
func (t paymentStore) MayBringBonus(ctx context.Context, accounts []string) (bool, error) {
	return row(ctx, t.tx, "look for bonuses", pgx.RowTo[bool], `SELECT EXISTS (SELECT 1 FROM (
			SELECT DISTINCT offering, referred_by <> '' AS referred FROM subscriptions WHERE account = ANY($1::TEXT[])) AS s
		JOIN offerings AS o ON o.id = s.offering WHERE s.referred OR o.body LIKE $2)
		OR EXISTS (SELECT 1 FROM cashbacks WHERE account = ANY($1::TEXT[]))`, accounts, `%"`+string(tariff.TopUpBonus)+`"%`)
}

func (t paymentStore) SumBefore(ctx context.Context, account string, before int64) (money.Amount, error) {
	sum, err := row(ctx, t.tx, "sum of payments", pgx.RowTo[int64],
		`SELECT coalesce(sum(amount), 0)::INT8 FROM payments WHERE account = $1 AND at_us < $2`, account, before)
	return money.Amount(sum), err
}

func (t paymentStore) OfAccount(ctx context.Context, account string, from, to int64, limit int) ([]payments.Payment, error) {
	return rows(ctx, t.tx, "payments of an account", scanPayment, `SELECT `+paymentColumns+` FROM payments
		WHERE account = $1 AND at_us >= $2 AND at_us < $3 ORDER BY at_us, id LIMIT $4`, account, from, to, limit)
}

type orderStore struct{ *tx }

func (t orderStore) Insert(ctx context.Context, o orders.Order) error {
	body, err := json.Marshal(&o.Order)
	if err != nil {
		return fmt.Errorf("encode order %s: %w", o.ID, err)
	}
	return Insert(ctx, t.tx, "insert order", `INSERT INTO orders (id, subscription, account, region, action, body, placed_at, status, detail, done_at, cause)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)`,
		o.ID, o.Subscription, o.Account, o.Region, string(o.Action), string(body), o.PlacedAt, o.Status, o.Detail, o.DoneAt, string(o.Cause))
}

const orderColumns = `account, region, body, placed_at, status, detail, done_at, cause`

func scanOrder(r pgx.CollectableRow) (o orders.Order, err error) {
	var body string
	if err := r.Scan(&o.Account, &o.Region, &body, &o.PlacedAt, &o.Status, &o.Detail, &o.DoneAt, (*string)(&o.Cause)); err != nil {
		return o, err
	}
	return o, json.Unmarshal([]byte(body), &o.Order)
}

func (t orderStore) Get(ctx context.Context, ids []string) ([]orders.Order, error) {
	return rowsOf(ctx, t.tx, "orders", "orders", scanOrder,
		`SELECT `+orderColumns+` FROM orders WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
}

func (t orderStore) SetAnswers(ctx context.Context, in []orders.Answer) error {
	_, err := t.exec(ctx, "answer orders", `WITH answered AS (UPDATE orders AS o SET status = d.status, detail = d.detail, done_at = d.done_at
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[]) AS d (id, status, detail, done_at)
		WHERE o.id = d.id AND o.status = 'open' RETURNING o.account, o.action) `+noteServices+`FROM answered WHERE action IN ('change_offering', 'terminate', 'pause', 'resume')`,
		column(in, func(a orders.Answer) string { return a.Order }), column(in, func(a orders.Answer) string { return a.Status }),
		column(in, func(a orders.Answer) string { return a.Detail }), column(in, func(a orders.Answer) int64 { return a.At }))
	return err
}

type bucketStore struct{ *tx }

const bucketColumns = `id, account, unit, home, priority, expires_at, allowance, credited, debited, given`

// bucketRead adds the columns that a new bucket leaves at their defaults.
const bucketRead = bucketColumns + `, postpaid, credit_limit, promised, owed, usage_only, fees_uncounted, fees_cleared,
	charges_waiting, overdue, fees_capped`

func (t bucketStore) InsertBuckets(ctx context.Context, in []buckets.Bucket) error {
	_, err := t.exec(ctx, "insert buckets", `INSERT INTO buckets (`+bucketColumns+`)
		SELECT `+bucketColumns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::INT4[], $6::INT8[], $7::INT8[], $8::INT8[], $9::INT8[], $10::BOOL[])
			AS t (`+bucketColumns+`)`,
		column(in, func(b buckets.Bucket) string { return b.ID }), column(in, func(b buckets.Bucket) string { return b.Account }),
		column(in, func(b buckets.Bucket) string { return string(b.Unit) }), column(in, func(b buckets.Bucket) string { return b.Home }),
		column(in, func(b buckets.Bucket) int32 { return int32(b.Priority) }), column(in, func(b buckets.Bucket) int64 { return b.ExpiresAt }),
		column(in, func(b buckets.Bucket) int64 { return b.Allowance }), column(in, func(b buckets.Bucket) int64 { return b.Credited }),
		column(in, func(b buckets.Bucket) int64 { return b.Debited }), column(in, func(b buckets.Bucket) bool { return b.Given }))
	return err
}

// bucketFields are where bucketRead is read to.
func bucketFields(b *buckets.Bucket) []any {
	return []any{&b.ID, &b.Account, (*string)(&b.Unit), &b.Home, &b.Priority, &b.ExpiresAt, &b.Allowance, &b.Credited,
		&b.Debited, &b.Given, &b.Terms.Postpaid, &b.Terms.Limit, &b.Terms.Promised, &b.Owed, &b.Terms.UsageOnly,
		&b.Fees.Uncounted, &b.Fees.Cleared, &b.Fees.Charges, &b.Fees.Overdue, &b.Fees.Capped}
}

func scanBucket(r pgx.CollectableRow) (b buckets.Bucket, err error) {
	err = r.Scan(bucketFields(&b)...)
	return b, err
}

// claimedBucket is a row of selectClaimed.
type claimedBucket struct {
	buckets.Bucket
	claimed bool // it may have open claims, which few buckets have
}

const selectClaimed = `SELECT ` + bucketRead + `,
	EXISTS (SELECT 1 FROM claims AS c WHERE c.bucket = buckets.id AND c.served < c.amount) FROM buckets`

func scanClaimed(r pgx.CollectableRow) (b claimedBucket, err error) {
	err = r.Scan(append(bucketFields(&b.Bucket), &b.claimed)...)
	return b, err
}

const leaseColumns = `bucket, region, epoch, account, unit, granted, taken, spent, returned, borrowed, repaid, wanted, reclaim_to, feed_version, released`

// leaseFields are where leaseColumns are read to.
func leaseFields(l *buckets.Lease) []any {
	t := &l.Totals
	return []any{&l.Bucket, &l.Region, &l.Epoch, &l.Account, (*string)(&l.Unit), &t.G, &t.T, &t.S, &t.X, &t.B, &t.P, &l.Wanted, &l.ReclaimTo, &l.FeedVersion, &l.Released}
}

func scanLease(r pgx.CollectableRow) (l buckets.Lease, err error) {
	err = r.Scan(leaseFields(&l)...)
	return l, err
}

func (t bucketStore) Load(ctx context.Context, ids []string) ([]buckets.State, error) {
	lock := ""
	if t.write {
		lock = " FOR UPDATE"
	}
	var found []claimedBucket
	ask(t.tx, &found, "buckets", scanClaimed, selectClaimed+` WHERE id = ANY($1::TEXT[]) ORDER BY id`+lock, ids)
	return t.states(ctx, ids, &found)
}

func (t bucketStore) OfAccount(ctx context.Context, account string) ([]buckets.State, error) {
	read := func(ids []string) ([]buckets.State, error) { return t.ofAccounts(ctx, ids) }
	return readahead.Rows(ctx, t.tx, "buckets of an account", readahead.Account, []string{account}, read,
		func(b *buckets.State) string { return b.Account })
}

func (t bucketStore) ofAccounts(ctx context.Context, ids []string) ([]buckets.State, error) {
	condition, arg := `account = $1`, any(ids[0])
	if len(ids) > 1 {
		condition, arg = `account = ANY($1::TEXT[])`, ids
	}
	found, err := rows(ctx, t.tx, "buckets of an account", scanClaimed,
		selectClaimed+` WHERE `+condition+` ORDER BY id`, arg)
	if err != nil {
		return nil, err
	}
	return t.states(ctx, column(found, func(b claimedBucket) string { return b.ID }), &found)
}

// withLeases adds the leases and open claims to buckets that are sorted by id.
func (t bucketStore) withLeases(ctx context.Context, found []buckets.Bucket) ([]buckets.State, error) {
	all := column(found, func(b buckets.Bucket) claimedBucket { return claimedBucket{b, true} })
	return t.states(ctx, column(found, func(b buckets.Bucket) string { return b.ID }), &all)
}

// states reads the leases and open claims of buckets. The query for found may still be queued.
// A lease has ended if a later epoch was issued, or its region was closed.
func (t bucketStore) states(ctx context.Context, ids []string, found *[]claimedBucket) ([]buckets.State, error) {
	var leases []buckets.Lease
	var claims []buckets.Claim
	ask(t.tx, &leases, "leases", func(r pgx.CollectableRow) (l buckets.Lease, err error) {
		err = r.Scan(append(leaseFields(&l), &l.Ended)...)
		return l, err
	}, `SELECT `+leaseColumns+`, coalesce((SELECT r.revoked OR l.epoch < r.epoch FROM regions AS r WHERE r.name = l.region), false)
		FROM leases AS l WHERE bucket = ANY($1::TEXT[]) ORDER BY bucket, region, epoch`, ids)
	if err := t.wait(ctx); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(*found, func(b claimedBucket) bool { return b.claimed }) {
		ask(t.tx, &claims, "open claims", scanClaim, `SELECT `+claimColumns+` FROM claims
			WHERE bucket = ANY($1::TEXT[]) AND served < amount ORDER BY bucket, id`, ids)
		if err := t.wait(ctx); err != nil {
			return nil, err
		}
	}
	open, leased := byBucket(claims), make(map[string][]buckets.Lease, len(*found))
	for _, l := range leases {
		leased[l.Bucket] = append(leased[l.Bucket], l)
	}
	return column(*found, func(b claimedBucket) buckets.State {
		return buckets.State{Bucket: b.Bucket, Leases: leased[b.ID], Claims: open[b.ID]}
	}), nil
}

func (t bucketStore) SaveBuckets(ctx context.Context, in []buckets.Bucket) error {
	if len(in) == 0 {
		return nil
	}
	return t.laterN(ctx, len(in), store.ErrNotFound, "save buckets", `UPDATE buckets AS b
		SET home = d.home, allowance = d.allowance, credited = d.credited, debited = d.debited,
			postpaid = d.postpaid, credit_limit = d.credit_limit, promised = d.promised, owed = d.owed,
			usage_only = d.usage_only, fees_uncounted = d.fees_uncounted, fees_cleared = d.fees_cleared,
			charges_waiting = d.charges_waiting, overdue = d.overdue, fees_capped = d.fees_capped
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::INT8[], $5::INT8[], $6::BOOL[], $7::INT8[], $8::INT8[], $9::INT8[],
				$10::BOOL[], $11::INT8[], $12::INT8[], $13::INT8[], $14::BOOL[], $15::INT8[])
			AS d (id, home, allowance, credited, debited, postpaid, credit_limit, promised, owed,
				usage_only, fees_uncounted, fees_cleared, charges_waiting, overdue, fees_capped) WHERE b.id = d.id`,
		column(in, func(b buckets.Bucket) string { return b.ID }), column(in, func(b buckets.Bucket) string { return b.Home }),
		column(in, func(b buckets.Bucket) int64 { return b.Allowance }), column(in, func(b buckets.Bucket) int64 { return b.Credited }),
		column(in, func(b buckets.Bucket) int64 { return b.Debited }), column(in, func(b buckets.Bucket) bool { return b.Terms.Postpaid }),
		column(in, func(b buckets.Bucket) int64 { return b.Terms.Limit }), column(in, func(b buckets.Bucket) int64 { return b.Terms.Promised }),
		column(in, func(b buckets.Bucket) int64 { return b.Owed }),
		column(in, func(b buckets.Bucket) bool { return b.Terms.UsageOnly }),
		column(in, func(b buckets.Bucket) int64 { return b.Fees.Uncounted }),
		column(in, func(b buckets.Bucket) int64 { return b.Fees.Cleared }),
		column(in, func(b buckets.Bucket) int64 { return b.Fees.Charges }),
		column(in, func(b buckets.Bucket) bool { return b.Fees.Overdue }),
		column(in, func(b buckets.Bucket) int64 { return b.Fees.Capped }))
}

func (t bucketStore) SaveLeases(ctx context.Context, in []buckets.Lease) error {
	if len(in) == 0 {
		return nil
	}
	return t.later(ctx, "save leases", `INSERT INTO leases (`+leaseColumns+`)
		SELECT bucket, region, epoch, account, unit, granted, 0, 0, 0, 0, 0, wanted, reclaim_to, feed_version, released
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[], $8::INT8[], $9::INT8[], $10::INT8[])
			AS t (bucket, region, epoch, account, unit, granted, wanted, reclaim_to, feed_version, released)
		ON CONFLICT (bucket, region, epoch) DO UPDATE SET granted = excluded.granted, wanted = excluded.wanted,
			reclaim_to = excluded.reclaim_to, feed_version = excluded.feed_version, released = excluded.released`,
		column(in, func(l buckets.Lease) string { return l.Bucket }), column(in, func(l buckets.Lease) string { return l.Region }),
		column(in, func(l buckets.Lease) int64 { return int64(l.Epoch) }), column(in, func(l buckets.Lease) string { return l.Account }),
		column(in, func(l buckets.Lease) string { return string(l.Unit) }), column(in, func(l buckets.Lease) int64 { return l.Totals.G }),
		column(in, func(l buckets.Lease) int64 { return l.Wanted }), column(in, func(l buckets.Lease) int64 { return l.ReclaimTo }),
		column(in, func(l buckets.Lease) int64 { return int64(l.FeedVersion) }), column(in, func(l buckets.Lease) int64 { return l.Released }))
}

func (t bucketStore) Leases(ctx context.Context, region string, epoch uint64, ids []string) ([]buckets.Lease, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	return rows(ctx, t.tx, "leases", scanLease, `SELECT `+leaseColumns+` FROM leases
		WHERE bucket = ANY($1::TEXT[]) AND region = $2 AND epoch = $3 ORDER BY bucket`, ids, region, int64(epoch))
}

// Raise joins on the whole key, all of it from the arrays: with region and epoch
// as constants PostgreSQL walks the region's leases for every array element.
func (t bucketStore) Raise(ctx context.Context, region string, epoch uint64, in []buckets.Delta) error {
	return t.execN(ctx, len(in), store.ErrNotFound, "raise leases", `UPDATE leases AS l SET taken = l.taken + d.t, spent = l.spent + d.s,
			returned = l.returned + d.x, borrowed = l.borrowed + d.b, repaid = l.repaid + d.p
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::INT8[], $5::INT8[], $6::INT8[], $7::INT8[], $8::INT8[])
			AS d (bucket, region, epoch, t, s, x, b, p)
		WHERE l.bucket = d.bucket AND l.region = d.region AND l.epoch = d.epoch`,
		column(in, func(d buckets.Delta) string { return d.Bucket }), column(in, func(buckets.Delta) string { return region }),
		column(in, func(buckets.Delta) int64 { return int64(epoch) }), column(in, func(d buckets.Delta) int64 { return d.Totals.T }),
		column(in, func(d buckets.Delta) int64 { return d.Totals.S }), column(in, func(d buckets.Delta) int64 { return d.Totals.X }),
		column(in, func(d buckets.Delta) int64 { return d.Totals.B }), column(in, func(d buckets.Delta) int64 { return d.Totals.P }))
}
