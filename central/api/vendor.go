package api

import (
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/radius/nasprofile"
)

// checkVendor refuses a vendor for which edges have no attributes.
func checkVendor(name string) error {
	if nasprofile.Check(name) == nil {
		return nil
	}
	return fault.Bad("vendor", name, "unknown NAS vendor", "use one of "+strings.Join(nasprofile.Vendors(), ", "))
}

// checkVendorChange is checkVendor for a registered NAS, which may keep the name it was stored with.
func (a *API) checkVendorChange(ctx context.Context, tx store.Tx, nas, name string) error {
	unknown := checkVendor(name)
	if name == "" || unknown == nil {
		return nil
	}
	found, err := a.AccountRows(tx).RegisteredNAS(ctx, nas)
	if err != nil || len(found) > 0 && found[0].Vendor == name {
		return err
	}
	return unknown
}
