package moneytest

import "slices"

// This file states when a late fee is charged, and what takes it back.

// A late fee is a percentage of what is open some days after the due date.
const lateDays, latePercent = 7, 3

// lateFee remembers what the account owed when the fee was charged, and what has been learned about that day since.
type lateFee struct {
	of, note       *debt
	debts          []*debt // in the order in which they are paid
	open, credited map[*debt]amount
	timely         []*fund
}

// dun charges a late fee once for each debt that has been open for long enough. A deposit has none.
func (a *account) dun() {
	a.reviewLateFees()
	for _, d := range a.openDebts() {
		if !a.strict || d.dunned || d.kind == "deposit" || d.due+lateDays > a.today {
			continue
		}
		d.dunned = true
		sum := a.share(d.open, latePercent, 100, false)
		if sum == 0 {
			continue
		}
		f := &lateFee{of: d, open: map[*debt]amount{}, credited: map[*debt]amount{}}
		f.debts = slices.SortedStableFunc(slices.Values(a.debts), payOrder)
		for _, x := range f.debts {
			f.open[x] = x.open
		}
		f.note = a.debitNote(sum, 0, a.today)
		f.note.dunned = true
		d.lateAmount, d.lateFee = f.open[d], f.note
		a.lateFees = append(a.lateFees, f)
	}
}

// correct issues a credit note for days from one on, or for no particular days if that is 0. It counts as given before
// each late fee, except one that was charged before those days.
func (a *account) correct(d *debt, amounts map[*charge]amount, first day) {
	a.creditNote(d, amounts)
	for _, f := range a.lateFees {
		for line, sum := range amounts {
			if first <= max(f.note.issued, line.from) {
				f.credited[d] += sum
			}
		}
	}
	a.reviewDue = true
}

// receivedOn notes that a payment which is booked now had arrived on an earlier day.
func (a *account) receivedOn(on day, payment *fund) {
	for _, f := range a.lateFees {
		if on < f.note.issued {
			f.timely = append(f.timely, payment)
			a.reviewDue = true
		}
	}
	a.reviewLateFees()
}

// reviewLateFees credits what each fee exceeds the percentage of the amount that was really owed.
func (a *account) reviewLateFees() {
	if !a.reviewDue {
		return
	}
	for _, f := range a.lateFees {
		right := a.share(f.owed(), latePercent, 100, false)
		if back := min(f.note.total-f.note.credited-right, f.note.creditable()); back > 0 {
			a.correct(f.note, a.spread(f.note, back), 0)
		}
	}
	a.reviewDue = false
}

// owed is what would have been open on the fee's debt, had the payments and the credit notes come first.
func (f *lateFee) owed() amount {
	if f.credited[f.of] > 0 && f.of.credited >= f.of.total {
		return 0
	}
	var spare amount
	left := map[*debt]amount{}
	for _, d := range f.debts {
		left[d] = f.open[d] - f.credited[d]
	}
	for _, payment := range f.timely {
		spare += payment.free
		for d, sum := range payment.paid {
			if d.issued < f.note.issued {
				left[d] -= sum
			} else {
				spare += sum
			}
		}
	}
	for _, d := range f.debts {
		spare += max(-left[d], 0)
	}
	for _, d := range f.debts[:slices.Index(f.debts, f.of)] {
		spare = max(spare-max(left[d], 0), 0)
	}
	return max(left[f.of]-spare, 0)
}
