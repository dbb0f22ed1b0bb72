package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/customers/records/payref"
	"meridian/internal/takeover/pack"
)

// A contract number that another branch has too stops nothing, because an agent or a bank account can belong to a branch,
// and all others refuse the number. One that is an account's own number in Meridian, or that the branch has twice, takes
// a way of paying from a customer, so it needs a waiver.

// numberUse says who else has a contract number.
type numberUse struct {
	taken  bool   // by an account as its number or id, or by another contract of the same branch
	branch string // another branch that has it
}

// otherUses looks the contract numbers up outside the branch.
func (w *worker) otherUses(ctx context.Context, numbers []string) (map[string]numberUse, error) {
	numbers = slices.DeleteFunc(numbers, func(n string) bool { return n == "" })
	values := db.Column(numbers, func(text string) int64 {
		if n, ok := normal.AccountNumber(strings.TrimLeft(text, "0")); ok {
			return n
		}
		return 0
	})
	return store.Read(ctx, w.DB, "branches.numbers", func(ctx context.Context, tx store.Tx) (map[string]numberUse, error) {
		taken, err := db.Values[string](ctx, tx, "find taken numbers", `SELECT id FROM published.accounts WHERE id = ANY($1::TEXT[])
			UNION ALL SELECT t.written FROM unnest($1::TEXT[], $2::INT8[]) AS t (written, number)
				WHERE t.number <> 0 AND (SELECT a.id FROM published.accounts AS a WHERE a.number = t.number) IS NOT NULL`,
			numbers, values)
		if err != nil {
			return nil, err
		}
		index, err := payref.Load(ctx, tx, db.Column(numbers, payref.Digits))
		uses, isTaken := map[string]numberUse{}, setOf(taken)
		for _, number := range numbers {
			use := numberUse{taken: isTaken[number]}
			for _, n := range index.Contracts(number) {
				if n.Branch != w.branch.ID {
					use.branch = n.Branch
				}
			}
			uses[number] = use
		}
		return uses, err
	})
}

// mapNumbers lists the collisions of contract numbers, and stores the numbers of the accounts that have yet to move.
func (w *worker) mapNumbers(ctx context.Context, past *past, others *otherPackages) error {
	seen := map[string]bool{}
	err := inBatches(ctx, w.pack, func(rows []pack.Account) error {
		uses, err := w.otherUses(ctx, db.Column(rows, func(a pack.Account) string { return a.Number }))
		if err != nil {
			return err
		}
		var lines []line
		var awaited []string
		for _, a := range rows {
			use, waits := uses[a.Number], past.moved[a.ID] == ""
			other := cmp.Or(use.branch, others.numbers[a.Number])
			c := Collision{Number: a.Number, Blocked: use.taken || seen[a.Number], Branch: other}
			if waits && (c.Blocked || c.Branch != "") {
				lines = append(lines, line{list: collisionList, subjects: subject("account", a.ID), value: c})
			}
			if mayPay := !isClosed(&a, w.pack) || a.Balance < 0; waits && mayPay {
				awaited = append(awaited, a.Number)
			}
			seen[strings.Clone(a.Number)] = a.Number != ""
		}
		if err := w.fenced(ctx, func(ctx context.Context, tx store.Tx) error { return w.awaitNumbers(ctx, tx, awaited) }); err != nil {
			return err
		}
		w.run.Result.count(collisionList, len(lines))
		return w.emit(ctx, lines...)
	})
	if err != nil {
		return err
	}
	return w.forgetEarlierNumbers(ctx)
}

// awaitNumbers stores the contract numbers of accounts that are in the old system.
func (w *worker) awaitNumbers(ctx context.Context, tx store.Tx, numbers []string) error {
	numbers = slices.DeleteFunc(slices.Sorted(slices.Values(numbers)), func(n string) bool { return n == "" || len(n) > maxText })
	numbers = slices.Compact(numbers)
	_, err := db.Exec(ctx, tx, "store awaited numbers", `INSERT INTO branch_awaited_numbers (digits, number, branch, package)
		SELECT digits, number, $3::TEXT, $4::INT8 FROM unnest($1::TEXT[], $2::TEXT[]) AS t (digits, number)
		ON CONFLICT (digits, number, branch) DO UPDATE SET package = excluded.package`,
		db.Column(numbers, payref.Digits), numbers, w.branch.ID, w.run.Package)
	return err
}

// forgetEarlierNumbers deletes the awaited numbers that the newest package lacks.
func (w *worker) forgetEarlierNumbers(ctx context.Context) (err error) {
	for deleted := int64(batchRows); deleted == batchRows && err == nil; {
		err = w.fenced(ctx, func(ctx context.Context, tx store.Tx) (err error) {
			deleted, err = db.Exec(ctx, tx, "delete awaited numbers", `DELETE FROM branch_awaited_numbers
				WHERE branch = $1 AND (digits, number) IN (SELECT digits, number FROM branch_awaited_numbers
					WHERE branch = $1 AND package < $2 LIMIT $3)`, w.branch.ID, w.run.Package, batchRows)
			return err
		})
	}
	return err
}

// arriveNumbers deletes the awaited numbers of accounts that move.
func (l *loader) arriveNumbers(ctx context.Context, tx store.Tx, units []unit) error {
	numbers := db.Column(units, func(u unit) string { return u.Number })
	_, err := db.Exec(ctx, tx, "delete the numbers of moved accounts", `DELETE FROM branch_awaited_numbers
		WHERE digits = ANY($1::TEXT[]) AND number = ANY($2::TEXT[]) AND branch = $3`,
		db.Column(numbers, payref.Digits), numbers, l.branch.ID)
	return err
}

// markNumbers sets numberUse of the accounts that the run loads.
func (l *loader) markNumbers(ctx context.Context, units []unit) error {
	var numbers []string
	for i := range units {
		if l.chosen[units[i].position] {
			numbers = append(numbers, units[i].Number)
		}
	}
	uses, err := l.otherUses(ctx, numbers)
	for i := range units {
		u := &units[i]
		u.numberUse = uses[u.Number]
		u.numberUse.taken = u.numberUse.taken || u.Number != "" && l.numbers[u.Number] > 1
	}
	return err
}
