package api

import (
	"context"

	"meridian/central/base/fault"
)

type awaitedBody struct {
	Region      string `json:"region"`
	ClosedUntil string `json:"closed_until,omitempty"` // absent while the region has closed no period
}

// getPeriod tells from which regions usage of an account from before an instant may still
// come: a bill of the period waits for them.
func (a *API) getPeriod(ctx context.Context, _ *Call, in periodQuery) (periodResponse, error) {
	until, err := parseInstant("until", in.Until)
	if err != nil {
		return periodResponse{}, err
	}
	if until == 0 {
		return periodResponse{}, fault.Bad("until", in.Until, "the end of the period is missing", "give a time such as 2026-12-01T00:00:00Z")
	}
	list, err := a.Regions.Awaits(ctx, in.ID, (until+999_999)/1_000_000)
	if err != nil {
		return periodResponse{}, err
	}
	awaits := make([]awaitedBody, len(list))
	for i, w := range list {
		awaits[i] = awaitedBody{w.Region, instant(w.ClosedUntil * 1e6)}
	}
	return periodResponse{Account: in.ID, Until: instant(until), Closed: len(awaits) == 0, Awaits: awaits}, nil
}
