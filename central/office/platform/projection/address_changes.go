package projection

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
)

const changeKey = addressColumns + `, record`

// addressChange is a row of address_changes. From and To are the true times of the two accounting
// requests that differ.
type addressChange struct {
	Network, Subscription, Region, NAS, SessionID string
	StartedAt, From, To                           time.Time
	Record                                        int64
	Gained                                        bool
}

// addAddresses takes the networks of a usage record. One that the record has gained is held from the record's end.
func (b *batch) addAddresses(e *journal.Entry, key sessionKey, networks []string) {
	remarks, end := e.Remarks(), Instant(e.Usage.To)
	former, clock := new(Session).setAddresses(remarks.Former), ClockOf(remarks.Clock)
	networks = append(networks, new(Session).setAddresses(remarks.Networks())...)
	change := func(network string, gained bool) {
		b.changes = append(b.changes, addressChange{Network: network, Subscription: key.Subscription, Region: key.Region,
			NAS: key.NAS, SessionID: key.SessionID, StartedAt: key.StartedAt,
			From: Instant(remarks.Since - clock.Most), To: Instant(e.Usage.To - clock.Least),
			Record: int64(e.Cut), Gained: gained})
	}
	for _, network := range networks {
		k, seen := addressKey{network, key}, span{Instant(e.Usage.From), end, clock}
		if remarks.Readdressed && !slices.Contains(former, network) {
			seen.FirstSeen = end
			change(network, true)
		}
		if old, ok := b.addresses[k]; ok {
			seen.FirstSeen = earliest(old.FirstSeen, seen.FirstSeen)
			if old.LastSeen.After(end) {
				seen.LastSeen, seen.Clock = old.LastSeen, old.Clock
			}
		}
		b.addresses[k] = seen
	}
	for _, network := range former {
		if !slices.Contains(networks, network) {
			change(network, false)
		}
	}
}

func (b *batch) writeAddressChanges(ctx context.Context, tx store.Tx) error {
	if len(b.changes) == 0 {
		return nil
	}
	type row = addressChange
	text := func(get func(row) string) []string { return db.Column(b.changes, get) }
	times := func(get func(row) time.Time) []time.Time { return db.Column(b.changes, get) }
	const columns = changeKey + `, gained, from_at, to_at`
	_, err := db.Exec(ctx, tx, "project changes of addresses", `INSERT INTO address_changes (`+columns+`)
		SELECT `+columns+` FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[],
			$7::INT8[], $8::BOOL[], $9::TIMESTAMPTZ[], $10::TIMESTAMPTZ[]) AS t (`+columns+`)
		ON CONFLICT (`+changeKey+`) DO NOTHING`,
		text(func(c row) string { return c.Network }), times(func(c row) time.Time { return c.StartedAt }),
		text(func(c row) string { return c.Subscription }), text(func(c row) string { return c.Region }),
		text(func(c row) string { return c.NAS }), text(func(c row) string { return c.SessionID }),
		db.Column(b.changes, func(c row) int64 { return c.Record }), db.Column(b.changes, func(c row) bool { return c.Gained }),
		times(func(c row) time.Time { return c.From }), times(func(c row) time.Time { return c.To }))
	return err
}
