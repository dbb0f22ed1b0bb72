package eap

import (
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Sizes of an EAP packet, in octets. The largest leaves room for the RADIUS headers in an Ethernet frame.
const (
	minPacket     = 200
	defaultPacket = 1020 // RFC 3748 §3.1
	maxPacket     = 1300
)

var errAbandoned = errors.New("the conversation was abandoned")

// conversation is one login. Its protocol is written as sequential code, which crypto/tls needs, and runs as a
// coroutine: ask suspends it until the peer's next response.
type conversation struct {
	// Guarded by Server.mu.
	state, nas   string
	began, heard time.Time
	busy         bool

	// Owned by the Step that has set busy.
	policy     *Policy
	resume     func() (Reply, bool)
	stop       func()
	yield      func(Reply) bool
	roundsLeft int
	req        Request // the present one
	last       Reply
	id         byte // of the last EAP-Request
	user       string
	verdict    Verdict
}

func (c *conversation) step(req Request) Reply {
	if errors.Is(c.last.Err, ErrUndecided) {
		return c.last
	}
	if c.roundsLeft--; c.roundsLeft < 0 {
		return Reply{Outcome: Reject, Message: Failure(req.Message), User: c.user, Err: ErrLimit}
	}
	if c.last.Outcome == Challenge && len(req.Message) >= 2 && req.Message[1] != c.id {
		if req.Message[1] == c.id-1 { // the peer did not get the last request
			return c.last
		}
		return Reply{} // RFC 3748 §4.1
	}
	c.req = req
	c.last, _ = c.resume()
	c.req = Request{}
	return c.last
}

// run is the coroutine. Its last Reply ends the conversation.
func (c *conversation) run(yield func(Reply) bool) {
	c.yield = yield
	msk, err := c.authenticate()
	switch {
	case c.yield == nil:
	case errors.Is(err, ErrUndecided):
		yield(Reply{User: c.user, Err: err})
	case err != nil:
		yield(Reply{Outcome: Reject, Message: Failure(c.req.Message), User: c.user, Err: err})
	default:
		yield(Reply{Outcome: Accept, Message: packet(codeSuccess, c.id), MSK: msk, User: c.user, Attributes: c.verdict.Attributes})
	}
}

// ask sends an EAP-Request and returns the peer's response.
func (c *conversation) ask(method Method, data ...byte) (response, error) {
	c.id++
	message := packet(codeRequest, c.id, append([]byte{byte(method)}, data...)...)
	if c.yield == nil || !c.yield(Reply{Outcome: Challenge, Message: message, State: []byte(c.state)}) {
		c.yield = nil
		return response{}, errAbandoned
	}
	return parseResponse(c.req.Message)
}

// packetSize leaves room for the header of IEEE 802.1X (RFC 3579 §2.4).
func (c *conversation) packetSize() int {
	if c.req.MTU == 0 {
		return defaultPacket
	}
	return min(max(c.req.MTU-4, minPacket), maxPacket)
}

func (c *conversation) authenticate() (msk [64]byte, err error) {
	first, err := parseResponse(c.req.Message)
	if len(c.req.Message) == 0 {
		first, err = c.ask(typeIdentity)
	}
	if err != nil {
		return msk, err
	}
	if first.method != typeIdentity {
		return msk, fmt.Errorf("%w: a conversation must begin with an Identity", ErrMalformed)
	}
	c.id = first.id
	t, err := c.openTunnel()
	if err != nil {
		return msk, err
	}
	if msk, err = t.masterKey(); err != nil {
		return msk, err
	}
	if t.method == PEAP {
		return msk, c.peap(t)
	}
	return msk, c.ttls(t)
}

// openTunnel proposes methods until the peer takes one, and runs the TLS handshake.
func (c *conversation) openTunnel() (*tunnel, error) {
	for offered := c.policy.methods; len(offered) > 0; {
		method := offered[0]
		r, err := c.ask(method, flagStart)
		if err != nil {
			return nil, err
		}
		if r.method == typeNak {
			offered = slices.DeleteFunc(slices.Clone(offered[1:]), func(m Method) bool { return !slices.Contains(r.data, byte(m)) })
			continue
		}
		t := &tunnel{c: c, method: method}
		if err := t.receive(r); err != nil {
			return nil, err
		}
		t.tls = tls.Server(transport{t: t}, c.policy.tls)
		return t, t.failure(t.tls.Handshake()) //nolint:noctx // the conversation's time-outs end it
	}
	return nil, ErrMethod
}

// check hands the credential to the caller.
func (c *conversation) check(credential Credential) (err error) {
	c.user = credential.User
	if c.verdict, err = c.req.Check(credential); err != nil {
		return fmt.Errorf("%w: %w", ErrUndecided, err)
	}
	return nil
}
