package contract

// ChangeLead is how many seconds before a renewal at midnight a plan change is made, so that it comes first.
const ChangeLead = 15 * 60

// ChangeTime returns when a plan change that is due at an instant is made. An unpaid service has no renewal to precede,
// so it waits for midnight. The new plan would otherwise be charged for the last minutes of the day before.
func (x *Position) ChangeTime(due int64) int64 {
	if _, second := x.Plan.Rating.Local(due + ChangeLead); second == 0 && x.Unpaid {
		return due + ChangeLead
	}
	return due
}
