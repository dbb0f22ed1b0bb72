package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/sales/equipment"
)

// Scheduled is a confirmed order that waits for its date.
type Scheduled struct {
	Order        string    `json:"order"`
	Number       int64     `json:"number"`
	Process      Process   `enum:"new_connection,plan_change,termination" json:"process"`
	Account      string    `json:"account"`
	Subscription string    `json:"subscription,omitempty"`
	Login        string    `json:"login" needs:"personal:read"`
	Plan         string    `doc:"The plan's name." json:"plan"`
	Offering     string    `doc:"The plan's id." json:"offering"`
	Region       string    `json:"region"`
	At           time.Time `json:"at"`
	StaffOnly    bool      `doc:"The customer cannot cancel it: the provider has decided it, or it has equipment." json:"staff_only,omitempty"`
}

// Outlook is the response of GET /v1/customers/{id}/service-changes.
type Outlook struct {
	Scheduled []Scheduled `doc:"The next 100." json:"scheduled" nullable:"false"`
	Terms     []Term      `doc:"At most 100." json:"terms" nullable:"false"`
}

func (s *service) outlook(ctx context.Context, tx store.Tx, c *api.Call, in getRequest) (out Outlook, err error) {
	if out.Scheduled, err = s.scheduled(ctx, tx, c.User, []string{in.ID}); err != nil {
		return out, err
	}
	terms, err := Terms(ctx, tx, in.ID, "", s.Now())
	out.Terms = slices.DeleteFunc(append([]Term{}, terms...), func(t Term) bool { return !c.User.InRegion(t.Region) })
	return out, err
}

func (s *service) scheduled(ctx context.Context, tx store.Tx, user access.Principal, customers []string) ([]Scheduled, error) {
	ids, err := db.Values[string](ctx, tx, "list scheduled orders", `SELECT id FROM sales_orders WHERE customer = ANY($1::TEXT[]) AND scheduled_at IS NOT NULL
		AND ($2::BOOL OR region = ANY($3::TEXT[])) ORDER BY scheduled_at, number LIMIT $4`, customers, !user.Limited(), user.Regions, maxListed)
	out := make([]Scheduled, 0, len(ids))
	for _, id := range ids {
		o, err := s.load(ctx, tx, user, id)
		if err != nil {
			return nil, err
		}
		if replaced, err := s.givesWay(ctx, tx, o); err != nil {
			return nil, err
		} else if replaced {
			continue
		}
		plan, err := s.planName(ctx, tx, o)
		if err != nil {
			return nil, err
		}
		rented, err := equipment.OfOrder(ctx, tx, id)
		if err != nil {
			return nil, err
		}
		imposed := o.Replaces != "" || cmp.Or(o.Cause, orders.ByCustomer) != orders.ByCustomer
		out = append(out, Scheduled{id, o.Number, o.Process, o.Account, o.Subscription, o.Login, plan, o.Offering, o.Region,
			o.ScheduledAt.UTC(), o.Reason == "non_payment" || len(rented) > 0 || imposed})
	}
	return out, err
}

// unschedule cancels a scheduled order. Unlike cancel, it needs no reason and no permission for orders.
func (s *service) unschedule(ctx context.Context, tx store.Tx, _ *api.Call, o *record, _ Ref) error {
	if o.ScheduledAt == nil {
		return conflict("the order is not scheduled", "check the order and try again")
	}
	s.note(ctx, o, LogCancelled, "")
	return s.undo(ctx, tx, o)
}

// Scheduled lists the next scheduled orders of some customers.
func (f *Flows) Scheduled(ctx context.Context, tx store.Tx, customers []string) ([]Scheduled, error) {
	return f.s.scheduled(ctx, tx, access.Principal{}, customers)
}

// Withdraw cancels a scheduled order.
func (f *Flows) Withdraw(ctx context.Context, tx store.Tx, order string) error {
	_, err := handler(f.s, f.s.unschedule)(ctx, tx, &api.Call{}, Ref{ID: order})
	return err
}

// Orders reads orders of any region, without their data.
func (f *Flows) Orders(ctx context.Context, tx store.Tx, ids []string) ([]Order, error) {
	return db.Rows[Order](ctx, tx, "read orders", `SELECT `+columns+` FROM sales_orders WHERE id = ANY($1::TEXT[])`, ids)
}
