package aaa

import (
	"crypto/subtle"
	"errors"
	"runtime"
	"time"

	"meridian/internal/format/passhash"
	"meridian/radius"
	"meridian/radius/attr"
)

// A login with a slow hash is dropped as overload if so many others wait, or if it has waited so long.
const (
	maxSlowLogins = 1024
	maxSlowWait   = 5 * time.Second
)

var (
	errSlowHash = errors.New("the password's hash is too slow to check in a worker")
	errHashBusy = errors.New("too many logins wait for the check of a slow password hash")
)

// slowHashes keeps crypt hashes to half of the CPUs, so that they cannot hold up other requests.
type slowHashes struct{ waiting, running chan struct{} }

func newSlowHashes() slowHashes {
	return slowHashes{make(chan struct{}, maxSlowLogins), make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1))}
}

func matches(stored, given []byte) bool {
	if hash, hashed := passhash.Stored(stored); hashed {
		return hash.Matches(given)
	}
	return len(stored) > 0 && subtle.ConstantTimeCompare(given, stored) == 1
}

// checkPassword reports whether a password is the candidate's. It may block, so a RADIUS worker must not call it.
func (h *Handler) checkPassword(v *candidate, given []byte) (bool, error) {
	stored, err := h.credentials.passwords.open(v.found.Subscription, v.found.Password)
	if err != nil {
		return false, err
	}
	if hash, _ := passhash.Stored(stored); hash.Slow() {
		select {
		case h.credentials.slow.running <- struct{}{}:
			defer func() { <-h.credentials.slow.running }()
		case <-time.After(maxSlowWait):
			return false, errHashBusy
		}
	}
	return matches(stored, given), nil
}

// verifyPassword is verify for PAP and CHAP. After errSlowHash the caller goes on with verifySlowly.
func (h *Handler) verifyPassword(req *radius.Request, kind attr.CredentialKind, v *candidate) (Reject, error) {
	stored, err := h.credentials.passwords.open(v.found.Subscription, v.found.Password)
	var match bool
	switch hash, hashed := passhash.Stored(stored); {
	case err != nil:
		return 0, err
	case len(stored) == 0:
	case hash.MatchesAll():
		match = true
	case kind == attr.CredentialCHAP && hashed:
		return RejectNoHash, nil
	case kind == attr.CredentialCHAP:
		match, err = req.CheckCHAP(stored)
	case hash.Slow():
		return 0, errSlowHash
	default:
		match, err = req.CheckPAP(func(given []byte) bool { return matches(stored, given) })
	}
	return verdictOf(match, err), nil
}

func verdictOf(match bool, malformed error) Reject {
	switch {
	case malformed != nil:
		return RejectMalformed
	case !match:
		return RejectPassword
	}
	return verified
}

// verifySlowly checks and answers a PAP login in a goroutine of its own.
func (h *Handler) verifySlowly(req *radius.Request, w *radius.Responder, v candidate) {
	select {
	case h.credentials.slow.waiting <- struct{}{}:
	default:
		h.dropAuth(w, DropOverload)
		return
	}
	go func() {
		defer func() { <-h.credentials.slow.waiting }()
		var err error
		why := verdictOf(req.CheckPAP(func(given []byte) (match bool) {
			if err == nil {
				match, err = h.checkPassword(&v, given)
			}
			return match
		}))
		switch {
		case errors.Is(err, errHashBusy):
			h.dropAuth(w, DropOverload)
		case err != nil:
			h.notOpened(w, err)
		case why != verified:
			h.refuseStranger(req, w, why)
		default:
			h.admit(req, w, &v)
		}
	}()
}
