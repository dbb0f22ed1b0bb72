package changes

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/feed"
)

const (
	correctionJob     = "sales.correction"
	correctionCommand = "correction-" // with a correction's id, it names the order whose answer that waits for
	correctionRetry   = time.Minute   // while the account cannot get a credit note
)

// correctionRow is a correction as it is stored.
type correctionRow struct {
	Account      string `json:"account"`
	Subscription string `json:"subscription"`
	ID           string `json:"id"`

	Mistake     change.Mistake `json:"-"`
	Successor   string         `json:"successor,omitempty"`
	Termination string         `json:"-"`
	CreatedAt   time.Time      `json:"-"`
	CreatedBy   string         `json:"-"`
	Settlement  settlement     `json:"-"`
}

// settlement is what a correction's job has to do.
type settlement struct {
	Services []runs.Settlement `json:"services"`
	Outcome  outcome           `json:"outcome"`
}

// keepCorrection stores a correction, and has it settled at once unless it awaits its region.
func (s *service) keepCorrection(ctx context.Context, tx store.Tx, row *correctionRow, c *correction, awaited bool) error {
	work := settlement{db.Column(c.services, func(x *corrected) runs.Settlement { return x.settlement }), c.outcome}
	text, err := json.Marshal(work)
	if err != nil {
		return fmt.Errorf("encode the correction of service %s: %w", row.Subscription, err)
	}
	for i, x := range c.services {
		mistake := c.mistake
		if i > 0 && x.successor == "" {
			continue
		}
		if i > 0 { // an add-on that comes back
			mistake, text = change.WrongEnd, []byte("{}")
		}
		err := db.Insert(ctx, tx, "store a correction", `INSERT INTO service_corrections
			(account, subscription, id, mistake, successor, termination, settlement, created_at, created_by)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`, row.Account, x.old.ID, row.ID, string(mistake),
			x.successor, row.Termination, string(text), row.CreatedAt, access.AuthorsOf(ctx).Author)
		if err != nil {
			return err
		}
	}
	if awaited {
		return nil
	}
	_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: correctionJob, Args: row})
	return err
}

// watchCorrections has a correction settled when its region has answered.
func (s *service) watchCorrections(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		id, awaited := strings.CutPrefix(c.Order, correctionCommand)
		if !awaited || strings.Contains(id, "/") || c.Kind != observe.OrderExecuted && c.Kind != observe.OrderRefused {
			continue
		}
		row := correctionRow{Account: c.Account, Subscription: c.Subscription, ID: id}
		if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: correctionJob, Args: row}); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) settleCorrection(ctx context.Context, job *jobs.Run) error {
	var key correctionRow
	if err := job.Decode(&key); err != nil {
		return err
	}
	if err := s.awaitSuccessor(ctx, key.Successor); err != nil {
		return err
	}
	collected, err := s.Billing.CollectUsage(ctx, key.Account)
	if err != nil {
		return err
	}
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		rows, err := db.Rows[correctionRow](ctx, tx, "read a correction", `SELECT account, subscription, id, mistake,
				successor, created_at, created_by, settlement::JSONB AS settlement
			FROM service_corrections WHERE account = $1 AND subscription = $2 AND id = $3 AND settled_at IS NULL`,
			key.Account, key.Subscription, key.ID)
		if len(rows) == 0 { // another system may give its own order such an id
			return err
		}
		ready, err := s.canSettle(ctx, tx, &rows[0])
		if err != nil {
			return err
		}
		if collected && ready {
			return s.settle(ctx, tx, &rows[0])
		}
		_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: correctionJob, Args: key, RunAt: s.Now().Add(correctionRetry)})
		return err
	})
}

// awaitSuccessor gives a region a moment to begin a new subscription, so that an invoice has its first fees too.
func (s *service) awaitSuccessor(ctx context.Context, id string) error {
	const tries, pause = 20, 100 * time.Millisecond
	if id == "" {
		return nil
	}
	sub, err := store.Read(ctx, s.DB, "sales.successor", func(ctx context.Context, tx store.Tx) (accounts.Subscription, error) {
		return s.Core.Accounts.Subscription(ctx, tx, "subscription", id)
	})
	for n := 0; n < tries && err == nil; n++ {
		if body, silent := s.Core.Regions.Ask(ctx, sub.Home, feed.QueryLive, id); silent != nil || len(body) > 0 {
			break
		}
		time.Sleep(pause)
	}
	return err
}

func (s *service) canSettle(ctx context.Context, tx store.Tx, row *correctionRow) (bool, error) {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", row.Subscription)
	if err != nil || row.Mistake != change.WrongPause && !sub.Terminated {
		return false, err
	}
	standing, err := runs.StandingWithout(ctx, tx, row.Account, nil)
	if err != nil || standing.Held {
		return false, err
	}
	return entities.Confirmed(ctx, tx, entities.CreditNote)
}

// settle books a correction's credit notes and charges in the name of its author, and tells the customer.
func (s *service) settle(ctx context.Context, tx store.Tx, row *correctionRow) error {
	ctx, err := giveaway.Resume(ctx, tx, giveaway.Backdating, giveaway.CorrectionOf(row.ID), row.Account)
	if err != nil {
		return err
	}
	for i := range row.Settlement.Services {
		if err := s.Billing.Settle(ctx, tx, &row.Settlement.Services[i]); err != nil {
			return err
		}
	}
	open, due, err := s.Billing.OpenSince(ctx, tx, row.Account, row.CreatedAt)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "settle a correction", `UPDATE service_corrections SET settled_at = $3
		WHERE account = $1 AND id = $2`, row.Account, row.ID, s.Now())
	if err != nil {
		return err
	}
	o := row.Settlement.Outcome
	data := map[string]string{"mistake": string(row.Mistake), "corrected": row.Subscription, "result": o.Result,
		"offering": o.Offering, "from": o.From, "until": o.Until}
	if open > 0 {
		data["due"] = due.Format(time.DateOnly)
	}
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	return s.Events.Emit(ctx, tx, events.Event{Kind: events.ServiceCorrected, Account: row.Account, Actor: row.CreatedBy,
		Subscription: cmp.Or(row.Successor, row.Subscription), Amount: open, Data: data})
}

// takesSaleBack reports whether a termination is that of a correction, which has its own message.
func takesSaleBack(ctx context.Context, tx store.Tx, account, termination string) (bool, error) {
	return db.Value[bool](ctx, tx, "look for a termination's correction",
		`SELECT EXISTS (SELECT 1 FROM service_corrections WHERE account = $1 AND termination = $2)`, account, termination)
}
