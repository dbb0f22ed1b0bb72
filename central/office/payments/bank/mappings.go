package bank

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/bankfile"
)

// Mapping is a saved description of a bank's CSV or XLSX export.
type Mapping struct {
	Name  string           `json:"name" maxLength:"100" minLength:"1"`
	Table bankfile.Mapping `json:"table"`
}

func readMappings(ctx context.Context, tx store.Tx, where string, args ...any) ([]Mapping, error) {
	rows, err := db.Rows[struct{ Name, Mapping string }](ctx, tx, "read column mappings", `SELECT name, mapping FROM bank_mappings WHERE `+where, args...)
	out := make([]Mapping, len(rows))
	for i, r := range rows {
		out[i].Name, err = r.Name, errors.Join(err, json.Unmarshal([]byte(r.Mapping), &out[i].Table))
	}
	return out, err
}

func readMapping(ctx context.Context, tx store.Tx, field, name string) (Mapping, error) {
	found, err := readMappings(ctx, tx, `name = $1`, name)
	if err != nil {
		return Mapping{}, err
	}
	if len(found) == 0 {
		return Mapping{}, fault.Missing(field, name, "the column mapping", "choose a saved one, or save it first")
	}
	return found[0], nil
}

func listMappings(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[Mapping], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Mapping]{}, err
	}
	list, err := readMappings(ctx, tx, `name > $1 ORDER BY name LIMIT $2`, after, in.Limit+1)
	return api.ListOf(list, in.Limit, func(m Mapping) string { return db.Cursor(m.Name) }), err
}

func saveMapping(ctx context.Context, tx store.Tx, c *api.Call, in Mapping) (Mapping, error) {
	if in.Name = strings.TrimSpace(in.Name); in.Name == "" {
		return in, fault.Bad("name", "", "this field is required", "fill it in")
	}
	if err := in.Table.Validate(); err != nil {
		return in, fault.Bad("table", "", strings.ReplaceAll(err.Error(), "--", ""), "correct the mapping")
	}
	text, err := json.Marshal(in.Table)
	if err != nil {
		return in, err
	}
	c.Object = "bank-mapping/" + in.Name
	_, err = db.Exec(ctx, tx, "save a column mapping", `INSERT INTO bank_mappings (name, mapping) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET mapping = excluded.mapping`, in.Name, string(text))
	return in, err
}

type mappingName struct {
	Name string `json:"name"`
}

func deleteMapping(ctx context.Context, tx store.Tx, c *api.Call, in mappingName) (Mapping, error) {
	found, err := readMapping(ctx, tx, "name", in.Name)
	if err != nil {
		return found, err
	}
	c.Object = "bank-mapping/" + in.Name
	_, err = db.Exec(ctx, tx, "delete a column mapping", `DELETE FROM bank_mappings WHERE name = $1`, in.Name)
	return found, err
}
