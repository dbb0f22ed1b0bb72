package records

import (
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records/normal"
)

// Create does what POST /v1/customers does, within another route's call. It checks no permission, and leaves
// the call's audit fields alone.
func (s *Service) Create(ctx context.Context, tx store.Tx, c *api.Call, in NewCustomer) (Created, error) {
	return s.create(ctx, tx, &api.Call{User: c.User, Key: c.Key}, in)
}

// Change does what POST /v1/customers/change does, in the manner of Create.
func (s *Service) Change(ctx context.Context, tx store.Tx, c *api.Call, in Change) (Record, error) {
	return s.change(ctx, tx, &api.Call{User: c.User, Key: c.Key}, in)
}

// CheckPersonal validates the personal fields, and returns them as they would be stored.
func (f *Fields) CheckPersonal() (Personal, error) {
	var faults fault.Collector
	var p Personal
	f.applyPersonal(&faults, &p)
	return p, faults.Err()
}

// ByEmail returns up to two customers who have an e-mail address.
func (s *Service) ByEmail(ctx context.Context, tx store.Tx, text string) ([]string, error) {
	email, ok := normal.Email(text)
	if !ok {
		return nil, nil
	}
	return s.byHash(ctx, tx, (&hasher{s: s}).email(email))
}

func (s *Service) byHash(ctx context.Context, tx store.Tx, word string) ([]string, error) {
	if err := s.env.DataKey.Err(); err != nil {
		return nil, err
	}
	x := &search{s: s, tx: tx, filter: &customerFilter{}, want: 2, matchedBy: map[string]string{}}
	err := x.byPairs(ctx, "hash", []string{word}, "", nil)
	return x.found[:min(len(x.found), x.want)], err
}

// OwnExport is the export with each holder's Own part. For the holders in staffParts it has the staff's part, of
// which the caller must keep only what is meant for customers. The same holds for its other fields.
func (s *Service) OwnExport(ctx context.Context, tx store.Tx, id string, staffParts ...string) (Export, error) {
	holders := slices.Clone(s.holders)
	for i, h := range holders {
		if !slices.Contains(staffParts, h.Name) {
			holders[i].Export = h.Own
		}
	}
	return s.gather(ctx, tx, access.Principal{}, id, holders)
}
