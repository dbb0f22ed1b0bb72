package reports

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/projection/rollup"
)

// monthsCheck compares the monthly rows of some accounts with their source.
type monthsCheck struct {
	state    rollup.State
	accounts []string // in order
	tables   []tableCheck
}

// tableCheck is the result for one table.
type tableCheck struct {
	monthsTable
	suspects []string   // the accounts that differ
	stored   [][]string // their rows
}

func verifyMonths(ctx context.Context, env *feature.Env) error {
	for after := ""; ; {
		var c monthsCheck
		err := env.Reports.View(ctx, "reports.verify", func(ctx context.Context, tx store.Tx) error {
			c = monthsCheck{}
			return c.compare(ctx, tx, env, after)
		})
		if err == nil && len(c.tables) > 0 {
			err = env.Reports.View(ctx, "reports.verify", c.confirm)
		}
		if err != nil || len(c.accounts) == 0 {
			return err
		}
		after = c.accounts[len(c.accounts)-1]
	}
}

// serviceAt returns a service with the zone of the rows, and a clock at which their month and their list prices hold.
// The machine's clock cannot be used: a backup is older, and a sandbox has its own.
func serviceAt(env *feature.Env, kept monthSettings, zoneName string) (*Service, error) {
	zone, err := tz.Named(api.Installation{}, zoneName)
	if err != nil {
		return nil, err
	}
	s := &Service{env: new(*env), zone: zone}
	since := slices.MaxFunc(append([]time.Time{s.midnight(kept.Last)}, kept.Turns...), time.Time.Compare)
	s.env.Now = func() time.Time { return since.Add(time.Second).UTC() }
	return s, nil
}

// compare checks the batch of accounts after one. It takes none if reports do not use the rows.
func (c *monthsCheck) compare(ctx context.Context, tx store.Tx, env *feature.Env, after string) error {
	v, err := rollup.Read(ctx, tx)
	if err != nil {
		return err
	}
	c.state = v.States[corerows.MonthsChanged]
	kept := parseMonthSettings(c.state.Settings())
	services := kept.services()
	if services.Rules != serviceRules {
		return nil
	}
	s, err := serviceAt(env, kept, services.Zone)
	if err != nil {
		return err
	}
	plans, err := store.Read(ctx, env.DB, "reports.catalog", s.readCatalog)
	if err != nil {
		return err
	}
	settings, err := s.settings(ctx, tx, plans)
	if err != nil || !v.Usable(c.state.Name, settings[c.state.Name]) {
		return err
	}
	if c.accounts, err = accountsAfter(ctx, tx, after, new(monthsBatch).size(kept)/monthWorkers); err != nil {
		return err
	}
	scope, err := ofSameCustomers(ctx, tx, c.accounts)
	if err != nil {
		return err
	}
	if len(scope) == 0 { // the hotspot cards come last
		scope = []string{""}
	}
	p, known, err := s.prepareMonths(ctx, tx, plans, c.state, kept.First, scope)
	if err != nil {
		return err
	}
	if err := c.compareServices(ctx, tx, p, known); err != nil {
		return err
	}
	return c.compareDifferences(ctx, tx, s.env, p, known)
}

// unsettledFrom returns the first month in which the numbers that change without a note of their account may be behind.
// A refresh is due or under way for these months, or RecheckRollUps still covers them.
func (c *monthsCheck) unsettledFrom(ctx context.Context, tx store.Tx) (time.Time, error) {
	from := parseMonthSettings(c.state.Settings()).Last.AddDate(0, -1, 0)
	if c.state.Walk != nil {
		walked, _ := splitPosition(*c.state.Walk)
		from = earlier(from, walked)
	}
	noted, err := db.Value[time.Time](ctx, tx, "find the oldest changed day", `SELECT least(min(key)::DATE, $1::DATE)
		FROM `+corerows.Changes+` AS c WHERE topic IN ($2, $3, $4)`,
		from, corerows.MonthsStale, corerows.UsageChanged, corerows.TrafficChanged)
	return monthOf(noted), err
}

func (c *monthsCheck) compareServices(ctx context.Context, tx store.Tx, p *plan, known parameters) error {
	unsettled, err := c.unsettledFrom(ctx, tx)
	if err != nil {
		return err
	}
	known["unsettled"], known["present"] = parameter{"DATE", unsettled}, parameter{"DATE", monthOf(p.period.last())}
	numbers := namesIn(string(counts) + `, ` + string(deferrals))
	for i, name := range numbers {
		if name == "closing_off" || name == "unpaid" { // a discount lapses on some day: see discountDays
			numbers[i] = only(`month < @present`, name)
		}
	}
	refreshed := each(namesIn(monthFacts+`, `+refreshedNumbers), `CASE WHEN month < @unsettled THEN %s END`)
	sql, args := known.bind(`SELECT DISTINCT account FROM ` + p.freshAndStored() + ` AS u
		WHERE month < @unsettled OR ` + strings.Join(each(numbers, `%s <> 0`), ` OR `) + `
		GROUP BY ` + monthKey + `, customer, branch, edition, ` + list(slices.Concat(numbers, refreshed)) + `
		HAVING sum(sign) <> 0`)
	suspects, err := db.Values[string](ctx, tx, "compare monthly rows", sql, args...)
	if err != nil {
		return err
	}
	return c.suspect(ctx, tx, serviceMonthsTable(), suspects)
}

// compareDifferences also suspects an account that has something unexplained, because that is never stored.
func (c *monthsCheck) compareDifferences(
	ctx context.Context, tx store.Tx, env *feature.Env, p *plan, known parameters,
) error {
	stored, err := differencesTable().read(ctx, tx, known, inScope+` AND month >= @since`)
	if err != nil {
		return err
	}
	rows, reviews, err := computeDifferences(ctx, tx, env, known, p.scope, p.period.first, monthOf(p.period.last()))
	if err != nil {
		return err
	}
	suspects := differencesTable().differingAccounts(stored, rows)
	for _, r := range reviews {
		if r.Unexplained {
			suspects = append(suspects, r.Account)
		}
	}
	return c.suspect(ctx, tx, differencesTable(), suspects)
}

func (c *monthsCheck) suspect(ctx context.Context, tx store.Tx, t monthsTable, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	stored, err := t.read(ctx, tx, parameters{"scope": texts(accounts)}, inScope)
	c.tables = append(c.tables, tableCheck{t, accounts, stored})
	return err
}

func (t monthsTable) differingAccounts(a, b [][]string) []string {
	return db.Column(t.differing(a, b), func(r differingRow) string { return r.Account })
}

// confirm fails if reports take a suspect's rows, and nothing has happened to it. The timelines were read between the two
// snapshots, so a change that they showed is now waiting in the ledger, noted, or stored.
func (c *monthsCheck) confirm(ctx context.Context, tx store.Tx) error {
	v, err := rollup.Read(ctx, tx)
	if err != nil || !v.Usable(c.state.Name, c.state.Settings()) {
		return err
	}
	for _, t := range c.tables {
		stored, err := t.read(ctx, tx, parameters{"scope": texts(t.suspects)}, inScope)
		if err != nil {
			return err
		}
		excused, err := t.waiting(ctx, tx)
		if err != nil {
			return err
		}
		excused = append(excused, t.differingAccounts(t.stored, stored)...)
		for _, account := range t.suspects {
			if !slices.Contains(excused, account) {
				return fmt.Errorf("%w: the rows of account %q in %s", ErrDiffers, account, t.name)
			}
		}
	}
	return nil
}

// waiting returns the suspects that wait for the roll-up, with all accounts of their customers.
func (t tableCheck) waiting(ctx context.Context, tx store.Tx) ([]string, error) {
	related, err := ofSameCustomers(ctx, tx, t.suspects)
	if err != nil {
		return nil, err
	}
	sources := `SELECT CASE WHEN topic = $2::TEXT THEN substr(key, 9) ELSE key END AS account
			FROM ` + corerows.Changes + ` AS c WHERE topic IN ($2::TEXT, $3, $4)
		UNION ALL SELECT account FROM ` + rollup.Unprojected + ` AS l`
	if t.monthsTable == differencesTable() {
		sources += ` UNION ALL ` + accountsToReview
	}
	waiting, err := db.Values[string](ctx, tx, "find accounts that wait for the roll-up",
		`SELECT account FROM (`+sources+`) AS u WHERE account = ANY($1::TEXT[])`,
		related, corerows.MonthsChanged, corerows.ServicesChanged, corerows.SellerChanged)
	if err != nil {
		return nil, err
	}
	return ofSameCustomers(ctx, tx, waiting)
}
