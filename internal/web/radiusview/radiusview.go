// Package radiusview shows RADIUS settings and test logins in the same way in the centre's console and a node's.
package radiusview

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/internal/setting/reply"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
	"meridian/radius/nasprofile"
)

const textContext = web.Context("radiusview")

// translated renders content with this package's translations.
func translated(content templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		l := web.LocaleOf(ctx)
		l.Context = textContext
		return content.Render(web.WithLocale(ctx, l), w)
	})
}

// TestLogin is the page that tests a login. nas lists the NAS to choose from; without any, the id is typed. out is nil
// before a test, or if it had a problem.
func TestLogin(query url.Values, nas []string, out *reply.LoginOutcome, problem string) templ.Component {
	return translated(testView(&web.Form{Values: query}, nas, out, problem))
}

// Settings is the page of the settings by which a node works.
func Settings(s *reply.InForce) templ.Component { return translated(settingsView(s)) }

// Profile shows a vendor profile.
func Profile(p nasprofile.Spec, edited bool) templ.Component {
	return translated(profileView(p, edited))
}

// Garden shows a region's walled garden, which may be nil.
func Garden(g *reply.Garden) templ.Component { return translated(gardenView(g)) }

// Lines shows lines of attributes.
func Lines(lines []string) web.Cell {
	if len(lines) == 0 {
		return web.Cell{}
	}
	return web.Custom(web.Code(strings.Join(lines, "\n")))
}

func seconds(ctx context.Context, n int64) web.Cell {
	return web.Text(web.Duration(ctx, time.Duration(n)*time.Second))
}

func list(items []string) string { return strings.Join(items, ", ") }

func outcomeFacts(ctx context.Context, o *reply.LoginOutcome) []web.Fact {
	result, check := nocwords.Result(ctx, o.Result), web.Text(nocwords.Reason(ctx, o.Reason))
	switch o.Result {
	case reply.Accepted:
		check = web.Text(web.T(ctx, "Every check has passed"))
	case reply.InGarden:
		result = web.Tag(web.Warn, nocwords.Reason(ctx, reply.InGarden))
	case reply.Proxied:
		result, check = web.Tag(web.Info, web.T(ctx, "Sent to a home server")), web.Text(web.T(ctx, "Proxy route {name}", o.Route))
	default:
		check.Note = web.LTR(ctx, o.Message)
	}
	return []web.Fact{
		{Label: web.T(ctx, "Result"), Value: result},
		{Label: web.T(ctx, "Decided by"), Value: check},
		{Label: web.T(ctx, "Login"), Value: web.ID(o.Login).WithNote(o.Subscription), Hide: o.Login == ""},
		{Label: web.T(ctx, "Plan"), Value: web.ID(o.Offering), Hide: o.Offering == ""},
		{Label: web.T(ctx, "Vendor profile"), Value: web.ID(o.Profile), Hide: o.Profile == ""},
		{Label: web.T(ctx, "Node"), Value: web.ID(o.Node)},
	}
}

func replyLines(o *reply.LoginOutcome) (lines []string) {
	for _, p := range o.Attributes {
		lines = append(lines, p.Name+" = "+p.Value)
	}
	return lines
}

func gardenFacts(ctx context.Context, g *reply.Garden) []web.Fact {
	var reasons []string
	for _, reason := range g.Reasons {
		reasons = append(reasons, nocwords.Reason(ctx, reason))
	}
	return []web.Fact{
		{Label: web.T(ctx, "Filter on the NAS"), Value: web.ID(g.Filter)},
		{Label: "IPv6", Value: web.Text(web.T(ctx, "The filter covers IPv6 too")), Hide: !g.IPv6},
		{Label: web.T(ctx, "In place of these refusals"), Value: web.Text(web.Join(ctx, reasons...))},
		{Label: "NAS", Value: web.Text(cmp.Or(list(g.NAS), web.T(ctx, "Every NAS with a CoA address")))},
		{Label: web.T(ctx, "Speed"), Value: web.Text(web.Speed(ctx, g.SpeedKbps*1000))},
		{Label: "Session-Timeout", Value: web.Text(web.Duration(ctx, time.Duration(g.Minutes)*time.Minute))},
		{Label: web.T(ctx, "Extra attributes"), Value: Lines(g.Attributes), Hide: len(g.Attributes) == 0},
	}
}
