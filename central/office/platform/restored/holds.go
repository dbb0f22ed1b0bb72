package restored

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// HoldsPath is where the API has the holds.
const HoldsPath = "/v1/recovery/holds"

// RestoreHold is one kind of work that a restore has stopped.
type RestoreHold struct {
	Kind       string    `json:"kind"`
	State      string    `enum:"held,released" json:"state"`
	Waiting    int64     `doc:"The vouchers, messages, jobs and so on that wait for the release." json:"waiting"`
	CanDiscard bool      `doc:"The release can drop what may have been sent already." json:"can_discard"`
	ReleasedBy string    `json:"released_by,omitempty"`
	ReleasedAt time.Time `json:"released_at,omitzero"`
}

// Held reports whether the kind waits for its release.
func (h RestoreHold) Held() bool { return h.State == stateHeld }

const stateHeld, stateReleased = "held", "released"

// RestoreHolds is what the last restore has stopped.
type RestoreHolds struct {
	RestoredAt time.Time     `doc:"When the restore was recorded or noticed. Absent if there was none." json:"restored_at,omitzero"`
	BackupAt   time.Time     `doc:"When its backup was made. Absent if another tool restored it." json:"backup_at,omitzero"`
	Items      []RestoreHold `json:"items" nullable:"false"`

	Missing []missingMoney `doc:"What the open findings of kind excess add up to." json:"missing,omitempty" needs:"money:read"`
}

// missingMoney is what regions held, and the restored books lacked, in one currency.
type missingMoney struct {
	Currency string `json:"currency"`
	Amount   string `json:"amount"`
	Accounts int64  `json:"accounts"`
}

func sumMissing(ctx context.Context, tx store.Tx) ([]missingMoney, error) {
	type sum struct {
		Currency string
		Amount   money.Amount
		Accounts int64
	}
	rows, err := db.Rows[sum](ctx, tx, "sum the missing money", `SELECT currency, sum(missing)::INT8 AS amount, count(*) AS accounts
		FROM (SELECT DISTINCT a.id, a.currency, `+corerows.MissingMoney+` AS missing
			FROM restore_findings AS f JOIN published.accounts AS a ON a.id = f.subject WHERE NOT f.reviewed AND f.kind = 'excess') AS t
		GROUP BY currency ORDER BY currency`)
	return db.Column(rows, func(r sum) missingMoney { return missingMoney{r.Currency, r.Amount.String(), r.Accounts} }), err
}

// HoldRelease asks to end a hold.
type HoldRelease struct {
	Kind    string `enum:"staff,cards,vouchers,payouts,background,collections,messages,campaigns,webhooks,reports,mailbox,credit_checks,exports" flag:",required" help:"the {kind}, as meridian ctl recovery holds lists it" json:"kind"`
	Discard *bool  `default:"true" doc:"First drop what may have been sent already. The default is true for messages, campaigns, webhooks and reports." help:"first drop the messages, campaigns, webhooks or reports that may have been sent already" json:"discard,omitempty"`
	Force   bool   `doc:"Release cards although the gateways were not checked, or payments are not booked." help:"release cards although the gateways were not checked, or payments are not booked" json:"force,omitempty"`
}

// ReleasedHold is the result of a release.
type ReleasedHold struct {
	HoldRelease
	Discarded int64 `json:"discarded"`
}

// Restore is what the command that records a restore knows about it.
type Restore = hold.Restore

// Record holds every kind, and ends the console's sessions and the invitations for nodes. It is called when a restore
// is recorded.
func Record(ctx context.Context, tx store.Tx, now time.Time, r Restore) error {
	if err := hold.Begin(ctx, tx, now, r); err != nil {
		return err
	}
	return void(ctx, tx)
}

// Last returns the time of the last restore that was recorded or noticed, or zero.
func Last(ctx context.Context, tx store.Tx) (time.Time, error) { return hold.RestoredAt(ctx, tx) }

// void deletes the core's secrets that work once, or that may have been ended after the backup.
func void(ctx context.Context, tx store.Tx) error {
	if err := cockroach.EndSignIns(ctx, tx); err != nil {
		return err
	}
	return corerows.VoidInvitations(ctx, tx)
}

// notice stores a restore that nobody has recorded.
func (s service) notice(ctx context.Context) error {
	state, err := store.Read(ctx, s.DB, "restored.look", s.Holds.Load)
	if err != nil || !state.Unsaved {
		return err
	}
	return s.DB.Do(ctx, "restored.notice", func(ctx context.Context, tx store.Tx) error {
		state, err := s.Holds.Load(ctx, tx)
		if err != nil || !state.Unsaved {
			return err
		}
		if err := hold.Save(ctx, tx, state); err != nil || state.RestoredAt.IsZero() {
			return err
		}
		if err := void(ctx, tx); err != nil {
			return err
		}
		if err := s.Holds.Void(ctx, tx); err != nil {
			return err
		}
		return s.Core.Access.Record(ctx, tx, access.Audit{Operator: "system", From: "local", Action: "restore noticed", Object: "database"})
	})
}

// held returns the kinds that are held. It returns none if the database fails, which has its own alarms.
func (s service) held(ctx context.Context) (names []string) {
	state, _ := store.Read(ctx, s.DB, "restored.held", s.Holds.Load)
	for _, name := range hold.Names() {
		if state.Holds(name) {
			names = append(names, string(name))
		}
	}
	return names
}

func (s service) holdsProblem(ctx context.Context) error {
	if names := s.held(ctx); len(names) > 0 {
		return fmt.Errorf("held: %s; see %s or meridian ctl recovery holds", strings.Join(names, ", "), home)
	}
	return nil
}

func canDiscard(kinds []hold.Kind) bool {
	return slices.ContainsFunc(kinds, func(k hold.Kind) bool { return k.Discard != nil })
}

func (s service) listHolds(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (RestoreHolds, error) {
	state, err := s.Holds.Load(ctx, tx)
	out := RestoreHolds{RestoredAt: state.RestoredAt, BackupAt: state.BackupAt, Items: []RestoreHold{}}
	if err != nil || state.RestoredAt.IsZero() {
		return out, err
	}
	if out.Missing, err = sumMissing(ctx, tx); err != nil {
		return out, err
	}
	for _, name := range hold.Names() {
		kinds, released := s.Holds.Of(name), state.Released[name]
		item := RestoreHold{Kind: string(name), State: stateReleased, CanDiscard: canDiscard(kinds), ReleasedBy: released.By, ReleasedAt: released.At}
		if state.Holds(name) {
			item.State = stateHeld
			if item.Waiting, err = waiting(ctx, tx, kinds, state.RestoredAt); err != nil {
				return out, err
			}
		}
		out.Items = append(out.Items, item)
	}
	return out, nil
}

func waiting(ctx context.Context, tx store.Tx, kinds []hold.Kind, restoredAt time.Time) (sum int64, _ error) {
	for _, k := range kinds {
		n, err := jobs.CountUnfinished(ctx, tx, k.Jobs...)
		if sum += n; err == nil && k.Waiting != nil {
			n, err = k.Waiting(ctx, tx, restoredAt)
			sum += n
		}
		if err != nil {
			return 0, err
		}
	}
	return sum, nil
}

func (s service) release(ctx context.Context, tx store.Tx, c *api.Call, in HoldRelease) (ReleasedHold, error) {
	name, out := hold.Name(in.Kind), ReleasedHold{HoldRelease: in}
	kinds := s.Holds.Of(name)
	discard := *cmp.Or(in.Discard, new(canDiscard(kinds)))
	state, err := s.Holds.Load(ctx, tx)
	switch c.Object = "recovery/" + in.Kind; {
	case err != nil:
		return out, err
	case !state.Holds(name):
		return out, fault.New(fault.Conflict, "kind", in.Kind, "this kind is not held", "choose one from the list of holds")
	case state.Unsaved:
		return out, fault.New(fault.Conflict, "", "", "the centre has only just noticed the restore", "try again in a moment")
	case discard && !canDiscard(kinds):
		return out, fault.Bad("discard", "", "this kind has nothing to discard", "release it without discard")
	}
	for _, k := range kinds {
		if k.Ready != nil && !in.Force {
			if err := k.Ready(ctx, tx, state); err != nil {
				return out, err
			}
		}
		if k.Discard != nil && discard {
			n, err := k.Discard(ctx, tx, state.RestoredAt)
			if err != nil {
				return out, err
			}
			out.Discarded += n
		}
		if k.Released != nil {
			if err := k.Released(ctx, tx); err != nil {
				return out, err
			}
		}
	}
	if state.Released == nil {
		state.Released = map[hold.Name]hold.Release{}
	}
	state.Released[name] = hold.Release{By: c.User.Login, At: s.Now().UTC()}
	return out, hold.Save(ctx, tx, state)
}
