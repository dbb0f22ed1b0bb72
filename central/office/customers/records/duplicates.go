package records

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records/normal"
)

// Duplicate is a record that is not linked to a customer, but may be about the same person.
type Duplicate struct {
	Kind      string   `enum:"customer,lead,ticket" json:"kind"`
	ID        string   `json:"id"`
	Name      string   `doc:"The name, or a ticket's subject." json:"name,omitempty" needs:"personal:read"`
	MatchedBy []string `doc:"Of document, tax_number, phone, email and name. For a lookalike also tax_id and name_address." json:"matched_by" nullable:"false"`
	Elsewhere bool     `doc:"It is outside your regions, so its id and name are empty." json:"elsewhere,omitempty"`
	Erase     bool     `doc:"It is erased with the customer, unless the request keeps it." json:"erase"`
}

// Key names the duplicate in EraseRequest.Keep.
func (d Duplicate) Key() string { return d.Kind + "/" + d.ID }

// Matches returns which of a phone number, an e-mail address and a name are the customer's: phone, email and name.
func (r *Record) Matches(phone, email, name string) (fields []string) {
	tail := func(phone string) string { // national and international forms share it
		digits, _ := normal.Digits(phone)
		return digits[max(len(digits)-9, 0):]
	}
	words := func(name string) []string { return slices.Sorted(slices.Values(normal.Words(name))) }
	if phone != "" && slices.ContainsFunc(r.Phones, func(own string) bool { return tail(own) == tail(phone) }) {
		fields = append(fields, "phone")
	}
	if slices.ContainsFunc(r.Emails, func(own string) bool { return strings.EqualFold(own, email) }) {
		fields = append(fields, "email")
	}
	if given := words(name); len(given) > 0 && slices.Equal(given, words(r.Name)) {
		fields = append(fields, "name")
	}
	return fields
}

func (s *Service) listDuplicates(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (out api.List[Duplicate], _ error) {
	p, err := s.opened(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	out.Items, err = s.duplicates(ctx, tx, c.User, &p.Record, nil)
	return out, err
}

// duplicates lists a customer's likely duplicates. If keep is not nil, it also erases those that are marked for it.
func (s *Service) duplicates(ctx context.Context, tx store.Tx, user access.Principal, r *Record, keep map[string]bool) ([]Duplicate, error) {
	out := []Duplicate{}
	if r.ErasedAt != nil {
		return out, nil
	}
	for _, h := range s.holders {
		if h.Unlinked == nil {
			continue
		}
		found, err := h.Unlinked(ctx, tx, user, r)
		if err != nil {
			return nil, fmt.Errorf("search %s: %w", h.Name, err)
		}
		for _, d := range found {
			if d.Erase = h.EraseUnlinked != nil && d.MatchedBy[0] != "name" && !d.Elsewhere && !keep[d.Key()]; d.Erase && keep != nil {
				if err := h.EraseUnlinked(ctx, tx, d.ID); err != nil {
					return nil, fmt.Errorf("erase %s: %w", d.Key(), err)
				}
			}
			if d.Elsewhere || keep != nil { // the response of a write is stored
				d.Name = ""
			}
			if d.Elsewhere {
				d.ID = ""
			}
			out = append(out, d)
		}
	}
	return out, nil
}

// similarCustomers are never erased with the customer: each has its own accounts, and may have services.
func (s *Service) similarCustomers(ctx context.Context, tx store.Tx, user access.Principal, r *Record) (out []Duplicate, _ error) {
	matches, err := s.Similar(ctx, tx, r.Name, &r.Personal)
	if err != nil {
		return nil, err
	}
	delete(matches, r.ID)
	ids := slices.Sorted(maps.Keys(matches))
	found, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		err := s.env.API.CheckScope(ctx, tx, user, api.Ref{Kind: api.CustomerRef, ID: id})
		if err != nil && !fault.Is(err, fault.Forbidden) {
			return nil, err
		}
		if d := (Duplicate{Kind: "customer", ID: id, Name: found[id].Name, MatchedBy: matches[id],
			Elsewhere: err != nil}); !d.Elsewhere ||
			d.MatchedBy[0] != "name" {
			out = append(out, d)
		}
	}
	return out, nil
}

// LookalikeRequest is the request of POST /v1/customers/lookalikes.
type LookalikeRequest struct {
	Name string `json:"name" maxLength:"1000"`
	Fields
}

// findLookalikes applies the rule for likely duplicates to somebody who is not stored yet.
func (s *Service) findLookalikes(ctx context.Context, tx store.Tx, c *api.Call, in LookalikeRequest) (out api.List[Duplicate], _ error) {
	person := Person{Name: in.Name}
	in.applyPersonal(&fault.Collector{}, &person.Personal) // creating the customer reports the faults
	out.Items = []Duplicate{}
	if s.env.DataKey.Err() != nil {
		return out, nil //nolint:nilerr // nothing can be compared, and no contact can be stored
	}
	matches, err := s.Matches(ctx, tx, []Person{person})
	if err != nil {
		return out, err
	}
	for _, m := range matches[""] {
		d := Duplicate{Kind: "customer", ID: m.ID, Name: m.Name, MatchedBy: []string{m.By}}
		err := s.env.API.CheckScope(ctx, tx, c.User, api.Ref{Kind: api.CustomerRef, ID: m.ID})
		if fault.Is(err, fault.Forbidden) {
			d.ID, d.Name, d.Elsewhere = "", "", true
		} else if err != nil {
			return out, err
		}
		out.Items = append(out.Items, d)
	}
	return out, nil
}
