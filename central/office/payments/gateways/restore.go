package gateways

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/payments/gateways/provider"
)

const (
	checkJob   = "cards.check"
	checkRoute = "/v1/recovery/card-check"
	// checkOverlap reaches back before the backup, for webhooks that were still being repeated then.
	checkOverlap = 3 * day
)

// States of a CardCheck.
const (
	checkNotNeeded = "not_needed"
	checkNeeded    = "needed"
	checkRunning   = "running"
	checkFailed    = "failed"
	checkDone      = "done"
)

// CardCheck is the comparison with the gateways after a restore.
type CardCheck struct {
	State      string    `doc:"not_needed: there was no restore, or no gateway can list its payments." enum:"not_needed,needed,running,failed,done" json:"state"`
	Job        string    `json:"job,omitempty"`
	Error      string    `doc:"Why the last attempt failed." json:"error,omitempty"`
	FinishedAt time.Time `json:"finished_at,omitzero"`
	Booked     int64     `doc:"Payments, refunds and chargebacks that the database lacked." json:"booked"`
	Unbooked   int64     `doc:"Payments that no account has got. GET /v1/card-notices lists them." json:"unbooked"`
}

func (s *service) holdAfterRestore() {
	s.Jobs.Register(jobs.Kind{Name: checkJob, Run: s.check})
	s.Holds.Add(hold.Kind{Name: hold.Cards, Jobs: []string{runJob, chargeJob}, Ready: s.mayRelease})
	revocation.On(s.Revocations, revokedCard,
		func(ctx context.Context, tx store.Tx, account string, _ revocation.Ended) error {
			return s.removeCard(ctx, tx, account)
		})
}

const revokedCard revocation.Kind = "card"

// recordCardEnd keeps a restore from bringing back the card that an account is about to lose, if it has one.
func (s *service) recordCardEnd(ctx context.Context, tx store.Tx, account string) error {
	c, err := readCard(ctx, tx, account)
	if err != nil || c.Account == "" {
		return err
	}
	return s.Revocations.Record(ctx, tx, revokedCard, account, revocation.Ended{})
}

// listers returns the gateways that can say what they have charged. A disabled one counts while it has saved cards,
// because it may be enabled again.
func (s *service) listers(ctx context.Context, tx store.Tx) ([]gateway, error) {
	all, err := s.allGateways(ctx, tx)
	if err != nil {
		return nil, err
	}
	withCards, err := db.Values[string](ctx, tx, "list gateways with saved cards", `SELECT DISTINCT gateway FROM card_tokens`)
	return slices.DeleteFunc(all, func(g gateway) bool {
		_, lists := s.provider(g).(provider.Lister)
		return !lists || !s.admitted(g) || g.Disabled && !slices.Contains(withCards, g.ID)
	}), err
}

func (s *service) checkOf(ctx context.Context, tx store.Tx, state hold.State) (CardCheck, error) {
	out := CardCheck{State: checkNotNeeded, Job: state.CardCheck}
	if state.RestoredAt.IsZero() {
		return out, nil
	}
	gateways, err := s.listers(ctx, tx)
	if err != nil {
		return out, err
	}
	out.Unbooked, err = db.Value[int64](ctx, tx, "count unbooked payments", `SELECT count(*) FROM card_notices
		WHERE problem <> '' AND NOT dismissed AND kind = 'paid'`)
	if err != nil || len(gateways) == 0 {
		return out, err
	}
	if out.State = checkNeeded; out.Job == "" {
		return out, nil
	}
	job, err := s.Jobs.Get(ctx, tx, out.Job)
	switch out.Booked, out.Error = job.Done, job.Error; {
	case fault.Is(err, fault.NotFound): // it is so old that it was deleted
		return out, nil
	case job.State == jobs.Done:
		out.State, out.FinishedAt = checkDone, job.FinishedAt.UTC()
	case job.FinishedAt != nil || job.Error != "":
		out.State = checkFailed
	default:
		out.State = checkRunning
	}
	return out, err
}

func (s *service) getCheck(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (CardCheck, error) {
	state, err := s.Holds.Load(ctx, tx)
	if err != nil {
		return CardCheck{}, err
	}
	return s.checkOf(ctx, tx, state)
}

func (s *service) startCheck(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (CardCheck, error) {
	state, err := s.Holds.Load(ctx, tx)
	if err != nil {
		return CardCheck{}, err
	}
	if state.RestoredAt.IsZero() || state.Unsaved {
		return CardCheck{}, fault.New(fault.Conflict, "", "", "no restore is recorded", "after a restore with other tools, run meridian restore --record")
	}
	last, err := s.checkOf(ctx, tx, state)
	if c.Object = "recovery/cards"; err != nil || last.State == checkRunning || last.State == checkNotNeeded {
		return last, err
	}
	if last.State == checkFailed { // the new job takes its place
		if _, err := s.Jobs.Cancel(ctx, tx, last.Job); err != nil && !fault.Is(err, fault.Conflict) {
			return last, err
		}
	}
	var since time.Time
	if !state.BackupAt.IsZero() {
		since = state.BackupAt.Add(-checkOverlap)
	}
	ids, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: checkJob, Args: since})
	if err != nil {
		return last, err
	}
	state.CardCheck = ids[0]
	return CardCheck{State: checkRunning, Job: ids[0], Unbooked: last.Unbooked}, hold.Save(ctx, tx, state)
}

// mayRelease refuses while a saved card might pay an invoice that was paid after the backup.
func (s *service) mayRelease(ctx context.Context, tx store.Tx, state hold.State) error {
	switch check, err := s.checkOf(ctx, tx, state); {
	case err != nil || check.State == checkNotNeeded:
		return err
	case check.State != checkDone:
		return fault.New(fault.Conflict, "force", "", "the gateways have not been checked for charges after the backup",
			"check them first, or compare their payments yourself and force the release")
	case check.Unbooked > 0:
		return fault.New(fault.Conflict, "force", "", "some card payments have no account",
			"enter them and mark them as dealt with, or force the release")
	case !state.BackupAt.IsZero() && check.FinishedAt.Sub(state.BackupAt) > provider.ListWindow:
		return fault.New(fault.Conflict, "force", "", "the backup is older than the 30 days that the check covers",
			"compare the earlier payments yourself and force the release")
	}
	return nil
}

// check books what the gateways have reported since an instant. Booking a notice again changes nothing.
func (s *service) check(ctx context.Context, r *jobs.Run) error {
	var since time.Time
	if err := r.Decode(&since); err != nil {
		return err
	}
	gateways, err := store.Read(ctx, s.DB, "cards.listers", s.listers)
	for _, g := range gateways {
		if failure := s.checkGatewaySince(ctx, r, g, since); failure != nil {
			err = errors.Join(err, fmt.Errorf("gateway %s: %w", g.ID, failure))
		}
	}
	return err
}

func (s *service) checkGatewaySince(ctx context.Context, r *jobs.Run, g gateway, since time.Time) error {
	lister, _ := s.provider(g).(provider.Lister)
	holders, err := s.cardHolders(ctx, g.ID)
	for cursor, more := "", true; more && err == nil; more = cursor != "" {
		var notices []provider.Notice
		if notices, cursor, err = lister.List(ctx, since, cursor); err != nil {
			return err
		}
		err = r.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
			for _, n := range notices {
				booked, err := s.catchUp(ctx, tx, g.ID, n, holders[n.Card])
				if err != nil {
					return err
				}
				p.Done += booked
			}
			return nil
		})
	}
	return err
}

// cardHolders returns the accounts of a gateway's saved cards, by token.
func (s *service) cardHolders(ctx context.Context, gateway string) (map[string]string, error) {
	cards, err := store.Read(ctx, s.Reports, "cards.holders", func(ctx context.Context, tx store.Tx) ([]card, error) {
		return db.Rows[card](ctx, tx, "list saved cards", selectCards+`WHERE gateway = $1`, gateway)
	})
	holders := make(map[string]string, len(cards))
	for _, c := range cards {
		token, err := s.DataKey.Open(sealedCard, c.Account, c.Sealed)
		if err != nil {
			return nil, err
		}
		holders[string(token)] = c.Account
	}
	return holders, err
}

// catchUp applies a listed notice, and returns how many notices that has booked. holder is the account that has saved
// the notice's card, if any.
func (s *service) catchUp(ctx context.Context, tx store.Tx, gateway string, n provider.Notice, holder string) (int64, error) {
	booked := func() (int64, error) {
		return db.Value[int64](ctx, tx, "count booked notices", `SELECT count(*) FROM card_notices
			WHERE payment = $1 AND gateway = $2 AND problem = ''`, n.Payment, gateway)
	}
	before, err := booked()
	if err == nil && n.Kind == provider.Paid && holder != "" {
		err = s.adoptCharge(ctx, tx, gateway, n, holder)
	}
	if err == nil {
		err = s.apply(ctx, tx, gateway, n)
	}
	if err != nil {
		return 0, err
	}
	after, err := booked()
	return after - before, err
}

// adoptCharge stores the automatic payment of a charge that the restore has lost, so that its notice finds the account.
func (s *service) adoptCharge(ctx context.Context, tx store.Tx, gateway string, n provider.Notice, account string) error {
	if known, err := linkOf(ctx, tx, gateway, n.Ref); err != nil || known.ID != "" {
		return err
	}
	dealtWith, err := db.Value[bool](ctx, tx, "find a dismissed notice", `SELECT EXISTS (SELECT 1 FROM card_notices
		WHERE payment = $1 AND gateway = $2 AND kind = 'paid' AND dismissed)`, n.Payment, gateway)
	if err != nil || dealtWith {
		return err
	}
	open, err := openInvoices(ctx, tx, account)
	if err != nil {
		return err
	}
	l := link{Gateway: gateway, Account: account, Amount: n.Amount, Currency: n.Currency, Automatic: true}
	if at := slices.IndexFunc(open, func(v invoices.Invoice) bool { return v.Number == n.Description }); at >= 0 {
		l.Invoice, l.InvoiceNumber = open[at].ID, open[at].Number
	}
	if err := s.addLink(ctx, tx, &l); err != nil {
		return err
	}
	return addCheckout(ctx, tx, l, n.Ref)
}

// refuseHeld refuses a payment link from before a restore, which may have been paid since the backup.
func (s *service) refuseHeld(ctx context.Context, l link) error {
	return s.DB.View(ctx, "cards.held", func(ctx context.Context, tx store.Tx) error {
		return s.Holds.RefuseOld(ctx, tx, hold.Cards, l.CreatedAt)
	})
}
