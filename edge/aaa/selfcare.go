package aaa

import (
	"meridian/edge/fsm"
	"meridian/internal/format/passhash"
)

// ProvesSubscriber reports whether a password is that of a login, also while the subscriber is blocked. A password
// that anybody could know proves nothing: one that is the login, or a login that takes any. It may block.
func (h *Handler) ProvesSubscriber(login, password string) (bool, error) {
	var v candidate
	h.log.View(func(s *fsm.State) { v.found = s.FindLogin(login, "", "") })
	if len(v.found.Password) == 0 || password == login {
		return false, nil
	}
	stored, err := h.credentials.passwords.open(v.found.Subscription, v.found.Password)
	if hash, _ := passhash.Stored(stored); err != nil || hash.MatchesAll() {
		return false, err
	}
	return h.checkPassword(&v, []byte(password))
}
