package suite_test

import (
	"testing"
	"time"

	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
)

// scheduleAsOf040 leaves what a mass change of release 0.4.0 did: a sale without a cause, and a waiver without an order.
func (w massWorld) scheduleAsOf040(id string, days int) (mass.MassChange, changes.Change) {
	w.flatSubscriber(id)
	day := w.Now().AddDate(0, 0, days).Format(time.DateOnly)
	m := w.preview(body{"action": "change_plan", "offering": "new", "when": day, "force": true,
		"list": "subscriptions", "ids": []string{id}})
	var made changes.Change
	w.Post("/v1/service-changes", body{"process": "plan_change", "subscription": id, "offering": "new", "date": day}, &made)
	w.Exec(`UPDATE sales_orders SET cause = '' WHERE id = $1`, made.Order)
	w.Exec(`UPDATE exit_fees SET waived_until = $2 WHERE subscription = $1`, id, made.ScheduledAt.AddDate(0, 0, 31))
	w.Exec(`UPDATE mass_rows SET state = 'scheduled', sales_order = $2, effective_at = $3, due_at = $3, monthly = 10000000
		WHERE mass_change = $1`, m.ID, made.Order, made.ScheduledAt)
	w.Exec(`UPDATE mass_changes SET state = 'running' WHERE id = $1`, m.ID)
	return m, made
}

func TestMassChangesOfAnEarlierReleaseBecomeMoves(t *testing.T) {
	t.Parallel()
	w := massWorld{testkit.Start(t)}
	w.publishFlat("old", "20", "term: {months: 12, exit_fee: 120.00}")
	w.publishFlat("new", "30", "term: {months: 24, exit_fee: 600.00}\none_time: [{name: set-up, price: 50.00}]")
	exitFee := func(id string) string {
		var outlook changes.Outlook
		w.Get("/v1/customers/"+id+"/service-changes", &outlook)
		return outlook.Terms[0].ExitFee
	}
	wantMove := func(made changes.Change) {
		t.Helper()
		w.Equal("the cause", w.Text(`SELECT cause FROM sales_orders WHERE id = $1`, made.Order), "operator")
		w.Want("0", w.Number(`SELECT count(*) FROM contracts WHERE sales_order = $1 AND voided_at IS NULL`, made.Order))
		w.Want("1", w.Number(`SELECT count(*) FROM published.service_discounts WHERE subscription = $1`, made.Subscription))
		w.Equal("the exit fee", exitFee(made.Subscription), "")
	}

	m, _ := w.scheduleAsOf040("withdrawn", 2)
	w.Post(mass.Route+"/"+m.ID+"/cancel", body{}, nil)
	awaitMass(t, w.Client, m.ID, func(m mass.MassChange) bool { return m.State == mass.Cancelled })
	w.Equal("the exit fee after a withdrawal", exitFee("withdrawn"), "120.00")

	_, later := w.scheduleAsOf040("later", 9)
	_, due := w.scheduleAsOf040("due", 2)
	w.SetClock(due.ScheduledAt)
	w.Await("the plan change", func() bool {
		w.answer()
		return w.Number(`SELECT count(activated_at) FROM sales_orders WHERE id = $1`, due.Order) == 1
	})
	wantMove(due)
	w.Equal("new terms", w.Number(`SELECT count(term_ends_at) FROM sales_orders WHERE id = $1`, due.Order), int64(0))

	w.Upgrade("sales.moves") // it does not wait for the order's day
	wantMove(later)
}
