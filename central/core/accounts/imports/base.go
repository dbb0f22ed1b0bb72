package imports

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
)

// Contact is a subscriber's phone numbers and e-mail addresses. Commas or semicolons separate several.
type Contact struct {
	Customer string
	Phone    string
	Email    string
	// Repeated is true for a row that was imported before. Its contacts are stored only if the
	// customer has never had personal details, so that a repeated import undoes no correction.
	Repeated bool
	// New is true if the same transaction creates the customer. Otherwise the contact changes who can sign in as them.
	New bool
}

// Empty reports whether there is nothing to store.
func (c Contact) Empty() bool { return c.Phone == "" && c.Email == "" }

// Base is the office's customer base, which keeps what the core does not.
type Base interface {
	// CheckContact reports invalid values, as faults of the fields phone and email.
	CheckContact(c *fault.Collector, contact Contact)
	// Insert stores new customers and accounts in place of the core's store, with their search
	// terms and account numbers.
	Insert(ctx context.Context, tx store.Tx, customers []accounts.Customer, opened []accounts.Account) error
	// AddContacts adds checked contacts to customers that exist.
	AddContacts(ctx context.Context, tx store.Tx, contacts []Contact) error
}

func (s *Service) checkContact(c *fault.Collector, contact Contact) {
	switch {
	case contact.Empty():
	case s.Base == nil:
		c.Add(refusal("phone", "this server stores no phone numbers or e-mail addresses", "leave them out"))
	default:
		s.Base.CheckContact(c, contact)
	}
}

// AddContactsTx stores contacts that have been checked.
func (s *Service) AddContactsTx(ctx context.Context, tx store.Tx, contacts []Contact) error {
	if len(contacts) == 0 {
		return nil
	}
	return s.Base.AddContacts(ctx, tx, contacts)
}

func (s *Service) insertCustomers(ctx context.Context, tx store.Tx, r *Records) error {
	if s.Base != nil {
		return s.Base.Insert(ctx, tx, r.Customers, r.Accounts)
	}
	if err := s.Accounts.Stores(tx).InsertCustomers(ctx, r.Customers); err != nil {
		return err
	}
	return s.Accounts.Stores(tx).InsertAccounts(ctx, r.Accounts)
}

// noteContact remembers the contact of an accepted or repeated row.
func (b *batch) noteContact(r *Row, customer string, repeated bool) {
	if contact := (Contact{Customer: customer, Phone: r.Phone, Email: r.Email, Repeated: repeated}); !contact.Empty() {
		contact.New = b.records.Creates(customer)
		b.records.Contacts = append(b.records.Contacts, contact)
	}
}
