package leaving

import (
	"context"
	"slices"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/feed"
)

const (
	reviewBatch = 200 // accounts
	// regionWait is the time between two reviews of an account that would have left, if its region's data were complete.
	regionWait = 15 * minute
)

// Conditions on the account a.
const (
	hasSpell = `EXISTS (SELECT 1 FROM unpaid_spells AS u WHERE u.account = a.id)`
	inSpell  = `EXISTS (SELECT 1 FROM unpaid_spells AS u WHERE u.account = a.id AND u.ended IS NULL)`
	inReview = `EXISTS (SELECT 1 FROM unpaid_reviews AS r WHERE r.account = a.id)`
	isUnpaid = `EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = a.id
		AND (SELECT t.unpaid FROM published.subscription_status AS t WHERE t.subscription = s.id))`
	wasUnpaid = `EXISTS (SELECT 1 FROM published.unpaid_events AS e WHERE e.customer = a.customer)`
	wasPaused = `EXISTS (SELECT 1 FROM published.orders AS o WHERE o.account = a.id AND o.action = 'pause')`
)

// request has the spells of those accounts derived again that meet a condition. It writes the row of a review that is
// under way too, so that one of the two transactions is repeated.
func (s *service) request(ctx context.Context, tx store.Tx, accounts []string, condition string) error {
	if len(accounts) == 0 {
		return nil
	}
	n, err := db.Exec(ctx, tx, "request reviews of unpaid spells", `INSERT INTO unpaid_reviews (account, due_at)
		SELECT a.id, 0 FROM published.accounts AS a WHERE a.id = ANY($1::TEXT[]) AND (`+inReview+` OR `+condition+`)
		ON CONFLICT (account) DO UPDATE SET due_at = 0`, accounts)
	if n > 0 {
		tx.AfterCommit(func() { s.requests.Add(1) })
	}
	return err
}

func (s *service) observeStatuses(ctx context.Context, tx store.Tx, accounts []string) error {
	return s.request(ctx, tx, accounts, inSpell+` OR `+isUnpaid)
}

func (s *service) observeOrders(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	actions := []feed.Action{feed.ActionPause, feed.ActionResume, feed.ActionUnbar, feed.ActionTerminate}
	var accounts []string
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.OrderExecuted && slices.Contains(actions, feed.Action(c.Action)) {
			accounts = append(accounts, c.Account)
		}
	}
	return s.request(ctx, tx, accounts, hasSpell+` OR `+wasPaused)
}

// backfill is the step of the job that requests a review of every account that may have a spell.
func (s *service) backfill(ctx context.Context, tx store.Tx, _ *jobs.Job, at *jobs.Progress) error {
	accounts, err := db.Values[string](ctx, tx, "list accounts",
		`SELECT id FROM published.accounts WHERE id > $1 ORDER BY id LIMIT $2`, at.Checkpoint, reviewBatch)
	if err != nil {
		return err
	}
	at.Done += int64(len(accounts))
	if at.Finished = len(accounts) < reviewBatch; !at.Finished {
		at.Checkpoint = accounts[reviewBatch-1]
	}
	return s.request(ctx, tx, accounts, isUnpaid+` OR `+wasUnpaid+` OR `+wasPaused)
}

// reviewDue reviews a batch of accounts. A sandbox has one server, which therefore knows when nothing can be due.
func (s *service) reviewDue(ctx context.Context) (more bool, _ error) {
	now, requests := s.Now().UnixMicro(), s.requests.Load()
	if s.Agenda != nil && requests == s.idle.requests && now < s.idle.until {
		return false, nil
	}
	next, err := store.Run(store.WithSnapshot(ctx), s.DB, "leaving.review", func(ctx context.Context, tx store.Tx) (int64, error) {
		accounts, err := db.Values[string](ctx, tx, "list due reviews",
			`SELECT account FROM unpaid_reviews WHERE due_at <= $1 ORDER BY due_at LIMIT $2`, now, reviewBatch)
		if err != nil {
			return 0, err
		}
		if err := s.review(ctx, tx, accounts, now); err != nil {
			return 0, err
		}
		return db.Value[int64](ctx, tx, "find the next review",
			`SELECT coalesce(min(due_at), $1::INT8) FROM unpaid_reviews`, forever)
	})
	if err != nil {
		return false, err
	}
	s.idle.requests, s.idle.until = requests, next
	return next <= now, nil
}

// review derives the spells of accounts, and plans their next reviews.
func (s *service) review(ctx context.Context, tx store.Tx, accounts []string, now int64) error {
	if len(accounts) == 0 {
		return nil
	}
	set, err := basesettings.Load(ctx, tx)
	if err != nil {
		return err
	}
	lines, err := s.readLines(ctx, tx, accounts)
	if err != nil {
		return err
	}
	rows, err := db.Rows[spell](ctx, tx, "read unpaid spells", `SELECT account, subscription, began,
			coalesce(ended, 0) AS ended, coalesce(left_at, 0) AS left_at
		FROM unpaid_spells WHERE account = ANY($1::TEXT[]) ORDER BY account, subscription, began`, accounts)
	if err != nil {
		return err
	}
	stored := groupBy(rows, func(r spell) string { return r.Account })
	var gone, fresh []spell
	var waiting []string
	var due []int64
	for _, account := range accounts {
		keepLeavers(lines[account], stored[account])
		spells, next := derive(account, lines[account], set.UnpaidDays*day)
		gone = append(gone, without(stored[account], spells)...)
		fresh = append(fresh, without(spells, stored[account])...)
		if next <= now {
			next = now + regionWait
		}
		if next != forever {
			waiting, due = append(waiting, account), append(due, next)
		}
	}
	if err := replaceSpells(ctx, tx, gone, fresh); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "end reviews", `DELETE FROM unpaid_reviews WHERE account = ANY($1::TEXT[])`, accounts)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "plan reviews", `INSERT INTO unpaid_reviews (account, due_at)
		SELECT account, due_at FROM unnest($1::TEXT[], $2::INT8[]) AS t (account, due_at)`, waiting, due)
	return err
}

// keepLeavers sees to it that a service has still left after its account has become postpaid, and while a rebuild of
// the projections has reset the watermark.
func keepLeavers(lines []*line, stored []spell) {
	for _, l := range lines {
		for _, r := range stored {
			if r.Subscription == l.id && r.LeftAt != 0 {
				l.known = max(l.known, r.LeftAt)
				l.prepaidUntil = max(l.prepaidUntil, r.LeftAt)
			}
		}
	}
}

func without(spells, others []spell) []spell {
	return slices.DeleteFunc(slices.Clone(spells), func(r spell) bool { return slices.Contains(others, r) })
}

func replaceSpells(ctx context.Context, tx store.Tx, gone, fresh []spell) error {
	if len(gone)+len(fresh) == 0 {
		return nil
	}
	account := func(r spell) string { return r.Account }
	subscription := func(r spell) string { return r.Subscription }
	began := func(r spell) int64 { return r.Began }
	_, err := db.Exec(ctx, tx, "delete unpaid spells", `DELETE FROM unpaid_spells WHERE (account, subscription, began) IN (
		SELECT account, id, began FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[]) AS t (account, id, began))`,
		db.Column(gone, account), db.Column(gone, subscription), db.Column(gone, began))
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "store unpaid spells", `INSERT INTO unpaid_spells (account, subscription, began, ended, left_at)
		SELECT account, id, began, nullif(ended, 0), nullif(left_at, 0)
		FROM unnest($1::TEXT[], $2::TEXT[], $3::INT8[], $4::INT8[], $5::INT8[]) AS t (account, id, began, ended, left_at)`,
		db.Column(fresh, account), db.Column(fresh, subscription), db.Column(fresh, began),
		db.Column(fresh, func(r spell) int64 { return r.Ended }), db.Column(fresh, func(r spell) int64 { return r.LeftAt }))
	if err != nil {
		return err
	}
	return corerows.NoteChanges(ctx, tx, db.Column(slices.Concat(gone, fresh), account), corerows.ServicesChanged)
}
