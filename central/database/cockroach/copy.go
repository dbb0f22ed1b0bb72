package cockroach

import (
	"context"
	"encoding/binary"
	"io"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/database/internal/record"
	"meridian/internal/pure/journal"
)

// minCopy is the number of rows from which COPY is faster than INSERT.
const minCopy = 64

// copies reports whether n rows are better written with COPY. On CockroachDB they never are:
// COPY needs more rights there, and has not been measured.
func (t *tx) copies(n int) bool {
	return n >= minCopy && t.Conn().PgConn().ParameterStatus("crdb_version") == ""
}

// copyRows writes n rows to a target such as "table (a, b)". encode appends the fields of row i, in
// the order and with the exact types of the columns. It is called for each row in turn.
//
// pgx's CopyFrom boxes every value, which costs as much as the server saves.
func (t *tx) copyRows(ctx context.Context, what, target string, n int, encode func(w *copyWriter, i int)) error {
	if err := t.wait(ctx); err != nil {
		return err
	}
	t.noteWrite()
	record.Copied(t.conn, n)
	source := &copySource{rows: n, encode: encode}
	source.w.buf = append(make([]byte, 0, 2*copyChunk), copyHeader...)
	_, err := t.Conn().PgConn().CopyFrom(ctx, source, "COPY "+target+" FROM STDIN BINARY")
	return statement(what, err)
}

const (
	// copyHeader is the signature of PostgreSQL's binary COPY format, with no flags and no extension.
	copyHeader = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00"
	copyChunk  = 16 << 10
)

// copySource encodes rows as they are read, so that the server stores one chunk while the next is made.
type copySource struct {
	rows, next int
	encode     func(w *copyWriter, i int)
	w          copyWriter
	sent       int // bytes of w.buf
}

func (s *copySource) Read(p []byte) (int, error) {
	if s.sent == len(s.w.buf) {
		if s.next == s.rows {
			return 0, io.EOF
		}
		s.w.buf, s.sent = s.w.buf[:0], 0
	}
	for ; s.next < s.rows && len(s.w.buf) < copyChunk; s.next++ {
		start := len(s.w.buf)
		s.w.buf, s.w.fields = append(s.w.buf, 0, 0), 0
		s.encode(&s.w, s.next)
		binary.BigEndian.PutUint16(s.w.buf[start:], s.w.fields)
		if s.next == s.rows-1 {
			s.w.buf = append(s.w.buf, 0xff, 0xff) // the trailer
		}
	}
	n := copy(p, s.w.buf[s.sent:])
	s.sent += n
	return n, nil
}

// copyWriter appends the fields of a row.
type copyWriter struct {
	buf    []byte
	fields uint16
}

func (w *copyWriter) field(size int) []byte {
	w.fields++
	return binary.BigEndian.AppendUint32(w.buf, uint32(size))
}

func (w *copyWriter) text(v string)  { w.buf = append(w.field(len(v)), v...) }
func (w *copyWriter) bytea(v []byte) { w.buf = append(w.field(len(v)), v...) }
func (w *copyWriter) int2(v int16)   { w.buf = binary.BigEndian.AppendUint16(w.field(2), uint16(v)) }
func (w *copyWriter) int8(v int64)   { w.buf = binary.BigEndian.AppendUint64(w.field(8), uint64(v)) }

func (w *copyWriter) boolean(v bool) {
	w.buf = append(w.field(1), 0)
	if v {
		w.buf[len(w.buf)-1] = 1
	}
}

// copyEntries is AppendEntries by COPY.
func (t *tx) copyEntries(ctx context.Context, table string, records []ledger.Record) error {
	return t.copyRows(ctx, "append entries", table+" ("+entryColumns+")", len(records), func(w *copyWriter, i int) {
		r := &records[i]
		e := entryOf(r)
		w.text(r.Region)
		w.int8(int64(r.Epoch))
		w.int8(int64(r.Seq))
		w.bytea(r.Raw)
		w.bytea(r.Hash[:])
		w.int2(int16(e.Kind))
		w.text(e.Account)
		w.text(e.Subscription)
		w.text(e.Bucket)
		w.text(string(e.Unit))
		w.int8(e.Amount)
		w.int8(e.At)
		w.text(sessionOf(e))
		w.int8(int64(e.Cut))
		w.text(e.Ref)
		w.boolean(r.Suspense)
	})
}

// copyJournals is InsertJournals by COPY.
func (t *tx) copyJournals(ctx context.Context, in []journal.Journal) error {
	if err := t.copyRows(ctx, "insert journals", "journals (source, at_us, kind)", len(in), func(w *copyWriter, i int) {
		w.text(in[i].Source)
		w.int8(in[i].At)
		w.text(in[i].Kind)
	}); err != nil {
		return err
	}
	type place struct{ journal, posting int32 }
	places := make([]place, 0, 2*len(in))
	for i := range in {
		for n := range in[i].Postings {
			places = append(places, place{int32(i), int32(n)})
		}
	}
	return t.copyRows(ctx, "insert postings", "postings (source, n, account, unit, amount)", len(places), func(w *copyWriter, i int) {
		j := &in[places[i].journal]
		p := &j.Postings[places[i].posting]
		w.text(j.Source)
		w.int2(int16(places[i].posting))
		w.text(p.Account)
		w.text(string(p.Unit))
		w.int8(p.Amount)
	})
}

// PlainCopy is the reference for benchmarks of ingest. It creates a table with the columns and indexes
// of ledger_entries, and returns a function that copies records into it and commits.
func (db *DB) PlainCopy(ctx context.Context) (func(context.Context, []ledger.Record) error, error) {
	_, err := db.pool.Exec(ctx, `CREATE TABLE IF NOT EXISTS bench_entries (LIKE ledger_entries INCLUDING ALL)`)
	return func(ctx context.Context, records []ledger.Record) error {
		return db.Do(ctx, "bench.copy", func(ctx context.Context, t store.Tx) error {
			return db.in(t).copyEntries(ctx, "bench_entries", records)
		})
	}, statement("create the table for a plain COPY", err)
}
