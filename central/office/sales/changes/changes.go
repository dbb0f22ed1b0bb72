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
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/sales/termination"
)

// ChangeRequest connects a customer, changes a plan or terminates a service in one request.
type ChangeRequest struct {
	Process      Process `enum:"new_connection,plan_change,termination,end_part,handover" json:"process"`
	Subscription string  `doc:"The service to change or terminate." json:"subscription,omitempty"`
	Offering     string  `doc:"The plan of a connection, or the new plan." json:"offering,omitempty"`
	Date         string  `doc:"A day in the plan's time zone, as 2027-07-01, period_end or now. Of a termination it is the last day of service. A connection or a termination can be up to 90 days back. Today means at once. So does the default, except that a plan which costs no more per day waits for the end of a paid period that is not refunded." json:"date,omitempty" maxLength:"20"`
	AllSteps     bool    `doc:"Start an order with every step that is switched on, such as the contract." json:"all_steps,omitempty"`

	Part string `doc:"For end_part: the name of a bundle's part. The bundle's rule makes the change a plan change, or a termination, which needs a reason." json:"part,omitempty" maxLength:"64"`

	PromoCode string `doc:"Without one, the change gets the best promotion that needs no code." json:"promo_code,omitempty" maxLength:"100"`
	Promotion string `doc:"The promotion that a preview showed. The change is refused if it would not get it." json:"promotion,omitempty" maxLength:"200"`

	Customer string `doc:"Of a connection, or the new holder in a handover." json:"customer,omitempty"`
	Account  string `doc:"Of a connection or a handover. Leave it out to open an account." json:"account,omitempty"`
	Region   string `doc:"Of a connection." json:"region,omitempty"`
	Login    string `doc:"Of a connection." json:"login,omitempty"`
	Password string `doc:"Of a connection or a handover. A preview needs none." form:"raw" json:"password,omitempty"`

	Reason string `doc:"Of a termination: its reason code." json:"reason,omitempty" maxLength:"40"`
	Note   string `doc:"Of a termination." json:"note,omitempty" maxLength:"1000"`

	TakeOverTerm bool `doc:"Of a handover: the new holder takes the minimum term, so no fee is due." json:"take_over_term,omitempty"`

	KeepIdentifiers string `doc:"Of a handover: which of mac,imsi,msisdn,alias pass on." json:"keep_identifiers,omitempty" maxLength:"40"`

	// Channel and CommandNote are set by self-care, whose changes have no steps for staff.
	Channel, CommandNote string `json:"-"`

	Cause orders.Cause `json:"-"` // the default is the customer

	at time.Time // the instant of Date, if a correction or a takeover has found it
}

// Change is the response of POST /v1/service-changes.
type Change struct {
	Order        string    `doc:"The sales order, if the change is scheduled or has further steps." json:"order,omitempty"`
	ScheduledAt  time.Time `json:"scheduled_at,omitzero"`
	Subscription string    `doc:"A connection has none until it is carried out." json:"subscription,omitempty"`
	Account      string    `json:"account"`
	Command      string    `doc:"The id under /v1/orders of a plan change that was sent." json:"command,omitempty"`
	Termination  string    `doc:"The id of a termination that has begun." json:"termination,omitempty"`
	Contract     string    `doc:"The id of the contract of an offer with a minimum term." json:"contract,omitempty"`
}

// draft is a change that has passed the checks that write nothing.
type draft struct {
	*record
	at     time.Time // zero for at once
	guided bool      // it has steps that a person must pass
}

func (s *service) draft(ctx context.Context, tx store.Tx, user access.Principal, in *ChangeRequest) (d draft, err error) {
	if err := s.applyBundleRule(ctx, tx, in); err != nil {
		return d, err
	}
	if d.record, err = s.newOrder(ctx, tx, in.Process, in.Customer, in.Subscription); err != nil {
		return d, err
	}
	o := d.record
	o.Offering, o.Account, o.Region, o.Login, o.Password = in.Offering, in.Account, in.Region, strings.TrimSpace(in.Login), in.Password
	o.Reason, o.Note, o.Date, o.Channel, o.CommandNote = in.Reason, strings.TrimSpace(in.Note), in.Date, in.Channel, in.CommandNote
	o.PromoCode, o.Cause = in.PromoCode, cmp.Or(in.Cause, o.Cause)
	if err := in.check(); err != nil {
		return d, err
	}
	if o.Process != NewConnection {
		sub, err := s.forService(ctx, tx, o)
		if err != nil {
			return d, err
		}
		o.Region = sub.Home
		if o.Process == Termination {
			o.Offering = sub.Offering
		}
	} else if err := s.checkApplicant(ctx, tx, o); err != nil {
		return d, err
	}
	d.guided = o.chooseSteps(user, in)
	c := o.candidate(asked)
	c.guided = d.guided
	if o.Process == PlanChange && o.Cause == orders.ByOperator { // a move has its own timing rule
		c.stage = undated
	} else if !in.at.IsZero() {
		d.at = in.at
	} else if d.at, err = s.chooseInstant(ctx, tx, o, in.Date); err != nil {
		return d, err
	}
	c.at = d.at
	return d, s.check(ctx, tx, c)
}

// check wants the fields of the process, and no others.
func (in *ChangeRequest) check() error {
	var faults fault.Collector
	connection, leaving := in.Process == NewConnection, in.Process == Termination
	for _, f := range []struct {
		name, value       string
		allowed, required bool
	}{
		{"subscription", in.Subscription, !connection, !connection}, {"offering", in.Offering, !leaving, !leaving},
		{"customer", in.Customer, true, connection}, {"account", in.Account, connection, false}, {"region", in.Region, connection, connection},
		{"login", strings.TrimSpace(in.Login), connection, connection}, {"password", in.Password, connection, false},
		{"reason", in.Reason, leaving, false}, {"note", in.Note, leaving, false}, {"promo_code", in.PromoCode, !leaving, false},
	} {
		require(&faults, f.name, f.value != "" || !f.required)
		faults.Need(f.value == "" || f.allowed, f.name, "", "this process does not take the field", "omit the field")
	}
	faults.Need(!in.TakeOverTerm, "take_over_term", "", "this process does not take the field", "omit the field")
	faults.Need(in.KeepIdentifiers == "", "keep_identifiers", "", "this process does not take the field", "omit the field")
	if leaving {
		faults.Add(termination.Request{Reason: in.Reason, Note: in.Note}.Check())
	}
	return faults.Err()
}

// checkApplicant refuses an unknown customer or region, and a login that is taken.
func (s *service) checkApplicant(ctx context.Context, tx store.Tx, o *record) error {
	found, err := s.DB.Accounts(tx).Customers(ctx, []string{o.Customer})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return fault.Missing("customer", o.Customer, "the customer", "search for the customer")
	}
	if _, err := s.Core.Registry.Epoch(ctx, tx, "region", o.Region); err != nil {
		return err
	}
	return s.checkFree(ctx, tx, o)
}

// chooseSteps drops the steps that a change leaves out unless it asks for all, and reports whether any needs a person.
func (o *record) chooseSteps(user access.Principal, in *ChangeRequest) (guided bool) {
	o.Steps = nil
	for _, rule := range o.settings.Steps {
		if !rule.Enabled || rule.OnRequest(o.Process) && !in.AllSteps || rule.Optional && in.Channel != "" {
			continue
		}
		o.Steps = append(o.Steps, rule.Step)
		asks := len(rule.Required) > 0 && (o.Process != NewConnection || rule.Step != Application) // a customer has been an applicant
		guided = guided || rule.Optional || asks || !ownedBy(rule.Owner, user)
	}
	return guided && in.Channel == ""
}

// makeChange carries a change out. It saves an order only if something is left to do: further steps, a date,
// or a minimum term.
func (s *service) makeChange(ctx context.Context, tx store.Tx, c *api.Call, in ChangeRequest) (Change, error) {
	if (in.Process == NewConnection || in.Process == handOver) && in.Password == "" {
		return Change{}, fault.Bad("password", "", "this field is required", "fill it in")
	}
	if in.Process == handOver {
		return s.handOver(ctx, tx, c, &in)
	}
	d, err := s.draft(ctx, tx, c.User, &in)
	if err != nil {
		return Change{}, err
	}
	o := d.record
	if o.Process != Termination {
		if err := s.sell(ctx, tx, o, OfferRequest{Offering: in.Offering, Account: in.Account, PromoCode: in.PromoCode, Promotion: in.Promotion}); err != nil {
			return Change{}, err
		}
	}
	if !d.guided && d.at.IsZero() {
		if o.Offered {
			err = s.sendDraft(ctx, tx, o)
		} else {
			err = s.carryOut(ctx, tx, o, "")
		}
		c.Object = "subscription/" + o.Subscription
		return Change{Subscription: o.Subscription, Account: o.Account, Command: o.Command, Termination: o.Termination,
			Contract: o.Contract}, err
	}
	if err := s.checkPace(ctx, tx, o); err != nil {
		return Change{}, err
	}
	if err := s.DataKey.Err(); err != nil {
		return Change{}, err
	}
	if err := s.open(ctx, tx, o); err != nil {
		return Change{}, err
	}
	out := Change{Order: o.ID, Subscription: o.Subscription, Account: o.Account}
	if d.guided {
		err = s.passKnownSteps(ctx, tx, c.User, o)
	} else {
		out.ScheduledAt, err = d.at, s.scheduleDraft(ctx, tx, d)
	}
	if err != nil {
		return Change{}, err
	}
	c.Object, out.Contract = "sales-order/"+o.ID, o.Contract
	return out, s.save(ctx, tx, o)
}

// maxOwnOrders is how many orders a service may have had in 24 hours before its customer can schedule no more.
const maxOwnOrders = 50

// checkPace keeps a customer from filling the list of orders by scheduling and cancelling.
func (s *service) checkPace(ctx context.Context, tx store.Tx, o *record) error {
	if o.Channel == "" {
		return nil
	}
	n, err := db.Value[int64](ctx, tx, "count a service's orders", `SELECT count(*) FROM sales_orders
		WHERE customer = $1 AND subscription = $2 AND created_at > $3`,
		o.Customer, o.Subscription, s.Now().Add(-24*time.Hour))
	if err == nil && n >= maxOwnOrders {
		return fault.New(fault.Throttled, "", "", "this service has had too many orders today", "try again tomorrow")
	}
	return err
}

// sendDraft carries a change out at once, and keeps its order.
func (s *service) sendDraft(ctx context.Context, tx store.Tx, o *record) error {
	if err := s.open(ctx, tx, o); err != nil {
		return err
	}
	if err := s.enter(ctx, tx, o, Activation); err != nil {
		return err
	}
	if err := s.send(ctx, tx, o); err != nil {
		return err
	}
	return s.save(ctx, tx, o)
}

func (s *service) scheduleDraft(ctx context.Context, tx store.Tx, d draft) error {
	if err := s.enter(ctx, tx, d.record, Activation); err != nil {
		return err
	}
	if err := s.ensureContract(ctx, tx, d.record); err != nil {
		return err
	}
	if s.schedule(ctx, d.record, d.at); d.Process != NewConnection {
		return nil
	}
	return s.reserve(ctx, tx, d.record, ProvisioningRequest{Login: d.Login})
}

// passKnownSteps takes an order past the first steps, as far as the change has answered them.
func (s *service) passKnownSteps(ctx context.Context, tx store.Tx, user access.Principal, o *record) error {
	o.Assignee = user.Login
	err := s.enter(ctx, tx, o, Application)
	for err == nil && (o.Step == Application || o.Step == Offer) && len(o.rule().Required) == 0 && ownedBy(o.Owner, user) {
		err = s.pass(ctx, tx, o, "")
	}
	return err
}

// furtherSteps lists the optional steps of a draft.
func (d draft) furtherSteps() []Step {
	return slices.DeleteFunc(slices.Clone(d.Steps), func(step Step) bool { return !d.settings.Steps[d.settings.index(step)].Optional })
}
