package records

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
)

const servicePurpose = "service fields"

func (r *Record) ownValues() ownfields.Values {
	return ownfields.Values{Plain: r.Own, Personal: r.OwnPersonal}
}

func unlessNone(values map[string]string) *map[string]string {
	if len(values) == 0 {
		return nil
	}
	return &values
}

func (s *Service) registerOwnFields() {
	ownfields.Register(s.env)
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: "/v1/subscriptions/{id}" + path, ID: id, Summary: summary, Tag: tag, Permission: need,
			Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	}
	api.Post(s.env.API, op("/fields", "set-service-fields", "Set a service's own fields", access.CustomersWrite),
		s.setServiceFields)
	api.Get(s.env.API, op("/personal", "reveal-service-fields", "Reveal a service's personal fields", access.CustomersReveal),
		s.revealServiceFields)
	s.Hold(Holder{Name: "service_fields", Export: s.exportServiceFields, Own: s.exportServiceFields,
		Merge: s.moveServiceFields,
		Erase: func(ctx context.Context, tx store.Tx, customer string) error {
			return s.moveServiceFields(ctx, tx, customer, "")
		}})
}

// applyOwn validates and sets a customer's own fields.
func (s *Service) applyOwn(
	ctx context.Context, tx store.Tx, c *fault.Collector, p *profile, changes map[string]string,
) error {
	if len(changes) == 0 {
		return nil
	}
	all, err := ownfields.Load(ctx, tx)
	for key := range changes {
		if f := all.Find(key); f != nil && f.Personal && p.Locked {
			return s.env.DataKey.Err()
		}
	}
	v := all.Of(ownfields.Customer).Apply(c, p.ownValues(), changes)
	p.Own, p.OwnPersonal = v.Plain, v.Personal
	return err
}

// serviceFields is a service's values with their owner, as they were read and as they are to be stored.
type serviceFields struct {
	id, customer, formerCustomer string
	values, before               ownfields.Values
}

func (s *Service) readServiceFields(ctx context.Context, tx store.Tx, ids []string) ([]serviceFields, error) {
	rows, err := db.Rows[struct {
		ID, Customer string
		Plain        ownfields.Values
		Sealed       []byte
	}](ctx, tx, "read services' fields", `SELECT s.id, a.customer, coalesce(f.plain, '{}')::JSONB AS plain, f.sealed
		FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account LEFT JOIN service_fields AS f ON f.subscription = s.id
		WHERE s.id = ANY($1::TEXT[]) ORDER BY s.id`, ids)
	out := make([]serviceFields, len(rows))
	for i, r := range rows {
		v := ownfields.Values{Plain: r.Plain.Plain}
		if r.Sealed != nil {
			text, err := s.env.DataKey.Open(servicePurpose, r.ID, r.Sealed)
			if err != nil {
				return nil, err
			}
			if err := json.Unmarshal(text, &v.Personal); err != nil {
				return nil, fmt.Errorf("read the fields of service %s: %w", r.ID, err)
			}
		}
		out[i] = serviceFields{r.ID, r.Customer, r.Customer, v, v}
	}
	return out, err
}

// saveServiceFields stores the masked values too, so that a list needs no key.
func (s *Service) saveServiceFields(ctx context.Context, tx store.Tx, list ...serviceFields) (err error) {
	var old, fresh []term
	var ids, shown []string
	var sealed [][]byte
	for _, f := range list {
		if f.customer == f.formerCustomer && reflect.DeepEqual(f.values, f.before) {
			continue
		}
		if old, err = s.appendOwnTerms(old, f.formerCustomer, f.id, f.before); err != nil {
			return err
		}
		if fresh, err = s.appendOwnTerms(fresh, f.customer, f.id, f.values); err != nil {
			return err
		}
		var secret []byte
		if len(f.values.Personal) > 0 {
			text, _ := json.Marshal(f.values.Personal) // strings always encode
			if secret, err = s.env.DataKey.Seal(servicePurpose, f.id, text); err != nil {
				return err
			}
		}
		text, _ := json.Marshal(ownfields.Values{Plain: f.values.Plain, Personal: ownfields.Masked(f.values.Personal)})
		ids, shown, sealed = append(ids, f.id), append(shown, string(text)), append(sealed, secret)
	}
	if len(ids) == 0 {
		return nil
	}
	if _, err := db.Exec(ctx, tx, "save services' fields", `INSERT INTO service_fields (subscription, plain, sealed)
		SELECT id, plain, sealed FROM unnest($1::TEXT[], $2::TEXT[], $3::BYTEA[]) AS t (id, plain, sealed)
		ON CONFLICT (subscription) DO UPDATE SET plain = excluded.plain, sealed = excluded.sealed`, ids, shown, sealed); err != nil {
		return err
	}
	return replaceTerms(ctx, tx, old, fresh)
}

func (s *Service) fieldsOfService(ctx context.Context, tx store.Tx, id string) (serviceFields, error) {
	found, err := s.readServiceFields(ctx, tx, []string{id})
	if err != nil {
		return serviceFields{}, err
	}
	if len(found) == 0 {
		return serviceFields{}, fault.Missing("id", id, "the subscription", "check the subscription id")
	}
	return found[0], nil
}

type serviceFieldsRequest struct {
	ID     string            `json:"-" path:"id"`
	Fields map[string]string `doc:"By key. A field that is left out stays, and an empty value removes it." json:"fields"`
}

type serviceValues struct {
	Plain    map[string]string `json:"fields,omitempty"`
	Personal map[string]string `json:"personal_fields,omitempty" needs:"personal:read"`
}

func (s *Service) setServiceFields(
	ctx context.Context, tx store.Tx, c *api.Call, in serviceFieldsRequest,
) (out serviceValues, _ error) {
	f, err := s.fieldsOfService(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	owner, err := s.profile(ctx, tx, "id", f.customer)
	if err != nil {
		return out, err
	}
	all, err := ownfields.Load(ctx, tx)
	if err != nil {
		return out, err
	}
	var faults fault.Collector
	faults.Add(owner.CheckOpen("id"))
	if f.values = all.Of(ownfields.Service).Apply(&faults, f.values, in.Fields); faults.Err() != nil {
		return out, faults.Err()
	}
	asRecord := func(v ownfields.Values) *Record {
		return &Record{Details: Details{Own: v.Plain}, Personal: Personal{OwnPersonal: v.Personal}}
	}
	c.Object, c.Before = "subscription/"+f.id, serviceValues{Plain: f.before.Plain}
	c.After = map[string]any{"fields": f.values.Plain, "changed": changedFields(asRecord(f.before), asRecord(f.values))}
	return serviceValues{f.values.Plain, ownfields.Masked(f.values.Personal)}, s.saveServiceFields(ctx, tx, f)
}

func (s *Service) revealServiceFields(ctx context.Context, c *api.Call, in customerRef) (serviceValues, error) {
	f, err := store.Read(ctx, s.env.DB, "customers.reveal_service",
		func(ctx context.Context, tx store.Tx) (serviceFields, error) {
			return s.fieldsOfService(ctx, tx, in.ID)
		})
	if err == nil && len(f.values.Personal) > 0 {
		what := map[string]any{"subscription": f.id, "revealed": slices.Sorted(maps.Keys(f.values.Personal))}
		err = s.disclose(ctx, c, f.customer, "/personal", what)
	}
	return serviceValues(f.values), err
}

// filledServices reads those of a customer's services that have a value.
func (s *Service) filledServices(ctx context.Context, tx store.Tx, customer string) ([]serviceFields, error) {
	ids, err := subscriptionIDs(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	list, err := s.readServiceFields(ctx, tx, ids)
	return slices.DeleteFunc(list, func(f serviceFields) bool { return len(f.values.Plain)+len(f.values.Personal) == 0 }), err
}

func (s *Service) exportServiceFields(ctx context.Context, tx store.Tx, customer string) (any, error) {
	list, err := s.filledServices(ctx, tx, customer)
	out := map[string]serviceValues{}
	for _, f := range list {
		out[f.id] = serviceValues(f.values)
	}
	return out, err
}

// moveServiceFields gives the values of a customer's services to another customer, or removes them if to is empty.
func (s *Service) moveServiceFields(ctx context.Context, tx store.Tx, from, to string) error {
	list, err := s.filledServices(ctx, tx, from)
	if err != nil {
		return err
	}
	for i := range list {
		if list[i].customer = to; to == "" {
			list[i].values = ownfields.Values{}
		}
	}
	return s.saveServiceFields(ctx, tx, list...)
}

// PassServiceFields copies the values that are not personal to the service that continues another.
func (s *Service) PassServiceFields(ctx context.Context, tx store.Tx, from, to string, sameHolder bool) error {
	old, err := s.fieldsOfService(ctx, tx, from)
	if err != nil {
		return err
	}
	next, err := s.fieldsOfService(ctx, tx, to)
	if err != nil {
		return err
	}
	next.values.Plain = old.values.Plain
	if sameHolder {
		next.values.Personal = old.values.Personal
	}
	return s.saveServiceFields(ctx, tx, next)
}
