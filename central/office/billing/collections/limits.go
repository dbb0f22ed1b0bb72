package collections

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
)

// A usage limit leaves fees out until the account is flagged as overdue. This file sets and clears that flag, whether or
// not a policy is on. See docs/office/postpaid.md.

// graceDays is how long after its due date an unpaid item sets the flag.
const graceDays = 7

// eventFlagged is written for the paying account. Its amount is what is late, and its data has all that is overdue.
const eventFlagged events.Kind = "account.overdue"

// late returns what is unpaid beyond the days of grace, and is not held.
func (d *debtor) late(today time.Time) (sum money.Amount) {
	if d.onHold || d.Promised {
		return 0
	}
	for _, v := range d.debts {
		if !v.Due.AddDate(0, 0, graceDays).After(today) {
			sum += v.owed()
		}
	}
	return sum
}

// lateSince returns when the days of grace of the oldest unpaid debt ended.
func (s *Service) lateSince(d *debtor) string {
	since := s.env.Now()
	for _, v := range d.debts {
		year, month, day := v.Due.Date()
		if end := time.Date(year, month, day+graceDays, 0, 0, 0, 0, s.zone); v.owed() > 0 && end.Before(since) {
			since = end
		}
	}
	return since.UTC().Format(time.RFC3339)
}

// flag is a row of overdue_limits.
type flag struct {
	Payer, Account string
	Told           string // the region that was sent the flag
}

// flagChange is the work on one paying account: to clear its flags if nothing is late, or else to set some.
type flagChange struct {
	payer *debtor
	late  money.Amount
	first bool // it has no flag yet
	set   []flag
}

// flagLimits finds the work by reading, so that it holds up no payment, and commits each paying account by itself.
func (s *Service) flagLimits(ctx context.Context, r *jobs.Run) error {
	for after := ""; ; {
		next, err := store.Read(ctx, s.env.DB, "collections.flags", func(ctx context.Context, tx store.Tx) (picked, error) {
			return s.pickPayers(ctx, tx, after)
		})
		if err != nil {
			return err
		}
		for _, payer := range next.work {
			update := func(ctx context.Context, tx store.Tx, _ *jobs.Job, _ *jobs.Progress) error {
				return s.updateFlags(ctx, tx, payer)
			}
			if err := r.Commit(ctx, update); err != nil {
				return err
			}
		}
		if after = next.last; after == "" {
			return nil
		}
		renewLease := func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil }
		if err := r.Commit(ctx, renewLease); err != nil {
			return err
		}
	}
}

// pickPayers looks at the next accounts that are late or have flags.
func (s *Service) pickPayers(ctx context.Context, tx store.Tx, after string) (out picked, _ error) {
	flagged, err := db.Values[string](ctx, tx, "list flagged payers",
		`SELECT DISTINCT payer FROM overdue_limits WHERE payer > $1 ORDER BY payer LIMIT $2`, after, batch)
	if err != nil {
		return out, err
	}
	late, err := dueAccounts(ctx, tx, s.invoices.Today().AddDate(0, 0, -graceDays), after, nil)
	if err != nil {
		return out, err
	}
	ids := slices.Compact(slices.Sorted(slices.Values(append(flagged, late...))))
	if len(ids) == 0 {
		return out, nil
	}
	if len(ids) >= batch {
		ids, out.last = ids[:batch], ids[batch-1]
	}
	changes, err := s.flagChanges(ctx, tx, ids)
	out.work = db.Column(changes, func(c flagChange) string { return c.payer.Account })
	return out, err
}

// flagChanges compares the flags of paying accounts with their debts.
func (s *Service) flagChanges(ctx context.Context, tx store.Tx, payers []string) (out []flagChange, _ error) {
	r := rules{moment: moment{clock: s.wallClock(s.env.Now())}, zone: s.zone, picking: true}
	debtors, err := s.load(ctx, tx, r, payers)
	if err != nil {
		return nil, err
	}
	rows, err := db.Rows[flag](ctx, tx, "read the flags of limits",
		`SELECT payer, account, told FROM overdue_limits WHERE payer = ANY($1::TEXT[])`, payers)
	if err != nil {
		return nil, err
	}
	stored, flagged := map[flag]bool{}, map[string]bool{}
	for _, row := range rows {
		stored[row], flagged[row.Payer] = true, true
	}
	wanted, err := s.wantedFlags(ctx, tx, debtors)
	if err != nil {
		return nil, err
	}
	for _, d := range debtors {
		c := flagChange{payer: d, late: d.late(r.today()), first: !flagged[d.Account]}
		c.set = slices.DeleteFunc(wanted[d.Account], func(x flag) bool { return stored[x] })
		if c.late > 0 && len(c.set) > 0 || c.late == 0 && flagged[d.Account] {
			out = append(out, c)
		}
	}
	return out, nil
}

// wantedFlags returns the flags that each debtor should have if it is late. They are for the accounts with a usage limit and a
// home, among its own and those on its due invoices.
func (s *Service) wantedFlags(ctx context.Context, tx store.Tx, debtors []*debtor) (map[string][]flag, error) {
	payers, err := payersByAccount(ctx, tx, debtors)
	if err != nil {
		return nil, err
	}
	ids := db.Column(slices.Sorted(maps.Keys(payers)), buckets.CashID)
	cash, err := buckets.Read(ctx, s.env.DB.Buckets(tx), ids)
	if err != nil {
		return nil, err
	}
	out := map[string][]flag{}
	for i := range cash {
		b := &cash[i]
		if !b.Terms.UsageOnly || b.Home == "" {
			continue
		}
		for _, payer := range payers[b.Account] {
			out[payer] = append(out[payer], flag{payer, b.Account, b.Home})
		}
	}
	return out, nil
}

// payersByAccount lists for each account the debtors that pay for it.
func payersByAccount(ctx context.Context, tx store.Tx, debtors []*debtor) (map[string][]string, error) {
	out, payerOf := map[string][]string{}, map[string]string{}
	for _, d := range debtors {
		out[d.Account] = []string{d.Account}
		for _, v := range d.debts {
			payerOf[v.ID] = d.Account
		}
	}
	companies, err := db.Values[string](ctx, tx, "find companies among debtors", `SELECT a.id FROM published.accounts AS a
		JOIN published.customers AS c ON c.id = a.customer WHERE a.id = ANY($1::TEXT[]) AND c.kind = 'company'`,
		slices.Sorted(maps.Keys(out)))
	if err != nil {
		return nil, err
	}
	if len(companies) == 0 {
		return out, nil
	}
	parts, err := invoices.Debts(ctx, tx, companies)
	if err != nil {
		return nil, err
	}
	for _, part := range parts {
		if payer := payerOf[part.Invoice]; payer != "" && !slices.Contains(out[part.Account], payer) {
			out[part.Account] = append(out[part.Account], payer)
		}
	}
	return out, nil
}

// updateFlags sets or clears the flags of a paying account.
func (s *Service) updateFlags(ctx context.Context, tx store.Tx, payer string) error {
	changes, err := s.flagChanges(ctx, tx, []string{payer})
	if err != nil {
		return err
	}
	if len(changes) == 0 { // it has paid meanwhile
		return nil
	}
	c := changes[0]
	if c.late == 0 {
		return s.clearFlags(ctx, tx, payer)
	}
	for _, x := range c.set {
		_, err := db.Exec(ctx, tx, "flag a limit", `INSERT INTO overdue_limits (payer, account, told) VALUES ($1, $2, $3)
			ON CONFLICT (payer, account) DO UPDATE SET told = excluded.told`, x.Payer, x.Account, x.Told)
		if err != nil {
			return err
		}
		if err := s.env.Core.Payments.SetOverdueTx(ctx, tx, x.Account, true); err != nil {
			return err
		}
	}
	if !c.first {
		return nil
	}
	overdue, _ := c.payer.totals()
	return s.env.Events.Emit(ctx, tx, events.Event{
		Kind: eventFlagged, At: s.env.Now(), Customer: c.payer.Customer, Account: payer,
		Amount: c.late, Currency: c.payer.Currency,
		Data: map[string]string{"overdue": invoices.AmountText(overdue, c.payer.Currency), "since": s.lateSince(c.payer)},
	})
}

// clearFlags ends the flags that a paying account has caused, unless another payer of the same account is late too.
func (s *Service) clearFlags(ctx context.Context, tx store.Tx, payer string) error {
	cleared, err := db.Values[string](ctx, tx, "find the flags to clear", `SELECT f.account FROM overdue_limits AS f
		WHERE f.payer = $1 AND NOT EXISTS (SELECT 1 FROM overdue_limits AS o WHERE o.account = f.account AND o.payer <> $1)
		ORDER BY f.account`, payer)
	if err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "clear flags", `DELETE FROM overdue_limits WHERE payer = $1`, payer); err != nil {
		return err
	}
	for _, account := range cleared {
		if err := s.env.Core.Payments.SetOverdueTx(ctx, tx, account, false); err != nil {
			return err
		}
	}
	return nil
}
