package pages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

// packetsPath shows what the router sent.
const packetsPath = "/console/logins/packets"

func sessionsPage(r *console.Request) error {
	o, err := frame.Load(r, "service", r.Query("service"))
	if err != nil {
		return err
	}
	path := web.Path("/v1/customers", o.ID, "sessions")
	if r.Query("service") != "" && len(o.Services) == 1 {
		path = web.Path("/v1/subscriptions", o.Services[0].ID, "sessions")
	}
	type past = projection.Session
	personal := r.Can(access.PersonalRead)
	return console.List[past]{
		Title: web.Join(r, frame.Title(r, o), web.T(r, "Sessions")), Path: path, Header: frame.Top(r, o), Personal: true,
		Above: web.Group(liveCards(r, o), heading(web.T(r, "Past sessions"))),
		Empty: web.T(r, "No past sessions are recorded. A session appears here a few minutes after it ends."),
		Columns: []web.Column[past]{
			{Title: web.T(r, "Started"), Cell: func(s past) web.Cell {
				c := web.TimeCell(r, s.StartedAt)
				if personal && !s.OfFlows() {
					c.Href = web.URL(packetsPath, "region", s.Region, "nas", s.NAS, "id", s.SessionID, "since", s.StartedAt.UTC().Format(time.RFC3339))
				}
				return c
			}},
			{Title: web.T(r, "Duration"), Cell: func(s past) web.Cell { return durationCell(r, &s, personal) }},
			{Title: web.T(r, "Login"), Hide: !personal || o.Total < 2, Cell: func(s past) web.Cell { return web.ID(s.Login) }},
			{Title: web.T(r, "IP address"), Hide: !personal, Cell: func(s past) web.Cell { return web.ID(cmp.Or(s.IPv4, s.IPv6, s.IPv6Prefixes)) }},
			{Title: web.T(r, "MAC address"), Hide: !personal, Cell: func(s past) web.Cell { return web.ID(cmp.Or(s.MAC, s.CallingStation)) }},
			{Title: web.T(r, "NAS"), Cell: func(s past) web.Cell { return web.ID(s.NAS) }},
			{Title: web.T(r, "Download"), Numeric: true, Cell: func(s past) web.Cell { return bytesCell(r, s.BytesOut) }},
			{Title: web.T(r, "Upload"), Numeric: true, Cell: func(s past) web.Cell { return bytesCell(r, s.BytesIn) }},
			{Title: web.T(r, "How it ended"), Cell: func(s past) web.Cell {
				if s.OfFlows() {
					return web.Cell{}
				}
				return web.Text(endCause(r, s.Cause))
			}},
		},
	}.Serve(r)
}

// durationCell also tells calls, rating groups and traffic classes apart.
func durationCell(ctx context.Context, s *projection.Session, personal bool) web.Cell {
	cell := web.Text(web.Duration(ctx, time.Duration(s.Seconds)*time.Second))
	if s.OfFlows() {
		cell.Text = web.T(ctx, "From flows")
	}
	if s.Service != "internet" {
		cell.Note = s.Service
	}
	if personal && s.CalledStation != "" {
		cell.Note = web.Join(ctx, cell.Note, web.LTR(ctx, s.CalledStation))
	}
	return cell
}

func bytesCell[I int64 | uint64](ctx context.Context, n I) web.Cell {
	return web.Cell{Text: web.Bytes(ctx, n), Export: fmt.Sprint(n), NoWrap: true}
}

// endCause words an Acct-Terminate-Cause (RFC 2866 section 5.10).
func endCause(ctx context.Context, cause int64) string {
	switch cause {
	case 0:
		return ""
	case 1:
		return web.T(ctx, "By the customer")
	case 2, 3:
		return web.T(ctx, "Connection lost")
	case 4:
		return web.T(ctx, "Idle")
	case 5:
		return web.T(ctx, "Time limit")
	case 6:
		return web.T(ctx, "Disconnected")
	case 7, 11:
		return web.T(ctx, "NAS restarted")
	}
	return web.T(ctx, "By the network (cause {number})", web.Number(ctx, cause))
}

type openSession struct {
	status.Session
	service *status.Service
}

type refusedLogin struct {
	status.Refusal
	login string
}

// liveCards shows the open sessions and the refused logins of the listed services.
func liveCards(r *console.Request, o *status.Overview) templ.Component {
	var open []openSession
	var refused []refusedLogin
	empty, active := web.T(r, "No session is open."), o.Active()
	for i := range active {
		s := &active[i]
		for _, session := range s.Sessions {
			open = append(open, openSession{session, s})
		}
		for _, refusal := range s.Refusals {
			refused = append(refused, refusedLogin{refusal, s.Login})
		}
		if !s.Live {
			empty = web.T(r, "Open sessions are unknown, because the region does not respond.")
		}
	}
	slices.SortFunc(refused, func(a, b refusedLogin) int { return b.At.Compare(a.At) })
	oneLogin := o.Total < 2 || !r.Can(access.PersonalRead)
	return web.Group(
		when(r.Can(access.SessionsRead) && len(active) > 0, inside(web.Card(web.T(r, "Online now")), web.Table(openColumns(r, o, true), open, empty),
			when(o.Next != "", smallPrint(web.T(r, "Only the services on the first page of the overview are shown. Open a service to see its sessions."))))),
		when(len(refused) > 0, inside(web.Card(web.T(r, "Refused logins")), web.Table([]web.Column[refusedLogin]{
			{Title: web.T(r, "Last attempt"), Cell: func(x refusedLogin) web.Cell { return web.TimeCell(r, x.At) }},
			{Title: web.T(r, "Login"), Hide: oneLogin, Cell: func(x refusedLogin) web.Cell { return web.ID(x.login) }},
			{Title: web.T(r, "Reason"), Cell: func(x refusedLogin) web.Cell { return web.Text(frame.RefusalText(r, x.Refusal)) }},
			{Title: web.T(r, "NAS"), Cell: func(x refusedLogin) web.Cell { return web.ID(x.NAS) }},
			{Title: web.T(r, "Attempts"), Numeric: true, Cell: func(x refusedLogin) web.Cell { return web.Text(web.Number(r, x.Count)) }},
		}, refused, ""))))
}

func openColumns(r *console.Request, o *status.Overview, withAction bool) []web.Column[openSession] {
	personal := r.Can(access.PersonalRead)
	return []web.Column[openSession]{
		{Title: web.T(r, "Started"), Cell: func(s openSession) web.Cell {
			c := web.TimeCell(r, s.Since)
			if personal && r.Can(access.SessionsRead) {
				c.Href = web.URL(packetsPath, "region", s.service.Region, "q", s.service.ID)
			}
			return c
		}},
		{Title: web.T(r, "Login"), Hide: !personal || o.Total < 2, Cell: func(s openSession) web.Cell { return web.ID(s.service.Login) }},
		{Title: web.T(r, "IP address"), Hide: !personal, Cell: func(s openSession) web.Cell { return web.ID(s.Address).WithNote(s.MAC) }},
		{Title: web.T(r, "NAS"), Cell: func(s openSession) web.Cell { return web.ID(s.NAS) }},
		{Title: web.T(r, "Download"), Numeric: true, Cell: func(s openSession) web.Cell { return bytesCell(r, s.Download) }},
		{Title: web.T(r, "Upload"), Numeric: true, Cell: func(s openSession) web.Cell { return bytesCell(r, s.Upload) }},
		{Hide: !withAction || !r.Can(access.SessionsDisconnect), Cell: func(s openSession) web.Cell {
			return web.Link(web.T(r, "Disconnect"), frame.Link(o.ID, "disconnect", "service", s.service.ID))
		}},
	}
}
