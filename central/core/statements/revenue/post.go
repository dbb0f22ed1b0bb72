package revenue

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Charged is what a component charged, or gave back, by a correction.
type Charged struct {
	Offering  string       `json:"Offering"`
	Version   uint32       `json:"Version"`
	Component string       `json:"Component"`
	Amount    money.Amount `json:"Amount"`
	At        int64        `json:"At"` // Unix microseconds

	// Billed is the component's part of what the customer owes more. It is set if a correction needs an invoice line for
	// each of its components.
	Billed money.Amount `json:"Billed,omitempty"`
}

// place is where a sum of one batch belongs.
type place struct {
	version   *version
	component int
	day       int32
}

// sums are what a batch adds.
type sums map[place]int64

func (s sums) add(v *version, component int, day int32, amount int64) {
	const most = 1 << 61 // sums of a thousand honest entries are below it
	k := place{v, component, day}
	if sum := s[k] + amount; amount != 0 && sum < most && sum > -most {
		s[k] = sum
	}
}

// EntriesTx takes what new entries of a region charge, those in suspense too: it is
// income there as well. It gives the journals of the partners' parts and of the parts of
// bundles, if there are any.
func (s *Service) EntriesTx(ctx context.Context, tx store.Tx, region string, records []ledger.Record) ([]journal.Journal, error) {
	all := sums{}
	if err := s.gather(ctx, tx, records, all); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	end := &records[len(records)-1]
	at := int64(0)
	for i := len(records) - 1; i >= 0 && at == 0; i-- {
		if e := records[i].Entry; e != nil { // others are in suspense, unread
			at = e.At
		}
	}
	return s.book(ctx, tx, region, fmt.Sprintf("%s/%d/%d", region, end.Epoch, end.Seq), at, all)
}

// gather adds what entries charge, those that stand where they say.
func (s *Service) gather(ctx context.Context, tx store.Tx, records []ledger.Record, all sums) error {
	var last *version
	for i := range records {
		e := records[i].Entry
		if e == nil || e.Region != records[i].Region || e.Epoch != records[i].Epoch || e.Seq != records[i].Seq {
			continue
		}
		id := versionID{e.Offering, e.Version}
		if e.Kind == journal.KindUsage {
			id = versionID{e.Usage.Offering, e.Usage.OfferingVersion}
		}
		if id.id == "" {
			continue
		}
		if last == nil || last.versionID != id {
			v, err := s.version(ctx, tx, id)
			if err != nil {
				return err
			}
			if v == nil {
				continue
			}
			last = v
		}
		all.entry(last, e)
		if err := s.gatherPacks(ctx, tx, e, all); err != nil {
			return err
		}
	}
	return nil
}

// gatherPacks adds what a usage record charges at the prices of other versions' packs, as revenue of those versions.
func (s *Service) gatherPacks(ctx context.Context, tx store.Tx, e *journal.Entry, all sums) error {
	for i := 0; e.Kind == journal.KindUsage && i < len(e.Usage.Parts); i++ {
		p := &e.Usage.Parts[i]
		id, number, component, kept := journal.Seller(p.Component)
		if !kept {
			continue
		}
		v, err := s.version(ctx, tx, versionID{id, number})
		if err != nil {
			return err
		}
		if v != nil {
			all.part(v, component, e.At, p.Slices)
		}
	}
	return nil
}

// entry adds what one entry charges.
func (s sums) entry(v *version, e *journal.Entry) {
	if e.Kind != journal.KindUsage {
		if e.Unit != v.currency || e.Amount > maxAmount {
			return
		}
		amount := money.Amount(e.Amount)
		if e.Kind == journal.KindCredit {
			amount = -amount
		}
		for _, part := range v.bundle.Split(e.Component(), e.PaidBefore(), amount) {
			if i := v.component(part.Name); i >= 0 {
				s.add(v, i, v.day(e.At), int64(part.Amount))
			}
		}
		return
	}
	u := e.Usage
	if len(u.Parts) == 0 {
		if v.meter >= 0 && (u.Service == "" || u.Service == v.service) && len(u.Slices) > 0 {
			sum := bounded{}
			for k := range u.Slices {
				sum.add(u.Slices[k].Amount)
			}
			s.add(v, v.meter, v.day(e.At), sum.total())
		}
		return
	}
	for k := range u.Parts {
		s.part(v, u.Parts[k].Component, e.At, u.Parts[k].Slices)
	}
}

// part adds what a part of a usage record charges, if the version has its component.
func (s sums) part(v *version, component string, at int64, list []journal.PaidSlice) {
	sum := bounded{}
	for n := range list {
		sum.add(list[n].Amount)
	}
	if i := v.component(component); i >= 0 && sum.sum != 0 {
		s.add(v, i, v.day(at), sum.total())
	}
}

// bounded sums the slices of a record. One that passes maxAmount on its way counts
// nothing.
type bounded struct {
	sum    int64
	beyond bool
}

func (b *bounded) add(a money.Amount) {
	if b.beyond = b.beyond || a > maxAmount || a < -maxAmount; b.beyond {
		return
	}
	b.sum += int64(a)
	b.beyond = b.sum > maxAmount || b.sum < -maxAmount
}

func (b *bounded) total() int64 {
	if b.beyond {
		return 0
	}
	return b.sum
}

// CorrectTx takes what corrections change; source names them once for ever.
func (s *Service) CorrectTx(ctx context.Context, tx store.Tx, source string, at int64, list []Charged) ([]journal.Journal, error) {
	all := sums{}
	if err := s.gatherCorrections(ctx, tx, list, all); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	return s.book(ctx, tx, "", source, at, all)
}

func (s *Service) gatherCorrections(ctx context.Context, tx store.Tx, list []Charged, all sums) error {
	for _, c := range list {
		v, err := s.version(ctx, tx, versionID{c.Offering, c.Version})
		if err != nil {
			return err
		}
		if v == nil {
			continue
		}
		if i := v.component(c.Component); i >= 0 {
			all.add(v, i, v.day(c.At), int64(c.Amount))
		}
	}
	return nil
}

// book keeps the sums and gives the journals of what they change of bundles' and partners' parts.
func (s *Service) book(ctx context.Context, tx store.Tx, region, source string, at int64, all sums) ([]journal.Journal, error) {
	rows := make([]Row, 0, 2*len(all))
	type total struct {
		*component
		amount int64
	}
	totals := map[Key]*total{}
	for p, amount := range all {
		c := &p.version.components[p.component]
		k := Key{Region: region, Offering: p.version.id, Version: p.version.version, Component: c.name, Unit: p.version.currency}
		rows = append(rows, Row{Key: k, Day: p.day, Amount: amount})
		if totals[k] == nil {
			totals[k] = &total{component: c}
		}
		totals[k].amount += amount
	}
	for k, t := range totals {
		rows = append(rows, Row{Key: k, Day: AllTime, Amount: t.amount})
	}
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(a.Compare(b.Key), cmp.Compare(a.Day, b.Day)) })
	rests, err := s.stores(tx).Add(ctx, rows)
	if err != nil {
		return nil, fmt.Errorf("add to %d sums of what was charged: %w", len(rows), err)
	}
	j := journal.Journal{Source: "share/" + source, At: at, Kind: "share"}
	parts := journal.Journal{Source: "bundle/" + source, At: at, Kind: "bundle"}
	for i := range rows {
		if rows[i].Day != AllTime {
			continue
		}
		t := totals[rows[i].Key]
		t.divide(&parts, &j, Sum{rows[i].Key, t.amount}, rests[rows[i].Key]) // whole hundreds leave no rest
	}
	var out []journal.Journal
	for _, x := range []journal.Journal{parts, j} {
		if x.Postings = slices.DeleteFunc(x.Postings, func(p journal.Posting) bool { return p.Amount == 0 }); len(x.Postings) > 0 {
			out = append(out, x)
		}
	}
	return out, nil
}

// post adds to a journal's posting to an account.
func post(j *journal.Journal, account string, unit journal.Unit, amount int64) {
	for i := range j.Postings {
		if p := &j.Postings[i]; p.Account == account && p.Unit == unit {
			p.Amount += amount
			return
		}
	}
	j.Postings = append(j.Postings, journal.Posting{Account: account, Unit: unit, Amount: amount})
}

// Compare orders keys.
func (k Key) Compare(o Key) int {
	return cmp.Or(cmp.Compare(k.Region, o.Region), cmp.Compare(k.Offering, o.Offering), cmp.Compare(k.Version, o.Version),
		cmp.Compare(k.Component, o.Component), cmp.Compare(k.Unit, o.Unit))
}
