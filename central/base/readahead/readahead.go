// Package readahead lets a transaction run code that is written for one service over many, with statements for the
// batch and not for each row. See docs/development/design/centre.md.
//
// A reader that is asked for one row's data reads that of all rows at once, and later rows get theirs from memory. A row
// gets it only until it writes, and only if no other row has its customer. Outside a batch every reader works as usual.
// Under Batch.Run the rows also share their writes, and their reads after those: see share.go.
//
// A batch must change neither the catalog nor settings, and a row must write only the data of its own customer.
package readahead

import (
	"context"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// Kind says what an id names.
type Kind int

// The ids of a row.
const (
	Customer Kind = iota
	Account
	Subscription
)

// Row has the ids of one service, by Kind.
type Row [3]string

// transaction is what a batch needs to know of an SQL transaction. The counts include queued statements.
type transaction interface {
	Sent() int        // statements
	Writes() int      // statements that may have written something
	Pipelining() bool // a read of store.Together is running
}

// Batch is the rows of one transaction, and what has been read for them.
type Batch struct {
	tx    transaction
	alone map[Row]bool // the rows whose customer has no other; under Run, those of the present wave
	kept  map[any]any
	row   *turn

	wave   int
	steps  []waiting
	failed error
}

// turn is the work on one row.
type turn struct {
	Row
	sent, writes int                 // of the transaction, when the row last began to run
	wrote        bool                // in a shared step
	wait         func(struct{}) bool // lets the other rows run; nil outside Run
}

type batchKey struct{}

// Begin returns a context in which tx reads ahead for some rows. tx must be an SQL transaction.
func Begin(ctx context.Context, tx store.Tx, rows []Row) (context.Context, *Batch) {
	b := &Batch{tx: tx.(transaction), alone: map[Row]bool{}, kept: map[any]any{}, row: &turn{}} //nolint:errcheck // see above
	perCustomer := map[string]int{}
	for _, r := range rows {
		perCustomer[r[Customer]]++
	}
	for _, r := range rows {
		if perCustomer[r[Customer]] == 1 {
			b.alone[r] = true
		}
	}
	return context.WithValue(ctx, batchKey{}, b), b
}

// Enter begins the work on a row. Each row is entered once.
func (b *Batch) Enter(r Row) { b.resume(&turn{Row: r}) }

func (b *Batch) resume(t *turn) { b.row, t.sent, t.writes = t, b.tx.Sent(), b.tx.Writes() }

// Alone reports whether the present row is the only one of its customer, so that no other row depends on it.
func (b *Batch) Alone() bool { return b.alone[b.row.Row] }

// Wrote reports whether the present row may have written something.
func (b *Batch) Wrote() bool { return b.row.wrote || b.tx.Writes() != b.row.writes }

// owns reports whether an id is of the present row, and no other row depends on it.
func (b *Batch) owns(kind Kind, id string) bool {
	return b != nil && b.row.Row[kind] == id && b.Alone()
}

func of(ctx context.Context, tx store.Tx) *Batch {
	b, _ := ctx.Value(batchKey{}).(*Batch)
	if b == nil || any(b.tx) != any(tx) {
		return nil
	}
	return b
}

func (b *Batch) ids(kind Kind) (ids []string) {
	for r := range maps.Keys(b.alone) {
		ids = append(ids, r[kind])
	}
	slices.Sort(ids)
	return ids
}

// Once calls read once in a batch, for what is the same for all rows. name must be comparable, and identify the read
// with its arguments. Callers share the result, and must not change it.
func Once[T any](ctx context.Context, tx store.Tx, name any, read func() (T, error)) (T, error) {
	b := of(ctx, tx)
	if b == nil {
		return read()
	}
	if value, ok := b.kept[name].(T); ok {
		return value, nil
	}
	t := b.row
	own, wait := b.tx.Sent()-t.sent, t.wait
	t.wait = nil
	value, err := read()
	t.sent, t.wait = b.tx.Sent()-own, wait // the statements were the batch's, not the row's
	if err == nil {
		b.kept[name] = value
	}
	return value, err
}

// ofWave names what Get has read for the rows of one wave.
type ofWave struct {
	name any
	wave int
}

// Get returns the value that readAll has for an id of the present row. If there is none, the caller must read it itself.
func Get[T any](
	ctx context.Context, tx store.Tx, name any, kind Kind, id string, readAll func(ids []string) (map[string]T, error),
) (value T, found bool, _ error) {
	b := of(ctx, tx)
	if !b.owns(kind, id) {
		return value, false, nil
	}
	read := func(ids []string) (map[string]T, error) {
		all, err := readAll(ids)
		if len(fault.List(err)) > 0 { // it is about one row, which will meet it again by itself
			return map[string]T{}, nil
		}
		return all, err
	}
	var all map[string]T
	var err error
	switch {
	case !b.Wrote():
		all, err = Once(ctx, tx, ofWave{name, b.wave}, func() (map[string]T, error) { return read(b.ids(kind)) })
	case b.mayWait():
		all, err = Share(ctx, tx, name, []string{id}, read)
	default:
	}
	if err != nil {
		return value, false, err
	}
	value, found = all[id]
	return value, found, nil
}

// Rows returns what read does for some ids. idOf says to which id a result belongs.
func Rows[T any](
	ctx context.Context, tx store.Tx, name any, kind Kind, ids []string,
	read func(ids []string) ([]T, error), idOf func(*T) string,
) ([]T, error) {
	if len(ids) != 1 {
		return read(ids)
	}
	list, found, err := Get(ctx, tx, name, kind, ids[0], func(ids []string) (map[string][]T, error) {
		all, err := read(ids)
		return Group(ids, all, idOf), err
	})
	if err != nil {
		return nil, err
	}
	if !found {
		return read(ids)
	}
	return slices.Clone(list), nil
}

// Group sorts results by their ids. Every id gets an entry.
func Group[T any](ids []string, all []T, idOf func(*T) string) map[string][]T {
	byID := make(map[string][]T, len(ids))
	for _, id := range ids {
		byID[id] = []T{}
	}
	for i := range all {
		id := idOf(&all[i])
		byID[id] = append(byID[id], all[i])
	}
	return byID
}

// Lacks reports whether an id is known to lack something that few have, so that the caller need not look for it.
// having returns those of some ids that may have it.
func Lacks(
	ctx context.Context, tx store.Tx, name any, kind Kind, id string, having func(ids []string) ([]string, error),
) (bool, error) {
	list, found, err := Get(ctx, tx, name, kind, id, func(ids []string) (map[string][]string, error) {
		all, err := having(ids)
		return Group(ids, all, func(id *string) string { return *id }), err
	})
	return found && len(list) == 0, err
}
