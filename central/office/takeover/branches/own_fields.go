package branches

import (
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/ownfields"
	"meridian/internal/format/tabular"
	"meridian/internal/takeover/pack"
)

// ownFieldKinds reads the definitions for a package's reader. With a nil tx, it uses a transaction of its own.
func (s *service) ownFieldKinds(ctx context.Context, tx store.Tx) ([]tabular.OwnField, error) {
	read := func(ctx context.Context, tx store.Tx) ([]tabular.OwnField, error) {
		all, err := ownfields.Load(ctx, tx)
		kind := func(f ownfields.OwnField) tabular.OwnField { return tabular.OwnField{Key: f.Key, Kind: f.Kind} }
		return db.Column(all, kind), err
	}
	if tx != nil {
		return read(ctx, tx)
	}
	return store.Read(ctx, s.DB, "branches.own_fields", read)
}

// checkOwnFields takes the values of the operator's own fields. As with contacts, a bad one is left out with a warning.
func checkOwnFields(ctx context.Context, tx store.Tx, units []unit) error {
	all, err := ownfields.Load(ctx, tx)
	if err != nil {
		return err
	}
	ofCustomers := all.Of(ownfields.Customer)
	for i := range units {
		u := &units[i]
		if u.fields = nil; u.blocked() {
			continue
		}
		// A mapped row can be both a customer and a service, and the service takes the fields of both.
		sameRow := func(s oldSubscription) bool { return s.Origin == u.people[0].Origin }
		if !slices.ContainsFunc(u.subscriptions, sameRow) {
			u.takeFields(ofCustomers, u.people[0].Origin, u.people[0].Fields, "")
			u.noteBadFields(u.people[0].Origin, u.people[0].BadFields)
		}
		for k := range u.subscriptions {
			u.takeFields(all, u.subscriptions[k].Origin, u.subscriptions[k].Fields, u.target.Subscriptions[k].ID)
			u.noteBadFields(u.subscriptions[k].Origin, u.subscriptions[k].BadFields)
		}
	}
	return nil
}

func (u *unit) noteBadFields(row pack.Origin, list *[]pack.RowError) {
	if list == nil {
		return
	}
	for _, bad := range *list {
		u.note(Warning, row, "a value is left out: "+bad.Column+": "+bad.What, bad.Remedy)
	}
}

func (u *unit) takeFields(known ownfields.List, row pack.Origin, cells *map[string]string, subscription string) {
	if cells == nil {
		return
	}
	var c fault.Collector
	v := known.Apply(&c, ownfields.Values{}, *cells)
	good := map[string]string{}
	maps.Copy(good, v.Plain)
	maps.Copy(good, v.Personal)
	for _, f := range fault.List(c.Err()) {
		delete(good, strings.TrimPrefix(f.Field, ownfields.Prefix))
		u.note(Warning, row, "a value is left out: "+f.Field+": "+f.Message, f.Remedy)
	}
	u.fields = append(u.fields, imports.FieldValues{Customer: u.target.Customer.ID, Subscription: subscription, Values: good})
}
