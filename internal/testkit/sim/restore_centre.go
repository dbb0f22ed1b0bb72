package sim

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/regions/recovery"
	"meridian/internal/pure/money"
	"meridian/replication/link"
)

// CentreRestores is Default with a centre whose database goes back to a backup once.
func CentreRestores(seed uint64) Config {
	cfg := Default(seed)
	cfg.Days, cfg.RestoreCentre = 0, true
	cfg.Faults.Leave = 30 * int(seed%2)
	return cfg
}

// centreRestore is the course of that restore.
type centreRestore struct {
	done     bool
	entering bool      // the clerks have not entered the lost payments again yet
	backedUp []payment // as they were at the backup
	lost     []payment // as they were at the restore
}

// planRestore schedules a backup, the restore, and the clerks' work, which may come before or after a region returns.
func (o *office) planRestore() {
	w, third := o.w, o.w.cfg.Duration/3
	o.sink = o.services.Recovery
	backupAt := 30*time.Second + w.upTo(third-30*time.Second)
	restoreAt := backupAt + w.upTo(third)
	w.after(backupAt, func() {
		o.store.Backup()
		o.repairs.backedUp = maps.Clone(o.repairs.booked)
		o.restore.backedUp = slices.Clone(o.paid)
	})
	w.after(restoreAt, func() {
		o.store.Restore()
		o.repairs.booked = o.repairs.backedUp
		o.restore.done, o.restore.entering, o.restore.lost = true, true, slices.Clone(o.paid)
		o.deadTill = w.now + w.upTo(20*time.Second)
		for _, r := range w.regions {
			for _, n := range r.nodes {
				n.link.break_()
			}
		}
	})
	w.after(restoreAt+1+w.upTo(third), o.enterAgain)
}

// enterAgain repeats the payments and chargebacks that the restore lost, from the bank's statement.
func (o *office) enterAgain() {
	ctx := context.Background()
	o.restore.entering = false
	for i, p := range o.restore.lost {
		if i < len(o.restore.backedUp) {
			p.back -= o.restore.backedUp[i].back
		} else {
			again, err := o.services.Payments.Deposit(ctx, payments.Deposit{Key: p.Key, Account: p.Account,
				Amount: p.Amount, Currency: p.Currency, Method: p.Method})
			if err != nil {
				o.w.audit.fail("enter payment %s again: %v", p.Key, err)
			}
			o.paid[i].Payment = again
		}
		if p.back == 0 {
			continue
		}
		if _, err := o.services.Payments.Chargeback(ctx, payments.Taken{Payment: o.paid[i].ID, Amount: p.back, Reason: "entered again"}); err != nil {
			o.w.audit.fail("enter the chargeback of %s again: %v", p.Key, err)
		}
	}
}

// sendInventory carries the inventory up. The stream may break after any page.
func (s *stream) sendInventory(welcome link.Welcome) {
	defer s.break_()
	var pages [][]byte
	err := s.up.Inventory(context.Background(), welcome, func(page []byte) error {
		if len(page) > 0 {
			pages = append(pages, page)
		}
		return nil
	})
	if err == nil {
		err = s.w.office.services.Recovery.Inventory(context.Background(), s.region.name, s.hello, func() (page []byte, _ error) {
			switch {
			case s.w.chance(100):
				return nil, io.ErrUnexpectedEOF
			case len(pages) == 0:
				return nil, io.EOF
			}
			page, pages = pages[0], pages[1:]
			return page, nil
		})
	}
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		s.fault("inventory", err)
	}
}

// afterRestore checks that the payments explain every excess, and tells the auditor what the restore has changed: an
// excess was credited and debited, and an order that reached no region is lost.
func (o *office) afterRestore(sum *Summary) {
	sum.Resent, sum.Excesses = o.store.Findings(recovery.KindRestore, "ledger"), o.store.Findings(recovery.KindExcess, "")
	sum.Adopted = o.store.Findings(recovery.KindOrder, "")
	err := o.store.View(context.Background(), "sim", func(ctx context.Context, tx store.Tx) error {
		kept, err := o.store.Orders(tx).Get(ctx, slices.Collect(maps.Keys(o.orders)))
		placed := maps.Clone(o.orders)
		clear(o.orders)
		for _, x := range kept {
			o.orders[x.ID] = placed[x.ID]
		}
		return err
	})
	if err != nil {
		o.w.audit.fail("read the orders: %v", err)
	}
	for _, c := range o.store.Excesses() {
		if c.Open() != 0 && !slices.ContainsFunc(o.paid, func(p payment) bool { return p.Account == c.Account && p.back > 0 }) { // see docs/admin/recovery.md
			o.w.audit.fail("account %s has an excess of %d although all payments were entered again", c.Account, c.Open())
		}
		o.deposits[c.Account] += money.Amount(c.Amount)
		o.claimed[c.Account] += money.Amount(c.Served)
	}
}
