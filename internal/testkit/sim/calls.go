package sim

import (
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// What a second of a call costs, in micro-units: whole ones, so that nothing is to be rounded.
const (
	nearSecond = 500
	farSecond  = 2000
)

// Calls is Default with telephony beside the internet: each subscriber has a telephone at
// the same NAS, paid by the same money.
func Calls(seed uint64) Config {
	cfg := Default(seed)
	cfg.Calls = true
	return cfg
}

// offered is an offering as this run has it.
func (w *World) offered(o tariff.Offering) tariff.Offering {
	if o = w.welcoming(o); w.cfg.Online {
		o = converged(o)
	}
	if !w.cfg.Calls {
		return o
	}
	second := func(n money.Amount) tariff.Price { return tariff.Price{Amount: n, Per: 1} }
	o.Services = []string{"voice"}
	o.Usage = append(o.Usage, tariff.Usage{Name: "calls", Service: "voice", Unit: tariff.Seconds,
		Destinations: []tariff.Destination{{Zone: "near", Prefixes: []string{"+49"}}, {Zone: "far", Prefixes: []string{"+1"}}},
		Rates:        []tariff.Rate{{Zone: "near", Price: second(nearSecond)}, {Zone: "far", Price: second(farSecond)}}})
	o.Reservation.TTLSeconds = 300
	return o
}

// newPhone is the telephone of a subscriber.
func newPhone(p *subscriber) *subscriber {
	return &subscriber{w: p.w, region: p.region, first: p.first, id: p.id, account: p.account, login: p.login, offering: p.offering, honours: p.w.rng.IntN(4) > 0, phone: true}
}

// chooses the number that is called next.
func (p *subscriber) chooses() {
	p.called, p.second = "+4930", nearSecond
	if p.w.rng.IntN(3) == 0 {
		p.called, p.second = "+1555", farSecond
	}
}

// talk goes on with a call, up to the limit where the NAS honours it.
func (p *subscriber) talk() {
	w := p.w
	if used := w.unix() - p.session.Start; p.ended || w.now >= p.until || p.honours && p.limit > 0 && used >= p.limit {
		p.hangUp()
		return
	}
	p.report(command.Interim)
	p.goOn()
}

// goOn has the next report of a session come after an interim interval, or where its NAS
// ends a call.
func (p *subscriber) goOn() {
	if p.w.cfg.Habits.Slow {
		p.later(slowInterim, 0)
		return
	}
	if !p.phone || !p.honours || p.limit == 0 {
		p.later(20*time.Second, 40*time.Second)
		return
	}
	wait := 20*time.Second + p.w.upTo(40*time.Second)
	if p.w.slow {
		wait *= 200
	}
	p.w.after(min(wait, time.Duration(p.limit-p.w.unix()+p.session.Start)*time.Second), p.act)
}
