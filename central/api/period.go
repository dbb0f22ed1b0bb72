package api

import (
	"net/http"
	"time"

	"meridian/central/base/fault"
)

type awaitedBody struct {
	Region      string `json:"region"`
	ClosedUntil string `json:"closed_until,omitempty"` // absent while the region has closed no period
}

// getPeriod tells from which regions usage of an account from before an instant may still
// come: a bill of the period waits for them.
func (a *API) getPeriod(r *http.Request) (any, error) {
	given := r.URL.Query().Get("until")
	until, err := parseInstant("until", given)
	if err != nil {
		return nil, err
	}
	if until == 0 {
		return nil, fault.Bad("until", given, "the end of the period is missing", "give a time such as 2026-12-01T00:00:00Z")
	}
	list, err := a.Regions.Awaits(r.Context(), r.PathValue("id"), (until+999_999)/1_000_000)
	if err != nil {
		return nil, err
	}
	awaits := make([]awaitedBody, len(list))
	for i, w := range list {
		awaits[i] = awaitedBody{w.Region, instant(w.ClosedUntil * 1e6)}
	}
	return map[string]any{"account": r.PathValue("id"), "until": time.UnixMicro(until).UTC().Format(time.RFC3339Nano), "closed": len(awaits) == 0, "awaits": awaits}, nil
}
