package reports

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection/rollup"
)

// differencesCheck compares the stored differences from the list price of some accounts with their timelines.
type differencesCheck struct {
	state    rollup.State
	accounts []string
	stored   [][]string
	suspects []string // the accounts that differ, or have something unexplained
}

func verifyDifferences(ctx context.Context, env *feature.Env) error {
	for after := ""; ; {
		var c differencesCheck
		err := env.Reports.View(ctx, "reports.verify", func(ctx context.Context, tx store.Tx) error {
			c = differencesCheck{}
			return c.compare(ctx, tx, env, after)
		})
		if err != nil || len(c.accounts) == 0 {
			return err
		}
		if len(c.suspects) > 0 {
			if err := env.Reports.View(ctx, "reports.verify", c.confirm); err != nil {
				return err
			}
		}
		after = c.accounts[len(c.accounts)-1]
	}
}

// compare checks the batch of accounts after one. It takes none if reports do not use the rows.
func (c *differencesCheck) compare(ctx context.Context, tx store.Tx, env *feature.Env, after string) error {
	v, err := rollup.Read(ctx, tx)
	if err != nil {
		return err
	}
	c.state = v.States[corerows.MonthsChanged]
	kept := parseMonthSettings(c.state.Settings())
	tax, current := kept.tax()
	if !current || !v.Usable(c.state.Name, c.state.Settings()) {
		return nil
	}
	if c.accounts, err = accountsAfter(ctx, tx, after); err != nil {
		return err
	}
	size := new(monthsBatch).size(kept)
	c.accounts = c.accounts[:min(size, len(c.accounts))]
	if c.stored, err = c.readStored(ctx, tx); err != nil {
		return err
	}
	known := parameters{}
	known.addTax(tax.schedule())
	rows, reviews, err := computeDifferences(ctx, tx, env, known, c.accounts, kept.First, kept.Last)
	c.suspects = differingAccounts(c.stored, rows)
	for _, r := range reviews {
		if r.Unexplained {
			c.suspects = append(c.suspects, r.Account)
		}
	}
	return err
}

func (c *differencesCheck) readStored(ctx context.Context, tx store.Tx) ([][]string, error) {
	known := parameters{"scope": texts(c.accounts), "since": {"DATE", parseMonthSettings(c.state.Settings()).First}}
	return differencesTable().read(ctx, tx, known, inScope+` AND month >= @since`)
}

func differingAccounts(a, b [][]string) []string {
	return db.Column(differencesTable().differing(a, b), func(r differingRow) string { return r.Account })
}

// confirm fails if reports take a suspect's rows, and nothing has happened to it. The timelines were read between the two
// snapshots, so a change that they showed is now waiting in the ledger, noted, or stored.
func (c *differencesCheck) confirm(ctx context.Context, tx store.Tx) error {
	v, err := rollup.Read(ctx, tx)
	if err != nil || !v.Usable(c.state.Name, c.state.Settings()) {
		return err
	}
	stored, err := c.readStored(ctx, tx)
	if err != nil {
		return err
	}
	waiting, err := db.Values[string](ctx, tx, "find accounts that wait for the roll-up", `SELECT account FROM (
			SELECT CASE WHEN topic = $2::TEXT THEN substr(key, 9) ELSE key END AS account FROM `+corerows.Changes+` AS c
				WHERE topic IN ($2::TEXT, $3, $4)
			UNION ALL `+accountsToReview+`
			UNION ALL SELECT account FROM `+rollup.Unprojected+` AS l
		) AS u WHERE account = ANY($1::TEXT[])`,
		c.suspects, corerows.MonthsChanged, corerows.ServicesChanged, corerows.SellerChanged)
	if err != nil {
		return err
	}
	waiting = append(waiting, differingAccounts(c.stored, stored)...)
	for _, account := range c.suspects {
		if !slices.Contains(waiting, account) {
			return fmt.Errorf("%w: the differences from the list price of account %s", ErrDiffers, account)
		}
	}
	return nil
}
