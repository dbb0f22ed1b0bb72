// Package pages guides staff through the migration of a branch, and shows imported history on the customer page.
package pages

import (
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/internal/web"
)

const textContext = web.Context("branches/pages")

const listPath = "/console/branches"

// Register adds the pages.
func Register(c *console.Console) {
	const one, read, write = listPath + "/{id}", access.BranchesRead, access.BranchesMigrate
	p := c.Pages(textContext)
	p.Get(listPath, read, listPage)
	p.Form("/console/new-branch", write, newPage)
	p.Get(one, read, on((*view).overview))
	p.Get(one+"/progress", read, on((*view).progress))
	p.Post(one+"/start", write, on((*view).start))
	p.Form(one+"/settings", write, on((*view).settings))
	p.Form(one+"/delete-packages", write, on((*view).deletePackages))
	p.Form(one+"/region", write, on((*view).region))
	p.Form(one+"/delete", write, on((*view).remove))
	p.Form(one+shadowPage, write, on((*view).shadow))
	p.Form(one+tablesPage, write, on((*view).tables))
	p.Get(one+"/statement", read, on((*view).statement))
	p.Post(one+"/statement", write, on((*view).statement))

	p.Get(one+"/extract", read, on((*view).extract))
	p.Post(one+"/extract", write, on((*view).extract))
	p.Get(one+"/map", read, on((*view).plans))
	p.Form(one+"/plan", write, on((*view).mapPlan))
	p.Form(one+"/grandfather", write, on((*view).grandfather))
	p.Get(one+"/map/duplicates", read, on((*view).duplicates))
	p.Post(one+"/decide", write, on((*view).decide))
	p.Get(one+"/map/logins", read, on((*view).collisions))
	p.Get(one+"/check", read, on((*view).findings))
	p.Form(one+"/waive", write, on((*view).waive))
	p.Get(one+"/dry-run", read, on((*view).dryRun))
	p.Get(one+billsPage, read, on((*view).dryRun))
	p.Get(one+"/dry-run/problems", read, on((*view).dryRun))
	p.Get(one+accessPage, read, on((*view).access))
	p.Form(one+accessPage+"/waive", write, on((*view).waiveAccess))
	p.Get(one+parallelPage, read, on((*view).parallel))
	p.Get(one+parallelPage+"/account", read, on((*view).replayedAccount))
	p.Form(one+parallelPage+"/waive", write, on((*view).waiveReplayed))
	p.Post(one+parallelPage+"/way", write, on((*view).takeWay))
	p.Form(one+"/new-parallel-run", write, on((*view).newParallel))
	p.Get(one+"/rehearsal", read, on((*view).rehearsal))
	p.Post(one+"/rehearsal", write, on((*view).rehearse))
	p.Get(one+"/wave", read, on((*view).waves))
	p.Get(one+"/wave/changes", read, on((*view).movedChanges))
	p.Get(one+"/wave/bars", read, on((*view).movedBars))
	p.Form(one+"/new-wave", write, on((*view).newWave))
	p.Get(one+"/wave/{number}", read, on((*view).wave))
	p.Get(one+"/wave/{number}/problems", read, on((*view).wave))
	p.Post(one+"/wave/{number}/resume", write, on((*view).resume))
	p.Get(one+"/roll-back", read, on((*view).rollBacks))
	p.Get(one+"/roll-back/{number}", read, on((*view).rolledBack))
	p.Form(one+"/roll-back/{number}/start", write, on((*view).rollBack))

	p.Get("/console/customers/{id}/imported", access.MoneyRead, importedMoney)
	p.Get("/console/customers/{id}/imported-sessions", access.SessionsRead, importedSessions)
	console.Extend(p, frame.Tab{Label: web.Mark("Old system"), Page: "imported", Order: 150, Or: "imported-sessions", Show: isImported})
}

// view is a request for one of a branch's pages.
type view struct {
	*console.Request
	branch      branches.Branch
	next        nextstep.Step
	route, page string // of the branch, in the API and in the console
	readOnly    bool
}

func mayMigrate(r *console.Request) bool { return r.Can(access.BranchesMigrate) && !r.User.Limited() }

func on(page func(*view) error) console.Handler {
	return func(r *console.Request) error {
		v := &view{Request: r, route: web.Path("/v1/branches", r.Param("id")), page: web.Path(listPath, r.Param("id")), readOnly: !mayMigrate(r)}
		err := r.Get(v.route, &v.branch)
		if err == nil {
			v.next, err = nextstep.Of(&v.branch, func(path string, out any) error { return r.Get(v.route+path, out) })
		}
		if err != nil {
			return err
		}
		return page(v)
	}
}

func (v *view) latest(kind string) branches.Run { return nextstep.Latest(&v.branch, kind) }

func (v *view) hasPackage() bool {
	return v.branch.Package != nil && v.branch.Package.State == branches.Ready
}

func (v *view) money(amount string) web.Cell {
	if v.branch.Package == nil {
		return web.Text(amount)
	}
	return web.MoneyCell(v, amount, string(v.branch.Package.Currency))
}

func (v *view) count(n int64) web.Cell { return web.Cell{Text: web.Number(v, n), Export: itoa(n)} }

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

// form renders a page that has only a form, with a link back to one of the branch's pages.
func (v *view) form(title, back string, content templ.Component) error {
	return v.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: v.branch.Name, Href: v.page + back}}), narrow(content))
}
