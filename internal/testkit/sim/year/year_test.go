//meridian:norace

package year

import (
	"context"
	"errors"
	"flag"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

const fullSize, fullDays = 300, 367

var (
	size = flag.Int("accounts", fullSize, "how many accounts the year has; at least 30")
	days = flag.Int("days", fullDays, "after how many days the year ends")
	seed = flag.Uint64("seed", 1, "the seed of the year")

	firstDay = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

//meridian:deep
func TestDeepBillingYear(t *testing.T) {
	const morning = 9 * time.Hour
	w := newWorld(t, firstDay.Add(morning))
	w.populate(*size)
	w.topUp(1)
	for n := 0; n < *days && !t.Failed(); n++ {
		day := firstDay.AddDate(0, 0, n)
		w.advance(day.Add(morning + time.Minute))
		w.exchange()
		w.work(day)
		w.topUp(25)
		for range len(w.accounts)/75 + 1 {
			w.serve(pick(w, w.accounts))
		}
		w.exchange()
		w.evening(day)
	}
	if !t.Failed() {
		w.finish()
	}
	t.Log(w.seen)
	if *size < fullSize || *days < fullDays || t.Failed() {
		return
	}
	want := []string{"plan change", "pause", "move", "transfer made", "to prepaid", "to postpaid", "new limit",
		"promised payment", "manual_charge", "manual_credit",
		"write_off", "payout", "chargeback", "write-off", "debit note", "partial credit note", "full credit note", "pro-forma", "re-rated down", "re-rated up",
		"overrun owed", "overrun absorbed", "release", "discard", "final invoice", "off-cycle invoice",
		"prepaid and paid", "killed run", "run without a region"}
	for _, k := range []journal.Kind{
		journal.KindOwed, journal.KindCredit, journal.KindBonus, journal.KindBonusBack, journal.KindExpired,
		journal.KindBorrowed, journal.KindReleased,
	} {
		want = append(want, k.String())
	}
	for _, what := range want {
		if w.seen[what] == 0 {
			t.Errorf("the year had no %s", what)
		}
	}
}

// work does what the calendar has for a day. South is offline for longer than a scheduled run waits, and north for less.
func (w *world) work(day time.Time) {
	north, south := w.regions[0], w.regions[1]
	switch day.Format("01-02") {
	case "03-20":
		w.rerate(1, "1.119", "0.301")
	case "05-02":
		w.killRun()
	case "06-27":
		south.disconnect()
	case "07-05":
		w.bill()
		w.closeMonths(6)
	case "07-07":
		south.connect()
	case "08-20":
		w.rerate(2, "1.493", "0.577")
	case "09-29":
		north.disconnect()
	case "10-03":
		north.connect()
		w.exchange()
		w.bill()
	case "11-08":
		w.rebuild()
	}
	if slices.Contains([]int{2, 11, 17}, day.Day()) {
		w.bill()
		if day.Day() == 17 {
			w.terminate()
		}
		w.checkMoney()
		if day.Day() == 2 && day.Month()%3 == 1 {
			w.verify()
		}
		w.payInvoices()
		w.correct()
	}
}

// schedule turns scheduled billing on or off. It is on only while the test waits for it, so that the year repeats.
func (w *world) schedule(on bool) { w.Post("/v1/billing/settings", fields{"scheduled": on}, nil) }

func (w *world) startRun() {
	w.schedule(true)
	_, err := w.Server.Office().Billing.Schedule(w.t.Context())
	w.must(err)
}

// bill runs the cycles that have ended, and an off-cycle invoice.
func (w *world) bill() {
	w.settle()
	w.startRun()
	w.finishRun()
	if a := pick(w, w.accounts); w.try("off-cycle invoice", a.path("invoices"), fields{}, nil) {
		w.checkCutOffs()
	}
	w.settle()
}

// finishRun waits for the newest run, and decides on what it has held.
func (w *world) finishRun() {
	w.settle()
	w.schedule(false)
	var list struct{ Items []runs.Run }
	w.Get("/v1/billing/runs?limit=1", &list)
	run := list.Items[0]
	if run.State != runs.Done || run.Failed > 0 || run.Done != int64(len(w.accounts)) {
		w.t.Fatalf("the run ended as %+v: %v", run, rows[struct{ Problem string }](w, `SELECT problem FROM billing_run_items WHERE problem <> ''`))
	}
	for _, r := range w.regions {
		if r.offline.IsZero() || !run.Until.After(r.offline) {
			continue
		}
		if w.seen["run without a region"]++; !slices.Contains(run.Incomplete, r.name) || run.CreatedAt.Before(run.Until.AddDate(0, 0, 3)) {
			w.errorf("the run did not wait for %s, or does not say that it is incomplete: %+v", r.name, run)
		}
	}
	for _, d := range rows[document](w, `SELECT id FROM invoices WHERE state = 'draft' ORDER BY account`) {
		decision := "release"
		if run.Cycles && w.seen["release"] > 4*w.seen["discard"] {
			decision = "discard"
			w.byID[rows[document](w, `SELECT account FROM invoices WHERE id = $1`, d.ID)[0].Account].discarded = true
		}
		w.Post("/v1/billing/drafts/"+d.ID+"/"+decision, fields{}, nil)
		w.seen[decision]++
	}
	w.checkCutOffs()
}

// killRun lets the server commit nothing once a run has issued its first batch, and starts another server.
func (w *world) killRun() {
	w.settle()
	const issued = `SELECT count(*) FROM invoices`
	before, database := w.number(issued), w.Env.DB
	var dead atomic.Bool
	hook := commitHook(func(op string) error {
		if op == "jobs.step" && !dead.Load() {
			n, err := store.Read(w.t.Context(), database, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
				return db.Value[int64](ctx, tx, "test", issued)
			})
			dead.CompareAndSwap(false, err == nil && n > before)
		}
		if dead.Load() {
			return errors.New("the server is dead")
		}
		return nil
	})
	w.onCommit.Store(&hook)
	w.startRun()
	const unfinished = `SELECT count(*) FROM billing_run_parts WHERE finished_at IS NULL`
	testkit.Eventually(w.t, "the run is killed, or is too small for that", func() bool {
		return dead.Load() || w.number(issued) > before && w.number(unfinished) == 0
	})
	if w.number(unfinished) > 0 {
		w.seen["killed run"]++
	}
	w.Server.Close()
	w.onCommit.Store(nil)
	w.wait(time.Minute) // past the jobs' leases
	w.Centre = testkit.Serve(w.t, w.Config)
	for _, r := range w.regions {
		r.connect()
	}
	w.finishRun()
	w.verify()
}

// terminate ends some services, expects their final invoices, and pays out what is left.
func (w *world) terminate() {
	w.schedule(true)
	var leaving []*account
	for range len(w.accounts)/100 + 1 {
		if a := pick(w, w.accounts); !a.steady && !a.ended && w.try("termination", "/v1/orders", fields{"subscription": a.id, "action": "terminate"}, nil) {
			a.ended, leaving = true, append(leaving, a)
		}
	}
	w.exchange()
	w.wait(20 * time.Minute)
	w.exchange()
	w.settle()
	w.schedule(false)
	sums := w.sums()
	for _, a := range leaving {
		if a.payer == a && !slices.ContainsFunc(w.accounts, func(b *account) bool { return b != a && b.payer == a }) {
			w.seen["final invoice"]++
			w.checkBilled(a, sums, forever)
		}
		w.payOut(a)
	}
	w.checkCutOffs()
	w.settle()
}

func (w *world) closeMonths(last time.Month) {
	for m := range int(last) {
		path := "/v1/books/periods/" + firstDay.AddDate(0, m, 0).Format("2006-01") + "/close"
		testkit.Eventually(w.t, "the month closes", func() bool { return w.try("closed month", path, fields{"without_waiting": true}, nil) })
	}
}

// rebuild settles first, because a bonus that arrives during a rebuild is allocated only by the next daily job.
func (w *world) rebuild() {
	w.settle()
	w.Post("/v1/projections/rebuild", fields{}, nil)
	w.settle()
	w.checkMoney()
}

// finish bills all that is left and checks everything. Then every debt is paid.
func (w *world) finish() {
	for _, r := range w.regions {
		r.connect()
	}
	w.wait(3 * time.Hour)
	w.exchange()
	w.settle()
	w.Post("/v1/billing/runs", fields{"until": "now"}, nil)
	w.finishRun()
	w.settle()
	sums := w.sums()
	for _, a := range w.accounts {
		w.checkBilled(a, sums, forever)
	}
	w.checkMoney()
	w.checkSteadyFees()
	w.checkNumbers()
	w.checkDocuments()
	w.checkBooks()

	var list []payments.Deposit
	const openItems = `SELECT number, account, open FROM invoices WHERE open > 0 ORDER BY account, created_at`
	for _, d := range rows[document](w, openItems) { // by number, or fractions of a cent on older invoices would take their part
		list = append(list, payments.Deposit{Account: d.Account, Amount: d.Open, Reference: d.Number})
	}
	w.deposit(list)
	w.exchange()
	w.settle()
	if left := rows[document](w, openItems); len(left) > 0 {
		w.errorf("every invoice was paid, and these are open: %v", left)
	}
	w.checkMoney()
	w.checkService()
	w.verify()
}
