package radiusview

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
)

func rulesText(ctx context.Context, r *loginrule.Rules) string {
	var on []string
	add := func(holds bool, text string) {
		if holds {
			on = append(on, text)
		}
	}
	add(r.IgnoreCase, web.T(ctx, "Any letter case"))
	add(r.Trim, web.T(ctx, "Spaces are trimmed"))
	add(len(r.Realms) > 0, web.T(ctx, "Realms stripped: {list}", list(r.Realms)))
	add(len(r.IdentifyBy) > 0, web.T(ctx, "Identified by: {list}", list(r.IdentifyBy)))
	add(r.NoPassword, web.T(ctx, "An identifier needs no password"))
	add(r.BindMAC, web.T(ctx, "Bound to the first MAC address"))
	add(r.BindLine, web.T(ctx, "Bound to the first line"))
	add(r.AuthorizeOnly, "Authorize-Only")
	add(len(on) == 0, web.T(ctx, "Exact login and password"))
	return web.Join(ctx, on...)
}

func regionFacts(ctx context.Context, s *reply.InForce) []web.Fact {
	off := web.T(ctx, "Off")
	radsec := off
	if s.RadSecPort != 0 {
		radsec = "TCP " + strconv.Itoa(s.RadSecPort)
	}
	facts := []web.Fact{
		{Label: web.T(ctx, "Login rules"), Value: web.Text(rulesText(ctx, &s.Rules))},
		{Label: "EAP", Value: web.Text(cmp.Or(list(s.EAP), off))},
		{Label: "RadSec", Value: web.Text(radsec)},
		{Label: web.T(ctx, "Server certificate"), Hide: s.CertificateExpires.IsZero(),
			Value: web.Text(s.Certificate).WithNote(web.T(ctx, "Valid until {date}", web.Date(ctx, s.CertificateExpires)))},
		{Label: web.T(ctx, "Proxying"), Value: web.Text(off), Hide: len(s.Routes) > 0},
	}
	for _, to := range s.Routes {
		takes := list(to.Realms)
		if to.Unknown || len(to.NAS) > 0 {
			takes = web.Join(ctx, takes, web.T(ctx, "Unknown logins"), strings.Join(to.NAS, ", "))
		}
		facts = append(facts, web.Fact{Label: web.T(ctx, "Proxy route {name}", to.Name), Value: web.Text(takes).WithNote(list(to.Servers))})
	}
	return facts
}

func attributeFacts(ctx context.Context, s *reply.InForce) (facts []web.Fact) {
	for _, o := range s.Offerings {
		facts = append(facts, web.Fact{Label: web.T(ctx, "Plan {name}", o.ID), Value: Lines(o.Attributes)})
	}
	return append(facts,
		web.Fact{
			Label: web.T(ctx, "Services with their own"), Value: web.Text(web.Number(ctx, s.Subscriptions)).
				WithNote(web.T(ctx, "Test a login to see them.")),
		},
		web.Fact{Label: web.T(ctx, "Dictionaries"), Value: web.Text(list(s.Dictionaries))})
}

func nasColumns(ctx context.Context) []web.Column[reply.NASInForce] {
	type nas = reply.NASInForce
	policies := map[string]string{"auto": web.T(ctx, "Required once seen"), "require": web.T(ctx, "Required"), "optional": web.T(ctx, "Optional")}
	return []web.Column[nas]{
		{Title: "NAS", Cell: func(n nas) web.Cell { return web.ID(n.ID).WithNote(n.Address) }},
		{Title: web.T(ctx, "Vendor profile"), Cell: func(n nas) web.Cell {
			if n.Garden {
				return web.ID(n.Profile).WithNote(web.T(ctx, "Walled garden"))
			}
			return web.ID(n.Profile)
		}},
		{Title: "Message-Authenticator", Cell: func(n nas) web.Cell {
			c := web.Text(policies[n.MessageAuthenticator])
			if n.Rotating {
				c.Note = web.T(ctx, "The previous secret is still accepted")
			}
			return c
		}},
		{Title: web.T(ctx, "Login rules"), Cell: func(n nas) web.Cell {
			if n.Rules == nil {
				return web.Text(web.T(ctx, "The region's"))
			}
			return web.Text(rulesText(ctx, n.Rules))
		}},
		{Title: "RadSec", Cell: func(n nas) web.Cell { return web.Text(list(n.RadSec)) }},
		{Title: web.T(ctx, "Extra attributes"), Cell: func(n nas) web.Cell { return Lines(n.Attributes) }},
	}
}
