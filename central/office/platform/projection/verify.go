package projection

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
)

// ErrDiffers is wrapped by the error of Verify when a projection is not what the ledgers say.
var ErrDiffers = errors.New("the projections differ from the ledgers")

// Verified is what Verify has compared.
type Verified struct {
	Entries int64 // projected ledger entries, corrections and late entries
	Lag     int64 // entries that are not projected yet
	Absent  bool  // the database is of an older version, or a rebuild is deleting the old rows
}

// Verify projects the ledgers again in memory, as far as the cursors stand, and compares the result
// with the tables in one snapshot. It does not check subscription_status, which regions report.
func Verify(ctx context.Context, database *cockroach.DB) (v Verified, err error) {
	err = database.View(ctx, "projection.verify", func(ctx context.Context, tx store.Tx) error {
		v = Verified{Absent: true}
		migrated, err := db.Value[bool](ctx, tx, "the projections' schema", `SELECT EXISTS (SELECT 1 FROM information_schema.columns
			WHERE table_schema = current_schema() AND table_name = 'late_entries' AND column_name = 'projected')`)
		if err != nil || !migrated {
			return err
		}
		pos, err := ReadPosition(ctx, tx)
		if err != nil || pos.Clearing {
			return err
		}
		want := newDigest()
		v.Absent = false
		if want.keptSince, err = SessionsKeptSince(ctx, tx); err != nil {
			return err
		}
		if err := want.addLedgers(ctx, tx, &tariffs{catalog: database.Catalog}, &pos, &v); err != nil {
			return err
		}
		return want.compare(ctx, tx)
	})
	return v, err
}

// digest is the expected content of the tables, in little memory. Sums are kept as one fingerprint
// for each owner: the sum of each value times the hash of its row's key. Sessions and addresses are
// kept by the hash of their key.
type digest struct {
	seed             maphash.Seed
	charges, traffic map[string]uint64 // by account, by subscription
	movements        map[string]uint64 // by account
	sessions         map[uint64]sessionDigest
	addresses        map[uint64][2]int64 // first and last seen
	keptSince        time.Time           // older sessions and addresses may be deleted
}

type sessionDigest struct {
	lastSeen, seconds, in, out int64
	attributes                 uint64 // 0 if two newest records differ: a late one may have been projected first or last
}

func newDigest() *digest {
	return &digest{seed: maphash.MakeSeed(), charges: map[string]uint64{}, traffic: map[string]uint64{}, movements: map[string]uint64{},
		sessions: map[uint64]sessionDigest{}, addresses: map[uint64][2]int64{}}
}

func (d *digest) hash(at time.Time, texts ...string) uint64 {
	h := maphash.Comparable(d.seed, at.Unix())
	for _, text := range texts {
		h = maphash.Comparable(d.seed, [2]uint64{h, maphash.String(d.seed, text)})
	}
	return h
}

func weighted(hash uint64, n int64) uint64 { return (hash | 1) * uint64(n) } //nolint:gosec // arithmetic modulo 2⁶⁴

func (d *digest) addCharge(c *Charge, amount int64) {
	component := c.Component
	if c.Kind == Correction { // a server of release 0.5.0 does not divide a correction among its components
		component = ""
	}
	d.charges[c.Account] += weighted(d.hash(c.Day, c.Subscription, string(c.Kind), c.Offering, component, string(c.Currency)), amount)
}

func (d *digest) addTraffic(k trafficKey, t traffic, sign int64) {
	d.traffic[k.Subscription] += weighted(d.hash(k.Day, "in"), sign*t.BytesIn) +
		weighted(d.hash(k.Day, "out"), sign*t.BytesOut) + weighted(d.hash(k.Day), sign*t.Seconds)
}

func (d *digest) session(s *Session) (key uint64, value sessionDigest) {
	attributes := d.hash(time.Time{}, s.Account, s.Service, s.IPv4, s.IPv6, s.IPv6Prefixes, s.MAC, s.CallingStation,
		s.CalledStation, s.NASPort,
		s.Circuit)
	return d.hash(s.StartedAt, s.Subscription, s.Region, s.NAS, s.SessionID),
		sessionDigest{s.LastSeen.Unix(), s.Seconds, s.BytesIn, s.BytesOut, attributes + weighted(attributes, s.Cause)}
}

func (d *digest) address(k *addressKey) uint64 {
	return d.hash(k.StartedAt, k.Network, k.Subscription, k.Region, k.NAS, k.SessionID)
}

func (d *digest) add(b *batch) {
	b.dropBefore(d.keptSince)
	for c, amount := range b.charges {
		d.addCharge(&c, int64(amount))
	}
	for m, amount := range b.movements {
		d.addMovement(&m, amount)
	}
	for k, t := range b.traffic {
		d.addTraffic(k, t, 1)
	}
	for k := range b.sessions {
		key, s := d.session(new(b.sessions[k]))
		old := d.sessions[key]
		if old.lastSeen > s.lastSeen {
			s.attributes = old.attributes
		} else if old.lastSeen == s.lastSeen && old.attributes != s.attributes {
			s.attributes = 0
		}
		d.sessions[key] = sessionDigest{max(s.lastSeen, old.lastSeen), max(s.seconds, old.seconds), max(s.in, old.in), max(s.out, old.out), s.attributes}
	}
	for k, s := range b.addresses {
		key, seen := d.address(&k), [2]int64{s.FirstSeen.Unix(), s.LastSeen.Unix()}
		if old, ok := d.addresses[key]; ok {
			seen = [2]int64{min(seen[0], old[0]), max(seen[1], old[1])}
		}
		d.addresses[key] = seen
	}
}

// scan reads a table in pages. after gives the arguments that select the rows after a given one.
func scan[T any](ctx context.Context, tx store.Tx, sql string, after func(last *T) []any, each func(page []T) error) error {
	for last := new(T); ; {
		page, err := db.Rows[T](ctx, tx, "a page to verify", sql+` LIMIT 2000`, after(last)...)
		if err != nil || len(page) == 0 {
			return err
		}
		if err := each(page); err != nil {
			return err
		}
		last = &page[len(page)-1]
	}
}

func (d *digest) addLedgers(ctx context.Context, tx store.Tx, t *tariffs, pos *Position, v *Verified) error {
	fold := func(rows []ledgerRow) error {
		b := newBatch()
		err := t.foldEntries(ctx, tx, b, rows)
		d.add(b)
		return err
	}
	for _, c := range pos.cursors {
		v.Entries, v.Lag = v.Entries+c.Seq, v.Lag+c.Head-c.Seq
		for after := int64(0); after < c.Seq; {
			rows, last, err := readBatch(ctx, tx, c.Region, c.Epoch, after, c.Seq)
			if after = last; err == nil {
				err = fold(rows)
			}
			if err != nil {
				return err
			}
		}
	}
	err := scan(ctx, tx, selectLate+`WHERE projected = $1 AND settled_at <> 0 AND (region, epoch, seq) > ($2, $3, $4) ORDER BY region, epoch, seq`,
		func(r *ledgerRow) []any { return []any{pos.Generation, r.Region, r.Epoch, r.Seq} },
		func(page []ledgerRow) error {
			v.Entries += int64(len(page))
			return fold(page)
		})
	if err != nil {
		return err
	}
	return scan(ctx, tx, selectCorrections+`WHERE projected = $1 AND (account, region, epoch, seq, version) > ($2, $3,
		$4, $5, $6) ORDER BY account, region, epoch, seq, version`,
		func(r *correctionRow) []any {
			return []any{pos.Generation, r.Account, r.Region, r.Epoch, r.Seq, r.Version}
		},
		func(page []correctionRow) error {
			v.Entries += int64(len(page))
			b := newBatch()
			err := t.foldCorrections(ctx, tx, b, page)
			d.add(b)
			return err
		})
}

// compare takes the tables' rows out of the digest, which must then be empty.
func (d *digest) compare(ctx context.Context, tx store.Tx) error {
	for _, table := range []func(context.Context, store.Tx) error{d.compareCharges, d.compareMovements,
		d.compareTraffic, d.compareSessions, d.compareAddresses} {
		if err := table(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}

// leftOver names the first owner whose fingerprint is not zero.
func leftOver(what string, fingerprints map[string]uint64) error {
	first, n := "", 0
	for owner, f := range fingerprints {
		if f != 0 {
			if n++; n == 1 || owner < first {
				first = owner
			}
		}
	}
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%w: the %s %q (%d in all)", ErrDiffers, what, first, n)
}

func (d *digest) compareCharges(ctx context.Context, tx store.Tx) error {
	err := scan(ctx, tx, `SELECT `+chargeKey+`, amount FROM daily_charges WHERE (`+chargeKey+`) > ($1, $2, $3, $4, $5, $6, $7, $8) ORDER BY `+chargeKey,
		func(c *Charge) []any {
			return []any{c.Account, c.Day, c.Subscription, c.Kind, c.Offering, c.Component, c.Currency, c.Invoice}
		},
		func(page []Charge) error {
			for i := range page {
				d.addCharge(&page[i], -int64(page[i].Amount))
			}
			return nil
		})
	if err != nil {
		return err
	}
	return leftOver("charges of account", d.charges)
}

func (d *digest) compareTraffic(ctx context.Context, tx store.Tx) error {
	type row struct {
		Subscription               string
		Day                        time.Time
		BytesIn, BytesOut, Seconds int64
	}
	err := scan(ctx, tx, `SELECT subscription, day, bytes_in, bytes_out, seconds FROM daily_traffic
		WHERE (subscription, day) > ($1, $2) ORDER BY subscription, day`,
		func(r *row) []any { return []any{r.Subscription, r.Day} },
		func(page []row) error {
			for _, r := range page {
				d.addTraffic(trafficKey{r.Subscription, r.Day}, traffic{r.BytesIn, r.BytesOut, r.Seconds}, -1)
			}
			return nil
		})
	if err != nil {
		return err
	}
	return leftOver("traffic of subscription", d.traffic)
}

func (d *digest) compareSessions(ctx context.Context, tx store.Tx) error {
	err := scan(ctx, tx, `SELECT `+sessionColumns+` FROM network_sessions WHERE (`+sessionKeyColumns+`) > ($1, $2, $3, $4, $5) ORDER BY `+sessionKeyColumns,
		func(s *Session) []any { return []any{s.Subscription, s.StartedAt, s.Region, s.NAS, s.SessionID} },
		func(page []Session) error {
			for i := range page {
				s := &page[i]
				if s.LastSeen.Before(d.keptSince) {
					continue
				}
				key, got := d.session(s)
				want, ok := d.sessions[key]
				if want.attributes == 0 {
					got.attributes = 0
				}
				if !ok || got != want {
					return fmt.Errorf("%w: session %q of NAS %q in region %s", ErrDiffers, s.SessionID, s.NAS, s.Region)
				}
				delete(d.sessions, key)
			}
			return nil
		})
	if err == nil && len(d.sessions) > 0 {
		err = fmt.Errorf("%w: %d sessions are missing", ErrDiffers, len(d.sessions))
	}
	return err
}

func (d *digest) compareAddresses(ctx context.Context, tx store.Tx) error {
	type row struct {
		Network, Subscription, Region, NAS, SessionID string
		StartedAt, FirstSeen, LastSeen                time.Time
	}
	err := scan(ctx, tx, `SELECT `+addressColumns+`, first_seen, last_seen FROM session_addresses
		WHERE (`+addressColumns+`) > ($1, $2, $3, $4, $5, $6) ORDER BY `+addressColumns,
		func(r *row) []any { return []any{r.Network, r.StartedAt, r.Subscription, r.Region, r.NAS, r.SessionID} },
		func(page []row) error {
			for _, r := range page {
				key := d.address(&addressKey{r.Network, sessionKey{r.Subscription, r.StartedAt, r.Region, r.NAS, r.SessionID}})
				if r.LastSeen.Before(d.keptSince) {
					continue
				}
				if seen, ok := d.addresses[key]; !ok || !d.sameSpan(seen, r.StartedAt, r.FirstSeen, r.LastSeen) {
					return fmt.Errorf("%w: an address of session %q of NAS %q in region %s", ErrDiffers, r.SessionID, r.NAS, r.Region)
				}
				delete(d.addresses, key)
			}
			return nil
		})
	if err == nil && len(d.addresses) > 0 {
		err = fmt.Errorf("%w: %d addresses of sessions are missing", ErrDiffers, len(d.addresses))
	}
	return err
}
