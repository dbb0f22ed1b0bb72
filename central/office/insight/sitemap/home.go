package sitemap

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const (
	quickActions = 6
	chips        = 5                // queues in the row above the figures
	workTimeout  = 10 * time.Second // for all queues together
	countAtOnce  = 4
)

func homePage(r *console.Request) error {
	title := web.T(r, "Home")
	head := web.Head{Title: title, Actions: []web.Action{
		{Label: web.T(r, "Cash desk"), Href: "/console/cash", Hide: !r.CanOpen("/console/cash") || !r.Can(access.MoneyRead)},
		{Label: web.T(r, "New customer"), Href: "/console/customers/new", Primary: true, Hide: !r.CanOpen("/console/customers/new")},
	}}
	return r.Render(title, web.Header(head), r.HomeSections())
}

// waiting is a queue with its length.
type waiting struct {
	queue
	n   int
	err error
}

// workSection lists the user's queues that are not empty, beside the tasks that they begin most often. Above the
// figures of the reports, the queues take one row.
func workSection(r *console.Request) templ.Component {
	tasks := slices.DeleteFunc(slices.Clone(actions[1:]), func(p page) bool { return !p.listed(r) }) // the first is in the header
	tasks = tasks[:min(len(tasks), quickActions)]
	work := countWork(r)
	if r.Can(access.ReportsRead) {
		return workChips(r, work, db.Column(tasks, func(p page) web.Action {
			return web.Action{Label: web.T(r, p.label), Href: p.href()}
		}))
	}
	return workView(ownFigures(r, work), web.Table([]web.Column[waiting]{
		{Title: web.T(r, "Task"), Cell: func(w waiting) web.Cell { return w.link(r) }},
		{Title: web.T(r, "Waiting"), Numeric: true, Cell: func(w waiting) web.Cell { return w.cell(r) }},
	}, work, web.T(r, "Nothing waits for you.")), tasks)
}

func moreWork(r *console.Request, work []waiting) []web.Action {
	return db.Column(work, func(w waiting) web.Action {
		return web.Action{Label: web.T(r, w.label) + " " + w.cell(r).Text, Href: w.href(), Danger: w.urgent}
	})
}

// ownFigures are the lengths of an agent's main queues, also when they are empty.
func ownFigures(r *console.Request, work []waiting) (tiles []web.Tile) {
	for i := range queues {
		q := &queues[i]
		if !q.figure || !q.allowed(r) {
			continue
		}
		t := web.Tile{Label: web.T(r, q.label), Value: web.Number(r, 0), Href: q.href()}
		if k := slices.IndexFunc(work, func(w waiting) bool { return w.path == q.path }); k >= 0 {
			t.Value = work[k].cell(r).Text
		}
		tiles = append(tiles, t)
	}
	return tiles
}

func countWork(r *console.Request) []waiting {
	ctx, cancel := context.WithTimeout(r.Context, workTimeout)
	defer cancel()
	brief := *r
	brief.Context = ctx

	var (
		wg    sync.WaitGroup
		known responses
	)
	rows, slots := make([]waiting, len(queues)), make(chan struct{}, countAtOnce)
	for i := range queues {
		if row := &rows[i]; queues[i].allowed(r) {
			row.queue = queues[i]
			slots <- struct{}{}
			wg.Go(func() {
				row.n, row.err = row.count(&brief, &known)
				<-slots
			})
		}
	}
	wg.Wait()
	return slices.DeleteFunc(rows, func(w waiting) bool { return w.n == 0 && w.err == nil })
}

func (w waiting) cell(r *console.Request) web.Cell {
	if w.err != nil {
		return web.Text(web.T(r, "Not counted")).WithNote(r.Explain(w.err))
	}
	tag := web.Tag(web.Info, web.Number(r, w.n))
	if w.n == manyItems {
		tag.Text = web.LTR(r, web.Number(r, maxCounted)+"+")
	}
	if w.urgent {
		tag.Tone = web.Bad
	}
	return tag
}
