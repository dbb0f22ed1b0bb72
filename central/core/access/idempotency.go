package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// NewAnswer returns the idempotency record of a request, still without its response. target is
// the method and the URI.
//
// Bodies carry passwords, so both hashes are keyed by a secret that the database lacks. The one
// keyed by the token is all that earlier releases and servers without the audit key compare. The
// one keyed by the audit key, which may be nil, stays valid when the token is replaced.
func NewAnswer(auditKey *Key, user, token, key, target string, body []byte) Answer {
	mac := hmac.New(sha256.New, []byte(token))
	mac.Write([]byte(target + "\n"))
	mac.Write(body)
	a := Answer{Operator: user, Key: key, RequestHash: [32]byte(mac.Sum(nil))}
	if auditKey != nil {
		a.UserHash = [32]byte(auditKey.Sum("idempotency", []byte(user), []byte(key), []byte(target), body))
	}
	return a
}

// Replay returns the stored response of a repeated request, nil for a new request, and a conflict
// if the user has used the key for a different one.
func (s *Service) Replay(ctx context.Context, tx store.Tx, request Answer) (*Answer, error) {
	a, err := s.stores(tx).Answer(ctx, request.Operator, request.Key)
	bothKeyed := a.UserHash != [32]byte{} && request.UserHash != [32]byte{}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, nil //nolint:nilnil // as Answered
	case err != nil:
		return nil, fmt.Errorf("look the idempotency key up: %w", err)
	case a.RequestHash == request.RequestHash, bothKeyed && a.UserHash == request.UserHash:
		return &a, nil
	}
	remedy := "use a new key for a new request"
	if !bothKeyed {
		remedy += "; if you are repeating a request that you sent with an earlier token, it has already taken effect"
	}
	return nil, fault.New(fault.Conflict, "Idempotency-Key", request.Key, "this idempotency key was already used for a different request", remedy)
}
