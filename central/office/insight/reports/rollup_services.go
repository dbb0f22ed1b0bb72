package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/projection/rollup"
)

// The roll-up of services has two tables. rollup_services is a copy of serviceRows, with times cut to what reports tell
// apart. rollup_customers counts the customers who have just one such row, by its values. A report adds the rows of the
// other customers, and exchanges the copies of changed accounts for their source.

// serviceBatch is how many accounts one transaction rolls up, besides the other accounts of their customers.
const serviceBatch = 2000

const shapeColumns = `home, branch, currency, offering, taken, began, ended, imported`

// shape is what reports know of a row of serviceRows.
type shape struct {
	Home, Branch, Currency, Offering string
	Taken, Began, Ended              int64
	Imported                         bool
}

// rolledService is a row of rollup_services.
type rolledService struct {
	Account, Customer string
	Edition, Crowded  int64
	FromFile          bool // only in a row of the source
	shape
}

// A row that a subscriber file brought is stored as beginning one microsecond into its day. A column of its own would
// change the key of rollup_customers, on which servers of 0.4.0 rely during an upgrade.
const storedShape = shapeColumns + `, began % 2 = 1 AS from_file`

// changedServices selects the source's rows of @accounts.
func changedServices() string {
	return `SELECT x.account, a.customer, x.home, coalesce(b.branch, '') AS branch, a.currency, x.offering, x.taken, x.began, x.ended, x.imported,
			(SELECT count(*) FROM published.file_imports AS f WHERE f.subscription = x.subscription AND f.at = x.began) > 0
				AS from_file
		FROM ` + serviceRows(changedAccounts) + ` AS x JOIN published.accounts AS a ON a.id = x.account AND a.id = ANY(@accounts)
			LEFT JOIN branch_accounts AS b ON b.account = x.account AND b.account = ANY(@accounts)`
}

// rolledServices is a subquery with account, customer, the shape's columns, from_file and weight. A row without a customer
// stands for weight customers, each with just this row, and a negative weight takes some back. These customers are named: those
// with several rows since crowdedSince, those of the accounts that users selects, and those who have changed.
func rolledServices(crowdedSince, users string, changed bool) string {
	const copies, unchanged = storedShape + `, 1::INT8 FROM rollup_services WHERE `, ` AND account <> ALL(@accounts)`
	parts := []string{`SELECT ''::TEXT AS account, ''::TEXT AS customer, ` + storedShape + `, weight FROM rollup_customers`}
	if users != "" {
		parts = append(parts, `SELECT account, CASE WHEN e.sign > 0 THEN customer ELSE '' END, `+storedShape+`, e.sign::INT8
			FROM rollup_services CROSS JOIN (VALUES (1), (-1)) AS e (sign)
			WHERE crowded < greatest(`+crowdedSince+`, 1) AND account IN (`+users+`)`+unchanged)
	}
	parts = append(parts, `SELECT account, CASE WHEN crowded >= `+crowdedSince+` THEN customer ELSE '' END, `+copies+`crowded > 0`+unchanged)
	if changed {
		parts = append(parts, `SELECT account, '', `+storedShape+`, -1::INT8 FROM rollup_services WHERE crowded = 0 AND `+changedAccounts,
			`SELECT account, customer, `+shapeColumns+`, from_file, 1::INT8 FROM (`+changedServices()+`) AS c`)
	}
	return `(` + strings.Join(parts, ` UNION ALL `) + `)`
}

// serviceRules numbers the definitions of serviceRows and of the monthly rows. Raising it restarts their roll-ups.
const serviceRules = 6

// serviceSettings is what the roll-up depends on besides its source.
type serviceSettings struct {
	Rules     int     `json:"Rules"`
	Zone      string  `json:"Zone"`
	Versions  []int64 `json:"Versions"`  // when each later version of an offering begins, in order
	Histories string  `json:"Histories"` // where each branch's history begins
}

func parseServiceSettings(text string) (s serviceSettings, _ error) {
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return s, fmt.Errorf("read the settings of the roll-up of services: %w", err)
	}
	return s, nil
}

func historyStarts(ctx context.Context, tx store.Tx) (string, error) {
	starts, err := db.Values[int64](ctx, tx, "read where the branches' histories begin",
		`SELECT `+unixOf(`history_from`)+` FROM branch_list WHERE history_from IS NOT NULL ORDER BY branch`)
	return fmt.Sprint(starts), err
}

// cutter returns a function that cuts a shape's times to the start of their day, or of their version.
func cutter(settings string) (func(*shape), error) {
	s, err := parseServiceSettings(settings)
	zone, zoneErr := tz.Named(api.Installation{}, s.Zone)
	if err := cmp.Or(err, zoneErr); err != nil {
		return nil, err
	}
	floor := func(us int64) int64 {
		t := time.UnixMicro(us).In(zone)
		if us <= 0 || t.Year() > 9999 {
			return us
		}
		for day := t.Day() + 1; ; day-- { // where the clocks skip midnight, a day begins in the one before
			if start := time.Date(t.Year(), t.Month(), day, 0, 0, 0, 0, zone).UnixMicro(); start <= us {
				return start
			}
		}
	}
	return func(x *shape) {
		n, _ := slices.BinarySearch(s.Versions, x.Taken+1)
		if x.Began, x.Ended, x.Taken = floor(x.Began), floor(x.Ended), 0; n > 0 {
			x.Taken = max(s.Versions[n-1], 0)
		}
	}, nil
}

type ownedAccount struct{ ID, Customer string }

func idsOf(owned []ownedAccount) []string {
	return db.Column(owned, func(a ownedAccount) string { return a.ID })
}

// withSiblings returns all accounts of the customers who own some accounts. It leaves out those with neither a
// subscription nor a history, because opening one is noted nowhere.
func withSiblings(ctx context.Context, tx store.Tx, accounts []string) ([]ownedAccount, error) {
	if len(accounts) == 0 {
		return nil, nil
	}
	return db.Rows[ownedAccount](ctx, tx, "read customers' accounts", `SELECT a.id, a.customer FROM published.accounts AS a
		WHERE a.customer = ANY(ARRAY(SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])))
			AND coalesce((SELECT bool_or(TRUE) FROM published.subscriptions WHERE account = a.id), (SELECT TRUE
			FROM branch_accounts WHERE account = a.id))`, accounts)
}

func accountsAfter(ctx context.Context, tx store.Tx, after string, limit int) ([]string, error) {
	return db.Values[string](ctx, tx, "walk the accounts",
		`SELECT id FROM published.accounts WHERE id > $1 ORDER BY id LIMIT $2`, after, limit)
}

// serviceDiff has the stored and the right rows of the accounts where they differ.
type serviceDiff struct{ stored, right map[string][]rolledService }

func (d serviceDiff) accounts() []string { return slices.Sorted(maps.Keys(d.right)) }

// diffServices compares the roll-up with the source, for the customers of some accounts.
func diffServices(ctx context.Context, tx store.Tx, state rollup.State, accounts []string) (d serviceDiff, _ error) {
	cut, cutErr := cutter(state.Settings())
	owned, err := withSiblings(ctx, tx, accounts)
	if err = cmp.Or(err, cutErr); err != nil || len(owned) == 0 {
		return d, err
	}
	sql, args := parameters{"accounts": texts(idsOf(owned))}.bind(changedServices())
	right, err := db.Rows[rolledService](ctx, tx, "read services", sql, args...)
	if err != nil {
		return d, err
	}
	stored, err := db.Rows[rolledService](ctx, tx, "read rolled services", `SELECT account, customer, edition, crowded, `+shapeColumns+`
		FROM rollup_services WHERE account = ANY($1::TEXT[])`, idsOf(owned))
	ends, owns := map[string][]int64{}, map[string]int{}
	for _, a := range owned {
		owns[a.Customer]++
	}
	for i := range right {
		cut(&right[i].shape)
		if right[i].FromFile {
			right[i].Began, right[i].FromFile = right[i].Began+1, false // see storedShape
		}
		ends[right[i].Customer] = append(ends[right[i].Customer], right[i].Ended)
	}
	for i := range right {
		r := &right[i]
		r.Edition, r.Crowded = state.Edition, int64(min(owns[r.Customer]-1, 1))
		if all := ends[r.Customer]; len(all) > 1 {
			slices.Sort(all)
			r.Crowded = max(all[len(all)-2], 1)
		}
	}
	d = serviceDiff{byAccount(stored), byAccount(right)}
	for _, a := range owned {
		if slices.Equal(d.stored[a.ID], d.right[a.ID]) {
			delete(d.right, a.ID)
		} else if d.right[a.ID] == nil {
			d.right[a.ID] = []rolledService{}
		}
	}
	return d, err
}

func byAccount(rows []rolledService) map[string][]rolledService {
	out := map[string][]rolledService{}
	for _, r := range rows {
		out[r.Account] = append(out[r.Account], r)
	}
	for _, own := range out {
		slices.SortFunc(own, func(a, b rolledService) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	}
	return out
}

const shapeArrays = `$1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::INT8[], $6::INT8[], $7::INT8[], $8::BOOL[]`

func shapeArgs(all []shape, more ...any) []any {
	text := func(get func(shape) string) []string { return db.Column(all, get) }
	number := func(get func(shape) int64) []int64 { return db.Column(all, get) }
	return append([]any{text(func(s shape) string { return s.Home }), text(func(s shape) string { return s.Branch }),
		text(func(s shape) string { return s.Currency }),
		text(func(s shape) string { return s.Offering }), number(func(s shape) int64 { return s.Taken }), number(func(s shape) int64 { return s.Began }),
		number(func(s shape) int64 { return s.Ended }), db.Column(all, func(s shape) bool { return s.Imported })}, more...)
}

// write replaces the stored rows. Those of an earlier edition are not in rollup_customers.
func (d serviceDiff) write(ctx context.Context, tx store.Tx, edition int64) error {
	if len(d.right) == 0 {
		return nil
	}
	var rows []rolledService
	var numbers []int64
	weights, accounts := map[shape]int64{}, d.accounts()
	for _, account := range accounts {
		for _, r := range d.stored[account] {
			if r.Crowded == 0 && r.Edition == edition {
				weights[r.shape]--
			}
		}
		for n, r := range d.right[account] {
			if rows, numbers = append(rows, r), append(numbers, int64(n)); r.Crowded == 0 {
				weights[r.shape]++
			}
		}
	}
	shapes := slices.Collect(maps.Keys(weights))
	const copied = shapeColumns + `, account, n, customer, crowded`
	for _, statement := range []struct {
		sql  string
		args []any
	}{
		{`DELETE FROM rollup_services WHERE account = ANY($1::TEXT[])`, []any{accounts}},
		{`INSERT INTO rollup_services (` + copied + `, edition) SELECT ` + copied + `, $13::INT8
			FROM unnest(` + shapeArrays + `, $9::TEXT[], $10::INT8[], $11::TEXT[], $12::INT8[]) AS t (` + copied + `)`,
			shapeArgs(db.Column(rows, func(r rolledService) shape { return r.shape }),
				db.Column(rows, func(r rolledService) string { return r.Account }), numbers,
				db.Column(rows, func(r rolledService) string { return r.Customer }),
				db.Column(rows, func(r rolledService) int64 { return r.Crowded }), edition)},
		{`INSERT INTO rollup_customers AS c (` + shapeColumns + `, weight) SELECT ` + shapeColumns + `, weight
			FROM unnest(` + shapeArrays + `, $9::INT8[]) AS t (` + shapeColumns + `, weight)
			ON CONFLICT (` + shapeColumns + `) DO UPDATE SET weight = c.weight + excluded.weight`,
			shapeArgs(shapes, db.Column(shapes, func(s shape) int64 { return weights[s] }))},
		{`DELETE FROM rollup_customers WHERE weight = 0 AND (` + shapeColumns + `) IN (
			SELECT ` + shapeColumns + ` FROM unnest(` + shapeArrays + `) AS t (` + shapeColumns + `))`, shapeArgs(shapes)},
	} {
		if _, err := db.Exec(ctx, tx, "roll up services", statement.sql, statement.args...); err != nil {
			return err
		}
	}
	return nil
}

// renewServices restarts the roll-up. It is usable when the walk has passed all accounts.
func renewServices(ctx context.Context, tx store.Tx, v rollup.View, settings string) error {
	state := v.Renewed(corerows.ServicesChanged, settings)
	state.Walk = new("")
	if err := state.Save(ctx, tx); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "clear the counts of customers", `DELETE FROM rollup_customers WHERE home >= ''`)
	return err
}

// rollServices takes in a batch of changed accounts, or else the next batch of a walk.
func (s *Service) rollServices(ctx context.Context) (more bool, _ error) {
	var state rollup.State
	var changes []rollup.Change
	var diff serviceDiff
	err := s.env.Reports.View(ctx, "reports.services", func(ctx context.Context, tx store.Tx) error {
		v, err := rollup.Read(ctx, tx)
		if state, more = v.States[corerows.ServicesChanged], false; err != nil || state.Name == "" {
			return err
		}
		if changes, err = rollup.Pending(ctx, tx, corerows.ServicesChanged, serviceBatch); err != nil {
			return err
		}
		accounts := rollup.Keys(changes)
		if state.Walk != nil && len(changes) < serviceBatch {
			next, err := accountsAfter(ctx, tx, *state.Walk, serviceBatch)
			if err != nil {
				return err
			}
			if accounts, more = append(accounts, next...), true; len(next) > 0 {
				state.Walk = &next[len(next)-1]
			} else {
				state.Walk, state.Ready = nil, true
			}
		}
		diff, err = diffServices(ctx, tx, state, accounts)
		return err
	})
	if err != nil || !more && len(changes) == 0 {
		return false, err
	}
	return more || len(changes) == serviceBatch, s.env.DB.Do(ctx, "reports.roll_services", func(ctx context.Context, tx store.Tx) error {
		if err := state.Save(ctx, tx); err != nil {
			return err
		}
		if err := diff.write(ctx, tx, state.Edition); err != nil {
			return err
		}
		changed := rollup.Keys(changes)
		if state.Ready { // a first walk finds every account changed
			changed = append(changed, diff.accounts()...)
		}
		if err := rollup.NoteAllMonths(ctx, tx, changed); err != nil {
			return err
		}
		return rollup.Forget(ctx, tx, changes)
	})
}
