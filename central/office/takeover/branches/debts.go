package branches

import (
	"slices"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/money"
)

// dueDates divides an account's debt by what its history says, oldest first. Payments are taken to have settled the
// oldest charges, so the debt is the newest ones:
//
//   - An unpaid invoice keeps its due date. Without one, it has the account's term from its date.
//   - Charges after the last invoice were not due yet, and get the account's term from now.
//   - The rest is due on the date that the account states, if any.
//   - Else it is divided by the months of its charges. Each part has been due since its oldest unpaid charge, and the
//     oldest part takes what is older than the history. Without charges the rest has no date.
func dueDates(debt money.Amount, entries []oldEntry, termDays int, stated, now time.Time, zone *time.Location) (parts []imports.DebtPart) {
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
	term := func(from time.Time) time.Time { return from.In(zone).AddDate(0, 0, termDays) }
	var unbilled money.Amount
	var invoiced time.Time
	for i := range entries {
		if e := &entries[i]; e.Side == invoice {
			due := e.Due
			if invoiced = later(invoiced, e.At); due.IsZero() {
				due = term(e.At)
			}
			add(e.Open, due, e.Reference)
		}
	}
	for i := range entries {
		if e := &entries[i]; e.Side == charge && !invoiced.IsZero() && e.At.After(invoiced) {
			unbilled += e.Amount
		}
	}
	add(unbilled, term(now), "")
	if !stated.IsZero() {
		add(rest, stated, "")
	}
	parts = append(parts, byMonth(rest, debt-rest, entries, zone)...)
	slices.SortStableFunc(parts, func(a, b imports.DebtPart) int { return a.Due.Compare(b.Due) })
	return parts
}

// byMonth divides a debt among the months of the newest charges, after those that make up the amount dated.
func byMonth(debt, dated money.Amount, newestFirst []oldEntry, zone *time.Location) (parts []imports.DebtPart) {
	var oldest time.Time
	for i := 0; i < len(newestFirst) && debt > 0; i++ {
		e := &newestFirst[i]
		if e.Side != charge || e.Amount <= 0 {
			continue
		}
		skipped := min(dated, e.Amount)
		amount := min(e.Amount-skipped, debt)
		if oldest, dated, debt = e.At.In(zone), dated-skipped, debt-amount; amount == 0 {
			continue
		}
		if n := len(parts) - 1; n >= 0 && parts[n].Due.Year() == oldest.Year() && parts[n].Due.Month() == oldest.Month() {
			amount, parts = amount+parts[n].Amount, parts[:n]
		}
		parts = append(parts, imports.DebtPart{Amount: amount, Due: oldest})
	}
	if len(parts) > 0 {
		parts[len(parts)-1].Amount += debt
	} else if debt > 0 && !oldest.IsZero() {
		parts = append(parts, imports.DebtPart{Amount: debt, Due: oldest})
	}
	return parts
}
