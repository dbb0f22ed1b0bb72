package branches

import (
	"context"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/realm"
)

// A login that has moved to Meridian stays Meridian's until it is rolled back. See realm.KindKept.

// KeepJob keeps the logins of services that ended under release 0.3.0 or before.
const KeepJob = "branches.keep_logins"

// keepLeaving keeps a login as soon as its termination or move is ordered, so that the region knows before it forgets.
func (s *service) keepLeaving(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var leaving []string
	for i := range changes {
		c := &changes[i]
		if action := feed.Action(c.Action); c.Kind == observe.OrderPlaced && (action == feed.ActionTerminate || action == feed.ActionMove) {
			leaving = append(leaving, c.Subscription)
		}
	}
	return s.keepLogins(ctx, tx, leaving)
}

// keepLogins applies to migrated subscriptions, and to any in a region that proxies, since an import moves logins too.
func (s *service) keepLogins(ctx context.Context, tx store.Tx, subscriptions []string) error {
	if len(subscriptions) == 0 {
		return nil
	}
	rows, err := db.Rows[struct{ ID, Login, Home, Branch string }](ctx, tx, "find logins to keep",
		`SELECT s.id, s.login, s.home,
			coalesce((SELECT b.branch FROM branch_accounts AS b WHERE b.account = s.account), '') AS branch
		FROM published.subscriptions AS s WHERE s.id = ANY($1::TEXT[])
			AND (s.cut_over <> 0 OR EXISTS (SELECT 1 FROM region_settings WHERE kind = $2 AND region = s.home AND value <> ''))
			AND NOT EXISTS (SELECT 1 FROM region_settings WHERE kind = $3 AND strpos(s.id, key) = 1)`,
		subscriptions, string(realm.KindRoute), string(realm.KindHandedBack))
	for _, r := range rows {
		login := r.Login
		if r.Branch != "" {
			login = strings.TrimSuffix(login, "."+r.Branch) // see uniqueLogin
		}
		ref := regionsettings.Ref{Kind: realm.KindKept, Region: r.Home, Key: realm.KeptKey(login)}
		kept, err := regionsettings.Get[realm.Kept](ctx, tx, ref)
		if err != nil {
			return err
		}
		if kept == nil {
			kept = &realm.Kept{}
		}
		if (*kept)[realm.Spelling(login)] == r.ID {
			continue
		}
		(*kept)[realm.Spelling(login)] = r.ID
		if err := regionsettings.Put(ctx, s.Env, tx, ref, kept); err != nil {
			return err
		}
	}
	return err
}

// keepEnded is a step of KeepJob.
func (s *service) keepEnded(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	ids, err := db.Values[string](ctx, tx, "list moved accounts", `SELECT account FROM branch_accounts
		WHERE account > $1 AND NOT rolled_back ORDER BY account LIMIT $2`, p.Checkpoint, linesAtOnce)
	if p.Finished = len(ids) == 0; p.Finished {
		return err
	}
	p.Checkpoint = ids[len(ids)-1]
	ended, err := db.Values[string](ctx, tx, "list ended services",
		`SELECT id FROM published.subscriptions WHERE account = ANY($1::TEXT[]) AND terminated`, ids)
	if err != nil {
		return err
	}
	return s.keepLogins(ctx, tx, ended)
}

// returnLogins has the region proxy all logins of the wave at once, before their services have ended.
func (w *worker) returnLogins(ctx context.Context, tx store.Tx) error {
	key := realm.WaveOf("s-" + w.branch.idPrefix(KindWave, w.run.Number))
	return regionsettings.Put(ctx, w.Env, tx,
		regionsettings.Ref{Kind: realm.KindHandedBack, Region: w.branch.Region, Key: key}, true)
}
