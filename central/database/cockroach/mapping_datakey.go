package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
)

type dataKeyStore struct{ *tx }

// DataKey returns the data key's Store for a transaction.
func (db *DB) DataKey(t store.Tx) datakey.Store { return dataKeyStore{db.in(t)} }

func (t dataKeyStore) Pin(ctx context.Context, fingerprint []byte) ([]byte, error) {
	const query = `SELECT fingerprint FROM data_key WHERE id = 1`
	// Reading first lets a server start on a database that is read-only.
	if found, err := rows(ctx, t.tx, "fingerprint of the data key", pgx.RowTo[[]byte], query); err != nil {
		return nil, err
	} else if len(found) > 0 {
		return found[0], nil
	}
	if _, err := t.exec(ctx, "pin the data key", `INSERT INTO data_key (id, fingerprint) VALUES (1, $1) ON CONFLICT (id) DO NOTHING`, fingerprint); err != nil {
		return nil, err
	}
	return row(ctx, t.tx, "fingerprint of the data key", pgx.RowTo[[]byte], query)
}
