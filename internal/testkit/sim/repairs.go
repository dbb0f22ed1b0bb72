package sim

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core"
	"meridian/central/core/accounts"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
)

// Repairs is a world in which the NOC repairs logins and NAS while the link is cut, and the centre changes the same
// things. By the seed, accounts move, regions are lost, or the centre is restored.
func Repairs(seed uint64) Config {
	cfg := [...]func(uint64) Config{Pauses, Calamities, CentreRestores}[seed%3](seed)
	cfg.Repairs, cfg.Faults.LinkCut, cfg.Faults.LinkAway = true, 20, 90*time.Second
	return cfg
}

// repairing is the state of the repairs in a run.
type repairing struct {
	serial   int
	booked   map[string]string // conflicts, by the entry's place; it is in the centre's database
	backedUp map[string]string
	lifts    map[string]int64 // the latest end that was asked for, by subscription
}

// spares are the NAS that the NOC and the centre add and change. They share too few addresses.
const spares = 3

// repairs starts the NOC, the centre's staff, and the centre's loop that books.
func (w *World) repairs() {
	if !w.cfg.Repairs {
		return
	}
	o := w.office
	o.repairs = repairing{booked: map[string]string{}, lifts: map[string]int64{}}
	o.services.Recovery.OnLostSetting(settings{o}.recover)
	w.every(3*time.Second, time.Hour, o.repair)
	w.every(11*time.Second, time.Hour, o.changeAtCentre)
	w.every(2*time.Second, 10*time.Minute, o.bookRepairs)
	w.every(time.Second, 10*time.Minute, w.audit.lifts)
}

func (o *office) keys() core.Rings { return o.services.Accounts.Sealer.(core.Rings) }

// spare chooses a NAS of a region and new values for it, some of which are empty unless all is set.
func (o *office) spare(r *region, all bool) accounts.NASChange {
	rng := o.w.rng
	o.repairs.serial++
	c := accounts.NASChange{NAS: fmt.Sprint("spare-", r.name, rng.IntN(spares))}
	if all || rng.IntN(2) == 0 {
		c.Address = fmt.Sprint("127.0.9.", 1+rng.IntN(spares+2))
	}
	if all || rng.IntN(2) == 0 {
		c.Vendor = []string{"generic", "mikrotik", "accel-ppp"}[rng.IntN(3)]
	}
	if all || rng.IntN(2) == 0 || c.Address+c.Vendor == "" {
		c.Secret = fmt.Sprint("shared-secret-", o.repairs.serial)
	}
	return c
}

func (o *office) someMAC() string {
	return []string{"", "02:00:00:00:00:01", "02:00:00:00:00:02"}[o.w.rng.IntN(3)]
}

// repair has the NOC try a repair at any node. The command may reach the log again later.
func (o *office) repair() {
	w := o.w
	p := w.people[w.rng.IntN(len(w.people))]
	r := p.region
	if w.calm || r.lead() == nil {
		return
	}
	o.repairs.serial++
	a := local.Action{ID: fmt.Sprint("repair-", o.repairs.serial), By: local.Staff, User: "noc", Login: "noc", Reason: "a call", Subscription: p.id}
	var change local.Repair
	seal := func(text, aad string) []byte { return o.keys()[r.name].Seal(nil, []byte(text), []byte(aad)) }
	switch kind := w.rng.IntN(6); kind {
	case 0:
		a.Kind, change.After.Secret = local.PasswordReset, seal(a.ID, feed.PasswordAAD(p.id))
	case 1:
		a.Kind, change.After.MAC = local.BindingReset, o.someMAC()
	case 2, 3:
		a.Kind, a.Until = local.BarLifted, r.lead().state.Now/1_000_000+1+int64(w.rng.IntN(120))
		o.repairs.lifts[p.id] = max(o.repairs.lifts[p.id], a.Until)
	default:
		c := o.spare(r, kind == 4)
		a.Kind, a.Subscription, a.Target = []local.Kind{local.NASAdded, local.NASChanged}[kind-4], "", c.NAS
		if change.After.Address, change.After.Vendor = c.Address, c.Vendor; c.Secret != "" {
			change.After.Secret = seal(c.Secret, "nas/"+c.NAS)
		}
	}
	a.Data = change.Data()
	epoch := r.lead().state.Epoch
	w.send(func() {
		if lead := r.lead(); lead != nil && lead.state.Epoch == epoch { // no node survives the loss of its region
			_, _ = r.ask(&command.Act{Action: a}) // the ledger tells what was done
		}
	})
}

// changeAtCentre changes what the NOC repairs.
func (o *office) changeAtCentre() {
	w, ctx, service := o.w, context.Background(), o.services.Accounts
	if w.calm {
		return
	}
	var err error
	switch p := w.people[w.rng.IntN(len(w.people))]; w.rng.IntN(7) {
	case 0, 1:
		_, err = service.SetPassword(ctx, accounts.NewPassword{Subscription: p.id, Password: fmt.Sprint("centre-", w.now)})
	case 2, 3:
		err = settings{o}.set(bindingOf(p.id), loginrule.Binding{MAC: o.someMAC(), Reset: w.clock().UnixMilli()})
	case 4:
		c := o.spare(p.region, true)
		_, err = service.RegisterNAS(ctx, accounts.NewNAS{ID: c.NAS, Region: p.region.name, Address: c.Address, Vendor: c.Vendor, Secret: c.Secret})
	case 5:
		_, err = service.ChangeNAS(ctx, o.spare(p.region, false))
	default:
		_, err = service.RemoveNAS(ctx, o.spare(p.region, false).NAS)
	}
	if err != nil && len(fault.List(err)) == 0 { // the NAS may be missing, or the subscription may have ended
		w.audit.fail("change at the centre: %v", err)
	}
}

// mayBeLifted reports whether the NOC has asked for a lift that has not ended by a replica's time.
func (o *office) mayBeLifted(s *fsm.State, subscription string) bool {
	return s.Now/1_000_000 < o.repairs.lifts[subscription]
}

// lifts checks that no node admits a stopped subscription outside a lift.
func (a *auditor) lifts() {
	for _, p := range a.w.people {
		for _, n := range p.region.nodes {
			if !n.up {
				continue
			}
			sub, _ := n.state.Subscription(p.id)
			if (sub.Barred || len(sub.Pauses) > 0) && !a.w.office.mayBeLifted(n.state, p.id) &&
				n.state.FindLogin(p.login, p.region.nas, "").Reason == command.ReasonNone {
				a.fail("node %s admits %s, who is stopped and has no lift", n.id, p.login)
			}
		}
	}
}

// repaired checks that every node ends with the centre's values, and with no repair in force.
func (a *auditor) repaired(sum *Summary) {
	o, ctx := a.w.office, context.Background()
	for _, conflict := range o.repairs.booked {
		if conflict == "" {
			sum.Repaired++
		} else {
			sum.Overruled++
		}
	}
	for _, r := range a.w.regions {
		r.level()
		registry, err := o.services.Accounts.ListNAS(ctx, r.name, "", 100)
		if err != nil {
			a.fail("list the NAS: %v", err)
		}
		for _, n := range r.nodes {
			var held []feed.NAS
			n.state.EachNAS(func(nas feed.NAS) { held = append(held, nas) })
			if !slices.EqualFunc(registry, held, func(c accounts.NAS, e feed.NAS) bool {
				return c.ID == e.ID && c.Address == e.Address && c.Vendor == e.Vendor && slices.Equal(c.Secret, e.Secret)
			}) {
				a.fail("the centre has the NAS %+v, and node %s has %+v", registry, n.id, held)
			}
			if left := n.state.Repairs(); len(left) > 0 {
				a.fail("node %s still has the repairs %+v", n.id, left)
			}
			for _, p := range r.people() {
				a.sameLogin(n, p)
			}
		}
	}
	for _, r := range a.w.regions {
		seen := map[string]bool{}
		for _, e := range o.repairEntries(r.name) {
			if id := fmt.Sprint(e.Epoch, e.id); seen[id] {
				a.fail("repair %s is in the ledger of %s twice", e.id, r.name)
			} else {
				seen[id] = true
			}
		}
	}
}

func (a *auditor) sameLogin(n *replica, p *subscriber) {
	sub, binding, err := a.w.office.loginAtCentre(p.id)
	held := n.state.FindLogin(p.login, p.region.nas, "")
	switch {
	case err != nil:
		a.fail("read subscription %s: %v", p.id, err)
	case held.Subscription == "":
	case !slices.Equal(held.Password, sub.Password) || !slices.Equal(held.NTHash, sub.NTHash):
		a.fail("node %s and the centre have different passwords of %s", n.id, p.login)
	case n.state.Binding(p.id) != binding:
		a.fail("node %s binds %s to %q, and the centre to %q", n.id, p.login, cmp.Or(n.state.Binding(p.id).MAC, "nothing"), binding.MAC)
	}
}
