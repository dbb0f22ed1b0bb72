package moves

// This file compares speed limits, for takeovers and for plan changes. A limit of 0 means unlimited.

// speedTolerance is how many percent two equal speeds may be apart: a megabit is 1000 or 1024 kilobits.
const speedTolerance = 5

// SameSpeed reports whether two limits count as equal.
func SameSpeed(a, b int64) bool { return max(a-b, b-a) <= max(a, b)/100*speedTolerance }

// SpeedFalls reports whether a new limit is lower than an old one, beyond the tolerance.
func SpeedFalls(old, next int64) bool {
	return next != 0 && (old == 0 || next < old) && !SameSpeed(old, next)
}
