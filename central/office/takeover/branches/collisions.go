package branches

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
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
