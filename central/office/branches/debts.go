package branches

import (
	"slices"
	"time"

	"meridian/central/imports"
	"meridian/central/office/invoices"
	"meridian/internal/money"
)

// dueDates divides an account's debt by what its history says, oldest first. Payments are taken to have settled the
// oldest charges, so the debt is the newest ones:
//
//   - An unpaid invoice keeps its due date. Without one, it has the default term from its date.
//   - Charges after the last invoice were not due yet, and get the default term from now.
//   - The rest has been due since the oldest charge that is unpaid. Without charges it has no date.
func dueDates(debt money.Amount, entries []oldEntry, now time.Time, zone *time.Location) (parts []imports.DebtPart) {
	if debt <= 0 {
		return nil
	}
	entries = slices.SortedStableFunc(slices.Values(entries), func(a, b oldEntry) int { return b.At.Compare(a.At) })
	rest := debt
	add := func(amount money.Amount, due time.Time, number string) {
		if amount = min(amount, rest); amount > 0 {
			rest, parts = rest-amount, append(parts, imports.DebtPart{Amount: amount, Due: due.In(zone), Invoice: oneLine(number, maxText)})
		}
	}
	term := func(from time.Time) time.Time { return from.In(zone).AddDate(0, 0, invoices.DefaultTermDays) }
	var charged, unbilled money.Amount
	var invoiced, since time.Time
	for i := range entries {
		switch e := &entries[i]; {
		case e.Side == invoice:
			due := e.Due
			if invoiced = later(invoiced, e.At); due.IsZero() {
				due = term(e.At)
			}
			add(e.Open, due, e.Reference)
		case e.Side == charge && charged < debt:
			charged, since = charged+e.Amount, e.At
		}
	}
	for i := range entries {
		if e := &entries[i]; e.Side == charge && !invoiced.IsZero() && e.At.After(invoiced) {
			unbilled += e.Amount
		}
	}
	if add(unbilled, term(now), ""); !since.IsZero() {
		add(rest, since, "")
	}
	slices.SortStableFunc(parts, func(a, b imports.DebtPart) int { return a.Due.Compare(b.Due) })
	return parts
}
