package reports

import (
	"strings"

	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/bookregion"
	"meridian/central/office/billing/runs"
)

// sellerKey groups a month end's figures by the legal entity that has sold. It is empty for that of the row's region.
const sellerKey = "seller"

const withProfile = ` LEFT JOIN ` + runs.AccountTaxes + ` AS tp ON tp.account = x.account`

// balancesBySeller gives an account's balance to its present seller, and each open item to the entity that issued it.
func balancesBySeller(positions fact) []fact {
	const present = `coalesce(tp.entity, '')`
	end := periodEnd()
	open := bookregion.OpenShares(end.Day, end.Instant) + ` AS x` + withProfile
	return []fact{
		positions.join(withProfile).with(columns{sellerKey: present}),
		{from: open, where: `TRUE`, columns: columns{sellerKey: present, "owed": `0 - x.open`}},
		{from: open, where: `TRUE`, columns: columns{sellerKey: bookregion.ItemSeller, "owed": `x.open`}},
	}
}

// chargesBySeller adds the seller to the facts that have a tax rate, which are the regions' and the manual charges.
func chargesBySeller(facts []fact) (out []fact) {
	for _, f := range facts {
		if !strings.Contains(f.from, withProfile) {
			out = append(out, f)
			continue
		}
		ofRegion := `''`
		if strings.Contains(f.from, withSubscription) {
			f = f.join(bookregion.WithStay)
			ofRegion = `@tax_sellers ->> ` + bookregion.OfCharge + `, '` + entities.DefaultID + `'`
		}
		f = f.join(` LEFT JOIN published.invoices AS sold ON sold.id = x.invoice`)
		out = append(out, f.with(columns{sellerKey: `coalesce(sold.entity, nullif(tp.entity, ''), ` + ofRegion + `)`}))
	}
	return out
}
