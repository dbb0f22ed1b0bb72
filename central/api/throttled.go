package api

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"
	"time"

	"meridian/central/base/fault"
)

// refuseToken reports a token that is not known to BadToken, whose refusal replaces err.
func (a *API) refuseToken(r *http.Request, err error) error {
	if a.BadToken == nil || r.Header.Get("Authorization") == "" || !fault.Is(err, fault.Unauthenticated) {
		return err
	}
	return cmp.Or(a.BadToken(r.Context(), clientOf(r)), err)
}

// setWait adds Retry-After to a response with status 429, if waiting helps.
func setWait(w http.ResponseWriter, err error) {
	var e interface{ RetryAfter() time.Duration }
	if errors.As(err, &e) {
		w.Header().Set("Retry-After", strconv.Itoa(int(e.RetryAfter().Seconds())+1))
	}
}
