package portal

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

// transferWait gives the old contact time to object before money can leave.
const transferWait = 24 * time.Hour

// onAccessChange ends what the old contact or password gave, and makes transfers wait.
func (p *Portal) onAccessChange(ctx context.Context, tx store.Tx, change records.AccessChange) error {
	if change.LocksOut {
		if err := revoke(ctx, tx, change.Customer); err != nil {
			return err
		}
	}
	if change.Kind.EndsSessions() {
		if err := endOtherSessions(ctx, tx, change.Customer); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "void codes", `DELETE FROM portal_codes WHERE customer = $1`, change.Customer); err != nil {
			return err
		}
	}
	if change.Kind == records.AccessPassword || change.Kind == records.AccessTelegram { // a transfer's code goes to neither
		return nil
	}
	_, err := db.Exec(ctx, tx, "make transfers wait", `INSERT INTO portal_waits (customer, ends_at) VALUES ($1, $2)
		ON CONFLICT (customer) DO UPDATE SET ends_at = excluded.ends_at`, change.Customer, p.env.Now().Add(transferWait))
	return err
}

// endOtherSessions signs customers out. The session in which a customer makes the change continues.
func endOtherSessions(ctx context.Context, tx store.Tx, ids ...string) error {
	own := []byte{}
	if s := visitOf(ctx).session; s != nil {
		own = s.TokenHash
	}
	_, err := db.Exec(ctx, tx, "end other sessions",
		`DELETE FROM portal_sessions WHERE customer = ANY($1::TEXT[]) AND token_hash <> $2 AND viewer = ''`, ids, own)
	return err
}

// onNetworkPassword signs out the holder of a service that gets a new password, because whoever is signed in could
// replace it again. It is an observe.Observer.
func onNetworkPassword(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var accounts []string
	for i := range changes {
		if changes[i].Kind == observe.PasswordReset {
			accounts = append(accounts, changes[i].Account)
		}
	}
	if len(accounts) == 0 {
		return nil
	}
	holders, err := db.Values[string](ctx, tx, "find the holders of accounts",
		`SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])`, accounts)
	if err != nil {
		return err
	}
	return endOtherSessions(ctx, tx, holders...)
}

// endIssued ends a staff user's views of self-care, and the access codes that they have issued. It is an
// access.ResetFunc.
func (p *Portal) endIssued(ctx context.Context, tx store.Tx, user access.Principal) error {
	since := p.env.Wall().Add(-accessLife)
	helped, err := corerows.ActedOn(ctx, tx, user.Login, "POST /v1/customers/%/portal/%", "customer", since)
	if len(helped) == 0 {
		return err
	}
	_, err = db.Exec(ctx, tx, "end an agent's views",
		`DELETE FROM portal_sessions WHERE customer = ANY($1::TEXT[]) AND viewer = $2`, helped, user.ID)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "void access codes",
		`DELETE FROM portal_codes WHERE customer = ANY($1::TEXT[]) AND purpose = $2`, helped, string(forAccess))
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
	line, err := records.WithParents(ctx, tx, unit)
	if err != nil {
		return time.Time{}, err
	}
	return c.portal.waitOf(ctx, tx, slices.DeleteFunc(line, func(id string) bool { return !slices.Contains(c.Units, id) })...)
}
