package changes

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/tz"
	"meridian/central/office/support/tickets"
)

// startRepair opens the order for a visit. It changes neither the service nor the customer's profile.
func (s *service) startRepair(ctx context.Context, tx store.Tx, c *api.Call, o *record, in *StartRequest) (Order, error) {
	switch {
	case !c.User.Can(access.TicketsWrite):
		return Order{}, fault.New(fault.Forbidden, "ticket", "", "a repair needs the permission tickets:write",
			"ask a colleague")
	case in.Ticket == "":
		return Order{}, fault.Bad("ticket", "", "this field is required", "fill it in")
	}
	t, err := s.Tickets.Get(ctx, tx, tickets.Staff(c.User), in.Ticket)
	if err != nil {
		return Order{}, err
	}
	if t.Customer == "" || t.State == tickets.Closed {
		return Order{}, conflict("the ticket is closed, or has no customer", "reopen it, or attach it to a customer")
	}
	o.Customer, o.Ticket, o.Note = t.Customer, t.ID, cmp.Or(strings.TrimSpace(in.Note), t.Subject)
	sub, err := s.forService(ctx, tx, o)
	if err != nil {
		return Order{}, err
	}
	var faults fault.Collector
	phone, valid := normal.Phone(in.Phone)
	faults.Need(valid || in.Phone == "", "phone", "", "not a phone number", "write 5 to 15 digits, such as +44 7700 900123")
	o.Region, o.Offering, o.Phone, o.Address = sub.Home, sub.Offering, phone, checkAddress(&faults, in.Address, true)
	if err := faults.Err(); err != nil {
		return Order{}, err
	}
	if err := s.open(ctx, tx, o); err != nil {
		return Order{}, err
	}
	if err := s.enter(ctx, tx, o, Installation); err != nil {
		return Order{}, err
	}
	c.Object, err = "sales-order/"+o.ID, s.save(ctx, tx, o)
	return o.Order, err
}

// reportVisit adds the technician's words to the ticket. A completed visit hands over the equipment that it brought.
func (s *service) reportVisit(ctx context.Context, tx store.Tx, o *record, in *InstallationRequest) error {
	if text := strings.TrimSpace(in.Result); text != "" {
		user, _ := access.PrincipalFrom(ctx)
		user.Regions = nil // the order is in the technician's region, and its ticket may name another account
		if _, err := s.Tickets.Reply(ctx, tx, tickets.Staff(user), o.Ticket,
			tickets.Reply{Text: text, Internal: true}); err != nil {
			return err
		}
	}
	if !in.Completed {
		return nil
	}
	return s.Equipment.Activate(ctx, tx, o.ID, o.Subscription)
}

type visitsRequest struct {
	Day       string `doc:"As 2027-07-01. The default is today, which also lists the visits that were missed." json:"-" query:"day"`
	Installer string `doc:"A staff user's login. The default is the user's own." json:"-" query:"installer"`
}

// Visit is an installation or a repair that has an appointment.
type Visit struct {
	Item
	Appointment time.Time `json:"appointment"`
	Address     Address   `json:"address" needs:"personal:read"`
	Phone       string    `json:"phone,omitempty" needs:"personal:read"`
	Login       string    `json:"login,omitempty" needs:"personal:read"`
	Note        string    `json:"note,omitempty" needs:"personal:read"`
}

// maxVisits bounds the open orders of one technician that are searched for a day. Their appointments are sealed.
const maxVisits = 500

func (s *service) visits(ctx context.Context, tx store.Tx, c *api.Call, in visitsRequest) (api.List[Visit], error) {
	out, zone := api.List[Visit]{Items: []Visit{}}, tz.Of(s.Installation)
	today := s.Now().In(zone).Format(time.DateOnly)
	day := cmp.Or(in.Day, today)
	if _, err := time.Parse(time.DateOnly, day); err != nil {
		return out, fault.Bad("day", in.Day, "this is not a date", "write it as 2027-07-01")
	}
	technician := c.User
	technician.Login = cmp.Or(in.Installer, c.User.Login)
	queue, err := s.list(ctx, tx, &api.Call{User: technician},
		listRequest{Page: api.Page{Limit: maxVisits}, Queue: "mine", Step: string(Installation)})
	if err != nil {
		return out, err
	}
	for _, item := range queue.Items {
		o, err := s.load(ctx, tx, c.User, item.ID)
		if err != nil {
			return out, err
		}
		if on := o.Appointment.In(zone).Format(time.DateOnly); !o.Appointment.IsZero() &&
			(on == day || on < day && day == today) {
			out.Items = append(out.Items, Visit{item, o.Appointment, o.Address, o.Phone, o.Login, o.Note})
		}
	}
	slices.SortStableFunc(out.Items, func(a, b Visit) int { return a.Appointment.Compare(b.Appointment) })
	return out, nil
}
