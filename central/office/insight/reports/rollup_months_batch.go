package reports

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection/rollup"
)

const (
	monthWorkers = 2   // half of the pool for reports
	leastShare   = 500 // accounts that are worth another worker
	// mostAccounts limits a batch. Planning a worker's statement costs as much as computing 700 accounts.
	mostAccounts = 10_000
)

// errRegrouped means that a customer has gained an account since a batch was chosen.
var errRegrouped = errors.New("a customer's accounts have changed")

// monthsBatch is the accounts that are computed and stored together.
type monthsBatch struct {
	before   rollup.State // as it was read
	state    rollup.State
	changes  []rollup.Change
	accounts []string
	shares   [][]string // the accounts for each worker, with all others of their customers
	from     time.Time  // the first month
	full     bool       // more changes may wait
	refresh  bool       // it is a walk over rows that reports already use

	walksTurn bool
	parts     []monthsPart
}

// size is how many accounts the batch may have.
func (b *monthsBatch) size(kept monthSettings) int {
	months := period{later(b.from, kept.First), kept.Last}.days()/30 + 1
	return min(monthBatch/max(months, 1), mostAccounts)
}

// choose takes the accounts with the oldest changes, or the next ones of a walk. A refresh takes turns with the changes.
// Any other walk goes first, because it takes in the changes of the accounts that it passes.
func (b *monthsBatch) choose(ctx context.Context, tx store.Tx, kept monthSettings) error {
	changes, err := rollup.Pending(ctx, tx, corerows.MonthsChanged, mostAccounts)
	if err != nil {
		return err
	}
	if b.state.Walk != nil && (len(changes) == 0 || b.walksTurn || !b.state.Ready) {
		b.refresh, b.full = b.state.Ready, true
		return b.walk(ctx, tx, kept)
	}
	if len(changes) == 0 {
		return nil
	}
	b.from, _ = splitPosition(changes[0].Key)
	b.changes = changes[:min(len(changes), b.size(kept))]
	b.full = len(changes) >= b.size(kept)
	for _, key := range rollup.Keys(b.changes) {
		_, account := splitPosition(key)
		b.accounts = append(b.accounts, account)
	}
	return nil
}

func (b *monthsBatch) walk(ctx context.Context, tx store.Tx, kept monthSettings) error {
	var after string
	b.from, after = splitPosition(*b.state.Walk)
	size := b.size(kept)
	next, err := accountsAfter(ctx, tx, after, size)
	if err != nil {
		return err
	}
	if len(next) < size {
		b.accounts = append(next, "")
		b.state.Walk, b.state.Ready = nil, true
		return nil
	}
	b.accounts = next
	b.state.Walk = new(b.from.Format(monthLayout) + " " + next[size-1])
	return nil
}

// takeOtherChanges adds the accounts' recent changes that the batch covers. A sale and its first fee, for example, are
// noted under different months, and are then computed once.
func (b *monthsBatch) takeOtherChanges(ctx context.Context, tx store.Tx, kept monthSettings) error {
	var keys []string
	allMonths := time.Time{}.AddDate(0, 0, -1) // as corerows.NoteMonths writes it
	for _, month := range []time.Time{allMonths, kept.Last.AddDate(0, -1, 0), kept.Last} {
		if later(month, time.Time{}).Before(b.from) {
			continue
		}
		for _, account := range b.accounts {
			keys = append(keys, month.Format(monthLayout)+" "+account)
		}
	}
	more, err := db.Rows[rollup.Change](ctx, tx, "read accounts' changes", `SELECT topic, key, id
		FROM `+corerows.Changes+` AS c WHERE topic = $1 AND key = ANY($2::TEXT[])`, corerows.MonthsChanged, keys)
	taken := map[rollup.Change]bool{}
	for _, c := range b.changes {
		taken[c] = true
	}
	b.changes = slices.Concat(b.changes, slices.DeleteFunc(more, func(c rollup.Change) bool { return taken[c] }))
	return err
}

// prepare chooses the accounts, and shares them out among the workers.
func (b *monthsBatch) prepare(ctx context.Context, tx store.Tx) error {
	kept := parseMonthSettings(b.state.Settings())
	err := b.choose(ctx, tx, kept)
	if err != nil || len(b.accounts) == 0 {
		return err
	}
	b.from = earlier(b.from, kept.Last)
	if b.accounts, err = ofSameCustomers(ctx, tx, b.accounts); err != nil {
		return err
	}
	customers, err := groupByCustomer(ctx, tx, b.accounts)
	if err != nil {
		return err
	}
	for share := range slices.Chunk(customers, max(len(customers)/monthWorkers+1, leastShare)) {
		b.shares = append(b.shares, slices.Concat(share...))
	}
	if b.refresh {
		return nil
	}
	return b.takeOtherChanges(ctx, tx, kept)
}

// rollMonths computes one batch, and stores the rows that differ.
func (s *Service) rollMonths(ctx context.Context) (more bool, _ error) {
	s.roller.months.Lock()
	defer s.roller.months.Unlock()
	var b monthsBatch
	var outdated bool
	s.roller.walksTurn = !s.roller.walksTurn
	err := s.env.Reports.View(ctx, "reports.months", func(ctx context.Context, tx store.Tx) error {
		v, err := rollup.Read(ctx, tx)
		if err != nil {
			return err
		}
		state := v.States[corerows.MonthsChanged]
		b = monthsBatch{before: state, state: state, walksTurn: s.roller.walksTurn}
		if b.state.Name == "" || v.Rebuilding() {
			return nil
		}
		c, err := store.Read(ctx, s.env.DB, "reports.catalog", s.readCatalog)
		if err != nil {
			return err
		}
		settings, err := s.settings(ctx, tx, c)
		if err != nil {
			return err
		}
		if outdated = v.Outdated(b.state.Name, settings[b.state.Name]); outdated {
			return nil
		}
		return b.prepare(ctx, tx)
	})
	switch {
	case err != nil:
		return false, err
	case outdated:
		return s.renew(ctx, true)
	case len(b.accounts) == 0:
		return false, nil
	}
	if err := s.computeShares(ctx, &b); errors.Is(err, errRegrouped) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	return b.state.Walk != nil || b.full, b.store(ctx, s.env.DB)
}

// computeShares sets the batch's parts. Each worker has a snapshot that is later than the batch's changes.
func (s *Service) computeShares(ctx context.Context, b *monthsBatch) error {
	parts := make([][]monthsPart, len(b.shares))
	workers, ctx := errgroup.WithContext(ctx)
	for i, accounts := range b.shares {
		workers.Go(func() error {
			return s.env.Reports.View(ctx, "reports.months", func(ctx context.Context, tx store.Tx) error {
				differing, err := s.compareMonths(ctx, tx, b, accounts)
				if err == nil {
					parts[i], err = divide(ctx, tx, accounts, differing)
				}
				return err
			})
		})
	}
	err := workers.Wait()
	b.parts = slices.Concat(parts...)
	return err
}

// compareMonths returns the rows of some accounts that differ from their source.
func (s *Service) compareMonths(
	ctx context.Context, tx store.Tx, b *monthsBatch, accounts []string,
) ([]differingRow, error) {
	all, err := ofSameCustomers(ctx, tx, accounts)
	if err != nil {
		return nil, err
	}
	if len(all) != len(accounts) {
		return nil, errRegrouped
	}
	// The catalog is read after the snapshot began, so it has the plans of all its services.
	c, err := store.Read(ctx, s.env.DB, "reports.catalog", s.readCatalog)
	if err != nil {
		return nil, err
	}
	p, known, err := s.prepareMonths(ctx, tx, c, b.state, b.from, accounts)
	if err != nil {
		return nil, err
	}
	sql, args := known.bind(`SELECT account, month, sum(sign) > 0 AS fresh, '` + serviceMonthsTable().name + `' AS target,
			to_jsonb(` + textArray(each(namesIn(monthColumns), `%s::TEXT`)) + `)::TEXT AS cells
		FROM ` + p.freshAndStored() + ` AS u GROUP BY ` + monthColumns + ` HAVING sum(sign) <> 0`)
	differing, err := db.Rows[differingRow](ctx, tx, "compute monthly rows", sql, args...)
	if err != nil || b.refresh { // a refresh is for other numbers, and reads no timelines
		return differing, err
	}
	more, err := s.compareDifferences(ctx, tx, p, known)
	return append(differing, more...), err
}

// prepareMonths returns the monthsPlan of some accounts from a month on, and its parameters.
func (s *Service) prepareMonths(
	ctx context.Context, tx store.Tx, c catalog, state rollup.State, from time.Time, accounts []string,
) (*plan, parameters, error) {
	kept := parseMonthSettings(state.Settings())
	p := monthsPlan(period{later(from, kept.First), kept.Last.AddDate(0, 1, 0)}, accounts)
	known := s.parameters(p, c)
	known["scope"], known["since"] = texts(p.scope), parameter{"DATE", from}
	known["edition"] = parameter{"INT8", state.Edition}
	if err := p.addNarrowScopes(ctx, tx, known); err != nil {
		return nil, nil, err
	}
	return p, known, s.addDeferrals(ctx, tx, p, known)
}
