package change

import "meridian/internal/pure/feed"

// Correct is the action of a request with a Correction. No region gets it.
const Correct feed.Action = "correct"

// Mistake is a kind of action that can be corrected.
type Mistake string

// Mistakes.
const (
	WrongSale   Mistake = "sale"
	WrongChange Mistake = "plan_change"
	WrongPause  Mistake = "pause"
	WrongEnd    Mistake = "termination"
)

// Correction says what should have been done. The right plan is the request's Offering, and Reason says why. What is
// left empty stays as it was ordered.
type Correction struct {
	Mistake Mistake // the service's last action must be of this kind
	Undo    bool    // nothing should have been done
	Date    string  // the first day of a service, a plan or a pause, or the last day of a service that ends
	Until   string  // the day on which a pause ends
}
