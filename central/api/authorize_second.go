package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// DualApproval is the action of a proposal that holds a request to a route with Op.DualApproval. Its body is a HeldRequest.
const DualApproval = "dual_approval"

// errTried rolls back a request that was run only to report its mistakes at once.
var errTried = errors.New("the request needs a second person")

// changeByTwo stores a valid request as a proposal. While dual approval is waived, it also carries the request out.
func (a *API) changeByTwo(r *http.Request, route *Route, req request, record access.Answer) (access.Answer, error) {
	d := route.demandOf(req)
	var tried attempt
	answer, err := a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		if err := a.admit(ctx, tx, route, req.user, d); err != nil {
			return outcome{}, err
		}
		_, m, err := metered(ctx, tx, route, req, d.permission)
		if err != nil {
			return outcome{}, err
		}
		tried.meter = m
		return outcome{}, errTried
	})
	if !errors.Is(err, errTried) {
		return answer, err
	}
	return a.proposeRequest(r, route, req, record, d, tried)
}

// proposeRequest stores a request as a DualApproval proposal.
func (a *API) proposeRequest(
	r *http.Request, route *Route, req request, record access.Answer, d demand, tried attempt,
) (access.Answer, error) {
	held := heldOf(route, req)
	held.describe(route, d, tried)
	says := []string{route.Summary}
	for _, m := range pathParameter.FindAllStringSubmatch(route.Path, -1) {
		says[0] += ": " + req.path(m[1])
	}
	if d.summary != "" {
		says = []string{d.summary}
	} else if !route.DualApproval { // no page words these requests
		says = append(says, string(req.body))
	}
	body, err := json.Marshal(held)
	if err != nil {
		return access.Answer{}, fmt.Errorf("encode the request: %w", err)
	}
	return a.once(r, req, record, func(ctx context.Context, tx store.Tx, req request) (outcome, error) {
		p, did, err := a.propose(ctx, tx, req.call(), DualApproval, body, held.Field("reason"), says)
		if did != nil {
			return *did, err
		}
		return outcome{object: "proposal/" + p.ID, after: acceptedBody{proposalOf(p)}, accepted: true}, err
	})
}
