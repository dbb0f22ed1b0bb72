package notify

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/tariff"
)

func (f *facts) customer() string { return cmp.Or(f.Customer, f.account.Customer) }

// about returns the account or the service that a message on the topic concerns.
func (f *facts) about(t *topic) string {
	if strings.HasPrefix(t.name, "service.") {
		return f.Subscription
	}
	return f.Account
}

func byKey[T any](list []T, key func(T) string) map[string]T {
	out := make(map[string]T, len(list))
	for _, item := range list {
		out[key(item)] = item
	}
	return out
}

// factsOf reads what the messages about some events may mention.
func (s *Service) factsOf(ctx context.Context, tx store.Tx, list []events.Event) ([]*facts, error) {
	found, err := records.AccountsByID(ctx, tx, db.Column(list, func(e events.Event) string { return e.Account }))
	if err != nil {
		return nil, err
	}
	accounts := byKey(found, func(a records.Account) string { return a.ID })
	var all, issued, ofServices []*facts
	for i := range list {
		f := &facts{Event: &list[i], account: accounts[list[i].Account]}
		if f.account.ID == "" {
			return nil, fmt.Errorf("the account of event %s: %w", f.ID, store.ErrNotFound)
		}
		all = append(all, f)
		if f.Kind == invoices.EventIssued {
			issued = append(issued, f)
		}
		if f.Subscription != "" {
			ofServices = append(ofServices, f)
		}
	}
	documents, err := s.invoicesByID(ctx, tx, db.Column(issued, func(f *facts) string { return f.Data["invoice"] }))
	if err != nil {
		return nil, err
	}
	for _, f := range issued {
		if f.invoice = documents[f.Data["invoice"]]; f.invoice == nil {
			return nil, fmt.Errorf("the invoice of event %s: %w", f.ID, store.ErrNotFound)
		}
	}
	if err := s.addEarlierDebts(ctx, tx, issued); err != nil {
		return nil, err
	}
	return all, s.addServices(ctx, tx, ofServices)
}

func (s *Service) invoicesByID(ctx context.Context, tx store.Tx, ids []string) (map[string]*invoices.Invoice, error) {
	if len(ids) == 0 {
		return map[string]*invoices.Invoice{}, nil
	}
	found, err := s.invoices.LoadMany(ctx, tx, ids)
	return byKey(found, func(v *invoices.Invoice) string { return v.ID }), err
}

// addServices fills in the logins and the offerings.
func (s *Service) addServices(ctx context.Context, tx store.Tx, list []*facts) error {
	if len(list) == 0 {
		return nil
	}
	type service struct{ ID, Login, Offering string }
	found, err := db.Rows[service](ctx, tx, "read services",
		`SELECT id, login, offering FROM published.subscriptions WHERE id = ANY($1::TEXT[])`,
		db.Column(list, func(f *facts) string { return f.Subscription }))
	if err != nil {
		return err
	}
	services, offerings := byKey(found, func(x service) string { return x.ID }), map[string]tariff.Offering{}
	for _, f := range list {
		sub, exists := services[f.Subscription]
		if !exists {
			return fmt.Errorf("the service of event %s: %w", f.ID, store.ErrNotFound)
		}
		id := cmp.Or(f.Data["offering"], sub.Offering)
		if _, loaded := offerings[id]; !loaded {
			if offerings[id], err = s.env.Core.Catalog.Latest(ctx, tx, "offering", id); err != nil {
				return err
			}
		}
		f.login, f.offering = sub.Login, offerings[id]
	}
	return nil
}
