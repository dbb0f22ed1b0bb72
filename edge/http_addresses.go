package edge

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/edge/activity"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/pure/region/addrlist"
)

// addressListHandler serves a router its list. Whatever is in doubt is an error, so that the router keeps what it has.
func (n *Node) addressListHandler() http.HandlerFunc {
	routers, formats := settings.NewCache[addrlist.Settings](addrlist.Kind), addrlist.Formats()
	return func(w http.ResponseWriter, r *http.Request) {
		n.store.View(func(s *fsm.State) { routers.Refresh(s) })
		nas := r.PathValue("nas")
		router := routers.Get(nas)
		if !n.admitsRouter(r, router) {
			n.refuse(w, http.StatusUnauthorized,
				httpError{"unauthorized", "the token is wrong, or this NAS has no address list",
					"send Authorization: Bearer with the token from the NAS's page at the centre"})
			return
		}
		name := cmp.Or(r.URL.Query().Get("format"), formats[0].Name)
		i := slices.IndexFunc(formats, func(f addrlist.Format) bool { return f.Name == name })
		if i < 0 {
			n.badField(w, "format", "it is not known", "use json, nftables, routeros or libreqos")
			return
		}
		if err := n.sendAddressList(w, r, router, formats[i]); err != nil {
			n.refuse(w, http.StatusServiceUnavailable,
				httpError{"unavailable", err.Error(), "keep the last list, and ask another node"})
		}
	}
}

func (n *Node) sendAddressList(w http.ResponseWriter, r *http.Request, router *addrlist.Settings, f addrlist.Format) error {
	if err := cmp.Or(n.upToDate(r.Context()), n.partedFrom()); err != nil {
		return err
	}
	d, err := n.addresses.Get(n.store.View, r.PathValue("nas"), router, f, time.Now()) //meridian:wallclock
	if err != nil {
		return err
	}
	w.Header().Set("ETag", `"`+d.Tag+`"`)
	w.Header().Set("Cache-Control", "private, no-cache")
	if strings.Contains(r.Header.Get("If-None-Match"), d.Tag) { // a router's script may leave the quotes out
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	w.Header().Set("Content-Type", f.ContentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(d.Body)))
	_, _ = w.Write(d.Body) // the length tells the router of a broken transfer
	return nil
}

// admitsRouter checks a router's token. Wrong ones are throttled like those of staff. router may be nil.
func (n *Node) admitsRouter(r *http.Request, router *addrlist.Settings) bool {
	token := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	source, secret, now := sourceOf(r.RemoteAddr), sha256.Sum256([]byte(token)), time.Now() //meridian:wallclock
	if n.throttle.waits(source, secret, now) {
		n.pause(r.Context(), throttleDelay)
	}
	if router != nil && subtle.ConstantTimeCompare([]byte(addrlist.Hash(token)), []byte(router.TokenHash)) == 1 {
		n.throttle.succeeded(secret)
		return true
	}
	if count, log := n.throttle.failed(source, secret, now); log {
		n.logger.Warn("authentication failed", "from", r.RemoteAddr, "call", r.Pattern, "failures", count)
	}
	return false
}

func (n *Node) routersWithLists() (routers []string) {
	n.store.View(func(s *fsm.State) {
		s.EachSetting(addrlist.Kind, func(nas, _ string) { routers = append(routers, nas) })
	})
	slices.Sort(routers)
	return routers
}

// listsOverdue names the routers to which no node has sent their list for a while.
func (w *earlyWatch) listsOverdue(routers []string, nodes []nodeTraffic, now time.Time) error {
	fetched := map[string]time.Time{}
	var overdue []string
	for _, id := range routers {
		last := activity.NASCounts{ListFetched: cmp.Or(w.fetched[id], now)}
		for _, node := range nodes {
			last.Add(node.NAS[id])
		}
		if fetched[id] = last.ListFetched; now.Sub(last.ListFetched) > addrlist.FetchOverdue {
			overdue = append(overdue, id)
		}
	}
	if w.fetched = fetched; len(overdue) == 0 {
		return nil
	}
	return fmt.Errorf("not fetched for %.0f minutes: %.300s", addrlist.FetchOverdue.Minutes(), strings.Join(overdue, ", "))
}
