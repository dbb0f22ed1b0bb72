package portal

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
)

// customerPrefix begins a customer's id and login as a user. No staff id or login has a space.
const customerPrefix = records.UserPrefix

// principalOf is the user as whom handlers call the staff API. It is stored nowhere and has no token.
func principalOf(customer string) access.Principal {
	return access.Principal{
		Operator: access.Operator{ID: customerPrefix + customer, Login: customerPrefix + customer, Role: "customer"},
		Permissions: []access.Permission{
			access.PersonalRead, access.MoneyRead, access.CustomersRead, access.CustomersWrite, access.ServicesWrite,
			access.PaymentsTake, access.InvoicesRead, access.CatalogRead, access.SessionsRead,
			access.SalesRead, access.TicketsRead, access.TicketsWrite,
		},
	}
}

// Call is what a handler knows of its request. A public route has only From.
type Call struct {
	Customer string   // who is signed in
	Units    []string // Customer, and then the branches below it
	// Viewing is true while an agent looks on. The response must then hold no unmasked contact or secret.
	Viewing bool
	User    access.Principal // the customer, or the agent who looks on
	From    string           // the client's address
	Key     string           // the idempotency key of a write

	// Object and After go into the audit row of a Write. They must hold no personal data.
	Object string
	After  any

	portal *Portal
	visit  visit
	keys   derivedKeys
	wrote  bool // something may have changed
}

// On reports whether a capability is available.
func (c *Call) On(capability Capability) bool { return c.visit.on(capability) }

// Get reads from the staff API as User. It checks no ownership: name only ids that the request's tags have checked.
func (c *Call) Get(ctx context.Context, target string, out any) error {
	_, err := c.portal.env.API.Do(ctx, c.User, api.Local{Method: http.MethodGet, Target: target, From: c.From}, out)
	return err
}

// Post is Get for a POST. Outside a write it has no idempotency key, so only routes that change nothing succeed.
func (c *Call) Post(ctx context.Context, target string, in, out any) error {
	if in == nil {
		in = struct{}{}
	}
	status, err := c.portal.env.API.Do(ctx, c.User, api.Local{
		Method: http.MethodPost, Target: target, Body: in, Key: c.keys.next(c.Key, target), From: c.From,
	}, out)
	c.wrote = c.wrote || status == http.StatusCreated
	if status == http.StatusAccepted {
		return fmt.Errorf("%s needs approval, so self-care cannot use it", target)
	}
	return err
}

// derivedKeys gives each write within one request its own idempotency key. It counts them by target.
type derivedKeys map[string]int

func (d *derivedKeys) next(key, target string) string {
	if key == "" {
		return ""
	}
	if *d == nil {
		*d = derivedKeys{}
	}
	(*d)[target]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %d", key, target, (*d)[target]))
	return fmt.Sprintf("portal-%x", sum[:16])
}

// Accounts returns the accounts of all Units, the customer's own first.
func (c *Call) Accounts(ctx context.Context) ([]records.Account, error) {
	return store.Read(ctx, c.portal.env.DB, "portal.accounts", func(ctx context.Context, tx store.Tx) ([]records.Account, error) {
		return records.AccountsOfUnits(ctx, tx, c.Units)
	})
}

// Subscriptions returns the subscriptions of all Units, the customer's own first.
func (c *Call) Subscriptions(ctx context.Context) ([]records.Subscription, error) {
	return store.Read(ctx, c.portal.env.DB, "portal.subscriptions", func(ctx context.Context, tx store.Tx) ([]records.Subscription, error) {
		return records.SubscriptionsOfUnits(ctx, tx, c.Units)
	})
}
