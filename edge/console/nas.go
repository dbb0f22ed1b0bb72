package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"meridian/edge/activity"
	"meridian/internal/setting/grant"
	"meridian/internal/web"
)

// silentAfter is when a NAS counts as silent. It is longer than the usual intervals of Interim-Updates.
const silentAfter = 15 * time.Minute

// nasState says how a NAS is doing. A lower rank needs attention sooner.
func nasState(ctx context.Context, n activity.NAS) (tag web.Cell, rank int) {
	if n.LastHeard.IsZero() && n.Dropped == 0 && n.Flows != nil { // it may have no RADIUS
		n.LastHeard = n.Flows.LastHeard
	}
	silent := time.Since(n.LastHeard) > silentAfter //meridian:wallclock
	switch {
	case n.Problem != "":
		return web.Tag(web.Bad, web.T(ctx, "Registered wrongly")).WithNote(n.Problem), 0
	case n.LastHeard.IsZero() && n.Dropped > 0:
		return web.Tag(web.Bad, web.T(ctx, "Only invalid packets")).WithNote(web.T(ctx, "Check the shared secret")), 0
	case n.LastHeard.IsZero():
		return web.Tag(web.Neutral, web.T(ctx, "Not heard yet")), 3
	case silent && n.Sessions > 0:
		return web.Tag(web.Warn, web.T(ctx, "Silent")), 1
	case silent:
		return web.Tag(web.Neutral, web.T(ctx, "Idle")), 2
	}
	return web.Tag(web.OK, web.T(ctx, "Active")), 2
}

func nasPage(r *request) error {
	var list activity.NASList
	if err := r.get("/v1/nas", &list); err != nil {
		return err
	}
	find := strings.ToLower(strings.TrimSpace(r.http.URL.Query().Get("q")))
	list.NAS = slices.DeleteFunc(list.NAS, func(n activity.NAS) bool { return !strings.Contains(strings.ToLower(n.ID+" "+n.Address), find) })
	slices.SortStableFunc(list.NAS, func(a, b activity.NAS) int {
		_, first := nasState(r.ctx, a)
		_, second := nasState(r.ctx, b)
		return cmp.Compare(first, second)
	})
	return r.render(http.StatusOK, web.T(r.ctx, "NAS"), nasView(r, list))
}

// flowsCell says how the flows of an exporter are doing.
func flowsCell(ctx context.Context, n activity.NAS) web.Cell {
	f := n.Flows
	if f == nil {
		return web.Cell{}
	}
	tag := web.Tag(web.OK, web.T(ctx, "Counted"))
	switch {
	case f.LastHeard.IsZero():
		return web.Tag(web.Neutral, web.T(ctx, "Not heard yet"))
	case time.Since(f.LastHeard) > silentAfter: //meridian:wallclock
		tag = web.Tag(web.Warn, web.T(ctx, "Silent"))
	case f.Sampled > 0:
		tag = web.Tag(web.Warn, web.T(ctx, "Has sent samples"))
	case f.Waiting > 0:
		tag = web.Tag(web.Warn, web.T(ctx, "Waiting for a template"))
	case f.Charge:
		tag = web.Tag(web.OK, web.T(ctx, "Charged by flows"))
	}
	return tag.WithNote(web.T(ctx, "Records: {records}, lost: {lost}, damaged: {damaged}", web.Number(ctx, f.Records),
		web.Number(ctx, f.Lost), web.Number(ctx, f.Damaged)))
}

func agoCell(ctx context.Context, at time.Time) web.Cell {
	if at.IsZero() {
		return web.Cell{}
	}
	return web.Cell{Text: web.Ago(web.RealTime(ctx), at), Title: at.Format(time.RFC3339), NoWrap: true}
}

func (r *request) nasColumns(list []activity.NAS) []web.Column[activity.NAS] {
	ctx := r.ctx
	// count links a number to the list behind it.
	count := func(title string, of func(activity.NAS) uint64, page string, filter ...string) web.Column[activity.NAS] {
		return web.Column[activity.NAS]{Title: title, Numeric: true, Cell: func(n activity.NAS) web.Cell {
			c := web.Text(web.Number(ctx, of(n)))
			if page != "" && of(n) > 0 && r.user.Can(grant.SessionsRead) {
				c.Href = web.URL(home+page, append([]string{"nas", n.ID}, filter...)...)
			}
			return c
		}}
	}
	return []web.Column[activity.NAS]{
		{Title: web.T(ctx, "NAS"), Cell: func(n activity.NAS) web.Cell { return web.ID(n.ID).WithNote(web.Join(ctx, n.Address, n.Vendor)) }},
		{Title: web.T(ctx, "Status"), Cell: func(n activity.NAS) web.Cell {
			tag, _ := nasState(ctx, n)
			return tag
		}},
		{Title: web.T(ctx, "Last heard"), Cell: func(n activity.NAS) web.Cell {
			return agoCell(ctx, n.LastHeard)
		}},
		{Title: web.T(ctx, "List fetched"), Cell: func(n activity.NAS) web.Cell { return agoCell(ctx, n.ListFetched) },
			Hide: !slices.ContainsFunc(list, func(n activity.NAS) bool { return !n.ListFetched.IsZero() })},
		count(web.T(ctx, "Sessions"), func(n activity.NAS) uint64 { return uint64(n.Sessions) }, "sessions"),
		count(web.T(ctx, "Logins"), func(n activity.NAS) uint64 { return n.Logins }, "logins"),
		count(web.T(ctx, "Rejected"), func(n activity.NAS) uint64 { return n.Rejected }, "logins", "refused", "true"),
		count(web.T(ctx, "Accounting"), func(n activity.NAS) uint64 { return n.Accounting }, ""),
		count(web.T(ctx, "No reply"), func(n activity.NAS) uint64 { return n.Dropped }, "logins", "refused", "true"),
		{Title: web.T(ctx, "Flows"), Hide: !slices.ContainsFunc(list, func(n activity.NAS) bool { return n.Flows != nil }),
			Cell: func(n activity.NAS) web.Cell { return flowsCell(ctx, n) }},
		{Title: web.T(ctx, "CoA address"), Cell: func(n activity.NAS) web.Cell { return web.ID(n.CoA) }},
		{Hide: !r.mayRepair(grant.NASWrite), Cell: func(n activity.NAS) web.Cell { return web.Link(web.T(ctx, "Edit"), web.URL(nasForm, "id", n.ID)) }},
	}
}
