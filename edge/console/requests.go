package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"meridian/edge/activity"
	"meridian/internal/setting/grant"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

func requestsPage(r *request) error {
	span := r.http.URL.Query().Get("span")
	if !slices.Contains(activity.Spans(), span) {
		span = "1h"
	}
	var series activity.Series
	if err := r.get("/v1/traffic?span="+span, &series); err != nil {
		return err
	}
	var tabs []web.NavLink
	labels := map[string]string{"10m": web.T(r.ctx, "10 minutes"), "1h": web.T(r.ctx, "1 hour"), "24h": web.T(r.ctx, "24 hours")}
	for _, s := range activity.Spans() {
		tabs = append(tabs, web.NavLink{Label: labels[s], Href: web.URL(home+"requests", "span", s), Current: s == span})
	}
	return r.render(http.StatusOK, web.T(r.ctx, "Requests"), requestsView(r, tabs, series))
}

// line is one series of a chart.
type line struct {
	name  string
	tone  web.Tone
	count func(activity.Counts) uint64
}

// rateChart plots requests per minute. The last interval is still running, so it is divided by its elapsed part.
func rateChart(title string, s activity.Series, lines ...line) web.Chart {
	chart := web.Chart{Title: title, Series: make([]web.Series, len(lines))}
	step, layout := time.Duration(s.StepSeconds)*time.Second, "15:04"
	if step < time.Minute {
		layout = time.TimeOnly
	}
	for _, p := range s.Points {
		chart.Labels = append(chart.Labels, p.At.UTC().Format(layout))
		elapsed := min(max(s.Until.Sub(p.At), activity.Resolution), step)
		for i, l := range lines {
			c := &chart.Series[i]
			c.Name, c.Tone, c.Values = l.name, l.tone, append(c.Values, float64(l.count(p.Counts))/elapsed.Minutes())
		}
	}
	return chart
}

func requestChart(ctx context.Context, s activity.Series) web.Chart {
	lines := []line{
		{web.T(ctx, "Logins"), web.OK, func(c activity.Counts) uint64 { return c.Accepted + c.Rejected }},
		{web.T(ctx, "Accounting"), web.Info, func(c activity.Counts) uint64 { return c.Accounting }},
	}
	if s.Total.Diameter > 0 {
		lines = append(lines, line{"Diameter", web.Warn, func(c activity.Counts) uint64 { return c.Diameter }})
	}
	return rateChart(web.T(ctx, "Requests per minute"), s, lines...)
}

func refusalChart(ctx context.Context, s activity.Series) web.Chart {
	return rateChart(web.T(ctx, "Refusals per minute"), s,
		line{web.T(ctx, "Rejected"), web.Bad, func(c activity.Counts) uint64 { return c.Rejected }},
		line{web.T(ctx, "No reply"), web.Warn, func(c activity.Counts) uint64 { return c.Dropped }})
}

func (r *request) requestTiles(total activity.Counts) []web.Tile {
	ctx := r.ctx
	rejected := web.Tile{Label: web.T(ctx, "Logins rejected"), Value: web.Number(ctx, total.Rejected)}
	dropped := web.Tile{Label: web.T(ctx, "Packets without a reply"), Value: web.Number(ctx, total.Dropped)}
	if total.Rejected > 0 {
		percent := 100 * float64(total.Rejected) / float64(total.Accepted+total.Rejected)
		rejected.Note = web.T(ctx, "{percent}% of logins", web.Decimal(ctx, strconv.FormatFloat(percent, 'f', 1, 64)))
	}
	if r.user.Can(grant.SessionsRead) {
		rejected.Href = home + "logins?refused=true"
		dropped.Href = rejected.Href
	}
	return []web.Tile{
		{Label: web.T(ctx, "Logins accepted"), Value: web.Number(ctx, total.Accepted)}, rejected,
		{Label: web.T(ctx, "Accounting requests"), Value: web.Number(ctx, total.Accounting)}, dropped,
	}
}

// commonest lists the reasons of rejections, the most frequent first.
func commonest(reasons map[string]uint64) []string {
	return slices.SortedFunc(maps.Keys(reasons), func(a, b string) int { return cmp.Or(cmp.Compare(reasons[b], reasons[a]), cmp.Compare(a, b)) })
}

func reasonColumns(ctx context.Context, reasons map[string]uint64) []web.Column[string] {
	return []web.Column[string]{
		{Title: web.T(ctx, "Reason"), Cell: func(reason string) web.Cell { return web.Text(nocwords.Reason(ctx, reason)) }},
		{Title: web.T(ctx, "Logins"), Numeric: true, Cell: func(reason string) web.Cell { return web.Text(web.Number(ctx, reasons[reason])) }},
	}
}
