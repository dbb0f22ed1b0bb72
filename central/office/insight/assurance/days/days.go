// Package days checks that no day of service was given back twice, or charged to two holders of a line.
//
// It reads the ledger and the documents itself, so that it does not share a mistake with the timeline. Where a count of
// days is uncertain, it takes the one under which the books are right. An amount that it reports is a lower bound.
package days

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/office/platform/projection/rollup"
	"meridian/internal/pure/verify"
)

// maxNamed is how many cases a finding names.
const maxNamed = 20

// checker reads one snapshot.
type checker struct {
	database *cockroach.DB
	tx       store.Tx
	plans    map[planKey]*plan
}

// Verify returns the findings of both checks. A database from before 0.4.0 has nothing that they concern.
func Verify(ctx context.Context, database *cockroach.DB) ([]verify.Finding, error) {
	return store.Read(ctx, database, "days.verify", func(ctx context.Context, tx store.Tx) ([]verify.Finding, error) {
		upgraded, err := rollup.Exist(ctx, tx)
		if err != nil {
			return nil, err
		}
		if !upgraded {
			return nil, nil
		}
		c := &checker{database: database, tx: tx, plans: map[planKey]*plan{}}
		returned, err := c.checkReturnedDays(ctx)
		if err != nil {
			return nil, err
		}
		handedOver, err := c.checkHandovers(ctx)
		return []verify.Finding{returned, handedOver}, err
	})
}

// withCases fails a finding if there are any cases.
func withCases(f verify.Finding, cases []string, remedy string) verify.Finding {
	if f.OK = len(cases) == 0; f.OK {
		return f
	}
	if len(cases) > maxNamed {
		cases = append(cases[:maxNamed], fmt.Sprintf("and %d more", len(cases)-maxNamed))
	}
	f.Detail = strings.Join(cases, "; ") + ": " + remedy
	return f
}
