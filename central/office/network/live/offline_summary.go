package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/buckets/settlement"
	"meridian/central/core/regions"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

const (
	// entriesAtOnce is how many entries of a period one transaction reads.
	entriesAtOnce = 2000
	// Nodes sign a checkpoint every 10 seconds. A summary waits signersWait for the checkpoints of further nodes, and
	// firstSignerWait for any.
	signersWait     = time.Minute
	firstSignerWait = time.Hour
	// maxCounter bounds a byte counter of one record, so that a faulty NAS cannot overflow the sum.
	maxCounter = 1 << 48
)

// periodSummary is what the ledger says of an offline period so far. Each entry is read once, as it arrives.
type periodSummary struct {
	Position   int64     `json:"position"`             // the last entry that was read
	CompleteAt time.Time `json:"complete_at,omitzero"` // when all entries had been read

	Entries      int64                           `json:"entries"`
	UsageRecords int64                           `json:"usage_records"`
	Sessions     int64                           `json:"sessions"`
	Bytes        int64                           `json:"bytes"`
	Charged      map[money.Currency]money.Amount `json:"charged,omitempty"`

	Books      string   `json:"books"`
	InSuspense int64    `json:"in_suspense"`
	SignedBy   []string `json:"signed_by,omitempty"`
}

func (p periodSummary) encode() string {
	text, _ := json.Marshal(p) // numbers, texts and a recent time always encode
	return string(text)
}

// summarisePeriods takes one step for each unfinished period, and reports whether more entries wait.
func (s service) summarisePeriods(ctx context.Context) (more bool, _ error) {
	periods, err := store.Read(ctx, s.DB, "network.offline", func(ctx context.Context, tx store.Tx) ([]periodRow, error) {
		return db.Rows[periodRow](ctx, tx, "list unfinished offline periods",
			selectPeriods+`WHERE region > '' AND NOT finished`)
	})
	if err != nil {
		return false, err
	}
	for _, p := range periods {
		// The ledger is read outside the writing transaction, which then cannot conflict with settlement.
		next, err := store.Read(ctx, s.DB, "network.offline", func(ctx context.Context, tx store.Tx) (periodRow, error) {
			return s.advance(ctx, tx, p)
		})
		if err != nil {
			return false, err
		}
		if next.Finished || next.Summary.encode() != p.Summary.encode() {
			if err := s.saveSummary(ctx, next); err != nil {
				return false, err
			}
		}
		more = more || next.Summary.Position > p.Summary.Position
	}
	return more, nil
}

// saveSummary replaces the figures together with their position, so two servers cannot count an entry twice.
func (s service) saveSummary(ctx context.Context, p periodRow) error {
	return s.DB.Do(ctx, "network.offline", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "store the summary of an offline period", `UPDATE offline_periods
			SET summary = $3::JSONB, finished = $4 WHERE region = $1 AND lost_at = $2 AND NOT finished`,
			p.Region, p.LostAt, p.Summary.encode(), p.Finished)
		return err
	})
}

// advance returns a period with its next entries counted, and with what the centre can now say of its books.
func (s service) advance(ctx context.Context, tx store.Tx, p periodRow) (periodRow, error) {
	sum := &p.Summary
	charged := map[money.Currency]money.Amount{}
	maps.Copy(charged, sum.Charged) // the caller's period must not change
	sum.Charged = charged
	if sum.CompleteAt.IsZero() {
		read := sum.Position
		if err := s.countEntries(ctx, tx, &p); err != nil {
			return p, err
		}
		if sum.CompleteAt.IsZero() && sum.Position > read {
			return p, nil
		}
	}
	region, err := s.Core.Regions.Stores(tx).Get(ctx, p.Region, false)
	if err != nil {
		return p, err
	}
	ended, err := s.epochEnded(ctx, tx, p, region)
	if err != nil {
		return p, err
	}
	switch {
	case ended:
		sum.Books, p.Finished = booksNewEpoch, true
	case region.Held != "":
		sum.Books = booksHeld
	case sum.CompleteAt.IsZero():
		sum.Books = booksArriving
	default:
		err = s.checkBooks(ctx, tx, &p)
	}
	return p, err
}

// countEntries adds the next batch of a period's entries to its summary.
func (s service) countEntries(ctx context.Context, tx store.Tx, p *periodRow) (err error) {
	sum := &p.Summary
	if sum.Entries == 0 { // older entries may still have been on their way
		sum.Position, err = corerows.PositionAt(ctx, tx, p.Region, p.Epoch, p.LostAt)
		if err != nil {
			return err
		}
	}
	rows, err := corerows.EntriesAfter(ctx, tx, p.Region, p.Epoch, sum.Position, entriesAtOnce)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if row.At > p.BackAt.UnixMicro() {
			sum.CompleteAt = s.CoreNow()
			return nil
		}
		if err := sum.add(row, p.LostAt); err != nil {
			return fmt.Errorf("entry %s/%d/%d: %w", p.Region, p.Epoch, row.Seq, err)
		}
	}
	// An idle region writes no later entry, but its heartbeat says that the centre has all.
	last, err := storedContact(ctx, tx, p.Region)
	if err != nil {
		return err
	}
	if len(rows) < entriesAtOnce && last.Backlog == 0 {
		sum.CompleteAt = s.CoreNow()
	}
	return nil
}

// epochEnded reports whether an epoch ended during a period, or before its summary was finished.
func (s service) epochEnded(ctx context.Context, tx store.Tx, p periodRow, region regions.Region) (bool, error) {
	if region.Revoked || int64(region.Epoch) != p.Epoch { //nolint:gosec // an epoch is small
		return true, nil
	}
	opening, err := s.Core.Regions.Stores(tx).Opening(ctx, p.Region, region.Epoch)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return opening.At >= p.LostAt.UnixMicro(), err
}

// checkBooks judges a period whose entries have all arrived. Settlement has checked their hash chain and posted them.
// The hash in a checkpoint covers every entry before it.
func (s service) checkBooks(ctx context.Context, tx store.Tx, p *periodRow) error {
	sum := &p.Summary
	checkpoints, err := corerows.MatchingCheckpoints(ctx, tx, p.Region, p.Epoch, p.BackAt)
	if err != nil {
		return err
	}
	var nodes []string
	for _, raw := range checkpoints {
		head, err := journal.DecodeSignedHead(raw)
		if err != nil {
			return fmt.Errorf("a checkpoint of region %s: %w", p.Region, err)
		}
		if head.At >= p.BackAt.UnixMicro() && int64(head.Seq) >= sum.Position { //nolint:gosec // at most 2^62
			nodes = append(nodes, head.Node)
		}
	}
	slices.Sort(nodes)
	sum.SignedBy = slices.Compact(nodes)
	switch {
	case sum.InSuspense > 0:
		sum.Books = booksSuspense
	case len(nodes) > 0:
		sum.Books = booksAgree
	default:
		sum.Books = booksPosted
	}
	waited := s.CoreNow().Sub(sum.CompleteAt)
	p.Finished = waited >= firstSignerWait || waited >= signersWait && len(nodes) > 0
	return nil
}

// add counts one entry of a period that began at lostAt.
func (p *periodSummary) add(row corerows.Entry, lostAt time.Time) error {
	p.Position = row.Seq
	p.Entries++
	if row.Suspense {
		p.InSuspense++
		return nil
	}
	e, err := journal.DecodeEntry(row.Raw)
	if err != nil {
		return err
	}
	switch {
	case e.Kind == journal.KindUsage:
		p.addUsage(&e, lostAt)
	case e.Unit.IsMoney():
		p.addMoney(&e)
	}
	return nil
}

func (p *periodSummary) addUsage(e *journal.Entry, lostAt time.Time) {
	p.UsageRecords++
	if e.Session.NAS == journal.SoldNAS {
		return
	}
	p.Bytes += int64(min(e.Usage.InOctets, maxCounter) + min(e.Usage.OutOctets, maxCounter)) //nolint:gosec // bounded
	// Flows and the further rating groups of a Diameter session have records of their own, but are no sessions.
	_, group, _ := strings.Cut(e.Session.ID, ";")
	isSession := !e.Session.OfFlows() && !strings.Contains(group, "#")
	if isSession && e.Usage.Number == 1 && e.Session.Start > lostAt.Unix() {
		p.Sessions++
	}
}

func (p *periodSummary) addMoney(e *journal.Entry) {
	if e.Detail == settlement.DetailAbsorbed && (e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed) {
		return // the provider bears it
	}
	currency, amount := money.Currency(e.Unit), money.Amount(e.Amount)
	switch e.Kind {
	case journal.KindCharge, journal.KindOverrun, journal.KindRecurring, journal.KindOneTime, journal.KindOwed:
		p.Charged[currency] += amount
	case journal.KindRefund, journal.KindReversed, journal.KindCredit:
		p.Charged[currency] -= amount
	default:
	}
}
