package iplookup

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/network/cgnat"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
)

// doubtProxied marks "nobody" as incomplete if a searched region passes logins on to a home server, which may have
// given the address out.
func (l *Lookup) doubtProxied(ctx context.Context, tx store.Tx) error {
	routes, err := regionsettings.List[struct{}](ctx, tx, realm.KindRoute)
	searched := l.searched()
	l.incompleteIf(slices.ContainsFunc(routes, func(r regionsettings.Item[struct{}]) bool {
		return r.Region == "" || slices.Contains(searched, r.Region)
	}), cgnat.Proxied)
	return err
}
