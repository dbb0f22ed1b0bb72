package reports

import (
	"math/big"
	"slices"
	"strings"
	"time"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/web"
)

// tiles are the figures of the whole business. Whoever keeps the books sees the debt first.
func (b *board) tiles() []web.Tile {
	if !b.has(recurringPanel) {
		return []web.Tile{b.customersTile(), b.churnTile()}
	}
	tiles := []web.Tile{b.recurringTile(), b.customersTile(), b.churnTile(), b.overdueTile(), b.onlineTile()}
	tiles[3].Hide = b.keepsBooks()
	return tiles
}

func (b *board) keepsBooks() bool { return b.has("Payments") }

// ownTiles are the figures of the user's job.
func (b *board) ownTiles() (tiles []web.Tile) {
	if b.keepsBooks() {
		tiles = append(tiles, b.overdueTile())
	}
	if !b.has(recurringPanel) {
		tiles = append(tiles, b.onlineTile())
	}
	for _, p := range panels() {
		if b.has(p.title) && b.branch == "" {
			tiles = append(tiles, b.ifReady(p.title, b.panelTile(p)))
		}
	}
	return tiles
}

func (b *board) ifReady(title string, t web.Tile) web.Tile {
	if why := b.missing(title); why != "" {
		return web.Tile{Label: t.Label, Value: web.None, Note: why}
	}
	return t
}

func (b *board) recurringTile() web.Tile {
	now := b.recurringInPeriod(b.branch)
	t := web.Tile{Label: web.T(b.r, "Monthly recurring revenue"), Value: b.number(b.sum(now, "closing"), 0),
		Unit: b.Currency, Href: b.link(now, "closing"), Change: b.growth(b.sum(now, "opening"), b.sum(now, "closing"), 1)}
	if t.Change.Text != "" {
		t.Note = b.during()
	}
	if b.missing(pastRecurringPanel) == "" {
		t.Trend = web.TrendOf(b.series(b.branch).Values)
	}
	return b.ifReady(now.title, t)
}

func (b *board) customersTile() web.Tile {
	now := b.baseInPeriod(b.branch)
	count := func(measure string) string { return b.number(b.sum(now, measure), 0) }
	return b.ifReady(now.title, web.Tile{
		Label: web.T(b.r, "Customers"), Value: count("closing"), Href: b.customersLink(now),
		Change: b.change(b.sum(now, "net_change"), 0, "", 1),
		Note:   web.T(b.r, "({joined} joined, {left} left)", count("additions"), count("churn")),
		Trend:  trendOf(b.Months, func(m string) float64 { return height(b.sum(base(b.branch, m), "closing")) }),
	})
}

func (b *board) churnTile() web.Tile {
	rate := func(month string) *big.Rat { return b.sum(base(b.branch, month), "churn_rate") }
	shown, ago := b.churnBase(b.branch), b.period.lastWhole()
	t := web.Tile{
		Label: web.Join(b.r, web.T(b.r, "Churn"), b.churnSpan()),
		Value: b.number(b.sum(shown, "churn_rate"), 1), Unit: "%", Href: b.link(shown, "churn"),
		Trend: trendOf(b.Months[:len(b.Months)-ago], func(m string) float64 { return height(rate(m)) }),
	}
	switch had := func(s slice) bool { return b.sum(s, "opening").Sign() > 0 }; {
	case !had(shown):
		t.Value, t.Unit = web.None, ""
	case b.period.long:
		t.Note = web.T(b.r, "of the customers at its start")
	case had(base(b.branch, b.month(ago+1))):
		t.Change = b.change(difference(rate(b.month(ago)), rate(b.month(ago+1))), 1, "", -1)
		t.Note = web.T(b.r, "points in a month")
	}
	return b.ifReady(shown.title, t)
}

func (b *board) overdueTile() web.Tile {
	debt := func(ago int) *big.Rat { return b.sum(slice{title: debtPanel(ago), branch: b.branch}, "overdue") }
	t := web.Tile{Label: web.T(b.r, "Overdue"), Value: b.number(debt(0), 0), Unit: b.Currency,
		Href: b.link(slice{title: debtPanel(0), branch: b.branch}, "overdue")}
	var trend []float64
	for ago := 0; b.has(debtPanel(ago)) && b.missing(debtPanel(ago)) == ""; ago++ {
		trend = slices.Insert(trend, 0, height(debt(ago)))
	}
	if len(trend) > 1 {
		t.Trend = web.TrendOf(trend)
	}
	if len(trend) > 1 && !b.period.long { // see debtMonths
		t.Change, t.Note = b.change(difference(debt(0), debt(1)), 0, "", -1), b.during()
	}
	return b.ifReady(debtPanel(0), t)
}

// onlineTile is hidden for one branch, because a region does not know its subscribers' branches.
func (b *board) onlineTile() web.Tile {
	t := web.Tile{Label: web.T(b.r, "Online now"), Value: web.None, Hide: b.branch != ""}
	if len(b.Online) == 0 {
		return t
	}
	now := b.Online[len(b.Online)-1]
	t.Value, t.Href = web.Number(b.r, now), b.sessionsLink("")
	if len(b.Online) > 1 {
		t.Change = b.change(big.NewRat(now-b.Online[0], 1), 0, "", 1)
		t.Note = web.T(b.r, "since {time}", web.DateTime(web.RealTime(b.r), b.OnlineSince))
		t.Trend = trendOf(b.Online, func(n int64) float64 { return float64(n) })
	}
	return t
}

func (b *board) sessionsLink(region string) string {
	if !b.r.Can(access.SessionsRead) {
		return ""
	}
	return web.URL("/console/sessions", "region", region)
}

// panelSpan names the time that the figure of ownQuery covers.
func (b *board) panelSpan(x panel) string {
	switch {
	case b.period.long && !x.readsSessions():
		return b.periodName()
	case b.period.ended:
		return b.monthName(b.month(0))
	}
	return web.T(b.r, "this month")
}

// panelTile has any imported history in the same figure.
func (b *board) panelTile(x panel) web.Tile {
	t, p := web.Tile{Label: web.Join(b.r, web.T(b.r, x.title), b.panelSpan(x))}, b.Panels[x.title]
	if p.Result == nil {
		return t
	}
	v := &view{ReportResult: p.Result, query: &p.Query}
	now := sumRows(v.Totals, x.measure, b.inCurrency)
	t.Value, t.Unit = b.number(now, 0), b.Currency
	if c := v.column(x.measure); c.Type != moneyKind {
		t.Value, t.Unit = figure(b.r, c, row{c.Name: now.FloatString(0)}, ""), ""
	}
	by := p.Query.By
	t.Href = v.link(nil, "by", strings.TrimSuffix(by, "none"))
	t.Change = b.growth(sumRows(v.Totals, previousPrefix+x.measure, b.inCurrency), now, 0)
	switch {
	case t.Change.Text == "":
	case p.Query.Period == "this_month":
		t.Note = web.T(b.r, "on the same days of last month")
	default:
		t.Note = web.T(b.r, "on the previous period")
	}
	if isTime(by) {
		today := v.ComputedAt.Format(time.DateOnly)
		begun := slices.DeleteFunc(v.axis(by, ""), func(point row) bool { return point[by] > today })
		t.Trend = trendOf(begun, func(point row) float64 {
			return height(sumRows(v.Items, x.measure, func(r row) bool { return b.inCurrency(r) && r[by] == point[by] }))
		})
	}
	return t
}

func trendOf[T any](points []T, value func(T) float64) web.Trend {
	return web.TrendOf(db.Column(points, value))
}
