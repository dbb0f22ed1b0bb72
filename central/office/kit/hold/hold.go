// Package hold stops, after a restore of the database, whatever acts on the outside world or can be spent twice.
//
// A restored database does not know what was sent, charged or paid out after its backup. Each feature that could repeat
// such a thing adds a Kind, and waits while that kind is held. Every other job and loop waits under Background, unless
// it is one of the exceptions. Package restored lets a person release the kinds. A sandbox sends nothing out, so it
// holds nothing.
package hold

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/settings"
)

// Name names a kind.
type Name string

// The kinds.
const (
	Staff        Name = "staff"
	Cards        Name = "cards"
	Vouchers     Name = "vouchers"
	Payouts      Name = "payouts"
	Collections  Name = "collections"
	Messages     Name = "messages"
	Campaigns    Name = "campaigns"
	Webhooks     Name = "webhooks"
	Reports      Name = "reports"
	Mailbox      Name = "mailbox"
	CreditChecks Name = "credit_checks"
	Exports      Name = "exports"
	Background   Name = "background"
)

// ErrHeld is wrapped by the error of whatever meets a hold. A job that returns it waits, and has not failed.
var ErrHeld = errors.New("on hold after a restore")

// Names lists the kinds in the order in which to release them.
func Names() []Name {
	return []Name{Staff, Cards, Vouchers, Payouts, Background, Collections, Messages, Campaigns, Webhooks, Reports,
		Mailbox, CreditChecks, Exports}
}

// Kind is what one feature holds under a name. All other fields are optional.
type Kind struct {
	Name Name
	Jobs []string // kinds of jobs that do not start
	// Waiting counts what waits besides the jobs.
	Waiting func(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error)
	// Discard drops what may have been sent already, and returns how much that was.
	Discard func(ctx context.Context, tx store.Tx, restoredAt time.Time) (int64, error)
	// Ready returns a fault while a release is known to be unsafe.
	Ready func(ctx context.Context, tx store.Tx, s State) error
	// Released is called in the transaction of the release.
	Released func(ctx context.Context, tx store.Tx) error
}

// LastNumber is the last document that a series issued before a restore.
type LastNumber struct {
	Entity string `json:"entity" maxLength:"64"`
	Kind   string `enum:"invoice,credit_note,debit_note,pro_forma" json:"kind"`
	Last   int64  `doc:"The counter value, such as 101 for INV-2027-000101." json:"last"`
	Year   int    `doc:"Of a series that restarts each year. Default: this year." json:"year,omitempty"`
}

// Holds knows the kinds.
type Holds struct {
	// ConfirmSeries ends the wait of all number series, and returns how many waited. Those that last does not name
	// must have lost no document, which noOther asserts. The owner of the series sets it.
	ConfirmSeries func(ctx context.Context, tx store.Tx, by string, last []LastNumber, noOther bool) (int, error)
	// JobKinds lists all kinds of jobs. The owner of the queue sets it.
	JobKinds func() []string

	sandbox bool
	now     func() time.Time
	kinds   []Kind
	voids   []func(context.Context, store.Tx) error
}

// New returns holds without kinds.
func New(sandbox bool, now func() time.Time) *Holds { return &Holds{sandbox: sandbox, now: now} }

// OnRestore has void called for a restore that the centre notices by itself. It deletes what is cheaper to replace than
// to hold, such as sign-in codes. The command that records a restore must call it too.
func (h *Holds) OnRestore(void func(context.Context, store.Tx) error) {
	h.voids = append(h.voids, void)
}

// Add adds a kind while the features register. Several features may add to one name.
func (h *Holds) Add(k Kind) { h.kinds = append(h.kinds, k) }

// Of returns what was added under a name.
func (h *Holds) Of(name Name) []Kind {
	kinds := slices.DeleteFunc(slices.Clone(h.kinds), func(k Kind) bool { return k.Name != name })
	if name == Background {
		jobs := slices.DeleteFunc(h.JobKinds(), func(job string) bool { return h.nameOf(job) != Background })
		kinds = append(kinds, Kind{Name: Background, Jobs: jobs})
	}
	return kinds
}

// nameOf returns the kind that holds a job, or "" for an exception.
func (h *Holds) nameOf(job string) Name {
	if i := slices.IndexFunc(h.kinds, func(k Kind) bool { return slices.Contains(k.Jobs, job) }); i >= 0 {
		return h.kinds[i].Name
	}
	if Continues(job) {
		return ""
	}
	return Background
}

// Release says who ended a hold.
type Release struct {
	By string    `json:"by"`
	At time.Time `json:"at"`
}

// State is the last restore.
type State struct {
	Copy       string           `json:"copy"`        // of the database that this was written in
	Covers     int64            `json:"covers"`      // regions' reports until this time (Unix microseconds) are no new restore
	Failover   int64            `json:"failover"`    // corerows.Copy.Failover at that time; a later one is always a new restore
	RestoredAt time.Time        `json:"restored_at"` // zero if there was none
	BackupAt   time.Time        `json:"backup_at"`   // zero if it is not known
	Released   map[Name]Release `json:"released"`
	CardCheck  string           `json:"card_check"` // the job that last asked the gateways
	Background bool             `json:"background"` // false for a restore under a release without that kind
	Staff      StaffState       `json:"staff"`
	Region     string           `json:"region"` // whose node was restored too

	// Unsaved says that the database shows more than is stored: this is its first start, or a restore nobody recorded.
	Unsaved bool `json:"-"`
}

// StaffState says whether staff must wait after a restore. It is empty if they need not.
type StaffState string

// The states of the staff.
const (
	StaffUnchecked StaffState = "unchecked" // no server has looked at its file of revocations yet
	StaffUnproven  StaffState = "unproven"  // the same, and no file can be trusted
	StaffWaiting   StaffState = "waiting"
)

// Holds reports whether a kind is held.
func (s State) Holds(name Name) bool {
	if _, released := s.Released[name]; released || s.RestoredAt.IsZero() {
		return false
	}
	return (name != Background || s.Background) && (name != Staff || s.Staff != "")
}

// StaffUndecided reports whether a server has yet to decide if staff must wait.
func (s State) StaffUndecided() bool { return s.Holds(Staff) && s.Staff != StaffWaiting }

// reportsWithin is how long after a restore the regions' reports of lost history are taken to be about that restore.
// A region that connects late, or again and again, then does not undo the releases.
const reportsWithin = 24 * time.Hour

func row() settings.Row {
	return settings.Row{Table: "restore_holds", Column: "state", Key: settings.Key{"id": "last"}}
}

func identity(c corerows.Copy) string { return c.Table + " " + c.Server }

func restoredAt(c corerows.Copy, now time.Time) State {
	return State{Copy: identity(c), Covers: max(now.UnixMicro(), c.Reported) + reportsWithin.Microseconds(),
		Failover: c.Failover, RestoredAt: now.UTC().Truncate(time.Microsecond), Background: true, Staff: StaffUnchecked}
}

// Load returns the state. A restore that shows in the database counts from now, even before it is saved.
func (h *Holds) Load(ctx context.Context, tx store.Tx) (State, error) {
	if h.sandbox {
		return State{}, nil
	}
	s, err := settings.Load(ctx, tx, row(), State{})
	if err != nil {
		return s, err
	}
	c, err := corerows.Identify(ctx, tx)
	switch {
	case err != nil:
		return s, err
	case s.Copy == "":
		s = State{Copy: identity(c), Covers: c.Reported, Failover: c.Failover}
	case s.Copy != identity(c) || c.Reported > s.Covers || c.Failover > s.Failover:
		s = restoredAt(c, h.now())
	default:
		return s, nil
	}
	s.Unsaved = true
	return s, nil
}

// Mark is a SELECT whose value changes whenever the result of Load does.
const Mark = `SELECT coalesce((SELECT state FROM restore_holds WHERE id = 'last'), '') || ` + corerows.CopyMark

// RestoredAt returns the time of the last restore that was saved, or zero.
func RestoredAt(ctx context.Context, tx store.Tx) (time.Time, error) {
	s, err := settings.Load(ctx, tx, row(), State{})
	return s.RestoredAt, err
}

// Save stores the state.
func Save(ctx context.Context, tx store.Tx, s State) error { return settings.Save(ctx, tx, row(), s) }

// Restore describes a restore that is being recorded.
type Restore struct {
	BackupAt time.Time // zero if it is not known
	Region   string    // whose only node was restored too; other regions send back what the centre has lost
	// WithFiles says that the server's files may have gone back with the database, as in a snapshot of the machine.
	WithFiles bool
}

// Begin holds every kind.
func Begin(ctx context.Context, tx store.Tx, now time.Time, r Restore) error {
	c, err := corerows.Identify(ctx, tx)
	if err != nil {
		return err
	}
	s := restoredAt(c, now)
	s.BackupAt, s.Region = r.BackupAt, r.Region
	if r.WithFiles {
		s.Staff = StaffUnproven
	}
	return Save(ctx, tx, s)
}

// Void runs what OnRestore was given.
func (h *Holds) Void(ctx context.Context, tx store.Tx) error {
	for _, void := range h.voids {
		if err := void(ctx, tx); err != nil {
			return err
		}
	}
	return nil
}

// Held reports whether a kind is held.
func (h *Holds) Held(ctx context.Context, tx store.Tx, name Name) (bool, error) {
	s, err := h.Load(ctx, tx)
	return s.Holds(name), err
}

// Refuse returns a fault while a kind is held.
func (h *Holds) Refuse(ctx context.Context, tx store.Tx, name Name) error {
	return h.RefuseOld(ctx, tx, name, time.Time{})
}

// RefuseOld is Refuse for something that was made at an instant. It admits what was made after the restore. Customers
// see the fault too.
func (h *Holds) RefuseOld(ctx context.Context, tx store.Tx, name Name, made time.Time) error {
	if s, err := h.Load(ctx, tx); err != nil || !s.Holds(name) || made.After(s.RestoredAt) {
		return err
	}
	return errors.Join(ErrHeld, fault.New(fault.Conflict, "", "", "this is on hold after a restore from a backup",
		"try again when an administrator has released it"))
}

// HeldJobs returns the kinds of jobs that must not start. It returns none if no kind in due is among them.
func (h *Holds) HeldJobs(ctx context.Context, tx store.Tx, due []string) ([]string, error) {
	if !slices.ContainsFunc(due, func(job string) bool { return h.nameOf(job) != "" }) {
		return nil, nil
	}
	s, err := h.Load(ctx, tx)
	if err != nil || s.RestoredAt.IsZero() {
		return nil, err
	}
	return slices.DeleteFunc(h.JobKinds(), func(job string) bool {
		name := h.nameOf(job)
		return name == "" || !s.Holds(name)
	}), nil
}
