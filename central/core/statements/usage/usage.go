// Package usage gives a region's usage records as the events that `meridian rate`
// and `meridian catalog simulate` read: who used what, when, and what it cost.
//
// It only reads. It rates nothing, and knows no file format but the columns' names.
package usage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/central/core/ledger"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// MaxPage is the most records of one page.
const MaxPage = 2000

// pageEvents is the number of events at which a page takes no further record.
const pageEvents = 10_000

// Query says which usage is read, and how it is told.
type Query struct {
	Region   string
	From, To int64       // [From, To) of region time in which it was recorded, Unix microseconds
	ByReport bool        // an event for each report, also where the version that rated them did not tell them apart
	Unpriced tariff.Unit // bytes or seconds, in which usage of a main service without a price is told; "" = it is left out
}

func (q *Query) validate() error {
	var c fault.Collector
	c.Need(q.Region != "", "region", "", "the region is missing", "give the region whose usage you want")
	c.Need(q.From >= 0 && q.To > q.From, "from, to", fmt.Sprint(q.From), "the period is empty", "set to later than from")
	c.Need(q.Unpriced == "" || q.Unpriced == tariff.Bytes || q.Unpriced == tariff.Seconds, "unpriced", string(q.Unpriced), "not a unit of session usage", "use bytes or seconds")
	return c.Err()
}

// Event is a row of a usage file; docs/office/rate.md describes the columns.
type Event struct {
	Subscription string `json:"subscription"`
	Offering     string `json:"offering"`
	Usage        string `json:"usage"`
	Session      string `json:"session"` // of one version: another version begins anew, as at the edge
	Start        string `json:"start"`
	End          string `json:"end"`
	Quantity     string `json:"quantity"`
	Destination  string `json:"destination,omitempty" needs:"personal:read"` // number that was called
	Zone         string `json:"zone,omitempty"`                              // where the record names no number: another version may sort it otherwise
	Weight       string `json:"weight,omitempty"`                            // of weighted units: for which part of the period
	Charged      string `json:"charged"`
}

// Page is a part of an export. Next is where the next one begins after, nil at the
// end.
type Page struct {
	Events  []Event
	Skipped int // records that cannot be told as events: the catalog lacks their version
	Next    *ledger.Place
}

// Service reads usage.
type Service struct {
	runner  store.Runner
	ledger  func(store.Tx) ledger.Store
	catalog func(store.Tx) catalog.Store
}

// New builds the service.
func New(runner store.Runner, ledgers func(store.Tx) ledger.Store, catalogs func(store.Tx) catalog.Store) *Service {
	return &Service{runner: runner, ledger: ledgers, catalog: catalogs}
}

// Read gives the usage after a place, at most limit records.
func (s *Service) Read(ctx context.Context, q Query, after ledger.Place, limit int) (Page, error) {
	if err := q.validate(); err != nil {
		return Page{}, err
	}
	return store.Read(ctx, s.runner, "usage.read", func(ctx context.Context, tx store.Tx) (Page, error) {
		after.Region = q.Region
		records, err := s.ledger(tx).UsageOf(ctx, after, q.From, q.To, limit)
		if err != nil {
			return Page{}, fmt.Errorf("read the usage of region %s: %w", q.Region, err)
		}
		out := Page{Events: []Event{}}
		versions := map[[2]any]*tariff.Offering{}
		for i := range records {
			e := records[i].Entry
			if e == nil || e.Usage == nil {
				out.Skipped++
				continue
			}
			o, err := s.version(ctx, tx, versions, e.Usage)
			if err != nil {
				return Page{}, err
			}
			if o == nil {
				out.Skipped++
				continue
			}
			out.Events = append(out.Events, q.events(o, e)...)
			if len(out.Events) >= pageEvents {
				next := records[i].Place()
				out.Next = &next
				return out, nil
			}
		}
		if len(records) == limit {
			next := records[limit-1].Place()
			out.Next = &next
		}
		return out, nil
	})
}

// version finds the version that rated a record, nil when the catalog lacks it.
func (s *Service) version(ctx context.Context, tx store.Tx, known map[[2]any]*tariff.Offering, u *journal.UsageRecord) (*tariff.Offering, error) {
	k := [2]any{u.Offering, u.OfferingVersion}
	if o, ok := known[k]; ok {
		return o, nil
	}
	known[k] = nil
	if u.OfferingVersion == 0 {
		return nil, nil
	}
	list, err := s.catalog(tx).Versions(ctx, u.Offering, u.OfferingVersion-1, 1)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, fmt.Errorf("read offering %s version %d: %w", u.Offering, u.OfferingVersion, err)
	}
	if len(list) == 1 && list[0].Offering.ID == u.Offering && list[0].Offering.Version == u.OfferingVersion {
		known[k] = &list[0].Offering
	}
	return known[k], nil
}

// events tells a record as events: one, or one for each report where what it cost
// hangs on them or the query asks for it.
func (q *Query) events(o *tariff.Offering, e *journal.Entry) (out []Event) {
	if e.Undoes() { // an event cannot be negative
		return nil
	}
	u := new(*e.Usage)
	if !q.ByReport && !u.Daily() {
		u.Timeline = nil
	}
	row := Event{Subscription: e.Subscription, Offering: o.ID, Session: fmt.Sprintf("%s#%d", e.Session, o.Version), Destination: u.CalledStation}
	if len(u.Parts) == 0 {
		c := cmp.Or(o.Metering(), &tariff.Usage{Unit: q.Unpriced})
		if c.Unit == "" || u.Service != "" && u.Service != o.Service {
			return nil // usage is free: there is no component to rate it by
		}
		var sum money.Amount
		for _, x := range u.Slices {
			sum += x.Amount
		}
		return row.each(c, replay.Reported(u, nil, c.Unit), sum)
	}
	for i := range u.Parts {
		p := &u.Parts[i]
		if _, _, _, kept := journal.Seller(p.Component); kept || o.Aside(p.Component) {
			continue // what it priced is usage of another part
		}
		sum := aside(o, u, p.Component)
		for _, x := range p.Slices {
			if x.Bucket == "" {
				sum += x.Amount
			}
		}
		c := &tariff.Usage{Name: p.Component, Unit: tariff.Seconds}
		if k := slices.IndexFunc(o.Usage, func(c tariff.Usage) bool { return c.Name == p.Component }); k >= 0 {
			c = &o.Usage[k]
		}
		if row.Destination == "" {
			row.Zone, _ = tariff.BaseZone(p.Zone)
		}
		out = append(out, row.each(c, replay.Reported(u, p, c.Unit), sum)...)
	}
	return out
}

// each gives the event once for each use of a component; the last one has what all were charged.
func (e Event) each(c *tariff.Usage, uses []rating.Use, charged money.Amount) (out []Event) {
	at := func(t int64) string { return time.Unix(t, 0).UTC().Format(time.RFC3339) }
	e.Usage, e.Charged = c.Name, money.Amount(0).String()
	for k, x := range uses {
		e.Start, e.End, e.Quantity = at(x.From), at(x.To), sheet.Quantity(x.Quantity, c.Unit)
		switch {
		case c.WeightScale > 0 && x.Weight > 0:
			e.Weight = fmt.Sprintf("%d/%d", x.Weight, c.WeightScale)
		case c.WeightScale > 0:
			e.Weight = "0"
		}
		if k == len(uses)-1 {
			e.Charged = charged.String()
		}
		out = append(out, e)
	}
	return out
}

// aside is what allowances of a component's usage have charged at the prices of others. The prices of another
// version's pack count for the record's first component.
func aside(o *tariff.Offering, u *journal.UsageRecord, component string) (sum money.Amount) {
	for i := range u.Parts {
		_, _, _, kept := journal.Seller(u.Parts[i].Component)
		k := o.RatesFor(u.Parts[i].Component)
		if k >= 0 && o.Usage[k].Name == component || kept && u.Parts[0].Component == component {
			for _, x := range u.Parts[i].Slices {
				sum += x.Amount
			}
		}
	}
	return sum
}
