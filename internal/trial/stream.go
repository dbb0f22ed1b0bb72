package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"math/big"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// MaxSubscriptions bounds the subscriptions of a file for RateFile, which keeps the balances of each in memory.
const MaxSubscriptions = 1_000_000

// Output says what RateFile does with its results.
type Output struct {
	Language why.Language // of the explanations; empty for none
	Taxes    map[string]tariff.Percent
	Emit     func(*Rated) error // must not keep the pointer
}

func (t *Trial) source(file File, f *faults) *source {
	return &source{File: file, faults: f, warnings: &t.warnings, locale: t.locale}
}

// locale returns the time zone and currency of an event's offering. If the event does not settle the offering, each is
// known only where all offerings agree.
func (t *Trial) locale(offering, subscription string) (zone *time.Location, currency string) {
	if versions := t.offerings[cmp.Or(offering, t.inForce(subscription), t.only)]; len(versions) > 0 {
		v := versions[len(versions)-1]
		return v.zone, string(v.Currency)
	}
	first := true
	for _, versions := range t.offerings {
		v := versions[len(versions)-1]
		if first {
			zone, currency, first = v.zone, string(v.Currency), false
		}
		if zone != nil && zone.String() != v.zone.String() {
			zone = nil
		}
		if currency != string(v.Currency) {
			currency = ""
		}
	}
	return zone, currency
}

// StartFile reads starting balances from a file, as Start takes them. Errors in its content are sheet.Faults.
func (t *Trial) StartFile(ctx context.Context, file File) error {
	list, err := t.start(ctx, file, false)
	if err == nil && len(list) == 0 {
		t.warnings.add("empty", file.Name, 1, "", "", "the file has no balances", "write a row for each balance")
	}
	return err
}

func (t *Trial) start(ctx context.Context, file File, inUsage bool) ([]Balance, error) {
	s := t.source(file, &faults{file: file.Name})
	list, err := s.balances(ctx, inUsage)
	if err := s.result(err); err != nil {
		return nil, err
	}
	return list, t.Start(file.Name, list)
}

// Load reads a whole usage file into memory, and a file of balances if there is one. The offerings of the Trial supply
// the time zone and currency; nothing is rated. Errors in the content are sheet.Faults.
func (t *Trial) Load(ctx context.Context, usage File, balances *File) (*Input, error) {
	in, err := t.source(usage, &faults{file: usage.Name}).usage(ctx)
	if err == nil && balances != nil {
		s := t.source(*balances, &faults{file: balances.Name})
		more, bad := s.balances(ctx, false)
		in.Balances, err = append(in.Balances, more...), s.result(bad)
		t.noteBalances(balances.Name, more)
	}
	for i := range in.Usage {
		delete(t.unused, in.Usage[i].Subscription)
	}
	return in, err
}

// RateFile rates the events of a file in their order and emits each result at once. It keeps the state of each
// subscription and of the sessions that have rows to come, but no rows. Rows with errors are skipped and reported as
// sheet.Faults. Complete says whether the file was read to its end.
func (t *Trial) RateFile(ctx context.Context, file File, out Output) (complete bool, err error) {
	if _, err := t.start(ctx, file, true); err != nil {
		return false, err
	}
	last, err := lastRows(ctx, file)
	if err != nil {
		return false, err
	}
	t.faults = faults{file: file.Name}
	s, tax, rows := t.source(file, &t.faults), t.taxer(out.Taxes), 0
	var e Event
	var results []Rated
	var unnamed unnamedRows
	err = s.scan(ctx, usageList, &e, func(ok bool) error {
		rows++
		delete(t.unused, e.Subscription)
		if !ok {
			return nil
		}
		unnamed.see(&e)
		results = results[:0]
		t.event(&e, out.Language, &results)
		if len(t.people) > MaxSubscriptions {
			t.faults.add(e.Line, "", "", fmt.Sprintf("the file has more than %d subscriptions", MaxSubscriptions), "split it by subscription")
			return errStopped
		}
		for i := range results {
			r := &results[i]
			if tax(r); last.Bit(rows) == 1 {
				t.people[[2]string{e.Subscription, r.Offering}].endSession(e.Session)
			}
			if err := out.Emit(r); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && rows == 0 {
		s.noUsage()
	}
	if unnamed.others && unnamed.count > 0 {
		t.warnings.add("unnamed", file.Name, unnamed.line, "subscription", "", "is empty"+andMore(unnamed.count),
			"fill it in, or such rows count as one more subscription")
	}
	return err == nil, s.result(err)
}

// lastRows reads a file once to find the last row of each session, after which its state can be dropped. Bit n of the
// result stands for the nth row. Two sessions with the same hash only keep the earlier one in memory.
func lastRows(ctx context.Context, file File) (*big.Int, error) {
	s := &source{File: file, faults: &faults{}, warnings: &warnings{}, needs: "session"}
	seed, last, rows := maphash.MakeSeed(), map[uint64]int{}, 0
	var e Event
	err := s.scan(ctx, usageList, &e, func(bool) error {
		if rows++; e.Session != "" {
			last[maphash.Comparable(seed, [2]string{e.Subscription, e.Session})] = rows
		}
		return nil
	})
	if err != nil && !errors.Is(err, errStopped) { // the second pass reports what is wrong with the content
		return nil, err
	}
	bits := make([]byte, rows/8+1)
	for _, row := range last {
		bits[len(bits)-1-row/8] |= 1 << (row % 8)
	}
	return new(big.Int).SetBytes(bits), nil
}

// endSession drops the state of a session that has no more rows.
func (p *person) endSession(session string) {
	if p == nil {
		return
	}
	for i := range p.v.Usage {
		delete(p.sessions, p.v.Usage[i].Name+"/"+session)
	}
	for _, k := range p.periods {
		if k.begun[session] {
			delete(k.begun, session)
			k.beside.Forget(session)
			k.beside.Forget(k.ended) // it was still the current one when it ended
			k.ended = session
		}
	}
}

// Warnings lists what was skipped or assumed so far, one entry for each kind. Ask for them after the last event.
func (t *Trial) Warnings() sheet.Faults {
	list := t.warnings.faults()
	if w := t.unusedBalances(); w != nil {
		list = append(list, w)
	}
	return list
}
