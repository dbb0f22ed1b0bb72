package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/base/store"
	centralfeed "meridian/central/core/feed"
	"meridian/central/core/payments"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/verify"
)

// Help has regions give emergency credit and redeem vouchers. In a third of the runs a region is lost, and in a third the
// centre is restored.
func Help(seed uint64) Config {
	cfg := []func(uint64) Config{Default, Calamities, CentreRestores}[seed%3](seed)
	if cfg.Help = true; seed%3 == 0 {
		cfg.Faults.Leave, cfg.Faults.Move = 20, 30*(cfg.Regions-1)
	}
	return cfg
}

// What each region has of vouchers and may lend, in micro-units.
const (
	cards        = 16
	cardValue    = 700_000
	accountLimit = 1_500_000
	staffLimit   = 2_000_000
	regionLimit  = 4_500_000
)

// help is the office's side of that. It stands in for the features that need SQL: it makes each redeemed voucher a
// payment with the serial number as its key, and sends back what a new epoch must know.
type help struct {
	booked  map[string]bool   // actions, since the centre's last restore
	knownIn map[string]uint64 // the epoch in which the centre first booked an action
	paid    map[string]string // accounts, by region and serial number
	gone    map[string]*local.Gone
	told    map[string]bool // actions that somebody saw done
	denied  int
	again   bool // the restore was noticed
}

// deed is an action and where it stands.
type deed struct {
	local.Action
	epoch uint64
}

func cardCode(region string, position int) string {
	return fmt.Sprintf("%016d%04d", region[0], position)
}

func (o *office) offerHelp() {
	if !o.w.cfg.Help {
		return
	}
	o.help = help{booked: map[string]bool{}, knownIn: map[string]uint64{}, paid: map[string]string{}, gone: map[string]*local.Gone{}, told: map[string]bool{}}
	for _, r := range o.w.regions {
		batch := local.Batch{Amount: cardValue, Currency: "EUR", Until: o.w.unix() + 100*day}
		for i := range cards {
			batch.Hashes = append(batch.Hashes, local.CodeHash(r.name, cardCode(r.name, i+1)))
		}
		o.help.gone[r.name] = &local.Gone{}
		o.putSetting(feed.SettingRef{Kind: local.BatchSetting, Region: r.name, Key: "1"}, batch)
		o.putSetting(feed.SettingRef{Kind: local.CreditSetting, Region: r.name, Key: local.CreditKey},
			local.CreditLimits{Currency: "EUR", Account: accountLimit, Staff: staffLimit, Region: regionLimit, Seconds: 200, Customers: true})
	}
	o.w.every(6*time.Second, 3*time.Hour, o.askForHelp)
	o.w.every(5*time.Second, time.Hour, o.bookHelp)
}

func (o *office) putSetting(ref feed.SettingRef, value any) {
	o.serial++
	err := o.store.Do(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		text, err := json.Marshal(value)
		if err != nil {
			return err
		}
		change, err := centralfeed.NewChange(ref.Region, feed.KindOperator, ref.ID(), uint64(o.serial), ref.Row(string(text))) //nolint:gosec // a counter
		if err != nil {
			return err
		}
		return centralfeed.NewAppender(o.store.Feed, o.services.Sequencer.Wake).Append(ctx, tx, change)
	})
	if err != nil {
		o.w.audit.fail("setting %s: %v", ref.ID(), err)
	}
}

// askForHelp has somebody ask for credit, or two people try the same card at the same moment.
func (o *office) askForHelp() {
	w := o.w
	if w.calm {
		return
	}
	p := w.people[w.rng.IntN(len(w.people))]
	switch a := (local.Action{Kind: local.EmergencyCredit, By: local.Customer}); w.rng.IntN(5) {
	case 0:
		a.Kind, a.Data = local.Voucher, cardCode(p.region.name, 1+w.rng.IntN(cards+1))
		o.ask(p, a)
		o.ask(w.people[w.rng.IntN(len(w.people))], a)
	case 1:
		o.ask(p, a)
	default:
		a.By, a.User, a.Reason = local.Staff, fmt.Sprint("noc-", w.rng.IntN(3)), "simulated"
		a.Amount = money.Amount(w.rng.IntN(90) * 10_000)
		o.ask(p, a)
	}
}

// ask sends a command, which may arrive twice or never.
func (o *office) ask(p *subscriber, a local.Action) {
	o.serial++
	a.ID, a.Subscription = fmt.Sprint("action-", o.serial), p.id
	r := p.region
	o.w.send(func() {
		switch res, err := r.ask(&command.Act{Action: a}); {
		case err != nil:
		case res.Code == command.OK:
			o.help.told[a.ID] = true
		case res.Refusal == local.VoucherGone, res.Refusal == local.AccountLimit, res.Refusal == local.StaffLimit, res.Refusal == local.RegionLimit:
			o.help.denied++
		}
	})
}

// deeds reads a region's actions at the centre, the settled late ones last.
func (o *office) deeds(r *region) (list []deed) {
	take := func(raw []byte) error {
		if journal.KindOf(raw) != journal.KindAction {
			return nil
		}
		e, err := journal.DecodeEntry(raw)
		if err != nil {
			return err
		}
		a, err := local.Of(&e)
		if a.Kind == local.Voucher || a.Kind == local.EmergencyCredit {
			list = append(list, deed{a, e.Epoch})
		}
		return err
	}
	ctx := context.Background()
	err := o.store.Reader().Entries(ctx, r.name, func(_, _ uint64, raw []byte, _ journal.Hash) error { return take(raw) })
	if err == nil {
		err = o.store.Reader().Late(ctx, r.name, func(v verify.LateEntry) error {
			if !v.Settled {
				return nil
			}
			return take(v.Raw)
		})
	}
	if err != nil {
		o.w.audit.fail("read the actions of %s: %v", r.name, err)
	}
	return list
}

func (o *office) bookHelp() {
	h := &o.help
	if o.restore.done && !h.again {
		h.again = true
		clear(h.booked)
	}
	for _, r := range o.w.regions {
		for _, d := range o.deeds(r) {
			if h.booked[d.ID] {
				continue
			}
			if h.booked[d.ID] = true; h.knownIn[d.ID] == 0 {
				h.knownIn[d.ID], _ = r.cursor()
			}
			if d.Kind == local.Voucher {
				o.payVoucher(r, &d)
				continue
			}
			o.putSetting(feed.SettingRef{Kind: local.GivenSetting, Region: r.name, Key: d.ID},
				local.Given{ID: d.ID, Account: d.Account, User: d.User, Amount: int64(d.Amount), At: o.w.unix()})
		}
	}
}

func (o *office) payVoucher(r *region, d *deed) {
	key := r.name + "/" + d.Target
	switch account := o.help.paid[key]; account {
	case "":
		o.help.paid[key] = d.Account
		o.deposits[d.Account] += d.Amount
	case d.Account: // after a restore, or by a late entry
	default:
		return
	}
	if _, err := o.services.Payments.Deposit(context.Background(), payments.Deposit{Key: key, Account: d.Account,
		Amount: d.Amount, Currency: d.Currency, Method: "voucher"}); err != nil {
		o.w.audit.fail("voucher %s: %v", key, err)
	}
	for i := 1; i <= cards; i++ {
		if cardCode(r.name, i) == d.Data {
			o.help.gone[r.name].Add(i)
		}
	}
	o.putSetting(feed.SettingRef{Kind: local.GoneSetting, Region: r.name, Key: "1"}, o.help.gone[r.name])
}

// helping says which actions are not booked yet, and which loans still run.
func (o *office) helping() (left []string) {
	if !o.w.cfg.Help {
		return nil
	}
	for _, p := range o.w.people {
		if lead := p.region.lead(); lead != nil && lead.state.Deferring(p.account) {
			return []string{p.account + " has a loan"}
		}
	}
	for _, r := range o.w.regions {
		for _, d := range o.deeds(r) {
			if !o.help.booked[d.ID] {
				left = append(left, d.ID+" is not booked")
			}
		}
	}
	return left
}

// checkHelp checks that no epoch has passed a limit or spent a voucher twice, counting what the centre knew when the
// epoch began, and that what was confirmed is in a ledger unless disks were lost.
func (o *office) checkHelp(sum *Summary) {
	h, found := &o.help, map[string]bool{}
	sum.Denied = h.denied
	for _, r := range o.w.regions {
		list := o.deeds(r)
		for i, d := range list {
			found[d.ID] = true
			var region, account, staff money.Amount
			for k, x := range list {
				switch {
				case x.Kind != d.Kind, x.epoch == d.epoch && k > i, x.epoch != d.epoch && h.knownIn[x.ID] >= d.epoch:
				case x.Kind == local.Voucher && k != i && x.Data == d.Data:
					o.w.audit.fail("voucher %s of %s was spent by %s and by %s", d.Target, r.name, x.ID, d.ID)
				case x.Kind == local.EmergencyCredit:
					region += x.Amount
					if x.Account == d.Account {
						account += x.Amount
					}
					if x.User == d.User && d.By == local.Staff {
						staff += x.Amount
					}
				}
			}
			if region > regionLimit || account > accountLimit || staff > staffLimit {
				o.w.audit.fail("with %s, %s has lent %s in all, %s to %s, and %s by %q", d.ID, r.name, region, account, d.Account, staff, d.User)
			}
			if d.Kind == local.Voucher {
				sum.Vouchers++
			} else {
				sum.Credits++
			}
		}
	}
	missing := 0
	for id := range h.told {
		if !found[id] {
			missing++
		}
	}
	if missing > 0 && o.w.cfg.Faults.Restore == 0 {
		o.w.audit.fail("%d confirmed actions are in no ledger", missing)
	}
}
