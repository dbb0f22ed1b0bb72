package radius

import "net/netip"

// MaxDevices is how many devices of one Shared client are remembered separately. Further ones share one memory.
const MaxDevices = 1 << 14

// device returns the state of one device of a Shared client.
func (c *clientState) device(source netip.Addr) *clientState {
	if st, ok := c.devices.Load(source); ok {
		return st.(*clientState)
	}
	if c.deviceCount.Load() >= MaxDevices {
		return c
	}
	st, loaded := c.devices.LoadOrStore(source, &clientState{})
	if !loaded {
		c.deviceCount.Add(1)
	}
	return st.(*clientState)
}

func (c *Client) overlaps() bool { return c.Overlap != nil && len(c.OldSecret) > 0 }

// usesOld reports whether the old secret is to be tried first.
func (ex *exchange) usesOld() bool {
	if ex.Client.overlaps() {
		return ex.Client.Overlap.UsesOld(ex.Source.Addr())
	}
	return len(ex.Client.OldSecret) > 0 && ex.state.usesOld.Load()
}

// doubts reports whether a retransmission may mean that the reply was signed with the wrong one of two secrets, and
// then chooses the other. Without Message-Authenticator only a PAP password that is checked proves a secret, so the
// first reply to any other login is a guess.
func (ex *exchange) doubts(reply []byte) bool {
	if ex.proven || !ex.Client.overlaps() {
		return false
	}
	ex.secret = ex.Client.Secret
	if sent, err := Parse(reply); err == nil && sent.VerifyResponse(ex.Client.Secret, ex.Authenticator) == nil {
		ex.secret = ex.Client.OldSecret
	}
	return true
}

// again discards the kept reply of a request, so that it is handled once more.
func (t *dupTable) again(k dupKey, authenticator [16]byte) (v verdict, serial uint64) {
	s := t.shard(k)
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.entries[k]
	if e == nil || !e.answered || e.authenticator != authenticator { // another worker was quicker
		return isInProgress, 0
	}
	s.unlink(e)
	e.answered, e.serial = false, t.serial.Add(1)
	return isNew, e.serial
}
