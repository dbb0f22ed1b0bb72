package live

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

// regionFilter returns the list of the user's regions. It fails if chosen is neither empty nor one of them.
func regionFilter(r *console.Request, chosen string) (web.Field, error) {
	var list api.List[RegionState]
	if err := r.Get("/v1/network/regions", &list); err != nil {
		return web.Field{}, err
	}
	field := web.Field{Name: "region", Label: web.T(r, "Region"), Options: []web.Option{}}
	for _, s := range list.Items {
		field.Options = append(field.Options, web.Option{Value: s.Name, Label: s.Name})
	}
	if chosen != "" && !slices.ContainsFunc(list.Items, func(s RegionState) bool { return s.Name == chosen }) {
		return field, fault.New(fault.NotFound, "region", chosen, web.T(r, "None of your regions has this name."), "")
	}
	return field, nil
}

func liveFilters(r *console.Request, searchLabel string) ([]web.Field, error) {
	region, err := regionFilter(r, r.Query("region"))
	filters := []web.Field{region, {Name: "nas", Label: "NAS", Code: true}}
	if r.Can(access.PersonalRead) {
		filters = slices.Insert(filters, 0, web.Field{Name: "q", Label: searchLabel, Type: "search"})
	}
	return filters, err
}

// loginCell links a login to its customer, if the user may search for customers.
func loginCell(r *console.Request, login, station string) web.Cell {
	c := web.Text(login).WithNote(station)
	if r.CanOpen(console.SearchPath) {
		c.Href = web.URL(console.SearchPath, "q", login)
	}
	return c
}

func bytesCell(r *console.Request, n uint64) web.Cell {
	return web.Cell{Text: web.Bytes(r, n), Export: strconv.FormatUint(n, 10), NoWrap: true}
}

func sessionColumns(r *console.Request) []web.Column[OpenSession] {
	personal := r.Can(access.PersonalRead)
	return []web.Column[OpenSession]{
		{Title: web.T(r, "Login"), Hide: !personal, Cell: func(s OpenSession) web.Cell { return loginCell(r, s.Login, "") }},
		{Title: web.T(r, "Address"), Hide: !personal, Cell: func(s OpenSession) web.Cell {
			all := strings.Fields(s.Address + " " + s.IPv6Address + " " + strings.Join(s.IPv6Prefixes, " "))
			if len(all) == 0 {
				return web.Cell{}
			}
			return web.Cell{Text: all[0], Code: true, Note: strings.Join(all[1:], ", "), Export: strings.Join(all, " ")}
		}},
		{Title: web.T(r, "Device"), Hide: !personal, Cell: func(s OpenSession) web.Cell { return web.ID(s.CallingStation) }},
		{Title: web.T(r, "Region"), Cell: func(s OpenSession) web.Cell { return web.ID(s.Region) }},
		{Title: "NAS", Cell: func(s OpenSession) web.Cell { return web.ID(s.NAS) }},
		{Title: web.T(r, "Started"), Cell: func(s OpenSession) web.Cell {
			c := web.TimeCell(r, s.Since)
			if personal {
				c.Href = web.URL(packetsPath, "region", s.Region, "nas", s.NAS, "id", s.ID, "since", s.Since.Format(time.RFC3339))
			}
			return c
		}},
		{Title: web.T(r, "Last update"), Cell: func(s OpenSession) web.Cell {
			c := web.TimeCell(r, s.Seen)
			c.Text = web.Ago(r, s.Seen)
			return c
		}},
		{Title: web.T(r, "Downloaded"), Numeric: true, Cell: func(s OpenSession) web.Cell { return bytesCell(r, s.Out) }},
		{Title: web.T(r, "Uploaded"), Numeric: true, Cell: func(s OpenSession) web.Cell { return bytesCell(r, s.In) }},
	}
}

func sessionsPage(r *console.Request) error {
	filters, err := liveFilters(r, web.T(r, "Login, IP, MAC or session id"))
	if err != nil {
		return err
	}
	var found OpenSessions
	return console.List[OpenSession]{
		Title: web.T(r, "Sessions"), Filters: filters, Live: refresh, Personal: true, Lead: sessionsLead(&found),
		Empty: web.T(r, "No session is open. The login log shows why subscribers cannot connect."),
		Fetch: func(query url.Values) (api.List[OpenSession], error) {
			found = OpenSessions{}
			err := r.Get("/v1/network/sessions?"+query.Encode(), &found)
			if err == nil && r.Query("export") != "" && len(found.Gaps) > 0 { // a file could not say that it is incomplete
				err = fault.New(fault.Unavailable, "", "", gapText(r, found.Gaps[0]), web.T(r, "Choose another region to export."))
			}
			return found.List, err
		},
		Columns: append(sessionColumns(r), web.Column[OpenSession]{Hide: !r.Can(access.SessionsDisconnect), Cell: func(s OpenSession) web.Cell {
			switch {
			case s.Disconnecting:
				return web.Tag(web.Neutral, web.T(r, "Disconnecting"))
			case s.Subscription == "":
				return web.Cell{}
			}
			return web.Link(web.T(r, "Disconnect"), web.URL(web.Path("/console/sessions", s.Subscription, "disconnect"), "region", s.Region))
		}}),
	}.Serve(r)
}

// disconnectPage ends all sessions of a subscription, and first shows them.
func disconnectPage(r *console.Request) error {
	subscription, back := r.Param("subscription"), web.URL("/console/sessions", "region", r.Query("region"))
	var result struct {
		Queued int `json:"queued"`
		Failed int `json:"failed"`
	}
	if r.Form.Confirmed() && r.Submit(web.Path("/v1/subscriptions", subscription, "disconnect"), nil, &result) {
		switch {
		case result.Failed > 0:
			return r.RedirectWith(back, web.Bad, web.N(r, result.Failed, "{n} session could not be disconnected. Check that its NAS has a CoA address.",
				"{n} sessions could not be disconnected. Check that their NAS has a CoA address."))
		case result.Queued == 0:
			return r.Redirect(back, web.T(r, "The session has already ended."))
		}
		return r.Redirect(back, web.T(r, "The NAS is being told to disconnect. A session leaves this list when the NAS confirms it."))
	}
	var open OpenSessions
	if err := r.Get(web.URL("/v1/network/sessions", "region", r.Query("region"), "q", subscription), &open); err != nil {
		return err
	}
	open.Items = slices.DeleteFunc(open.Items, func(s OpenSession) bool { return s.Subscription != subscription })
	return r.Render(web.T(r, "Disconnect"), disconnectView(r, open, back))
}

func loginsPage(r *console.Request) error {
	filters, err := liveFilters(r, web.T(r, "Login, MAC or address of the NAS"))
	if err != nil {
		return err
	}
	var found LoginAttempts
	return console.List[LoginAttempt]{
		Title: web.T(r, "Login log"), Live: refresh, NoExport: true, Lead: loginsLead(&found),
		Actions: []web.Action{{
			Label: web.T(r, "Follow a login"), Href: web.URL(packetsPath, "q", r.Query("q")), Hide: !r.Can(access.PersonalRead),
		}},
		Filters: append(filters, web.Field{Name: "refused", Label: web.T(r, "Only refusals"), Type: "checkbox"}),
		Empty:   web.T(r, "No login has reached the regions. Check the RADIUS settings of the NAS."),
		Fetch: func(query url.Values) (api.List[LoginAttempt], error) {
			query.Del("limit")
			err := r.Get("/v1/network/logins?"+query.Encode(), &found)
			return api.List[LoginAttempt]{Items: found.Items}, err
		},
		Columns: []web.Column[LoginAttempt]{
			{Title: web.T(r, "Time"), Cell: func(l LoginAttempt) web.Cell { return nocwords.Attempts(r, l.At, l.First, l.Count) }},
			{Title: web.T(r, "Login"), Hide: !r.Can(access.PersonalRead),
				Cell: func(l LoginAttempt) web.Cell { return loginCell(r, l.Login, l.CallingStation) }},
			{Title: web.T(r, "Result"), Cell: func(l LoginAttempt) web.Cell { return nocwords.Result(r, l.Result) }},
			{Title: web.T(r, "Reason"), Cell: func(l LoginAttempt) web.Cell { return web.Cell{Text: nocwords.Reason(r, l.Reason), Title: l.Message} }},
			{Title: "NAS", Cell: func(l LoginAttempt) web.Cell { return web.ID(cmp.Or(l.NAS, l.Source)) }},
			{Title: web.T(r, "Region"), Cell: func(l LoginAttempt) web.Cell { return web.ID(l.Region).WithNote(l.Node) }},
		},
	}.Serve(r)
}
