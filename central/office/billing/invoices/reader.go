package invoices

import (
	"context"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
)

// Reader loads documents outside a running centre.
type Reader struct{ s Service }

// NewReader returns a reader that opens buyers' addresses with the installation's data key.
func NewReader(key *datakey.Key) *Reader { return &Reader{Service{env: &feature.Env{DataKey: key}}} }

// LoadMany is Service.LoadMany.
func (r *Reader) LoadMany(ctx context.Context, tx store.Tx, ids []string) ([]*Invoice, error) {
	return r.s.LoadMany(ctx, tx, ids)
}
