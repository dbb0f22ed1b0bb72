package api

import (
	"net/http"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// authenticate returns a request's user, and the secret that keys its idempotency record.
func (a *API) authenticate(r *http.Request) (access.Principal, string, error) {
	if a.gate != nil {
		user, err := a.gate(r)
		return user, a.localSecret, err
	}
	if user, ok := r.Context().Value(inProcess{}).(access.Principal); ok {
		return user, a.localSecret, nil
	}
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok {
		return access.Principal{}, "", fault.New(fault.Unauthenticated, "Authorization", "", "the request has no token",
			"send Authorization: Bearer with a valid token")
	}
	o, err := a.Access.Authenticate(r.Context(), token)
	if err != nil {
		return access.Principal{}, "", err
	}
	user, err := a.Access.Principal(r.Context(), o)
	return user, token, err
}
