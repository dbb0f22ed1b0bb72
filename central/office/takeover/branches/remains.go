package branches

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// What one transaction deletes of a deleted branch. A chunk has half a megabyte.
const (
	remainsAtOnce = 2000
	chunksAtOnce  = 64
)

// deleteRemains deletes some of the rows that a deleted branch has left, and reports whether there may be more.
// The runs go last, because they name the lines.
func deleteRemains(ctx context.Context, tx store.Tx, branch string) (more bool, err error) {
	runs, err := db.Rows[Run](ctx, tx, "list a deleted branch's runs",
		`SELECT branch, kind, number FROM branch_runs WHERE branch = $1`, branch)
	if err != nil {
		return false, err
	}
	var lists []string
	for i := range runs {
		lists = append(lists, runs[i].lists()...)
	}
	left := int64(remainsAtOnce)
	for _, table := range []struct {
		sql  string
		key  any
		most int64
	}{
		{`DELETE FROM branch_lines WHERE (run, n) IN (
			SELECT run, n FROM branch_lines WHERE run = ANY($1::TEXT[]) ORDER BY run, n LIMIT $2)`, lists, remainsAtOnce},
		{`DELETE FROM branch_chunks WHERE branch = $1 AND (package, start) IN (
			SELECT package, start FROM branch_chunks WHERE branch = $1 LIMIT $2)`, branch, chunksAtOnce},
		{`DELETE FROM branch_answers WHERE branch = $1 AND key IN (
			SELECT key FROM branch_answers WHERE branch = $1 LIMIT $2)`, branch, remainsAtOnce},
		{`DELETE FROM branch_awaited_numbers WHERE branch = $1 AND (digits, number) IN (
			SELECT digits, number FROM branch_awaited_numbers WHERE branch = $1 LIMIT $2)`, branch, remainsAtOnce},
		{`DELETE FROM branch_decisions WHERE branch = $1 AND (kind, key) IN (
			SELECT kind, key FROM branch_decisions WHERE branch = $1 AND kind <> '` + deletions + `' LIMIT $2)`,
			branch, remainsAtOnce},
		{`DELETE FROM branch_packages WHERE branch = $1 AND number IN (
			SELECT number FROM branch_packages WHERE branch = $1 LIMIT $2)`, branch, remainsAtOnce},
		{`DELETE FROM branch_runs WHERE branch = $1 AND (kind, number) IN (
			SELECT kind, number FROM branch_runs WHERE branch = $1 LIMIT $2)`, branch, remainsAtOnce},
	} {
		limit := min(left, table.most)
		deleted, err := db.Exec(ctx, tx, "delete a deleted branch's rows", table.sql, table.key, limit)
		if err != nil {
			return false, err
		}
		if deleted == limit {
			return true, nil
		}
		left -= deleted
	}
	return false, nil
}

// refuseRemains keeps a branch that has just been added from inheriting the rows of a deleted one with its id.
func refuseRemains(ctx context.Context, tx store.Tx, branch string) error {
	more, err := deleteRemains(ctx, tx, branch)
	if err != nil {
		return err
	}
	if more {
		return fault.New(fault.Conflict, "id", branch, "the data of a deleted branch with this id is still being removed",
			"wait until the job "+purgeJob+" has finished, or choose another id")
	}
	return nil
}

// knownBranch is a branch that exists, or one that was deleted and may have left rows.
type knownBranch struct {
	ID      string
	Present bool
}

// branchAfter returns the next known branch in the order of ids, if there is one.
func branchAfter(ctx context.Context, tx store.Tx, id string) ([]knownBranch, error) {
	return db.Rows[knownBranch](ctx, tx, "next branch", `SELECT id, TRUE AS present FROM branches WHERE id > $1
		UNION ALL SELECT branch, FALSE FROM branch_decisions WHERE branch > $1 AND kind = '`+deletions+`'
		ORDER BY id, present DESC LIMIT 1`, id)
}
