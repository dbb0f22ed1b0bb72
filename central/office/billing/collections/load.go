package collections

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/addons"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

const (
	calendarName = "collections"
	batch        = 200 // accounts that are loaded at once
)

// rules are the policies in force at a moment.
type rules struct {
	moment
	policies map[string]*CollectionPolicy // by class
	zone     *time.Location
	picking  bool // the debtors are loaded only to see whether a step is due
}

func storedPolicies(ctx context.Context, tx store.Tx) (map[string]*CollectionPolicy, error) {
	bodies, err := db.Values[string](ctx, tx, "read collection policies", `SELECT body FROM collection_policies ORDER BY class`)
	out := map[string]*CollectionPolicy{}
	for _, body := range bodies {
		var p CollectionPolicy
		if err := json.Unmarshal([]byte(body), &p); err != nil {
			return nil, fmt.Errorf("decode a collection policy: %w", err)
		}
		out[p.Class] = &p
	}
	return out, err
}

// wallClock writes the installation's local time as UTC.
func (s *Service) wallClock(t time.Time) time.Time {
	_, offset := t.In(s.zone).Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second)
}

func (s *Service) rules(ctx context.Context, tx store.Tx) (r rules, err error) {
	if r.policies, err = storedPolicies(ctx, tx); err != nil {
		return r, err
	}
	for class, p := range r.policies {
		if !p.Active {
			delete(r.policies, class)
		}
	}
	r.clock, r.zone = s.wallClock(s.env.Now()), s.zone
	r.calendar, err = calendar.Load(ctx, tx, calendarName)
	return r, err
}

// dueAccounts lists the next accounts that pay an open invoice which is due. With regions, it keeps to those.
func dueAccounts(ctx context.Context, tx store.Tx, today time.Time, after string, regions []string) ([]string, error) {
	scope, args := "", []any{after, today, batch}
	if len(regions) > 0 {
		scope, args = ` AND `+invoices.InRegions(4), append(args, regions)
	}
	return db.Values[string](ctx, tx, "list debtors", `SELECT DISTINCT i.account FROM published.invoices AS i
		WHERE i.open > 0 AND i.account > $1 AND i.due_date <= $2::DATE`+scope+` ORDER BY i.account LIMIT $3`, args...)
}

// candidates lists the next accounts on which a run may have work: debtors, and accounts with a restricted service.
func candidates(ctx context.Context, tx store.Tx, r rules, after string) ([]string, error) {
	ids, err := db.Values[string](ctx, tx, "list restricted accounts",
		`SELECT DISTINCT account FROM collection_restrictions WHERE account > $1 ORDER BY account LIMIT $2`, after, batch)
	if err != nil {
		return nil, err
	}
	var due []string
	if len(r.policies) == 0 {
		due, err = importedDebtors(ctx, tx, after)
	} else {
		due, err = dueAccounts(ctx, tx, r.today(), after, nil)
	}
	ids = slices.Compact(slices.Sorted(slices.Values(append(ids, due...))))
	return ids[:min(len(ids), batch)], err
}

// loader reads the debtors of one batch.
type loader struct {
	rules
	ids     []string
	debtors map[string]*debtor
	debts   map[string]*debt
}

// load reads the accounts that exist, in the order of their ids, with a fixed number of statements. A
// debtor with both suspended and running services takes some more.
func (s *Service) load(ctx context.Context, tx store.Tx, r rules, ids []string) ([]*debtor, error) {
	rows, err := db.Rows[debtor](ctx, tx, "read debtors", `SELECT a.id AS account, coalesce(a.number::TEXT, '') AS number, a.customer, a.currency, c.name,
			`+postpaid.ClassSQL+` AS class, coalesce(k.promised_until > $2::TIMESTAMPTZ, false) AS promised
		FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer LEFT JOIN account_credit AS k ON k.account = a.id
		WHERE a.id = ANY($1::TEXT[]) ORDER BY a.id`, ids, s.env.Now().Add(r.clock.Sub(s.wallClock(s.env.Now()))))
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	l := loader{rules: r, ids: ids, debtors: map[string]*debtor{}, debts: map[string]*debt{}}
	out := make([]*debtor, len(rows))
	var promised []string
	for i := range rows {
		d := &rows[i]
		d.policy, d.restrictions, d.live = r.policies[d.Class], map[string]restriction{}, map[string]bool{}
		if out[i], l.debtors[d.Account] = d, d; d.Promised {
			promised = append(promised, d.Account)
		}
	}
	if len(promised) > 0 { // a promise that was ended early keeps its date
		balances, err := s.env.Core.Payments.BalancesTx(ctx, tx, promised)
		if err != nil {
			return nil, err
		}
		for _, id := range promised {
			l.debtors[id].Promised = balances[id].Promised > 0
		}
	}
	for _, read := range []func(context.Context, store.Tx) error{l.readDebts, l.readSteps, l.readDebtServices, l.readHolds, l.readServices} {
		if err := read(ctx, tx); err != nil {
			return nil, err
		}
	}
	for _, d := range l.debtors {
		if err := d.readAddOns(ctx, tx, s.env); err != nil {
			return nil, err
		}
	}
	for _, d := range out {
		d.debts = slices.DeleteFunc(d.debts, func(v *debt) bool { // on its due date, an invoice counts only if a step is set for that day
			return v.Due.Equal(r.today()) && v.feeOf == "" && !v.hasImportedStep() && (d.policy == nil || d.policy.Steps[0].Days > 0)
		})
	}
	return out, nil
}

func (l *loader) readDebts(ctx context.Context, tx store.Tx) error {
	rows, err := db.Rows[debt](ctx, tx, "read overdue invoices", `SELECT id, account, number, kind, due_date AS due, open FROM published.invoices
		WHERE account = ANY($1::TEXT[]) AND open > 0 AND state <> 'draft' AND due_date <= $2::DATE ORDER BY due_date, created_at, id`, l.ids, l.today())
	if err != nil {
		return err
	}
	for i := range rows {
		v, d := &rows[i], l.debtors[rows[i].Account]
		v.done, l.debts[v.ID], d.debts = map[string]time.Time{}, v, append(d.debts, v)
	}
	return nil
}

// readDebtServices finds the services that each debt is for. That is costly, so picking leaves out the accounts whose
// services no step can restrict yet.
func (l *loader) readDebtServices(ctx context.Context, tx store.Tx) error {
	accounts := slices.DeleteFunc(slices.Clone(l.ids), func(id string) bool {
		d := l.debtors[id]
		return d == nil || len(d.debts) == 0 || l.picking && !d.mayBeCutOff(l.today())
	})
	if len(accounts) == 0 {
		return nil
	}
	if err := l.readOwnServices(ctx, tx); err != nil {
		return err
	}
	parts, err := invoices.Debts(ctx, tx, accounts)
	for _, part := range parts {
		if v := l.debts[part.Invoice]; v != nil && part.Subscription != "" {
			v.services = append(v.services, part.Subscription)
		}
	}
	return err
}

// readOwnServices gives the items without lines, such as a chargeback, all services of their accounts.
func (l *loader) readOwnServices(ctx context.Context, tx store.Tx) error {
	var accounts []string
	for _, v := range l.debts {
		if !v.Kind.IsDocument() {
			accounts = append(accounts, v.Account)
		}
	}
	if len(accounts) == 0 {
		return nil
	}
	rows, err := db.Rows[restriction](ctx, tx, "read debtors' services", `SELECT account, id AS subscription FROM published.subscriptions
		WHERE account = ANY($1::TEXT[]) AND NOT terminated ORDER BY id`, accounts)
	for _, r := range rows {
		for _, v := range l.debtors[r.Account].debts {
			if !v.Kind.IsDocument() {
				v.services = append(v.services, r.Subscription)
			}
		}
	}
	return err
}

// takenStep is a row of collection_steps.
type takenStep struct {
	Account, Invoice, Step string
	Action                 Action
	At                     time.Time
	Amount                 money.Amount
	Detail                 string
}

func (l *loader) readSteps(ctx context.Context, tx store.Tx) error {
	rows, err := db.Rows[takenStep](ctx, tx, "read collection steps",
		`SELECT account, invoice, step, action, at, detail FROM collection_steps WHERE account = ANY($1::TEXT[])`, l.ids)
	for _, s := range rows {
		if s.Invoice == "" {
			l.debtors[s.Account].problem = s.Detail
		}
		if strings.HasPrefix(s.Step, importedStep) {
			l.debtors[s.Account].imported = true
		}
		if v := l.debts[s.Invoice]; v != nil {
			v.done[s.Step] = invoices.Day(s.At.In(l.zone))
		}
		if fee := l.debts[s.Detail]; fee != nil && s.Action == LateFee {
			fee.feeOf = s.Invoice
		}
	}
	return err
}

func (l *loader) readHolds(ctx context.Context, tx store.Tx) error {
	rows, err := db.Rows[struct {
		Account, Invoice      string
		Amount, Tickets, Open money.Amount
		Due                   *time.Time
	}](ctx, tx, "read collection holds", `SELECT h.account, h.invoice, sum(h.amount)::INT8 AS amount, coalesce(i.open, 0) AS open, i.due_date AS due,
			coalesce(sum(h.amount) FILTER (WHERE d.ticket IS NOT NULL), 0)::INT8 AS tickets
		FROM collection_holds AS h LEFT JOIN published.invoices AS i ON i.id = h.invoice
		LEFT JOIN published.ticket_disputes AS d ON d.invoice = h.invoice AND d.hold_id = h.id
		WHERE h.account = ANY($1::TEXT[]) AND h.released_at IS NULL AND (h.last_day IS NULL OR h.last_day >= $2::DATE)
		GROUP BY h.account, h.invoice, i.open, i.due_date ORDER BY i.due_date DESC`, l.ids, l.today())
	for _, h := range rows {
		if h.Invoice == "" {
			l.debtors[h.Account].onHold = true
		} else if v := l.debts[h.Invoice]; v != nil {
			v.disputed += h.Amount
		}
		// A payment settles the oldest invoice first, even a disputed one. The amount that a ticket disputes is then
		// open on later invoices, so its hold follows it there.
		moved := h.Tickets - h.Open
		for _, v := range l.debtors[h.Account].debts {
			if part := min(moved, v.owed()); part > 0 && v.Due.After(*h.Due) {
				v.disputed, moved = v.disputed+part, moved-part
			}
		}
	}
	return err
}

func (l *loader) readServices(ctx context.Context, tx store.Tx) error {
	rows, err := db.Rows[restriction](ctx, tx, "read restrictions",
		`SELECT account, subscription, speed_kbps, pause, terminating, awaits_payment FROM collection_restrictions WHERE account = ANY($1::TEXT[])`, l.ids)
	if err != nil {
		return err
	}
	payers := map[string][]*debtor{}
	var ids []string
	for _, r := range rows {
		d := l.debtors[r.Account]
		d.restrictions[r.Subscription], payers[r.Subscription], ids = r, append(payers[r.Subscription], d), append(ids, r.Subscription)
	}
	for _, v := range l.debts {
		for _, id := range slices.Concat(v.services, v.suspendedElsewhere()) {
			payers[id], ids = append(payers[id], l.debtors[v.Account]), append(ids, id)
		}
	}
	live, err := db.Values[string](ctx, tx, "read live subscriptions", `SELECT id FROM published.subscriptions
		WHERE id = ANY($1::TEXT[]) AND NOT terminated AND closed_at = 0`, ids)
	for _, id := range live {
		for _, d := range payers[id] {
			d.live[id] = true
		}
	}
	return err
}

// readAddOns notes the add-ons that stop with the plans which collections have suspended.
func (d *debtor) readAddOns(ctx context.Context, tx store.Tx, env *feature.Env) error {
	stopped := map[string]bool{}
	for id, r := range d.restrictions {
		if r.Pause != "" && d.live[id] {
			stopped[id] = true
		}
	}
	if len(stopped) == 0 || len(stopped) == len(d.live) {
		return nil
	}
	account, err := addons.Read(ctx, tx, env, d.Account)
	if err != nil {
		return err
	}
	d.withPlan = map[string]bool{}
	for _, sub := range account.Suspended(stopped) {
		d.withPlan[sub.ID] = true
	}
	return nil
}

// Active reports whether any policy is turned on.
func Active(ctx context.Context, tx store.Tx) (active bool, _ error) {
	policies, err := storedPolicies(ctx, tx)
	for _, p := range policies {
		active = active || p.Active
	}
	return active, err
}
