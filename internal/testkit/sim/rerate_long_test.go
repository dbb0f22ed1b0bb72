package sim

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/ledger"
	"meridian/central/core/rerating"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Somebody is online for months, with an allowance of which what is left is kept. His ledger has more
// entries than are read at once. One run comes to what the right version would have charged, and so do
// runs that follow each other. What was charged before the wrong version came is not read.
func TestRerateOfALedgerThatIsNotReadAtOnce(t *testing.T) {
	t.Parallel()
	rollover := func(a *tariff.Allowance) { a.Rollover = &tariff.Rollover{Max: perGB} }
	once := func(a *tariff.Allowance) { a.Every, a.Anchor, a.Amount = nil, "", 100*a.Amount }
	for n, c := range []struct {
		name         string
		wrong, right func(a *tariff.Allowance)
		days         int64 // until the wrong version came
	}{
		{"what is left is kept", rollover, rollover, 0},
		{"what is used ahead", rollover, func(a *tariff.Allowance) { a.CarryOverage = true }, 0},
		{"once", once, once, 0},
		{"what is left is kept, later", rollover, rollover, 60},
		{"once instead of each day, later", once, rollover, 30},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newCalmWorld(t)
			sold := []tariff.Offering{kept(allowing(perGB/3), c.wrong), kept(allowing(perGB/4), c.wrong), kept(allowing(perGB/2), c.right)}
			for i := range sold {
				sold[i].ID, sold[i].ValidFrom = "o0", epochStart.Unix()-1+int64(i)*c.days*24*3600
			}
			if c.days == 0 {
				sold = sold[1:]
			}
			published, err := w.office.services.Catalog.Publish(context.Background(), sold[:len(sold)-1])
			if err != nil {
				t.Fatal(err)
			}
			ledgers := [2][]ledger.Record{alwaysOnline(t, published)}
			right := sold[len(sold)-1]
			right.ValidFrom = epochStart.Unix() + 1000*24*3600
			if _, err := w.office.services.Catalog.Publish(context.Background(), []tariff.Offering{right}); err != nil {
				t.Fatal(err)
			}
			right.Version, right.ValidFrom = published[len(published)-1].Version, published[len(published)-1].ValidFrom
			ledgers[1] = alwaysOnline(t, append(slices.Clone(published[:len(published)-1]), right))
			if len(ledgers[0]) <= rerating.MaxEntries {
				t.Fatalf("the ledger has %d entries: that is too few", len(ledgers[0]))
			}
			last := ledgers[0][len(ledgers[0])-1].Entry.At
			read := 0
			w.office.services.Rerating.Now = func() time.Time { return time.UnixMicro(last).Add(72 * time.Hour) }
			w.office.services.Rerating.Ledger = func(tx store.Tx) ledger.Store { return countedLedger{w.office.store.Ledger(tx), &read} }
			sum := func(from ...int64) (more money.Amount) {
				err := w.office.store.Do(context.Background(), "rerate", func(ctx context.Context, tx store.Tx) error {
					for i := 1; i < len(from); i++ {
						r, err := w.office.services.Rerating.PageTx(ctx, tx, rerating.Request{Offering: "o0", Version: right.Version, Corrected: right.Version + 1, Account: "s0", From: from[i-1], To: from[i], Undercharge: rerating.Owe}, "", "", true)
						if err != nil {
							return err
						}
						if len(r.Skipped) > 0 && i == len(from)-1 {
							t.Errorf("left out: %v", r.Skipped)
						}
						more += r.Owed - r.Refunded
					}
					return nil
				})
				if err != nil {
					t.Fatal(err)
				}
				return more
			}
			if err := w.office.store.Do(context.Background(), "fill", func(ctx context.Context, tx store.Tx) error {
				return w.office.store.Ledger(tx).AppendEntries(ctx, ledgers[0])
			}); err != nil {
				t.Fatal(err)
			}
			end := last + 48*3600*1_000_000
			want := paidIn(ledgers[1]) - paidIn(ledgers[0])
			if got := sum(0, end); got != want || got == 0 {
				t.Errorf("a run changes what was charged by %s, the right version would have by %s", got, want)
			}
			since := slices.IndexFunc(ledgers[0], func(r ledger.Record) bool { return r.Entry.At >= (right.ValidFrom-3*24*3600)*1_000_000 })
			if read > len(ledgers[0])-since+10 {
				t.Errorf("%d entries were read, %d were written since", read, len(ledgers[0])-since)
			}
			cut := epochStart.UnixMicro() + rand.New(rand.NewPCG(uint64(n), 5)).Int64N(last-epochStart.UnixMicro())
			if got := sum(0, cut, end); got != want {
				t.Errorf("runs that follow each other at %d change what was charged by %s, the right version would have by %s", cut, got, want)
			}
			if n > 0 {
				return
			}
			a := w.office.services.Accounts
			_, err = a.CreateCustomer(context.Background(), accounts.NewCustomer{ID: "c", Kind: accounts.Individual, Name: "C"})
			for _, id := range []string{"s0", "s1"} {
				_, failed := a.OpenAccount(context.Background(), accounts.NewAccount{ID: id, Customer: "c", Currency: right.Currency})
				err = errors.Join(err, failed)
			}
			if err != nil {
				t.Fatal(err)
			}
			w.office.services.Rerating.Page = 1000
			if err := w.office.store.Do(context.Background(), "rerate", func(ctx context.Context, tx store.Tx) error {
				r, err := w.office.services.Rerating.PageTx(ctx, tx, rerating.Request{Offering: "o0", Version: right.Version, Corrected: right.Version + 1, To: end, Undercharge: rerating.Owe}, "", "", true)
				if r.NextAfter != "s0" || r.Accounts != 1 {
					t.Errorf("a request goes on after so long a ledger: %d accounts, the next after %q", r.Accounts, r.NextAfter)
				}
				return err
			}); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// countedLedger counts the entries of accounts that are read.
type countedLedger struct {
	ledger.Store
	read *int
}

func (c countedLedger) EntriesOf(ctx context.Context, account string, from, to int64, limit int) ([]ledger.Record, error) {
	list, err := c.Store.EntriesOf(ctx, account, from, to, limit)
	*c.read += len(list)
	return list, err
}

// alwaysOnline is the ledger of a subscriber who reports every half an hour.
func alwaysOnline(t *testing.T, versions []tariff.Offering) (out []ledger.Record) {
	e := newX4Edge(t, 1, 1, func(_ int, _ *rand.Rand, in *tariff.Offering) { *in = versions[0] })
	for i := 1; i < len(versions); i++ {
		e.feed(feed.KindOffering, feed.OfferingKey(versions[i].ID, versions[i].Version), &versions[i])
	}
	var head journal.Hash
	for range 5200 {
		e.now += 29 * 60
		e.lines[0].pace = perGB / 20
		e.round()
		for _, x := range e.ledger() {
			head = journal.Chain(head, x.Encode())
			if x.Account != "" {
				out = append(out, ledger.Record{Region: x.Region, Epoch: x.Epoch, Seq: x.Seq, Raw: x.Encode(), Entry: &x})
			}
			e.do(&command.Acked{Epoch: x.Epoch, Seq: x.Seq, Hash: head})
		}
	}
	return out
}

func paidIn(list []ledger.Record) (sum money.Amount) {
	for i := range list {
		if e := list[i].Entry; e.Unit.IsMoney() && (e.Kind == journal.KindCharge || e.Kind == journal.KindOverrun) {
			sum += money.Amount(e.Amount)
		}
	}
	return sum
}
