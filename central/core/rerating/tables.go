package rerating

import (
	"context"
	"encoding/hex"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// version reads a published version; one that is not is a fault of the request's field.
func (s *Service) version(ctx context.Context, tx store.Tx, c *fault.Collector, field, offering string, version uint32) (*tariff.Offering, error) {
	found, err := s.Catalog(tx).Versions(ctx, offering, max(version, 1)-1, 1)
	if err != nil {
		return nil, fmt.Errorf("read offering %s version %d: %w", offering, version, err)
	}
	if version == 0 || len(found) == 0 || found[0].Offering.ID != offering || found[0].Offering.Version != version {
		c.Add(fault.Missing(field, fmt.Sprint(version), "the version", "choose a published version"))
		return nil, nil
	}
	return &found[0].Offering, nil
}

// tables reads the shared tables by which two versions find zones, when they find other
// ones: the numbers of records are then looked up again. One that the catalog lacks, or
// has with other content, is left out.
func (s *Service) tables(ctx context.Context, tx store.Tx, versions ...*tariff.Offering) (map[string]*rating.Prefixes, error) {
	if !replay.Resorts(versions[0], versions[1]) {
		return nil, nil
	}
	out := map[string]*rating.Prefixes{}
	for _, o := range versions {
		for i := range o.Usage {
			u := &o.Usage[i]
			if u.Table == "" || u.TableVersion == 0 || out[u.TableKey()] != nil {
				continue
			}
			list, err := s.Catalog(tx).Tables(ctx, u.Table, u.TableVersion-1, 1)
			if err != nil {
				return nil, fmt.Errorf("read table %s: %w", u.TableKey(), err)
			}
			if len(list) != 1 || list[0].Table.ID != u.Table || list[0].Table.Version != u.TableVersion || hex.EncodeToString(list[0].Hash[:]) != u.TableHash {
				continue
			}
			if out[u.TableKey()], err = rating.NewTable(&list[0].Table); err != nil {
				return nil, fmt.Errorf("table %s: %w", u.TableKey(), err)
			}
		}
	}
	return out, nil
}
