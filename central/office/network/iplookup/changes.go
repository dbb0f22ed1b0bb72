package iplookup

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
)

// addressChange is a change of a session's address. From and To are the true times of the two accounting requests that
// differ.
type addressChange struct {
	Network, Subscription, Region, NAS, SessionID string
	Account, NASPort, CallingStation              string
	StartedAt, From, To                           time.Time
	Record                                        int64
	Gained                                        bool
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
		wanted = ` AS a JOIN published.network_sessions AS n ON` + same + ` WHERE a.network = ANY($1::TEXT[])
			AND a.region = ANY($3::TEXT[])`
		lasted     = `n.last_seen >= $2 OR a.session_id = ANY($4::TEXT[])`
		unrecorded = ` FROM published.session_addresses` + wanted + ` AND a.started_at <= $2 AND (` + lasted + `) AND a.session_id NOT LIKE $5
			AND NOT EXISTS (SELECT 1 FROM published.address_changes AS n WHERE n.network = a.network AND` + same + `)`
		longestRecord = `INTERVAL '26 hours'`
	)
	return db.Rows[addressChange](ctx, tx, "changes of an address", `
		SELECT `+session+`a.record, a.gained, a.from_at AS "from", a.to_at AS "to" FROM published.address_changes`+wanted+`
			AND a.from_at <= $2 AND (a.to_at >= $2 OR `+lasted+`)
		UNION ALL SELECT `+session+`0, true, a.first_seen, least(a.first_seen + `+longestRecord+`, a.last_seen)`+unrecorded+`
			AND a.first_seen > a.started_at
		UNION ALL SELECT `+session+`1, false, a.last_seen, least(a.last_seen + `+longestRecord+`, n.last_seen)`+unrecorded+`
			AND a.last_seen < n.last_seen
		ORDER BY record`,
		projection.NetworksAround(ip), l.At, l.searched(),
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
		network, subscription, region, nas, sessionID string
		startedAt                                     time.Time
	}
	holdingOf := func(c *addressChange) holding {
		return holding{c.Network, c.Subscription, c.Region, c.NAS, c.SessionID, c.StartedAt.UTC()}
	}
	last := map[holding]*addressChange{} // that had begun by the lookup's time
	for i := range changes {
		if c := &changes[i]; c.From.Before(l.At) || !c.To.After(l.At) || !c.Gained && c.From.Equal(l.At) {
			last[holdingOf(c)] = c
		}
	}
	for i := range changes {
		c := &changes[i]
		if last[holdingOf(c)] == c {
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
