package termination

import (
	"context"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/addons"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/feed"
)

// Limits of a request.
const (
	maxServices = 20
	maxNote     = 2000 // characters
)

// Request asks to end services now.
type Request struct {
	Order         string   `json:"-"`
	Subscriptions []string `doc:"Of one account." json:"subscriptions" maxItems:"20" nullable:"false"`
	Reason        string   `enum:"moving,price,quality,support,competitor,not_needed,non_payment,other" json:"reason"`
	Note          string   `doc:"Required with the reason other." json:"note,omitempty"`

	AsOf time.Time `json:"-"` // the end of a last day of service before today; the caller has checked it

	Cause   orders.Cause `json:"-"`
	Command string       `json:"-"` // the id for the command of a single service, if its region has a copy under that id
}

// Check validates the reason and the note.
func (in Request) Check() error {
	var faults fault.Collector
	faults.Need(slices.Contains(Reasons(), in.Reason), "reason", in.Reason, "the reason is missing or unknown", "choose one from the list")
	faults.Need(in.Reason != "other" || strings.TrimSpace(in.Note) != "", "note", "", "this reason needs a note", "say why the customer leaves")
	faults.Need(utf8.RuneCountInString(in.Note) <= maxNote, "note", "", "the note is too long", "use at most 2000 characters")
	return faults.Err()
}

// withAddOns is endable, followed by the add-ons that end with those subscriptions.
func (s *Service) withAddOns(ctx context.Context, tx store.Tx, ids []string) ([]accounts.Subscription, error) {
	subs, err := s.endable(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	account, err := addons.Read(ctx, tx, s.env, subs[0].Account)
	more := account.Ending(nil, ids...)
	if err != nil || len(more) == 0 {
		return subs, err
	}
	ending, err := beingEnded(ctx, tx, idsOf(more))
	return append(subs, slices.DeleteFunc(more, func(sub accounts.Subscription) bool { return slices.Contains(ending, sub.ID) })...), err
}

func idsOf(subs []accounts.Subscription) []string {
	return db.Column(subs, func(sub accounts.Subscription) string { return sub.ID })
}

func beingEnded(ctx context.Context, tx store.Tx, ids []string) ([]string, error) {
	const what = "find ending services"
	read := func(ids []string) ([]string, error) {
		return db.Values[string](ctx, tx, what, `SELECT subscription FROM terminated_services WHERE subscription = ANY($1::TEXT[])`, ids)
	}
	return readahead.Rows(ctx, tx, what, readahead.Subscription, ids, read, func(id *string) string { return *id })
}

// CheckEndable refuses a service that has ended or is being ended.
func (s *Service) CheckEndable(ctx context.Context, tx store.Tx, subscription string) error {
	_, err := s.endable(ctx, tx, []string{subscription})
	return err
}

// endable reads subscriptions that can be terminated together, without repeats.
func (s *Service) endable(ctx context.Context, tx store.Tx, ids []string) (subs []accounts.Subscription, _ error) {
	const field = "subscriptions"
	if len(ids) == 0 || len(ids) > maxServices {
		return nil, fault.Bad(field, "", "a termination ends 1 to 20 services", "choose the services")
	}
	ending, err := beingEnded(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		sub, err := s.env.Core.Accounts.Subscription(ctx, tx, field, id)
		switch {
		case err != nil:
			return nil, err
		case sub.Terminated || slices.Contains(ending, id):
			return nil, fault.New(fault.Conflict, field, id, "the service has ended or is being ended", "see the list of terminations")
		case len(subs) > 0 && sub.Account != subs[0].Account:
			return nil, fault.Bad(field, id, "the services belong to different accounts", "terminate each account's services separately")
		}
		subs = append(subs, sub)
	}
	return subs, nil
}

// Start orders the region to end the services. A repeat for an order returns its termination.
func (s *Service) Start(ctx context.Context, tx store.Tx, in Request) (Termination, error) {
	t, err := s.OfOrder(ctx, tx, in.Order)
	if err != nil || t.ID != "" {
		return t, err
	}
	if err := in.Check(); err != nil {
		return t, err
	}
	subs, err := s.withAddOns(ctx, tx, in.Subscriptions)
	if err != nil {
		return t, err
	}
	named := len(slices.Compact(slices.Sorted(slices.Values(in.Subscriptions))))
	slices.Reverse(subs[named:])
	subs = slices.Concat(subs[named:], subs[:named]) // the region would refuse an add-on's command after its plan's
	in.Subscriptions = idsOf(subs)
	for i := range subs {
		if err := s.givePastDays(ctx, tx, &subs[i], &in); err != nil {
			return t, err
		}
	}
	if t, err = s.insert(ctx, tx, &in, &subs[0]); err != nil {
		return t, err
	}
	for i := range subs {
		id := ""
		if i == len(subs)-1 { // its add-ons come first
			id = in.Command
		}
		command, err := s.command(ctx, tx, id, subs[i].ID, in.Cause)
		if err != nil {
			return t, err
		}
		if err := addService(ctx, tx, &t, &subs[i], command); err != nil {
			return t, err
		}
	}
	return t, s.env.Events.Emit(ctx, tx, t.event(Started))
}

func addService(ctx context.Context, tx store.Tx, t *Termination, sub *accounts.Subscription, command string) error {
	return db.Insert(ctx, tx, "store an ending service", `INSERT INTO terminated_services
		(subscription, termination, customer, account, region, offering, reason, command, requested_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
		sub.ID, t.ID, t.Customer, t.Account, sub.Home, sub.Offering, t.Reason, command, t.RequestedAt)
}

// command orders a subscription's region to end it, and returns the order's id. An empty id is chosen.
func (s *Service) command(ctx context.Context, tx store.Tx, id, subscription string, why orders.Cause) (string, error) {
	end := feed.Order{ID: id, Subscription: subscription, Action: feed.ActionTerminate}
	made, err := s.env.Door.Submit(ctx, tx, change.Request{Order: end, Cause: why})
	return made.Command.ID, err
}

func (s *Service) insert(ctx context.Context, tx store.Tx, in *Request, first *accounts.Subscription) (t Termination, _ error) {
	account, err := s.env.Core.Accounts.Account(ctx, tx, "subscriptions", first.Account)
	if err != nil {
		return t, err
	}
	standing, err := runs.StandingWithout(ctx, tx, account.ID, in.Subscriptions)
	if err != nil {
		return t, err
	}
	user, _ := access.PrincipalFrom(ctx)
	t = Termination{ID: s.env.NewID(), Order: in.Order, Customer: account.Customer, Account: account.ID, Region: first.Home, Reason: in.Reason,
		State: Ending, Waiting: forRegion, Final: standing.Final(), RequestedAt: s.env.Now().UTC().Truncate(time.Microsecond), RequestedBy: user.Login}
	if !in.AsOf.IsZero() {
		t.AsOf = &in.AsOf
	}
	var note []byte
	if text := strings.TrimSpace(in.Note); text != "" {
		if note, err = s.people.SealText(ctx, tx, t.Customer, t.ID, text); err != nil {
			return t, err
		}
	}
	err = db.Insert(ctx, tx, "store a termination", `INSERT INTO terminations
		(id, sales_order, customer, account, region, reason, note, state, waiting, problem, final, invoice, requested_at, requested_by, next_at, as_of)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, '', $10, '', $11, $12, $11, $13)`,
		t.ID, t.Order, t.Customer, t.Account, t.Region, t.Reason, note, t.State, t.Waiting, t.Final, t.RequestedAt,
		t.RequestedBy, t.AsOf)
	return t, err
}

func (s *Service) startRoute(ctx context.Context, tx store.Tx, c *api.Call, in Request) (Termination, error) {
	in.Cause = orders.ByCustomer
	t, err := s.Start(ctx, tx, in)
	c.Object = "account/" + t.Account
	return t, err
}

func (s *Service) closeRoute(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Termination, error) {
	t, err := load(ctx, tx, c.User, in.ID)
	if err != nil {
		return t, err
	}
	if t.State != Refund {
		return t, fault.New(fault.Conflict, "id", t.ID, "the termination does not wait for a refund", "reload the page")
	}
	c.Object, t.State = "account/"+t.Account, Closed
	err = s.save(ctx, tx, &t)
	return t, err
}
