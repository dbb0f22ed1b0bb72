package projection

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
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

	Account, NASPort, CallingStation string // of the session; only a lookup reads them
}

// addAddresses takes the networks of a usage record. One that the record has gained is held from the record's end.
func (b *batch) addAddresses(e *journal.Entry, key sessionKey, networks []string) {
	remarks, end := e.Remarks(), instant(e.Usage.To)
	former, clock := new(Session).setAddresses(remarks.Former), clockOf(remarks.Clock)
	networks = append(networks, new(Session).setAddresses(remarks.Networks())...)
	change := func(network string, gained bool) {
		b.changes = append(b.changes, addressChange{Network: network, Subscription: key.Subscription, Region: key.Region,
			NAS: key.NAS, SessionID: key.SessionID, StartedAt: key.StartedAt,
			From: instant(remarks.Since - clock.Most), To: instant(e.Usage.To - clock.Least),
			Record: int64(e.Cut), Gained: gained})
	}
	for _, network := range networks {
		k, seen := addressKey{network, key}, span{instant(e.Usage.From), end, clock}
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

// changesAround reads the changes of an address in the sessions that lasted until the lookup's time, or that hold it.
//
// Below feature level 9 a region recorded no changes, and dated a new address back to the start of its usage record. So
// the time of such a change is only known to within the longest record.
func (l *Lookup) changesAround(ctx context.Context, tx store.Tx, ip netip.Addr) ([]addressChange, error) {
	const (
		same = ` n.subscription = a.subscription AND n.started_at = a.started_at AND n.region = a.region AND n.nas = a.nas
			AND n.session_id = a.session_id`
		session = `a.network, a.subscription, a.region, a.nas, a.session_id, a.started_at, n.account, n.nas_port,
			n.calling_station, `
		wanted = ` AS a JOIN network_sessions AS n ON` + same + ` WHERE a.network = ANY($1::TEXT[])
			AND a.region = ANY($3::TEXT[])`
		lasted     = `n.last_seen >= $2 OR a.session_id = ANY($4::TEXT[])`
		unrecorded = ` FROM session_addresses` + wanted + ` AND a.started_at <= $2 AND (` + lasted + `) AND a.session_id NOT LIKE $5
			AND NOT EXISTS (SELECT 1 FROM address_changes AS n WHERE n.network = a.network AND` + same + `)`
		longestRecord = `INTERVAL '26 hours'`
	)
	return db.Rows[addressChange](ctx, tx, "changes of an address", `
		SELECT `+session+`a.record, a.gained, a.from_at AS "from", a.to_at AS "to" FROM address_changes`+wanted+`
			AND a.from_at <= $2 AND (a.to_at >= $2 OR `+lasted+`)
		UNION ALL SELECT `+session+`0, true, a.first_seen, least(a.first_seen + `+longestRecord+`, a.last_seen)`+unrecorded+`
			AND a.first_seen > a.started_at
		UNION ALL SELECT `+session+`1, false, a.last_seen, least(a.last_seen + `+longestRecord+`, n.last_seen)`+unrecorded+`
			AND a.last_seen < n.last_seen
		ORDER BY record`,
		networksAround(ip), l.At, db.Column(l.Regions, func(c Coverage) string { return c.Region }),
		db.Column(l.Holders, func(h Holder) string { return h.SessionID }), flowSessions)
}

// followChanges corrects the holders by the changes of the address. A session does not hold it after it has lost it, and
// may hold it between two requests that differ.
func (l *Lookup) followChanges(ctx context.Context, tx store.Tx, ip netip.Addr) error {
	changes, err := l.changesAround(ctx, tx, ip)
	if err != nil {
		return err
	}
	type holding struct {
		network string
		sessionKey
	}
	last := map[holding]*addressChange{} // that had begun by the lookup's time
	for i := range changes {
		if c := &changes[i]; c.From.Before(l.At) || !c.To.After(l.At) || !c.Gained && c.From.Equal(l.At) {
			last[holding{c.Network, sessionKey{c.Subscription, c.StartedAt.UTC(), c.Region, c.NAS, c.SessionID}}] = c
		}
	}
	for i := range changes {
		c := &changes[i]
		if last[holding{c.Network, sessionKey{c.Subscription, c.StartedAt.UTC(), c.Region, c.NAS, c.SessionID}}] == c {
			l.followChange(c)
		}
	}
	return nil
}

func (l *Lookup) followChange(c *addressChange) {
	h := Holder{Match: Probable, Region: c.Region, Network: c.Network, Account: c.Account, Subscription: c.Subscription,
		From: &c.From, To: &c.To, NAS: c.NAS, NASPort: c.NASPort, SessionID: c.SessionID, CallingStation: c.CallingStation,
		StartedAt: c.StartedAt}
	i := slices.IndexFunc(l.Holders, h.sameSession)
	switch over := !c.To.After(l.At); {
	case over && c.Gained, i >= 0 && l.Holders[i].Network != c.Network: // the second: it has a prefix around the address
	case over:
		l.Holders = slices.DeleteFunc(l.Holders, h.sameSession)
	case c.From.Equal(l.At): // its last request with the address
		if h.Match, h.To = Confirmed, h.From; i < 0 {
			l.Holders = append(l.Holders, h)
		}
	case i < 0:
		l.Holders = append(l.Holders, h)
		l.doubt(cgnat.AddressChanged)
	default:
		l.Holders[i].Match = Probable
		l.doubt(cgnat.AddressChanged)
	}
}

// doubtRivals confirms nobody whose address another subscriber of the region has reported for the same time. A session
// of an unknown login at another NAS is no rival, because it may be a NAT device's.
func (l *Lookup) doubtRivals() {
	all := slices.Clone(l.Holders)
	for i := range l.Holders {
		h := &l.Holders[i]
		if h.Match == Confirmed && slices.ContainsFunc(all, func(o Holder) bool {
			known := o.NAS == h.NAS || o.Subscription != "" && h.Subscription != ""
			return o.Match == Confirmed && o.Region == h.Region && o.Network == h.Network && o.person() != h.person() && known
		}) {
			h.Match = Probable
			l.doubt(cgnat.Several)
		}
	}
	slices.SortStableFunc(l.Holders, func(a, b Holder) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Match, b.Match))
	})
}
