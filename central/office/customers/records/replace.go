package records

import (
	"context"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
)

// ReplacePersonal lets replace change the name and the personal fields of customers, in a database that no centre
// serves. It returns the new records. Erased and merged customers are not passed to replace.
//
// Each customer gets a new key, so texts from SealText can no longer be opened: the caller must remove them.
func ReplacePersonal(ctx context.Context, tx store.Tx, key *datakey.Key, ids []string, replace func(*Record)) ([]*Record, error) {
	s := &Service{env: &feature.Env{DataKey: key}}
	found, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	var records []*Record
	var edits []edit
	var changed, names []string
	for _, id := range ids {
		p := found[id]
		if p == nil {
			continue
		}
		if p.Locked {
			return nil, key.Err()
		}
		if records = append(records, &p.Record); p.CheckOpen("") != nil {
			continue
		}
		edits = append(edits, unguardedEditOf(p))
		replace(&p.Record)
		p.wrappedKey, changed, names = nil, append(changed, id), append(names, p.Name)
	}
	if err := s.save(ctx, tx, edits...); err != nil {
		return nil, err
	}
	if err := corerows.RenameCustomers(ctx, tx, changed, names); err != nil {
		return nil, err
	}
	return records, indexNames(ctx, tx, changed)
}
