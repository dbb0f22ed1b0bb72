package eap

import (
	"cmp"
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
	method     Method
	user       string
	verdict    Verdict
	refusal    error // of the credential
	abandoned  func(user string, why error)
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
	c.req, c.abandoned = req, req.Abandoned
	c.last, _ = c.resume()
	c.req = Request{}
	return c.last
}

// reportAbandoned tells the caller of a time-out, unless it was the server that fell silent.
func (c *conversation) reportAbandoned() {
	if c.abandoned != nil && !errors.Is(c.last.Err, ErrUndecided) {
		c.abandoned(c.user, cmp.Or(c.refusal, ErrAbandoned))
	}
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
		yield(Reply{Outcome: Reject, Message: Failure(c.req.Message), User: c.user, Err: cmp.Or(c.refusal, err)})
	default:
		yield(Reply{Outcome: Accept, Message: packet(codeSuccess, c.id), Method: c.method, MSK: msk, User: c.user, Attributes: c.verdict.Attributes})
	}
}

// ask sends an EAP-Request and returns the peer's response.
func (c *conversation) ask(method Method, data ...byte) (response, error) {
	c.id++
	message := packet(codeRequest, c.id, append([]byte{byte(method)}, data...)...)
	if c.yield == nil || !c.yield(Reply{Outcome: Challenge, Message: message, State: []byte(c.state)}) {
		c.yield = nil
		return response{}, ErrAbandoned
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
	var ch challenge
	r, err := c.negotiate(&ch)
	if err != nil {
		return msk, err
	}
	if c.method == MSCHAPv2 {
		err := c.mschap2(c.ask, ch, r)
		copy(msk[:], c.verdict.ReceiveKey[:])
		copy(msk[len(c.verdict.ReceiveKey):], c.verdict.SendKey[:])
		return msk, err
	}
	t, err := c.openTunnel(r)
	if err != nil {
		return msk, err
	}
	if msk, err = t.masterKey(); err != nil {
		return msk, err
	}
	switch c.method {
	case PEAP:
		return msk, c.peap(t)
	case TTLS:
		return msk, c.ttls(t)
	}
	return msk, c.certified(t)
}

// negotiate proposes methods until the peer takes one, and returns its first response. After a Nak, only the methods
// that it lists are proposed.
func (c *conversation) negotiate(ch *challenge) (response, error) {
	var wanted []byte
	for offered := c.policy.methods; len(offered) > 0; {
		opening := []byte{flagStart}
		if c.method = offered[0]; c.method == MSCHAPv2 {
			*ch = newChallenge(c.id + 1)
			opening = ch.request()
		}
		r, err := c.ask(c.method, opening...)
		if err != nil || r.method != typeNak {
			return r, err
		}
		wanted = r.data
		offered = slices.DeleteFunc(slices.Clone(offered[1:]), func(m Method) bool { return !slices.Contains(wanted, byte(m)) })
	}
	return response{}, fmt.Errorf("%w: the peer asks for the types %d", ErrMethod, wanted[:min(len(wanted), 16)])
}

// check hands the credential to the caller. It returns an error if the credential is not accepted.
func (c *conversation) check(credential Credential) (err error) {
	c.user = credential.User
	switch c.verdict, err = c.req.Check(credential); {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrUndecided, err)
	case !c.verdict.Accepted:
		c.refusal = errors.Join(ErrRefused, c.verdict.Why)
	}
	return c.refusal
}
