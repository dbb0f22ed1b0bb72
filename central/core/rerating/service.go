package rerating

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// Bounds of one page of a run.
const (
	PageAccounts   = 20      // fewer where they have written much: see PageTx
	MaxEntries     = 10_000  // of one account that are read at once
	MaxFresh       = 10_000  // corrections of one account in one run
	MaxCorrections = 100_000 // of one account, ever
)

// Request says which records are priced again, and by what.
type Request struct {
	Offering    string `json:"offering"`
	Version     uint32 `json:"version"`           // that rated them
	Corrected   uint32 `json:"corrected"`         // of the same offering
	Account     string `json:"account,omitempty"` // "" = all
	From        int64  `json:"from"`              // of the records' time in the ledger, Unix microseconds
	To          int64  `json:"to"`
	Undercharge Policy `json:"undercharge"`
	Late        bool   `json:"late"` // charge usage in quarantine by the corrected version
}

// Books posts journals.
type Books interface {
	Post(ctx context.Context, tx store.Tx, writer string, journals []journal.Journal) error
}

// Revenue takes what corrections change of what components have charged, and gives the
// journal of what that changes of partners' parts.
type Revenue interface {
	CorrectTx(ctx context.Context, tx store.Tx, source string, at int64, list []revenue.Charged) ([]journal.Journal, error)
}

// Deps are what the service works with.
type Deps struct {
	Runner   store.Runner
	Stores   func(store.Tx) Store
	Ledger   func(store.Tx) ledger.Store
	Payments func(store.Tx) payments.Store
	Buckets  func(store.Tx) buckets.Store
	Catalog  func(store.Tx) catalog.Store
	Books    Books
	Revenue  Revenue
	Accounts func(store.Tx) accounts.Store
	Orders   func(store.Tx) orders.Store
	Places   func(store.Tx) regions.Store // watermarks, and late entries of ended epochs
	Feed     accounts.Feed
	Regions  accounts.Regions
	Now      func() time.Time
	Page     int // entries of an account that are read at once; 0 = MaxEntries
	// Collect claims what accounts owe after their receivable has changed. It may be nil.
	Collect func(ctx context.Context, tx store.Tx, accounts []string) error
}

// Service prices records again and corrects. It is safe for concurrent use.
type Service struct{ Deps }

// New builds the service.
func New(d Deps) *Service {
	d.Page = cmp.Or(d.Page, MaxEntries)
	return &Service{Deps: d}
}

// CheckTx tells what is wrong with a request.
func (s *Service) CheckTx(ctx context.Context, tx store.Tx, r Request) error {
	_, err := s.open(ctx, tx, r)
	return err
}

// run is a request made ready.
type run struct {
	Request
	id       string
	old, new *Version
	dry      bool
	now      time.Time
	report   Report

	epochs map[string]uint64
	others map[uint32]*replay.Version // versions that have begun sessions; nil = cannot be had
	change *replay.Change             // of the account at hand; nil = see oddParts
	// oddParts is why records in parts cannot be priced by the corrected version.
	oddParts string
	plays    *playable // nil: records are corrected one by one

	unsummed map[ledger.Place]bool // late entries that the revenue by component leaves out

	late    []ledger.Record   // those that came after their epoch's end and count, by time
	lost    map[place]bool    // usage records of which the operator lost a part with the epoch
	minima  map[string]*least // its periods that cost something at least
	played  map[ledger.Place]played
	bonuses map[string]bool              // buckets of money that offerings and promotions have given
	rates   map[[32]byte]*replay.Version // by the hash that records name; nil = not at hand
	life    *life
	lates   map[*journal.Entry]money.Amount // what late usage comes to in its life
	records []Record
	heard   int64 // up to when all is known that it used, Unix microseconds
	goesOn  bool  // another part of the run's time follows
	read    int   // entries, of all accounts

	contracts   map[string]*contract // of its subscriptions, where periods may cost something at least
	prices      map[string]string    // by offering: the one of which it is a company's price
	budgets     []buckets.State      // of promotions of the corrected version
	drawn       map[string]int64     // of those by corrections of the account at hand
	given       []journal.Journal    // which says so
	again       bool                 // what was corrected is worked out anew
	versions    []*tariff.Offering   // all of the offering, once they were asked for
	used        map[string]bool      // periods in which something was used or charged, as their fees name them
	since, seen int64                // all entries between were read, Unix microseconds

	manyLate bool // there are too many late ones to look at
}

func (s *Service) open(ctx context.Context, tx store.Tx, r Request) (*run, error) {
	var c fault.Collector
	c.Need(r.Offering != "", "offering", "", "the offering is missing", "give the offering whose usage you want to re-rate")
	c.Need(r.Corrected != r.Version, "corrected", fmt.Sprint(r.Corrected), "the records were already rated by this version", "publish a version with the right prices, then give its number")
	c.Need(r.From >= 0 && r.To > r.From, "from, to", fmt.Sprint(r.From), "the period is empty", "set to later than from")
	c.Need(r.Undercharge == Owe || r.Undercharge == Waive, "undercharge", string(r.Undercharge), "unknown undercharge policy", "use receivable or waive")
	if err := c.Err(); err != nil {
		return nil, err
	}
	out := &run{Request: r, now: s.Now(), report: Report{Skipped: map[string]int{}, Estimated: map[string]string{}}, epochs: map[string]uint64{}, others: map[uint32]*replay.Version{}, rates: map[[32]byte]*replay.Version{}}
	old, err := s.version(ctx, tx, &c, "version", r.Offering, r.Version)
	if err != nil {
		return nil, err
	}
	corrected, err := s.version(ctx, tx, &c, "corrected", r.Offering, r.Corrected)
	if err != nil {
		return nil, err
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	tables, err := s.tables(ctx, tx, old, corrected)
	if err != nil {
		return nil, err
	}
	for _, v := range []struct {
		field string
		from  *tariff.Offering
		to    **Version
	}{{"version", old, &out.old}, {"corrected", corrected, &out.new}} {
		if *v.to, err = NewVersion(v.from, tables); err != nil {
			c.Add(fault.Bad(v.field, fmt.Sprint(v.from.Version), err.Error(), "choose another version"))
		}
	}
	return out, c.Err()
}

// PageTx prices the records of some accounts again, those after an id, and, unless
// it is dry, corrects them under the run's id. A record is priced by a version
// once: a page that is repeated, in this run or another, changes nothing. It begins with no other
// account once it has read as much as a request has time for.
func (s *Service) PageTx(ctx context.Context, tx store.Tx, r Request, id, after string, dry bool) (Report, error) {
	x, err := s.open(ctx, tx, r)
	if err != nil {
		return Report{}, err
	}
	x.id, x.dry = id, dry
	list := []string{r.Account}
	if r.Account == "" {
		if list, err = s.Stores(tx).AccountsAfter(ctx, after, PageAccounts); err != nil {
			return Report{}, fmt.Errorf("list accounts: %w", err)
		}
		if len(list) == PageAccounts {
			x.report.NextAfter = list[len(list)-1]
		}
	}
	for i, account := range list {
		if x.read > 5*s.Page {
			x.report.NextAfter = list[i-1]
			break
		}
		if err := s.account(ctx, tx, x, account); err != nil {
			return Report{}, fmt.Errorf("account %s: %w", account, err)
		}
	}
	return x.report, nil
}

// account prices an account's records again and writes its corrections.
func (s *Service) account(ctx context.Context, tx store.Tx, x *run, account string) error {
	made, err := s.Stores(tx).Of(ctx, account, 0, math.MaxInt64, MaxCorrections+1)
	if err != nil {
		return fmt.Errorf("read corrections: %w", err)
	}
	fresh, err := s.look(ctx, tx, x, account, made)
	if err != nil || len(fresh) == 0 {
		return err
	}
	if err := s.lost(ctx, tx, x, account, fresh); err != nil {
		return err
	}
	x.add(account, fresh)
	x.given = x.spend()
	if x.dry {
		return nil
	}
	return s.write(ctx, tx, x, account, fresh)
}

// look finds what is to be corrected of an account, beside the corrections made: part by part of
// the run's time, as runs would that follow each other.
func (s *Service) look(ctx context.Context, tx store.Tx, x *run, account string, made []Correction) (fresh []Correction, err error) {
	if x.report.Accounts++; len(made) > MaxCorrections {
		x.report.Skipped[tooMany]++
		return nil, nil
	}
	if err := s.settled(ctx, tx, x, account); err != nil {
		return nil, err
	}
	if err := s.contracts(ctx, tx, x, account); err != nil {
		return nil, err
	}
	x.used, x.since = map[string]bool{}, x.From
	if x.compare(); x.plays != nil {
		return s.live(ctx, tx, x, account, made)
	}
	all := x.Request
	defer func() { x.Request = all }()
	for from := all.From; from < all.To; from = x.To {
		entries, to, err := s.page(ctx, tx, x, account, from, all.To)
		if err != nil {
			return nil, err
		}
		if to <= from {
			x.report.Skipped[tooLong]++
			return fresh, nil
		}
		if len(fresh) > MaxFresh {
			x.report.Skipped[runAgain]++
			return fresh, nil
		}
		x.From, x.To, x.goesOn = from, to, to < all.To
		x.compare()
		earlier, err := s.before(ctx, tx, x, account, entries)
		if err != nil {
			return nil, err
		}
		x.seen = max(to, min(to+silent, x.now.UnixMicro()))
		later, err := s.between(ctx, tx, x, account, to, x.seen)
		if err != nil {
			return nil, err
		}
		if len(later) > MaxEntries {
			x.seen = later[len(later)-1].Entry.At
		}
		part, err := s.corrections(ctx, tx, x, slices.Concat(earlier, entries, later), made)
		if err != nil {
			return nil, err
		}
		made, fresh = append(made, part...), append(fresh, part...)
	}
	x.Request, x.goesOn = all, false
	return s.idle(ctx, tx, x, made, fresh)
}

// corrections prices the records of the run's time again, among an account's entries, and
// with them the sessions and periods that are corrected as a whole.
func (s *Service) corrections(ctx context.Context, tx store.Tx, x *run, entries []ledger.Record, made []Correction) (fresh []Correction, err error) {
	refunds := refundsBefore(entries)
	undone, entries := ledger.Undone(entries)
	records := Collect(entries)
	regions := make([]string, len(records))
	for i := range records {
		r := &records[i]
		if regions[i], r.Late = r.Place.Region, x.unsummed[r.Place]; x.lost[place{r.Entry.Session, r.Entry.Cut}] {
			r.Odd = "part of its charge was written off when its region's epoch ended"
		}
	}
	if err := s.hear(ctx, tx, x, regions); err != nil {
		return nil, err
	}
	endings(records, x.heard)
	if err := s.minima(ctx, tx, x, entries); err != nil {
		return nil, err
	}
	if err := s.overs(ctx, tx, x, records); err != nil {
		return nil, err
	}
	x.records = records
	if err := s.play(ctx, tx, x, entries, records, made); err != nil || x.plays != nil && x.life.to <= x.From {
		return nil, err
	}
	var wholes []*whole
	var late []Record
	for i, rec := range records {
		x.refund(refunds[rec.Place])
		if x.plays != nil && !x.life.has(rec.Entry) || rec.Entry.Kind == journal.KindQuarantine && rec.Entry.At >= x.To {
			continue
		}
		if rec.Entry.Kind == journal.KindQuarantine {
			late = append(late, rec)
			continue
		}
		if undone[rec.Entry.Session] { // it costs nothing by any version, and counts in its period until its refund
			if err := s.pass(ctx, tx, x, &rec); err != nil {
				return nil, err
			}
			continue
		}
		if w := x.wholeOf(&wholes, &rec); w != nil {
			w.add(x, &rec, i)
			continue
		}
		if rec.Entry.At >= x.To {
			continue
		}
		if rec.Entry.At < x.From {
			if err := s.pass(ctx, tx, x, &rec); err != nil {
				return nil, err
			}
			continue
		}
		c, ok, err := s.record(ctx, tx, x, rec, made)
		if err != nil {
			return nil, err
		}
		if ok {
			made, fresh = append(made, c), append(fresh, c)
		}
	}
	x.refund(refunds[ledger.Place{}])
	x.leasts(&wholes)
	for _, w := range wholes {
		if c, ok := w.correct(x, made); ok {
			made, fresh = append(made, c), append(fresh, c)
		}
	}
	for _, rec := range late { // which may make what went before cheaper
		if rec.Entry.At < x.From {
			continue
		}
		c, ok, err := s.record(ctx, tx, x, rec, made)
		if err != nil {
			return nil, err
		}
		if ok {
			made, fresh = append(made, c), append(fresh, c)
		}
	}
	return fresh, nil
}

// of are the corrections of some records.
func of(made []Correction, is func(ledger.Place) bool) (out []Correction) {
	for i := range made {
		if is(made[i].Place) {
			out = append(out, made[i])
		}
	}
	return out
}

// record prices one record again; ok is false when there is nothing to correct of it.
func (s *Service) record(ctx context.Context, tx store.Tx, x *run, rec Record, made []Correction) (c Correction, ok bool, err error) {
	earlier := of(made, func(p ledger.Place) bool { return p.Seq == rec.Place.Seq && p == rec.Place })
	u := rec.Entry.Usage
	var priced Priced
	upTo := int64(0)
	inParts, more, units, odd := x.parts(&rec) // those corrected before too: a session's records hang on each other
	switch {
	case rec.Entry.Kind == journal.KindQuarantine:
		if !x.Late || rec.Entry.Account == "" || !slices.ContainsFunc(x.new.Usage, func(u tariff.Usage) bool { return u.Sessions() }) {
			return c, false, nil
		}
		if len(earlier) > 0 { // late usage is charged once, by whatever version
			x.report.Before++
			return c, false, nil
		}
		priced, upTo, err = s.late(ctx, tx, x, &rec, made)
	case !inParts && (u.Offering != x.Offering || u.OfferingVersion != x.Version):
		return c, false, s.pass(ctx, tx, x, &rec)
	case slices.ContainsFunc(earlier, func(c Correction) bool { return c.Version == x.Corrected }):
		x.report.Before++
		return c, false, nil
	case inParts:
		rec.Odd, priced.Amount = cmp.Or(rec.Odd, odd), charges(u)+more
	case u.TariffHash != x.old.hash:
		rec.Odd = otherContent
	default:
		priced, err = x.plain(&rec)
	}
	if errors.Is(err, ErrRecord) {
		rec.Odd, err = cmp.Or(rec.Odd, x.new.why()), nil
	}
	if err != nil {
		return c, false, err
	}
	if unit := journal.Unit(x.new.Currency); rec.Odd == "" && rec.Unit != "" && rec.Unit != unit {
		rec.Odd = "an allowance paid for it"
	}
	if rec.Odd == "" && (len(rec.Back) > 0 || rec.Forgiven+rec.Released > 0) {
		rec.Odd = "the record itself includes a refund"
	}
	if rec.Odd != "" {
		x.report.Skipped[rec.Odd]++
		return c, false, nil
	}
	var by []replay.Difference
	if inParts && !rec.Late {
		by = x.change.Differences()
	}
	c, ok = x.correction(&rec, earlier, made, priced.Amount, units, by, 1)
	c.UpTo = upTo
	return c, ok, nil
}

// correction corrects what some records charged, of which rec is the last.
func (x *run) correction(rec *Record, earlier, made []Correction, price money.Amount, units []replay.Paid, by []replay.Difference, records int) (Correction, bool) {
	rec.Unit = journal.Unit(x.new.Currency)
	c := Correct(*rec, earlier, price, x.Undercharge)
	c.Units = x.units(rec, units, made)
	c.Offering, c.Version, c.Run, c.At = x.Offering, x.Corrected, x.id, x.now.UnixMicro()
	c.Charged = x.charged(&c, rec, by, len(earlier) == 0)
	c.billByComponent(x.new.Offering)
	x.report.Records += records
	return c, true
}
