package timeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Catalog keeps the versions of some offerings for one transaction, with their names in the reader's language.
// The zero value is empty.
type Catalog struct {
	versions  map[string][]*tariff.Offering
	published map[*tariff.Offering]time.Time
	compiled  map[*tariff.Offering]*contract.Plan
}

// Read adds the offerings that the catalog lacks, in one statement. An unknown id is an error.
func (c *Catalog) Read(ctx context.Context, tx store.Tx, ids ...string) error {
	if err := c.ReadKnown(ctx, tx, ids); err != nil {
		return err
	}
	for _, id := range ids {
		if c.versions[id] == nil {
			return fault.Missing("offering", id, "the offering", "check the offering id, or publish the offering first")
		}
	}
	return nil
}

// ReadKnown is Read, but passes over unknown ids.
func (c *Catalog) ReadKnown(ctx context.Context, tx store.Tx, ids []string) error {
	ids = slices.DeleteFunc(distinct(ids), func(id string) bool { return id == "" || c.versions[id] != nil })
	if len(ids) == 0 {
		return nil
	}
	rows, err := db.Rows[struct {
		ID, Body, Names string
		PublishedAt     int64
	}](ctx, tx, "read the versions of offerings", `SELECT id, body, names, published_at FROM published.offerings
		WHERE id = ANY($1::TEXT[]) ORDER BY id, version`, ids)
	if err != nil {
		return err
	}
	if c.versions == nil {
		c.versions, c.published = map[string][]*tariff.Offering{}, map[*tariff.Offering]time.Time{}
	}
	newestNames := map[string]string{}
	for _, row := range rows {
		newestNames[row.ID] = row.Names
	}
	for _, row := range rows {
		o, err := catalog.Decode(row.Body, row.Names, newestNames[row.ID])
		if err != nil {
			return err
		}
		c.versions[row.ID] = append(c.versions[row.ID], naming.Show(ctx, &o))
		c.published[&o] = time.UnixMicro(row.PublishedAt)
	}
	return nil
}

func distinct(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }

// OnSale reads the version of an offering that is sold at an instant, or else its first.
func OnSale(ctx context.Context, tx store.Tx, id string, at time.Time) (*tariff.Offering, error) {
	c := batchCatalog(ctx, tx)
	err := c.Read(ctx, tx, id)
	return tariff.OnSale(c.versions[id], at.Unix()), err
}

// Versions returns an offering's versions, oldest first.
func (c *Catalog) Versions(id string) []*tariff.Offering { return c.versions[id] }

// Version returns one version of an offering, or nil.
func (c *Catalog) Version(id string, number uint32) *tariff.Offering {
	for _, o := range c.versions[id] {
		if o.Version == number {
			return o
		}
	}
	return nil
}

// PublishedAt returns when one of the catalog's versions was published.
func (c *Catalog) PublishedAt(o *tariff.Offering) time.Time { return c.published[o] }

// Bought returns the number of the version that was sold at an instant, among those that were published by then.
func (c *Catalog) Bought(id string, at time.Time) uint32 {
	known := c.versions[id]
	for len(known) > 1 && c.published[known[len(known)-1]].After(at) {
		known = known[:len(known)-1]
	}
	return tariff.OnSale(known, at.Unix()).Version
}

// Sold returns the plan of a subscriber who joins at an instant, linked to the versions that will replace it.
func (c *Catalog) Sold(id string, at int64) (*contract.Plan, error) {
	return c.Link(c.versions[id], tariff.OnSale(c.versions[id], at).Version, at)
}

// Link returns the version that the buyer of one has at an instant, linked to those that will replace it.
func (c *Catalog) Link(versions []*tariff.Offering, bought uint32, from int64) (*contract.Plan, error) {
	first, err := c.Compile(tariff.Held(versions, bought, from))
	if err != nil {
		return nil, err
	}
	last := first
	for _, at := range tariff.Turns(versions) {
		o := tariff.Held(versions, bought, at)
		if at <= from || o == last.Offering {
			continue
		}
		if last.Coming, err = c.Compile(o); err != nil {
			return nil, err
		}
		last = last.Coming
		last.Since = at
	}
	return first, nil
}

// Compile prepares a version for the fee rules, which need no tables of destinations.
func (c *Catalog) Compile(o *tariff.Offering) (*contract.Plan, error) {
	if c.compiled == nil {
		c.compiled = map[*tariff.Offering]*contract.Plan{}
	}
	if c.compiled[o] == nil {
		prices, err := rating.Compile(o, rating.Env{NoTables: true})
		if err != nil {
			return nil, fmt.Errorf("compile offering %s: %w", o.ID, err)
		}
		c.compiled[o] = &contract.Plan{Offering: o, Rating: prices}
	}
	return new(*c.compiled[o]), nil
}

// Ceiling is an amount that an offering's renewals cannot exceed in some days, under any version. Jobs use it to skip
// the services that need no closer look.
func (c *Catalog) Ceiling(id string, days int) (most money.Amount) {
	shortest := map[tariff.PeriodUnit]int{tariff.Day: 1, tariff.Week: 7, tariff.HalfMonth: 13, tariff.Month: 28, tariff.Year: 365}
	for _, o := range c.versions[id] {
		var sum money.Amount
		for i := range o.Recurring {
			fee := &o.Recurring[i]
			renewals := 1 + days/max(shortest[fee.Every.Unit]*fee.Every.Count, 1)
			february := fee.MonthlyPrice/28 + min(fee.MonthlyPrice, o.Currency.MinorUnit()) // has the highest daily shares
			sum += max(fee.Price, february) * money.Amount(renewals)
		}
		most = max(most, sum)
	}
	return most
}
