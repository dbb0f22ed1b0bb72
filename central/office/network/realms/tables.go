package realms

import (
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"meridian/internal/process/expiry"
	"meridian/internal/web"
)

// warnBefore is how long before a certificate's end its date is highlighted.
const warnBefore = expiry.Month

func pageOf(a RadiusAccess, page, name, value string) string {
	return web.Path(pagePath, a.Region, page) + "?" + url.Values{name: {value}}.Encode()
}

func expiryCell(ctx context.Context, at time.Time) web.Cell {
	c := web.TimeCell(ctx, at)
	if at.Sub(web.LocaleOf(ctx).Now) < warnBefore {
		c.Tone = web.Warn
	}
	return c
}

func eapCell(ctx context.Context, a RadiusAccess) web.Cell {
	methods := a.Options.Methods(a.Certificate != nil, a.ClientCA != nil, true)
	if len(methods) == 0 {
		return web.Tag(web.Neutral, web.T(ctx, "Turned off"))
	}
	return web.Tag(web.OK, strings.Join(methods, ", "))
}

func radsecCell(ctx context.Context, a RadiusAccess) web.Cell {
	if a.Options.RadSecPort == 0 {
		return web.Tag(web.Neutral, web.T(ctx, "Turned off"))
	}
	return web.Tag(web.OK, "TCP "+strconv.Itoa(a.Options.RadSecPort))
}

func regionColumns(ctx context.Context) []web.Column[RadiusAccess] {
	return []web.Column[RadiusAccess]{
		{Title: web.T(ctx, "Region"), Cell: func(a RadiusAccess) web.Cell {
			return web.Custom(web.TextButton(web.Action{Label: a.Region, Href: web.Path(pagePath, a.Region)}))
		}},
		{Title: "EAP", Cell: func(a RadiusAccess) web.Cell { return eapCell(ctx, a) }},
		{Title: "RadSec", Cell: func(a RadiusAccess) web.Cell { return radsecCell(ctx, a) }},
		{Title: web.T(ctx, "Certificate expires"), Cell: func(a RadiusAccess) web.Cell {
			if a.Certificate == nil {
				return web.Cell{}
			}
			return expiryCell(ctx, a.Certificate.ExpiresAt)
		}},
		{Title: web.T(ctx, "Proxy routes"), Cell: func(a RadiusAccess) web.Cell { return web.ID(strconv.Itoa(len(a.Routes))) }},
	}
}

func clientColumns(ctx context.Context, a RadiusAccess, may bool) []web.Column[RadSecClient] {
	return []web.Column[RadSecClient]{
		{Title: "NAS", Cell: func(c RadSecClient) web.Cell { return web.ID(c.NAS) }},
		{Title: web.T(ctx, "Certificate"), Cell: func(c RadSecClient) web.Cell { return web.Custom(pins(c.Certificates)) }},
		{Cell: func(c RadSecClient) web.Cell {
			return web.Custom(actions(may, web.Action{Label: web.T(ctx, "Change"), Href: pageOf(a, "client", "nas", c.NAS)}))
		}},
	}
}

func routeColumns(ctx context.Context, a RadiusAccess, may bool) []web.Column[ProxyRoute] {
	return []web.Column[ProxyRoute]{
		{Title: web.T(ctx, "Route name"), Cell: func(r ProxyRoute) web.Cell { return web.ID(r.Name) }},
		{Title: web.T(ctx, "Realms"), Cell: func(r ProxyRoute) web.Cell {
			c := web.ID(strings.Join(r.Realms, ", "))
			if r.Unknown {
				return web.Tag(web.Info, web.T(ctx, "All unknown logins")).WithNote(strings.Join(r.Realms, ", "))
			}
			if len(r.NAS) > 0 {
				return web.Text(web.Join(ctx, c.Text,
					web.T(ctx, "Unknown logins of these NAS"))).WithNote(strings.Join(r.NAS, ", "))
			}
			return c
		}},
		{Title: web.T(ctx, "Home servers"), Cell: func(r ProxyRoute) web.Cell { return web.ID(serverLines(r, ", ")) }},
		{Cell: func(r ProxyRoute) web.Cell {
			return web.Custom(actions(may, web.Action{Label: web.T(ctx, "Change"), Href: pageOf(a, "route", "name", r.Name)},
				web.Action{Label: web.T(ctx, "Remove"), Href: pageOf(a, "remove-route", "name", r.Name)}))
		}},
	}
}
