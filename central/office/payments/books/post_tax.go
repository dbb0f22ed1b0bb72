package books

import (
	"context"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/journal"
)

// taxOfOtherRegions moves the tax of a consolidated document's lines to the regions that have their revenue. The
// document's own journal has all of it in one region. Between legal entities, the month-end entries move the revenue instead.
func taxOfOtherRegions(ctx context.Context, tx store.Tx, postings []posting) (moves []posting, _ error) {
	journals := map[string]posting{} // by document
	var ids []string
	for _, p := range postings {
		if parts := strings.Split(p.Source, "/"); parts[0] == "invoice-tax" && p.Account == journal.TaxPayable {
			id := parts[len(parts)-1]
			journals[id], ids = p, append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	found, err := db.Rows[struct {
		Invoice, Entity, Region string
		Tax                     int64
	}](ctx, tx, "find the tax of other regions", `SELECT v.id AS invoice, v.entity, s.home AS region, sum(l.tax)::INT8 AS tax
		FROM published.invoices AS v JOIN `+invoices.LineTaxes+` AS l ON l.invoice = v.id
		JOIN published.subscriptions AS s ON s.id = l.subscription
		WHERE v.id = ANY($1::TEXT[]) AND s.home <> v.region AND NOT l.net_price GROUP BY v.id, v.entity, s.home`, ids)
	if len(found) == 0 {
		return nil, err
	}
	directory, err := entities.All(ctx, tx)
	for _, x := range found {
		own := journals[x.Invoice]
		if directory.ForRegion(x.Region).ID != x.Entity || directory.ForRegion(own.Region).ID != x.Entity {
			continue
		}
		for region, tax := range map[string]int64{x.Region: x.Tax, own.Region: -x.Tax} {
			for account, amount := range map[string]int64{taxIncluded: tax, journal.TaxPayable: -tax} {
				p := posting{Kind: own.Kind, Account: account, Unit: own.Unit, AtUs: own.AtUs, Day: own.Day, Region: region, Summed: true}
				p.add(amount)
				moves = append(moves, p)
			}
		}
	}
	return moves, err
}
