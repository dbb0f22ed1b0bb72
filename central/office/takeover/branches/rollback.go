package branches

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	door "meridian/central/office/kit/change"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/payments/bank"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/pure/feed"
)

// A roll-back terminates a wave's subscriptions, refunds their unused days, reverses the opening balances, and hands
// what has happened since back to the old system, so that each account ends at zero. A region may report more later, so
// a job repeats the refunds and the last step.
const (
	handBackJob   = "branches.hand_back"
	rollBackBatch = 100
	historyBatch  = 2000             // rows of imported history that one transaction removes
	confirmWait   = 20 * time.Second // for a region that is online and confirms nothing
)

func (s *service) startRollBack(ctx context.Context, c *call, in RollBackRequest) (Run, error) {
	wave, err := c.branch.run(KindWave, in.Number)
	if err != nil {
		return Run{}, err
	}
	if err := c.branch.idle(); err != nil {
		return Run{}, err
	}
	if earlier, err := c.branch.run(KindRollBack, in.Number); err == nil && earlier.State == Failed {
		return s.enqueue(ctx, c, earlier)
	}
	switch {
	case strings.TrimSpace(in.Reason) == "":
		return Run{}, fault.Bad("reason", "", "a roll-back needs a reason", "say why")
	case wave.State == RolledBack:
		return Run{}, conflict("the wave has been rolled back", "download its export")
	case wave.Result.loaded() == 0:
		return Run{}, conflict("the wave has moved no account", "there is nothing to roll back")
	case wave.RollBackUntil == nil:
		return Run{}, conflict("the wave's roll-back window has ended", "correct its accounts in Meridian, or widen the window in the branch's settings")
	}
	return s.enqueue(ctx, c, Run{Branch: in.Branch, Kind: KindRollBack, Number: in.Number, Package: wave.Package, Request: Request{Reason: in.Reason},
		Result: Result{Currency: wave.Result.Currency}, CreatedAt: s.Now().UTC(), CreatedBy: c.User.Login})
}

// waveBatch is some accounts of a wave with all their subscriptions, also those sold since.
type waveBatch struct {
	accounts      []movedAccount
	ids           []string
	subscriptions []accounts.Subscription
	next          string // empty after the last batch
	again         bool   // the batch needs another transaction
}

func (s *service) readWave(ctx context.Context, tx store.Tx, branch string, wave int64, after string) (b waveBatch, err error) {
	if b.accounts, err = db.Rows[movedAccount](ctx, tx, "read a wave's accounts", `SELECT `+movedColumns+` FROM branch_accounts
		WHERE branch = $1 AND wave = $2 AND account > $3 ORDER BY account LIMIT $4`, branch, wave, after, rollBackBatch); err != nil {
		return b, err
	}
	if b.ids = db.Column(b.accounts, func(a movedAccount) string { return a.Account }); len(b.ids) == rollBackBatch {
		b.next = b.ids[rollBackBatch-1]
	}
	b.subscriptions, err = s.DB.Accounts(tx).SubscriptionsOfAll(ctx, b.ids)
	return b, err
}

// running lists the subscriptions whose end the region has not confirmed.
func (b *waveBatch) running() (ids []string) {
	for i := range b.subscriptions {
		if !b.subscriptions[i].Terminated {
			ids = append(ids, b.subscriptions[i].ID)
		}
	}
	return ids
}

// overWave commits fn for each batch of the wave. fn must be idempotent, since a new attempt starts from the first.
func (w *worker) overWave(ctx context.Context, fn func(context.Context, store.Tx, *Run, *waveBatch) error) error {
	for after := ""; ; {
		var b waveBatch
		err := w.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) (err error) {
			if b, err = w.readWave(ctx, tx, r.Branch, r.Number, after); err != nil {
				return err
			}
			return fn(ctx, tx, r, &b)
		})
		if err != nil {
			return err
		}
		if b.again {
			continue
		}
		if w.done.Add(int64(len(b.ids))); b.next == "" {
			return nil
		}
		after = b.next
	}
}

func (w *worker) rollBack(ctx context.Context) error {
	wave, err := w.branch.run(KindWave, w.run.Number)
	if err != nil {
		return err
	}
	if err := w.restart(ctx); err != nil {
		return err
	}
	online := w.regionResponds(ctx) // before the orders keep it busy
	if err := w.fenced(ctx, w.returnLogins); err != nil {
		return err
	}
	w.total.Store(2 * wave.Result.loaded())
	if err := w.overWave(ctx, w.terminate); err != nil {
		return err
	}
	if err := w.awaitRegion(ctx, online); err != nil {
		return err
	}
	refused, err := w.refundWave(ctx, &wave, func(ctx context.Context) error {
		return w.fenced(ctx, func(context.Context, store.Tx) error { return nil })
	})
	if err != nil {
		return err
	}
	if err := w.overWave(ctx, w.reverse); err != nil {
		return err
	}
	return w.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) error {
		if r.Result.Passed = r.Result.Counts["unconfirmed"] == 0; !r.Result.Passed {
			r.Result.Notes = []string{"The region has not confirmed every termination. Download the export again when it has."}
		}
		if refused > 0 {
			r.Result.count("unrefunded", refused)
			r.Result.Notes = append(r.Result.Notes, "Some fees are not refunded, because their accounts cannot be invoiced now. "+
				"The export has the days that they have paid for.")
		}
		wave.State = RolledBack
		if err := saveRun(ctx, tx, &wave); err != nil {
			return err
		}
		return w.handBackLater(ctx, tx, lateArgs{Branch: r.Branch, Wave: r.Number, Since: w.Now(), Sold: w.Core.Accounts.Now().UnixMicro()})
	})
}

func (w *worker) terminate(ctx context.Context, tx store.Tx, r *Run, b *waveBatch) error {
	if err := w.withdrawSideRecords(ctx, tx, b.ids); err != nil {
		return err
	}
	open, err := w.DB.Orders(tx).OpenOf(ctx, b.running())
	for _, id := range b.running() {
		if err == nil && !slices.ContainsFunc(open, func(o orders.Order) bool {
			return o.Subscription == id && o.Action == feed.ActionTerminate && o.NotBefore == 0
		}) {
			end := feed.Order{Subscription: id, Action: feed.ActionTerminate, Reason: rollBackName(r.Branch, r.Number)}
			_, err = w.Door.Submit(ctx, tx, door.Request{Order: end, Cause: orders.ByTakeover})
		}
	}
	return err
}

func rollBackName(branch string, wave int64) string {
	return fmt.Sprintf("roll-back of wave %d of branch %s", wave, branch)
}

// awaitRegion waits for the terminations, as long as the region keeps confirming them.
func (w *worker) awaitRegion(ctx context.Context, online bool) error {
	for after, since := "", time.Now(); online && time.Since(since) < confirmWait; { //meridian:wallclock
		b, err := store.Read(ctx, w.DB, "branches.confirmed", func(ctx context.Context, tx store.Tx) (waveBatch, error) {
			return w.readWave(ctx, tx, w.run.Branch, w.run.Number, after)
		})
		switch {
		case err != nil:
			return err
		case len(b.running()) > 0:
			loop.Sleep(ctx, 100*time.Millisecond) // if ctx ends, the next read fails
		case b.next == "":
			return nil
		default:
			after, since = b.next, time.Now() //meridian:wallclock
		}
	}
	return nil
}

// reverse takes back what waves have loaded, and hands back the rest.
func (w *worker) reverse(ctx context.Context, tx store.Tx, r *Run, b *waveBatch) error {
	if err := b.removeHistory(ctx, tx); err != nil {
		return err
	}
	if b.again {
		return nil
	}
	if err := w.listChanges(ctx, tx, r, b); err != nil {
		return err
	}
	var book []payments.Adjustment
	for i := range b.accounts {
		if a := &b.accounts[i]; !a.RolledBack {
			book = append(book, adjustments("reversal", a.Account, -a.Opening-a.CaughtUp,
				"opening balance reversed by the "+rollBackName(r.Branch, r.Number))...)
			if err := w.removeAliases(ctx, tx, a, b.subscriptions); err != nil {
				return err
			}
		}
	}
	if _, err := w.Core.Payments.AdjustAllTx(ctx, tx, book); err != nil {
		return err
	}
	// as_of outdates the extract even if nothing is handed back: a payment and a fee may have cancelled out.
	if _, err := db.Exec(ctx, tx, "mark accounts as rolled back", `UPDATE branch_accounts SET rolled_back = true, note = '', as_of = $2
		WHERE account = ANY($1::TEXT[])`, b.ids, w.Now()); err != nil {
		return err
	}
	if err := execAll(ctx, tx, b.ids, `DELETE FROM branch_services WHERE account = ANY($1::TEXT[])`); err != nil {
		return err
	}
	if err := bank.ForgetImportedPayers(ctx, tx, b.ids); err != nil {
		return err
	}
	if err := w.awaitNumbers(ctx, tx, db.Column(b.accounts, func(a movedAccount) string { return a.Number })); err != nil {
		return err
	}
	if err := changes.Forget(ctx, tx, r.Branch, b.ids...); err != nil {
		return err
	}
	if err := forgetLifetimes(ctx, tx, b.ids); err != nil {
		return err
	}
	err := w.handBack(ctx, tx, rollBackName(r.Branch, r.Number), b)
	for _, a := range b.accounts {
		opening, since := measure{1, a.Opening + a.CaughtUp}, measure{1, a.HandedBack}
		err = errors.Join(err, r.Result.add("reversed", opening, opening), r.Result.add("handed_back", since, since))
	}
	r.Result.count("accounts", len(b.ids))
	r.Result.count("subscriptions", len(b.subscriptions))
	r.Result.count("unconfirmed", len(b.running()))
	return err
}

// removeHistory deletes up to historyBatch rows of the accounts' imported history, and sets again if more may be left.
func (b *waveBatch) removeHistory(ctx context.Context, tx store.Tx) error {
	room := int64(historyBatch)
	for _, statement := range []string{
		`DELETE FROM branch_history WHERE (account, side, source_id) IN (
			SELECT account, side, source_id FROM branch_history WHERE account = ANY($1::TEXT[]) LIMIT $2)`,
		`DELETE FROM branch_records WHERE (account, side, source_id) IN (
			SELECT account, side, source_id FROM branch_records WHERE account = ANY($1::TEXT[]) LIMIT $2)`,
		`DELETE FROM branch_sessions WHERE (account, started_at, line) IN (
			SELECT account, started_at, line FROM branch_sessions WHERE account = ANY($1::TEXT[]) LIMIT $2)`,
	} {
		removed, err := db.Exec(ctx, tx, "remove imported history", statement, b.ids, room)
		if err != nil {
			return err
		}
		room -= removed
	}
	b.again = room == 0
	return nil
}

func (w *worker) removeAliases(ctx context.Context, tx store.Tx, a *movedAccount, all []accounts.Subscription) error {
	links, err := a.links()
	for i := 0; i < len(all) && err == nil; i++ {
		if slices.ContainsFunc(links, func(k link) bool { return k.Alias && k.ID == all[i].ID }) {
			err = loginrules.RemoveAlias(ctx, w.Env, tx, w.branch.Region, strings.TrimSuffix(all[i].Login, w.branch.uniqueLogin("")))
		}
	}
	return err
}

// handBack brings accounts to zero, and frees the logins of their terminated subscriptions.
func (s *service) handBack(ctx context.Context, tx store.Tx, name string, b *waveBatch) error {
	balances, err := s.Core.Payments.BalancesTx(ctx, tx, b.ids)
	if err != nil {
		return err
	}
	var book []payments.Adjustment
	var changed []*movedAccount
	for i := range b.accounts {
		a := &b.accounts[i]
		if rest := balances[a.Account].Balance; rest != 0 {
			a.HandedBack, changed = a.HandedBack+rest, append(changed, a)
			book = append(book, adjustments(s.NewID(), a.Account, -rest, "handed back to the old system by the "+name)...)
		}
	}
	if _, err := s.Core.Payments.AdjustAllTx(ctx, tx, book); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "note what was handed back", `UPDATE branch_accounts AS b SET handed_back = t.amount, as_of = $3
		FROM unnest($1::TEXT[], $2::INT8[]) AS t (account, amount) WHERE b.account = t.account`,
		db.Column(changed, func(a *movedAccount) string { return a.Account }),
		db.Column(changed, func(a *movedAccount) int64 { return int64(a.HandedBack) }), s.Now()); err != nil {
		return err
	}
	return s.Core.Imports.ReleaseLoginsTx(ctx, tx, b.ids)
}

type lateArgs struct {
	Branch string    `json:"Branch"`
	Wave   int64     `json:"Wave"`
	Since  time.Time `json:"Since"` // the end of the roll-back
	Sold   int64     `json:"Sold"`  // the same by the clock of subscriptions, in Unix microseconds
}

// handBackLater waits longer each time, up to an hour.
func (s *service) handBackLater(ctx context.Context, tx store.Tx, args lateArgs) error {
	wait := min(max(s.Now().Sub(args.Since)/2, time.Second), time.Hour)
	_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: handBackJob, Args: args, RunAt: s.Now().Add(wait)})
	return err
}

// followRollBack is the job that follows a roll-back until the region has closed every subscription.
func (s *service) followRollBack(ctx context.Context, job *jobs.Run) error {
	var args lateArgs
	if err := job.Decode(&args); err != nil {
		return err
	}
	renew := func(ctx context.Context) error {
		return job.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil })
	}
	if _, err := s.refundWave(ctx, &Run{Branch: args.Branch, Number: args.Wave}, renew); err != nil {
		return err
	}
	return jobs.Steps(s.handBackLate)(ctx, job)
}

// handBackLate is a step of followRollBack.
// Progress.Done counts those that it has closed.
func (s *service) handBackLate(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var args lateArgs
	if err := job.Decode(&args); err != nil {
		return err
	}
	b, err := s.readWave(ctx, tx, args.Branch, args.Wave, p.Checkpoint)
	if err != nil {
		return err
	}
	for _, sub := range b.subscriptions {
		if sub.CreatedAt > args.Sold { // staff have put the account to use again
			b.accounts = slices.DeleteFunc(b.accounts, func(a movedAccount) bool { return a.Account == sub.Account })
		} else if p.Total++; sub.ClosedAt != 0 {
			p.Done++
		}
	}
	if err := s.handBack(ctx, tx, rollBackName(args.Branch, args.Wave), &b); err != nil {
		return err
	}
	if p.Checkpoint, p.Finished = b.next, b.next == ""; p.Finished && p.Done < p.Total {
		return s.handBackLater(ctx, tx, args)
	}
	return nil
}
