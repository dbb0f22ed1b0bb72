package mass

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	door "meridian/central/office/kit/change"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Actions whose rows come from an acquired branch. Each row is carried out by the ordinary actions, with its own terms.
const (
	CatchUp     = "catch_up"     // applies what has changed in the old system
	ConvertBars = "convert_bars" // turns bars into the pauses and ends that they stand for
)

// Task is one thing to do for an account of a branch.
type Task struct {
	Key                             string // differs whenever the task does
	Customer, Account, Subscription string
	Region, Currency, Offering      string

	What    string
	ByHand  string // what staff do instead, if the task cannot be applied
	Warning string // the task is applied only if the terms accept warnings
	Cancel  string // a scheduled sales order to cancel before the steps
	MadeIn  string // the days in which the old system made the change, if the steps do not reach back to them
	Steps   []MassTerms
}

// NotBackdated is the reason for skipping a task that has MadeIn. The days follow it.
var NotBackdated = web.Mark("the package does not date this change, so choose to apply it from today, and correct any fees for these days yourself")

// Lateness returns NotBackdated with the task's days, if it has any.
func (t *Task) Lateness() string {
	if t.MadeIn == "" {
		return ""
	}
	return NotBackdated + ": " + t.MadeIn
}

// Branches supplies the tasks of CatchUp and ConvertBars.
type Branches interface {
	// Check refuses a branch that the user cannot see.
	Check(ctx context.Context, tx store.Tx, user access.Principal, branch string) error
	// Tasks returns some tasks, and the cursor after them, which is empty at the end.
	Tasks(ctx context.Context, tx store.Tx, terms *MassTerms, after string) ([]Task, string, error)
	// TasksOf returns an account's tasks as they are now.
	TasksOf(ctx context.Context, tx store.Tx, terms *MassTerms, account string) ([]Task, error)
	// Mark notes that a task was applied or withdrawn. command is the command or sales order that may still fail.
	Mark(ctx context.Context, tx store.Tx, branch, account, key, command string, applied bool) error
}

// ServeBranches connects the actions of branches. Call it while the features register.
func (x Waves) ServeBranches(b Branches) { x.s.branches = b }

func branchAction(name string) Action {
	optional := "force only"
	if name == CatchUp {
		optional += " from_today"
	}
	return Action{Name: name, Permission: access.ServicesWrite, unit: corerows.BySubscription,
		required: "branch", optional: optional,
		estimate: (*worker).doTask, tries: true, apply: (*worker).doTask, withdraw: (*worker).withdrawTask}
}

func (s *service) selectBranch(ctx context.Context, tx store.Tx, user access.Principal, t *MassTerms, in *MassSelection) error {
	if in.List+in.Filter+in.File+in.RowsOf != "" || in.All || len(in.IDs) > 0 {
		return fault.Bad("list", in.List, "the branch selects the rows", "leave the selection out, and narrow it with only")
	}
	if t.When != Now {
		return fault.Bad("when", t.When, "this action does not take the field", "omit the field")
	}
	return s.branches.Check(ctx, tx, user, t.Branch)
}

// nextTasks returns the next rows of a branch, and the cursor after them.
func (w *worker) nextTasks(ctx context.Context, after string) (rows []row, next string, _ error) {
	tasks, err := store.Read(ctx, w.DB, "mass.tasks", func(ctx context.Context, tx store.Tx) (tasks []Task, err error) {
		tasks, next, err = w.branches.Tasks(ctx, tx, &w.Terms, after)
		return tasks, err
	})
	return db.Column(tasks, func(t Task) row {
		r := row{MassChange: w.ID, Unit: t.Key, State: Previewing, Customer: t.Customer, Account: t.Account,
			Subscription: t.Subscription, Region: t.Region, Currency: t.Currency, Offering: t.Offering}
		if t.ByHand != "" {
			r.State, r.Note = Skipped, t.ByHand
		} else if len(t.Steps) > 0 {
			r.Target = t.Steps[0].Offering
		}
		return r
	}), next, err
}

// doTask reads a row's task again, so that it never overwrites what was changed since the preview.
func (w *worker) doTask(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.API.CheckScope(ctx, tx, w.user, api.Ref{Field: "account", Kind: api.AccountRef, ID: r.Account}); err != nil {
		return err
	}
	tasks, err := w.branches.TasksOf(ctx, tx, &w.Terms, r.Account)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(tasks, func(t Task) bool { return t.Key == r.Unit })
	if i < 0 {
		return refuse(web.Mark("the change is no longer open"))
	}
	task := &tasks[i]
	if task.ByHand != "" {
		return refuse(task.ByHand)
	}
	if task.MadeIn != "" && !w.Terms.FromToday {
		return refuse(task.Lateness())
	}
	r.Note = "" // of the preview
	if task.Warning != "" {
		if err := w.warn(r, task.Warning); err != nil {
			return err
		}
	}
	if task.Cancel != "" {
		if err := w.cancelOrder(ctx, tx, &row{SalesOrder: task.Cancel}); err != nil {
			return err
		}
	}
	var total money.Amount
	for n, terms := range task.Steps {
		r.Amount = 0
		if err := w.with(terms, n == 0).doStep(ctx, tx, r); err != nil {
			return err
		}
		total += r.Amount
	}
	r.Amount, r.Note = total, cmp.Or(r.Note, task.What)
	if w.State == Previewing {
		r.Command, r.SalesOrder = "", "" // they are rolled back
		return nil
	}
	return w.branches.Mark(ctx, tx, w.Terms.Branch, r.Account, r.Unit, cmp.Or(r.SalesOrder, r.Command), true)
}

// with returns a worker for one step of a task.
func (w *worker) with(terms MassTerms, first bool) *worker {
	terms.When, terms.Reason = cmp.Or(terms.When, Now), w.Terms.Reason
	terms.Force = terms.Force || w.Terms.Force
	step := *w
	step.Terms, step.action = terms, ActionNamed(terms.Action)
	switch {
	case !first && (terms.Action == "unbar" || terms.Action == "resume"):
		step.action.estimate = nil // the step before keeps the service stopped
	case terms.Action == "change_plan":
		step.action.estimate = (*worker).changeAsAgreed
	case terms.Action == "pause" && terms.Until == "":
		step.action.estimate, step.action.tries = (*worker).pauseWithoutEnd, true
	}
	return &step
}

func (w *worker) doStep(ctx context.Context, tx store.Tx, r *row) error {
	if err := permit(w.user, w.action.Name); err != nil {
		return err
	}
	if w.action.estimate != nil {
		if err := w.action.estimate(w, ctx, tx, r); err != nil {
			return err
		}
	}
	if w.action.tries {
		return nil
	}
	if w.action.Permission == access.BalancesAdjust {
		if err := w.spend(ctx, tx, r, access.BalancesAdjust, -r.Amount); err != nil {
			return err
		}
	}
	previewed := r.EffectiveAt
	err := w.action.apply(w, ctx, tx, r)
	r.EffectiveAt = cmp.Or(r.EffectiveAt, previewed)
	return err
}

// changeAsAgreed makes a plan change with the timing of a customer's own. Unlike a move, it waives no exit fee.
func (w *worker) changeAsAgreed(ctx context.Context, tx store.Tx, r *row) (err error) {
	if err := w.changeable(ctx, tx, r); err != nil {
		return err
	}
	in := door.Request{
		Order: feed.Order{Subscription: r.Subscription, Action: feed.ActionChange, Offering: r.Target},
		Cause: orders.ByTakeover, Channel: care.Channel, Sale: &door.Sale{},
	}
	if w.Terms.When != Now {
		in.Sale.Date = w.Terms.When
	}
	if r.EffectiveAt, err = door.Check(ctx, tx, w.Door, in); err != nil {
		return err
	}
	cost, err := w.quote(ctx, tx, r, feed.ActionChange)
	if err != nil {
		return err
	}
	if err := w.checkCost(r, &cost); err != nil {
		return err
	}
	made, err := w.Door.Submit(ctx, tx, in)
	r.Command, r.SalesOrder = made.Command.ID, made.SalesOrder
	return err
}

// pauseWithoutEnd continues a pause to which the old system has set no end. Staff cannot order such a pause themselves.
func (w *worker) pauseWithoutEnd(ctx context.Context, tx store.Tx, r *row) error {
	sub, err := w.Core.Accounts.Subscription(ctx, tx, "id", r.Subscription)
	if err != nil {
		return err
	}
	cost, err := care.PreviewPause(ctx, tx, w.Env, &sub, 0, 0)
	if err != nil {
		return err
	}
	if r.Amount, err = money.Parse(cost.AtStart); err != nil {
		return err
	}
	pause := orders.Pause{Subscription: sub.ID, Cause: feed.PauseHoliday, Reason: w.Terms.Reason}
	made, err := w.Door.Submit(ctx, tx, door.Pause(pause))
	r.Command = made.Command.ID
	return err
}

// creditPastDays gives a row the credit of an end that is imposed, or whose last day is over. The latter also gets its time.
func (w *worker) creditPastDays(ctx context.Context, tx store.Tx, r *row, closing []care.PreviewLine) error {
	zone, err := w.zoneOf(ctx, tx, r.Offering)
	if err != nil {
		return err
	}
	day := w.Terms.day(zone)
	limit := access.BalancesAdjust
	if last := day.AddDate(0, 0, 1).Add(-time.Second); !day.IsZero() && last.Before(w.Now()) {
		r.EffectiveAt, limit = last, access.PaymentsTake
	}
	end := termination.EndAt(r.EffectiveAt, w.Now(), w.Terms.CausedBy)
	if !end.Credits() {
		return nil
	}
	sub, err := w.Core.Accounts.Subscription(ctx, tx, "id", r.Subscription)
	if err != nil {
		return err
	}
	credit, err := w.Billing.EndCredits(ctx, tx, &sub, end, closing)
	if err != nil {
		return err
	}
	r.Amount -= credit.PastDays
	return w.spend(ctx, tx, r, limit, credit.PastDays)
}

// withdrawTask cancels a scheduled termination or plan change. No other step waits for a date.
func (w *worker) withdrawTask(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.cancelOrder(ctx, tx, r); err != nil {
		return err
	}
	return w.branches.Mark(ctx, tx, w.Terms.Branch, r.Account, r.Unit, "", false)
}
