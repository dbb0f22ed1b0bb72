package imports

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// FieldValues is a row's values of the operator's own fields, for a customer and perhaps for a service.
type FieldValues struct {
	Customer, Subscription string
	Values                 map[string]string
}

// fieldBase is a Base that has such fields.
type fieldBase interface {
	FieldCheck(ctx context.Context, tx store.Tx) (func(*fault.Collector, map[string]string), error)
	AddFields(ctx context.Context, tx store.Tx, rows []FieldValues) error
}

// checkFields reads the definitions when the first row needs them.
func (b *batch) checkFields(ctx context.Context, c *fault.Collector, r *Row) (err error) {
	base, known := b.Base.(fieldBase)
	switch {
	case r.Fields == nil:
		return nil
	case !known:
		c.Add(refusal("fields", "this server stores no own fields", "leave them out"))
		return nil
	case b.fieldCheck == nil:
		if b.fieldCheck, err = base.FieldCheck(ctx, b.tx); err != nil {
			return err
		}
	}
	b.fieldCheck(c, *r.Fields)
	return nil
}

// noteFields remembers the values of an accepted or repeated row.
func (b *batch) noteFields(r *Row, customer string) {
	if r.Fields != nil {
		b.records.fields = append(b.records.fields, FieldValues{customer, b.logins[r.Login].ID, *r.Fields})
	}
}

// AddFieldsTx stores values that were checked, for customers and services that exist.
func (s *Service) AddFieldsTx(ctx context.Context, tx store.Tx, rows []FieldValues) error {
	if base, known := s.Base.(fieldBase); known && len(rows) > 0 {
		return base.AddFields(ctx, tx, rows)
	}
	return nil
}
