package catalog

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	"meridian/internal/format/sheet"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// ParseTable reads a table of destinations: CSV with the columns prefix and zone. It
// reports every fault at once.
func ParseTable(name string, data []byte, encoding string) ([]tariff.Destination, error) {
	list, wrong := sheet.ReadPrefixes(name, data, encoding)
	var faults fault.Collector
	for _, f := range wrong {
		faults.Add(fault.Bad(f.Where(), f.Value, f.What, f.Remedy))
	}
	return list, faults.Err()
}

// PublishTableTx publishes a table's next version and sends it to every region. It
// changes no price: offerings keep the version that they were published with, and take
// this one when they are published again. A table that is what it was is not published
// again: its newest version is returned.
func (s *Service) PublishTableTx(ctx context.Context, tx store.Tx, id string, destinations []tariff.Destination) (Table, error) {
	latest, err := s.stores(tx).LatestTables(ctx, []string{id})
	if err != nil {
		return Table{}, fmt.Errorf("read table %s: %w", id, err)
	}
	next := Table{Table: tariff.Table{ID: id, Version: 1, Destinations: destinations}, PublishedAt: s.now().UnixMicro()}
	if len(latest) > 0 {
		next.Table.Version = latest[0].Table.Version
		if next.Table.RowsOf(latest[0].Hash) != nil {
			return latest[0], nil
		}
		next.Table.Version++
	}
	if err := next.Table.Validate(); err != nil {
		var faults fault.Collector
		for _, f := range tariff.Faults(err) {
			faults.Add(fault.Bad(f.Path, f.Value, "the table cannot be published", f.Remedy))
		}
		return Table{}, faults.Err()
	}
	next.Hash = next.Table.Hash()
	if err := s.stores(tx).InsertTable(ctx, next); err != nil {
		return Table{}, fmt.Errorf("store table %s version %d: %w", id, next.Table.Version, err)
	}
	for rows := range slices.Chunk(next.Table.Rows(), rowPage) {
		changes, err := changesOf("", rows)
		if err != nil {
			return Table{}, err
		}
		if err := s.feed.BroadcastAll(ctx, tx, changes); err != nil {
			return Table{}, fmt.Errorf("send table %s version %d: %w", id, next.Table.Version, err)
		}
	}
	return next, nil
}

// rowPage is how many rows of a table are sent at once to all regions.
const rowPage = 100

// changesOf are the changes of a region's feed that carry a table.
func changesOf(region string, rows []tariff.Table) ([]feed.Change, error) {
	out := make([]feed.Change, len(rows))
	for i := range rows {
		var err error
		if out[i], err = feed.NewChange(region, feedrow.KindTable, rows[i].Key(), 1, &rows[i]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Tables lists published versions of tables by (id, version) after a key, at most limit.
func (s *Service) Tables(ctx context.Context, afterID string, afterVersion uint32, limit int) ([]Table, error) {
	return store.Read(ctx, s.runner, "catalog.tables", func(ctx context.Context, tx store.Tx) ([]Table, error) {
		return s.stores(tx).Tables(ctx, afterID, afterVersion, limit)
	})
}

// tablesOf reads the newest version of each table that drafts name, by id.
func (s *Service) tablesOf(ctx context.Context, tx store.Tx, drafts []tariff.Offering) (map[string]Table, error) {
	var ids []string
	for i := range drafts {
		for _, u := range drafts[i].Usage {
			if u.Table != "" && !slices.Contains(ids, u.Table) {
				ids = append(ids, u.Table)
			}
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	list, err := s.stores(tx).LatestTables(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("read the tables that the offerings name: %w", err)
	}
	out := make(map[string]Table, len(list))
	for _, t := range list {
		out[t.Table.ID] = t
	}
	return out, nil
}

// pin has an offering name the newest versions of its tables. What it names must be
// there: each table, and in it or in its own destinations the zone of each rate.
func pin(o *tariff.Offering, tables map[string]Table, faults *fault.Collector) {
	o.Usage = slices.Clone(o.Usage)
	shared := false
	for i := range o.Usage {
		u := &o.Usage[i]
		u.TableVersion, u.TableHash = 0, ""
		if u.Table == "" {
			continue
		}
		at := fmt.Sprintf("%s.usage[%d]", o.ID, i)
		t, has := tables[u.Table]
		faults.Need(has, at+".table", u.Table, "no table with this name is published", "check the name, or publish the table first")
		if !has {
			continue
		}
		shared = true
		u.TableVersion, u.TableHash = t.Table.Version, hex.EncodeToString(t.Hash[:])
		for k := range u.Rates {
			zone := u.Rates[k].Zone
			known := func(d tariff.Destination) bool { return d.Zone == zone }
			faults.Need(zone == "" || slices.ContainsFunc(u.Destinations, known) || slices.ContainsFunc(t.Table.Destinations, known),
				fmt.Sprintf("%s.rates[%d].zone", at, k), zone, fmt.Sprintf("table %s version %d has no such zone", u.Table, t.Table.Version), "use one of its zones")
		}
	}
	for _, z := range o.NamedZones() {
		known := func(d tariff.Destination) bool { return d.Zone == z.ID }
		faults.Need(!shared || slices.ContainsFunc(o.Usage, func(u tariff.Usage) bool {
			return slices.ContainsFunc(u.Destinations, known) || slices.ContainsFunc(tables[u.Table].Table.Destinations, known)
		}), o.ID+"."+z.Path, z.ID, "none of the offering's tables has this zone", "use one of their zones")
	}
}

// seedTables appends the rows of all tables.
func (s *Service) seedTables(ctx context.Context, tx store.Tx, region string, out []feed.Change) ([]feed.Change, error) {
	after, version := "", uint32(0)
	for {
		page, err := s.stores(tx).Tables(ctx, after, version, tablePage)
		if err != nil {
			return nil, fmt.Errorf("list tables: %w", err)
		}
		for i := range page {
			t := &page[i].Table
			rows := t.RowsOf(page[i].Hash)
			if rows == nil {
				return nil, fault.New(fault.Conflict, "table", tariff.TableKey(t.ID, t.Version), "this server's version does not know the format in which the table was sent to other regions", "use a server that runs the newest version")
			}
			changes, err := changesOf(region, rows)
			if err != nil {
				return nil, err
			}
			out = append(out, changes...)
			after, version = t.ID, t.Version
		}
		if len(page) < tablePage {
			return out, nil
		}
	}
}

// tablePage is how many tables are read at once: each may have twenty megabytes.
const tablePage = 2
