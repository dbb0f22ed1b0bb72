package sim

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/core/accounts"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/verify"
)

// Hotspots has guests share hotspot cards. The runs take turns: every fault, a lost region, a restored centre, and a
// region that gets each report in time.
func Hotspots(seed uint64) Config {
	cfg := []func(uint64) Config{Default, Calamities, CentreRestores, Isolation}[seed%4](seed)
	cfg.Hotspots, cfg.Days, cfg.Subscribers = true, 0, 2
	if !cfg.Faults.keepsReports() { // the bound is by the true time, so it needs region time to be right
		cfg.Faults.ClockJump = 0
	}
	return cfg
}

// What each region has of hotspot cards.
const (
	passes        = 6
	guestsOfPass  = 3
	passDevices   = 2
	passSeconds   = 400
	passBytes     = 60_000_000
	guestInterim  = 20 * time.Second
	guestAppetite = 8_000_000 // octets between two reports, at most
)

// pass is a hotspot card, and what is truly known of it.
type pass struct {
	local.HotspotCard
	region *region
	code   string
	used   int64
	epochs map[uint64]*passEpoch
}

// passEpoch is what one epoch has confirmed of a card.
type passEpoch struct {
	ends     int64                        // by region time
	acked    int64                        // octets
	sessions map[journal.SessionKey]int64 // the same for each
}

// guest is a device, and its NAS's side of a session.
type guest struct {
	*pass
	w       *World
	station string
	honours bool // the NAS ends the session at its limits
	serial  int

	session     journal.SessionKey
	online      bool
	used, limit int64
	ends        int64
	unacked     int
}

// hotspots stands in for the feature that needs SQL.
type hotspots struct {
	passes []*pass
	guests []*guest
	known  map[string]*local.HotspotKnown // by region
	sum    Summary
}

// hotspot is the NAS of a region's guests.
func (r *region) hotspot() string { return "hotspot-" + r.name }

func (o *office) openHotspots() {
	w, h := o.w, &o.hotspots
	if !w.cfg.Hotspots {
		return
	}
	h.known = map[string]*local.HotspotKnown{}
	for n, r := range w.regions {
		address := fmt.Sprint("127.0.4.", n+1)
		//nolint:gosec // simulated
		nas := accounts.NewNAS{
			ID: r.hotspot(), Region: r.name, Address: address, CoA: address + ":3799", Vendor: "mikrotik",
			Secret: "s3cret-of-nas",
		}
		if _, err := o.services.Accounts.RegisterNAS(context.Background(), nas); err != nil {
			w.audit.fail("register a hotspot: %v", err)
		}
		h.known[r.name] = &local.HotspotKnown{}
		o.putSetting(feed.SettingRef{Kind: local.HotspotTermsSetting, Region: r.name, Key: "2"},
			local.HotspotTerms{Issued: 1, Size: passes, Until: w.unix() + 86400, Seconds: passSeconds, Bytes: passBytes, Devices: passDevices})
		for i := range int64(passes) {
			p := &pass{
				HotspotCard: local.HotspotCard{Batch: 2, Position: i + 1, Issued: 1}, region: r,
				code: fmt.Sprintf("%012d%04d", r.name[0], i), epochs: map[uint64]*passEpoch{},
			}
			h.passes = append(h.passes, p)
			first := w.upTo(w.cfg.Duration * 2 / 3)
			for k := range guestsOfPass {
				g := &guest{pass: p, w: w, station: fmt.Sprintf("02:00:00:00:%02X:%02X", i, k), honours: w.rng.IntN(3) > 0}
				h.guests = append(h.guests, g)
				w.after(first+w.upTo(20*time.Second), g.act)
			}
		}
	}
	w.every(5*time.Second, time.Hour, o.bookHotspots)
}

// bookHotspots tells each region what its ledgers say, as the centre's booker does.
func (o *office) bookHotspots() {
	for _, r := range o.w.regions {
		take := func(raw []byte) error {
			if journal.KindOf(raw) != journal.KindAction {
				return nil
			}
			e, err := journal.DecodeEntry(raw)
			if err != nil {
				return err
			}
			var report local.HotspotReport
			a, err := local.Of(&e)
			if err = cmp.Or(err, json.Unmarshal([]byte(a.Data), &report)); err != nil {
				return err
			}
			known := o.hotspots.known[r.name]
			before := known.Cards[report.Position]
			if known.Add(report.HotspotCard, report.HotspotUse); known.Cards[report.Position] != before {
				o.putSetting(feed.SettingRef{Kind: local.HotspotKnownSetting, Region: r.name, Key: report.KnownKey()}, known)
			}
			return nil
		}
		ctx, books := context.Background(), o.store.Reader()
		err := books.Entries(ctx, r.name, func(_, _ uint64, raw []byte, _ journal.Hash) error { return take(raw) })
		if err = cmp.Or(err, books.Late(ctx, r.name, func(v verify.LateEntry) error {
			if !v.Settled {
				return nil
			}
			return take(v.Raw)
		})); err != nil {
			o.w.audit.fail("book the hotspot cards of %s: %v", r.name, err)
		}
	}
}

func (g *guest) act() {
	w := g.w
	switch {
	case g.online:
		g.surf()
	case w.calm:
		return
	default:
		g.login()
	}
	w.after(guestInterim, g.act)
}

// login sends a command, which may arrive twice or never. A NAS waits ten seconds for the reply.
func (g *guest) login() {
	w, r := g.w, g.region
	g.serial++
	id, asked := fmt.Sprintf("guest-%s-%d", g.station, g.serial), w.now
	// it always encodes
	data, _ := json.Marshal(local.HotspotRequest{
		HotspotCard: g.HotspotCard, Hash: local.HotspotHash(r.name, g.code), NAS: r.hotspot(), Session: id,
		Station: g.station,
	})
	w.send(func() {
		res, err := r.ask(&command.Act{Action: local.Action{ID: id, Kind: local.HotspotLogin, By: local.Customer, Data: string(data)}})
		switch sum := &w.office.hotspots.sum; {
		case err != nil || r.lead() == nil:
		case res.Refusal == local.HotspotDevices:
			sum.Crowded++
		case res.Refusal == local.HotspotUsedUp:
			sum.UsedUp++
		case res.Code == command.OK:
			sum.Guests++
			g.judge(r.lead().state, res)
			if !g.online && w.now-asked < 10*time.Second && g.session.ID != id {
				g.session, g.online = journal.SessionKey{NAS: r.hotspot(), ID: id, Start: w.unix()}, true
				g.used, g.limit, g.ends = 0, res.LimitUnits, w.unix()+res.Timeout
				g.report(command.Start)
			}
		}
	})
}

// epoch returns what an epoch has confirmed of the card.
func (p *pass) epoch(s *fsm.State) *passEpoch {
	if p.epochs[s.Epoch] == nil {
		p.epochs[s.Epoch] = &passEpoch{}
	}
	return p.epochs[s.Epoch]
}

// judge checks an accepted login: the card's end never moves later, and no acknowledged octet is granted again. A new
// epoch is held to what the centre has sent it. A copy that is about to be fenced has forgotten more.
func (g *guest) judge(s *fsm.State, res command.Result) {
	if g.region.lostDisks {
		return
	}
	var known local.HotspotKnown
	if value, ok := s.Setting(local.HotspotKnownSetting, g.KnownKey()); ok && json.Unmarshal([]byte(value), &known) != nil {
		g.w.audit.fail("card %s: the setting is not JSON", g.Serial())
	}
	e, sent, ends := g.epoch(s), known.Cards[g.Position], s.Now/1_000_000+res.Timeout
	switch {
	case res.Timeout <= 0 || res.Timeout > passSeconds, e.ends != 0 && ends > e.ends, sent.First != 0 && ends > sent.First+passSeconds:
		g.w.audit.fail("card %s of %s is granted until %d; before it was %d, and the centre knows %+v", g.Serial(), g.region.name, ends, e.ends, sent)
	case res.LimitUnits <= 0 || res.LimitUnits > passBytes-max(e.acked, sent.Bytes):
		g.w.audit.fail("card %s of %s is granted %d octets after %d; the centre knows %+v", g.Serial(), g.region.name, res.LimitUnits, e.acked, sent)
	}
	if e.ends = ends; s.Epoch > 1 && sent.First != 0 {
		g.w.office.hotspots.sum.Continued++
	}
	if g.w.cfg.Faults.keepsReports() {
		return
	}
	others := 0
	for _, x := range g.w.office.hotspots.guests {
		if x.pass == g.pass && x != g && x.online {
			others++
		}
	}
	if others >= passDevices {
		g.w.audit.fail("card %s of %s admits a device beside %d others", g.Serial(), g.region.name, others)
	}
}

func (g *guest) surf() {
	w := g.w
	n := w.rng.Int64N(guestAppetite) / (1 + g.Position%2*7) // odd cards run out of time first
	if g.honours {
		n = min(n, g.limit-g.used)
	}
	g.used, g.pass.used = g.used+n, g.pass.used+n
	if !w.cfg.Faults.keepsReports() {
		// One report of each device may be on its way when the volume ends, and another before the Disconnect.
		if e := g.epochs[1]; g.pass.used > passBytes+2*passDevices*guestAppetite || w.unix() > e.ends+int64(2*guestInterim/time.Second) {
			w.audit.fail("card %s of %s has given %d octets, and is online %d s after its end", g.Serial(), g.region.name, g.pass.used, w.unix()-e.ends)
		}
	}
	if w.calm || w.rng.IntN(8) == 0 || g.honours && (g.used == g.limit || w.unix() >= g.ends) {
		g.online = false
		g.report(command.Stop)
		return
	}
	g.report(command.Interim)
}

// report sends the counters until a node acknowledges them.
func (g *guest) report(status command.Status) {
	w, r, key := g.w, g.region, g.session
	c := &command.Accounting{NAS: r.hotspot(), SessionID: key.ID, Login: g.code, Status: status, Event: w.unix(), Seconds: w.unix() - key.Start,
		Out: uint64(g.used), Giga: true, CallingStation: g.station, Details: command.Details{Present: true, Dated: true}}
	w.audit.witness.Add(verify.WitnessRecord{Sent: witnessOf(key, c)})
	g.unacked++
	var acked bool
	var try func()
	try = func() {
		if acked {
			g.unacked--
			return
		}
		w.send(func() {
			res, err := r.ask(c)
			if err != nil || res.Code != command.OK && res.Code != command.Repeated && res.Code != command.Quarantined {
				return
			}
			if acked = true; res.Code != command.Quarantined && r.lead() != nil && !r.lostDisks {
				g.confirm(r.lead().state, key, int64(c.Out))
			}
		})
		w.after(3*time.Second+w.upTo(4*time.Second), try)
	}
	try()
}

// confirm counts what the epoch that accepted a session's login has acknowledged of it.
func (g *guest) confirm(s *fsm.State, key journal.SessionKey, octets int64) {
	e := g.epoch(s)
	if e.sessions == nil {
		e.sessions = map[journal.SessionKey]int64{}
	}
	if more := octets - e.sessions[key]; more > 0 && e.ends != 0 && key.Start > s.Since+60 {
		e.acked, e.sessions[key] = e.acked+more, octets
	}
}

// guestEffect takes a Disconnect, and says whether it ended a guest's session.
func (r *region) guestEffect(e fsm.Effect) bool {
	for _, g := range r.w.office.hotspots.guests {
		if g.region == r && g.online && g.session.ID == e.Session.ID && e.Kind == fsm.EffectDisconnect {
			g.online = false
			g.report(command.Stop)
			r.w.office.hotspots.sum.Ousted++
			return true
		}
	}
	return false
}

// surfing says which guests have not left yet.
func (h *hotspots) surfing() (left []string) {
	for _, g := range h.guests {
		if g.online || g.unacked > 0 {
			left = append(left, "guest "+g.station+" is online")
		}
	}
	return left
}

// checkHotspots checks that the centre knows each card that was used, with its volume to a tenth, unless disks were lost.
func (o *office) checkHotspots(sum *Summary) {
	h := &o.hotspots
	if sum.add(h.sum); !o.w.cfg.Hotspots || o.w.cfg.Faults.Restore > 0 {
		return
	}
	o.bookHotspots()
	for _, p := range h.passes {
		known := h.known[p.region.name].Cards[p.Position]
		if p.used > 0 && known.First == 0 || known.Bytes > p.used || known.Bytes <= min(p.used, passBytes)-passBytes/10 {
			o.w.audit.fail("card %s of %s has used %d octets, and the centre knows %+v", p.Serial(), p.region.name, p.used, known)
		}
	}
}
