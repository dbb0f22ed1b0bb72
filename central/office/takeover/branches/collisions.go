package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/pack"
)

// readSpellings notes the region's logins and aliases that are not in lower case, if the region ignores case or will
// after a wave. No index finds them, and the database's lower() may know only ASCII.
func (w *worker) readSpellings(ctx context.Context) error {
	return w.read(ctx, func(ctx context.Context, tx store.Tx) error {
		rules, err := regionsettings.List[loginrule.Rules](ctx, tx, loginrule.KindRules)
		ignores := slices.ContainsFunc(rules, func(r regionsettings.Item[loginrule.Rules]) bool {
			return r.Region == w.branch.Region && r.Value.IgnoreCase
		})
		if err != nil || !ignores && !w.pack.Branch.IgnoreCase {
			return err
		}
		names, err := db.Values[string](ctx, tx, "find logins with capitals", `SELECT login FROM published.subscriptions
				WHERE home = $1 AND NOT terminated AND login ~ $3
			UNION ALL SELECT key FROM region_settings WHERE kind = $2 AND region = $1 AND value <> '' AND key ~ $3`,
			w.branch.Region, string(loginrule.KindAlias), `[^a-z0-9._@:-]`)
		w.spellings = setOf(db.Column(names, loginrule.Fold))
		return err
	})
}

// takenLogins returns those of the logins that exist. The value is true for one that is in use in the region.
func (w *worker) takenLogins(ctx context.Context, tx store.Tx, logins []string) (map[string]bool, error) {
	names := logins
	if w.spellings != nil {
		names = slices.Compact(slices.Sorted(slices.Values(append(db.Column(logins, loginrule.Fold), logins...))))
	}
	rows, err := db.Rows[struct {
		Login string
		Here  bool
	}](ctx, tx, "find taken logins", `SELECT login, home = $2 AND NOT terminated AS here FROM published.subscriptions WHERE login = ANY($1::TEXT[])
		UNION ALL SELECT r.key, true FROM region_settings AS r WHERE r.kind = $3 AND r.key = ANY($1::TEXT[]) AND r.region = $2
			AND NOT (SELECT s.terminated FROM published.subscriptions AS s WHERE s.id = btrim(r.value, '"'))`, names,
		w.branch.Region, string(loginrule.KindAlias))
	out := make(map[string]bool, len(rows))
	for _, r := range rows {
		out[r.Login] = out[r.Login] || r.Here
	}
	for _, login := range logins {
		if folded := loginrule.Fold(login); w.spellings != nil && (out[folded] || w.spellings[folded]) {
			out[login] = true
		}
	}
	return out, err
}

// uniqueLogin is the login of a subscriber whose own is taken. It has no @, which would name a realm.
func (b *Branch) uniqueLogin(login string) string { return login + "." + b.ID }

func (w *worker) findCollisions(ctx context.Context, rows []pack.Subscription, others *otherPackages) error {
	taken, err := store.Read(ctx, w.DB, "branches.logins", func(ctx context.Context, tx store.Tx) (map[string]bool, error) {
		return w.takenLogins(ctx, tx, db.Column(rows, func(s pack.Subscription) string { return s.Login }))
	})
	if err != nil {
		return err
	}
	var lines []line
	for _, sub := range rows {
		here, stored := taken[sub.Login]
		c := Collision{Subscription: sub.ID, Login: sub.Login, Blocked: here}
		if other, near := others.login(sub.Login); !stored || near && !here {
			c.Branch, c.Blocked = other, near
		}
		if !stored && c.Branch == "" {
			continue
		}
		if !c.Blocked {
			c.NewLogin = w.branch.uniqueLogin(sub.Login)
		}
		lines = append(lines, line{list: collisionList, subjects: subject("account", sub.Account), value: c})
	}
	w.run.Result.count(collisionList, len(lines))
	return w.emit(ctx, lines...)
}

// takenNumbers returns those of the contract numbers by which terminals find an account in Meridian. It leaves out the
// branch's own contract numbers, which its package has.
func (w *worker) takenNumbers(ctx context.Context, numbers []string) (map[string]bool, error) {
	numbers = slices.DeleteFunc(numbers, func(n string) bool { return n == "" })
	values := db.Column(numbers, func(text string) int64 {
		if n, ok := normal.AccountNumber(strings.TrimLeft(text, "0")); ok {
			return n
		}
		return 0
	})
	taken, err := store.Read(ctx, w.DB, "branches.numbers", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "find taken numbers", `SELECT id FROM published.accounts WHERE id = ANY($1::TEXT[])
			UNION ALL SELECT number FROM branch_accounts WHERE number = ANY($1::TEXT[]) AND NOT rolled_back AND branch <> $3
			UNION ALL SELECT t.written FROM unnest($1::TEXT[], $2::INT8[]) AS t (written, number)
				WHERE t.number <> 0 AND (SELECT a.id FROM published.accounts AS a WHERE a.number = t.number) IS NOT NULL`,
			numbers, values, w.branch.ID)
	})
	return setOf(taken), err
}

func (w *worker) findNumberCollisions(ctx context.Context, past *past, others *otherPackages) error {
	seen := map[string]bool{}
	return inBatches(ctx, w.pack, func(rows []pack.Account) error {
		taken, err := w.takenNumbers(ctx, db.Column(rows, func(a pack.Account) string { return a.Number }))
		if err != nil {
			return err
		}
		var lines []line
		for _, a := range rows {
			other := others.numbers[a.Number]
			if past.moved[a.ID] == "" && (taken[a.Number] || seen[a.Number] || other != "") {
				lines = append(lines, line{list: collisionList, subjects: subject("account", a.ID),
					value: Collision{Number: a.Number, Blocked: true, Branch: other}})
			}
			seen[strings.Clone(a.Number)] = a.Number != ""
		}
		w.run.Result.count(collisionList, len(lines))
		return w.emit(ctx, lines...)
	})
}

// markTakenNumbers sets numberTaken of the accounts that the run loads.
func (l *loader) markTakenNumbers(ctx context.Context, units []unit) error {
	var numbers []string
	for i := range units {
		if l.chosen[units[i].position] {
			numbers = append(numbers, units[i].Number)
		}
	}
	taken, err := l.takenNumbers(ctx, numbers)
	for i := range units {
		u := &units[i]
		u.numberTaken = u.Number != "" && (taken[u.Number] || l.numbers[u.Number] > 1)
	}
	return err
}
