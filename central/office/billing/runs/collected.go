package runs

import (
	"context"
	"time"
)

// Collected says that the regions' usage up to an instant has arrived.
type Collected struct {
	Until    time.Time
	Accounts []string             // none for all
	Behind   map[string]time.Time // the regions that may still have some, each with the instant up to which it has none
}

// OnCollected names a function that books what the centre prices itself. It runs outside a transaction, before each run,
// preview and final invoice, and in CollectUsage. Call it while the server starts.
func (s *Service) OnCollected(book func(context.Context, Collected) error) { s.collected = book }
