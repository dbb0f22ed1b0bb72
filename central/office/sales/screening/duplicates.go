package screening

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// Applicant is a person or company to look for.
type Applicant struct {
	Customer  string   `doc:"Adds this customer's stored data, and leaves them out of the duplicates." json:"customer,omitempty"`
	Name      string   `json:"name,omitempty" maxLength:"200"`
	Phones    []string `json:"phones,omitempty" maxItems:"10"`
	Emails    []string `json:"emails,omitempty" maxItems:"10"`
	Document  string   `doc:"The number of the identity document." json:"document,omitempty" maxLength:"100"`
	TaxNumber string   `json:"tax_number,omitempty" maxLength:"100"`
}

// Findings is what is known about an applicant.
type Findings struct {
	Duplicates []Duplicate `doc:"Strong matches first." json:"duplicates,omitempty"`
	Blocked    []Block     `json:"blocked,omitempty"`
	Elsewhere  int         `doc:"How many strong matches are outside your regions." json:"elsewhere,omitempty"`
	Debts      []Debt      `doc:"Of the applicant's own customer record." json:"debts,omitempty" needs:"money:read"`
}

// Duplicate is a customer who may be the applicant.
type Duplicate struct {
	Customer  string   `json:"customer"`
	Name      string   `json:"name" needs:"personal:read"`
	MatchedBy []string `doc:"Of document, tax_number, phone, email and name." json:"matched_by" nullable:"false"`
	Strong    bool     `doc:"More than the name matches." json:"strong"`
	InService bool     `json:"in_service"`
	Debts     []Debt   `json:"debts,omitempty" needs:"money:read"`
}

func (s *Service) screenRoute(ctx context.Context, tx store.Tx, c *api.Call, in Applicant) (Findings, error) {
	return s.Screen(ctx, tx, c.User, in)
}

// Screen looks an applicant up among the customers and in the blocklist. It changes nothing.
func (s *Service) Screen(ctx context.Context, tx store.Tx, user access.Principal, in Applicant) (out Findings, _ error) {
	who, err := s.identify(ctx, tx, &in)
	if err != nil {
		return out, err
	}
	if out.Blocked, err = s.blocksOf(ctx, tx, &who.Personal); err != nil {
		return out, err
	}
	matches, err := s.people.Similar(ctx, tx, who.Name, &who.Personal)
	if err != nil {
		return out, err
	}
	delete(matches, in.Customer)
	ids := slices.Collect(maps.Keys(matches))
	rows, err := db.Rows[struct {
		Duplicate
		Visible bool
	}](ctx, tx, "read duplicates", `SELECT c.id AS customer, c.name, `+visibleSQL()+` AS visible,
			EXISTS (SELECT 1 FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
			WHERE a.customer = c.id AND NOT s.terminated) AS in_service
		FROM published.customers AS c WHERE c.id = ANY($3::TEXT[]) ORDER BY c.name, c.id`, !user.Limited(), user.Regions, ids)
	if err != nil {
		return out, err
	}
	debts, err := s.debtsOf(ctx, tx, user, append(ids, in.Customer))
	var namesakes []Duplicate
	for _, r := range rows {
		r.MatchedBy, r.Debts = matches[r.Customer], debts[r.Customer]
		switch r.Strong = r.MatchedBy[0] != "name"; {
		case r.Visible && r.Strong:
			out.Duplicates = append(out.Duplicates, r.Duplicate)
		case r.Visible:
			namesakes = append(namesakes, r.Duplicate)
		case r.Strong:
			out.Elsewhere++
		}
	}
	out.Duplicates, out.Debts = append(out.Duplicates, namesakes...), debts[in.Customer]
	return out, err
}

// identify validates an applicant's data, and joins it with their stored record.
func (s *Service) identify(ctx context.Context, tx store.Tx, in *Applicant) (*records.Record, error) {
	fields := records.Fields{Phones: &in.Phones, Emails: &in.Emails, TaxNumber: &in.TaxNumber}
	if in.Document != "" {
		fields.Document = &records.Document{Number: in.Document}
	}
	given, err := fields.CheckPersonal()
	if err != nil {
		return nil, err
	}
	if err := s.env.DataKey.Err(); err != nil {
		return nil, err
	}
	if in.Customer == "" {
		if given.Empty() && strings.TrimSpace(in.Name) == "" {
			return nil, fault.Bad("name", "", "there is nothing to search for", "fill in at least one field")
		}
		return &records.Record{Name: in.Name, Personal: given}, nil
	}
	found, err := s.people.Unmasked(ctx, tx, []string{in.Customer})
	r := found[in.Customer]
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, fault.Missing("customer", in.Customer, "the customer", "search for the customer")
	}
	r.Name, r.Document, r.TaxNumber = cmp.Or(in.Name, r.Name), cmp.Or(given.Document, r.Document), cmp.Or(given.TaxNumber, r.TaxNumber)
	r.Phones, r.Emails = append(r.Phones, given.Phones...), append(r.Emails, given.Emails...)
	return r, nil
}
