package branches

import (
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/fault"
	"meridian/central/imports"
	"meridian/central/office/internal/ownfields"
	"meridian/central/store"
	"meridian/internal/branch/pack"
)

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
		}
		for k := range u.subscriptions {
			u.takeFields(all, u.subscriptions[k].Origin, u.subscriptions[k].Fields, u.target.Subscriptions[k].ID)
		}
	}
	return nil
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
