package cockroach

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

const operatorColumns = `id, login, role, token_hash, revoked, version, created_at, was_admin,
	staff_role, regions, staff_token_hash, name, email, language, zone, waiting, waiting_in`

// A user's role and token are in staff_role, regions and staff_token_hash. The columns role and token_hash are filled
// with values that admit nobody, and which send release 0.5.0 to the other columns too.

// lockedHash is the value for token_hash. It is unique to the user, and begins with 128 zero bits, so nobody can find
// a token that has it.
func lockedHash(id string) []byte {
	sum := sha256.Sum256([]byte(id))
	return append(make([]byte, 16), sum[:16]...)
}

// scanOperator also reads the rows of releases up to 0.5.0, until ConvertStaff has rewritten them. Those keep a user of
// a fixed role without a region limit in role and token_hash.
func scanOperator(r pgx.CollectableRow) (o access.Operator, err error) {
	var hash, staffHash []byte
	var role, regions string
	err = r.Scan(&o.ID, &o.Login, &o.Role, &hash, &o.Revoked, &o.Version, &o.CreatedAt, &o.WasAdmin,
		&role, &regions, &staffHash, &o.Profile.Name, &o.Profile.Email, &o.Profile.Language, &o.Profile.Zone,
		&o.Waiting, &o.WaitingIn)
	if bytes.Equal(hash, lockedHash(o.ID)) {
		o.Role, o.Scope, hash = access.Role(role), access.RegionList(regions), staffHash
	}
	copy(o.TokenHash[:], hash)
	return o, err
}

// operatorValues are the values of operatorColumns.
func operatorValues(o *access.Operator) []any {
	var hash []byte
	if o.HasToken() {
		hash = o.TokenHash[:]
	}
	return []any{
		o.ID, o.Login, string(access.ReadOnly), lockedHash(o.ID), o.Revoked, int64(o.Version), o.CreatedAt, o.WasAdmin, //nolint:gosec // a count
		string(o.Role), string(o.Scope), hash, o.Profile.Name, o.Profile.Email, o.Profile.Language, o.Profile.Zone,
		o.Waiting, o.WaitingIn,
	}
}

func (t accessStore) InsertOperator(ctx context.Context, o access.Operator) error {
	_, err := t.exec(ctx, "insert operator", `INSERT INTO operators (`+operatorColumns+`)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17)`, operatorValues(&o)...)
	return err
}

func (t accessStore) SaveOperator(ctx context.Context, o access.Operator) error {
	v := operatorValues(&o)
	_, err := t.exec(ctx, "save operator", `UPDATE operators SET role = $2, token_hash = $3, revoked = $4, version = $5, was_admin = $6,
		staff_role = $7, regions = $8, staff_token_hash = $9, name = $10, email = $11, language = $12, zone = $13,
		waiting = $14, waiting_in = $15 WHERE id = $1`,
		append([]any{o.ID, v[2], v[3], v[4], v[5]}, v[7:]...)...)
	return err
}

// ConvertStaff rewrites the users whom an earlier release has stored in role and token_hash.
func (db *DB) ConvertStaff(ctx context.Context, tx store.Tx) error {
	t := accessStore{db.in(tx)}
	users, err := rows(ctx, t.tx, "users in the old columns", scanOperator,
		`SELECT `+operatorColumns+` FROM operators WHERE id > '' AND substring(token_hash, 1, 16) <> $1`, make([]byte, 16))
	if err != nil {
		return err
	}
	for _, user := range users {
		if err := t.SaveOperator(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

func (t accessStore) ByToken(ctx context.Context, hash [32]byte) (access.Operator, error) {
	// A staff token counts only while the row is locked: see scanOperator.
	return row(ctx, t.tx, "operator by token", scanOperator, `SELECT `+operatorColumns+` FROM operators
		WHERE staff_token_hash = $1 AND substring(token_hash, 1, 16) = $2
		UNION ALL SELECT `+operatorColumns+` FROM operators WHERE token_hash = $1 LIMIT 1`,
		hash[:], make([]byte, 16))
}

func (t accessStore) Operators(ctx context.Context) ([]access.Operator, error) {
	return rows(ctx, t.tx, "operators", scanOperator, `SELECT `+operatorColumns+` FROM operators ORDER BY id`)
}

func (t accessStore) OperatorByID(ctx context.Context, id string) (access.Operator, error) {
	return row(ctx, t.tx, "operator by id", scanOperator, `SELECT `+operatorColumns+` FROM operators WHERE id = $1`, id)
}

func (t accessStore) OperatorByLogin(ctx context.Context, login string) (access.Operator, error) {
	return row(ctx, t.tx, "operator by login", scanOperator, `SELECT `+operatorColumns+` FROM operators WHERE login = $1`, login)
}

func (t accessStore) RoleEdits(ctx context.Context) ([]access.RoleEdit, error) {
	return rows(ctx, t.tx, "roles", func(r pgx.CollectableRow) (e access.RoleEdit, err error) {
		var definition string
		if err := r.Scan(&e.Name, &definition); err != nil {
			return e, err
		}
		err = json.Unmarshal([]byte(definition), &e)
		return e, err
	}, `SELECT name, definition FROM roles ORDER BY name`)
}

func (t accessStore) SaveRoleEdit(ctx context.Context, e access.RoleEdit) error {
	definition, err := json.Marshal(e)
	if err != nil {
		return fmt.Errorf("encode role %s: %w", e.Name, err)
	}
	_, err = t.exec(ctx, "save a role", `INSERT INTO roles (name, definition) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET definition = excluded.definition`, string(e.Name), string(definition))
	return err
}

func (t accessStore) DeleteRoleEdit(ctx context.Context, name access.Role) error {
	_, err := t.exec(ctx, "delete a role", `DELETE FROM roles WHERE name = $1`, string(name))
	return err
}
