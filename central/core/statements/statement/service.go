package statement

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// MaxLines is the most lines of one statement.
const MaxLines = 10000

// Deps are what the service works with. Pending tells what a region last said
// about its backlog; it may be nil.
type Deps struct {
	Runner      store.Runner
	Accounts    func(store.Tx) accounts.Store
	Buckets     func(store.Tx) buckets.Store
	Ledger      func(store.Tx) ledger.Store
	Payments    func(store.Tx) payments.Store
	Corrections func(store.Tx) rerating.Store
	Late        func(store.Tx) regions.LateStore
	// Taxes tells the tax in what entries and corrections have charged.
	Taxes   func(ctx context.Context, tx store.Tx, records []ledger.Record, corrected []revenue.Charged) ([]revenue.Tax, error)
	Pending func(region string) *Pending
	Now     func() time.Time
}

// Service writes statements.
type Service struct{ Deps }

// New builds the service.
func New(d Deps) *Service { return &Service{Deps: d} }

// Of returns an account's statement over [from, to), Unix microseconds; to 0
// means now, and everything the centre has. All of it is read at one instant.
func (s *Service) Of(ctx context.Context, account string, from, to int64) (*Statement, error) {
	open := to == 0
	if open {
		// A region's time may be ahead of ours: 'now' must not cut its last entries off.
		to = math.MaxInt64
	}
	if from < 0 || to <= from {
		return nil, fault.Bad("from, to", strconv.FormatInt(from, 10), "the period is empty", "set to later than from")
	}
	out, err := store.Read(ctx, s.Runner, "statement", func(ctx context.Context, tx store.Tx) (*Statement, error) {
		return s.read(ctx, tx, account, from, to)
	})
	if err != nil {
		return nil, fmt.Errorf("statement of account %s: %w", account, err)
	}
	if open {
		out.To = s.Now().UnixMicro()
		if n := len(out.Lines); n > 0 {
			out.To = max(out.To, out.Lines[n-1].At+1)
		}
	}
	return out, nil
}

func (s *Service) read(ctx context.Context, tx store.Tx, account string, from, to int64) (*Statement, error) {
	found, err := s.Accounts(tx).Accounts(ctx, []string{account})
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fault.Missing("account", account, "the account", "check the account id")
	}
	a := found[0]
	out := &Statement{Account: a.ID, Customer: a.Customer, Currency: a.Currency, From: from, To: to}
	if err := s.open(ctx, tx, out); err != nil {
		return nil, err
	}
	if err := s.openMovements(ctx, tx, out); err != nil {
		return nil, err
	}
	if err := s.lines(ctx, tx, out); err != nil {
		return nil, err
	}
	if err := out.add(); err != nil {
		return nil, err
	}
	return out, s.leased(ctx, tx, out)
}

func (s *Service) open(ctx context.Context, tx store.Tx, out *Statement) error {
	unit := journal.Unit(out.Currency)
	totals, err := s.Ledger(tx).TotalsBefore(ctx, out.Account, unit, out.From)
	if err != nil {
		return fmt.Errorf("sum entries: %w", err)
	}
	paid, err := s.Payments(tx).SumBefore(ctx, out.Account, out.From)
	if err != nil {
		return fmt.Errorf("sum payments: %w", err)
	}
	claimed, err := s.Buckets(tx).ClaimedBefore(ctx, out.Account, out.From)
	if err != nil {
		return fmt.Errorf("sum what was taken back: %w", err)
	}
	back, less, err := s.Corrections(tx).SumBefore(ctx, out.Account, out.From)
	if err != nil {
		return fmt.Errorf("sum corrections: %w", err)
	}
	if paid, err = money.Add(paid, back); err != nil {
		return err
	}
	late, owing, err := s.Late(tx).LateBefore(ctx, out.Account, unit, out.From)
	if err != nil {
		return fmt.Errorf("sum late entries: %w", err)
	}
	if paid, err = money.Add(paid, money.Amount(late)); err != nil {
		return err
	}
	lapsed, err := s.Ledger(tx).LapsedBefore(ctx, out.Account, unit, out.From)
	if err != nil {
		return fmt.Errorf("sum what lapsed here: %w", err)
	}
	if paid, err = money.Sub(paid, money.Amount(lapsed)); err != nil {
		return err
	}
	out.DebtOpening = less + money.Amount(owing)
	if out.Opening, err = opening(totals, paid, money.Amount(claimed)); err != nil {
		return err
	}
	if err := s.openLoans(ctx, tx, out, totals); err != nil {
		return err
	}
	if totals[journal.KindOverrun] == 0 && totals[journal.KindOwed] == 0 {
		return nil
	}
	owed, err := s.Ledger(tx).OwedBefore(ctx, out.Account, unit, out.From)
	if err != nil {
		return fmt.Errorf("sum overrun: %w", err)
	}
	out.DebtOpening += money.Amount(owed)
	return nil
}

func tooLong() error {
	return fault.New(fault.TooLarge, "from, to", "", fmt.Sprintf("the period has more than %d lines", MaxLines), "ask for a shorter period")
}

func (s *Service) lines(ctx context.Context, tx store.Tx, out *Statement) error {
	paid, err := s.Payments(tx).OfAccount(ctx, out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read payments: %w", err)
	}
	records, sums, err := ledger.EntriesAndSums(ctx, s.Ledger(tx), out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read entries: %w", err)
	}
	claims, err := s.Buckets(tx).ClaimsOf(ctx, out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read what was taken back: %w", err)
	}
	corrected, err := s.Corrections(tx).Of(ctx, out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read corrections: %w", err)
	}
	late, err := s.Late(tx).LateSettled(ctx, out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read late entries: %w", err)
	}
	lapsed, err := s.Ledger(tx).LapsesOf(ctx, out.Account, out.From, out.To, MaxLines+1)
	if err != nil {
		return fmt.Errorf("read what lapsed here: %w", err)
	}
	if len(paid)+len(records)+len(claims)+len(corrected)+len(late)+len(lapsed) > MaxLines {
		return tooLong()
	}
	var charged []revenue.Charged
	for i := range corrected {
		charged = append(charged, corrected[i].Charged...)
	}
	if out.Taxes, err = s.taxes(ctx, tx, out.Account, records, sums, charged); err != nil {
		return fmt.Errorf("tell taxes: %w", err)
	}
	if err := out.addArchived(sums); err != nil {
		return err
	}
	for i := range claims {
		out.Lines = append(out.Lines, claimLine(&claims[i]))
	}
	for _, p := range paid {
		l := Line{At: p.At, Kind: LinePayment, Text: p.Method + " " + p.Reference, Amount: p.Amount, Source: "payment/" + p.ID}
		if p.IsOpeningBalance() {
			l.Kind, l.Text = LineOpeningBalance, "balance brought forward by import"
			if p.Reference != "" {
				l.Text += ": " + p.Reference
			}
		}
		out.Lines = append(out.Lines, l)
	}
	moved, err := s.movementLines(ctx, tx, out)
	if err != nil {
		return err
	}
	out.Lines = append(out.Lines, moved...)
	for i := range corrected {
		if c := &corrected[i]; c.Refunded() != 0 || c.Owed != 0 || c.Absorbed != 0 {
			out.Lines = append(out.Lines, correctionLine(c))
		}
	}
	for _, l := range lapsed {
		if l.Unit == journal.Unit(out.Currency) {
			x := Line{At: l.At, Kind: LineExpired, Text: "unused part of an expired allowance", Amount: -money.Amount(l.Amount), Source: l.Source}
			if x.Amount > 0 {
				x.Kind, x.Text = LineGiven, "cover for advance use of an expired allowance"
			}
			out.Lines = append(out.Lines, x)
		}
	}
	out.Lines = append(out.Lines, linesOfEntries(late, records, journal.Unit(out.Currency))...)
	// Stable: a cut's usage line stays before its charges, which share its instant.
	slices.SortStableFunc(out.Lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	return nil
}

// correctionLine says by which version a record was priced again; which record is in
// the source.
func correctionLine(c *rerating.Correction) Line {
	return Line{At: c.At, Kind: LineCorrection, Text: fmt.Sprintf("re-rated with %s@%d", c.Offering, c.Version), Subscription: c.Subscription,
		Session: c.Session.String(), Amount: c.Refunded(), Owed: c.Owed, Absorbed: c.Absorbed, Source: c.Source()}
}

func (s *Service) leased(ctx context.Context, tx store.Tx, out *Statement) error {
	states, err := s.Buckets(tx).OfAccount(ctx, out.Account)
	if err != nil {
		return fmt.Errorf("read buckets: %w", err)
	}
	for i := range states {
		state := &states[i]
		if state.Unit != journal.Unit(out.Currency) {
			continue
		}
		free, err := state.Unleased()
		if err != nil {
			return err
		}
		out.Unleased += money.Amount(free)
		for _, l := range state.Leases {
			out.Suspense += money.Amount(l.Suspense())
			leased := Leased{Region: l.Region, Amount: money.Amount(l.Totals.Out())}
			if s.Pending != nil {
				leased.Pending = s.Pending(l.Region)
			}
			out.Leased = append(out.Leased, leased)
		}
	}
	return nil
}
