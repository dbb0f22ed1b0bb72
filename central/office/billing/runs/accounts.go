package runs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// profile is a row of billing_profiles. Empty fields, and a term of -1, stand for the defaults.
type profile struct {
	Entity, Cycle, Anniversary, Zone, Language string
	TermDays                                   int
	Exemption                                  string
	Consolidated                               bool
}

// progress is a row of billing_accounts.
type progress struct {
	BilledUntil  time.Time // the start of 1970 before the first invoice
	Baseline     money.Amount
	BaselineDays int64
	Held         string
	HeldUntil    *time.Time
}

// account is an account with all that billing needs to know of it.
type account struct {
	ID, Customer, Payer, Home string
	Currency                  money.Currency
	CreatedAt                 int64 // Unix microseconds
	Company                   bool
	BuyerLanguage             string
	profile
	progress

	seller   string     // the legal entity
	billedBy string     // the account on whose invoice this one is, if that is another
	branches []*account // the other accounts on this one's invoice
}

func (a *account) opened() time.Time { return time.UnixMicro(a.CreatedAt).UTC() }

func (a *account) billed() bool { return a.BilledUntil.Unix() > 0 }

// members returns the accounts on a's invoice.
func (a *account) members() []*account { return append([]*account{a}, a.branches...) }

// selectAccounts needs a condition on a.
func selectAccounts() string {
	return `SELECT a.id, a.customer, a.payer, a.currency, a.created_at,
		` + corerows.AccountRegion(`a.id`) + ` AS home,
		(SELECT c.kind = 'company' FROM published.customers AS c WHERE c.id = a.customer) AS company,
		coalesce((SELECT c.details::JSONB ->> 'language' FROM customer_profiles AS c
		WHERE c.customer = coalesce(nullif(a.payer, ''), a.customer)), '') AS buyer_language,
		coalesce(p.entity, '') AS entity, coalesce(p.cycle, '') AS cycle, coalesce(p.anniversary, '') AS anniversary, coalesce(p.zone, '') AS zone,
		coalesce(p.language, '') AS language, coalesce(p.term_days, -1) AS term_days, coalesce(p.exemption, '') AS exemption,
		coalesce(p.consolidated, FALSE) AS consolidated, coalesce(b.billed_until, '1970-01-01T00:00:00Z'::TIMESTAMPTZ) AS billed_until,
		coalesce(b.baseline, 0) AS baseline, coalesce(b.baseline_days, 0) AS baseline_days, coalesce(b.held, '') AS held, b.held_until
	FROM published.accounts AS a LEFT JOIN billing_profiles AS p ON p.account = a.id LEFT JOIN billing_accounts AS b ON b.account = a.id WHERE `
}

func readAccounts(ctx context.Context, tx store.Tx, condition string, args ...any) ([]*account, error) {
	rows, err := db.Rows[account](ctx, tx, "read accounts to bill", selectAccounts()+condition, args...)
	out := make([]*account, len(rows))
	for i := range rows {
		out[i] = &rows[i]
	}
	return out, err
}

const byIDs = `a.id = ANY($1::TEXT[]) ORDER BY a.id`

// loadAccounts reads accounts in the order of their ids, and finds which share an invoice.
func loadAccounts(ctx context.Context, tx store.Tx, ids []string) ([]*account, error) {
	list, err := readAccounts(ctx, tx, byIDs, ids)
	if err != nil {
		return nil, err
	}
	return list, consolidate(ctx, tx, list)
}

func loadAccount(ctx context.Context, tx store.Tx, id string) (*account, error) {
	read := func(ids []string) ([]*account, error) { return readAccounts(ctx, tx, byIDs, ids) }
	list, err := readahead.ShareOwn(ctx, tx, "billed accounts", readahead.Account, id, id, read)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(list, func(a *account) bool { return a.ID == id })
	if i < 0 {
		return nil, fault.Missing("id", id, "the account", "check the account id")
	}
	return list[i], consolidate(ctx, tx, []*account{list[i]})
}

// loadPayer returns the account that takes an account's invoice.
func loadPayer(ctx context.Context, tx store.Tx, id string) (*account, error) {
	a, err := loadAccount(ctx, tx, id)
	if err != nil || a.billedBy == "" {
		return a, err
	}
	return loadAccount(ctx, tx, a.billedBy)
}

// PayerOf returns the id of the account that takes an account's invoice.
func PayerOf(ctx context.Context, tx store.Tx, id string) (string, error) {
	a, err := loadAccount(ctx, tx, id)
	if err != nil {
		return "", err
	}
	return cmp.Or(a.billedBy, a.ID), nil
}

// companies is a part of the tree of companies and their units.
type companies struct {
	parent map[string]string
	heads  map[headKey]string // the account that takes a consolidated invoice
}

type headKey struct {
	customer string
	currency money.Currency
}

type unitRow struct{ Customer, Parent string }

// headOf returns the account that a's charges are invoiced to, or "". It belongs to a's payer, or to
// the nearest unit above the payer that takes a consolidated invoice.
func (c *companies) headOf(a *account) string {
	if a.Consolidated {
		return ""
	}
	for unit := cmp.Or(a.Payer, a.Customer); unit != ""; unit = c.parent[unit] {
		if head := c.heads[headKey{unit, a.Currency}]; head != "" {
			return head
		}
	}
	return ""
}

// walk follows the tree from some customers, up or down, and returns all that it has met.
func (c *companies) walk(ctx context.Context, tx store.Tx, from []string, up bool) (met []string, err error) {
	condition, next := `parent = ANY($1::TEXT[])`, func(u unitRow) string { return u.Customer }
	if up {
		condition, next = `customer = ANY($1::TEXT[])`, func(u unitRow) string { return u.Parent }
	}
	for level := from; len(level) > 0; {
		met = append(met, level...)
		units, err := db.Rows[unitRow](ctx, tx, "read a company's units", `SELECT customer, parent
			FROM customer_profiles WHERE parent <> '' AND `+condition, level)
		if err != nil {
			return nil, err
		}
		for _, u := range units {
			c.parent[u.Customer] = u.Parent
		}
		level = db.Column(units, next)
	}
	return met, nil
}

// noteHeads takes accounts in the order of their ids.
func (c *companies) noteHeads(list []*account) {
	for _, a := range list {
		if key := (headKey{a.Customer, a.Currency}); a.Consolidated {
			c.heads[key] = cmp.Or(c.heads[key], a.ID)
		}
	}
}

// consolidate sets billedBy and branches. A batch without companies costs no query.
func consolidate(ctx context.Context, tx store.Tx, list []*account) error {
	var owners, tops []string
	heads := map[string]*account{}
	for _, a := range list {
		if a.Company {
			owners = append(owners, a.Customer)
		}
		if a.Consolidated {
			tops, heads[a.ID] = append(tops, a.Customer), a
		}
	}
	if len(owners) == 0 {
		return nil
	}
	c := companies{parent: map[string]string{}, heads: map[headKey]string{}}
	above, err := c.walk(ctx, tx, owners, true)
	if err != nil {
		return err
	}
	found, err := readAccounts(ctx, tx, `a.customer = ANY($1::TEXT[]) AND p.consolidated ORDER BY a.id`, above)
	if err != nil {
		return err
	}
	c.noteHeads(found)
	for _, a := range list {
		a.billedBy = c.headOf(a)
	}
	below, err := c.walk(ctx, tx, tops, false)
	if err != nil || len(below) == 0 {
		return err
	}
	if found, err = readAccounts(ctx, tx, `a.customer = ANY($1::TEXT[]) ORDER BY a.id`, below); err != nil {
		return err
	}
	c.noteHeads(found)
	slices.SortStableFunc(found, func(a, b *account) int { return cmp.Compare(a.CreatedAt, b.CreatedAt) })
	for _, a := range found {
		if head := heads[c.headOf(a)]; head != nil && a.Held == "" { // a held draft is decided first
			head.branches = append(head.branches, a)
		}
	}
	return nil
}

func saveProgress(ctx context.Context, tx store.Tx, list []*account) error {
	if len(list) == 0 {
		return nil
	}
	const columns = `account, billed_until, baseline, baseline_days, held, held_until`
	_, err := db.Exec(ctx, tx, "note how far accounts are billed", `INSERT INTO billing_accounts (`+columns+`) SELECT `+columns+`
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::INT8[], $4::INT8[], $5::TEXT[], $6::TIMESTAMPTZ[]) AS t (`+columns+`)
		ON CONFLICT (account) DO UPDATE SET billed_until = excluded.billed_until, baseline = excluded.baseline,
			baseline_days = excluded.baseline_days, held = excluded.held, held_until = excluded.held_until`,
		db.Column(list, func(a *account) string { return a.ID }), db.Column(list, func(a *account) time.Time { return a.BilledUntil }),
		db.Column(list, func(a *account) int64 { return int64(a.Baseline) }), db.Column(list, func(a *account) int64 { return a.BaselineDays }),
		db.Column(list, func(a *account) string { return a.Held }), db.Column(list, func(a *account) *time.Time { return a.HeldUntil }))
	return err
}

// cycleOf returns an account's billing cycle.
func (s *Service) cycleOf(p *profile) (cycle, error) {
	zone, err := s.zone(p.Zone)
	return newCycle(cmp.Or(p.Cycle, Monthly), p.Anniversary, zone), err
}
