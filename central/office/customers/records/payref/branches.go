package payref

import (
	"context"
	"regexp"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// CheckBranch refuses the field branch of a request unless it is empty or names an acquired branch.
func CheckBranch(ctx context.Context, tx store.Tx, branch string) error {
	if branch == "" {
		return nil
	}
	known, err := db.Value[bool](ctx, tx, "find a branch", `SELECT EXISTS (SELECT 1 FROM branch_list WHERE branch = $1)`, branch)
	if err != nil || known {
		return err
	}
	return fault.Bad("branch", branch, "there is no such branch", "find its id in the list of branches")
}

// LoadLogins reads the words that are logins. They include the logins that a wave has made unique with the branch's
// id, because their subscribers still use the old ones.
func LoadLogins(ctx context.Context, tx store.Tx, words []string) (Index, error) {
	index := Index{}
	if len(words) == 0 {
		return index, nil
	}
	rows, err := db.Rows[Number](ctx, tx, "find logins", `SELECT DISTINCT t.word AS number, s.account,
			coalesce(m.branch, '') AS branch
		FROM unnest($1::TEXT[]) AS t (word)
			CROSS JOIN (SELECT ''::TEXT AS suffix UNION ALL SELECT '.' || branch FROM branch_list WHERE branch > '') AS b
			JOIN published.subscriptions AS s ON s.login = t.word || b.suffix
			LEFT JOIN published.branch_accounts AS m ON m.account = s.account
		WHERE b.suffix IN ('', '.' || m.branch) ORDER BY 1, 2`, slices.Compact(slices.Sorted(slices.Values(words))))
	for _, n := range rows {
		n.Kind, n.Digits = Login, n.Number
		index[n.Number] = append(index[n.Number], n)
	}
	return index, err
}

var movedID = regexp.MustCompile(`^a-[0-9a-f]{8}\d{7}$`)

// MayHaveMoved reports whether an account's id has the form that waves give, so that other accounts cost no query.
func MayHaveMoved(account string) bool { return movedID.MatchString(account) }

// Returned lists those of the accounts that a roll-back has taken out of use. The value is the account that a later
// wave has put in its place, or "".
func Returned(ctx context.Context, tx store.Tx, accounts []string) (map[string]string, error) {
	accounts = slices.DeleteFunc(slices.Clone(accounts), func(id string) bool { return !MayHaveMoved(id) })
	if len(accounts) == 0 {
		return nil, nil
	}
	rows, err := db.Rows[struct{ Account, Successor string }](ctx, tx, "find accounts that were rolled back",
		`SELECT account, coalesce(successor, '') AS successor FROM published.returned_accounts
		WHERE account = ANY($1::TEXT[])`, accounts)
	successors := make(map[string]string, len(rows))
	for _, r := range rows {
		successors[r.Account] = r.Successor
	}
	return successors, err
}

// NotReplaced is the SQL condition that no later wave has put another account in the place of this one. Lists of a
// customer's accounts leave a replaced one out.
func NotReplaced(account string) string {
	return `NOT EXISTS (SELECT 1 FROM published.returned_accounts AS returned
		WHERE returned.account = ` + account + ` AND returned.successor IS NOT NULL)`
}
