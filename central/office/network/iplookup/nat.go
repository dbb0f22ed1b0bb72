package iplookup

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/projection"
	"meridian/central/office/platform/projection/natlog"
	"meridian/internal/pure/feed"
)

const (
	// maxTranslations bounds the private addresses of a lookup without a port. It allows for blocks of 64 ports.
	maxTranslations = 1024
	// askAtOnce is how many private addresses a region is asked for at a time.
	askAtOnce = 8
)

// translate returns the private addresses that may have been behind a public one, by port blocks and by rules.
func (l *Lookup) translate(ctx context.Context, tx store.Tx, ip netip.Addr, visible func(region string) bool) ([]cgnat.NATTranslation, error) {
	events, err := eventsAround(ctx, tx, ip, l.At)
	if err != nil {
		return nil, err
	}
	rules, err := cgnat.Rules(ctx, tx)
	if err != nil {
		return nil, err
	}
	found := cgnat.Blocks(events, l.Port, l.At)
	for i := range rules {
		found = append(found, rules[i].Translate(ip, l.Port, l.At)...)
	}
	all := len(found)
	if found = slices.DeleteFunc(found, func(t cgnat.NATTranslation) bool { return !visible(t.Region) }); len(found) > maxTranslations {
		found, l.Complete = found[:maxTranslations], false
	}
	judge := func(s *cgnat.Stretch) (d cgnat.Doubt) {
		if err == nil {
			d, err = judgeStretch(ctx, tx, s, l.At)
		}
		l.Complete = l.Complete && d == ""
		return d
	}
	for i := range found {
		t := &found[i]
		t.DoubtIf(l.Port != 0 && all > len(found), cgnat.Several)
		if l.Port != 0 && t.Stretch != nil && !t.Has(cgnat.ReleaseLost) {
			d := judge(t.Stretch)
			t.DoubtIf(d != "", d)
		}
	}
	if len(l.Holders) == 0 && (l.Port == 0 || len(found) == 0) {
		for _, s := range cgnat.FreeStretches(events, l.Port, l.At) {
			if visible(s.From.Region) {
				l.doubt(judge(&s))
			}
		}
	}
	if err != nil {
		return nil, err
	}
	known := len(events) > 0 || slices.ContainsFunc(rules, func(r cgnat.NATRule) bool {
		return len(r.Translate(ip, 0, l.At)) > 0
	})
	return found, l.noteMissing(ctx, tx, ip, found, known)
}

func (l *Lookup) doubt(d cgnat.Doubt) {
	if d != "" && !slices.Contains(l.Doubts, d) {
		l.Doubts = append(l.Doubts, d)
	}
}

// behindNAT adds the holders of the translations' private addresses. responded has the regions that have open sessions
// of that time and can be asked for them.
func (p *finder) behindNAT(ctx context.Context, l Lookup, found []cgnat.NATTranslation, responded map[string]*feed.AddressHolders) (Lookup, error) {
	live := make([]map[string]*feed.AddressHolders, len(found))
	var wg sync.WaitGroup
	for first := range askAtOnce {
		wg.Go(func() {
			for i := first; i < len(found); i += askAtOnce {
				if ip, err := netip.ParseAddr(found[i].Private); err == nil && responded[found[i].Region] != nil {
					if live[i] = p.askHolders(ctx, []string{found[i].Region}, ip); len(live[i]) == 0 {
						return // it has gone offline
					}
				}
			}
		})
	}
	wg.Wait()
	newest := map[string]*feed.AddressHolders{}
	for i := range found {
		if region := found[i].Region; live[i][region] != nil && (newest[region] == nil || live[i][region].Seq > newest[region].Seq) {
			newest[region] = live[i][region]
		}
	}
	if err := p.awaitEntries(ctx, newest); err != nil {
		return l, err
	}
	return store.Read(ctx, p.env.DB, "projection.lookup_nat", func(ctx context.Context, tx store.Tx) (Lookup, error) {
		out := l
		out.Holders = slices.Clone(l.Holders)
		pos, err := projection.ReadPosition(ctx, tx)
		if err != nil {
			return out, err
		}
		for i, t := range found {
			s := inside{NATTranslation: t, region: Coverage{Region: t.Region}, live: live[i]}
			if k := slices.IndexFunc(l.Regions, func(c Coverage) bool { return c.Region == t.Region }); k >= 0 {
				s.region = l.Regions[k]
			}
			s.region.Complete = s.region.Complete && (responded[t.Region] == nil || t.Private == "" || pos.Has(t.Region, live[i][t.Region]))
			s.DoubtIf(!s.region.Complete, cgnat.RegionBehind)
			out.Complete = out.Complete && s.region.Complete
			if err := out.addInside(ctx, tx, &s); err != nil {
				return out, err
			}
		}
		out.conclude()
		return out, out.identify(ctx, tx)
	})
}

// inside is the search for the holder of one translation's private address.
type inside struct {
	cgnat.NATTranslation
	region Coverage
	live   map[string]*feed.AddressHolders
}

// addInside adds who had the private address at the time. If the time or the block's end is in doubt, it adds who else
// may be meant.
func (l *Lookup) addInside(ctx context.Context, tx store.Tx, s *inside) error {
	holders, err := s.holdersAt(ctx, tx, l.At)
	if err != nil {
		return err
	}
	ofSession := slices.ContainsFunc(holders, func(h Holder) bool { return h.SessionID == s.SessionID })
	if s.Source == cgnat.ByRADIUS && s.Has(cgnat.StartLost) && !ofSession && s.region.Complete {
		return nil // the block's session began later
	}
	also := func(cond bool, at time.Time, why cgnat.Doubt) {
		if !cond || err != nil {
			return
		}
		var more []Holder
		more, err = s.holdersAt(ctx, tx, at)
		for _, h := range more {
			if !slices.ContainsFunc(holders, func(o Holder) bool { return o.person() == h.person() }) {
				h.NAT.Doubts = slices.Clone(s.Doubts)
				h.NAT.DoubtIf(true, why)
				holders = append(holders, h)
			}
		}
	}
	near := l.Port != 0 && (len(holders) == 0 || holders[0].NAT.Has(cgnat.NearBoundary))
	also(near, l.At.Add(-natlog.Margin), cgnat.NearBoundary)
	also(near, l.At.Add(natlog.Margin), cgnat.NearBoundary)
	if s.From != nil && s.Has(cgnat.ReleaseLost, cgnat.Gap, cgnat.Silent) {
		stale := l.At.Sub(*s.From) > cgnat.LookBack
		if stale && len(holders) == 0 {
			return err
		}
		began := slices.MinFunc([]time.Time{s.From.Add(natlog.Margin), l.At}, time.Time.Compare)
		also(!stale, began, cgnat.EarlierHolder)
	}
	if len(holders) == 0 && (l.Port != 0 || s.Source != cgnat.ByRule) {
		l.Unmatched = append(l.Unmatched, s.NATTranslation)
	}
	l.Holders = append(l.Holders, holders...)
	return err
}

// holdersAt returns one holder for each subscription that had the private address at a time, with its doubts.
func (s *inside) holdersAt(ctx context.Context, tx store.Tx, at time.Time) (out []Holder, err error) {
	ip, _ := netip.ParseAddr(s.Private)
	if !ip.IsValid() {
		return nil, nil
	}
	l := Lookup{At: at, Regions: []Coverage{s.region}}
	if err := l.find(ctx, tx, ip, s.live, true); err != nil {
		return nil, err
	}
	holders, sure, err := s.narrow(ctx, tx, ip, l.Holders)
	for _, h := range holders {
		if slices.ContainsFunc(out, func(o Holder) bool { return o.person() == h.person() }) {
			continue
		}
		h.NAT = new(s.NATTranslation)
		changed := h.Match == Probable && slices.Contains(l.Doubts, cgnat.AddressChanged)
		h.NAT.DoubtIf(changed || cgnat.Near(at, *h.From) || h.To != nil && !h.Online && cgnat.Near(at, *h.To), cgnat.NearBoundary)
		h.NAT.DoubtIf(h.clockInDoubt, cgnat.ClockUnknown)
		h.NAT.DoubtIf(h.Match == Probable && !changed && !h.clockInDoubt, cgnat.SessionSilent)
		h.NAT.DoubtIf(!sure, cgnat.OtherSession)
		out = append(out, h)
	}
	return out, err
}

// narrow chooses among the holders of a private address, which several NAS may give out. It is not sure of a holder
// whose session is not the one that the block points to.
func (s *inside) narrow(ctx context.Context, tx store.Tx, ip netip.Addr, all []Holder) (_ []Holder, sure bool, _ error) {
	only := func(keep func(Holder) bool) []Holder {
		return slices.DeleteFunc(slices.Clone(all), func(h Holder) bool { return !keep(h) })
	}
	here := only(func(h Holder) bool { return h.NAS == s.NAS })
	own := only(func(h Holder) bool { return h.NAS == s.NAS && h.SessionID == s.SessionID })
	switch {
	case s.NAS == "" || len(all) == 0:
		return all, true, nil
	case s.Source == cgnat.ByRADIUS && len(own) > 0 && own[0].Subscription != "":
		return own, true, nil
	case s.Source == cgnat.ByRADIUS && len(own) > 0: // a separate NAT device has sessions of its own, without our logins
		return all, len(all) == 1, nil
	case len(here) > 0:
		return here, s.Source != cgnat.ByRADIUS, nil
	case s.Source == cgnat.ByRule:
		return only(func(h Holder) bool { return h.Match == Assigned || h.ofFlows() }), true, nil
	case s.Source == cgnat.ByRADIUS:
		return all, false, nil
	case len(only(func(h Holder) bool { return h.Match != Assigned && !h.ofFlows() })) == 0:
		return all, true, nil
	}
	// The exporter is a separate NAT device, unless it gives out such addresses itself.
	var neighbours []string
	for a, n := netip.PrefixFrom(ip, ip.BitLen()-8).Masked().Addr(), 0; n < 256; a, n = a.Next(), n+1 {
		neighbours = append(neighbours, netip.PrefixFrom(a, a.BitLen()).String())
	}
	gives, err := db.Value[bool](ctx, tx, "an exporter's own addresses", `SELECT EXISTS (SELECT 1 FROM published.session_addresses
		WHERE network = ANY($1::TEXT[]) AND region = $2 AND nas = $3 AND session_id NOT LIKE $4)`, neighbours, s.Region, s.NAS, flowSessions)
	return all, !gives, err
}

// person tells holders apart. Each session of an unknown login may be another person's.
func (h Holder) person() string { return cmp.Or(h.Subscription, h.NAS+" "+h.SessionID) }

// conclude lets no holder be confirmed who is in doubt or not alone.
func (l *Lookup) conclude() {
	people := map[string]bool{}
	for _, h := range l.Holders {
		people[h.person()] = true
	}
	several := len(people)+len(l.Unmatched) > 1
	why := cgnat.Several
	if l.Port == 0 {
		why = cgnat.NoPort
	}
	translated := len(l.Unmatched) > 0 || slices.ContainsFunc(l.Holders, func(h Holder) bool { return h.NAT != nil })
	if l.Ambiguous = translated && (several || l.Port == 0); l.Ambiguous {
		l.doubt(why)
	}
	for i := range l.Holders {
		h := &l.Holders[i]
		if h.NAT != nil {
			h.NAT.DoubtIf(l.Ambiguous, why)
		}
		switch {
		case l.Ambiguous && l.Port == 0:
			h.Match = Ambiguous
		case l.Ambiguous || h.NAT != nil && len(h.NAT.Doubts) > 0:
			h.Match = Probable
		}
	}
}

// allDoubts returns the doubts of the whole answer. Without a port, those of single holders add nothing.
func (l *Lookup) allDoubts() []cgnat.Doubt {
	all := cgnat.NATTranslation{Doubts: l.Doubts}
	add := func(t *cgnat.NATTranslation) {
		for _, d := range t.Doubts {
			all.DoubtIf(l.Port != 0, d)
		}
	}
	for _, h := range l.Holders {
		if h.NAT != nil {
			add(h.NAT)
		}
	}
	for i := range l.Unmatched {
		add(&l.Unmatched[i])
	}
	return all.Doubts
}
