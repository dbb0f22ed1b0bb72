// Package iplookup finds who had an IP address at a time, also behind a NAT, and says how sure that is.
package iplookup

import (
	"context"
	"encoding/json"
	"net/netip"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

type finder struct{ env *feature.Env }

// Register adds the lookup's route and page.
func Register(env *feature.Env) {
	api.Get(env.API, api.Op{Path: "/v1/ip-lookup", ID: "look-up-ip", Summary: "Find who had an IP address at a time", Tag: "Usage",
		Description: "Searches recorded sessions, open sessions and fixed addresses. An IPv6 address also matches the prefixes around it. " +
			"A NAT's public address is first translated by rules and port blocks. Every lookup is audited.",
		Permission: access.SessionsTrace, Scope: api.Filtered}, (&finder{env}).lookupRoute)
	env.Console.Pages(web.Context("iplookup")).Form("/console/ip-lookup", access.SessionsTrace, lookupPage)
}

type lookupRequest struct {
	IP     string    `doc:"An IPv4 or IPv6 address." json:"-" maxLength:"64" query:"ip" required:"true"`
	Port   int       `doc:"The source port. Only with it can one subscriber behind a NAT be found." json:"-" maximum:"65535" minimum:"1" query:"port"`
	At     time.Time `doc:"The default is now." json:"-" query:"at"`
	Reason string    `doc:"Why it is looked up, such as a case number. It goes into the audit log." json:"-" maxLength:"200" query:"reason"`
}

func (p *finder) lookupRoute(ctx context.Context, c *api.Call, in lookupRequest) (Lookup, error) {
	const skew = time.Minute // between the caller's clock and the server's
	now := p.env.CoreNow()
	if in.At.IsZero() {
		in.At = now
	}
	ip, err := netip.ParseAddr(strings.TrimSpace(in.IP))
	var faults fault.Collector
	faults.Need(err == nil, "ip", in.IP, "this is not an IP address",
		"write one address without a port, such as 192.0.2.17 or 2001:db8::1, and give the port separately")
	faults.Need(in.At.Before(now.Add(skew)), "at", in.At.Format(time.RFC3339), "the time is in the future", "check the time zone")
	if err := faults.Err(); err != nil {
		return Lookup{}, err
	}
	out, err := p.lookup(ctx, ip.Unmap().WithZone(""), in.Port, in.At.Truncate(time.Second).UTC(), c.User.InRegion)
	if err != nil {
		return Lookup{}, err
	}
	// The result is not handed over unless the audit row commits.
	record := map[string]any{"at": out.At, "reason": in.Reason, "complete": out.Complete,
		"subscriptions": db.Column(out.Holders, func(h Holder) string { return h.Subscription })}
	if in.Port != 0 {
		record["port"] = in.Port
	}
	if len(out.Doubts) > 0 {
		record["doubts"] = out.Doubts
	}
	line, err := json.Marshal(record)
	if err != nil {
		return Lookup{}, err
	}
	return out, p.env.DB.Do(ctx, "projection.audit", func(ctx context.Context, tx store.Tx) error {
		return p.env.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From, Action: "GET /v1/ip-lookup",
			Object: "ip/" + out.IP, Before: []byte("null"), After: line})
	})
}
