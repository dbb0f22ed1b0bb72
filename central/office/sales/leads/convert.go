package leads

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/events"
)

// StartOrder ties a lead to a new order, and returns it unmasked. It refuses a lead that is won or has an order.
func (s *Service) StartOrder(ctx context.Context, tx store.Tx, user access.Principal, lead, order string) (Applicant, error) {
	l, err := s.load(ctx, tx, user, lead)
	if err != nil {
		return Applicant{}, err
	}
	if !l.open() && l.State != stateLost {
		return Applicant{}, errClosed(lead)
	}
	l.State, l.Order, l.Reason, l.Owner = stateOrdered, order, "", cmp.Or(l.Owner, user.Login)
	return l.Applicant, s.save(ctx, tx, l, Entry{Kind: stateOrdered, Detail: order})
}

// OrderCancelled opens a lead again, with a call that is due. It ignores a lead that is gone or has no order.
func (s *Service) OrderCancelled(ctx context.Context, tx store.Tx, lead string) error {
	found, err := s.read(ctx, tx, `id = $1 AND state = 'ordered'`, lead)
	if len(found) == 0 {
		return err
	}
	l, order := &found[0], found[0].Order
	l.State, l.Order, l.NextCall = stateContacted, "", new(s.env.Now().UTC())
	return s.save(ctx, tx, l, Entry{Kind: entryCancelled, Detail: order})
}

// Win closes a lead and carries its history over to the customer. It ignores a lead that is gone or won.
func (s *Service) Win(ctx context.Context, tx store.Tx, lead, customer string) error {
	found, err := s.read(ctx, tx, `id = $1 AND state <> 'won'`, lead)
	if len(found) == 0 {
		return err
	}
	if err := s.carryOver(ctx, tx, &found[0], customer); err != nil {
		return err
	}
	return s.save(ctx, tx, &found[0], Entry{Kind: stateWon})
}

type winRequest struct {
	ID       string `json:"-" path:"id"`
	Customer string `json:"customer" maxLength:"200"`
}

func (s *Service) winWithoutOrder(ctx context.Context, tx store.Tx, c *api.Call, in winRequest) (Lead, error) {
	l, err := s.loadOpen(ctx, tx, c.User, in.ID)
	if err == nil {
		err = s.carryOver(ctx, tx, l, in.Customer)
	}
	if err != nil {
		return Lead{}, err
	}
	return s.commit(ctx, tx, c, l, Entry{Kind: stateWon})
}

// carryOver also moves the lead to the customer's region, so that other regions' staff no longer see it.
func (s *Service) carryOver(ctx context.Context, tx store.Tx, l *Lead, customer string) error {
	record, err := s.people.Masked(ctx, tx, customer)
	if fault.Is(err, fault.NotFound) || err == nil && record.ErasedAt != nil {
		return fault.Missing("customer", customer, "the customer", "check the customer id")
	} else if err != nil {
		return err
	}
	homes, err := db.Values[string](ctx, tx, "find a customer's region", `
		SELECT s.home FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
		WHERE a.customer = $1 ORDER BY s.created_at DESC LIMIT 1`, customer)
	if err != nil {
		return err
	}
	l.State, l.Reason, l.Customer, l.Region = stateWon, "", customer, cmp.Or(append(homes, l.Region)...)
	history, err := s.history(ctx, tx, l.ID)
	if err != nil {
		return err
	}
	user, _ := access.PrincipalFrom(ctx)
	ctx = access.WithPrincipal(ctx, access.Principal{}) // what came from the form has no actor
	for _, e := range history {
		if e.Text == "" {
			continue
		}
		if err := care.CarryNote(ctx, tx, s.people, s.env.Events, customer, care.Note{ID: s.env.NewID(), At: e.At, Actor: e.Actor, Text: e.Text}); err != nil {
			return err
		}
	}
	data := map[string]string{"lead": l.ID, "source": l.Source, "code": l.Code}
	return s.env.Events.Emit(ctx, tx,
		events.Event{Kind: EventCreated, At: l.CreatedAt, Actor: history[0].Actor, Customer: customer, Data: data},
		events.Event{Kind: EventWon, Actor: user.Login, Customer: customer, Data: data})
}
