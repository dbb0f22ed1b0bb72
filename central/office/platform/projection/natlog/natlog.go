// Package natlog has the rows that the projections keep of what NAT devices report.
package natlog

import (
	"time"

	"meridian/internal/pure/journal"
)

// Margin is how far the clocks of a NAT device, a NAS and the source of a question may differ.
const Margin = 30 * time.Second

// Operations of an Event.
const (
	Allocated = int(journal.BlockAllocated)
	Released  = int(journal.BlockReleased)
	Held      = int(journal.BlockHeld)
	Ended     = Held + 1 // the block's RADIUS session has ended

	Translated = Ended + 1 // see journal.MarkTranslated
	Unread     = Ended + 2 // see journal.MarkUnread
)

// Event is a report about a block of one public address. A release without ports is of all blocks of its private
// address or session.
type Event struct {
	Region, NAS         string
	Private, SessionID  string // only RADIUS gives a session
	FirstPort, LastPort int    // LastPort is 0 if it was not reported
	At                  time.Time
	Op                  int
	Epoch, Seq, Place   int64 // in the ledger
	Timely              bool  // it reached the collector at about its own time
}

// OfAll reports whether the event names no ports.
func (e *Event) OfAll() bool { return e.FirstPort == 0 && e.LastPort == 0 }

// Ends reports whether the event ends a block.
func (e *Event) Ends() bool { return e.Op == Released || e.Op == Ended }

// Covers reports whether the port is in the block.
func (e *Event) Covers(port int) bool {
	return e.FirstPort <= port && port <= max(e.FirstPort, e.LastPort)
}

// Lateness is how long after its own time an event may reach the ledger's batch and still be timely.
const Lateness = 2 * time.Minute

// Span is a time in which a collector listened to an exporter, by the node's clock.
type Span struct {
	Seq      int64 // of its ledger entry
	From, To time.Time
	Unbroken bool
}

// Timely reports whether an event of the span arrived at about its own time. Only then do the node's clock and the
// device's say the same about how far the records reach.
func (s Span) Timely(at time.Time) bool {
	return !at.Before(s.To.Add(-Lateness)) && !at.After(s.To.Add(Margin))
}
