package projection

import (
	"context"
	"fmt"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// terms are what the projections need to know of an offering's version.
type terms struct {
	zone     *time.Location
	currency money.Currency
	meter    string // the component of a usage record that names none
	timed    bool   // the main service's sessions are priced by time
	// advance says of each recurring component whether it is paid in advance or in arrears.
	advance map[string]bool
	// tax and unit are by component. A charge without a component has the tax code of the first usage component.
	tax, unit map[string]string
	bundle    *tariff.Offering // nil unless it is one
	bursts    bool
}

// day is the date of an instant in the offering's time zone, as midnight UTC.
func (t *terms) day(unix int64) time.Time {
	y, m, d := Instant(unix).In(t.zone).Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
}

// Instant turns Unix seconds into a time that both databases and JSON can hold.
func Instant(unix int64) time.Time { return time.Unix(min(max(unix, 0), maxUnix), 0).UTC() }

type versionID struct {
	offering string
	version  uint32
}

// tariffs caches terms. A published version never changes.
type tariffs struct {
	catalog func(store.Tx) catalog.Store
	cache   sync.Map // versionID to *terms
}

// of returns the terms of a version. An unknown version has UTC and no components.
func (c *tariffs) of(ctx context.Context, tx store.Tx, id versionID) (*terms, error) {
	cached, _ := c.cache.Load(id)
	if t, ok := cached.(*terms); ok {
		return t, nil
	}
	t := &terms{zone: time.UTC, advance: map[string]bool{}, tax: map[string]string{}, unit: map[string]string{}}
	if id.offering == "" || id.version == 0 {
		return t, nil
	}
	list, err := c.catalog(tx).Versions(ctx, id.offering, id.version-1, 1)
	if err != nil {
		return nil, fmt.Errorf("read offering %s version %d: %w", id.offering, id.version, err)
	}
	if len(list) == 0 || (versionID{list[0].Offering.ID, list[0].Offering.Version}) != id {
		return t, nil
	}
	o := &list[0].Offering
	if t.zone, err = zones.Load(o.TZData, o.Zone); err != nil {
		return nil, fmt.Errorf("offering %s version %d: %w", id.offering, id.version, err)
	}
	t.currency, t.bursts = o.Currency, o.Burst() != nil
	if meter := o.Metering(); meter != nil {
		t.meter = meter.Name
	}
	for i := range o.Recurring {
		t.advance[o.Recurring[i].Name] = o.Recurring[i].Due != tariff.Arrears
	}
	for _, fee := range o.BookedFees() {
		t.tax[fee.Name] = fee.Tax
	}
	if o.Bundle() != nil {
		t.bundle = o
	}
	for i := range o.OneTime {
		t.tax[o.OneTime[i].Name] = o.OneTime[i].Tax
	}
	for i := range o.Usage {
		t.tax[o.Usage[i].Name], t.unit[o.Usage[i].Name] = o.Usage[i].Tax, string(o.Usage[i].Unit)
		t.tax[""] = o.Usage[0].Tax
		t.timed = t.timed || o.Usage[i].Unit == tariff.Seconds && o.MetersFor(&o.Usage[i], o.Service)
	}
	c.cache.Store(id, t)
	return t, nil
}
