package console

import (
	"net/http"
	"strings"

	"meridian/internal/setting/packetlog"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

const packetsPath = home + "logins/packets"

// packetsPage follows a login, or shows one session.
func packetsPage(r *request) error {
	q := r.http.URL.Query()
	text, session := strings.TrimSpace(q.Get("q")), q.Get("id")
	var page packetlog.Page
	if text != "" || session != "" {
		path := web.URL("/v1/packets", "q", text, "nas", q.Get("nas"), "id", session, "since", q.Get("since"), "before", q.Get("after"))
		if err := r.get(path, &page); err != nil {
			return err
		}
	}
	title, list := web.T(r.ctx, "Session {id}", session), nocwords.PacketList{Packets: page.Packets, More: page.More}
	if session == "" {
		title = web.T(r.ctx, "Follow a login")
		list.Link = func(p packetlog.Packet) string {
			return web.URL(packetsPath, "nas", p.NAS, "id", p.Session, "since", nocwords.SessionStart(p))
		}
	}
	return r.render(http.StatusOK, title, packetsView(r, title, list, page.MissingNodes, text != "" || session != ""))
}
