package changes

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Kinds of things that one running order has to itself. Each is also the name of a request's field.
const (
	heldLogin        = "login"
	heldAddress      = "ip_address"
	heldSubscription = "subscription"
)

// addressKey names a fixed IP address, which is unique within a region. It is empty without an address.
func addressKey(region, address string) string {
	if address == "" {
		return ""
	}
	return region + " " + address
}

func errHeld(kind string) error {
	if kind == heldSubscription || kind == heldImposed {
		return fault.New(fault.Conflict, kind, "", "the service already has a running order", "finish or cancel that order first")
	}
	return fault.New(fault.Exists, kind, "", "a running order has reserved this value", "choose another, or cancel that order")
}

// hold reserves a value for an order, in place of its earlier one of that kind. An empty value reserves nothing.
func hold(ctx context.Context, tx store.Tx, order, kind, value string) error {
	holders, err := readahead.Share(ctx, tx, kind, []reservation{{order, value}}, func(all []reservation) ([]string, error) {
		return holdAll(ctx, tx, kind, all)
	})
	if err == nil && value != "" && !slices.Contains(holders, order) {
		return errHeld(kind)
	}
	return err
}

type reservation struct{ order, value string }

// holdAll returns the orders that have got their values.
func holdAll(ctx context.Context, tx store.Tx, kind string, list []reservation) ([]string, error) {
	ids := db.Column(list, func(r reservation) string { return r.order })
	_, err := db.Exec(ctx, tx, "end reservations",
		`DELETE FROM sales_holds WHERE sales_order = ANY($1::TEXT[]) AND kind = $2`, ids, kind)
	if err != nil {
		return nil, err
	}
	return db.Values[string](ctx, tx, "reserve", `INSERT INTO sales_holds (sales_order, kind, value)
		SELECT sales_order, $3::TEXT, value FROM unnest($1::TEXT[], $2::TEXT[]) AS t (sales_order, value) WHERE value <> ''
		ON CONFLICT (value, kind) DO NOTHING RETURNING sales_order`,
		ids, db.Column(list, func(r reservation) string { return r.value }), kind)
}

func release(ctx context.Context, tx store.Tx, order string) error {
	_, err := db.Exec(ctx, tx, "end an order's reservations", `DELETE FROM sales_holds WHERE sales_order = $1`, order)
	return err
}

// guardHolds keeps other routes from taking a reserved login or address. A bulk import may take one, because its
// subscribers already use theirs.
func guardHolds(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var logins, addresses []string
	for i := range changes {
		if c := &changes[i]; !c.Imported && (c.Kind == observe.SubscriptionCreated || c.Kind == observe.AddressChanged) {
			logins, addresses = append(logins, c.Login), append(addresses, addressKey(c.Region, c.Address))
		}
	}
	if len(logins) == 0 {
		return nil
	}
	held, err := db.Values[string](ctx, tx, "find reservations", `SELECT 'login' FROM sales_holds WHERE kind = 'login' AND value = ANY($1::TEXT[])
		UNION ALL SELECT 'address' FROM sales_holds WHERE kind = 'ip_address' AND value = ANY($2::TEXT[])`, logins, addresses)
	if len(held) > 0 {
		return errHeld(held[0])
	}
	return err
}
