package reports

import (
	"math/big"
	"slices"
	"strings"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/network/live"
	"meridian/internal/web"
)

const branchesPath = "/console/branches"

// series is the recurring revenue at the end of each month.
func (b *board) series(branch string) web.Series {
	s := web.Series{Name: b.branchName(branch)}
	for _, month := range b.Months {
		value := b.sum(b.recurring(branch, month), "closing")
		s.Values, s.Texts = append(s.Values, height(value)), append(s.Texts, b.number(value, b.places()))
	}
	return s
}

func (b *board) chart() web.Chart {
	c := web.Chart{Title: web.Join(b.r, web.T(b.r, "Monthly recurring revenue"), b.Currency), Axis: web.T(b.r, "Month"),
		Events: map[int]string{}}
	months := db.Column(b.Months, b.monthName)
	short := db.Column(months, func(name string) string { return strings.TrimRight(name, " 0123456789") })
	for _, id := range b.branchIDs() {
		if s := b.series(id); slices.Max(s.Values) > 0 && (b.branch == "" || b.branch == id) {
			c.Series, c.Labels = append(c.Series, s), short
		}
	}
	for _, x := range b.Branches {
		if x.CutOver == nil || b.branch != "" && b.branch != x.ID {
			continue
		}
		if i := slices.Index(months, web.Month(b.r, *x.CutOver)); i >= 0 {
			c.Events[i] = web.Join(b.r, c.Events[i], web.T(b.r, "Cut-over of {branch}", x.Name))
		}
	}
	return c
}

// movement is a line from the period's first figure to its last.
type movement struct{ name, amount web.Cell }

func (b *board) movementsTitle() string {
	if b.period.name == "" {
		return web.T(b.r, "What changed this month")
	}
	return web.Join(b.r, web.T(b.r, "What changed"), b.periodName())
}

// movements rounds the running total instead of each line, so that the lines add up as they are shown.
func (b *board) movements() (out []movement) {
	now := b.recurringInPeriod(b.branch)
	start, end := web.Mark("Start of the month"), web.Mark("Today")
	if b.period.long {
		start = web.Mark("At the start")
	}
	if b.period.ended {
		end = web.Mark("At the end")
	}
	running, shown := new(big.Rat), new(big.Rat)
	for i, m := range [][2]string{
		{"opening", start}, {"new", web.Mark("New customers")},
		{"expansion", web.Mark("Dearer plans, ended discounts")}, {"contraction", web.Mark("Cheaper plans, new discounts")},
		{"churn", web.Mark("Customers who left")}, {"imported", web.Mark("Imported from a file")},
	} {
		if m[0] == "imported" && b.sum(now, m[0]).Sign() == 0 {
			continue
		}
		running.Add(running, b.sum(now, m[0]))
		rounded, _ := new(big.Rat).SetString(running.FloatString(b.places()))
		amount := b.change(difference(rounded, shown), b.places(), "", 1)
		if i == 0 {
			amount = web.Text(b.number(rounded, b.places()))
		}
		out, shown = append(out, movement{web.Link(web.T(b.r, m[1]), b.link(now, m[0])), amount}), rounded
	}
	closing := web.Text(b.number(b.sum(now, "closing"), b.places()))
	return append(out, movement{web.Link(web.T(b.r, end), b.link(now, "closing")), closing})
}

// unpaid is the part of the closing recurring revenue that is not being paid. It is empty if there is none.
func (b *board) unpaid() web.Cell {
	now := b.recurring(b.branch, b.month(0))
	amount := b.sum(now, "unpaid")
	if amount.Sign() == 0 {
		return web.Cell{}
	}
	return web.Link(web.T(b.r, "Of which unpaid: {amount}", b.number(amount, b.places())), b.link(now, "unpaid"))
}

func (b *board) branchColumns() []web.Column[string] {
	column := func(title string, of func(id string) slice, link, text func(slice) string) web.Column[string] {
		return web.Column[string]{Title: title, Numeric: true, Hide: !b.has(of("").title), Cell: func(id string) web.Cell {
			if b.missing(of(id).title) != "" || b.isWaiting(id) {
				return web.Text(web.None)
			}
			return web.Cell{Text: text(of(id)), Href: link(of(id)), NoWrap: true}
		}}
	}
	rows := func(measure string) func(slice) string {
		return func(s slice) string { return b.link(s, measure) }
	}
	whole := func(measure string) func(slice) string {
		return func(s slice) string { return b.number(b.sum(s, measure), 0) }
	}
	churn := func(s slice) string {
		if b.sum(s, "opening").Sign() == 0 {
			return web.None
		}
		return web.LTR(b.r, web.Plain(b.number(b.sum(s, "churn_rate"), 1))+"%")
	}
	return []web.Column[string]{
		{Title: web.T(b.r, "Branch"), Cell: b.branchCell},
		column(web.T(b.r, "Customers"), func(id string) slice { return base(id, b.month(0)) }, b.customersLink, whole("closing")),
		column("MRR", func(id string) slice { return b.recurring(id, b.month(0)) }, rows("closing"), whole("closing")),
		column(web.T(b.r, "ARPU"), func(id string) slice { return slice{arpuPanel, id, ""} }, rows(""), b.arpu),
		column(web.T(b.r, "Churn"), b.churnBase, rows("churn"), churn),
		column(web.T(b.r, "Overdue"), func(id string) slice {
			return slice{debtPanel(0), id, ""}
		}, rows("overdue"), whole("overdue")),
	}
}

func (b *board) arpu(s slice) string {
	revenue, served := b.sum(s, "earned"), b.sum(s, "customers")
	if served.Sign() == 0 {
		return web.None
	}
	return b.number(revenue.Quo(revenue, served), b.places())
}

// isWaiting reports whether none of a branch's accounts has moved yet.
func (b *board) isWaiting(id string) bool {
	return slices.ContainsFunc(b.Branches, func(x homeBranch) bool { return x.ID == id && x.CutOver == nil })
}

func (b *board) branchCell(id string) web.Cell {
	if !b.isWaiting(id) {
		return web.Link(b.branchName(id), web.Here(b.r, "branch", id))
	}
	c := web.Text(b.branchName(id)).WithNote(web.T(b.r, "Being taken over"))
	if b.r.Can(access.BranchesRead) && !b.r.User.Limited() {
		c.Href = web.Path(branchesPath, id)
	}
	return c
}

func (b *board) regionColumns() []web.Column[onlineRegion] {
	states := map[string]web.Cell{
		live.Online:  web.Tag(web.OK, web.T(b.r, "Online")),
		live.Offline: web.Tag(web.Warn, web.T(b.r, "Offline")),
		live.Held:    web.Tag(web.Bad, web.T(b.r, "On hold")),
		live.Unheard: web.Tag(web.Neutral, web.T(b.r, "Never connected")),
	}
	return []web.Column[onlineRegion]{
		{Title: web.T(b.r, "Region"), Cell: func(x onlineRegion) web.Cell {
			if !b.r.Can(access.NetworkRead) {
				return web.Text(x.Name)
			}
			return web.Link(x.Name, web.Path("/console/regions", x.Name))
		}},
		{Title: web.T(b.r, "Online now"), Numeric: true, Cell: func(x onlineRegion) web.Cell {
			if x.At.IsZero() {
				return web.Text(web.None)
			}
			c := web.Link(web.Number(b.r, x.Sessions), b.sessionsLink(x.Name))
			if x.State != live.Online {
				c.Note = web.T(b.r, "as of {time}", web.DateTime(web.RealTime(b.r), x.At))
			}
			return c
		}},
		{Title: web.T(b.r, "Status"), Cell: func(x onlineRegion) web.Cell { return states[x.State] }},
	}
}
