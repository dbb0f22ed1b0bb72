package anonymise

import (
	"context"
	"fmt"
	"path/filepath"

	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/mschap"
	"meridian/replication/seal"
)

// Password is what every subscriber's network password becomes, so that a rehearsal can log in.
const Password = "sandbox"

// ofSubscriptions is the condition that a row of the feed may have a subscription's password.
const ofSubscriptions = `kind IN ('subscription', 'service', 'home')`

// regionPasswords replaces the passwords of one region. The sandbox has that region's keys, so it could open any old
// one.
type regionPasswords struct {
	region string
	ring   *seal.Ring
	ntHash [16]byte
}

func (c Copy) replacePasswords(ctx context.Context) error {
	regions, err := store.Read(ctx, c.DB, "anonymise.regions",
		func(ctx context.Context, tx store.Tx) ([]string, error) {
			return db.Values[string](ctx, tx, "list regions with subscribers", `SELECT home FROM subscriptions
				UNION SELECT region FROM feed_rows WHERE `+ofSubscriptions+`
				UNION SELECT region FROM feed_pending WHERE `+ofSubscriptions)
		})
	if err != nil {
		return err
	}
	ntHash, err := mschap.NTHash(Password)
	if err != nil {
		return err
	}
	for _, region := range regions {
		ring, err := seal.LoadRing(filepath.Join(c.RegionKeyDir, region+enrolment.CredentialsSuffix))
		if err != nil {
			return fmt.Errorf("read the keys of region %s: %w", region, err)
		}
		p := regionPasswords{region, ring, ntHash}
		if err := inPages(ctx, c.DB, "", p.subscriptions); err != nil {
			return err
		}
		if err := inPages(ctx, c.DB, int64(0), p.feedRows); err != nil {
			return err
		}
		if err := inPages(ctx, c.DB, "", p.pendingRows); err != nil {
			return err
		}
	}
	return nil
}

// inPages calls page in one transaction after another, each time with the key that it returned last, until that stays.
func inPages[K comparable](
	ctx context.Context, runner store.Runner, after K, page func(context.Context, store.Tx, K) (K, error),
) error {
	for {
		last, err := store.Run(ctx, runner, "anonymise.page", func(ctx context.Context, tx store.Tx) (K, error) {
			return page(ctx, tx, after)
		})
		if err != nil || last == after {
			return err
		}
		after = last
	}
}

func (p regionPasswords) password(id string) []byte {
	return p.ring.Seal(nil, []byte(Password), []byte(feed.PasswordAAD(id)))
}

func (p regionPasswords) hash(id string) []byte {
	return p.ring.Seal(nil, p.ntHash[:], []byte(feed.NTHashAAD(id)))
}

func (p regionPasswords) subscriptions(ctx context.Context, tx store.Tx, after string) (string, error) {
	ids, err := db.Values[string](ctx, tx, "list subscriptions", `SELECT id FROM subscriptions
		WHERE id > $1 AND home = $2 AND length(password) > 0 ORDER BY id LIMIT $3`, after, p.region, pageRows)
	if len(ids) == 0 {
		return after, err
	}
	_, err = db.Exec(ctx, tx, "replace passwords",
		`UPDATE subscriptions AS s SET password = d.password, nt_hash = d.nt_hash
		FROM unnest($1::TEXT[], $2::BYTEA[], $3::BYTEA[]) AS d (id, password, nt_hash) WHERE s.id = d.id`,
		ids, db.Column(ids, p.password), db.Column(ids, p.hash))
	return ids[len(ids)-1], err
}

type feedRow struct {
	Number, Version int64
	Kind, Entity    string
	Body            []byte
}

// bodies returns the rows' bodies with the new password.
func (p regionPasswords) bodies(rows []feedRow) ([][]byte, error) {
	bodies := make([][]byte, len(rows))
	for i, r := range rows {
		entity, err := (&feed.Row{Kind: feed.Kind(r.Kind), ID: r.Entity, Body: r.Body}).Decode()
		if err != nil {
			return nil, fmt.Errorf("read the feed's %s %s: %w", r.Kind, r.Entity, err)
		}
		switch e := entity.(type) {
		case *feed.Subscription:
			p.replace(e)
		case *feed.Service:
			p.replace(&e.Subscription)
		case *feed.Home:
			p.replace(&e.Subscription)
			for k := range e.With {
				p.replace(&e.With[k])
			}
		}
		if bodies[i], err = feed.Encode(entity); err != nil {
			return nil, err
		}
	}
	return bodies, nil
}

func (p regionPasswords) replace(s *feed.Subscription) {
	if len(s.Password) > 0 {
		s.Password, s.NTHash = p.password(s.ID), p.hash(s.ID)
	}
}

func (p regionPasswords) feedRows(ctx context.Context, tx store.Tx, after int64) (int64, error) {
	rows, err := db.Rows[feedRow](ctx, tx, "read the feed", `SELECT number, kind, entity, body FROM feed_rows
		WHERE region = $1 AND number > $2 AND `+ofSubscriptions+` ORDER BY number LIMIT $3`, p.region, after, pageRows)
	if len(rows) == 0 {
		return after, err
	}
	bodies, err := p.bodies(rows)
	if err != nil {
		return after, err
	}
	_, err = db.Exec(ctx, tx, "replace the feed's passwords", `UPDATE feed_rows AS f SET body = d.body
		FROM unnest($2::INT8[], $3::BYTEA[]) AS d (number, body) WHERE f.region = $1 AND f.number = d.number`,
		p.region, db.Column(rows, func(r feedRow) int64 { return r.Number }), bodies)
	return rows[len(rows)-1].Number, err
}

func (p regionPasswords) pendingRows(ctx context.Context, tx store.Tx, after string) (string, error) {
	rows, err := db.Rows[feedRow](ctx, tx, "read the pending feed",
		`SELECT kind, entity, version, body FROM feed_pending
		WHERE region = $1 AND `+ofSubscriptions+` AND entity IN (SELECT DISTINCT entity FROM feed_pending
			WHERE region = $1 AND `+ofSubscriptions+` AND entity > $2 ORDER BY entity LIMIT $3) ORDER BY entity`,
		p.region, after, pageRows)
	if len(rows) == 0 {
		return after, err
	}
	bodies, err := p.bodies(rows)
	if err != nil {
		return after, err
	}
	_, err = db.Exec(ctx, tx, "replace the pending feed's passwords", `UPDATE feed_pending AS f SET body = d.body
		FROM unnest($2::TEXT[], $3::TEXT[], $4::INT8[], $5::BYTEA[]) AS d (kind, entity, version, body)
		WHERE f.region = $1 AND f.kind = d.kind AND f.entity = d.entity AND f.version = d.version`, p.region,
		db.Column(rows, func(r feedRow) string { return r.Kind }),
		db.Column(rows, func(r feedRow) string { return r.Entity }),
		db.Column(rows, func(r feedRow) int64 { return r.Version }), bodies)
	return rows[len(rows)-1].Entity, err
}
