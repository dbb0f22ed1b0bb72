package portal

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/revocation"
)

const revokedPassword revocation.Kind = "self-care-password"

// outliveRestores keeps a restore from bringing back a password that was replaced or removed. The customer then signs
// in with a code. Call it before the other functions that follow a change of access, which remove the password.
func (p *Portal) outliveRestores() {
	p.people.OnAccessChange(func(ctx context.Context, tx store.Tx, change records.AccessChange) error {
		if change.Kind != records.AccessReset && change.Kind != records.AccessContacts {
			return nil
		}
		return p.recordPasswordEnd(ctx, tx, change.Customer)
	})
	revocation.On(p.env.Revocations, revokedPassword,
		func(ctx context.Context, tx store.Tx, id string, _ revocation.Ended) error {
			return revoke(ctx, tx, id)
		})
}

func (p *Portal) recordPasswordEnd(ctx context.Context, tx store.Tx, customer string) error {
	hash, err := passwordOf(ctx, tx, customer)
	if err != nil || hash == "" {
		return err
	}
	return p.env.Revocations.Record(ctx, tx, revokedPassword, customer, revocation.Ended{})
}
