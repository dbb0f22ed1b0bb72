package changes

import (
	"cmp"
	"context"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/sales/equipment"
)

// InstallationRequest schedules or completes the installation. What it leaves out stays.
type InstallationRequest struct {
	Ref
	Address     Address    `doc:"Needed if the application had none." json:"address,omitempty"`
	Appointment *time.Time `json:"appointment,omitempty"`
	Installer   string     `doc:"A staff user's login. The order goes to their queue." json:"installer,omitempty"`
	Equipment   *[]string  `doc:"Serial numbers from the stock, which also sets the deposits." json:"equipment,omitempty" maxItems:"10"`
	Completed   bool       `doc:"The work is done, so the step is passed." json:"completed,omitempty"`
	Result      string     `doc:"What was done. A completed repair needs it." json:"result,omitempty" maxLength:"1000"`
}

func (s *service) install(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in InstallationRequest) error {
	var faults fault.Collector
	address := checkAddress(&faults, cmp.Or(in.Address, o.Address), true)
	faults.Need(o.Address == Address{} || o.Address == address, "address", "", "the order has another address", "send the order back to the application")
	o.Address, o.Installer = address, cmp.Or(in.Installer, o.Installer)
	if at := in.Appointment; at != nil {
		faults.Need(at.After(o.CreatedAt.AddDate(0, -1, 0)) && at.Before(s.Now().AddDate(1, 0, 0)), "appointment", at.Format(time.RFC3339),
			"the appointment is too far in the past or the future", "check the date")
		o.Appointment, o.DueAt = at.UTC(), o.due(*at)
	}
	if err := collect(&faults, s.checkMember(ctx, tx, o, "installer", o.Installer)); err != nil {
		return err
	}
	items, err := s.reserveEquipment(ctx, tx, o, in.Equipment)
	if err := collect(&faults, err); err != nil {
		return err
	}
	if rule := o.rule(); in.Completed {
		rule.check(&faults, "appointment", !o.Appointment.IsZero())
		rule.check(&faults, "installer", o.Installer != "")
		rule.check(&faults, "equipment", items > 0)
		require(&faults, "result", strings.TrimSpace(in.Result) != "" || o.Process != Repair)
	}
	if err := faults.Err(); err != nil {
		return err
	}
	if o.Process == Repair {
		if err := s.reportVisit(ctx, tx, o, &in); err != nil {
			return err
		}
	}
	if in.Completed {
		return s.pass(ctx, tx, o, strings.TrimSpace(in.Result))
	}
	o.Assignee = cmp.Or(o.Installer, o.Assignee)
	s.note(ctx, o, LogSaved, o.Installer)
	return nil
}

// reserveEquipment returns how many items were asked for. Without a list it reserves the same items again, because
// the order's region or account may have changed. A clerk never names the deposit: that would be a charge of any amount.
func (s *service) reserveEquipment(ctx context.Context, tx store.Tx, o *record, serials *[]string) (int, error) {
	if serials == nil {
		held, err := equipment.OfOrder(ctx, tx, o.ID)
		if err != nil {
			return 0, err
		}
		serials = new(db.Column(held, func(r equipment.Rental) string { return r.Serial }))
	}
	account, err := s.Core.Accounts.Account(ctx, tx, "account", o.Account)
	if err != nil {
		return 0, err
	}
	_, err = s.Equipment.Reserve(ctx, tx, equipment.Reservation{
		Order: o.ID, Customer: o.Customer, Region: o.Region, Currency: account.Currency,
		Items: db.Column(*serials, func(serial string) equipment.Wanted { return equipment.Wanted{Serial: serial} }),
	})
	for _, f := range fault.List(err) { // the stock's own remedies name fields that an order does not have
		f.Field, _, _ = strings.Cut(f.Field, ".")
		f.Remedy = "check the item in the list of equipment"
	}
	return len(*serials), err
}
