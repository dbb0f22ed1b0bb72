package rerating

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
)

// life is an account's, as far as it has been played: part by part, so that it may be of any length.
type life struct {
	replay.Life
	from, to int64 // of the part at hand, Unix microseconds: it corrects all that ends in it
	told     int   // entries
	upTo     int64 // those before are told, Unix microseconds
	odd      bool  // a record cannot be played
	guessed  bool  // see replay.Cost.Guessed
	doubt    doubt
	broken   map[journal.SessionKey]bool
	last     map[journal.SessionKey]replay.Used // record of each session, without what was used
	sessions map[string]*least                  // what was charged by session in periods that cost something at least
}

// runAgain is why a run leaves the rest of an account; tooMany is why it leaves all of it.
const (
	runAgain = "the run reached its limit of corrections for one account: run it again"
	tooMany  = "its account has too many corrections"
)

// tooLong is why an account is left whose parts cannot be held at once.
const tooLong = "its account has too many entries in a period that is corrected as a whole"

// has tells whether an entry is of the part at hand.
func (l *life) has(e *journal.Entry) bool { return e.At >= l.from && e.At < l.to }

// maxPart bounds the entries of a part: a year, always online, at two an hour, and more.
const maxPart = 5 * MaxEntries

// live plays an account's life and corrects what lies in the run's time. It begins before anything can
// have become another one, with the balances of then. Where it does not come out so it is played from
// the account's first entry on.
func (s *Service) live(ctx context.Context, tx store.Tx, x *run, account string, made []Correction) (fresh []Correction, err error) {
	from, err := s.begin(ctx, tx, x, account)
	if err != nil {
		return nil, err
	}
	report := x.report.clone()
	fresh, err = s.liveFrom(ctx, tx, x, account, from, made)
	if err != nil || from == 0 || !x.life.odd && !x.life.guessed && len(x.life.broken) == 0 {
		return fresh, err
	}
	x.report = report
	return s.liveFrom(ctx, tx, x, account, 0, made)
}

func (s *Service) liveFrom(ctx context.Context, tx store.Tx, x *run, account string, from int64, made []Correction) (fresh []Correction, err error) {
	x.bonuses, x.since, x.drawn = map[string]bool{}, from, map[string]int64{}
	x.life = &life{Life: replay.Life{Wrong: x.old.parts, Right: x.new.parts, Limited: x.plays.limited, From: from / 1_000_000}, broken: map[journal.SessionKey]bool{}, last: map[journal.SessionKey]replay.Used{}, sessions: map[string]*least{}}
	if x.promises() {
		x.life.Asks = x.asks
	}
	if from > 0 && x.plays.lasting {
		if told, err := s.balances(ctx, tx, x, account, from); err != nil {
			return nil, err
		} else if !told {
			x.life.odd = true
			return nil, nil
		}
	}
	if err := s.moved(ctx, tx, &x.life.Life, account, made); err != nil {
		return nil, err
	}
	var list []ledger.Record
	end := max(x.To, min(x.To+silent, x.now.UnixMicro()))
	for read := from; from < x.To; {
		page, next, err := s.page(ctx, tx, x, account, read, end)
		if err != nil {
			return nil, err
		}
		list, read = append(list, page...), next
		to := x.To
		if read < end {
			to = min(to, x.plays.before(read))
		}
		if to <= from {
			if len(list) > maxPart || len(page) == 0 {
				x.report.Skipped[tooLong]++
				return fresh, nil
			}
			continue
		}
		if len(fresh) > MaxFresh {
			x.report.Skipped[runAgain]++
			return fresh, nil
		}
		x.life.from, x.life.to = from, to
		part, err := s.corrections(ctx, tx, x, list, made)
		if err != nil {
			return nil, err
		}
		made, fresh = append(made, part...), append(fresh, part...)
		list, from = slices.Clone(list[since(list, to):]), to
	}
	x.seen = end
	return s.idle(ctx, tx, x, made, fresh)
}

// balances has a life begin with what the ledger's entries before have left to allowances, and tells
// whether they say that.
func (s *Service) balances(ctx context.Context, tx store.Tx, x *run, account string, from int64) (told bool, err error) {
	if len(x.late) > 0 && x.late[0].Entry.At < from {
		return false, nil
	}
	totals, err := s.Ledger(tx).BucketsBefore(ctx, account, from)
	if err != nil {
		return false, fmt.Errorf("read balances: %w", err)
	}
	var gave []*journal.Entry
	for i := range totals {
		t := &totals[i]
		x.bonuses[t.Bucket] = x.bonuses[t.Bucket] || (t.Kind == journal.KindGiven || t.Kind == journal.KindBonus) && t.Bucket != buckets.CashID(account)
		if t.Kind != journal.KindGiven {
			continue
		}
		for _, at := range slices.Compact([]int64{t.First, t.Last}) {
			list, err := ledger.Outline(ctx, s.Ledger(tx), account, at, at+1, MaxEntries)
			if err != nil {
				return false, fmt.Errorf("read what was given: %w", err)
			}
			for k := range list {
				if e := list[k].Entry; e.Kind == t.Kind && e.Bucket == t.Bucket && e.Subscription == t.Subscription {
					gave = append(gave, e)
				}
			}
		}
	}
	slices.SortStableFunc(gave, func(a, b *journal.Entry) int { return cmp.Compare(a.At, b.At) })
	return x.life.Begin(from/1_000_000, totals, gave), nil
}

// begin is from when on the life of an account is played, Unix microseconds.
func (s *Service) begin(ctx context.Context, tx store.Tx, x *run, account string) (int64, error) {
	if x.plays.lasting || x.plays.limited || x.From == 0 {
		return x.plays.first(x.old) * 1_000_000, nil
	}
	entries, err := s.between(ctx, tx, x, account, x.plays.since(x.From/1_000_000)*1_000_000, x.To)
	return x.plays.since(x.standsOn(entries)/1_000_000) * 1_000_000, err
}

// page reads an account's entries from an instant on, Page at most, and tells up to when.
func (s *Service) page(ctx context.Context, tx store.Tx, x *run, account string, from, end int64) (list []ledger.Record, next int64, err error) {
	if list, err = s.Ledger(tx).EntriesOf(ctx, account, from, end, s.Page+1); err != nil {
		return nil, 0, fmt.Errorf("read entries: %w", err)
	}
	x.read += len(list)
	if next = end; len(list) > s.Page { // those of its last instant may not be complete
		next = list[s.Page].Entry.At
		list = list[:since(list, next)]
	}
	return x.withLate(joinMoved(list), from, next), next, nil
}

// since is the first of an account's entries at or after an instant.
func since(list []ledger.Record, at int64) int {
	n, _ := slices.BinarySearchFunc(list, at, func(r ledger.Record, at int64) int {
		if r.Entry.At < at {
			return -1
		}
		return 1
	})
	return n
}

// tell tells the life what it has not heard of some entries.
func (s *Service) tell(ctx context.Context, tx store.Tx, x *run, entries []ledger.Record) error {
	l := x.life
	for i := since(entries, l.upTo); i < len(entries); i++ {
		e := entries[i].Entry
		l.upTo, l.told = e.At+1, l.told+1
		var by *replay.Version
		if e.Kind == journal.KindUsage {
			var err error
			if by, err = s.versionOf(ctx, tx, x, e.Usage); err != nil {
				return err
			}
			if by == nil {
				l.odd = l.odd || e.Usage.Offering == x.Offering
				continue
			}
			l.ended(replay.Used{Entry: e, By: by, Order: l.told})
		}
		x.bonuses[e.Bucket] = x.bonuses[e.Bucket] || (e.Kind == journal.KindGiven || e.Kind == journal.KindBonus) && e.Bucket != buckets.CashID(e.Account)
		l.Tell(e, by, l.told)
	}
	return nil
}

// ended notes the newest record of a session, behind which late usage stands.
func (l *life) ended(u replay.Used) {
	e, usage := *u.Entry, *u.Entry.Usage
	usage.Slices, usage.Timeline, usage.Parts = nil, nil, slices.Clone(usage.Parts)
	for i := range usage.Parts {
		usage.Parts[i].Uses, usage.Parts[i].Slices = nil, nil
	}
	e.Usage, u.Entry = &usage, &e
	l.last[e.Session] = u
}
