package changes

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/corerows"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/screening"
	"meridian/central/office/sales/termination"
)

// ApplicationData is the data of the first step.
type ApplicationData struct {
	Name     string  `doc:"Of an existing customer, an empty name, phone, e-mail or language keeps the stored one." json:"name,omitempty" maxLength:"200"`
	Phone    string  `doc:"Becomes the customer's main number." json:"phone,omitempty" maxLength:"40"`
	Email    string  `json:"email,omitempty" maxLength:"254"`
	Language string  `json:"language,omitempty" maxLength:"40"`
	Region   string  `doc:"Of a new connection, or the new region of a relocation." json:"region,omitempty"`
	Address  Address `doc:"Of a new connection or a relocation." json:"address,omitempty"`
	Code     string  `doc:"Of a new connection: a dealer's or referrer's code." json:"code,omitempty" maxLength:"64"`
	Reason   string  `doc:"Of a termination: its reason code." json:"reason,omitempty" maxLength:"40"`
	Note     string  `json:"note,omitempty" maxLength:"1000"`
}

// StartRequest is the request of POST /v1/sales-orders.
type StartRequest struct {
	Process      Process `enum:"new_connection,plan_change,relocation,termination,repair" json:"process"`
	Subscription string  `doc:"The service to change, relocate or terminate." json:"subscription,omitempty"`
	Customer     string  `doc:"Without one, a new connection creates the customer." json:"customer,omitempty"`
	Ticket       string  `doc:"Of a repair, which also takes the service, an address, a phone and a note." json:"ticket,omitempty"`
	Lead         string  `doc:"Fills in what the request leaves empty." json:"lead,omitempty"`
	Kind         string  `doc:"Of a new customer. The default is individual." enum:"individual,company" json:"kind,omitempty"`
	NotDuplicate bool    `doc:"Create the customer although another has the same phone or e-mail." json:"not_duplicate,omitempty"`
	ApplicationData
}

// newOrder is an unsaved order with the steps that are switched on.
func (s *service) newOrder(ctx context.Context, tx store.Tx, process Process, customer, subscription string) (o *record, err error) {
	o = &record{
		Order: Order{
			ID: s.NewID(), Process: process, State: Open, Step: Application, Customer: customer,
			Subscription: subscription, CreatedAt: s.Now().UTC(), Cause: orders.ByCustomer,
		},
	}
	o.settings, err = readSettings(ctx, tx, process)
	for _, rule := range o.settings.Steps {
		if rule.Enabled {
			o.Steps = append(o.Steps, rule.Step)
		}
	}
	return o, err
}

// open numbers and announces an order that will be saved, and reserves its service.
func (s *service) open(ctx context.Context, tx store.Tx, o *record) (err error) {
	kind := heldSubscription
	if o.Replaces != "" && !o.overtakes {
		kind = heldImposed
	}
	if o.Process != Repair { // a visit keeps no other order out
		if err := hold(ctx, tx, o.ID, kind, o.Subscription); err != nil {
			return err
		}
	}
	if o.Number, err = corerows.NextNumber(ctx, tx, "sales_orders"); err != nil {
		return err
	}
	return s.emit(ctx, tx, o, EventCreated)
}

func (s *service) start(ctx context.Context, tx store.Tx, c *api.Call, in StartRequest) (Order, error) {
	o, err := s.newOrder(ctx, tx, in.Process, in.Customer, in.Subscription)
	if err != nil {
		return Order{}, err
	}
	if in.Process == Repair {
		return s.startRepair(ctx, tx, c, o, &in)
	}
	if in.Ticket != "" {
		return Order{}, fault.Bad("ticket", in.Ticket, "this process does not take the field", "omit the field")
	}
	if o.Lead = in.Lead; in.Process == NewConnection {
		err = s.fromLead(ctx, tx, c, o, &in)
	} else {
		_, err = s.forService(ctx, tx, o)
	}
	if err != nil {
		return Order{}, err
	}
	if err := s.apply(ctx, tx, c, o, &in); err != nil {
		return Order{}, err
	}
	o.Owner = o.rule().Owner
	if err := s.admit(ctx, tx, c.User, o, Application); err != nil {
		return Order{}, err
	}
	if err := s.open(ctx, tx, o); err != nil {
		return Order{}, err
	}
	if err := s.pass(ctx, tx, o, ""); err != nil {
		return Order{}, err
	}
	c.Object, err = "sales-order/"+o.ID, s.save(ctx, tx, o)
	return o.Order, err
}

// fromLead completes a new connection's request from its lead, if it has one.
func (s *service) fromLead(ctx context.Context, tx store.Tx, c *api.Call, o *record, in *StartRequest) error {
	if in.Subscription != "" {
		return fault.Bad("subscription", in.Subscription, "a new connection creates its own subscription", "omit the field")
	}
	if in.Lead == "" {
		return nil
	}
	lead, err := s.Leads.StartOrder(ctx, tx, c.User, in.Lead, o.ID)
	if in.Customer == "" { // anybody can fill in the public form, so a lead never overwrites a customer's contacts
		in.Name, in.Kind, in.Language = cmp.Or(in.Name, lead.Name), cmp.Or(in.Kind, lead.Kind), cmp.Or(in.Language, lead.Language)
		in.Phone, in.Email = cmp.Or(in.Phone, lead.Phone), cmp.Or(in.Email, lead.Email)
	}
	in.Region, in.Address.Street = cmp.Or(in.Region, lead.Region), cmp.Or(in.Address.Street, lead.Address)
	o.Code, o.Offering = lead.Code, lead.Offering
	return err
}

// forService ties a new order to an existing service.
func (s *service) forService(ctx context.Context, tx store.Tx, o *record) (sub accounts.Subscription, err error) {
	var faults fault.Collector
	require(&faults, "subscription", o.Subscription != "")
	faults.Need(o.Lead == "", "lead", o.Lead, "only a new connection starts from a lead", "omit the field")
	if err := faults.Err(); err != nil {
		return sub, err
	}
	if sub, err = s.liveService(ctx, tx, o); err != nil {
		return sub, err
	}
	account, err := s.Core.Accounts.Account(ctx, tx, "subscription", sub.Account)
	if err != nil {
		return sub, err
	}
	if o.Customer != "" && o.Customer != account.Customer {
		return sub, fault.Bad("subscription", sub.ID, "the service belongs to another customer", "choose one of this customer's services")
	}
	o.Customer, o.Account, o.Login = account.Customer, sub.Account, sub.Login
	return sub, nil
}

func (s *service) liveService(ctx context.Context, tx store.Tx, o *record) (accounts.Subscription, error) {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err == nil && sub.Terminated {
		err = fault.New(fault.Conflict, "subscription", sub.ID, "the service is terminated", "start an order for a new connection")
	}
	return sub, err
}

// ApplicationRequest replaces the application of an order that was sent back.
type ApplicationRequest struct {
	Ref
	ApplicationData
}

func (s *service) reapply(ctx context.Context, tx store.Tx, c *api.Call, o *record, in ApplicationRequest) error {
	if err := s.apply(ctx, tx, c, o, &StartRequest{ApplicationData: in.ApplicationData}); err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

// apply checks an application, and stores it in the order and the customer's profile.
func (s *service) apply(ctx context.Context, tx store.Tx, c *api.Call, o *record, in *StartRequest) (err error) {
	known := &records.Record{}
	if o.Customer != "" {
		if known, err = s.customer(ctx, tx, o); err != nil {
			return err
		}
	}
	in.Name, o.Note, o.Reason = strings.TrimSpace(in.Name), strings.TrimSpace(in.Note), in.Reason
	fields := records.Fields{Phones: putFirst(in.Phone, known.Phones), Emails: putFirst(in.Email, known.Emails), Language: unlessEmpty(in.Language)}

	var faults fault.Collector
	rule := o.rule()
	require(&faults, "name", in.Name != "" || o.Customer != "")
	rule.check(&faults, "phone", fields.Phones != nil || len(known.Phones) > 0)
	rule.check(&faults, "email", fields.Emails != nil || len(known.Emails) > 0)
	rule.check(&faults, "note", o.Note != "")
	_, err = fields.CheckPersonal()
	faults.Add(renamed(err, "phones", "phone", "emails", "email"))
	o.Address = checkAddress(&faults, in.Address, rule.Requires("address") || o.Process == Relocation)
	faults.Need(in.Address == Address{} || o.Process == NewConnection ||
		o.Process == Relocation, "address", "", "this process takes no address", "start a relocation")
	faults.Need(in.Code == "" || o.Process == NewConnection, "code", in.Code, "only a new connection takes a code", "omit the field")
	faults.Need(in.Reason == "" || o.Process == Termination, "reason", in.Reason, "only a termination takes a reason", "use the field note")
	if o.Process == Termination {
		faults.Add(termination.Request{Subscriptions: []string{o.Subscription}, Reason: o.Reason, Note: o.Note}.Check())
	}
	if err := collect(&faults, s.setRegion(ctx, tx, c, o, in.Region)); err != nil {
		return err
	}
	if err := collect(&faults, setCode(ctx, tx, o, in.Code)); err != nil {
		return err
	}
	rule.check(&faults, "code", o.Code != "" || strings.TrimSpace(in.Code) != "")
	if err := faults.Err(); err != nil {
		return err
	}
	if phone, ok := normal.Phone(in.Phone); ok {
		o.Phone = phone
	}
	if o.Customer == "" {
		return s.createCustomer(ctx, tx, c, o, in, fields)
	}
	if in.Name == known.Name {
		in.Name = ""
	}
	if in.Name != "" || fields.Phones != nil || fields.Emails != nil || fields.Language != nil {
		_, err = s.Customers.Change(ctx, tx, c, records.Change{Customer: o.Customer, Name: unlessEmpty(in.Name), Fields: fields})
	}
	return err
}

func (s *service) createCustomer(ctx context.Context, tx store.Tx, c *api.Call, o *record, in *StartRequest, fields records.Fields) error {
	found, err := s.Screening.Screen(ctx, tx, c.User, in.Applicant())
	if err != nil {
		return err
	}
	if HasDuplicates(found) && !in.NotDuplicate {
		return errDuplicate()
	}
	made, err := s.Customers.Create(ctx, tx, c, records.NewCustomer{Kind: cmp.Or(in.Kind, string(accounts.Individual)), Name: in.Name, Fields: fields})
	o.Customer = made.ID
	return err
}

// Applicant is what the search for duplicates uses of an application.
func (in *ApplicationData) Applicant() screening.Applicant {
	out := screening.Applicant{Name: in.Name, Emails: strings.Fields(in.Email)}
	if phones := putFirst(in.Phone, nil); phones != nil {
		out.Phones = *phones
	}
	return out
}

// setCode attributes the order. An order from a lead keeps its code unless another is given.
func setCode(ctx context.Context, tx store.Tx, o *record, code string) error {
	if code == o.Code || code == "" && o.Lead != "" {
		return nil
	}
	source, err := dealers.Resolve(ctx, tx, "code", code)
	o.Code = source.Code
	return err
}

func (s *service) setRegion(ctx context.Context, tx store.Tx, c *api.Call, o *record, region string) error {
	if o.Region, o.FromRegion = region, ""; o.Process != NewConnection {
		sub, err := s.liveService(ctx, tx, o)
		if err != nil {
			return err
		}
		if o.Region = cmp.Or(region, sub.Home); o.Region != sub.Home {
			o.FromRegion = sub.Home
		}
		if o.Process != PlanChange {
			o.Offering = sub.Offering
		}
	}
	if o.Region == "" {
		return fault.Bad("region", "", "this field is required", "fill it in")
	}
	if err := s.API.CheckScope(ctx, tx, c.User, api.Ref{Field: "region", Kind: api.RegionRef, ID: o.Region}); err != nil {
		return err
	}
	if _, err := s.Core.Registry.Epoch(ctx, tx, "region", o.Region); err != nil || o.FromRegion == "" {
		return err
	}
	if o.Process != Relocation {
		return fault.Bad("region", region, "the service is in another region", "omit the field, or start a relocation")
	}
	return s.checkMove(ctx, tx, o)
}

// checkMove refuses a region that does not sell one of the account's plans, because all its services move together.
func (s *service) checkMove(ctx context.Context, tx store.Tx, o *record) error {
	buyer, err := accounts.BuyerTx(ctx, tx, s.DB.Accounts(tx), s.Core.Catalog, o.Account, o.Region, "", "")
	if err != nil {
		return err
	}
	for i := range buyer.Holds {
		if sold := buyer.Holds[i].Eligibility.Regions; len(sold) > 0 && !slices.Contains(sold, o.Region) {
			return fault.Bad("region", o.Region, "a plan of this account is not sold in that region",
				"change the plan first, or terminate the service and order a new connection")
		}
	}
	return nil
}
