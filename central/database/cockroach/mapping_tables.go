package cockroach

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/catalog"
	"meridian/internal/pure/tariff"
)

// tablePiece is the longest piece of a table's JSON in one value.
const tablePiece = 1_000_000

// InsertTable implements catalog.Store. A short table's JSON stands in body; a long
// one's in destination_table_texts, and body is empty.
func (t catalogStore) InsertTable(ctx context.Context, v catalog.Table) error {
	b, err := json.Marshal(&v.Table)
	if err != nil {
		return fmt.Errorf("encode table %s: %w", v.Table.ID, err)
	}
	body, rest := string(b), []byte(nil)
	if len(b) > tablePiece {
		body, rest = "", b
	}
	if _, err := t.exec(ctx, "insert a table", `INSERT INTO destination_tables (id, version, body, hash, published_at) VALUES ($1, $2, $3, $4, $5)`,
		v.Table.ID, int32(v.Table.Version), body, v.Hash[:], v.PublishedAt); err != nil {
		return err
	}
	for n := int32(0); len(rest) > 0; n++ {
		piece := rest[:min(len(rest), tablePiece)]
		rest = rest[len(piece):]
		if _, err := t.exec(ctx, "insert a table's text", `INSERT INTO destination_table_texts (id, version, n, piece) VALUES ($1, $2, $3, $4)`,
			v.Table.ID, int32(v.Table.Version), n, piece); err != nil {
			return err
		}
	}
	return nil
}

// tables reads rows of id, version, body, hash and published_at, and what long ones say.
func (t catalogStore) tables(ctx context.Context, what, sql string, args ...any) ([]catalog.Table, error) {
	type stored struct {
		id      string
		version int32
		body    []byte
		catalog.Table
	}
	found, err := rows(ctx, t.tx, what, func(r pgx.CollectableRow) (s stored, err error) {
		var body string
		var hash []byte
		err = r.Scan(&s.id, &s.version, &body, &hash, &s.PublishedAt)
		copy(s.Hash[:], hash)
		s.body = []byte(body)
		return s, err
	}, sql, args...)
	if err != nil {
		return nil, err
	}
	out := make([]catalog.Table, len(found))
	for i, s := range found {
		if len(s.body) == 0 {
			pieces, err := rows(ctx, t.tx, "a table's text", pgx.RowTo[[]byte], `SELECT piece FROM destination_table_texts WHERE id = $1 AND version = $2 ORDER BY n`, s.id, s.version)
			if err != nil {
				return nil, err
			}
			for _, p := range pieces {
				s.body = append(s.body, p...)
			}
		}
		if err := json.Unmarshal(s.body, &s.Table.Table); err != nil {
			return nil, fmt.Errorf("stored table %s: %w", tariff.TableKey(s.id, uint32(s.version)), err)
		}
		out[i] = s.Table
	}
	return out, nil
}

// LatestTables implements catalog.Store.
func (t catalogStore) LatestTables(ctx context.Context, ids []string) ([]catalog.Table, error) {
	return t.tables(ctx, "latest tables", `SELECT o.id, o.version, o.body, o.hash, o.published_at FROM destination_tables AS o
		WHERE o.id = ANY($1::TEXT[]) AND NOT EXISTS (SELECT 1 FROM destination_tables AS n WHERE n.id = o.id AND n.version > o.version)
		ORDER BY o.id`, ids)
}

// Tables implements catalog.Store.
func (t catalogStore) Tables(ctx context.Context, afterID string, afterVersion uint32, limit int) ([]catalog.Table, error) {
	return t.tables(ctx, "tables", `SELECT id, version, body, hash, published_at FROM destination_tables
		WHERE (id, version) > ($1, $2) ORDER BY id, version LIMIT $3`, afterID, int32(afterVersion), limit)
}
