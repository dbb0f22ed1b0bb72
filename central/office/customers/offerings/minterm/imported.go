package minterm

import "time"

// Imported is a running term that was agreed in another billing system. It need not last whole months.
type Imported struct {
	MinimumTerm
	From, Until time.Time
}
