package console

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/setting/grant"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

// rowsShown is how many sessions or logins a page lists.
const rowsShown = 200

// sessionList is the response of GET /v1/sessions.
type sessionList struct {
	Sessions []openSession
	Total    int
}

type openSession struct {
	Garden                  bool
	Login, NAS, ID, Address string
	IPv6Address             string   `json:"ipv6_address"`
	IPv6Prefixes            []string `json:"ipv6_prefixes"`
	Station                 string   `json:"calling_station"`
	Since, Seen             time.Time
	In, Out                 uint64
	Disconnecting           bool
	MovedTo                 string `json:"moved_to"`
}

// loginLog is the response of GET /v1/logins.
type loginLog struct {
	Logins       []loginRecord
	More         bool
	MissingNodes []string `json:"missing_nodes"`
}

type loginRecord struct {
	At, First                                         time.Time
	Login, Result, Reason, Message, NAS, Source, Node string
	Station                                           string `json:"calling_station"`
	Count                                             uint64
}

// search tries the text of the search box as each filter in turn, until found reports a result. A text that is no
// valid value of a filter is skipped, so the API alone decides what an address looks like.
func (r *request) search(path string, filters []string, out any, found func() bool, fixed ...string) error {
	q := r.http.URL.Query()
	text := strings.TrimSpace(q.Get("q"))
	for _, filter := range filters {
		err := r.get(web.URL(path, append([]string{filter, text, "nas", strings.TrimSpace(q.Get("nas")), "limit", strconv.Itoa(rowsShown)}, fixed...)...), out)
		if code(err) != "invalid" && (err != nil || text == "" || found()) {
			return err
		}
	}
	return nil
}

func sessionsPage(r *request) error {
	var list sessionList
	if err := r.search("/v1/sessions", []string{"ip", "mac", "login", "id"}, &list, func() bool { return list.Total > 0 }); err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Sessions"), sessionsView(r, list))
}

func loginsPage(r *request) error {
	var log loginLog
	refused := strconv.FormatBool(r.http.URL.Query().Get("refused") == "true")
	if err := r.search("/v1/logins", []string{"ip", "mac", "login"}, &log, func() bool { return len(log.Logins) > 0 }, "refused", refused); err != nil {
		return err
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Login log"), loginsView(r, log))
}

func (s openSession) addresses() web.Cell {
	all := slices.DeleteFunc(append([]string{s.Address, s.IPv6Address}, s.IPv6Prefixes...), func(a string) bool { return a == "" })
	if len(all) == 0 {
		return web.Cell{}
	}
	return web.ID(all[0]).WithNote(strings.Join(all[1:], ", "))
}

func (r *request) sessionColumns() []web.Column[openSession] {
	ctx := r.ctx
	return []web.Column[openSession]{
		{Title: web.T(ctx, "Login"), Cell: func(s openSession) web.Cell {
			return web.Link(s.Login, web.URL(home+"logins", "q", s.Login)).WithNote(s.Station)
		}},
		{Title: web.T(ctx, "Address"), Cell: openSession.addresses},
		{Title: web.T(ctx, "NAS"), Cell: func(s openSession) web.Cell {
			nas := web.ID(cmp.Or(s.MovedTo, s.NAS))
			if s.Garden {
				return nas.WithNote(nocwords.Reason(ctx, "garden"))
			}
			return nas
		}},
		{Title: web.T(ctx, "Started"), Cell: func(s openSession) web.Cell {
			c := web.TimeCell(ctx, s.Since)
			c.Href = web.URL(packetsPath, "nas", s.NAS, "id", s.ID, "since", s.Since.Format(time.RFC3339))
			return c
		}},
		{Title: web.T(ctx, "Last update"), Cell: func(s openSession) web.Cell { return web.Text(web.Ago(ctx, s.Seen)) }},
		{Title: web.T(ctx, "Download"), Numeric: true, Cell: func(s openSession) web.Cell { return web.Text(web.Bytes(ctx, s.Out)) }},
		{Title: web.T(ctx, "Upload"), Numeric: true, Cell: func(s openSession) web.Cell { return web.Text(web.Bytes(ctx, s.In)) }},
		{Hide: !r.user.Can(grant.SessionsDisconnect), Cell: func(s openSession) web.Cell {
			c := web.Link(web.T(ctx, "Disconnect"), web.URL(home+"sessions/end", "nas", s.NAS, "id", s.ID, "since", s.Since.Format(time.RFC3339)))
			if s.Disconnecting {
				c.Note = web.T(ctx, "Already requested")
			}
			return c
		}},
	}
}

func (r *request) loginColumns() []web.Column[loginRecord] {
	ctx := r.ctx
	return []web.Column[loginRecord]{
		{Title: web.T(ctx, "Time"), Cell: func(l loginRecord) web.Cell { return nocwords.Attempts(ctx, l.At, l.First, l.Count) }},
		{Title: web.T(ctx, "Login"), Cell: func(l loginRecord) web.Cell {
			return web.Link(l.Login, web.URL(home+"sessions", "q", l.Login)).WithNote(l.Station)
		}},
		{Title: web.T(ctx, "Result"), Cell: func(l loginRecord) web.Cell { return nocwords.Result(ctx, l.Result) }},
		{Title: web.T(ctx, "Reason"), Cell: func(l loginRecord) web.Cell { return web.Cell{Text: nocwords.Reason(ctx, l.Reason), Title: l.Message} }},
		{Title: web.T(ctx, "NAS"), Cell: func(l loginRecord) web.Cell { return web.ID(cmp.Or(l.NAS, l.Source)) }},
		{Title: web.T(ctx, "Node"), Cell: func(l loginRecord) web.Cell { return web.ID(l.Node) }},
		{Hide: !r.mayRepair(grant.RegionsHelp) && !r.mayRepair(grant.NASWrite), Cell: func(l loginRecord) web.Cell { return r.repairLink(&l) }},
	}
}
