package portal

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/customers"
	"meridian/central/office/db"
	"meridian/central/store"
)

// transferWait gives the old contact time to object before money can leave.
const transferWait = 24 * time.Hour

// onAccessChange ends what the old contact or password gave, and makes transfers wait.
func (p *Portal) onAccessChange(ctx context.Context, tx store.Tx, change customers.AccessChange) error {
	if change.Kind.EndsSessions() {
		own := []byte{} // the session in which the customer makes the change goes on
		if s := visitOf(ctx).session; s != nil {
			own = s.TokenHash
		}
		if _, err := db.Exec(ctx, tx, "end other sessions",
			`DELETE FROM portal_sessions WHERE customer = $1 AND token_hash <> $2 AND viewer = ''`, change.Customer, own); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "void codes", `DELETE FROM portal_codes WHERE customer = $1`, change.Customer); err != nil {
			return err
		}
	}
	if change.Kind == customers.AccessPassword || change.Kind == customers.AccessTelegram { // a transfer's code goes to neither
		return nil
	}
	_, err := db.Exec(ctx, tx, "make transfers wait", `INSERT INTO portal_waits (customer, ends_at) VALUES ($1, $2)
		ON CONFLICT (customer) DO UPDATE SET ends_at = excluded.ends_at`, change.Customer, p.env.Now().Add(transferWait))
	return err
}

// waitOf returns when the last of the customers' waits ends, or the zero time.
func (p *Portal) waitOf(ctx context.Context, tx store.Tx, ids ...string) (time.Time, error) {
	ends, err := db.Values[time.Time](ctx, tx, "read a wait for transfers",
		`SELECT ends_at FROM portal_waits WHERE customer = ANY($1::TEXT[]) AND ends_at > $2 ORDER BY ends_at DESC LIMIT 1`, ids, p.env.Now())
	if len(ends) == 0 {
		return time.Time{}, err
	}
	return ends[0].UTC(), err
}

// TransfersWait returns from when the caller may send the money of one of their Units, or the zero time if they may
// now. A change of access counts at that unit, at the caller, and at any unit between them.
func (c *Call) TransfersWait(ctx context.Context, tx store.Tx, unit string) (time.Time, error) {
	line, err := customers.WithParents(ctx, tx, unit)
	if err != nil {
		return time.Time{}, err
	}
	return c.portal.waitOf(ctx, tx, slices.DeleteFunc(line, func(id string) bool { return !slices.Contains(c.Units, id) })...)
}
