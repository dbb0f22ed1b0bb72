package journal

import "strings"

// Acted is the detail of what a threshold has given to a balance, or taken from it: entries
// of kind given and expired. Those that no threshold caused have the balance's name alone.
type Acted struct {
	Balance   string
	Threshold string // "" = none
}

const byThreshold = "; threshold "

// String writes "bundle; threshold used up".
func (a Acted) String() string {
	if a.Threshold == "" {
		return a.Balance
	}
	return a.Balance + byThreshold + a.Threshold
}

// ReadActed reads the detail of an entry of kind given or expired.
func ReadActed(detail string) (a Acted) {
	a.Balance, a.Threshold, _ = strings.Cut(detail, byThreshold)
	return a
}
