package sim

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// disk is what a lost disk has of its ledger beyond what was acknowledged to it. It is
// found again for every second epoch.
type disk struct {
	first    uint64
	previous journal.Hash
	entries  [][]byte
}

// loses keeps what the region's leader has, whose disks are about to be lost.
func (r *region) loses(lead *replica) {
	s := lead.state
	d := &disk{first: s.Acked + 1, previous: s.AckedHash}
	for _, e := range lead.entries {
		if e.Epoch == s.Epoch && e.Seq > s.Acked {
			d.entries = append(d.entries, e.Raw)
		}
	}
	if r.found == nil {
		r.found = map[uint64]*disk{}
	}
	if len(d.entries) > 0 && (r.w.cfg.Seed+s.Epoch)%2 == 0 {
		r.found[s.Epoch] = d
	}
}

// reconcile uploads what a lost disk has of an ended epoch, beside a copy in which
// somebody changed an entry, and settles it. It tells whether there was anything.
func (r *region) reconcile(epoch uint64) bool {
	d := r.found[epoch]
	if d == nil {
		return false
	}
	delete(r.found, epoch)
	r.late++
	upload := func(what string, entries [][]byte) (out regions.Taken) {
		r.office(what, func(ctx context.Context, tx store.Tx, s *regions.Service) (err error) {
			out, err = s.TakeLateTx(ctx, tx, regions.LateBatch{Region: r.name, Epoch: epoch, First: d.first, Previous: d.previous, Entries: entries[:min(len(entries), regions.MaxBatch)]})
			return err
		})
		return out
	}
	half := d.entries[:max(len(d.entries)/2, 1)]
	r.partsFrom(epoch, d, half)
	upload("upload a part", half)
	forged := slices.Clone(half)
	forged[len(forged)-1] = append([]byte{0}, forged[len(forged)-1]...)
	if got := upload("upload a forged copy", forged); got.Forked != 1 || got.New != 0 {
		r.w.audit.fail("late entries of %s, epoch %d: %d of a forged copy were taken, %d kept apart", r.name, epoch, got.New, got.Forked)
	}
	l := upload("upload all", d.entries).Ledger
	r.office("approve", func(ctx context.Context, tx store.Tx, s *regions.Service) error {
		_, err := s.ApproveLateTx(ctx, tx, r.name, epoch, l.Seq, l.Hash, 0, "a disk was found")
		if fault.Is(err, fault.Conflict) { // all of it had been accepted: nothing is late
			_, err = s.AllowReleaseTx(ctx, tx, r.name, epoch, "all of the disk was accepted")
			l.Seq = 0
		}
		return err
	})
	if l.Seq == 0 {
		return true
	}
	r.refusesRelease(epoch)
	for more := true; more; {
		r.office("settle", func(ctx context.Context, tx store.Tx, s *regions.Service) error {
			out, err := s.SettleLateTx(ctx, tx, r.name, epoch, "")
			more = err == nil && out.LateReport.More
			return err
		})
	}
	return true
}

// partsFrom uploads a copy that does not follow the last accepted entry: it is kept apart.
func (r *region) partsFrom(epoch uint64, d *disk, entries [][]byte) {
	r.office("upload a copy that parts", func(ctx context.Context, tx store.Tx, s *regions.Service) error {
		out, err := s.TakeLateTx(ctx, tx, regions.LateBatch{Region: r.name, Epoch: epoch, First: d.first, Previous: journal.Hash{1}, Entries: entries[:min(len(entries), regions.MaxBatch)]})
		if out.New != 0 {
			r.w.audit.fail("late entries of %s, epoch %d: %d of a forged copy were taken that does not follow what was accepted", r.name, epoch, out.New)
		}
		return err
	})
}

// refusesRelease checks that nothing is given back before what was approved is settled.
func (r *region) refusesRelease(epoch uint64) {
	r.office("release too early", func(ctx context.Context, tx store.Tx, s *regions.Service) error {
		waiting, err := s.Stores(tx).LateAccounts(ctx, r.name, epoch, 1<<62, "", 1)
		if err != nil || len(waiting) == 0 {
			return err
		}
		if _, err = s.ReleaseSuspenseTx(ctx, tx, r.name, epoch, ""); fault.Is(err, fault.Conflict) {
			return nil
		}
		return err // it is seen by what late entries lose
	})
}

// lateEntry is what the auditor knows of a settled late entry.
type lateEntry struct {
	journal.Entry
	counted int64
}

// latecomers reads the late entries that were settled, and what they did to accounts. A
// fee counts for the time that the next epoch charges nobody for, and nothing is lost:
// all is settled before anything is given back.
func (a *auditor) latecomers(b *books) error {
	for _, r := range a.w.regions {
		err := a.w.office.store.Reader().Late(context.Background(), r.name, func(v verify.LateEntry) error {
			e, err := journal.DecodeEntry(v.Raw)
			if err != nil || !v.Settled {
				return err
			}
			if v.Lost != 0 {
				return fmt.Errorf("late entry %s/%d/%d: %d are lost, and nothing was given back before", r.name, v.Epoch, v.Seq, v.Lost)
			}
			x := lateEntry{e, v.Counted}
			if err := b.lateFee(&x); err != nil || e.Unit == tariffBytes {
				return err
			}
			if v.Counted > 0 {
				b.brings(&e, v.Counted)
			}
			switch {
			case e.Kind.Spends():
				if e.Kind == journal.KindOrderDebit {
					b.debited[e.Ref] += v.Counted
				}
				b.lateOut[e.Account] += v.Counted
			case e.Kind.TakesIn():
				b.lateIn[e.Account] += v.Counted
			case e.Kind == journal.KindBorrowed:
				b.lateLent[e.Account] += v.Counted
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// lateFee checks a late fee of a day against the days that newer epochs and other homes charged.
func (b *books) lateFee(x *lateEntry) error {
	if x.Kind != journal.KindRecurring {
		return nil
	}
	start, err := strconv.ParseInt(x.Ref[strings.LastIndexByte(x.Ref, '/')+1:], 10, 64)
	if err != nil {
		return fmt.Errorf("fee of period %q: %w", x.Ref, err)
	}
	for _, newer := range b.days[x.Subscription] {
		if free := min(max(newer.start-start, 0), day); (newer.epoch > x.Epoch || newer.region != x.Region) && newer.start < start+day && start < newer.start+day && x.counted > x.Amount*free/day {
			return fmt.Errorf("subscription %s paid %d for a day from %d in a late entry, and for one from %d in the next epoch", x.Subscription, x.counted, start, newer.start)
		}
	}
	return nil
}

// paidDay is a day of the flat rate that an accepted entry charged.
type paidDay struct {
	region string
	epoch  uint64
	start  int64
}
