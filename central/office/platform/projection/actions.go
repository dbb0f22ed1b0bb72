package projection

import (
	"context"

	"meridian/central/base/store"
	"meridian/internal/pure/journal"
)

// ActionEntry is an entry of kind journal.KindAction.
type ActionEntry struct {
	journal.Entry
	Late bool // it is a late entry of an ended epoch
}

// ActionObserver runs in the projection's transaction. A rebuild gives it the same entries again.
type ActionObserver func(ctx context.Context, tx store.Tx, entries []ActionEntry) error

// OnActions names the observer of the regions' own actions. Call it while the server starts.
func (p *Projector) OnActions(o ActionObserver) { p.actionObserver = o }
