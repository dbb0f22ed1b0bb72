package edge

import (
	"fmt"
	"net/http"

	"meridian/edge/fsm"
)

// findSubscription returns the subscription that has exactly the login in the query. It needs no centre.
func (n *Node) findSubscription(w http.ResponseWriter, r *http.Request) {
	login := r.URL.Query().Get("login")
	if login == "" {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", "the login is missing", "add ?login=LOGIN"})
		return
	}
	var view fsm.SubscriptionView
	var found bool
	n.store.View(func(s *fsm.State) { view, found = s.SubscriptionOfLogin(login) })
	if !found {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", fmt.Sprintf("no subscription of region %s has the login %q", n.cfg.Region, login),
			"check the spelling, or ask the subscriber's home region"})
		return
	}
	n.answer(w, visibleSubscription(r, view))
}
