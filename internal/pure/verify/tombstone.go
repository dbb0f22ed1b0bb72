package verify

import (
	"crypto/sha256"
	"encoding/binary"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
)

// EdgeTombstone is what a node remembers of a session that was closed some time ago:
// its counters, which are all in the ledger.
type EdgeTombstone struct {
	Key     uint64 // TombstoneKey
	Start   int64  // Unix seconds
	In, Out uint64
	Seconds int64
	Sale    bool // of events; it has no counters
}

// TombstoneKey names NAS and Acct-Session-Id in a tombstone: the first 64 bits of the
// SHA-256 of both with their lengths.
func TombstoneKey(nas, id string) uint64 {
	w := canon.Writer{B: make([]byte, 0, 64)}
	w.String(nas)
	w.String(id)
	h := sha256.Sum256(w.B)
	return binary.BigEndian.Uint64(h[:])
}

func (t *EdgeTombstone) counters() Counters {
	return Counters{In: t.In, Out: t.Out, Seconds: t.Seconds}
}

// compareTombstones holds what a node remembers of closed sessions against the ledger:
// no less than was cut of them, or it would be charged again, and no more than was cut
// or recorded in quarantine, or it would be lost.
func (w *walk) compareTombstones(r *report) {
	if len(r.Tombstones) == 0 {
		return
	}
	type place struct {
		key   uint64
		start int64
	}
	of := make(map[place]journal.SessionKey, len(w.sessions))
	for k := range w.sessions {
		of[place{TombstoneKey(k.NAS, k.ID), k.Start}] = k
	}
	v := &w.a.v2
	for i := range r.Tombstones {
		t := &r.Tombstones[i]
		if t.Sale {
			continue
		}
		v.checked++
		var have ledgerSession
		k, known := of[place{t.Key, t.Start}]
		if known {
			have = *w.sessions[k]
		}
		most := have.counters
		most.raise(have.quarantined)
		if c := t.counters(); c.In < have.counters.In || c.Out < have.counters.Out || c.Seconds < have.counters.Seconds || c.In > most.In || c.Out > most.Out || c.Seconds > most.Seconds {
			v.fail("closed session %s (%016x from %d on) is remembered at %s with %d/%d octets and %d s, the ledger has %d/%d and %d s: usage is lost or may be counted twice",
				k, t.Key, t.Start, r.label, c.In, c.Out, c.Seconds, most.In, most.Out, most.Seconds)
		}
	}
}

// keepTombstones hands over closed sessions that no entry names: they had no usage.
func (w *walk) keepTombstones(r *report) {
	of := make(map[uint64][]*EdgeTombstone, len(r.Tombstones))
	for i := range r.Tombstones {
		t := &r.Tombstones[i]
		of[t.Key] = append(of[t.Key], t)
	}
	for _, s := range w.a.witness.Sessions {
		for _, t := range of[TombstoneKey(s.Key.NAS, s.Key.ID)] {
			k := journal.SessionKey{NAS: s.Key.NAS, ID: s.Key.ID, Start: t.Start}
			if w.sessions[k] == nil && w.a.witness.find(k) == s {
				w.a.reached[k.NAS] = true
				w.a.keepRecord(s, t.counters(), Counters{}, false)
			}
		}
	}
}
