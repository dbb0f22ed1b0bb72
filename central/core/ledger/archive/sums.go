package archive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/core/buckets/settlement"
	"meridian/central/core/ledger"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// SummaryPrefix begins the source of a journal that stands for archived ones.
const SummaryPrefix = "archive/"

// quarterHour is the span of a summary journal, in microseconds. Every time zone's days begin on one.
const quarterHour = int64(15 * time.Minute / time.Microsecond)

func (c *Content) source(i int) string {
	return settlement.Source(c.Region, c.Epoch, c.FirstSeq+uint64(i))
}

// Change returns what moving the content's entries changes in the database. day is the file's.
func (c *Content) Change(day time.Time) (Change, error) {
	out := Change{Sums: map[string][]ledger.Sum{}}
	for i := range c.Items {
		it := &c.Items[i]
		if !it.Moved {
			continue
		}
		e, err := journal.DecodeEntry(it.Raw)
		if err != nil {
			return out, fmt.Errorf("%s: %w", c.source(i), err)
		}
		out.Records = append(out.Records, ledger.Record{Region: c.Region, Epoch: c.Epoch, Seq: c.FirstSeq + uint64(i), Raw: it.Raw, Hash: it.Hash, Entry: &e})
		if it.Journal != nil {
			out.Journals = append(out.Journals, *it.Journal)
		}
		if e.Account != "" {
			out.Sums[e.Account] = Merge(out.Sums[e.Account], sumsOf(&e, day), 1)
		}
	}
	var err error
	out.Summaries, err = summaries(fmt.Sprintf("%s%s/%d/%d/", SummaryPrefix, c.Region, c.Epoch, c.FirstSeq), out.Journals)
	return out, err
}

// sumsOf returns the sums of one entry. A usage record has one for its traffic, and one for each component's price.
func sumsOf(e *journal.Entry, day time.Time) []ledger.Sum {
	s := ledger.Sum{SumKey: ledger.SumKey{Kind: e.Kind, Subscription: e.Subscription, Bucket: e.Bucket, Unit: e.Unit, Month: ledger.MonthEnd(e.At)},
		Day: day, First: e.At, Last: e.At, Entries: 1, Amount: e.Amount}
	u := e.Usage
	if u == nil {
		if e.Kind != journal.KindPromoted { // whose Ref names a session
			s.Ref = e.Ref
		}
		return []ledger.Sum{s}
	}
	s.Service, s.Offering, s.Version, s.Amount = u.Service, u.Offering, u.OfferingVersion, 0
	out := []ledger.Sum{s}
	out[0].InOctets, out[0].OutOctets, out[0].Seconds = u.InOctets, u.OutOctets, u.Seconds
	for _, slice := range u.Slices {
		out[0].Amount += int64(slice.Amount)
	}
	for i := range u.Parts {
		if s.Component, s.Amount = u.Parts[i].Component, int64(journal.SumOf(u.Parts[i].Slices)); s.Amount != 0 {
			out = append(out, s)
		}
	}
	return out
}

// Merge adds sums to a list of the same account and day, or takes them out if sign is -1. Taking out keeps the
// times, which are then wider than they need be.
func Merge(list, sums []ledger.Sum, sign int64) []ledger.Sum {
	for i := range sums {
		s := &sums[i]
		at := slices.IndexFunc(list, func(o ledger.Sum) bool { return o.SumKey == s.SumKey })
		if at < 0 {
			at, list = len(list), append(list, ledger.Sum{SumKey: s.SumKey, Day: s.Day, First: s.First, Last: s.Last})
		}
		o := &list[at]
		o.First, o.Last = min(o.First, s.First), max(o.Last, s.Last)
		o.Entries, o.Amount, o.Seconds = o.Entries+sign*s.Entries, o.Amount+sign*s.Amount, o.Seconds+sign*s.Seconds
		o.InOctets, o.OutOctets = o.InOctets+uint64(sign)*s.InOctets, o.OutOctets+uint64(sign)*s.OutOctets
		if o.Entries == 0 {
			list = slices.Delete(list, at, at+1)
		}
	}
	return list
}

// summaries adds journals up by quarter of an hour and kind. Postings to customers' accounts are added up under
// the code that ends in a colon.
func summaries(prefix string, journals []journal.Journal) (out []journal.Journal, err error) {
	type slot struct {
		quarter int64
		kind    string
	}
	index := map[slot]int{}
	for i := range journals {
		j := &journals[i]
		key := slot{j.At - j.At%quarterHour, j.Kind}
		at, ok := index[key]
		if !ok {
			at, index[key] = len(out), len(out)
			out = append(out, journal.Journal{Source: fmt.Sprint(prefix, at), At: j.At, Kind: j.Kind})
		}
		for _, p := range j.Postings {
			if strings.HasPrefix(p.Account, journal.CustomerPrepaid) {
				p.Account = journal.CustomerPrepaid
			}
			if out[at].Postings, err = addPosting(out[at].Postings, p); err != nil {
				return nil, fmt.Errorf("add up %s: %w", j.Source, err)
			}
		}
	}
	return out, nil
}

func addPosting(list []journal.Posting, p journal.Posting) ([]journal.Posting, error) {
	at := slices.IndexFunc(list, func(o journal.Posting) bool { return o.Account == p.Account && o.Unit == p.Unit })
	if at < 0 {
		return append(list, p), nil
	}
	sum, err := money.Add(money.Amount(list[at].Amount), money.Amount(p.Amount))
	list[at].Amount = int64(sum)
	return list, err
}

const sumsFormat = 1

// EncodeSums writes the sums of one account and day, without the day.
func EncodeSums(sums []ledger.Sum) []byte {
	var w canon.Writer
	w.Byte(sumsFormat)
	w.Uvarint(uint64(len(sums)))
	previous := ""
	for i := range sums {
		s := &sums[i]
		w.Byte(byte(s.Kind))
		if w.Bool(s.Subscription != previous); s.Subscription != previous {
			w.String(s.Subscription)
		}
		previous = s.Subscription
		for _, text := range []string{s.Bucket, string(s.Unit), s.Ref, s.Service, s.Offering, s.Component} {
			w.String(text)
		}
		for _, n := range []int64{s.First, s.Last - s.First, s.Entries, s.Amount, s.Seconds} {
			w.Varint(n)
		}
		w.Uvarint(uint64(s.Version))
		w.Uvarint(s.InOctets)
		w.Uvarint(s.OutOctets)
	}
	return w.B
}

// DecodeSums reads what EncodeSums wrote.
func DecodeSums(data []byte, day time.Time) ([]ledger.Sum, error) {
	r := canon.NewReader(data)
	if format := r.Byte(); format != sumsFormat {
		r.Fail("the format %d of archived sums is not known", format)
	}
	out := make([]ledger.Sum, r.Count(16))
	subscription := ""
	for i := range out {
		s := &out[i]
		if s.Kind = journal.Kind(r.Byte()); r.Bool() {
			subscription = r.String()
		}
		s.Bucket, s.Unit, s.Ref, s.Service, s.Offering, s.Component = r.String(), journal.Unit(r.String()), r.String(), r.String(), r.String(), r.String()
		s.First, s.Last, s.Entries, s.Amount, s.Seconds = r.Varint(), r.Varint(), r.Varint(), r.Varint(), r.Varint()
		s.Version, s.InOctets, s.OutOctets = r.Uint32(), r.Uvarint(), r.Uvarint()
		s.Subscription, s.Day, s.Last, s.Month = subscription, day, s.First+s.Last, ledger.MonthEnd(s.First)
	}
	slices.SortStableFunc(out, func(a, b ledger.Sum) int { return cmp.Compare(a.First, b.First) })
	return out, r.Close()
}
