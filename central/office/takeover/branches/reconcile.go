package branches

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/db"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// measures are what is reconciled. Credit balances and debts stand apart, so that errors cannot cancel out.
var measures = [...]string{"accounts", "balances", "debts", "subscriptions", "payments", "charges", "invoices", "credit_notes", "sessions"}

type measure struct {
	count  int64
	amount money.Amount
}

// tally has an account's measures. The amount of the first is its balance.
type tally [len(measures)]measure

func (t *tally) add(name string, count int64, amount money.Amount) {
	m := &t[slices.Index(measures[:], name)]
	m.count, m.amount = m.count+count, m.amount+amount
}

func newTally(balance money.Amount) *tally {
	t := &tally{{1, balance}}
	if balance > 0 {
		t.add("balances", 1, balance)
	} else if balance < 0 {
		t.add("debts", 1, -balance)
	}
	return t
}

// tally measures an account with its history in the package.
func (u *unit) tally(balance money.Amount, subscriptions int) *tally {
	t := newTally(balance)
	t.add("subscriptions", int64(subscriptions), 0)
	t.add("sessions", int64(len(u.sessions)), 0)
	for i := range u.entries {
		t.add(u.entries[i].Side+"s", 1, u.entries[i].Amount)
	}
	return t
}

// planned measures accounts by the journals and subscriptions that a wave would store.
func planned(units []unit, records *imports.Records) map[string]*tally {
	balances, subscriptions := map[string]money.Amount{}, map[string]int{}
	for _, j := range records.Journals {
		for _, p := range j.Postings {
			for _, code := range journal.BalanceCodes() {
				if account, is := strings.CutPrefix(p.Account, code); is {
					balances[account] -= money.Amount(p.Amount)
				}
			}
		}
	}
	for i := range records.Subscriptions {
		subscriptions[records.Subscriptions[i].Account]++
	}
	out := make(map[string]*tally, len(units))
	for i, id := range targets(units) {
		out[id] = units[i].tally(balances[id], subscriptions[id])
	}
	return out
}

// stored measures accounts by the general ledger and the tables, before their region can have charged anything.
func (l *loader) stored(ctx context.Context, tx store.Tx, units []unit) (map[string]*tally, error) {
	balances, err := l.Core.Payments.BalancesTx(ctx, tx, targets(units))
	if err != nil {
		return nil, err
	}
	out := make(map[string]*tally, len(units))
	for id, b := range balances {
		out[id] = newTally(b.Balance)
	}
	rows, err := db.Rows[struct {
		Account, Side string
		N             int64
		Amount        money.Amount
	}](ctx, tx, "reconcile a batch", `SELECT account, side, count(*) AS n, sum(amount)::INT8 AS amount FROM (
		SELECT account, side, amount FROM branch_history WHERE account = ANY($1::TEXT[])
		UNION ALL SELECT account, side, amount FROM branch_records WHERE account = ANY($1::TEXT[])
		UNION ALL SELECT account, 'session', 0 FROM branch_sessions WHERE account = ANY($1::TEXT[])
		UNION ALL SELECT account, 'subscription', 0 FROM published.subscriptions WHERE account = ANY($1::TEXT[])) AS u GROUP BY account, side`, targets(units))
	for _, r := range rows {
		out[r.Account].add(r.Side+"s", r.N, r.Amount)
	}
	return out, err
}

// add adds to a total.
func (r *Result) add(name string, old, made measure) error {
	i := slices.IndexFunc(r.Totals, func(t Total) bool { return t.Name == name })
	if i < 0 {
		i, r.Totals = len(r.Totals), append(r.Totals, Total{Name: name})
	}
	t := &r.Totals[i]
	if t.Old, t.New = t.Old+old.count, t.New+made.count; name == "subscriptions" || name == "sessions" {
		return nil
	}
	return errors.Join(addTo(&t.OldAmount, old.amount), addTo(&t.NewAmount, made.amount))
}

func addTo(text *string, amount money.Amount) error {
	if amount == 0 && *text != "" {
		return nil
	}
	sum, err := money.Parse(cmp.Or(*text, "0"))
	if err == nil {
		sum, err = money.Add(sum, amount)
	}
	if *text = sum.String(); err != nil {
		return conflict("the package's amounts are too large to add up", "check their unit, or extract a shorter history")
	}
	return nil
}

// problemLines counts and lists an account's problems.
func (r *Run) problemLines(u *unit) (lines []line) {
	for _, p := range u.problems {
		p.Account = u.ID
		r.Result.count(counter(p.Severity), 1)
		lines = append(lines, p.line())
	}
	return lines
}

// reconcile compares each account with what it has become. A wave's totals leave out the accounts that it held back.
func (r *Run) reconcile(units []unit, found map[string]*tally) (lines []line, err error) {
	for i := range units {
		u := &units[i]
		old, made := u.tally(u.Balance, len(u.subscriptions)), cmp.Or(found[u.target.ID], &tally{})
		a := AccountLine{Source: u.ID, Number: u.Number, Customer: u.Customer, Class: Equal, Old: u.Balance.String(), New: made[0].amount.String()}
		if k := slices.IndexFunc(u.problems, func(p Problem) bool { return p.Severity == Error }); k >= 0 {
			a.Class, a.Note = Blocked, u.problems[k].Message
		} else if r.Kind == KindWave {
			a.Account = u.target.ID
		}
		var differences Result
		for k, name := range measures {
			if a.Class != Blocked || r.Kind == KindDryRun {
				err = errors.Join(err, r.Result.add(name, old[k], made[k]))
			}
			if a.Class != Blocked && old[k] != made[k] {
				a.Class, err = Differs, errors.Join(err, differences.add(name, old[k], made[k]))
			}
		}
		a.Totals = differences.Totals
		r.Result.count(a.Class, 1)
		lines = append(append(lines, a.line()), r.problemLines(u)...)
	}
	return lines, err
}
