package addon

import (
	"strings"

	"meridian/internal/pure/feed"
)

// Causes of an add-on's suspension, beside feed.PauseHoliday and feed.PauseDebt.
const (
	PlanUnpaid = "unpaid"
	PlanBarred = "barred"
)

// pausePrefix begins no order's id: the ids of pauses have no slash.
const pausePrefix = "plan/"

// Pause is how a region stores and reports that an add-on is suspended with a plan. since is in Unix seconds.
func Pause(plan, cause string, since int64) feed.Pause {
	return feed.Pause{Order: pausePrefix + plan, Cause: cause, Since: since}
}

// PlanOf returns the plan that a pause follows. It is not ok for a pause that was ordered.
func PlanOf(p feed.Pause) (plan string, ok bool) { return strings.CutPrefix(p.Order, pausePrefix) }

// MaxEnded is the most add-ons that a region ends with one order. The centre orders the end of any others.
const MaxEnded = 1000

const endedPrefix = "add-ons ended with it: "

// EndedText is what the result of an order says about the add-ons that ended with it, or "" if none did. The centre
// parses it, so it never changes.
func EndedText(ids []string) string {
	if len(ids) == 0 {
		return ""
	}
	return endedPrefix + strings.Join(ids, ", ")
}

// EndedIn returns the add-ons that the result of an order names.
func EndedIn(result string) []string {
	ids, ok := strings.CutPrefix(result, "executed: "+endedPrefix)
	if !ok {
		return nil
	}
	return strings.Split(ids, ", ")
}
