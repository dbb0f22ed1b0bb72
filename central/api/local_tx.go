package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// WriteTx runs the handler of a POST route in the caller's transaction, with a user's permissions and regions. path is
// the route's pattern, and id the value of its wildcard. out may be nil.
//
// It is for work that was approved and audited as a whole: it applies no amount limit, hides no field, and stores no
// audit row or response. After an error the caller must roll back.
func (a *API) WriteTx(ctx context.Context, tx store.Tx, user access.Principal, path, id string, in, out any) error {
	i := slices.IndexFunc(a.table, func(r *Route) bool { return r.Path == path && r.Method == http.MethodPost })
	if i < 0 || a.table[i].write == nil || a.table[i].DualApproval {
		return fmt.Errorf("POST %s is no write that one person can make", path)
	}
	route := a.table[i]
	body, err := json.Marshal(in)
	if err != nil {
		return fmt.Errorf("encode the request to %s: %w", path, err)
	}
	wildcards := map[string]string{"id": id}
	req := request{user: user, body: body, path: func(name string) string { return wildcards[name] }}
	if err := route.permit(user); err != nil {
		return err
	}
	if err := a.admit(ctx, tx, route, user, route.demandOf(req)); err != nil {
		return err
	}
	did, err := route.write(unmetered(access.WithPrincipal(ctx, user)), tx, req)
	switch {
	case err != nil:
		return err
	case did.second:
		return errTried
	case out == nil:
		return nil
	}
	if body, err = json.Marshal(did.after); err != nil {
		return fmt.Errorf("encode the response of %s: %w", path, err)
	}
	return json.Unmarshal(body, out)
}
