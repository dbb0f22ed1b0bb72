package aaa

import (
	"net/netip"
	"sync"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/radius"
)

// signingStore keeps in the region's log which devices of one NAS sign their logins, so that every node knows it, also
// after a restart. It is a radius.SigningStore.
type signingStore struct {
	h        *Handler
	nas      string
	proposed sync.Map // the source addresses whose command is under way
}

// Signing implements radius.SigningStore.
func (x *signingStore) Signing(source netip.Addr) (known radius.Signing) {
	address := source.Unmap().String()
	x.h.log.View(func(s *fsm.State) {
		switch some, all := s.Signs(x.nas, address); {
		case all:
			known = radius.SignsAll
		case some:
			known = radius.SignsWithoutPassword
		}
	})
	return known
}

// Keep implements radius.SigningStore. If the command fails, the device's next signed login repeats it.
func (x *signingStore) Keep(source netip.Addr, shown radius.Signing) bool {
	if x.h.level() < command.LevelClosed {
		return false
	}
	if x.Signing(source) >= shown {
		return true
	}
	if _, underWay := x.proposed.LoadOrStore(source, nil); underWay {
		return false
	}
	c := &command.Signs{NAS: x.nas, Source: source.Unmap().String(), All: shown == radius.SignsAll}
	c.Meta = x.h.meta(time.Now()) //meridian:wallclock
	x.h.log.Propose(c, func(command.Result, error) { x.proposed.Delete(source) })
	return false
}
