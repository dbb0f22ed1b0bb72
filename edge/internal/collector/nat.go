package collector

import (
	"cmp"
	"net/netip"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// Limits of one NAS in a round.
const (
	maxEvents = 200_000 // further ones are dropped
	maxSpans  = 100     // the last one takes all further breaks
)

// Limits of the streams with events of one NAS.
const (
	maxNATStreams = 1024 // the events of further ones are never complete
	streamLife    = 3600 // seconds, of one that is silent
)

// natLog has the port-block events of a NAS in one round, in spans of time that say whether an event may be missing.
type natLog struct {
	used   bool // the NAS has sent such events
	spans  []journal.PortBlocks
	events int
	to     int64 // how far the spans reach, Unix seconds
	broken bool  // something may be missing since then

	streams map[natStream]int64 // that carry events, with the arrival of their last datagram
	current natStream           // of the last datagram
	arrived int64
}

type natStream struct {
	device netip.Addr
	streamKey
}

// reach returns how far the events are known after a datagram. A loss shows only in the next datagram of the same stream,
// so this is as far as the slowest stream with events has been heard.
func (l *natLog) reach(from natStream, at int64) int64 {
	l.current, l.arrived = from, at
	if _, carries := l.streams[from]; carries {
		l.streams[from] = at
	} else if len(l.streams) > 0 {
		return l.to
	}
	slowest := at
	for key, heard := range l.streams {
		if at-heard > streamLife {
			delete(l.streams, key)
			l.broken = true
		} else {
			slowest = min(slowest, heard)
		}
	}
	return slowest
}

// hear extends the last span to a datagram. After a break, a span without events stands for what is missing.
func (l *natLog) hear(at int64) {
	open := func(unbroken bool) {
		l.spans = append(l.spans, journal.PortBlocks{From: cmp.Or(l.to, at), To: at, Unbroken: unbroken})
		l.to = at
	}
	switch at = max(at, l.to); {
	case l.broken && len(l.spans) >= maxSpans:
		l.spoil()
	case l.broken:
		open(false)
		open(true)
	case len(l.spans) == 0:
		open(true)
	}
	l.spans[len(l.spans)-1].To, l.to, l.broken = at, at, false
}

// spoil says that the last datagram's events are incomplete, out of order or wrongly dated.
func (l *natLog) spoil() { l.spans[len(l.spans)-1].Unbroken, l.broken = false, true }

// add returns 1 if the event is dropped.
func (l *natLog) add(r *record, k *clock) (dropped uint64) {
	if l.streams == nil {
		l.streams = map[natStream]int64{}
	}
	if _, known := l.streams[l.current]; known || len(l.streams) < maxNATStreams {
		l.streams[l.current] = l.arrived
	} else {
		l.spoil()
	}
	allocates := r.event == blockAllocated
	if l.used = true; l.events == maxEvents || allocates && (!r.natSource.IsValid() || !r.source.IsValid() || r.first == 0) {
		l.spoil()
		return 1
	}
	x := journal.BlockEvent{Op: journal.BlockReleased, First: r.first, Last: r.last, At: k.dateEvent(r.end)}
	if allocates {
		x.Op = journal.BlockAllocated
	}
	if x.At < l.arrived-oldestFlow {
		l.spoil()
	}
	if r.natSource.IsValid() {
		x.Public = r.natSource.String()
	}
	if r.source.IsValid() {
		x.Private = r.source.String()
	}
	span := &l.spans[len(l.spans)-1]
	span.Events = append(span.Events, x)
	l.events++
	return 0
}

// close ends the round. A part of a span ends at the next part's first event, because it may be all that gets through.
func (l *natLog) close(nas string) (parts []*command.PortBlocks) {
	spans := l.spans
	if l.spans, l.events = nil, 0; !l.used {
		return nil
	}
	for _, span := range spans {
		for span.NAS = nas; len(span.Events) > command.MaxFlowItems; span.Events = span.Events[command.MaxFlowItems:] {
			part := span
			part.Events, part.To = span.Events[:command.MaxFlowItems], min(max(span.Events[command.MaxFlowItems].At, span.From), span.To)
			parts = append(parts, &command.PortBlocks{Blocks: part})
		}
		parts = append(parts, &command.PortBlocks{Blocks: span})
	}
	return parts
}
