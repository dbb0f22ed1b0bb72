package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/regions"
)

func (t regionStore) PutQuery(ctx context.Context, region string, q regions.Query, at, before int64) error {
	if _, err := t.exec(ctx, "forget queries", `DELETE FROM region_queries WHERE region = $1 AND at_us < $2`, region, before); err != nil {
		return err
	}
	_, err := t.exec(ctx, "keep a query", `INSERT INTO region_queries (region, id, kind, subject, at_us) VALUES ($1, $2, $3, $4, $5) ON CONFLICT (region, id) DO NOTHING`,
		region, q.ID, q.Kind, q.Subject, at)
	return err
}

func (t regionStore) WaitingQueries(ctx context.Context, region string, limit int) ([]regions.Query, error) {
	return rows(ctx, t.tx, "queries that wait", func(r pgx.CollectableRow) (q regions.Query, err error) {
		return q, r.Scan(&q.ID, &q.Kind, &q.Subject)
	}, `SELECT id, kind, subject FROM region_queries WHERE region = $1 AND answer IS NULL ORDER BY id LIMIT $2`, region, limit)
}

func (t regionStore) AnswerQuery(ctx context.Context, region, id string, body []byte) error {
	_, err := t.exec(ctx, "answer a query", `UPDATE region_queries SET answer = $3 WHERE region = $1 AND id = $2`, region, id, append([]byte{}, body...))
	return err
}

func (t regionStore) QueryAnswer(ctx context.Context, region, id string) (body []byte, answered bool, err error) {
	body, err = row(ctx, t.tx, "query", func(r pgx.CollectableRow) (b []byte, err error) { return b, r.Scan(&b) },
		`SELECT answer FROM region_queries WHERE region = $1 AND id = $2`, region, id)
	return body, body != nil, err
}

func (t regionStore) DropQuery(ctx context.Context, region, id string) error {
	_, err := t.exec(ctx, "forget a query", `DELETE FROM region_queries WHERE region = $1 AND id = $2`, region, id)
	return err
}
