// Package revocation makes the withdrawal of access outlive a restore of the database.
//
// A feature records each change that ends a secret or a right, in the transaction of that change. The table keeps the
// last change of each thing, and every server copies the table to a file. A line of the file that is newer than the
// table's row was lost in a restore, so the feature is asked to repeat it.
package revocation

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Kind names a type of thing that can be revoked. Files keep the name, so it never changes.
type Kind string

// Log records revocations, and knows how to repeat each kind.
type Log struct {
	key     *datakey.Key
	kinds   []Kind // in the order in which they are repeated
	repeats map[Kind]func(context.Context, store.Tx, change) error
}

// change is a row of the table and a line of the file.
type change struct {
	Kind    Kind   `json:"revoked"`
	Subject string `json:"subject"`
	AtUs    int64  `json:"at_us"`
	State   []byte `json:"state,omitempty"` // sealed JSON; without it there is nothing to repeat
}

type key struct {
	kind    Kind
	subject string
}

func (c change) key() key { return key{c.Kind, c.Subject} }

func (k Kind) purpose() string { return "revocation of " + string(k) }

// New returns a log without kinds. The key seals what is recorded, so that a file cannot be read or forged.
func New(key *datakey.Key) *Log {
	return &Log{key: key, repeats: map[Kind]func(context.Context, store.Tx, change) error{}}
}

// On says how to repeat a kind. repeat gets what Record was last given for the subject. It may return a fault of the
// kind NotFound, before it writes, if the backup is older than the subject. Call On while the features register.
func On[T any](l *Log, kind Kind, repeat func(ctx context.Context, tx store.Tx, subject string, state T) error) {
	l.kinds = append(l.kinds, kind)
	l.repeats[kind] = func(ctx context.Context, tx store.Tx, c change) error {
		var state T
		if err := l.open(c, &state); err != nil {
			return err
		}
		return repeat(ctx, tx, c.Subject, state)
	}
}

// Ended is the state of a thing about which there is no more to say.
type Ended struct{}

type unrecordedKey struct{}

// Unrecorded returns a context in which Record does nothing. It is for changes that follow from a restore: they would
// record the backup's state as the newest.
func Unrecorded(ctx context.Context) context.Context {
	return context.WithValue(ctx, unrecordedKey{}, true)
}

// Record notes that a subject has changed, with what is needed to repeat that. A server without the data key records
// nothing, and its file covers no restore.
func (l *Log) Record(ctx context.Context, tx store.Tx, kind Kind, subject string, state any) error {
	if !l.usable() || ctx.Value(unrecordedKey{}) != nil {
		return nil
	}
	plain, err := json.Marshal(state)
	if err != nil {
		return fmt.Errorf("encode the revocation of %s %s: %w", kind, subject, err)
	}
	sealed, err := l.key.Seal(kind.purpose(), subject, plain)
	if err != nil {
		return err
	}
	return save(ctx, tx, change{kind, subject, now(), sealed})
}

// Supersede keeps the earlier changes of a subject from being repeated.
func Supersede(ctx context.Context, tx store.Tx, kind Kind, subject string) error {
	return save(ctx, tx, change{Kind: kind, Subject: subject, AtUs: now()})
}

func (l *Log) usable() bool { return l != nil && l.key.Err() == nil }

func (l *Log) open(c change, state any) error {
	plain, err := l.key.Open(c.Kind.purpose(), c.Subject, c.State)
	if err != nil {
		return err
	}
	return json.Unmarshal(plain, state)
}

// repeat makes a change of the file again, unless the database has it, and reports whether it did.
func (l *Log) repeat(ctx context.Context, tx store.Tx, c change) (bool, error) {
	stored, err := db.Value[int64](ctx, tx, "read a revocation", `SELECT coalesce(max(at_us), 0) FROM revocations
		WHERE subject = $1 AND kind = $2`, c.Subject, string(c.Kind))
	if err != nil || stored >= c.AtUs {
		return false, err
	}
	if len(c.State) == 0 {
		return false, save(ctx, tx, c)
	}
	err = l.repeats[c.Kind](Unrecorded(ctx), tx, c)
	if err != nil && !fault.Is(err, fault.NotFound) {
		return false, err
	}
	return err == nil, save(ctx, tx, c)
}

const selectChanges = `SELECT kind, subject, at_us, state FROM revocations `

// save gives the row a later time than it had, even if a server's clock is behind.
func save(ctx context.Context, tx store.Tx, c change) error {
	_, err := db.Exec(ctx, tx, "record a revocation", `INSERT INTO revocations (subject, kind, at_us, state)
		VALUES ($1, $2, $3, $4) ON CONFLICT (subject, kind)
		DO UPDATE SET at_us = greatest(excluded.at_us, revocations.at_us + 1), state = excluded.state`,
		c.Subject, string(c.Kind), c.AtUs, c.State)
	return err
}

// now is real time, because a restore turns a sandbox's clock back.
func now() int64 { return time.Now().UnixMicro() } //meridian:wallclock
