package invoices

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/customers/records"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/money"
)

// buyerPurpose seals a buyer with the installation's key. The customer's own key will not do, because erasure destroys
// it and an invoice must stay readable.
const buyerPurpose = "invoice buyer"

type accountRow struct {
	ID, Customer, Payer, Number, Home string
	Language                          string // of the customer who pays
	Currency                          money.Currency
}

func readAccounts(ctx context.Context, tx store.Tx, ids []string) (map[string]accountRow, error) {
	rows, err := db.Rows[accountRow](ctx, tx, "read accounts", `SELECT a.id, a.customer, a.payer, coalesce(a.number::TEXT, '') AS number, a.currency,
		coalesce((SELECT c.details::JSONB ->> 'language' FROM customer_profiles AS c
		WHERE c.customer = coalesce(nullif(a.payer, ''), a.customer)), '') AS language,
		`+corerows.AccountRegion(`a.id`)+` AS home FROM accounts AS a WHERE a.id = ANY($1::TEXT[])`, ids)
	out := make(map[string]accountRow, len(rows))
	for _, a := range rows {
		out[a.ID] = a
	}
	return out, err
}

// accountsOf lists the accounts that have a share in the documents.
func accountsOf(docs []*Invoice) []string {
	ids := make([]string, 0, len(docs))
	for _, v := range docs {
		for i := range v.Shares {
			ids = append(ids, v.Shares[i].Account)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// CheckParties returns the error that issuing a computed document would meet on reading its seller and buyer.
func (s *Service) CheckParties(ctx context.Context, tx store.Tx, v *Invoice) error {
	return s.setParties(ctx, tx, []*Invoice{v})
}

// setParties copies the present seller, buyer and account numbers into the documents.
func (s *Service) setParties(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	accounts, err := readAccounts(ctx, tx, accountsOf(docs))
	if err != nil {
		return err
	}
	var ids []string
	for _, v := range docs {
		payer := accounts[v.Account]
		v.Customer, v.Region = cmp.Or(v.Customer, payer.Payer, payer.Customer), cmp.Or(v.Region, payer.Home)
		ids = append(ids, v.Customer)
		for i := range v.Shares {
			a, ok := accounts[v.Shares[i].Account]
			if !ok || a.Currency != v.Currency {
				return fault.Missing("account", v.Shares[i].Account, "an account in "+string(v.Currency)+
					" with this id", "put only accounts of one currency on a document")
			}
			if v.Region = cmp.Or(v.Region, a.Home); a.Customer != v.Customer {
				ids = append(ids, a.Customer)
			}
		}
	}
	records, err := s.customers.Unmasked(ctx, tx, ids)
	if err != nil {
		return err
	}
	sellers, err := entities.All(ctx, tx)
	if err != nil {
		return err
	}
	for _, v := range docs {
		if err := s.address(v, sellers, records[v.Customer]); err != nil {
			return err
		}
		for i := range v.Shares {
			a := accounts[v.Shares[i].Account]
			if v.Shares[i].Number = a.Number; a.Customer != v.Customer {
				v.Shares[i].Name = records[a.Customer].Name
			}
		}
	}
	return nil
}

// address sets a document's seller, buyer and language.
func (s *Service) address(v *Invoice, sellers entities.Directory, r *records.Record) error {
	v.Entity = cmp.Or(v.Entity, sellers.ForRegion(v.Region).ID)
	seller, ok := sellers.Find(v.Entity)
	switch {
	case !ok:
		return fault.Missing("entity", v.Entity, "this legal entity", "choose one from the list of legal entities")
	case r == nil:
		return fault.Missing("customer", v.Customer, "the customer", "find the id in the list of customers")
	case r.Locked:
		return s.env.DataKey.Err()
	}
	v.Seller, v.Seller.Regions, v.Edition = seller, nil, OwnDueDateEdition
	v.Language = cmp.Or(v.Language, r.Language, taxdoc.Of(seller.Address.Country).Language, "en")
	if r.ErasedAt == nil || v.Buyer.Name == "" { // a note to an erased customer keeps the buyer of its invoice
		v.Buyer = buyerOf(r)
	}
	return nil
}

func buyerOf(r *records.Record) Buyer {
	b := Buyer{Name: r.Name, Company: r.Kind == "company", TaxNumber: r.TaxNumber, TaxBranchCode: r.TaxBranchCode}
	b.Site = siteOf(r.Addresses)
	if len(r.Emails) > 0 {
		b.Email = r.Emails[0]
	}
	for _, kind := range []string{"billing", "legal", "home", "service"} {
		if i := slices.IndexFunc(r.Addresses, func(a records.Address) bool { return a.Kind == kind }); i >= 0 {
			a := r.Addresses[i]
			b.Street, b.City, b.Postcode, b.Country = a.Street, a.City, a.Postcode, a.Country
			break
		}
	}
	for _, a := range r.Addresses {
		if a.Kind == "legal" && a.Street != "" && (a.Street != b.Street || a.City != b.City) {
			b.Legal = cmp.Or(b.Legal, a)
		}
	}
	return b
}

// siteOf returns the service address, or else the home address. Of several, none is known to be a given service's.
func siteOf(all []records.Address) records.Address {
	byKind := map[string][]records.Address{}
	for _, a := range all {
		byKind[a.Kind] = append(byKind[a.Kind], a)
	}
	sites := byKind["service"]
	if len(sites) == 0 {
		sites = byKind["home"]
	}
	if len(sites) != 1 {
		return records.Address{}
	}
	return sites[0]
}

// sealBuyer returns nil for a buyer who has only a name, so that an installation without a data key can issue.
func (s *Service) sealBuyer(v *Invoice) ([]byte, error) {
	b := v.Buyer
	if b.Name = ""; b == (Buyer{}) || b == (Buyer{Company: true}) && s.env.DataKey.Err() != nil {
		return nil, nil //nolint:nilerr // a missing key is no error while there is nothing personal to seal
	}
	plain, err := json.Marshal(b)
	if err != nil {
		return nil, err
	}
	return s.env.DataKey.Seal(buyerPurpose, v.ID, plain)
}

func (s *Service) openBuyer(id, name string, sealed []byte) (Buyer, error) {
	b := Buyer{Name: name}
	if sealed == nil {
		return b, nil
	}
	plain, err := s.env.DataKey.Open(buyerPurpose, id, sealed)
	if err != nil {
		return b, fmt.Errorf("open the buyer of invoice %s: %w", id, err)
	}
	return b, json.Unmarshal(plain, &b)
}
