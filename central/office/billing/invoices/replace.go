package invoices

import (
	"context"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
)

// ReplaceBuyers writes these records into all documents of their customers, issued ones included. It is for a copy of
// the database whose personal data is being replaced, and which no centre serves.
func ReplaceBuyers(ctx context.Context, tx store.Tx, key *datakey.Key, list []*records.Record) error {
	s := &Service{env: &feature.Env{DataKey: key}}
	buyers := map[string]Buyer{}
	for _, r := range list {
		buyers[r.ID] = buyerOf(r)
	}
	docs, err := db.Rows[struct{ ID, Customer string }](ctx, tx, "list the documents of customers",
		`SELECT id, customer FROM invoices WHERE customer = ANY($1::TEXT[])`,
		db.Column(list, func(r *records.Record) string { return r.ID }))
	if err != nil {
		return err
	}
	ids, names, sealed := make([]string, len(docs)), make([]string, len(docs)), make([][]byte, len(docs))
	for i, doc := range docs {
		var v Invoice
		v.ID, v.Buyer = doc.ID, buyers[doc.Customer]
		ids[i], names[i] = v.ID, v.Buyer.Name
		if sealed[i], err = s.sealBuyer(&v); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "replace buyers", `UPDATE invoices SET buyer_name = t.name, buyer = t.sealed
		FROM unnest($1::TEXT[], $2::TEXT[], $3::BYTEA[]) AS t (id, name, sealed) WHERE invoices.id = t.id`, ids, names, sealed)
	return err
}
