package runs

import (
	"context"
	"slices"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/settings"
)

// NetOfferings lists the offerings to whose prices the invoice adds tax. Only postpaid accounts can have them.
func NetOfferings(ctx context.Context, tx store.Tx) ([]string, error) {
	rules, err := loadTaxRules(ctx, tx)
	return rules.Net, err
}

// MarkNet gives net prices to an offering that nobody has yet.
func MarkNet(ctx context.Context, tx store.Tx, offering string) error {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil {
		return err
	}
	if err := rules.addNet(offering); err != nil {
		return err
	}
	return settings.Save(ctx, tx, settingRow(taxSettings), rules)
}

func (r *taxRules) addNet(offering string) error {
	if len(r.Net) >= maxTaxRules {
		return fault.Bad("offering", offering, "at most "+strconv.Itoa(maxTaxRules)+
			" offerings can have net prices", "remove offerings that are no longer sold")
	}
	r.Net = slices.Compact(slices.Sorted(slices.Values(append(r.Net, offering))))
	return nil
}
