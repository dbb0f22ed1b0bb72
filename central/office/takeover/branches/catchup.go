package branches

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// unbooked begins the side of an entry that was listed instead of booked.
const unbooked = "unbooked_"

// movedAccount is a row of branch_accounts.
type movedAccount struct {
	Account, SourceID, Number, Subscriptions  string
	Opening, OldBalance, CaughtUp, HandedBack money.Amount
	LoadedAt, AsOf                            time.Time
	RolledBack, Erased                        bool
}

const movedColumns = `account, source_id, number, subscriptions, opening, old_balance, caught_up, handed_back, loaded_at, as_of, rolled_back`

func (a *movedAccount) links() (out []link, err error) {
	err = json.Unmarshal([]byte(a.Subscriptions), &out)
	return out, err
}

// adjustments moves an amount to or from the equity account of opening balances. A zero amount needs none.
func adjustments(key, account string, amount money.Amount, reason string) []payments.Adjustment {
	a := payments.Adjustment{
		Key: "branch/" + account + "/" + key, Account: account, Kind: payments.MigrationCredit, Amount: amount,
		Reason: oneLine(reason, maxText),
	}
	switch {
	case amount == 0:
		return nil
	case amount < 0:
		a.Kind, a.Amount = payments.MigrationDebit, -amount
	}
	return []payments.Adjustment{a}
}

// effect is what entries add to the balance in the old system.
func effect(entries ...oldEntry) (sum money.Amount) {
	for i := range entries {
		switch e := &entries[i]; e.Side {
		case payment:
			sum += e.Amount
		case charge:
			sum -= e.Amount
		}
	}
	return sum
}

// counts reports whether Meridian takes over an entry that the old system made after an account's extract. Money
// received always counts. Fees never do, since Meridian charges from the extract's paid-until date. The rest counts up
// to the cut-over.
func (e *oldEntry) counts(cutOver time.Time) bool {
	switch e.Side {
	case payment:
		return e.At.Before(cutOver) || !slices.Contains([]string{"bonus", "adjustment", "transfer"}, e.Kind)
	case charge:
		return e.At.Before(cutOver) && e.Kind != "fee"
	}
	return true
}

type entryKey struct{ Account, Side, SourceID string }

// keepChanges reduces a moved account to what is new in the old system. It reports false if nothing may be booked.
func (u *unit) keepChanges(a *movedAccount, known map[entryKey]bool) bool {
	change, blocked := u.Balance-a.OldBalance, u.blocked()
	u.problems = nil
	u.entries = slices.DeleteFunc(slices.Clone(u.entries), func(e oldEntry) bool { return known[entryKey{a.Account, e.Side, e.ID}] })
	if effect(u.entries...) != change { // this extract may reach further back
		u.entries = slices.DeleteFunc(u.entries, func(e oldEntry) bool { return !e.At.After(a.AsOf) })
	}
	switch {
	case effect(u.entries...) != change:
		u.problems = append(u.problems,
			problem(Warning, u.Origin,
				"the old balance of a moved account has changed by another amount than its new rows, so nothing is booked",
				"find the cause, and adjust account "+a.Account+" by hand").worth(change))
		return false
	case len(u.entries) > 0 && (blocked || a.Erased):
		u.problems = append(u.problems,
			problem(Warning, u.Origin,
				"a moved account has an error, a critical finding or an erased customer, so its new rows are not booked",
				"resolve the error or finding, and the next wave books them; adjust an erased customer's account by hand").worth(change))
		return false
	}
	for i := range u.entries {
		if e := &u.entries[i]; !e.counts(a.LoadedAt) && !u.isCashback(e) {
			u.problems = append(u.problems, problem(Warning, e.Origin, "Meridian bills this account now, so the old system's "+e.Side+" is not booked",
				"stop billing it in the old system").worth(e.Amount))
			e.Side, e.Reference = unbooked+e.Side, ""
		}
	}
	u.sessions = slices.DeleteFunc(slices.Clone(u.sessions), func(s pack.Session) bool { return !s.Start.After(a.AsOf) })
	return !a.Erased
}

// leaveOutTransfers keeps a payment from counting twice when both systems have read the same bank statement.
func (u *unit) leaveOutTransfers(booked []intake.Transfer) {
	const window = 8 * 24 * time.Hour // seven days, and the value date itself
	for _, t := range booked {
		if t.Account != u.target.ID || t.Method != intake.BankChannel {
			continue
		}
		if i := slices.IndexFunc(u.entries, func(e oldEntry) bool {
			return e.Side == payment && (e.Kind == "bank" || e.Kind == "other") && e.Amount == t.Amount && e.At.Sub(t.Day).Abs() <= window
		}); i >= 0 {
			e := &u.entries[i]
			u.problems = append(u.problems,
				problem(Warning, e.Origin,
					"Meridian has a bank payment of the same amount within seven days, so this one is not booked",
					"if the customer has paid twice, book it on account "+t.Account).worth(e.Amount))
			e.Side, e.Reference = unbooked+e.Side, ""
		}
	}
}

// catchUp books what the old system has recorded for moved accounts since their last extract, and lists its changes.
func (l *loader) catchUp(ctx context.Context, tx store.Tx, r *Run, m mode, units []unit) (lines []line, err error) {
	if len(units) == 0 {
		return nil, nil
	}
	if lines, err = l.compareFacts(ctx, tx, r, units); err != nil {
		return nil, err
	}
	ids := targets(units)
	behind, err := db.Rows[movedAccount](ctx, tx, "read moved accounts", `SELECT `+movedColumns+`,
			(SELECT c.name = $3 FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer WHERE a.id = b.account) AS erased
		FROM branch_accounts AS b WHERE account = ANY($1::TEXT[]) AND as_of < $2 ORDER BY account`, ids, l.pack.Branch.ExtractedAt, records.ErasedName)
	if len(behind) == 0 {
		return lines, err
	}
	keys, err := db.Rows[entryKey](ctx, tx, "read known entries", `SELECT account, side, source_id FROM branch_history WHERE account = ANY($1::TEXT[])
		UNION ALL SELECT account, side, source_id FROM branch_records WHERE account = ANY($1::TEXT[])`, ids)
	if err != nil {
		return nil, err
	}
	known := make(map[entryKey]bool, len(keys))
	for _, k := range keys {
		known[entryKey{k.Account, strings.TrimPrefix(k.Side, unbooked), k.SourceID}] = true
	}
	transfers, err := intake.Transfers(ctx, tx, l.Env, ids, time.Unix(0, 0))
	if err != nil {
		return nil, err
	}
	var changed []unit
	var book []payments.Adjustment
	for i := range behind {
		a := &behind[i]
		u, booked := &units[slices.Index(ids, a.Account)], measure{}
		if u.keepChanges(a, known) {
			u.leaveOutTransfers(transfers)
			changed, booked = append(changed, *u), measure{1, effect(u.entries...)}
			for _, e := range u.entries {
				book = append(book, adjustments(digest(e.Side, e.ID), a.Account, effect(e), e.Side+" in the old system: "+l.rowOf(e.Origin))...)
			}
		}
		if m == cutOver && !a.Erased {
			if err := l.writeTickets(ctx, tx, u); err != nil {
				return nil, err
			}
		}
		if lines = append(lines, r.problemLines(u)...); len(u.entries) > 0 || u.Balance != a.OldBalance {
			if err := r.Result.add("changes", measure{1, u.Balance - a.OldBalance}, booked); err != nil {
				return nil, err
			}
		}
	}
	if m != cutOver {
		return lines, nil
	}
	if _, err := l.Core.Payments.AdjustAllTx(ctx, tx, book); err != nil {
		return nil, fmt.Errorf("book the changes of moved accounts: %w", err)
	}
	if _, err := db.Exec(ctx, tx, "note the changes of moved accounts", `UPDATE branch_accounts AS b
		SET as_of = $1, old_balance = t.balance, caught_up = b.caught_up + t.booked
		FROM unnest($2::TEXT[], $3::INT8[], $4::INT8[]) AS t (account, balance, booked) WHERE b.account = t.account`,
		l.pack.Branch.ExtractedAt, targets(changed),
		db.Column(changed, func(u unit) int64 { return int64(u.Balance) }),
		db.Column(changed, func(u unit) int64 { return int64(effect(u.entries...)) })); err != nil {
		return nil, err
	}
	if err := l.assignLateCharges(ctx, tx, changed, behind); err != nil {
		return nil, err
	}
	return lines, l.insertHistory(ctx, tx, changed, r.Number)
}
