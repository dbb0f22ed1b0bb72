package mass

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/idfile"
)

// key is one line of a file, or one id.
type key struct {
	Line   int64  `json:"l"`
	Kind   string `json:"k"` // with Value, an idfile.Key
	Value  string `json:"v"`
	Target string `json:"t,omitempty"` // the row's own new plan
}

func (k key) lookup() idfile.Key { return idfile.Key{Kind: k.Kind, Value: k.Value} }

const allLines = 1 << 62

// packed is the kind of a row of mass_keys whose value is a JSON list of keys. Its line is that of the first key.
// Release 0.4.0 stored a row for each key.
const packed = "packed"

func insertIDs(ctx context.Context, tx store.Tx, change, kind string, ids []string) error {
	keys := make([]key, len(ids))
	for i, id := range ids {
		keys[i] = key{Line: int64(i + 1), Kind: kind, Value: id}
	}
	return insertKeys(ctx, tx, change, keys)
}

// insertKeys stores a selection in the order of its lines. The largest takes 400 rows, so the request stores all of it
// or none.
func insertKeys(ctx context.Context, tx store.Tx, id string, keys []key) error {
	for part := range slices.Chunk(keys, selectBatch) {
		list, err := json.Marshal(part)
		if err != nil {
			return fmt.Errorf("encode the selection of mass change %s: %w", id, err)
		}
		_, err = db.Exec(ctx, tx, "store a selection", `INSERT INTO mass_keys (mass_change, line, kind, value, target)
			VALUES ($1, $2, $3, $4, '')`, id, part[0].Line, packed, string(list))
		if err != nil {
			return err
		}
	}
	return nil
}

// firstKeys reads the next batch of a stored selection. It is empty at the end.
func firstKeys(ctx context.Context, tx store.Tx, id string) ([]key, error) {
	stored, err := db.Rows[key](ctx, tx, "read a selection", `SELECT line, kind, value, target FROM mass_keys
		WHERE mass_change = $1 AND line < (SELECT min(line) FROM mass_keys WHERE mass_change = $1) + $2::INT8
		ORDER BY line`, id, selectBatch)
	if err != nil {
		return nil, err
	}
	return unpack(stored)
}

func unpack(stored []key) (keys []key, _ error) {
	for _, k := range stored {
		if k.Kind != packed {
			keys = append(keys, k)
			continue
		}
		var part []key
		if err := json.Unmarshal([]byte(k.Value), &part); err != nil {
			return nil, fmt.Errorf("read a selection from line %d on: %w", k.Line, err)
		}
		keys = append(keys, part...)
	}
	return keys, nil
}

func dropKeys(ctx context.Context, tx store.Tx, id string, lastLine int64) error {
	_, err := db.Exec(ctx, tx, "delete a selection", `DELETE FROM mass_keys WHERE mass_change = $1 AND line <= $2`,
		id, lastLine)
	return err
}
