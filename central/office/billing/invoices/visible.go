package invoices

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
)

// LoadFor is Load for a request: it also takes a printed number, and refuses a document outside the user's regions.
func (s *Service) LoadFor(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Invoice, error) {
	v, _, err := s.visible(ctx, tx, user, id)
	return v, err
}

// VisibleOf returns the ids of a customer's documents that a user with a limit to regions may see.
func VisibleOf(ctx context.Context, tx store.Tx, user access.Principal, customer string) ([]string, error) {
	return db.Values[string](ctx, tx, "list visible documents",
		`SELECT i.id FROM invoices AS i WHERE i.customer = $1 AND `+InRegions(2), customer, user.Regions)
}

// InRegions is the SQL condition on invoices AS i for a user who is limited to the regions in parameter n. The user
// needs the document's region or its paying account, and every branch on it.
func InRegions(n int) string {
	regions := fmt.Sprintf("$%d", n)
	scope := corerows.Scope(regions)
	return `((i.region = ANY(` + regions + `::TEXT[])
			OR coalesce(` + scope.Served(`i.account`) + `, i.region = '' AND ` + scope.Account(`i.account`) + `))
		AND NOT EXISTS (SELECT 1 FROM invoice_shares AS b
			WHERE b.invoice = i.id AND b.account <> i.account AND NOT ` + scope.Account(`b.account`) + `))`
}
