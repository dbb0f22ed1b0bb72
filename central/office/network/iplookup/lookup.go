package iplookup

import (
	"cmp"
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Match says how a subscriber is tied to an address at a time.
type Match string

// Matches, strongest first.
const (
	Confirmed Match = "confirmed" // the NAS reported the session with the address at or after the time
	Probable  Match = "probable"  // the session began before the time, and neither a later report nor its end is known
	Assigned  Match = "assigned"  // it was the subscription's fixed address, and no session shows it in use then
	Ambiguous Match = "ambiguous" // the subscriber shared the address behind a NAT, and no port was given
)

// Holder is a subscriber who had an address.
type Holder struct {
	Match          Match      `doc:"confirmed: accounting covers the time. probable: the session had no known end, but was last reported earlier, or its address changed about then, or the records leave a doubt. assigned: a fixed address, without a session at the time. ambiguous: one of those who shared a NAT's address." enum:"confirmed,probable,assigned,ambiguous" json:"match"`
	Region         string     `json:"region"`
	Network        string     `doc:"The address or the prefix that matched." json:"network"`
	Customer       string     `doc:"Absent when the session's login is unknown." json:"customer,omitempty"`
	Name           string     `json:"name,omitempty" needs:"personal:read"`
	Account        string     `json:"account,omitempty"`
	Subscription   string     `json:"subscription,omitempty"`
	Login          string     `json:"login,omitempty" needs:"personal:read"`
	From           *time.Time `doc:"The start of the first usage record with this address." json:"from,omitempty"`
	To             *time.Time `doc:"When the session was last reported with this address." json:"to,omitempty"`
	Online         bool       `doc:"The region reported the session as open during this lookup." json:"online,omitempty"`
	NAS            string     `json:"nas,omitempty"`
	NASPort        string     `json:"nas_port,omitempty" needs:"personal:read"`
	SessionID      string     `json:"session_id,omitempty"`
	CallingStation string     `json:"calling_station,omitempty" needs:"personal:read"`

	NAT *cgnat.NATTranslation `doc:"Present if the holder was behind a NAT. The network is then the private address." json:"nat,omitempty"`

	StartedAt time.Time `json:"-"`
	Open      bool      `json:"-"` // its last record has this address and no cause

	clockInDoubt bool
}

// Coverage says whether a region's part of a lookup is final.
type Coverage struct {
	Region        string     `json:"region"`
	Lost          bool       `doc:"The region was closed or restored after that time, so sessions may have been lost with it." json:"lost,omitempty"`
	Complete      bool       `doc:"False if the region may know of sessions at that time which the centre has not seen." json:"complete"`
	CompleteUntil *time.Time `doc:"For an incomplete region: the time before which its data is complete, if there is one." json:"complete_until,omitempty"`
	KeptSince     *time.Time `doc:"Present if the time is past the retention: sessions that ended before this are deleted." json:"kept_since,omitempty"`
}

// Lookup is who had an IP address at a time.
type Lookup struct {
	IP       string     `json:"ip"`
	At       time.Time  `json:"at"`
	Complete bool       `doc:"Every region was searched and is complete, and no holder was left out." json:"complete"`
	Holders  []Holder   `doc:"Several regions may use the same private address." json:"holders" nullable:"false"`
	Regions  []Coverage `json:"regions" nullable:"false"`

	NotSearched int `doc:"How many regions were not searched, because they are outside the user's." json:"regions_not_searched,omitempty"`

	Port      int                    `json:"port,omitempty"`
	Ambiguous bool                   `doc:"The address is a NAT's, and the answer does not single out one subscriber." json:"ambiguous,omitempty"`
	Unmatched []cgnat.NATTranslation `doc:"Private addresses behind the NAT for which no subscriber was found." json:"unmatched,omitempty"`
	Doubts    []cgnat.Doubt          `doc:"Why the answer is not confirmed, as codes that the manual lists." json:"doubts,omitempty"`
	Why       []string               `doc:"Each of the doubts in English." json:"why,omitempty"`
}

const (
	maxHolders = 200
	// openFor is how long a session without a recorded end may still be open in a region that cannot be asked.
	openFor = 7 * 24 * time.Hour
	// catchUp is how long a lookup waits for the entries that a region has just written.
	catchUp = 2 * time.Second
	// flowSessions is the SQL pattern of the ids of sessions that are made of flows.
	flowSessions = journal.FlowsPrefix + "%"
)

// searched returns the names of the regions that the lookup covers.
func (l *Lookup) searched() []string {
	return db.Column(l.Regions, func(c Coverage) string { return c.Region })
}

func (p *finder) position(ctx context.Context) (projection.Position, error) {
	return store.Read(ctx, p.env.DB, "projection.position", projection.ReadPosition)
}

// lookup searches the projections of the regions for which visible is true. Regions whose watermark
// has not passed the time are also asked for their open sessions. Port 0 stands for any.
func (p *finder) lookup(ctx context.Context, ip netip.Addr, port int, at time.Time, visible func(region string) bool) (Lookup, error) {
	pos, err := p.position(ctx)
	if err != nil {
		return Lookup{}, err
	}
	closed, err := store.Read(ctx, p.env.DB, "projection.regions", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "closed regions", `SELECT name FROM published.regions WHERE name > '' AND revoked`)
	})
	if err != nil {
		return Lookup{}, err
	}
	var ask []string
	for _, r := range pos.Regions() {
		if visible(r.Region) && !r.Covers(at.Add(clockLead)) && !slices.Contains(closed, r.Region) {
			ask = append(ask, r.Region)
		}
	}
	live := p.askHolders(ctx, ask, ip)
	if err := p.awaitEntries(ctx, live); err != nil {
		return Lookup{}, err
	}
	var translated []cgnat.NATTranslation
	out, err := store.Read(ctx, p.env.DB, "projection.lookup", func(ctx context.Context, tx store.Tx) (Lookup, error) {
		out := Lookup{IP: ip.String(), Port: port, At: at, Complete: true, Regions: []Coverage{}}
		pos, err := projection.ReadPosition(ctx, tx)
		if err != nil {
			return out, err
		}
		keptSince, err := projection.SessionsKeptSince(ctx, tx)
		if err != nil {
			return out, err
		}
		lost, err := projection.LostRegions(ctx, tx, at)
		if err != nil {
			return out, err
		}
		for _, r := range pos.Regions() {
			if !visible(r.Region) {
				out.NotSearched++
				out.Complete = false
				continue
			}
			c := Coverage{Region: r.Region, Complete: r.Covers(at) || pos.Has(r.Region, live[r.Region]) || r.Lag == 0 && slices.Contains(closed, r.Region)}
			if at.Before(keptSince) {
				c.KeptSince = &keptSince
			}
			if c.Lost = slices.Contains(lost, r.Region); c.Lost || c.KeptSince != nil {
				c.Complete, out.Complete = false, false
			} else if !c.Complete {
				c.CompleteUntil, out.Complete = r.RecordedUntil(), false
			}
			out.Regions = append(out.Regions, c)
		}
		if err := out.find(ctx, tx, ip, live, false); err != nil {
			return out, err
		}
		if err := out.addFixedNetworks(ctx, tx, ip); err != nil {
			return out, err
		}
		out.doubtRivals()
		out.noteClocks()
		if translated, err = out.translate(ctx, tx, ip, visible); err != nil {
			return out, err
		}
		for _, reply := range live { // a session may have got the address since its last report
			out.incompleteIf(len(out.Holders)+len(translated) == 0 && reply.Heard != 0 && at.Unix() > reply.Heard, cgnat.NotHeard)
		}
		if len(out.Holders)+len(translated) == 0 {
			if err := out.doubtProxied(ctx, tx); err != nil {
				return out, err
			}
		}
		return out, out.identify(ctx, tx)
	})
	if err == nil && len(translated) > 0 {
		out, err = p.behindNAT(ctx, out, translated, live)
	} else if err == nil && len(out.Holders) == 0 {
		err = p.addUnreported(ctx, &out, ip)
	}
	out.Doubts = out.allDoubts()
	out.Why = db.Column(out.Doubts, explanation)
	return out, err
}

// askHolders asks regions at once. One that is offline has no entry in the result.
func (p *finder) askHolders(ctx context.Context, regions []string, ip netip.Addr) map[string]*feed.AddressHolders {
	out := map[string]*feed.AddressHolders{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, region := range regions {
		wg.Go(func() {
			var reply feed.AddressHolders
			if body, err := p.env.Core.Regions.Ask(ctx, region, feed.QueryAddress, ip.String()); err == nil && json.Unmarshal(body, &reply) == nil {
				mu.Lock()
				defer mu.Unlock()
				out[region] = &reply
			}
		})
	}
	wg.Wait()
	return out
}

// awaitEntries waits briefly until the projections have what the regions had written when they responded.
func (p *finder) awaitEntries(ctx context.Context, live map[string]*feed.AddressHolders) error {
	deadline := time.Now().Add(catchUp) //meridian:wallclock
	for region, reply := range live {
		for time.Now().Before(deadline) { //meridian:wallclock
			pos, err := p.position(ctx)
			if err != nil {
				return err
			}
			if pos.Has(region, reply) {
				break
			}
			loop.Sleep(ctx, catchUp/20)
		}
	}
	return nil
}

// find sets the holders, from recorded sessions, open sessions and fixed addresses. A session hides the fixed address
// of its region, or with everyFixed only that of its own subscription.
func (l *Lookup) find(ctx context.Context, tx store.Tx, ip netip.Addr, live map[string]*feed.AddressHolders, everyFixed bool) (err error) {
	if l.Holders, err = l.recorded(ctx, tx, ip, live); err != nil {
		return err
	}
	for region, reply := range live {
		for i := range reply.Sessions {
			if err := l.addOpen(ctx, tx, ip, region, &reply.Sessions[i]); err != nil {
				return err
			}
		}
	}
	l.dropSuperseded()
	if err := l.followChanges(ctx, tx, ip); err != nil {
		return err
	}
	l.mergeFlows()
	fixed, err := projection.FixedAt(ctx, tx, l.searched(), ip, l.At)
	if err != nil {
		return err
	}
	for _, f := range fixed {
		h := Holder{Match: Assigned, Region: f.Region, Network: projection.NetworksAround(ip)[0], Account: f.Account,
			Subscription: f.Subscription, From: f.From, To: f.To}
		if !slices.ContainsFunc(l.Holders, func(o Holder) bool {
			return o.Region == h.Region && (o.Subscription == h.Subscription || !everyFixed && o.Match != Assigned)
		}) {
			l.Holders = append(l.Holders, h)
		}
	}
	slices.SortFunc(l.Holders, func(a, b Holder) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(a.Match, b.Match), b.StartedAt.Compare(a.StartedAt), cmp.Compare(a.SessionID, b.SessionID))
	})
	return nil
}

func (h Holder) ofFlows() bool { return strings.HasPrefix(h.SessionID, journal.FlowsPrefix) }

// mergeFlows leaves one of a subscription's sessions of flows, which exist for each traffic class.
func (l *Lookup) mergeFlows() {
	all := slices.Clone(l.Holders)
	l.Holders = slices.DeleteFunc(l.Holders, func(h Holder) bool {
		return h.ofFlows() && slices.ContainsFunc(all, func(o Holder) bool {
			return o.Region == h.Region && o.Subscription == h.Subscription &&
				(!o.ofFlows() || cmp.Or(cmp.Compare(o.Match, h.Match), cmp.Compare(o.SessionID, h.SessionID)) < 0)
		})
	})
}

// recorded returns the projected sessions that cover the time. In an incomplete region that did not
// respond, it adds those which may still have been open.
func (l *Lookup) recorded(ctx context.Context, tx store.Tx, ip netip.Addr, live map[string]*feed.AddressHolders) ([]Holder, error) {
	var regions, silent []string
	for _, c := range l.Regions {
		if regions = append(regions, c.Region); !c.Complete && live[c.Region] == nil {
			silent = append(silent, c.Region)
		}
	}
	type row struct {
		Holder
		Spread       int64
		ClockUnknown bool
	}
	rows, err := db.Rows[row](ctx, tx, "holders of an address", `SELECT a.region, a.network, a.subscription, a.started_at, a.nas, a.session_id,
			`+trueFirst+` AS "from", `+trueLast+` AS "to", a.clock_most - a.clock_least AS spread, a.clock_unknown,
			n.account, n.nas_port, n.calling_station, n.cause = 0 AND n.last_seen = a.last_seen AS open
		FROM published.session_addresses AS a JOIN published.network_sessions AS n ON n.subscription = a.subscription AND n.started_at = a.started_at
			AND n.region = a.region AND n.nas = a.nas AND n.session_id = a.session_id
		WHERE a.network = ANY($1::TEXT[]) AND `+trueFirst+` <= $2 AND a.region = ANY($3::TEXT[])
			AND (`+trueLast+` >= $2 OR a.region = ANY($4::TEXT[]) AND a.last_seen >= $5)
		ORDER BY a.last_seen DESC LIMIT $6`, projection.NetworksAround(ip), l.At, regions, silent, l.At.Add(-openFor), maxHolders)
	out := []Holder{}
	for i := range rows {
		h := rows[i].Holder
		switch {
		case !h.To.Before(l.At):
			h.Match = Confirmed
			h.doubtClock(l.At, rows[i].Spread, rows[i].ClockUnknown)
			l.Complete = l.Complete && i < maxHolders-1
		case h.Open && !slices.ContainsFunc(rows, func(o row) bool { return o.Region == h.Region && o.From.After(*h.To) }):
			h.Match = Probable
		default:
			continue
		}
		// A session's address often lies in its own prefix.
		if !slices.ContainsFunc(out, h.sameSession) {
			out = append(out, h)
		}
	}
	return out, err
}

func (h Holder) sameSession(o Holder) bool {
	return h.Region == o.Region && h.NAS == o.NAS && h.SessionID == o.SessionID && h.StartedAt.Equal(o.StartedAt)
}

// addOpen adds a session that has the address now, if it had it at the lookup's time.
func (l *Lookup) addOpen(ctx context.Context, tx store.Tx, ip netip.Addr, region string, s *feed.AddressHolder) error {
	h := Holder{Match: Confirmed, Region: region, Account: s.Account, Subscription: s.Subscription, Login: s.Login,
		Online: true, NAS: s.NAS, NASPort: s.NASPort,
		SessionID: s.ID, CallingStation: s.CallingStation, StartedAt: projection.Instant(s.Start),
		From: new(projection.Instant(s.Start)), To: new(projection.Instant(s.Seen))}
	if i := slices.IndexFunc(l.Holders, h.sameSession); i >= 0 {
		l.Holders[i].Online = true
		if h.To.After(*l.Holders[i].To) {
			l.Holders[i].To = h.To
		}
		return nil
	}
	for _, text := range slices.Concat(s.Networks, strings.Fields(s.IPv6Prefixes), []string{s.IPv6Address, s.Address}) {
		if network, ok := projection.ParseNetwork(text); ok && network.Contains(ip) {
			h.Network = network.String()
		}
	}
	since, err := addressSince(ctx, tx, &h)
	if err != nil {
		return err
	}
	clock := projection.ClockOf(s.Clock)
	since = projection.Instant(since.Unix() - clock.Most)
	behind := slices.ContainsFunc(l.Regions, func(c Coverage) bool { return c.Region == region && !c.Complete })
	if h.From = &since; h.To.Before(l.At) || behind { // the records that are missing may show another address
		h.Match = Probable
	}
	h.doubtClock(l.At, clock.Most-clock.Least, clock.Unknown)
	if !since.After(l.At) {
		l.Holders = append(l.Holders, h)
	}
	return nil
}

// addressSince returns from when an open session has had its address. That is its start, unless its
// records show another address.
func addressSince(ctx context.Context, tx store.Tx, h *Holder) (time.Time, error) {
	since, err := db.Values[time.Time](ctx, tx, "an open session's records", `SELECT coalesce(a.first_seen, n.last_seen) FROM published.network_sessions AS n
		LEFT JOIN published.session_addresses AS a ON a.network = $6 AND a.started_at = n.started_at AND a.subscription = n.subscription
			AND a.region = n.region AND a.nas = n.nas AND a.session_id = n.session_id
		WHERE n.subscription = $1 AND n.started_at = $2 AND n.region = $3 AND n.nas = $4 AND n.session_id = $5`,
		h.Subscription, h.StartedAt, h.Region, h.NAS, h.SessionID, h.Network)
	if len(since) == 0 {
		return h.StartedAt, err
	}
	return since[0], nil
}

// dropSuperseded leaves out a silent session once another one has got the address in its region.
func (l *Lookup) dropSuperseded() {
	all := slices.Clone(l.Holders)
	l.Holders = slices.DeleteFunc(l.Holders, func(h Holder) bool {
		// A session's start can be later than its last report, because they come from different clocks.
		return h.Match == Probable && slices.ContainsFunc(all, func(o Holder) bool {
			return o.Region == h.Region && !h.sameSession(o) && o.From.After(*h.To)
		})
	})
}

// identify adds each holder's customer and login.
func (l *Lookup) identify(ctx context.Context, tx store.Tx) error {
	people, err := db.Rows[Holder](ctx, tx, "holders' customers", `SELECT s.id AS subscription, s.login, c.id AS customer, c.name
		FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
		JOIN published.customers AS c ON c.id = a.customer WHERE s.id = ANY($1::TEXT[])`,
		db.Column(l.Holders, func(h Holder) string { return h.Subscription }))
	for _, p := range people {
		for i := range l.Holders {
			if h := &l.Holders[i]; h.Subscription == p.Subscription {
				h.Login, h.Customer, h.Name = p.Login, p.Customer, p.Name
			}
		}
	}
	return err
}
