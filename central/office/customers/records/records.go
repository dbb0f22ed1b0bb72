package records

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
)

// customerRef is the path parameter of a customer's routes.
type customerRef struct {
	ID string `json:"-" path:"id"`
}

// customerOp describes a route under /v1/customers/{id}.
func customerOp(path, id, summary string, permission access.Permission) api.Op {
	return api.Op{
		Path: "/v1/customers/{id}" + path, ID: id, Summary: summary, Tag: tag,
		Permission: permission, Scope: api.ByRef, Refs: api.Refs{"id": api.CustomerRef},
	}
}

func (s *Service) recordRoutes() {
	api.Get(s.env.API, customerOp("", "get-customer", "Get a customer with their accounts and subscriptions", access.CustomersRead),
		readtx.Wrap(s.env.DB, "customers.get", s.get))
	api.Post(s.env.API, api.Op{
		Path: "/v1/customers", ID: "create-customer", Summary: "Create a customer", Tag: tag,
		Permission: access.CustomersWrite, Scope: api.Filtered, Refs: api.Refs{"parent": api.CustomerRef},
	}, s.create)
	api.Query(s.env.API, api.Op{
		Path: "/v1/customers/lookalikes", ID: "find-lookalikes", Summary: "Find the customers whom a new one would duplicate", Tag: tag,
		Permission: access.CustomersWrite, And: []access.Permission{access.PersonalRead}, Scope: api.Filtered,
	}, readtx.Wrap(s.env.DB, "customers.lookalikes", s.findLookalikes))
	api.Post(s.env.API, api.Op{
		Path: "/v1/customers/change", ID: "change-customer", Summary: "Change a customer", Tag: tag,
		Description: "A field that is left out stays. An empty value removes it.",
		Permission:  access.CustomersWrite, Scope: api.ByRef, Refs: api.Refs{"customer": api.CustomerRef, "parent": api.CustomerRef},
	}, s.change)
}

func (s *Service) get(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (Customer, error) {
	p, err := s.profile(ctx, tx, "id", in.ID)
	if err != nil {
		return Customer{}, err
	}
	return withServices(ctx, tx, c.User, new(p.view()))
}

// NewCustomer is the request of POST /v1/customers.
type NewCustomer struct {
	ID      string `doc:"The default is a random id." help:"the new customer's {id} (default: a random one)" json:"id,omitempty"`
	Kind    string `doc:"individual or company."      help:"{kind} of customer: individual or company" json:"kind"`
	Name    string `flag:",required" help:"the customer's {name}" json:"name"`
	Segment string `help:"market {segment}, for offerings that are sold to one segment only" json:"segment,omitempty"`
	Fields

	OpenAccount bool   `doc:"Also open an account."                                         json:"open_account,omitempty"`
	Currency    string `doc:"The currency of that account. The default is the installation's." json:"currency,omitempty"`
}

// Created is the response of POST /v1/customers.
type Created struct {
	Record
	Account string `doc:"The id of the account that open_account asked for." json:"account,omitempty"`
}

func (s *Service) create(ctx context.Context, tx store.Tx, c *api.Call, in NewCustomer) (Created, error) {
	core := s.env.Core.Accounts
	made, err := core.CreateCustomersTx(ctx, tx, []accounts.NewCustomer{{ID: in.ID, Kind: accounts.CustomerKind(in.Kind), Name: in.Name, Segment: in.Segment}})
	if err != nil {
		return Created{}, alsoFields(err, &in.Fields)
	}
	p := &profile{Record: Record{ID: made[0].ID, Kind: in.Kind, Name: in.Name, Segment: in.Segment, CreatedAt: *instant(made[0].CreatedAt)}}
	if err := s.setFields(ctx, tx, c, unguardedEditOf(p), &in.Fields); err != nil {
		return Created{}, err
	}
	out := Created{Record: p.view()}
	if in.OpenAccount {
		opened, err := core.OpenAccountsTx(ctx, tx,
			[]accounts.NewAccount{{Customer: p.ID,
				Currency: cmp.Or(money.Currency(in.Currency), s.env.Installation.Currency)}})
		if err != nil {
			return Created{}, err
		}
		out.Account = opened[0].ID
	} else if in.Currency != "" {
		return Created{}, fault.Bad("currency", in.Currency, "only an account has a currency", "set open_account, or leave the currency out")
	}
	c.After = auditOf(&p.Record, changedFields(&Record{}, &p.Record))
	return out, remember(ctx, tx, c, p.ID)
}

// alsoFields adds the faults of the personal fields to the core's, so that a form shows all at once.
func alsoFields(err error, f *Fields) error {
	if !fault.Is(err, fault.Invalid) {
		return err
	}
	var faults fault.Collector
	faults.Add(err)
	f.applyPersonal(&faults, &Personal{})
	return faults.Err()
}

// Change is the request of POST /v1/customers/change.
type Change struct {
	Customer string  `flag:",required" help:"the customer's {id}" json:"customer"`
	Name     *string `help:"the new {name}" json:"name,omitempty"`
	Segment  *string `help:"the new market {segment}; '' removes it" json:"segment,omitempty"`
	Fields
}

func (s *Service) change(ctx context.Context, tx store.Tx, c *api.Call, in Change) (Record, error) {
	p, err := s.profile(ctx, tx, "customer", in.Customer)
	if err != nil {
		return Record{}, err
	}
	if err := p.CheckOpen("customer"); err != nil {
		return Record{}, err
	}
	before := p.Record
	if in.Name != nil || in.Segment != nil || in.empty() {
		_, after, err := s.env.Core.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange{Customer: p.ID, Name: in.Name, Segment: in.Segment})
		if err != nil {
			return Record{}, alsoFields(err, &in.Fields)
		}
		p.Name, p.Segment = after.Name, after.Segment
	}
	if err := s.setFields(ctx, tx, c, editOf(p), &in.Fields); err != nil {
		return Record{}, err
	}
	changed := changedFields(&before, &p.Record)
	c.Before, c.After = auditOf(&before, nil), auditOf(&p.Record, changed)
	// The core reports a new name or segment itself.
	if own := slices.DeleteFunc(slices.Clone(changed), func(f string) bool { return f == "name" || f == "segment" }); len(own) > 0 {
		if err := s.env.Events.Emit(ctx, tx, events.Event{Kind: observe.CustomerChanged, Customer: p.ID,
			Data: map[string]string{"fields": strings.Join(own, ",")}}); err != nil {
			return Record{}, err
		}
	}
	return p.view(), remember(ctx, tx, c, p.ID)
}

// setFields validates the fields of a request, applies them to a profile and saves it.
func (s *Service) setFields(ctx context.Context, tx store.Tx, c *api.Call, e edit, f *Fields) error {
	p := e.profile
	if f.empty() {
		return nil
	}
	if p.Locked && f.personal() {
		return s.env.DataKey.Err()
	}
	var faults fault.Collector
	f.applyPersonal(&faults, &p.Personal)
	if err := s.applyOwn(ctx, tx, &faults, p, f.Own); err != nil {
		return err
	}
	f.applyDetails(&faults, &p.Details, c.User.Login, s.env.Now())
	if err := faults.Err(); err != nil {
		return err
	}
	if err := s.place(ctx, tx, p, f); err != nil {
		return err
	}
	return s.save(ctx, tx, e)
}

// audited is a customer in the audit log. Its rows can never be edited, so they get neither the
// name nor a personal field: only which fields changed.
type audited struct {
	ID      string `json:"id"`
	Kind    string `json:"kind"`
	Segment string `json:"segment,omitempty"`
	Parent  string `json:"parent,omitempty"`
	Details
	Changed []string `json:"changed,omitempty"`
}

func auditOf(r *Record, changed []string) audited {
	return audited{ID: r.ID, Kind: r.Kind, Segment: r.Segment, Parent: r.Parent, Details: r.Details, Changed: changed}
}

// remember names the write's object, and notes that its stored response describes the customer.
// The notes of expired responses go, so that a program which updates customers daily does not fill the table.
func remember(ctx context.Context, tx store.Tx, c *api.Call, customer string) error {
	c.Object = "customer/" + customer
	_, err := db.Exec(ctx, tx, "forget expired responses", `
		DELETE FROM customer_responses AS r WHERE r.customer = $1
			AND NOT EXISTS (SELECT 1 FROM idempotency AS i WHERE i.operator = r.operator AND i.key = r.key)`, customer)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "note a stored response", `
		INSERT INTO customer_responses (customer, operator, key) VALUES ($1, $2, $3)
		ON CONFLICT (customer, operator, key) DO NOTHING`, customer, c.User.ID, c.Key)
	return err
}
