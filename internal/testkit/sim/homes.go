package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
)

// Homes is Default with two regions whose subscribers leave and move; those of every third
// seed lose their disks.
func Homes(seed uint64) Config {
	cfg := Default(seed)
	cfg.Regions, cfg.Nodes, cfg.Days = 2, 3, 0
	cfg.Faults.Leave, cfg.Faults.Move = 30, 150
	if seed%3 == 0 {
		cfg.Faults.Backup, cfg.Faults.Restore = 25, 8
	}
	return cfg
}

// Outages is Homes for days, on some of which the centre is away: accounts are under way, and epochs end, meanwhile.
func Outages(seed uint64) Config {
	cfg := Homes(seed)
	cfg.Days = 1 + int(seed%4)
	return cfg
}

// other is the region that a subscriber of this one may move to.
func (r *region) other() *region {
	for _, o := range r.w.regions {
		if o != r {
			return o
		}
	}
	return r
}

// follow has a subscriber who is offline, and of whom no report is under way, dial in
// the region that serves the subscription now.
func (p *subscriber) follow() {
	lead := p.region.other().lead()
	if p.online || p.unacked > 0 || p.w.cfg.Faults.Move == 0 || lead == nil || !lead.ready || p.region.other().lostDisks {
		return
	}
	if _, there := lead.state.Subscription(p.id); there {
		if here := p.region.lead(); here != nil {
			if _, both := here.state.Subscription(p.id); both && here.ready && here.applied == here.commit && !p.region.lostDisks { // a copy of before does not know yet
				p.w.audit.fail("subscription %s is served by region %s and by region %s", p.id, p.region.name, p.region.other().name)
			}
		}
		p.region = p.region.other()
	}
}

// leaves tells whether a subscription is about to be closed, though nothing that was
// lent keeps it, or on its way to another home.
func (p *subscriber) leaves(s *fsm.State) bool {
	sub, ok := s.Subscription(p.id)
	if !ok {
		return p.w.cfg.Faults.Move > 0 && !p.w.office.closed(p.id)
	}
	if !sub.Terminated {
		return sub.MovingTo != ""
	}
	for _, v := range s.Account(p.account) {
		if v.LentUnpaid > 0 {
			return false
		}
	}
	return true
}

// closed tells whether the centre has a subscription as closed.
func (o *office) closed(id string) (closed bool) {
	err := o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		list, err := o.store.Accounts(tx).Subscriptions(ctx, []string{id})
		closed = len(list) == 1 && list[0].ClosedAt != 0
		return err
	})
	if err != nil {
		o.w.audit.fail("read subscription %s: %v", id, err)
	}
	return closed
}

// served follows what each account's homes wrote for it, one home after the other: no
// other region may have written anything.
func (a *auditor) served(b *books) error {
	for _, account := range slices.Sorted(maps.Keys(b.of)) {
		lists, at := b.of[account], a.home(account)
		for {
			moved := ""
			for len(lists[at]) > 0 && moved == "" {
				e := lists[at][0]
				lists[at] = lists[at][1:]
				if e.Kind == journal.KindReleased {
					moved = e.Detail
					b.moved++
				} else if err := a.service(b, e); err != nil {
					return err
				} else if e.Kind == journal.KindReturned && !givenUp(e, lists[at]) {
					return fmt.Errorf("region %s returned %d of bucket %s in entry %d, and serves its account on", at, e.Amount, e.Bucket, e.Seq)
				}
			}
			if moved == "" {
				break
			}
			if l := lists[at]; a.w.cfg.Faults.Restore > 0 && len(l) > 0 && (len(lists[moved]) == 0 || l[0].At < lists[moved][0].At) {
				continue // it was closed meanwhile, and the account came back
			}
			at = moved
		}
		for _, r := range a.w.regions {
			if len(lists[r.name]) > 0 {
				e := lists[r.name][0]
				return fmt.Errorf("region %s wrote entry %d (%s) for account %s, whose home is %s by then", r.name, e.Seq, e.Kind, account, at)
			}
		}
	}
	return nil
}

// givenUp tells whether what is returned of an allowance is returned because its account
// goes to another home, as the entries after it say, or because nothing follows in the epoch.
func givenUp(e *journal.Entry, after []*journal.Entry) bool {
	for _, next := range after {
		if next.Kind != journal.KindReturned || next.Epoch != e.Epoch {
			return next.Kind == journal.KindReleased || next.Epoch != e.Epoch
		}
	}
	return true
}

// home is an account's first one.
func (a *auditor) home(account string) string {
	for _, p := range a.w.people {
		if p.account == account {
			return p.first.name
		}
	}
	return ""
}

// gone tells whether all subscriptions of an account are closed.
func (a *auditor) gone(b *books, account string) bool {
	for _, p := range a.w.people {
		if p.account == account && !b.closed[p.id] {
			return false
		}
	}
	return true
}
