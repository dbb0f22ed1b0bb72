package reports

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection/rollup"
)

// ErrDiffers means that a roll-up differs from its source.
var ErrDiffers = errors.New("a roll-up of the reports differs from its source")

// VerifyRollUps compares every part of the roll-ups that reports use with its source, and returns how many days and
// accounts that were. The centre may be running. Of env, it needs only DB and Reports.
func VerifyRollUps(ctx context.Context, env *feature.Env) (checked int64, _ error) {
	database := env.Reports
	if exist, err := store.Read(ctx, database, "reports.verify", rollup.Exist); err != nil || !exist {
		return 0, err
	}
	if v, err := store.Read(ctx, database, "reports.verify", rollup.Read); err != nil || len(v.States) == 0 {
		return 0, err
	}
	for _, d := range dailies() {
		wrong, days, err := d.Differing(ctx, database, time.Time{})
		if checked += days; err != nil {
			return checked, err
		}
		if len(wrong) > 0 {
			return checked, fmt.Errorf("%w: %s of %s", ErrDiffers, d.Name, wrong[0].Format(time.DateOnly))
		}
	}
	if err := verifyMonthTotals(ctx, database); err != nil {
		return checked, err
	}
	if err := verifyMonths(ctx, env); err != nil {
		return checked, err
	}
	for after := ""; ; {
		accounts, err := store.Read(ctx, database, "reports.verify", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return verifyServices(ctx, tx, after)
		})
		if err != nil || len(accounts) == 0 {
			return checked, err
		}
		checked, after = checked+int64(len(accounts)), accounts[len(accounts)-1]
	}
}

// verifyServices checks the batch of accounts after one, and returns it. After the last, it checks the counts.
func verifyServices(ctx context.Context, tx store.Tx, after string) ([]string, error) {
	v, err := rollup.Read(ctx, tx)
	state := v.States[corerows.ServicesChanged]
	if err != nil || !v.Usable(state.Name, state.Settings()) {
		return nil, err
	}
	// The view branch_lifetimes follows the branches' histories at once, and the roll-up restarts a moment later.
	settings, err := parseServiceSettings(state.Settings())
	if err != nil {
		return nil, err
	}
	if settings.Rules != serviceRules {
		return nil, nil
	}
	if histories, err := historyStarts(ctx, tx); err != nil || histories != settings.Histories {
		return nil, err
	}
	accounts, err := accountsAfter(ctx, tx, after, serviceBatch)
	if err != nil {
		return nil, err
	}
	if len(accounts) == 0 {
		return nil, verifyCounts(ctx, tx)
	}
	diff, err := diffServices(ctx, tx, state, accounts)
	if err != nil || len(diff.right) == 0 {
		return accounts, err
	}
	noted, err := db.Values[string](ctx, tx, "find noted accounts", `SELECT a.id FROM published.accounts AS a WHERE a.id = ANY($1::TEXT[]) AND EXISTS (
		SELECT 1 FROM published.accounts AS o JOIN `+corerows.Changes+` AS c ON c.topic = $2 AND c.key = o.id
		WHERE o.customer = a.customer)`, diff.accounts(), corerows.ServicesChanged)
	if wrong := slices.DeleteFunc(diff.accounts(), func(id string) bool { return slices.Contains(noted, id) }); err == nil && len(wrong) > 0 {
		err = fmt.Errorf("%w: the services of account %s", ErrDiffers, wrong[0])
	}
	return accounts, err
}

func verifyCounts(ctx context.Context, tx store.Tx) error {
	wrong, err := db.Values[string](ctx, tx, "compare the counts of customers", `SELECT offering FROM (SELECT `+shapeColumns+`, weight FROM rollup_customers
		UNION ALL SELECT `+shapeColumns+`, -1::INT8 FROM rollup_services WHERE crowded = 0) AS u GROUP BY `+shapeColumns+` HAVING sum(weight) <> 0 LIMIT 1`)
	if len(wrong) > 0 {
		return fmt.Errorf("%w: the number of customers on the plan %q", ErrDiffers, wrong[0])
	}
	return err
}

// verifyMonthTotals compares rollup_month_totals with the monthly rows, one month at a time.
func verifyMonthTotals(ctx context.Context, database store.Runner) error {
	return database.View(ctx, "reports.verify", func(ctx context.Context, tx store.Tx) error {
		v, err := rollup.Read(ctx, tx)
		if err != nil {
			return err
		}
		state := v.States[corerows.MonthsChanged]
		if !state.Ready {
			return nil
		}
		kept := parseMonthSettings(state.Settings())
		for month := kept.First; !month.After(kept.Last); month = month.AddDate(0, 1, 0) {
			wrong, err := db.Value[bool](ctx, tx, "compare a month's totals", `SELECT EXISTS (SELECT 1 FROM (
				SELECT `+totalColumns+`, weight FROM rollup_month_totals WHERE month = $1
				UNION ALL `+selectTotals(`month = $1`, `-1`)+`) AS u
				GROUP BY `+totalColumns+` HAVING sum(weight) <> 0)`, month)
			if err != nil {
				return err
			}
			if wrong {
				return fmt.Errorf("%w: the customers of %s", ErrDiffers, month.Format(monthLayout))
			}
		}
		return nil
	})
}
