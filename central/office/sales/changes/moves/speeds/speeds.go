// Package speeds compares speed limits, for takeovers and for plan changes. A limit of 0 means unlimited.
package speeds

// tolerance is how many percent two equal speeds may be apart: a megabit is 1000 or 1024 kilobits.
const tolerance = 5

// Same reports whether two limits count as equal.
func Same(a, b int64) bool { return max(a-b, b-a) <= max(a, b)/100*tolerance }

// Falls reports whether a new limit is lower than an old one, beyond the tolerance.
func Falls(old, next int64) bool {
	return next != 0 && (old == 0 || next < old) && !Same(old, next)
}
