package api

import (
	"context"
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/replication/identity"
)

func errNoEnrolment() error {
	return fault.New(fault.Conflict, "", "", "this centre does not enrol nodes",
		"set the enrolment keys in its configuration (meridian up and meridian init do), or configure the node manually")
}

// invite stores an invitation for one new node.
func (a *API) invite(ctx context.Context, tx store.Tx, c *Call, in inviteRequest) (enrolment.Invited, error) {
	if a.Enrolment == nil {
		return enrolment.Invited{}, errNoEnrolment()
	}
	invited, err := a.Enrolment.InviteTx(ctx, tx, c.User.Login, in.Region, in.Replaces, in.Hash)
	c.Object = "region/" + in.Region
	return invited, err
}

// getNodes lists the nodes that were enrolled in a region.
func (a *API) getNodes(ctx context.Context, _ *Call, in nodesQuery) (nodesResponse, error) {
	if a.Enrolment == nil {
		return nodesResponse{}, errNoEnrolment()
	}
	nodes, err := a.Enrolment.Nodes(ctx, in.Name)
	if err == nil && len(nodes) > 1 { // a region's only node cannot be removed
		a.Enrolment.MarkRemoved(ctx, in.Name, nodes)
	}
	return nodesResponse{Items: nodes}, err
}

// EnrolmentHandler serves the enrolment listener. Its callers are nodes, known by
// an invitation or by a client certificate that the listener has verified.
func (a *API) EnrolmentHandler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST "+enrolment.JoinPath, nodeCall(a, func(r *http.Request, in enrolment.JoinRequest) (any, error) {
		return a.Enrolment.Join(r.Context(), clientOf(r), in)
	}))
	mux.Handle("POST "+enrolment.AdmissionPath, nodeCall(a, func(r *http.Request, _ struct{}) (any, error) {
		who, err := a.callingNode(r)
		if err != nil {
			return nil, err
		}
		return a.Enrolment.Admit(r.Context(), who)
	}))
	mux.Handle("POST "+enrolment.RenewPath, nodeCall(a, func(r *http.Request, in enrolment.Addresses) (any, error) {
		if _, err := a.callingNode(r); err != nil {
			return nil, err
		}
		return a.Enrolment.RenewCertificate(r.Context(), r.TLS.PeerCertificates[0], in)
	}))
	return mux
}

func nodeCall[In any](a *API, serve func(*http.Request, In) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		var out any
		body, err := readBody(w, r, MaxBody)
		if err == nil {
			err = decode(body, &in)
		}
		if err == nil {
			out, err = serve(r, in)
		}
		if err != nil {
			a.fail(w, r, err)
			return
		}
		reply(w, http.StatusOK, out)
	}
}

// callingNode checks the certificate at every request, so an open connection outlives no revocation.
func (a *API) callingNode(r *http.Request) (identity.ID, error) {
	if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
		if who, err := identity.FromState(*r.TLS); err == nil && who.Node != "" {
			return who, a.Enrolment.CheckCertificate(r.Context(), r.TLS.PeerCertificates[0])
		}
	}
	return identity.ID{}, fault.New(fault.Unauthenticated, "", "", "the request has no node certificate",
		"connect with the certificate that meridian join obtained")
}
