package suite_test

import (
	"fmt"
	"slices"
	"testing"
)

// The product no longer makes these mistakes, so the test writes the rows as 0.4.0 did.
func TestAssuranceListsImposedTermsAndWrongEntities(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.Post("/v1/entities", body{"id": "west", "name": "West", "regions": []string{"north"}}, nil)
	w.line("moved", "metered")
	w.line("signed", "metered")
	w.region = "south" // the default entity serves it
	w.line("other", "metered")
	w.pay("moved", "12")
	w.pay("signed", "13")
	w.pay("other", "14")
	w.Await("the payments are booked", func() bool {
		w.Get("/v1/books/periods", nil)
		return w.Number(`SELECT count(DISTINCT owner) FROM book_lines WHERE owner IN ('moved', 'signed', 'other')`) == 3
	})
	w.alter(`UPDATE book_lines SET region = ''
		WHERE source IN (SELECT source FROM book_lines WHERE owner IN ('moved', 'other'))`)

	// The journal stays listed, and a month-end entry moves its amount.
	var entry struct {
		Items []struct{ Region, Debit, Credit string }
	}
	w.Await("the month end is computed", func() bool {
		w.Get("/v1/books/journal?from=2020-01-01&through=2999-01-01&kind=month_end_entities&account=asset/cash", &entry)
		return len(entry.Items) > 0
	})
	w.Equal("the cash that is moved", fmt.Sprint(entry.Items), "[{ 0.00 12.00} {north 12.00 0.00}]")

	for number, name := range []string{"moved", "signed"} {
		w.alter(`INSERT INTO sales_orders (id, number, version, process, steps, state, step, owner, assignee, customer, account,
				subscription, region, lead, offering, created_at, due_at, activated_at, term_ends_at)
			VALUES ($1, $2, 1, 'plan_change', '{activation}', 'done', 'activation', '', '', $1, $1, $1, 'north', '', 'metered',
				$3, $3, $3, $4)`, name, number+1, w.day, w.day.AddDate(1, 0, 0))
	}
	w.alter(`INSERT INTO exit_fees (subscription, sales_order, amount, language, free_from)
		SELECT subscription, id, 120000000, 'en', term_ends_at FROM sales_orders`)
	w.alter(`INSERT INTO mass_rows (mass_change, unit, line, customer, account, subscription, region, currency, offering,
			target, state, note, sales_order)
		VALUES ('m', 'moved', 1, 'moved', 'moved', 'moved', 'north', 'EUR', 'home', 'metered', 'done', '', 'moved'),
			('m', 'signed', 2, 'signed', 'signed', 'signed', 'north', 'EUR', 'home', 'metered', 'skipped', '', '')`)

	var got []string
	for _, c := range w.run() {
		if c.Rule == "imposed-term" || c.Rule == "wrong-entity" {
			got = append(got, fmt.Sprint(c.Rule, " ", c.Subject, " ", c.Region, " ", c.Amount))
		}
	}
	slices.Sort(got)
	w.Equal("the cases", fmt.Sprint(got), "[imposed-term moved north 120.00 wrong-entity moved north 12.00]")
}
