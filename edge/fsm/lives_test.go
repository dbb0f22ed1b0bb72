package fsm

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// twinLives is what the twins' centre knows of homes and epochs: subscriptions leave and come
// back, and the region loses its ledger and begins anew.
type twinLives struct {
	left    map[string][]byte // service states that were released, by subscription
	catalog []feed.Row        // offerings and NAS, which every epoch begins with
}

func (w *twins) note(e *journal.Entry) {
	if e.Kind == journal.KindReleased {
		w.left[e.Subscription] = e.State
	}
}

// gone tells whether a subscription's account has another home.
func (w *twins) gone(id string) bool {
	for other := range w.left {
		if twinSubs[other] == twinSubs[id] {
			return true
		}
	}
	return false
}

func (w *twins) keep(row feed.Row) {
	if row.Kind == feed.KindOffering || row.Kind == feed.KindNAS {
		w.catalog = append(w.catalog, row)
		w.publish(&row)
	}
}

func (w *twins) subscription(id string) feed.Subscription {
	return feed.Subscription{ID: id, Account: twinSubs[id], Login: "u" + id, Offering: pick(w, "minutes", "volume", "flat", "flat2"), Since: w.rng.Int64N(2) * (w.now - w.rng.Int64N(1e8))}
}

// live has a subscription move, come home, end or be paid for, or the region a new epoch.
func (w *twins) live(i int) error {
	id, _ := w.sub()
	o := &feed.Order{ID: fmt.Sprint("l", i), Subscription: id, Epoch: w.a.Epoch, Payment: fmt.Sprint("p", w.rng.IntN(30)), Amount: money.Amount(1 + w.value(20_000_000)), To: "south", NotBefore: w.now - w.rng.Int64N(400)}
	if w.honest {
		o.Payment = o.ID
	}
	switch w.rng.IntN(8) {
	case 0, 1:
		if state, ok := w.left[id]; ok {
			delete(w.left, id)
			h := &feed.Home{Subscription: w.subscription(id), Epoch: w.a.Epoch, From: "south", Order: "back", State: state}
			for _, other := range slices.Sorted(maps.Keys(twinSubs)) {
				if CheckHome(h) != nil && other != id && twinSubs[other] == twinSubs[id] { // it left with the account's others
					h.With = append(h.With, w.subscription(other))
				}
			}
			return w.row(feed.KindHome, id, h)
		}
		if sub := w.a.subscriptions.get(id); sub != nil && sub.seldom().move != nil {
			row := w.subscription(id)
			row.Moving = "south" // the centre knows of it, and takes all from before
			err := w.row(feed.KindSubscription, id, &row)
			for range 5 {
				w.now += w.a.Policy.StaleAfter
				err = errors.Join(err, w.do(&command.Tick{Clocks: []int64{w.now * 1e6}}), w.do(&command.Acked{Epoch: w.a.Epoch, Seq: w.a.Seq, Hash: w.a.Head}))
			}
			return err
		}
		o.Action = feed.ActionMove
	case 2:
		o.Action, o.IfVersion, o.Expires = pick(w, feed.ActionBar, feed.ActionUnbar), w.rng.Uint64N(5), w.now+w.rng.Int64N(500)-100
	case 3:
		if w.rng.IntN(20) == 0 {
			o.Action = feed.ActionTerminate
			break
		}
		return w.epoch()
	default:
		o.Action = pick(w, feed.ActionTopUp, feed.ActionTopUp, feed.ActionTakeBack, feed.ActionReferral, feed.ActionWelcome, feed.ActionTransfer)
		o.Bucket = twinSubs[id] + "/cash"
	}
	return w.row(feed.KindOrder, o.ID, o)
}

// epoch ends the region's epoch now and then, and brings the next all that it begins with.
func (w *twins) epoch() error {
	if w.honest || w.rng.IntN(6) > 0 {
		return nil
	}
	if err := w.do(&command.Fence{Epoch: w.a.Epoch, LastSeq: w.a.Seq}); err != nil {
		return err
	}
	if err := w.do(&command.OpenEpoch{Epoch: w.a.Epoch + 1, Previous: w.a.Head}); err != nil {
		return err
	}
	w.number = 0
	clear(w.granted)
	clear(w.reclaim)
	clear(w.left)
	for _, row := range slices.Clone(w.catalog) {
		w.number++
		row.Number = w.number
		if err := w.do(&command.Feed{Rows: []feed.Row{row}}); err != nil {
			return err
		}
	}
	ids := []string{"s1", "s2", "s3"}
	for _, id := range ids {
		s := &feed.Service{Subscription: w.subscription(id), Version: w.version["subscription"+id] + 1, Epoch: w.a.Epoch, At: w.now, Offering: pick(w, "minutes", "volume", "flat", "flat2"),
			Barred: w.rng.IntN(5) == 0, Given: pick(w, nil, []string{"one0"}, []string{"one0", "two1"})}
		if from := w.now - w.rng.Int64N(90*86400); w.rng.IntN(3) > 0 {
			s.Charged = feed.Fees{{Component: pick(w, "fee", "monthly"), First: from - w.rng.Int64N(1e8), Last: from, Until: w.rng.Int64N(2) * (from + w.rng.Int64N(40*86400)), Paid: money.Amount(w.value(5_000_000))}}
		}
		w.version["subscription"+id]++
		if err := w.row(feed.KindService, id, s); err != nil {
			return err
		}
		if w.rng.IntN(3) == 0 { // others come meanwhile
			if err := w.step(1_000_000 + int(w.number)); err != nil {
				return err
			}
		}
	}
	return w.row(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: w.a.Epoch, Services: uint64(len(ids)), At: w.now})
}

// paying adds promotions that pay a part of usage, beside each other.
func (w *twins) paying(o *tariff.Offering) {
	for _, id := range []string{"d", "e", "f"} {
		if w.rng.IntN(2) == 0 {
			continue
		}
		p := tariff.Promotion{ID: id, Name: "D", Kind: tariff.Discount, Percent: tariff.Percent(w.rng.Int64N(1_000_001)), Amount: money.Amount(1 + w.value(300_000)), Order: w.rng.IntN(3), Exclusive: w.rng.IntN(9) == 0,
			Budget: money.Amount(w.rng.Int64N(2) * w.value(9_000_000)), Count: w.rng.Int64N(2) * w.value(9), PerPerson: w.rng.Int64N(2) * w.value(5), Most: money.Amount(w.rng.Int64N(2) * w.value(3_000_000))}
		switch w.rng.IntN(6) {
		case 0:
			p.Kind, p.Percent, p.Tenure = tariff.Loyalty, 0, []tariff.TenureTier{{Percent: 10_000}, {Months: 1, Percent: 500_000}}
		case 1:
			p.Kind, p.Percent, p.Periods = tariff.Trial, 0, 1
		case 2:
			p.Until = w.now + w.rng.Int64N(3000)
		case 3:
			if len(o.Windows) > 0 {
				p.Kind, p.Window = tariff.HappyHours, "odd"
			}
		}
		if w.rng.IntN(2) == 0 { // volume tiers take no others
			p.Percent, p.Amount, p.Budget, p.Count, p.PerPerson, p.Most = max(p.Percent, 1), 0, 0, 0, 0, 0
		}
		if p.Kind == tariff.Loyalty || p.Kind == tariff.Trial {
			p.Percent = 0
		}
		if len(o.Usage) > 0 && w.rng.IntN(3) == 0 {
			p.Applies = []string{o.Usage[w.rng.IntN(len(o.Usage))].Name}
		}
		o.Promotions = append(o.Promotions, p)
	}
}

// bonuses adds what payments and newcomers bring, to the account's money or an allowance.
func (w *twins) bonuses(o *tariff.Offering) {
	for _, kind := range []tariff.PromotionKind{tariff.TopUpBonus, tariff.Referral, tariff.Welcome} {
		if w.rng.IntN(3) > 0 {
			continue
		}
		p := tariff.Promotion{ID: string(kind), Name: "B", Kind: kind, PerPerson: w.rng.Int64N(4), Bonus: []tariff.BonusTier{{From: money.Amount(1 + w.rng.Int64N(1_000_000)), Percent: tariff.Percent(1 + w.rng.Int64N(1_000_000))}}}
		for i := range o.Allowances {
			if a := &o.Allowances[i]; a.Unit == tariff.Money && a.Every == nil && w.rng.IntN(2) == 0 {
				p.Gives = a.Name
			}
		}
		o.Promotions = append(o.Promotions, p)
	}
}
