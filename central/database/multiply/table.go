package multiply

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// table has the columns that are not generated.
type table struct {
	Name          string
	Columns, Keys []string
	Named         []bool // by column: it can contain a name or an id
}

// listTables puts the largest first, so that the workers end together.
func listTables(ctx context.Context, conn *pgx.Conn) ([]table, error) {
	rows, _ := conn.Query(ctx, `SELECT c.relname::TEXT, array_agg(a.attname::TEXT ORDER BY a.attnum),
			array_agg(a.attname::TEXT ORDER BY array_position(k.conkey, a.attnum)) FILTER (WHERE a.attnum = ANY(k.conkey)),
			array_agg(a.attlen < 0 AND a.atttypid <> 'numeric'::REGTYPE ORDER BY a.attnum)
		FROM pg_class AS c JOIN pg_constraint AS k ON k.conrelid = c.oid AND k.contype = 'p'
			JOIN pg_attribute AS a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
		WHERE c.relnamespace = current_schema()::REGNAMESPACE AND pg_relation_size(c.oid) > 0 AND c.relname !~ $1
		GROUP BY c.oid, c.relname ORDER BY pg_total_relation_size(c.oid) DESC`, sharedTables) // CollectRows has the error
	return pgx.CollectRows(rows, pgx.RowToStructByPos[table])
}

// These return pairs of statements that drop something and create it again.
const (
	constraints = `SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::REGCLASS, conname),
			format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::REGCLASS, conname, pg_get_constraintdef(oid))
		FROM pg_constraint AS k WHERE connamespace = current_schema()::REGNAMESPACE`
	foreignKeys = constraints + ` AND contype = 'f'`
	indexes     = constraints + ` AND contype IN ('p', 'u') AND conrelid = $1::TEXT::REGCLASS
			AND NOT EXISTS (SELECT 1 FROM pg_depend WHERE refobjid = k.oid AND deptype = 'n')
		UNION ALL SELECT format('DROP INDEX %s', indexrelid::REGCLASS), pg_get_indexdef(indexrelid) FROM pg_index
		WHERE indrelid = $1::TEXT::REGCLASS AND indexrelid NOT IN (SELECT conindid FROM pg_constraint)`
)

// without runs do while the objects of a query are dropped.
func without(ctx context.Context, conn *pgx.Conn, do func() error, query string, args ...any) error {
	rows, _ := conn.Query(ctx, query, args...) // CollectRows has the error
	objects, err := pgx.CollectRows(rows, pgx.RowToStructByPos[struct{ Drop, Create string }])
	for i := 0; i < len(objects) && err == nil; i++ {
		_, err = conn.Exec(ctx, objects[i].Drop)
	}
	if err == nil {
		err = do()
	}
	for i := 0; i < len(objects) && err == nil; i++ {
		_, err = conn.Exec(ctx, objects[i].Create)
	}
	return err
}

// copyTable replaces a table's rows. They are written frozen, so the table needs no vacuum.
func (j *Job) copyTable(ctx context.Context, conn *pgx.Conn, t *table) error {
	began := time.Now() //meridian:wallclock
	shared, own, err := j.read(ctx, conn, t)
	if err != nil || len(own) == 0 {
		return err
	}
	var written int64
	err = pgx.BeginFunc(ctx, conn, func(pgx.Tx) error {
		return without(ctx, conn, func() (err error) {
			written, err = j.write(ctx, conn, t, shared, own)
			return err
		}, indexes, t.Name)
	})
	if err == nil {
		_, err = conn.Exec(ctx, `ANALYZE `+t.Name)
	}
	if took := time.Since(began); err == nil && took > 5*time.Second { //meridian:wallclock
		j.Say("%s: %d rows in %s", t.Name, written, took.Round(time.Second))
	}
	return err
}

// read holds a table in memory. A row is the region's own if renaming changes its primary key.
func (j *Job) read(ctx context.Context, conn *pgx.Conn, t *table) (shared *chunk, own []*chunk, _ error) {
	sql := `SELECT ` + quoted(t.Columns) + ` FROM ` + t.Name
	if t.Name == ledger {
		sql += ` ORDER BY ` + quoted(t.Keys)
	}
	shared = &chunk{}
	result := conn.PgConn().ExecParams(ctx, sql, nil, nil, nil, []int16{pgx.BinaryFormatCode})
	for result.NextRow() {
		fields, to := result.Values(), shared
		if slices.ContainsFunc(t.Keys, func(key string) bool { return j.renames(fields[slices.Index(t.Columns, key)]) }) {
			if len(own) == 0 || len(own[len(own)-1].rows) == chunkRows {
				own = append(own, &chunk{})
			}
			to = own[len(own)-1]
		}
		j.add(to, t, fields)
	}
	_, err := result.Close()
	return shared, own, err
}

func (j *Job) write(ctx context.Context, conn *pgx.Conn, t *table, shared *chunk, own []*chunk) (int64, error) {
	if _, err := conn.Exec(ctx, `TRUNCATE `+t.Name); err != nil {
		return 0, err
	}
	r, w := io.Pipe()
	go func() { w.CloseWithError(j.encode(w, t, shared, own)) }()
	tag, err := conn.PgConn().CopyFrom(ctx, r, `COPY `+t.Name+` (`+quoted(t.Columns)+`) FROM STDIN (FORMAT binary, FREEZE)`)
	return tag.RowsAffected(), errors.Join(err, r.Close())
}

func quoted(columns []string) string { return `"` + strings.Join(columns, `", "`) + `"` }
