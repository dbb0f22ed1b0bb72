package regions

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Bounds of settling late entries.
const (
	LatePage   = 20     // accounts of one call
	MaxLateOf  = 50_000 // late entries of one account
	reportLate = 100    // of an account's entries that do not count whole: told one by one
)

// LateLine is what becomes of a bucket, or of what an account owes (Bucket ""). Amounts
// count units of Unit.
type LateLine struct {
	Account, Bucket string
	Unit            journal.Unit
	Suspense        int64 // of the ended epoch's lease, before
	Spent           int64 // by late entries
	TakenIn         int64
	Borrowed        int64
	Repaid          int64
	Returned        int64
	Owed            int64 // overrun and fees that nothing could pay, less what was reversed
	Debited         int64 // of Spent: from the bucket
	Credited        int64 // of TakenIn and Borrowed: to the bucket
	Charged         int64 // of Owed: to the owner
	Lost            int64 // the operator's
	Void            int64 // counts for nobody
	Back            int64 // what is left of the suspense and what came in: the owner's again
}

// LateReport is what settling does, or would do, of a page of accounts.
type LateReport struct {
	Ledger  LateLedger
	Closing Closing
	Heads   *LateHeads // with the first page
	Lines   []LateLine
	Odd     []LateEntry // that do not count whole
	More    bool
	After   string // account that was looked at last
}

// LateReportTx tells what settling late entries up to the newest would do, of the
// accounts after one of them. It changes nothing.
func (s *Service) LateReportTx(ctx context.Context, tx store.Tx, region string, epoch uint64, after string) (LateReport, error) {
	l, c, err := s.lateLedger(ctx, tx, region, epoch)
	if err != nil {
		return LateReport{}, err
	}
	out := LateReport{Ledger: l, Closing: c, After: after}
	if after == "" {
		heads, err := s.lateHeads(ctx, tx, c)
		if err != nil {
			return out, err
		}
		signed := vouch(heads)
		out.Heads = &signed
	}
	accounts, err := s.Stores(tx).LateAccounts(ctx, region, c.Epoch, l.Seq, after, LatePage)
	if err != nil {
		return out, fmt.Errorf("list accounts with late entries: %w", err)
	}
	for _, account := range accounts {
		w, err := s.lateAccount(ctx, tx, l, c, l.Seq, account, true)
		if err != nil {
			return out, err
		}
		out.add(w)
		out.After = account
	}
	out.More = len(accounts) == LatePage
	return out, nil
}

// ApproveLateTx lets late entries up to one be settled, and after that what is left of
// the suspense be given back. hash is that of the entry, contradicted how many signed
// heads contradict what is settled, as it was looked at.
func (s *Service) ApproveLateTx(ctx context.Context, tx store.Tx, region string, epoch, through uint64, hash journal.Hash, contradicted int, reason string) (LateLedger, error) {
	l, c, err := s.CheckLateTx(ctx, tx, region, epoch, through, hash, contradicted)
	if err != nil {
		return l, err
	}
	l.Approved, l.ApprovedAt, l.Reason = through, s.Now().UnixMicro(), reason
	if err := s.Stores(tx).SaveLate(ctx, l); err != nil {
		return l, fmt.Errorf("approve late entries up to %d: %w", through, err)
	}
	if c.ReleasedAt == 0 {
		_, err = s.AllowReleaseTx(ctx, tx, region, c.Epoch, "reconciled: "+reason)
	}
	return l, err
}

// CheckLateTx tells whether late entries up to one may be settled.
func (s *Service) CheckLateTx(ctx context.Context, tx store.Tx, region string, epoch, through uint64, hash journal.Hash, contradicted int) (LateLedger, Closing, error) {
	l, c, err := s.lateLedger(ctx, tx, region, epoch)
	if err != nil {
		return l, c, err
	}
	text := strconv.FormatUint(through, 10)
	if through <= c.Seq || through > l.Seq || through <= l.Approved {
		return l, c, fault.New(fault.Conflict, "through", text, fmt.Sprintf("epoch %d has late entries %d to %d, settled up to %d", c.Epoch, c.Seq+1, l.Seq, l.Approved), "set through to the last entry in the late-entries report")
	}
	known, err := s.lateHash(ctx, tx, c, through)
	if err != nil {
		return l, c, err
	}
	if known != hash {
		return l, c, fault.New(fault.Conflict, "hash", hex.EncodeToString(hash[:]), "entry "+text+" has a different hash", "take the hash from a fresh report (meridian ctl region late show)")
	}
	if err := s.wholeOrder(ctx, tx, c, through); err != nil {
		return l, c, err
	}
	if err := s.agreed(ctx, tx, c, through, contradicted); err != nil {
		return l, c, err
	}
	o, err := s.Stores(tx).Opening(ctx, region, c.Epoch+1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return l, c, fmt.Errorf("read the opening of epoch %d of region %s: %w", c.Epoch+1, region, err)
	}
	if err == nil && o.ReadyAt == 0 {
		return l, c, fault.New(fault.Conflict, "region", region, fmt.Sprintf("epoch %d is still being prepared", o.Epoch), "repeat meridian ctl region new-epoch until the epoch is ready, then check the report again")
	}
	if h := o.Heir; err == nil && h.Epoch == c.Epoch && h.Seq > c.Seq && h.Seq <= through {
		if known, err := s.lateHash(ctx, tx, c, h.Seq); err != nil || known != h.Hash {
			return l, c, errors.Join(err, fault.New(fault.Conflict, "region", region, fmt.Sprintf("the late entries do not match the successor ledger of epoch %d, %s", o.Epoch, h), "find out which of the two was changed"))
		}
	}
	return l, c, nil
}

// SettledLate is what one call of SettleLateTx did.
type SettledLate struct {
	LateReport
	Suspended // what was given back after the last account
	Accounts  int
}

// SettleLateTx settles the approved late entries of the next LatePage accounts; when
// none is left it gives back what the epoch had of ReleasePage buckets after one of
// them. Each entry is settled once, whatever is repeated.
func (s *Service) SettleLateTx(ctx context.Context, tx store.Tx, region string, epoch uint64, after string) (SettledLate, error) {
	l, c, err := s.lateLedger(ctx, tx, region, epoch)
	out := SettledLate{LateReport: LateReport{Ledger: l, Closing: c}}
	if err != nil {
		return out, err
	}
	if l.Approved == 0 {
		return out, fault.New(fault.Conflict, "region", region, "the late entries have not been approved", "propose the settlement, and have another admin approve it")
	}
	accounts, err := s.Stores(tx).LateAccounts(ctx, region, c.Epoch, l.Approved, "", LatePage)
	if err != nil {
		return out, fmt.Errorf("list accounts with late entries: %w", err)
	}
	if len(accounts) == 0 {
		out.Suspended, err = s.ReleaseSuspenseTx(ctx, tx, region, c.Epoch, after)
		out.LateReport.More = out.Suspended.More
		return out, err
	}
	for _, account := range accounts {
		w, err := s.lateAccount(ctx, tx, l, c, l.Approved, account, false)
		if err == nil {
			err = s.writeLate(ctx, tx, w)
		}
		if err == nil {
			err = s.collect(ctx, tx, account)
		}
		if err == nil {
			err = s.Orders.Deliver(ctx, tx, w.answers)
		}
		if err != nil {
			return out, fmt.Errorf("settle the late entries of account %s: %w", account, err)
		}
		out.add(w)
	}
	out.Accounts, out.LateReport.More = len(accounts), true
	tx.AfterCommit(func() {
		s.Log.Warn("late entries of an ended epoch were settled", slog.String("region", region), slog.Uint64("epoch", c.Epoch), slog.Int("accounts", len(accounts)))
	})
	return out, nil
}

// lateWork is an account whose late entries are decided.
type lateWork struct {
	*lateRules
	account string
	entries []LateEntry
	states  []buckets.State
	made    []buckets.Bucket // by late entries
	answers []orders.Answer
}

// lateAccount reads what an account's late entries need and decides them.
func (s *Service) lateAccount(ctx context.Context, tx store.Tx, l LateLedger, c Closing, upTo uint64, account string, dry bool) (*lateWork, error) {
	st := s.Stores(tx)
	entries, err := st.LateOf(ctx, l.Region, l.Epoch, upTo, account, MaxLateOf+1)
	if err != nil {
		return nil, fmt.Errorf("read the late entries of account %s: %w", account, err)
	}
	if len(entries) > MaxLateOf {
		return nil, fault.New(fault.TooLarge, "account", account, fmt.Sprintf("the account has more than %d late entries", MaxLateOf), "approve fewer entries first: set through to an earlier entry")
	}
	w := &lateWork{account: account, entries: entries, lateRules: &lateRules{region: l.Region, epoch: l.Epoch, ended: c.At, now: s.Now().UnixMicro(), buckets: map[string]*lateBucket{},
		others: map[string][]stretch{}, own: map[string][]stretch{}, once: map[string]bool{}, sessions: map[string]string{}, ungiven: map[string]bool{}}}
	o, err := st.Opening(ctx, l.Region, l.Epoch+1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, fmt.Errorf("read the opening of epoch %d: %w", l.Epoch+1, err)
	}
	w.cut = o.ReadyAt / 1_000_000
	if err := s.lateBuckets(ctx, tx, w, dry); err != nil {
		return nil, err
	}
	if err := s.lateFacts(ctx, tx, w, dry); err != nil {
		return nil, err
	}
	for i := range w.entries {
		e := &w.entries[i]
		w.settle(e)
		if e.Fault == "" && e.Entry.Kind == journal.KindOrderDebit {
			for k := range w.answers {
				if w.answers[k].Order == e.Entry.Ref {
					w.answers[k].Untaken = money.Amount(e.Entry.Amount - e.Counted)
				}
			}
		}
	}
	return w, nil
}

// lateBuckets reads the account's buckets, and makes those that late entries made.
func (s *Service) lateBuckets(ctx context.Context, tx store.Tx, w *lateWork, dry bool) error {
	found, err := s.Accounts(tx).Accounts(ctx, []string{w.account})
	if err != nil {
		return fmt.Errorf("read account %s: %w", w.account, err)
	}
	if len(found) == 0 {
		for i := range w.entries {
			w.entries[i].Fault = "account " + w.account + " does not exist"
		}
		return nil
	}
	if w.states, err = s.Buckets(tx).OfAccount(ctx, w.account); err != nil {
		return fmt.Errorf("list the buckets of account %s: %w", w.account, err)
	}
	known := map[string]bool{}
	for i := range w.states {
		known[w.states[i].ID] = true
	}
	for i := range w.entries {
		if e := w.entries[i].Entry; w.entries[i].Fault == "" && opens(e) && !known[e.Bucket] {
			known[e.Bucket] = true
			w.made = append(w.made, buckets.Bucket{ID: e.Bucket, Account: e.Account, Unit: e.Unit, Home: w.region, Given: gives(e)})
		}
	}
	if !dry {
		ids := make([]string, len(w.states))
		for i := range w.states {
			ids[i] = w.states[i].ID
		}
		if w.states, err = s.Buckets(tx).Load(ctx, ids); err != nil { // locked
			return fmt.Errorf("read the buckets of account %s: %w", w.account, err)
		}
	}
	for _, b := range w.made {
		w.states = append(w.states, buckets.State{Bucket: b})
	}
	for i := range w.states {
		b := &lateBucket{state: &w.states[i], lease: w.states[i].Lease(w.region, w.epoch)}
		switch own := fmt.Sprintf("%s/%d/", w.region, w.epoch); {
		case b.lease != nil:
			b.suspense = max(b.lease.Suspense(), 0)
			b.pool = b.suspense
		case len(b.state.ID) <= len(own) || b.state.ID[:len(own)] != own:
			continue
		}
		w.buckets[b.state.ID] = b
	}
	return nil
}

// lateFacts reads what else decides the entries: orders, fees and sessions that newer
// ledgers charged too.
func (s *Service) lateFacts(ctx context.Context, tx store.Tx, w *lateWork, dry bool) error {
	var asked []string
	subs, sessions := map[string]bool{}, map[string]bool{}
	answered := map[string]bool{}
	for i := range w.entries {
		e := w.entries[i].Entry
		if w.entries[i].Fault != "" {
			continue
		}
		switch e.Kind {
		case journal.KindOrder:
			w.answers = append(w.answers, answer(e))
			answered[e.Ref] = w.answers[len(w.answers)-1].Status == orders.Executed
		case journal.KindOrderDebit:
			asked = append(asked, e.Ref)
		case journal.KindBonus:
			asked = append(asked, feed.BonusOrder(e.Ref))
		case journal.KindRecurring, journal.KindOneTime, journal.KindOwed, journal.KindCredit:
			subs[e.Subscription] = true
		case journal.KindUsage, journal.KindCharge, journal.KindOverrun, journal.KindRefund, journal.KindReversed:
			sessions[e.Session.String()] = true
		}
	}
	if err := s.lateOrders(ctx, tx, w, asked, answered, dry); err != nil {
		return err
	}
	fees, err := s.Ledger(tx).ServiceOf(ctx, slices.Sorted(maps.Keys(subs)))
	if err != nil {
		return fmt.Errorf("read the fees of account %s: %w", w.account, err)
	}
	for i := range fees {
		w.learn(&fees[i])
	}
	for i := range w.entries {
		if e := &w.entries[i]; e.Fault == "" && subs[e.Entry.Subscription] && e.Entry.Kind != journal.KindCharge {
			w.learn(e.Entry)
		}
	}
	charged, err := s.Stores(tx).SessionCharges(ctx, w.region, w.epoch, w.account, slices.Sorted(maps.Keys(sessions)))
	if err != nil {
		return fmt.Errorf("read the sessions of account %s: %w", w.account, err)
	}
	for _, c := range charged {
		w.sessions[c.Session] = c.By
	}
	return nil
}

// lateOrders finds out which orders count as executed: those that are, and those that
// are still open and that late entries answer. A dry run leaves them open.
func (s *Service) lateOrders(ctx context.Context, tx store.Tx, w *lateWork, asked []string, answered map[string]bool, dry bool) (err error) {
	if !dry {
		if _, err := s.Orders.Answered(ctx, tx, w.region, w.epoch, w.answers); err != nil {
			return fmt.Errorf("take late answers to orders: %w", err)
		}
	}
	if w.executed, err = s.Orders.Executed(ctx, tx, w.epoch, asked); err != nil || !dry {
		return err
	}
	open, err := s.Orders.Waiting(ctx, tx, w.epoch, asked)
	for _, id := range asked {
		w.executed[id] = w.executed[id] || open[id] && answered[id]
	}
	return err
}

// writeLate posts what became of an account's late entries and puts the rest of what the
// epoch had of its buckets to use.
func (s *Service) writeLate(ctx context.Context, tx store.Tx, w *lateWork) error {
	if len(w.made) > 0 {
		if err := s.Buckets(tx).InsertBuckets(ctx, w.made); err != nil {
			return fmt.Errorf("open %d buckets made at the region: %w", len(w.made), err)
		}
	}
	var journals []journal.Journal
	for i := range w.entries {
		if j, ok := w.entries[i].Journal(); ok {
			journals = append(journals, j)
		}
	}
	var states []buckets.State
	var released []buckets.Lease
	for i := range w.states {
		b := w.buckets[w.states[i].ID]
		if b == nil || b.suspense == 0 && b.in == 0 && b.out == 0 && b.lease == nil {
			continue
		}
		if err := b.state.Credit(b.in); err != nil {
			return err
		}
		b.state.Debited += b.out
		if b.lease != nil {
			if b.suspense > 0 && b.state.ID == buckets.CashID(b.state.Account) {
				b.state.Return(b.lease, w.now) // which also tells the home; cash never lapses
			} else {
				b.lease.Released += b.suspense
			}
			released = append(released, *b.lease)
		}
		j, err := s.lateDebts(ctx, tx, w, b)
		if err != nil {
			return err
		}
		journals = append(journals, j...)
		states = append(states, *b.state)
	}
	more, err := s.rebalance(ctx, tx, states, w.now, released)
	if err != nil {
		return err
	}
	shares, err := s.Revenue.EntriesTx(ctx, tx, w.region, earning(w.entries))
	if err != nil {
		return err
	}
	journals = slices.Concat(journals, more, shares)
	if len(journals) > 0 {
		if err := s.Books.Post(ctx, tx, w.region, journals); err != nil {
			return err
		}
	}
	if err := s.Stores(tx).SettleLate(ctx, w.entries); err != nil {
		return fmt.Errorf("settle %d late entries: %w", len(w.entries), err)
	}
	return nil
}

// lateDebts claims what the epoch had lent of a bucket: what the centre knew of, once,
// and what late entries tell.
func (s *Service) lateDebts(ctx context.Context, tx store.Tx, w *lateWork, b *lateBucket) (out []journal.Journal, err error) {
	if b.lease != nil {
		if out, err = s.claimDebt(ctx, tx, b.state, b.lease, w.now); err != nil {
			return nil, err
		}
	}
	if b.lent == 0 || !b.state.Unit.IsMoney() { // see buckets.DebtOf
		return out, nil
	}
	c := buckets.Claim{ID: fmt.Sprintf("late/%s/%d/%d/%s", w.region, w.epoch, w.entries[0].Seq, b.state.ID), Bucket: b.state.ID, Account: b.state.Account, Unit: b.state.Unit,
		Kind: buckets.Debt, Amount: b.lent, At: w.now, Reason: fmt.Sprintf("offline credit used while region %s was offline, epoch %d, according to late entries", w.region, w.epoch)}
	made, err := s.claimLent(ctx, tx, b.state, c)
	return append(out, made...), err
}
