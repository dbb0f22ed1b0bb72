package iplookup

import (
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// lookupPage looks up only on a POST, because every lookup is audited. A link may fill in ip, port and at.
func lookupPage(r *console.Request) error {
	var result *Lookup
	if f := r.Form; !r.Submitted() {
		f.Set("ip", r.Query("ip"))
		f.Set("port", r.Query("port"))
		f.Set("at", r.Query("at"))
	} else {
		query := url.Values{"ip": {f.Get("ip")}, "reason": {f.Get("reason")}}
		if at, ok := parseTime(f.Get("at"), web.LocaleOf(r).Zone); ok {
			query.Set("at", at.Format(time.RFC3339))
		} else if f.Get("at") != "" {
			f.Fail("at", web.T(r, "Enter a date and a time, such as {example}.", web.LTR(r, "2026-12-01 21:40:05")))
		}
		if port := web.Bind(r, f, struct {
			Port *int `json:"port"`
		}{}).Port; port != nil {
			query.Set("port", strconv.Itoa(*port))
		}
		var found Lookup
		if f.Require(r, "ip") && !f.Failed() && r.Check(r.Get("/v1/ip-lookup?"+query.Encode(), &found)) {
			result = &found
		}
	}
	return r.Render(web.T(r, "IP lookup"), lookupView(r.Form, result, holderColumns(r, result)))
}

// parseTime reads a time as abuse reports write it: with or without seconds, and in zone unless it
// ends with an offset, Z, UTC or GMT. Other zone names are ambiguous and refused.
func parseTime(text string, zone *time.Location) (time.Time, bool) {
	text = strings.NewReplacer("UTC", "Z", "GMT", "Z", "T", " ").Replace(strings.ToUpper(text))
	date, clock, _ := strings.Cut(text, " ")
	text = date + " " + strings.ReplaceAll(clock, " ", "")
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04"} {
		for _, offset := range []string{"", "Z07:00", "Z0700", "Z07"} {
			if t, err := time.ParseInLocation(layout+offset, text, zone); err == nil {
				return t, true
			}
		}
	}
	return time.Time{}, false
}

func exactTime(ctx context.Context, t *time.Time) web.Cell {
	if t == nil {
		return web.Cell{}
	}
	cell := web.TimeCell(ctx, *t)
	cell.Text = web.Timestamp(ctx, *t)
	return cell
}

func holderColumns(r *console.Request, l *Lookup) []web.Column[Holder] {
	return []web.Column[Holder]{
		{Title: web.T(r, "Customer"), Cell: func(h Holder) web.Cell {
			cell := web.Cell{Text: h.Name, Note: h.Login}
			switch {
			case h.Customer == "":
				cell.Text = web.T(r, "Unknown login")
			case h.Name == "":
				cell.Text = h.Customer
			}
			if h.Customer != "" && r.Can(access.CustomersRead) {
				cell.Href = web.Path("/console/customers", h.Customer)
			}
			return cell
		}},
		{Title: web.T(r, "Evidence"), Cell: func(h Holder) web.Cell {
			if h.Match == Probable && (h.NAT != nil || len(l.Doubts) > 0) {
				return web.Tag(web.Warn, web.T(r, "Probable")).WithNote(web.T(r, "See the reasons above"))
			}
			return map[Match]web.Cell{
				Ambiguous: web.Tag(web.Warn, web.T(r, "Ambiguous")).WithNote(web.T(r, "Shared this address")),
				Confirmed: web.Tag(web.OK, web.T(r, "Confirmed")).WithNote(web.T(r, "Accounting covers this time")),
				Probable:  web.Tag(web.Warn, web.T(r, "Probable")).WithNote(web.T(r, "Last reported earlier, no end known")),
				Assigned:  web.Tag(web.Info, web.T(r, "Fixed address")).WithNote(web.T(r, "Assigned then, no session found")),
			}[h.Match]
		}},
		{Title: web.T(r, "Address"), Cell: func(h Holder) web.Cell {
			address, bits, _ := strings.Cut(h.Network, "/")
			if bits == "128" || bits == "32" && !strings.Contains(address, ":") {
				return web.ID(address).WithNote(h.Region)
			}
			return web.ID(h.Network).WithNote(h.Region)
		}},
		{Title: web.T(r, "First seen"), Cell: func(h Holder) web.Cell { return exactTime(r, h.From) }},
		{Title: web.T(r, "Last seen"), Cell: func(h Holder) web.Cell {
			if h.Online {
				return exactTime(r, h.To).WithNote(web.T(r, "Online now"))
			}
			return exactTime(r, h.To)
		}},
		{Title: web.T(r, "NAS and session"), Cell: func(h Holder) web.Cell { return web.ID(h.NAS).WithNote(h.SessionID) }},
		{Title: web.T(r, "Device and port"), Cell: func(h Holder) web.Cell { return web.ID(h.CallingStation).WithNote(h.NASPort) }},
	}
}

func incomplete(ctx context.Context, c Coverage) string {
	if c.KeptSince != nil {
		return web.T(ctx, "Sessions that ended before {time} have been deleted, because their retention period is over.", web.DateTime(ctx, *c.KeptSince))
	}
	if c.Lost {
		return web.T(ctx, "It was closed or restored after that time, so sessions may have been lost. Check the logs of its NAS.")
	}
	if c.CompleteUntil == nil {
		return web.T(ctx, "Sessions of that time may be missing. Look again when the region is online and has caught up.")
	}
	return web.T(ctx, "Its sessions are known until {time}. Look again when the region is online and has caught up.", web.DateTime(ctx, *c.CompleteUntil))
}

func nobody(ctx context.Context, l *Lookup) string {
	if l.NotSearched > 0 {
		return web.T(ctx, "No subscriber was found in your regions.")
	}
	if l.Complete {
		return web.T(ctx, "No subscriber was found for that time. Check the time zone. Behind a NAT, a lookup needs its rules or port blocks.")
	}
	return web.T(ctx, "No session was found in the data that has arrived so far.")
}
