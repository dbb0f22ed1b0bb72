package cdr

import (
	"strings"
	"time"
)

// Halves tells how a row takes part in Asterisk's Local channels. A call through one has two rows, which end together:
// that of the caller, whose dstchannel is NAME;1, and that of the onward call, whose channel is NAME;2.
type Halves struct {
	Into  string // the Local channel that the row's call enters, or ""
	OutOf string // the one that it comes out of, or ""
}

// Halves returns the row's Local channels.
func (r *Row) Halves() Halves {
	name := func(field, end string) string {
		if name, ok := strings.CutSuffix(r.Values[field], end); ok && strings.HasPrefix(name, "Local/") {
			return name
		}
		return ""
	}
	return Halves{Into: name(DstChannel, ";1"), OutOf: name(Channel, ";2")}
}

// Order sorts rows by the Local channel that they enter, the oldest first. Asterisk ends each name with a counter.
func (h Halves) Order() string { return h.Into[strings.LastIndexByte(h.Into, '-')+1:] }

// maxEndsApart is by how many seconds the ends of two halves may differ.
const maxEndsApart = 5

// IDs returns the session ids by which the halves of a subscription's call find each other, in any file and at any node.
// own has the row's ids, and the first is the one to charge it under. others has those that another half would have.
// Changing them would charge imported records again.
func (h Halves) IDs(r *Record, subscription string) (own, others []string) {
	id := func(channel string, shift int64) string {
		end := r.Start.Add(time.Duration(r.Seconds+shift) * time.Second)
		return "cdr-" + Digest(channel, subscription, end.Format(time.DateTime))
	}
	for _, side := range [...]struct{ name, this, other string }{{h.OutOf, ";2", ";1"}, {h.Into, ";1", ";2"}} {
		if side.name == "" {
			continue
		}
		own = append(own, id(side.name+side.this, 0))
		for shift := int64(-maxEndsApart); shift <= maxEndsApart; shift++ {
			others = append(others, id(side.name+side.other, shift))
		}
	}
	return own, others
}
