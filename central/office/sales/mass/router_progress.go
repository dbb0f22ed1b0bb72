package mass

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/network/routermoves"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/web"
)

// The rows of a MoveRouter's routers and pools are Sent from its start until its last account has arrived.

// mostOnTheWay bounds the accounts between two regions, so that none waits in a queue while its logins get no answer.
const mostOnTheWay = 200

// ofNetwork is row.ofNetwork in SQL.
const ofNetwork = `account = '' AND (unit LIKE '` + nasUnit + `%' OR unit LIKE '` + poolUnit + `%')`

// routerCounts counts the rows of a MoveRouter.
type routerCounts struct {
	Ready, OnTheWay, Staying int64 // accounts
	Blocked                  int64 // routers and pools
}

func countRouterRows(ctx context.Context, tx store.Tx, id string) (routerCounts, error) {
	return db.Row[routerCounts](ctx, tx, "count the rows of a router's move", `SELECT
			count(*) FILTER (WHERE account <> '' AND state IN ('ready', 'held')) AS ready,
			count(*) FILTER (WHERE account <> '' AND state = 'sent') AS on_the_way,
			count(*) FILTER (WHERE account <> '' AND state IN ('skipped', 'failed', 'cancelled')) AS staying,
			count(*) FILTER (WHERE `+ofNetwork+` AND state = 'skipped') AS blocked
		FROM mass_rows WHERE mass_change = $1`, id)
}

func (s *service) setNetworkRows(ctx context.Context, tx store.Tx, id, state, note string) error {
	_, err := db.Exec(ctx, tx, "save the rows of routers and pools", `UPDATE mass_rows
		SET state = $2, note = coalesce(nullif($3::TEXT, ''), note), effective_at = $4, due_at = $4
		WHERE mass_change = $1 AND `+ofNetwork, id, state, note, s.Now())
	return err
}

// startRouters has both regions serve a change's routers.
func (s *service) startRouters(ctx context.Context, tx store.Tx, call *api.Call, c *change) error {
	m, err := s.checkMove(ctx, tx, call.User, &c.Terms)
	if err != nil {
		return err
	}
	switch n, err := countRouterRows(ctx, tx, c.ID); {
	case err != nil:
		return err
	case n.Blocked > 0:
		return fault.New(fault.Conflict, "id", c.ID, web.Mark("a router or a pool cannot move"),
			web.Mark("put right what its row says, and preview the change again"))
	case n.Staying > 0 && !c.Terms.Force && m.Stage != routermoves.Finished:
		return fault.New(fault.Conflict, "id", c.ID, web.Mark("some accounts cannot move, and would lose the router"),
			web.Mark("put right what their rows say, or preview the change again with force"))
	}
	if err := m.Begin(ctx, tx); err != nil {
		return err
	}
	return s.setNetworkRows(ctx, tx, c.ID, Sent, "")
}

// hasRoom reports whether the job of a MoveRouter may order more moves. If not, it ends, and followRouters starts another.
func (w *worker) hasRoom(ctx context.Context) (bool, error) {
	m, err := w.loadMove(ctx, &w.Terms)
	if err != nil || !m.Open(ctx) {
		return false, err
	}
	sent, err := store.Read(ctx, w.DB, "mass.sent", func(ctx context.Context, tx store.Tx) ([]row, error) {
		return nextRows(ctx, tx, w.ID, Sent, 2*mostOnTheWay)
	})
	return len(slices.DeleteFunc(sent, func(r row) bool { return r.ofNetwork() })) < mostOnTheWay, err
}

// readMoved reads the subscriptions that executed moves name.
func (s *service) readMoved(ctx context.Context, tx store.Tx, commands []orders.Order) (map[string]accounts.Subscription, error) {
	var ids []string
	for i := range commands {
		if c := &commands[i]; c.Action == feed.ActionMove && c.Status == orders.Executed {
			ids = append(ids, c.Subscription)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, ids)
	moved := map[string]accounts.Subscription{}
	for i := range subs {
		moved[subs[i].ID] = subs[i]
	}
	return moved, err
}

// followRouters takes the next step of each MoveRouter whose routers two regions serve.
func (s *service) followRouters(ctx context.Context) error {
	open, err := store.Read(ctx, s.DB, "mass.routers", func(ctx context.Context, tx store.Tx) ([]change, error) {
		return db.Rows[change](ctx, tx, "find moving routers", selectChanges+`state FROM mass_changes
			WHERE id IN (SELECT mass_change FROM mass_rows WHERE `+awaited+` AND `+ofNetwork+`)`, s.Now())
	})
	for i := 0; i < len(open) && err == nil; i++ {
		err = s.followRouter(ctx, &open[i])
		if f := refusal(err); f != nil && offline(f) {
			err = nil
		} else if f != nil {
			err = s.DB.Do(ctx, "mass.routers", func(ctx context.Context, tx store.Tx) error {
				return s.setNetworkRows(ctx, tx, open[i].ID, Failed, f.Message)
			})
		}
	}
	return err
}

var errUnfinished = refuse(web.Mark("some accounts have not moved, so both regions serve the router until another change finishes the move"))

func (s *service) followRouter(ctx context.Context, c *change) error {
	n, err := store.Read(ctx, s.DB, "mass.routers", func(ctx context.Context, tx store.Tx) (routerCounts, error) {
		return countRouterRows(ctx, tx, c.ID)
	})
	if err != nil {
		return err
	}
	m, err := s.loadMove(ctx, &c.Terms)
	switch {
	case err != nil:
		return err
	case c.State == Cancelled:
		return s.withdrawRouters(ctx, c)
	case c.State != Running:
		return nil
	case m.Stage == routermoves.Planned:
		return refuse(web.Mark("another change has given the router back to its region"))
	case m.Stage == routermoves.Listening:
		return s.awaitRouters(ctx, m, c)
	case n.OnTheWay >= mostOnTheWay, n.Ready == 0 && n.OnTheWay > 0, !m.Open(ctx):
		return nil
	case n.Ready > 0:
		return s.continueRouters(ctx, c.ID, nil)
	}
	if added, err := s.addLateAccounts(ctx, m, c); added || err != nil {
		return err
	}
	if n.Staying > 0 && !c.Terms.Force && m.Stage == routermoves.Begun {
		return errUnfinished
	}
	left, err := m.Online(ctx)
	if err != nil {
		return err
	}
	return s.finishRouters(ctx, c, left)
}

// awaitRouters takes the remedy off the rows of the routers that the new region has heard from. When it has heard from
// all, their accounts may move.
func (s *service) awaitRouters(ctx context.Context, m *routermoves.Move, c *change) error {
	heard, err := m.HeardFrom(ctx)
	if err != nil || len(heard) == 0 {
		return err
	}
	return s.DB.Do(ctx, "mass.routers", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "note the routers that were heard", `UPDATE mass_rows
			SET note = btrim(replace(note, $3::TEXT, ''), chr(10))
			WHERE mass_change = $1 AND unit = ANY($2::TEXT[]) AND strpos(note, $3::TEXT) > 0`,
			c.ID, db.Column(heard, func(nas string) string { return nasUnit + nas }), routermoves.Unheard)
		if err != nil || len(heard) < len(m.NAS) {
			return err
		}
		current, err := s.readMove(ctx, tx, &c.Terms)
		if err != nil {
			return err
		}
		return current.Proceed(ctx, tx)
	})
}

// withdrawRouters gives the routers of a cancelled change back, unless accounts may have moved.
func (s *service) withdrawRouters(ctx context.Context, c *change) error {
	return s.DB.Do(ctx, "mass.routers", func(ctx context.Context, tx store.Tx) error {
		m, err := s.readMove(ctx, tx, &c.Terms)
		if err != nil {
			return err
		}
		if m.Stage == routermoves.Begun {
			return errUnfinished
		}
		if err := m.Abandon(ctx, tx); err != nil {
			return err
		}
		return s.setNetworkRows(ctx, tx, c.ID, Cancelled, web.Mark("the router stays in its region"))
	})
}

// continueRouters adds rows to a running change, and gives it a new job.
func (s *service) continueRouters(ctx context.Context, id string, rows []row) error {
	return s.DB.Do(ctx, "mass.routers", func(ctx context.Context, tx store.Tx) error {
		c, err := lockChange(ctx, tx, id)
		if err != nil || c.State != Running {
			return err
		}
		if _, err := writeRows(ctx, tx, rows, `DO NOTHING`); err != nil {
			return err
		}
		return s.handOver(ctx, tx, &c, runJob, time.Time{})
	})
}

// addLateAccounts adds the accounts that have come to the routers since the preview, and reports whether there are any.
func (s *service) addLateAccounts(ctx context.Context, m *routermoves.Move, c *change) (bool, error) {
	rows, err := (&worker{service: s, change: *c}).accountsBehind(ctx, m)
	if err != nil {
		return false, err
	}
	known, err := store.Read(ctx, s.DB, "mass.routers", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "find the rows of accounts", `SELECT unit FROM mass_rows
			WHERE mass_change = $1 AND unit = ANY($2::TEXT[])`, c.ID, db.Column(rows, func(r row) string { return r.Unit }))
	})
	rows = slices.DeleteFunc(rows, func(r row) bool { return slices.Contains(known, r.Unit) })
	if err != nil || len(rows) == 0 {
		return false, err
	}
	if rows, err = placeRows(ctx, m, rows[:min(len(rows), WriteBatch)]); err != nil {
		return false, err
	}
	for i := range rows {
		if rows[i].State == Previewing {
			rows[i].State, rows[i].Note = Ready, web.Mark("the account came to the router after the preview")
		}
	}
	return true, s.continueRouters(ctx, c.ID, rows)
}

func (s *service) finishRouters(ctx context.Context, c *change, left []routermove.Line) error {
	return s.DB.Do(ctx, "mass.routers", func(ctx context.Context, tx store.Tx) error {
		m, err := s.readMove(ctx, tx, &c.Terms)
		if err != nil {
			return err
		}
		if err := m.Finish(ctx, tx, left); err != nil {
			return err
		}
		return s.setNetworkRows(ctx, tx, c.ID, Done, "")
	})
}
