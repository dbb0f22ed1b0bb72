package offerings

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// maxLoaded bounds the offerings that Load reads.
const maxLoaded = 5000

// Versioned is a published offering with all its versions.
type Versioned struct {
	*tariff.Offering // the version that a new subscriber gets now
	Versions         []tariff.Offering
	State            State
}

// Load reads offerings in the order of their ids: the named ones that exist, or all.
func Load(ctx context.Context, tx store.Tx, env *feature.Env, ids ...string) (out []Versioned, err error) {
	if len(ids) == 0 {
		if ids, err = offeringIDs(ctx, tx, "", maxLoaded+1); err != nil {
			return nil, err
		}
	}
	if len(ids) > maxLoaded {
		return nil, fault.New(fault.Conflict, "", "", fmt.Sprintf("the catalog has more than %d offerings", maxLoaded), "choose the plan from the catalog")
	}
	versions, err := versionsOf(ctx, tx, ids)
	for _, id := range slices.Sorted(slices.Values(ids)) {
		if all := versions[id]; len(all) > 0 {
			o, state := current(withNewestNames(all), env.Now().Unix())
			out = append(out, Versioned{Offering: o, Versions: all, State: state})
		}
	}
	return out, err
}

// withNewestNames gives all versions the translations of the newest, as the catalog's store does.
func withNewestNames(versions []tariff.Offering) []tariff.Offering {
	newest := versions[len(versions)-1].Translations()
	for i := range versions {
		versions[i].Translate(newest)
	}
	return versions
}

// LoadTables adds the prefix tables that rating the offering needs to tables.
func (v Versioned) LoadTables(ctx context.Context, tx store.Tx, env *feature.Env, tables map[string]*rating.Prefixes) (err error) {
	s := service{env: env}
	for _, o := range v.Versions {
		for i := range o.Usage {
			if u := &o.Usage[i]; u.Table != "" && tables[u.TableKey()] == nil {
				if tables[u.TableKey()], err = s.table(ctx, tx, u); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
