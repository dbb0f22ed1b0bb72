package moneytest

import "slices"

// This file states how credits, refunds and carried days of one fee keep clear of each other.

// carryAway returns the value of a fee's days from an instant on. What credit notes have returned of it is owed again.
func (s *service) carryAway(f *runningFee, paid *charge, from instant) amount {
	value := f.worth(paid, from)
	money := charge{plan: paid.plan, exact: max(value-paid.value+paid.exact, 0)}
	lines, parts := []*charge{paid.line()}, []*charge{&money}
	if money.divide(); paid.parts != nil {
		lines, parts = paid.parts, money.parts
	}
	for i, line := range lines {
		if line.carried = parts[i].exact; line.debt != nil {
			s.owner.carriedLines = append(s.owner.carriedLines, line)
		}
	}
	return value
}

// uncarried is what is left of an invoiced line without the money that was carried away, with tax.
func (a *account) uncarried(line *charge) amount {
	if line.carried == 0 {
		return line.left
	}
	return line.left - a.share(line.billed, int64(line.carried/a.coin), int64(line.exact/a.coin), false)
}

// debitReused issues a debit note for each line of which more was carried away than was left, beyond rounding.
// A line that is credited in full stays so.
func (a *account) debitReused() {
	for _, line := range a.carriedLines {
		if sum := -a.uncarried(line); sum > a.coin && line.left > 0 {
			a.debitNote(sum, line.rate, a.today+termDays)
		}
	}
	a.carriedLines = nil
}

// reachesCarried reports whether a credit note would return money that was carried away. It may then be refused.
func (a *account) reachesCarried(amounts map[*charge]amount) bool {
	for line, sum := range amounts {
		if line.carried > 0 && sum > a.uncarried(line)-a.coin {
			return true
		}
	}
	return false
}

// creditedInFull reports whether nothing is left of a line of a kept fee. Staff then cannot carry it over.
func (s *service) creditedInFull() bool {
	spent := func(line *charge) bool { return line.debt != nil && line.exact > 0 && line.left <= 0 }
	return slices.ContainsFunc(s.kept(), func(f *runningFee) bool {
		return spent(f.paid) || slices.ContainsFunc(f.paid.parts, spent)
	})
}
