package sim

import (
	"fmt"
	"strings"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A pack of octets for the flat rate: what it costs, in micro-units, and brings.
const (
	packPrice = 100_000
	packBytes = 40_000_000
)

// selling is the flat rate with packs, which are used before all else and end after a day.
func selling(o tariff.Offering) tariff.Offering {
	if o.ID != "flat" {
		return o
	}
	o.Usage = append(o.Usage, tariff.Usage{Name: "pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: packPrice, Per: 1}}}})
	o.Allowances = append(o.Allowances, tariff.Allowance{Name: "pack", Unit: tariff.Bytes, Amount: packBytes, Priority: -3, SoldBy: "pack", ValidFor: &tariff.Period{Unit: tariff.Day, Count: 1}})
	return o
}

// paidByPacks is how many of a record's octets a pack has paid for, or the subscription's own allowance. Both outlast
// a change from the flat rate, whose paid day runs on.
func paidByPacks(u *journal.UsageRecord) (octets int64) {
	for i := range u.Parts {
		for _, x := range u.Parts[i].Slices {
			if x.Kind == rating.KindCovered && (x.Rule == "pack" || x.Rule == "own") {
				octets += x.Quantity
			}
		}
	}
	return octets
}

// tookBesidePack reports whether a stretch cost its price less the octets of paidByPacks. These
// would have cost between the full price and half of it.
func (b *books) tookBesidePack(k priced, price int64, full tariff.Price) bool {
	const rounding = 2
	saved := b.packed[k] * int64(full.Amount) / full.Per
	return b.packed[k] > 0 && b.taken[k] <= price-saved/2+rounding && (b.torn[k] || b.taken[k] >= price-saved-rounding)
}

// purchase has somebody buy a pack. The shop asks his home again and again until it is
// answered, and once more when he is at home elsewhere.
func (w *World) purchase() {
	if w.calm {
		return
	}
	p := w.people[w.rng.IntN(len(w.people))]
	w.office.serial++
	c := &command.Event{ID: fmt.Sprintf("pack-%d", w.office.serial), Subscription: p.id, Usage: "pack", Quantity: 1, Event: w.unix()}
	w.buy(p, c, 6)
	w.asksElsewhere(p, c, p.region, 30)
}

func (w *World) asksElsewhere(p *subscriber, c *command.Event, from *region, looks int) {
	w.after(20*time.Second, func() {
		switch {
		case w.calm || looks == 0: // the books are to come to rest
		case p.region != from:
			w.buy(p, c, 0)
		default:
			w.asksElsewhere(p, c, from, looks-1)
		}
	})
}

func (w *World) buy(p *subscriber, c *command.Event, tries int) {
	answered := false
	w.send(func() {
		res, err := p.region.ask(c)
		if err != nil {
			return
		}
		w.send(func() {
			answered = true
			if res.Code == command.OK || res.Code == command.Repeated {
				w.audit.sold[c.ID] = true
			}
		})
	})
	w.after(5*time.Second+w.upTo(9*time.Second), func() {
		if tries > 0 && !answered {
			w.buy(p, c, tries-1)
		}
	})
}

// packs checks that each pack was sold once, what a shop was told of is in the books, and each
// brought what it should. Of a region that lost its disks it says nothing more than that.
func (a *auditor) packs(b *books) error {
	for id, n := range b.packs {
		if n != 1 {
			return fmt.Errorf("pack %s was sold %d times", id, n)
		}
	}
	if a.w.cfg.Faults.Restore > 0 {
		return nil
	}
	for id := range a.sold {
		if b.packs[id] == 0 {
			return fmt.Errorf("pack %s was sold, as the shop was told, and is in no ledger", id)
		}
	}
	if b.opened != len(b.packs) {
		return fmt.Errorf("%d packs were sold, %d given", len(b.packs), b.opened)
	}
	return nil
}

// isPack tells whether a record is of a pack, and not of a session or another sale.
func isPack(k journal.SessionKey) bool {
	return k.NAS == journal.SoldNAS && strings.HasPrefix(k.ID, "pack-")
}
