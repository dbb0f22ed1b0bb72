package sim

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Prices of the online world, in micro-units. Bytes come in whole kilobytes, so nothing is rounded.
const (
	imsSecond    = 700
	kilobytePays = 1
	textPrice    = 30_000
)

// onlinePrefix begins the ids of its credit-control sessions and debits.
const onlinePrefix = "gy;"

// Online is Default with credit-control clients and a flow collector, which draw on the same money as the RADIUS
// sessions. In every third run regions lose their disks, and in every fourth subscribers leave and move.
func Online(seed uint64) Config {
	cfg := Default(seed)
	if cfg.Days = 0; seed%3 == 0 {
		cfg = Calamities(seed)
	}
	if cfg.Online = true; seed%4 == 0 {
		cfg.Faults.Leave, cfg.Faults.Move = 40, 60*(cfg.Regions-1)
	}
	return cfg
}

// online is what the clients and collectors have done, in micro-units of its price.
type online struct {
	sent, answered map[string]int64 // by session id, receipt, or flows of a subscription
	refunded       map[string]bool  // debits whose refund was answered
	served         map[string]int64 // by region: from when it is known to have its subscribers, Unix seconds
	busy           int              // clients and batches that are under way
	serial         int
	repeats, told  int // answers that were repeated; aborts and re-authorisations
}

// converged adds the services of the online world to an offering.
func converged(o tariff.Offering) tariff.Offering {
	add := func(service string, unit tariff.Unit, amount money.Amount, per int64) {
		o.Services = append(o.Services, service)
		o.Usage = append(o.Usage, tariff.Usage{
			Name: service, Service: service, Unit: unit,
			Rates: []tariff.Rate{{Price: tariff.Price{Amount: amount, Per: per}}},
		})
	}
	add("ims", tariff.Seconds, imsSecond, 1)
	add("mobile", tariff.Bytes, kilobytePays, 1000)
	add("peering", tariff.Bytes, kilobytePays, 1000)
	add("sms", tariff.Events, textPrice, 1)
	o.Reservation = tariff.Reservation{Quota: 50_000_000, TTLSeconds: 300}
	for i := range o.Allowances {
		o.Allowances[i].Filter.Services = []string{o.Service}
	}
	return o
}

func (w *World) openOnline() {
	if !w.cfg.Online {
		return
	}
	w.online = online{sent: map[string]int64{}, answered: map[string]int64{}, refunded: map[string]bool{}}
	w.online.served = map[string]int64{}
	for _, r := range w.regions {
		w.office.putSetting(feed.SettingRef{Kind: fsm.KindFlows, Region: r.name, Key: r.exporter()}, map[string]bool{"charge": true})
		w.after(30*time.Second, func() { r.collect(1) })
	}
	w.every(6*time.Second, time.Hour, w.startClient)
}

func (r *region) exporter() string { return "exporter-" + r.name }

// insist proposes a command at any node until an answer arrives, and checks that all answers agree.
func (r *region) insist(c command.Command, then func(command.Result)) {
	w := r.w
	var first *command.Result
	var try func()
	try = func() {
		if first != nil {
			return
		}
		w.send(func() {
			res, err := r.ask(c)
			if err != nil || res.Code == command.NotConfigured || res.Code == command.Overloaded {
				return
			}
			if res.Code == command.Repeated {
				w.online.repeats++
			}
			w.send(func() {
				switch {
				case first == nil:
					first = &res
					w.online.busy--
					then(res)
				case res.Code == command.Repeated && first.Code == command.OK && res.Credit != "" && res.Credit != first.Credit:
					w.audit.fail("%+v was answered %+v, and its repeat %+v", c, first.Answer(), res.Answer())
				}
			})
		})
		w.after(3*time.Second, try)
	}
	w.online.busy++
	try()
}

func taken(res command.Result) bool { return res.Code == command.OK || res.Code == command.Repeated }

func (w *World) startClient() {
	if w.calm {
		return
	}
	p := w.people[w.rng.IntN(len(w.people))]
	w.online.serial++
	c := command.Credit{NAS: p.region.nas, SessionID: fmt.Sprint(onlinePrefix, w.online.serial), Kind: command.CreditInitial,
		Identities: []command.Identity{{Kind: command.ByName, Value: p.login}}}
	switch w.rng.IntN(3) {
	case 0:
		c.Kind, c.Groups = command.CreditDebit, []command.CreditGroup{{Service: "sms"}}
		w.text(p.region, c)
		return
	case 1:
		c.Groups = []command.CreditGroup{{ID: 100, Service: "ims", Wants: true, Want: command.Units{Seconds: 30}}}
	default:
		for id := range uint64(3) {
			c.Groups = append(c.Groups, command.CreditGroup{ID: id, Service: "mobile", Wants: true, Want: command.Units{Bytes: 20_000_000}})
		}
		if w.online.serial%2 == 0 { // a mobile core, which restarts now and then
			c.Identities = append(c.Identities, command.Identity{Kind: command.ByIMSI, Value: "001010000000001"})
			c.Bearer, c.OriginState = command.Bearer{Present: true, APN: "internet"}, uint32(1+w.online.serial/50)
		}
	}
	w.converse(p.region, c, 0)
}

// text debits a message, and refunds every second.
func (w *World) text(r *region, c command.Credit) {
	w.online.sent[c.SessionID] = textPrice
	r.insist(&c, func(res command.Result) {
		if !taken(res) {
			return
		}
		if w.rng.IntN(2) == 0 {
			w.online.answered[c.SessionID] = textPrice
			return
		}
		back := c
		back.Kind, back.SessionID, back.Receipt = command.CreditRefund, c.SessionID+";refund", res.Answer().Receipt
		r.insist(&back, func(res command.Result) { w.online.refunded[c.SessionID] = taken(res) })
	})
}

// converse sends a request that reports usage of a price, and goes on with the session: it uses a part of each grant.
func (w *World) converse(r *region, c command.Credit, price int64) {
	w.online.sent[c.SessionID] += price
	r.insist(&c, func(res command.Result) {
		if res.Code != command.Quarantined && res.Reason != command.ReasonNoSession {
			w.online.answered[c.SessionID] += price
		}
		if c.Kind == command.CreditTerminate || c.Kind == command.CreditInitial && !taken(res) {
			return
		}
		next, price := c, int64(0)
		next.Number, next.Kind, next.Groups = c.Number+1, command.CreditUpdate, slices.Clone(c.Groups)
		if !taken(res) || w.calm || w.rng.IntN(5) == 0 {
			next.Kind = command.CreditTerminate
		}
		if next.Bearer.Present {
			next.Bearer.Network = []string{"00101", "26201"}[next.Number/2%2]
		}
		grants := res.Answer().Grants
		for i := range next.Groups {
			g := &next.Groups[i]
			if g.Seconds, g.Out = 0, 0; i < len(grants) {
				kilobytes := min(w.rng.Int64N(30_000), grants[i].Bytes/1000)
				g.Seconds, g.Out = min(w.rng.Int64N(40), grants[i].Seconds), uint64(kilobytes)*1000
				price += g.Seconds*imsSecond + kilobytes*kilobytePays
			}
		}
		w.online.busy++
		w.after(time.Second+w.upTo(25*time.Second), func() {
			w.online.busy--
			w.converse(r, next, price)
		})
	})
}

// collect proposes a region's next batch of flows, and the one after it when that is answered.
func (r *region) collect(number uint64) {
	w := r.w
	if w.calm {
		return
	}
	c, charges := &command.Flows{Run: r.name, Number: number, Made: w.unix(), NAS: r.exporter()}, false
	if lead := r.lead(); lead != nil {
		_, charges = lead.state.Setting(fsm.KindFlows, r.exporter())
	}
	if charges && w.online.served[r.name] == 0 {
		w.online.served[r.name] = w.unix()
	}
	for _, p := range r.people() {
		at := w.unix() - w.rng.Int64N(200)
		u := command.FlowUsage{Subscription: p.id, Service: "peering", From: at - 30, To: at, Down: 1000 * w.rng.Uint64N(20_000)}
		if at > epochStart.Unix()-60 { // nobody may pay for flows from before all services
			w.online.sent[journal.FlowsPrefix+p.id] += int64(u.Down) / 1000 * kilobytePays
		}
		c.Usage = append(c.Usage, u)
	}
	r.insist(c, func(res command.Result) {
		for _, u := range c.Usage {
			if taken(res) && charges && u.To >= w.online.served[r.name] {
				w.online.answered[journal.FlowsPrefix+u.Subscription] += int64(u.Down) / 1000 * kilobytePays
			}
		}
		w.after(20*time.Second, func() { r.collect(number + 1) })
	})
}

// tellClients acknowledges the aborts and re-authorisations that wait. The clients learn of them at their next request.
func (r *region) tellClients(lead *replica) {
	for _, e := range lead.state.CreditEffects(20, func(string) bool { return true }) {
		r.w.online.told++
		r.w.send(func() { _, _ = r.ask(&command.EffectsDone{Done: []command.EffectResult{{ID: e.ID}}}) })
	}
}

// onlineName is the key in online under which a ledger's session is counted, "" if it is not of that world.
func onlineName(k journal.SessionKey, subscription string) string {
	if k.OfFlows() {
		return journal.FlowsPrefix + subscription
	}
	if id, _, _ := strings.Cut(strings.TrimPrefix(k.ID, "cc/"), "#"); strings.HasPrefix(id, onlinePrefix) {
		return id
	}
	return ""
}

// checkOnline holds the ledgers against the clients: nothing is charged that was not sent, or twice. Unless disks were
// lost or subscribers left, all that was answered is charged, and a refund has returned its debit.
func (a *auditor) checkOnline(sum *Summary) error {
	w, charged := a.w, map[string]int64{}
	for _, r := range w.regions {
		err := w.office.store.Reader().Entries(context.Background(), r.name, func(_, _ uint64, raw []byte, _ journal.Hash) error {
			e, err := journal.DecodeEntry(raw)
			switch name := onlineName(e.Session, e.Subscription); {
			case name == "":
			case e.Kind == journal.KindCharge || e.Kind == journal.KindOverrun:
				charged[name] += e.Amount
				sum.Online += e.Amount
			case e.Kind == journal.KindRefund:
				charged[name] -= e.Amount
				sum.Undone++
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	x, whole := &w.online, w.cfg.Faults.Restore+w.cfg.Faults.Leave == 0
	sum.Again, sum.Told = x.repeats, x.told
	for name, sent := range x.sent {
		if n := charged[name]; n > sent || n < 0 || whole && (n < x.answered[name] || x.refunded[name] && n != 0) {
			return fmt.Errorf("%s: usage of %d was sent and of %d answered, %d is charged (refunded: %t)", name, sent, x.answered[name], n, x.refunded[name])
		}
	}
	return nil
}
