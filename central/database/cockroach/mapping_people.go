package cockroach

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/internal/pure/money"
)

type accessStore struct{ *tx }

const insertAudit = `INSERT INTO audit_log (id, at_us, operator, origin, action, object, before, after)
	SELECT id, at_us, operator, origin, action, object, before, after
	FROM unnest($1::TEXT[], $2::INT8[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[], $8::TEXT[])
		AS t (id, at_us, operator, origin, action, object, before, after)`

// auditArrays returns the arguments of insertAudit.
func auditArrays(lines []access.Audit) []any {
	return []any{
		column(lines, func(a access.Audit) string { return a.ID }),
		column(lines, func(a access.Audit) int64 { return a.At }),
		column(lines, func(a access.Audit) string { return a.Operator }),
		column(lines, func(a access.Audit) string { return a.From }),
		column(lines, func(a access.Audit) string { return a.Action }),
		column(lines, func(a access.Audit) string { return a.Object }),
		column(lines, func(a access.Audit) string { return string(a.Before) }),
		column(lines, func(a access.Audit) string { return string(a.After) }),
	}
}

func (t accessStore) AppendAudit(ctx context.Context, lines []access.Audit) error {
	return t.later(ctx, "append to the audit log", insertAudit, auditArrays(lines)...)
}

func scanAudit(r pgx.CollectableRow) (a access.Audit, err error) {
	var before, after string
	err = r.Scan(&a.ID, &a.At, &a.Operator, &a.From, &a.Action, &a.Object, &before, &after)
	a.Before, a.After = []byte(before), []byte(after)
	return a, err
}

func (t accessStore) AuditAfter(ctx context.Context, at int64, id string, limit int) ([]access.Audit, error) {
	return rows(ctx, t.tx, "audit log", scanAudit, `SELECT id, at_us, operator, origin, action, object, before, after FROM audit_log
		WHERE (at_us, id) > ($1, $2) ORDER BY at_us, id LIMIT $3`, at, id, limit)
}

func (t accessStore) Answer(ctx context.Context, operator, key string) (access.Answer, error) {
	if store.KeysAreNew(ctx) {
		return access.Answer{}, store.ErrNotFound
	}
	return row(ctx, t.tx, "stored answer", func(r pgx.CollectableRow) (a access.Answer, err error) {
		var hash, userHash []byte
		err = r.Scan(&a.Operator, &a.Key, &hash, &a.Status, &a.Body, &a.At, &userHash)
		copy(a.UserHash[:], userHash)
		copy(a.RequestHash[:], hash)
		return a, err
	}, `SELECT operator, key, request_hash, status, body, at_us, user_hash FROM idempotency WHERE operator = $1 AND key = $2`, operator, key)
}

func (t accessStore) InsertAnswers(ctx context.Context, in []access.Answer, lines []access.Audit) error {
	args := append(auditArrays(lines),
		column(in, func(a access.Answer) string { return a.Operator }),
		column(in, func(a access.Answer) string { return a.Key }),
		column(in, func(a access.Answer) []byte { return a.RequestHash[:] }),
		column(in, func(a access.Answer) int64 { return int64(a.Status) }),
		column(in, func(a access.Answer) []byte { return a.Body }),
		column(in, func(a access.Answer) int64 { return a.At }),
		column(in, func(a access.Answer) []byte { return a.UserHash[:] }))
	return t.later(ctx, "store answers", `WITH audited AS (`+insertAudit+` RETURNING 1)
		INSERT INTO idempotency (operator, key, request_hash, status, body, at_us, user_hash)
		SELECT unnest($9::TEXT[]), unnest($10::TEXT[]), unnest($11::BYTEA[]), unnest($12::INT8[]), unnest($13::BYTEA[]),
			unnest($14::INT8[]), unnest($15::BYTEA[])`, args...)
}

func (t accessStore) PurgeAnswers(ctx context.Context, before int64, limit int) (int, error) {
	n, err := t.exec(ctx, "delete old answers", `DELETE FROM idempotency WHERE (operator, key) IN
		(SELECT operator, key FROM idempotency WHERE at_us < $1 ORDER BY at_us LIMIT $2)`, before, limit)
	return int(n), err
}

func (t accessStore) PurgeAudit(ctx context.Context, before int64, limit int) (int, error) {
	n, err := t.exec(ctx, "delete old lines of the audit log", `DELETE FROM audit_log WHERE id IN
		(SELECT id FROM audit_log WHERE at_us < $1 ORDER BY at_us, id LIMIT $2)`, before, limit)
	return int(n), err
}

type accountStore struct{ *tx }

func (t accountStore) InsertCustomers(ctx context.Context, in []accounts.Customer) error {
	_, err := t.exec(ctx, "insert customers", `INSERT INTO customers (id, kind, name, created_at, segment)
		SELECT id, kind, name, created_at, segment FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[], $5::TEXT[]) AS t (id, kind, name, created_at, segment)`,
		column(in, func(c accounts.Customer) string { return c.ID }), column(in, func(c accounts.Customer) string { return string(c.Kind) }),
		column(in, func(c accounts.Customer) string { return c.Name }), column(in, func(c accounts.Customer) int64 { return c.CreatedAt }),
		column(in, func(c accounts.Customer) string { return c.Segment }))
	return err
}

func (t accountStore) InsertAccounts(ctx context.Context, in []accounts.Account) error {
	_, err := t.exec(ctx, "insert accounts", `INSERT INTO accounts (id, customer, currency, created_at)
		SELECT id, customer, currency, created_at FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::INT8[]) AS t (id, customer, currency, created_at)`,
		column(in, func(a accounts.Account) string { return a.ID }), column(in, func(a accounts.Account) string { return a.Customer }),
		column(in, func(a accounts.Account) string { return string(a.Currency) }), column(in, func(a accounts.Account) int64 { return a.CreatedAt }))
	return err
}

const subscriptionColumns = `id, account, home, login, password, nt_hash, offering, barred, terminated, version, created_at, closed_at, moving_to, overdue_since, address, since, birthday, referred_by, speed_cap, cut_over, paid_until, promotion, first_day`

func (t accountStore) InsertSubscriptions(ctx context.Context, in []accounts.Subscription) error {
	_, err := t.exec(ctx, "insert subscriptions", `WITH noted AS (`+noteServices+`FROM unnest($2::TEXT[]) AS n (account) RETURNING 1)
		INSERT INTO subscriptions (`+subscriptionColumns+`)
		SELECT `+subscriptionColumns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::BYTEA[], $6::BYTEA[], $7::TEXT[], $8::BOOL[], $9::BOOL[], $10::INT8[], $11::INT8[], $12::INT8[], $13::TEXT[], $14::INT8[], $15::TEXT[], $16::INT8[], $17::TEXT[], $18::TEXT[], $19::INT8[], $20::INT8[], $21::INT8[], $22::TEXT[], $23::INT8[])
			AS t (`+subscriptionColumns+`)`,
		column(in, func(s accounts.Subscription) string { return s.ID }), column(in, func(s accounts.Subscription) string { return s.Account }),
		column(in, func(s accounts.Subscription) string { return s.Home }), column(in, func(s accounts.Subscription) string { return s.Login }),
		column(in, func(s accounts.Subscription) []byte { return s.Password }), column(in, func(s accounts.Subscription) []byte { return s.NTHash }),
		column(in, func(s accounts.Subscription) string { return s.Offering }),
		column(in, func(s accounts.Subscription) bool { return s.Barred }), column(in, func(s accounts.Subscription) bool { return s.Terminated }),
		column(in, func(s accounts.Subscription) int64 { return int64(s.Version) }), column(in, func(s accounts.Subscription) int64 { return s.CreatedAt }),
		column(in, func(s accounts.Subscription) int64 { return s.ClosedAt }), column(in, func(s accounts.Subscription) string { return s.MovingTo }),
		column(in, func(s accounts.Subscription) int64 { return s.OverdueSince }),
		column(in, func(s accounts.Subscription) string { return s.Address }), column(in, func(s accounts.Subscription) int64 { return s.Since }),
		column(in, func(s accounts.Subscription) string { return s.Birthday }),
		column(in, func(s accounts.Subscription) string { return s.ReferredBy }),
		column(in, func(s accounts.Subscription) int64 { return s.SpeedCap }),
		column(in, func(s accounts.Subscription) int64 { return s.CutOver }), column(in, func(s accounts.Subscription) int64 { return s.PaidUntil }),
		column(in, func(s accounts.Subscription) string { return s.Promotion }),
		column(in, func(s accounts.Subscription) int64 { return s.FirstDay }))
	return err
}

func (t accountStore) SaveCustomer(ctx context.Context, c accounts.Customer) error {
	_, err := t.exec(ctx, "save a customer", `UPDATE customers SET name = $2, segment = $3 WHERE id = $1`, c.ID, c.Name, c.Segment)
	return err
}

func (t accountStore) InsertNAS(ctx context.Context, in []accounts.NAS) error {
	_, err := t.exec(ctx, "insert NAS", `INSERT INTO nas (`+nasColumns+`)
		SELECT `+nasColumns+`
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::BYTEA[], $6::TEXT[], $7::INT8[], $8::TEXT[], $9::TEXT[])
			AS t (`+nasColumns+`)`,
		column(in, func(n accounts.NAS) string { return n.ID }), column(in, func(n accounts.NAS) string { return n.Region }),
		column(in, func(n accounts.NAS) string { return n.Address }), column(in, func(n accounts.NAS) string { return n.Vendor }),
		column(in, func(n accounts.NAS) []byte { return n.Secret }), column(in, func(n accounts.NAS) string { return n.CoA }),
		column(in, func(n accounts.NAS) int64 { return int64(n.Version) }),
		column(in, func(n accounts.NAS) string { return n.Service }), column(in, func(n accounts.NAS) string { return n.Calls }))
	return err
}

func (t accountStore) RegisteredNAS(ctx context.Context, id string) ([]accounts.NAS, error) {
	return rows(ctx, t.tx, "NAS", scanNAS, `SELECT `+nasColumns+` FROM nas WHERE id = $1`, id)
}

const nasColumns = `id, region, address, vendor, secret, coa, version, service, calls`

func scanNAS(r pgx.CollectableRow) (n accounts.NAS, err error) {
	return n, r.Scan(&n.ID, &n.Region, &n.Address, &n.Vendor, &n.Secret, &n.CoA, &n.Version, &n.Service, &n.Calls)
}

func (t accountStore) ListNAS(ctx context.Context, region, after string, limit int) ([]accounts.NAS, error) {
	return rows(ctx, t.tx, "list of NAS", scanNAS, `SELECT `+nasColumns+` FROM nas WHERE ($1::TEXT = '' OR region = $1::TEXT) AND id > $2 ORDER BY id LIMIT $3`, region, after, limit)
}

// nasKey is the id of the key that sealed a NAS's secret, as its four octets: see replication/seal.
// Subscriptions have it in a column, key_id.
const nasKey = `substring(secret, 2, 4)`

func keyOctets(id uint32) []byte { return binary.BigEndian.AppendUint32(nil, id) }

// SealingKeys looks each key up by itself: a region may have a million passwords.
func (t accountStore) SealingKeys(ctx context.Context, region string) (out []uint32, err error) {
	for after := []byte{}; ; {
		next, err := rows(ctx, t.tx, "keys that seal", pgx.RowTo[[]byte], `(SELECT key_id AS key FROM subscriptions
				WHERE home = $1 AND key_id > $2 ORDER BY key_id LIMIT 1)
			UNION (SELECT `+nasKey+` AS key FROM nas
				WHERE region = $1 AND `+nasKey+` > $2 ORDER BY `+nasKey+` LIMIT 1)
			ORDER BY key LIMIT 1`, region, after)
		if err != nil || len(next) == 0 {
			return out, err
		}
		if after = next[0]; len(after) != 4 {
			return out, fmt.Errorf("a credential of region %s is sealed with key %x, which is no key's id: restore it from a copy", region, after)
		}
		out = append(out, binary.BigEndian.Uint32(after))
	}
}

// SubscriptionsSealedBefore goes by the key's index alone: a page by id would read all subscriptions
// to find the last few.
func (t accountStore) SubscriptionsSealedBefore(ctx context.Context, region string, key uint32, limit int) ([]accounts.Subscription, error) {
	return rows(ctx, t.tx, "subscriptions of older keys", scanSubscription, `SELECT `+subscriptionColumns+` FROM subscriptions
		WHERE home = $1 AND key_id < $2 AND moving_to = '' ORDER BY key_id LIMIT $3`, region, keyOctets(key), limit)
}

func (t accountStore) NASSealedBefore(ctx context.Context, region string, key uint32, limit int) ([]accounts.NAS, error) {
	return rows(ctx, t.tx, "NAS of older keys", scanNAS, `SELECT `+nasColumns+` FROM nas
		WHERE region = $1 AND `+nasKey+` < $2 ORDER BY id LIMIT $3`, region, keyOctets(key), limit)
}

func (t accountStore) GivenServices(ctx context.Context) ([]accounts.Given, error) {
	return rows(ctx, t.tx, "services of NAS", func(r pgx.CollectableRow) (g accounts.Given, err error) {
		return g, r.Scan(&g.Region, &g.Service)
	}, `SELECT region, service FROM nas UNION SELECT region, calls FROM nas WHERE calls <> '' ORDER BY region, service`)
}

func (t accountStore) SaveNAS(ctx context.Context, n accounts.NAS) error {
	_, err := t.exec(ctx, "save a NAS", `UPDATE nas SET address = $2, vendor = $3, secret = $4, coa = $5, service = $6, calls = $7, version = $8,
		region = $9 WHERE id = $1`,
		n.ID, n.Address, n.Vendor, n.Secret, n.CoA, n.Service, n.Calls, int64(n.Version), n.Region)
	return err
}

func (t accountStore) RemoveNAS(ctx context.Context, n accounts.NAS) error {
	if _, err := t.exec(ctx, "remove a NAS", `DELETE FROM nas WHERE id = $1`, n.ID); err != nil {
		return err
	}
	_, err := t.exec(ctx, "remember a removed NAS", `INSERT INTO nas_removed (id, region, version) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET region = excluded.region, version = excluded.version`, n.ID, n.Region, int64(n.Version))
	return err
}

func (t accountStore) RemovedNAS(ctx context.Context, id string) ([]accounts.NAS, error) {
	return rows(ctx, t.tx, "removed NAS", func(r pgx.CollectableRow) (accounts.NAS, error) {
		n := accounts.NAS{Removed: true}
		return n, r.Scan(&n.ID, &n.Region, &n.Version)
	}, `SELECT id, region, version FROM nas_removed WHERE id = $1`, id)
}

func (t accountStore) Customers(ctx context.Context, ids []string) ([]accounts.Customer, error) {
	read := func(ids []string) ([]accounts.Customer, error) {
		return rowsOf(ctx, t.tx, "customers", "customers", func(r pgx.CollectableRow) (c accounts.Customer, err error) {
			return c, r.Scan(&c.ID, &c.Kind, &c.Name, &c.CreatedAt, &c.Segment)
		}, `SELECT id, kind, name, created_at, segment FROM customers WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
	}
	return readahead.Rows(ctx, t.tx, "customers", readahead.Customer, ids, read,
		func(c *accounts.Customer) string { return c.ID })
}

func (t accountStore) Accounts(ctx context.Context, ids []string) ([]accounts.Account, error) {
	read := func(ids []string) ([]accounts.Account, error) {
		return rowsOf(ctx, t.tx, "accounts", "accounts", scanAccount,
			`SELECT id, customer, currency, created_at, overdue_since FROM accounts WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
	}
	return readahead.Rows(ctx, t.tx, "accounts", readahead.Account, ids, read,
		func(a *accounts.Account) string { return a.ID })
}

func (t accountStore) AccountsOf(ctx context.Context, customers []string) ([]accounts.Account, error) {
	return rows(ctx, t.tx, "accounts of customers", scanAccount, `SELECT id, customer, currency, created_at, overdue_since FROM accounts WHERE customer = ANY($1::TEXT[]) ORDER BY id`, customers)
}

func scanAccount(r pgx.CollectableRow) (a accounts.Account, err error) {
	var currency string
	err = r.Scan(&a.ID, &a.Customer, &currency, &a.CreatedAt, &a.OverdueSince)
	a.Currency = money.Currency(currency)
	return a, err
}

func scanSubscription(r pgx.CollectableRow) (s accounts.Subscription, err error) {
	return s, r.Scan(&s.ID, &s.Account, &s.Home, &s.Login, &s.Password, &s.NTHash, &s.Offering, &s.Barred, &s.Terminated, &s.Version, &s.CreatedAt, &s.ClosedAt, &s.MovingTo, &s.OverdueSince, &s.Address, &s.Since, &s.Birthday, &s.ReferredBy, &s.SpeedCap, &s.CutOver, &s.PaidUntil, &s.Promotion, &s.FirstDay)
}

func (t accountStore) Subscriptions(ctx context.Context, ids []string) ([]accounts.Subscription, error) {
	read := func(ids []string) ([]accounts.Subscription, error) {
		return rowsOf(ctx, t.tx, "subscriptions", "subscriptions", scanSubscription,
			`SELECT `+subscriptionColumns+` FROM subscriptions WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
	}
	return readahead.Rows(ctx, t.tx, "subscriptions", readahead.Subscription, ids, read,
		func(s *accounts.Subscription) string { return s.ID })
}

func (t accountStore) SubscriptionsOf(ctx context.Context, account string) ([]accounts.Subscription, error) {
	read := func(ids []string) ([]accounts.Subscription, error) { return t.SubscriptionsOfAll(ctx, ids) }
	return readahead.Rows(ctx, t.tx, "subscriptions of an account", readahead.Account, []string{account}, read,
		func(s *accounts.Subscription) string { return s.Account })
}

func (t accountStore) SubscriptionsOfAll(ctx context.Context, accounts []string) ([]accounts.Subscription, error) {
	condition, arg := `account = ANY($1::TEXT[])`, any(accounts)
	if len(accounts) == 1 {
		condition, arg = `account = $1`, accounts[0]
	}
	return rowsOf(ctx, t.tx, "subscriptions", "subscriptions of accounts", scanSubscription,
		`SELECT `+subscriptionColumns+` FROM subscriptions WHERE `+condition+` ORDER BY id`, arg)
}

// Holdings implements accounts.HoldingsKeeper.
func (t accountStore) Holdings(ctx context.Context, account string) (*accounts.Holdings, error) {
	const bytesEach = 100
	return derived(t.tx, "subscriptions", "holdings of "+account, func() (*accounts.Holdings, int, error) {
		subs, err := t.SubscriptionsOf(ctx, account)
		return accounts.HoldingsOf(subs), bytesEach * len(subs), err
	})
}

func (t accountStore) LoginsTaken(ctx context.Context, logins []string) ([]string, error) {
	return rows(ctx, t.tx, "logins", pgx.RowTo[string], `SELECT login FROM subscriptions WHERE login = ANY($1::TEXT[]) ORDER BY login`, logins)
}

func (t accountStore) AddressesTaken(ctx context.Context, home string, addresses []string) ([]string, error) {
	return rows(ctx, t.tx, "fixed addresses", pgx.RowTo[string],
		`SELECT address FROM subscriptions WHERE home = $1 AND address = ANY($2::TEXT[]) AND address <> '' AND closed_at = 0 ORDER BY address`, home, addresses)
}

func (t accountStore) SaveAddress(ctx context.Context, s accounts.Subscription) error {
	_, err := t.exec(ctx, "save address", `UPDATE subscriptions SET address = $2, version = $3 WHERE id = $1`, s.ID, s.Address, int64(s.Version))
	return err
}

func (t accountStore) SaveBirthday(ctx context.Context, s accounts.Subscription) error {
	_, err := t.exec(ctx, "save birthday", `UPDATE subscriptions SET birthday = $2, version = $3 WHERE id = $1`, s.ID, s.Birthday, int64(s.Version))
	return err
}

func (t accountStore) SavePassword(ctx context.Context, s accounts.Subscription) error {
	_, err := t.exec(ctx, "save password", `UPDATE subscriptions SET password = $2, nt_hash = $3, version = $4 WHERE id = $1`,
		s.ID, s.Password, s.NTHash, int64(s.Version))
	return err
}

func (t accountStore) SaveHomes(ctx context.Context, in []accounts.Subscription) error {
	return t.execN(ctx, len(in), store.ErrNotFound, "save homes", `WITH noted AS (INSERT INTO rollup_changes (topic, key)
			SELECT DISTINCT k.topic, o.account FROM unnest($1::TEXT[], $2::TEXT[]) AS n (id, home) JOIN subscriptions AS o ON o.id = n.id AND o.home <> n.home
				CROSS JOIN (VALUES ('`+ServicesChanged+`'), ('`+SellerChanged+`')) AS k (topic) RETURNING 1)
		UPDATE subscriptions AS s SET home = d.home, password = d.password, nt_hash = d.nt_hash,
			address = d.address, moving_to = d.moving_to, version = d.version
		FROM unnest($1::TEXT[], $2::TEXT[], $3::BYTEA[], $4::BYTEA[], $5::TEXT[], $6::TEXT[], $7::INT8[])
			AS d (id, home, password, nt_hash, address, moving_to, version) WHERE s.id = d.id`,
		column(in, func(s accounts.Subscription) string { return s.ID }), column(in, func(s accounts.Subscription) string { return s.Home }),
		column(in, func(s accounts.Subscription) []byte { return s.Password }), column(in, func(s accounts.Subscription) []byte { return s.NTHash }),
		column(in, func(s accounts.Subscription) string { return s.Address }), column(in, func(s accounts.Subscription) string { return s.MovingTo }),
		column(in, func(s accounts.Subscription) int64 { return int64(s.Version) }))
}

func (t accountStore) SaveState(ctx context.Context, in []accounts.Subscription) error {
	_, err := t.exec(ctx, "save subscriptions", `WITH noted AS (`+noteServices+`FROM unnest($1::TEXT[], $2::TEXT[], $4::BOOL[], $6::INT8[]) AS n (id, offering, terminated, closed_at)
			JOIN subscriptions AS o ON o.id = n.id WHERE (o.offering, o.terminated, o.closed_at) <> (n.offering, n.terminated, n.closed_at) RETURNING 1)
		UPDATE subscriptions AS s SET offering = d.offering, barred = d.barred, terminated = d.terminated,
			version = d.version, closed_at = d.closed_at, moving_to = d.moving_to, promotion = d.promotion
		FROM unnest($1::TEXT[], $2::TEXT[], $3::BOOL[], $4::BOOL[], $5::INT8[], $6::INT8[], $7::TEXT[], $8::TEXT[])
			AS d (id, offering, barred, terminated, version, closed_at, moving_to, promotion) WHERE s.id = d.id`,
		column(in, func(s accounts.Subscription) string { return s.ID }), column(in, func(s accounts.Subscription) string { return s.Offering }),
		column(in, func(s accounts.Subscription) bool { return s.Barred }), column(in, func(s accounts.Subscription) bool { return s.Terminated }),
		column(in, func(s accounts.Subscription) int64 { return int64(s.Version) }), column(in, func(s accounts.Subscription) int64 { return s.ClosedAt }),
		column(in, func(s accounts.Subscription) string { return s.MovingTo }), column(in, func(s accounts.Subscription) string { return s.Promotion }))
	return err
}

func (t accountStore) SaveOverdue(ctx context.Context, a accounts.Account, in []accounts.Subscription) error {
	if _, err := t.exec(ctx, "save that an account is overdue", `UPDATE accounts SET overdue_since = $2 WHERE id = $1`, a.ID, a.OverdueSince); err != nil {
		return err
	}
	_, err := t.exec(ctx, "save that subscriptions are overdue", `UPDATE subscriptions AS s SET overdue_since = d.overdue_since, version = d.version
		FROM unnest($1::TEXT[], $2::INT8[], $3::INT8[]) AS d (id, overdue_since, version) WHERE s.id = d.id`,
		column(in, func(s accounts.Subscription) string { return s.ID }), column(in, func(s accounts.Subscription) int64 { return s.OverdueSince }),
		column(in, func(s accounts.Subscription) int64 { return int64(s.Version) }))
	return err
}
