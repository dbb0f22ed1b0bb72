// Package cockroach may hold SQL, but not all columns.
package cockroach

const all = `SELECT * FROM account`

const columns = `id, name`

const find = `SELECT ` + columns + ` FROM account WHERE id > $1::TEXT
	AND name > $1`

const past = `SELECT id FROM account AS OF SYSTEM TIME '-10s'`
