package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/sales/screening"
)

// IdentityRequest is the data of the identity check.
type IdentityRequest struct {
	Ref
	Document     records.Document `doc:"Leave it out to keep the stored one. A company gives its tax number instead." json:"document,omitempty"`
	TaxNumber    string           `json:"tax_number,omitempty"`
	Verified     bool             `doc:"The user has checked who the customer is." json:"verified"`
	NotDuplicate bool             `doc:"The customers with the same document or contacts are other people." json:"not_duplicate,omitempty"`
}

// HasDuplicates reports whether another customer matches in more than the name.
func HasDuplicates(f screening.Findings) bool {
	return f.Elsewhere > 0 || slices.ContainsFunc(f.Duplicates, func(d screening.Duplicate) bool { return d.Strong })
}

func errDuplicate() error {
	return fault.New(fault.Conflict, "not_duplicate", "", "another customer has the same details",
		"order for that customer, or confirm that this is a different one")
}

func (s *service) identify(ctx context.Context, tx store.Tx, c *api.Call, o *record, in IdentityRequest) error {
	known, err := s.customer(ctx, tx, o)
	if err != nil {
		return err
	}
	var faults fault.Collector
	given, err := (&records.Fields{Document: &in.Document, TaxNumber: &in.TaxNumber}).CheckPersonal()
	if err != nil {
		return err
	}
	rule, company, document := o.rule(), known.Kind == string(accounts.Company), cmp.Or(given.Document, known.Document, &records.Document{})
	needsTaxNumber := rule.Requires("tax_number") || company && rule.Requires("document")
	require(&faults, "document.number", document.Number != "" || company || !rule.Requires("document"))
	require(&faults, "tax_number", given.TaxNumber+known.TaxNumber != "" || !needsTaxNumber)
	faults.Need(company || document.ExpiresOn == "" || document.ExpiresOn >= s.Now().UTC().Format(time.DateOnly),
		"document.expires_on", "", "the document has expired", "ask for a valid document")
	faults.Need(in.Verified, "verified", "", "the identity is not confirmed", "check who the customer is, and confirm it")
	if err := faults.Err(); err != nil {
		return err
	}
	// The search comes before the change, so that a new document does not hide a blocked one.
	found, err := s.screen(ctx, tx, c, o, screening.Applicant{Customer: o.Customer, Document: document.Number, TaxNumber: given.TaxNumber})
	if err != nil {
		return err
	}
	note := ""
	if o.Process == NewConnection && HasDuplicates(found) {
		if note = "confirmed as a different customer"; !in.NotDuplicate {
			return errDuplicate()
		}
	}
	if !given.Empty() {
		fields := records.Fields{Document: given.Document, TaxNumber: unlessEmpty(given.TaxNumber)}
		if _, err := s.Customers.Change(ctx, tx, c, records.Change{Customer: o.Customer, Fields: fields}); err != nil {
			return err
		}
	}
	return s.pass(ctx, tx, o, note)
}

// screen refuses a customer on the blocklist, unless they are leaving.
func (s *service) screen(ctx context.Context, tx store.Tx, c *api.Call, o *record, who screening.Applicant) (screening.Findings, error) {
	found, err := s.Screening.Screen(ctx, tx, c.User, who)
	if err == nil && len(found.Blocked) > 0 && o.Process != Termination {
		err = errBlocked()
	}
	return found, err
}

func (s *service) acceptCredit(ctx context.Context, tx store.Tx, _ *api.Call, o *record, _ Ref) error {
	if err := s.creditDecided(ctx, tx, o); err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

func (s *service) creditDecided(ctx context.Context, tx store.Tx, o *record) error {
	check, err := s.Screening.CreditCheckOf(ctx, tx, o.ID)
	switch {
	case err != nil || check.State == screening.Decided:
		return err
	case check.State == screening.Declined:
		return conflict("the credit check declined the customer", "cancel the order, or ask finance to decide")
	}
	return conflict("the credit check is not decided yet", "wait for the result, or ask finance to decide")
}

func errBlocked() error {
	return conflict("the customer is on the blocklist", "cancel the order, or ask for the entry to be removed")
}

// guardBlocklist keeps every route from connecting a blocked customer. A bulk import brings services that already run.
func (s *service) guardBlocklist(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ids []string
	for i := range changes {
		if c := &changes[i]; !c.Imported && c.Kind == observe.SubscriptionCreated {
			ids = append(ids, c.Account)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	if used, err := s.Screening.InUse(ctx, tx); err != nil || !used {
		return err
	}
	found, err := s.DB.Accounts(tx).Accounts(ctx, ids)
	if err != nil {
		return err
	}
	blocked, err := s.Screening.Blocked(ctx, tx, db.Column(found, func(a accounts.Account) string { return a.Customer })...)
	if err == nil && blocked != "" {
		return fault.New(fault.Conflict, "customer", blocked, "the customer is on the blocklist", "ask for the entry to be removed")
	}
	return err
}
