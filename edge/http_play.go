package edge

import (
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/entitlement"
)

// playSeconds is how long a media server may rely on a permission before it asks again.
const playSeconds = 180

// playHandler answers "may this viewer watch?" as a Flussonic auth backend: 200 allows and 403 refuses. The key in the
// path authenticates the media server. It reads only this node's replica.
func (n *Node) playHandler() http.HandlerFunc {
	servers := settings.NewCache[entitlement.MediaServer](entitlement.KindServer)
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		n.store.View(func(s *fsm.State) { servers.Refresh(s) })
		hash := sha256.Sum256([]byte(r.PathValue("key")))
		for platform, server := range servers.All() {
			if subtle.ConstantTimeCompare(hash[:], server.KeyHash) == 1 {
				n.answerPlay(w, r.URL.Query(), platform, server)
				return
			}
		}
		n.refuse(w, http.StatusUnauthorized, httpError{"unauthorized", "no media server has this key",
			"add the media server under Settings, Partner platforms, and use the address shown there"})
	}
}

func (n *Node) answerPlay(w http.ResponseWriter, query url.Values, platform string, server *entitlement.MediaServer) {
	deny := func(code, message string) { n.refuse(w, http.StatusForbidden, httpError{Code: code, Message: message}) }
	token, ok := entitlement.ParseToken(query.Get("token"))
	var generation string
	if ok {
		n.store.View(func(s *fsm.State) {
			generation, _ = s.Setting(entitlement.KindToken, entitlement.TokenKey(platform, token.Subscription))
		})
	}
	if !ok || !server.Issued(token, generation) {
		deny("invalid_token", "the token is missing, wrong or replaced")
		return
	}
	var account []entitlement.Service
	n.store.View(func(s *fsm.State) { account, ok = servicesBeside(s, token.Subscription, server.HasAddOns()) })
	switch viewer, found := entitlement.Viewers(server.Grants, account)[token.Subscription]; {
	case !ok:
		n.refuse(w, http.StatusServiceUnavailable, httpError{"unavailable", "the region is starting", "ask again later"})
	case slices.ContainsFunc(account, func(s entitlement.Service) bool { return s.ID == token.Subscription && s.Terminated }):
		deny(entitlement.Terminated, "the subscription has ended")
	case !found:
		deny(entitlement.NotInPlan, "this region has no such subscription with packages on this platform")
	case viewer.Stopped != "":
		deny(viewer.Stopped, "the subscription has no service")
	case !server.Includes(viewer.Packages, query.Get("name")):
		deny("not_in_packages", "none of the viewer's packages has this stream")
	default:
		// The names keep Flussonic's spelling, which Header.Set would change.
		header := w.Header()
		for name, value := range map[string]string{"X-AuthDuration": strconv.Itoa(playSeconds), "X-UserId": token.Subscription} {
			header[name] = []string{value}
		}
		if viewer.Devices > 0 {
			header.Set("X-Max-Sessions", strconv.Itoa(viewer.Devices))
		}
		n.answer(w, map[string][]string{"packages": viewer.Packages})
	}
}

// servicesBeside describes a subscription, or all those of its account, by the facts that the centre gets too.
func servicesBeside(s *fsm.State, id string, all bool) (out []entitlement.Service, ready bool) {
	ids := []string{id}
	if all {
		if sub, ok := s.Subscription(id); ok {
			ids = s.SubscriptionIDs(sub.Account)
		}
	}
	fees, ready := s.Fees(ids)
	for i, fee := range fees.Subscriptions {
		sub, ok := s.Subscription(ids[i])
		if !ok {
			continue
		}
		unpaid := sub.Lapsed // a subscription that is moving has no fee status
		if fee != nil {
			unpaid = fee.UnpaidSince != 0 || fee.InDebt
		}
		out = append(out, entitlement.Service{ID: sub.ID, Offering: sub.Offering, Terminated: sub.Terminated, Barred: sub.Barred,
			Paused: len(sub.Pauses) > 0, Unpaid: unpaid})
	}
	return out, ready
}
