package replies

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
	"meridian/radius/nasprofile"
)

// staffPlans lists the offerings whose attributes grant a staff sign-in in any region.
func staffPlans(ctx context.Context, tx store.Tx) (ids []string, _ error) {
	lists, err := regionsettings.List[reply.Extra](ctx, tx, reply.KindOffering)
	if err != nil || len(lists) == 0 {
		return nil, err
	}
	d, err := loadDictionary(ctx, tx)
	if err != nil {
		return nil, err
	}
	for _, list := range lists {
		lines, err := nasprofile.CompileExtras(d, list.Value.Attributes)
		// A list that cannot be read may grant one later.
		if err != nil || nasprofile.GrantsSignIn(lines) || lines.NamesStaffRights() {
			ids = append(ids, list.Key)
		}
	}
	return ids, nil
}
