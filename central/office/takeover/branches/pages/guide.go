package pages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/base/fault"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/internal/web"
)

const extractStep = "extract"

// step is one of the seven. Its kind is also the name of its page.
type step struct{ kind, title, purpose string }

func (v *view) steps() []step {
	list := []step{
		{extractStep, web.T(v, "Extract"), web.T(v, "Copy the old system's data into one package. The old system is not changed.")},
		{branches.KindMap, web.T(v, "Map"), web.T(v, "Give each old plan a new one, and review duplicate customers.")},
		{branches.KindCheck, web.T(v, "Check"), web.T(v, "Look for fraud and bad data.")},
		{branches.KindDryRun, web.T(v, "Dry run"), web.T(v, "Try the load, and compare its counts, its money and who would be online. Nothing is loaded.")},
		{branches.KindParallel, web.T(v, "Parallel run"),
			web.T(v, "Replay each account's past year, and compare it with the old system's. Nobody is charged or notified.")},
		{branches.KindWave, web.T(v, "Cut over"), web.T(v, "Move the accounts in waves, starting with a pilot group.")},
		{branches.KindRollBack, web.T(v, "Roll back"), web.T(v, "If a wave goes wrong, hand its accounts back to the old system.")},
	}
	for i := range list {
		list[i].title = fmt.Sprint(i+1, ". ", list[i].title)
	}
	return list
}

// top is what stands above each step: the branch, what to do next, and the steps as tabs.
func (v *view) top(kind string, actions ...web.Action) templ.Component {
	tabs := []web.NavLink{{Label: web.T(v, "Overview"), Href: v.page, Current: kind == ""}}
	var intro templ.Component
	for _, s := range v.steps() {
		tabs = append(tabs, web.NavLink{Label: s.title, Href: v.page + "/" + s.kind, Current: s.kind == kind})
		if s.kind == kind {
			intro = purpose(s.purpose, actions)
		}
	}
	return web.Group(web.Header(web.Head{Title: v.branch.Name, Back: web.Action{Label: web.T(v, "Acquired branches"), Href: listPath},
		Details: []string{v.branch.Region, web.T(v, "Accounts moved: {count}", web.Number(v, v.branch.Moved))},
		Actions: []web.Action{
			{Label: web.T(v, "Acquisition statement"), Href: v.page + "/statement", Hide: v.branch.Package == nil},
			v.change(web.T(v, "Shadow mode"), shadowPage),
			{Label: web.T(v, "Settings"), Href: v.page + "/settings", Hide: v.readOnly},
		}}),
		v.advice(), web.Tabs(web.T(v, "Steps"), tabs...), intro)
}

// change is an action that needs the permission, a package, and no run under way.
func (v *view) change(label, page string) web.Action {
	return web.Action{Label: label, Href: v.page + page, Hide: v.readOnly || !v.hasPackage() || v.next == nextstep.Wait}
}

func post(a web.Action) web.Action {
	a.Post = true
	return a
}

func (v *view) starter(kind string) web.Action {
	label := map[string]string{
		branches.KindMap: web.T(v, "Read the package"), branches.KindCheck: web.T(v, "Run the check"),
		branches.KindDryRun: web.T(v, "Start a dry run"),
	}[kind]
	return post(v.change(label, "/start?step="+kind))
}

func (v *view) advice() templ.Component {
	say := func(tone web.Tone, text string, a web.Action) templ.Component {
		a.Primary, a.Hide = true, a.Hide || a.Href == v.HTTP.URL.RequestURI()
		return web.Notice(tone, web.T(v, "Next:"), text, a)
	}
	show := func(page string) web.Action { return web.Action{Label: web.T(v, "Go there"), Href: v.page + page} }
	switch v.next {
	case nextstep.Wait:
		run, _ := nextstep.Running(&v.branch)
		return say(web.Info, web.T(v, "Wait for the step that is running."), show(progressPage(run)))
	case nextstep.Resume:
		return say(web.Warn, web.T(v, "The last wave has stopped. Remove the cause and continue it, or start a new one."),
			show(runPage(v.latest(branches.KindWave))))
	case nextstep.RollBack:
		return say(web.Warn, web.T(v, "The roll-back has stopped. Start it again."), show(runPage(v.latest(branches.KindRollBack))))
	case nextstep.HandBack:
		return say(web.Info, web.T(v, "Book the roll-back's file in the old system. Then upload a fresh extract."), show("/roll-back"))
	case nextstep.Upload:
		if v.branch.Unmapped {
			return say(web.Info, web.T(v, "Say which table and column is which."), show(tablesPage))
		}
		return say(web.Info, web.T(v, "Extract the branch's data, and upload the package."), show("/extract"))
	case nextstep.Map:
		return say(web.Info, web.T(v, "Find the plans and duplicates in the new package."), v.starter(branches.KindMap))
	case nextstep.Plans:
		return say(web.Info, web.T(v, "Choose a new plan for each old one, or keep the old prices."), show("/map"))
	case nextstep.Duplicates:
		return say(web.Info, web.T(v, "Decide which possible duplicates are the same customer."), show("/map/duplicates"))
	case nextstep.Check:
		return say(web.Info, web.T(v, "Look for fraud and bad data."), v.starter(branches.KindCheck))
	case nextstep.Findings:
		return say(web.Warn,
			web.T(v, "Critical findings hold their accounts back. Correct them in the old system and extract again, or waive them."),
			show("/check?severity=critical"))
	case nextstep.DryRun:
		return say(web.Info, web.T(v, "Try the load with the current package and mapping."), v.starter(branches.KindDryRun))
	case nextstep.Problems:
		return say(web.Warn, web.T(v, "Correct the problems of the dry run, and repeat it."), show("/dry-run/problems"))
	case nextstep.Access:
		return say(web.Warn,
			web.T(v, "Some subscribers would get another answer after the cut-over. Fix or waive each group of differences."), show(accessPage))
	case nextstep.Parallel:
		return say(web.Info, web.T(v, "Compare Meridian's charges with the old system's."), v.change(web.T(v, "New parallel run"), "/new-parallel-run"))
	case nextstep.Differences:
		return say(web.Warn,
			web.T(v, "The parallel run is a no-go. Correct each cause and repeat the run, or waive it."),
			show(parallelPage))
	case nextstep.Pilot:
		return say(web.OK, web.T(v, "The branch is ready. Move a small pilot group first."), v.change(web.T(v, "New wave"), "/new-wave"))
	case nextstep.Wave:
		return say(web.Info, web.T(v, "When the moved subscribers work well, upload a fresh extract and move more."),
			v.change(web.T(v, "New wave"), "/new-wave"))
	}
	if !v.hasPackage() {
		return web.Notice(web.OK, web.T(v, "All accounts have moved."), "")
	}
	return web.Notice(web.OK, web.T(v, "All accounts have moved."),
		web.T(v, "When the old system is switched off, extract once more and run a last wave to book its late payments. Then delete the packages."),
		v.change(web.T(v, "Delete packages"), "/delete-packages"))
}

// runPage and progressPage are below the branch's page.
func runPage(run branches.Run) string {
	if run.Kind == branches.KindWave || run.Kind == branches.KindRollBack {
		return "/" + run.Kind + "/" + itoa(run.Number)
	}
	return "/" + run.Kind
}

func progressPage(run branches.Run) string {
	return web.URL("/progress", "step", run.Kind, "number", itoa(run.Number))
}

func (v *view) run(kind, number string) (run branches.Run, _ error) {
	err := v.Get(web.Path(v.route, "runs", kind, number), &run)
	return run, err
}

// follow sends the user to a run that has just been started.
func (v *view) follow(run branches.Run) error {
	if v.Proposed {
		return v.Redirect(v.page, "")
	}
	return v.Redirect(v.page+progressPage(run), "")
}

// launch starts a run that has no form.
func (v *view) launch(route string, body any) error {
	var run branches.Run
	if err := v.Post(v.route+route, body, &run); err != nil {
		return v.RedirectWith(v.page, web.Bad, v.Explain(err))
	}
	return v.follow(run)
}

func (v *view) start() error {
	route, known := map[string]string{branches.KindMap: "/maps", branches.KindCheck: "/checks", branches.KindDryRun: "/dry-runs"}[v.Query("step")]
	if !known {
		return fault.Bad("step", v.Query("step"), "this step is not known", "use map, check or dry-run")
	}
	return v.launch(route, nil)
}

// progress reloads itself until the run has ended, and then opens its result.
func (v *view) progress() error {
	run, err := v.run(v.Query("step"), v.Query("number"))
	if err != nil {
		return err
	}
	if run.State != branches.Running {
		return v.Redirect(v.page+runPage(run), "")
	}
	return v.Render(v.branch.Name, v.top(run.Kind), running(run.Job))
}

func (v *view) verdict(run branches.Run) web.Cell {
	switch {
	case run.Number == 0:
		return web.Tag(web.Neutral, web.T(v, "Not started"))
	case run.State == branches.Running:
		return web.Tag(web.Info, web.T(v, "Running"))
	case run.State == branches.Failed:
		return web.Tag(web.Bad, web.T(v, "Failed"))
	case run.State == branches.RolledBack || run.Kind == branches.KindRollBack:
		return web.Tag(web.Neutral, web.T(v, "Rolled back"))
	case run.Stale:
		return web.Tag(web.Warn, web.T(v, "Out of date"))
	case run.Kind == branches.KindMap && (v.next == nextstep.Plans || v.next == nextstep.Duplicates),
		run.Kind == branches.KindCheck && v.next == nextstep.Findings, run.Kind == branches.KindDryRun && v.next == nextstep.Access:
		return web.Tag(web.Warn, web.T(v, "Needs decisions"))
	case run.Kind == branches.KindMap || run.Kind == branches.KindCheck:
		return web.Tag(web.OK, web.T(v, "Done"))
	case run.Kind == branches.KindParallel && run.Result.Passed:
		return web.Tag(web.OK, web.T(v, "Go"))
	case run.Kind == branches.KindParallel:
		return web.Tag(web.Bad, web.T(v, "No-go"))
	case run.Result.Passed && run.Result.OtherBills > 0:
		return web.Tag(web.Warn, web.T(v, "Some bills will differ"))
	case run.Result.Passed:
		return web.Tag(web.OK, web.T(v, "Reconciled"))
	}
	return web.Tag(web.Bad, web.T(v, "Not reconciled"))
}

func (v *view) stepState(s step) web.Cell {
	run := v.latest(s.kind)
	switch p := v.branch.Package; {
	case s.kind == extractStep && p != nil && p.ExtractedAt != nil:
		return web.Tag(web.OK, web.T(v, "Done")).WithNote(web.DateTime(v, *p.ExtractedAt))
	case s.kind == branches.KindParallel && v.latest(branches.KindMap).Result.NoMoney:
		return web.Tag(web.Neutral, web.T(v, "Not needed"))
	case s.kind == branches.KindRollBack && run.Number == 0:
		for _, w := range slices.Backward(v.branch.Waves) {
			if w.State == branches.RolledBack {
				return v.verdict(w).WithNote(v.waveName(w))
			}
		}
		return web.Tag(web.Neutral, web.T(v, "Only if needed"))
	}
	return v.verdict(run).WithNote(web.TimeCell(v, run.CreatedAt).Text)
}

func (v *view) overview() error {
	found, checked := v.latest(branches.KindMap).Result.Counts, v.latest(branches.KindCheck).Result.Counts
	unchecked := v.latest(branches.KindCheck).State != branches.Done
	tiles := web.Tiles(
		web.Tile{Label: web.T(v, "Accounts"), Value: web.Number(v, found["accounts"]), Hide: found == nil},
		web.Tile{Label: web.T(v, "Moved"), Value: web.Number(v, v.branch.Moved), Hide: found == nil},
		web.Tile{Label: web.T(v, "Critical findings"), Value: web.Number(v, checked["critical"]), Hide: unchecked},
		web.Tile{Label: web.T(v, "Warnings"), Value: web.Number(v, checked["warning"]), Hide: unchecked})
	return v.Render(v.branch.Name, v.top(""), tiles, card("", web.Table([]web.Column[step]{
		{Title: web.T(v, "Step"), Cell: func(s step) web.Cell { return web.Link(s.title, v.page+"/"+s.kind).WithNote(s.purpose) }},
		{Title: web.T(v, "Status"), Cell: v.stepState},
	}, v.steps(), "")))
}

// pending renders a step that has no rows to show.
func (v *view) pending(run branches.Run, top templ.Component) error {
	switch run.State {
	case branches.Running:
		return v.follow(run)
	case "":
		return v.Render(v.branch.Name, top, card("", web.Empty(web.T(v, "This step has not run yet."))))
	}
	return v.Render(v.branch.Name, top, result(v, run, nil))
}

// word translates a name that the API uses.
func (v *view) word(name string) string { return cmp.Or(web.T(v, words()[name]), name) }

// message translates a message of the API part by part. Parts with names or figures stay as they are.
func (v *view) message(text string) string {
	parts := strings.Split(text, ": ")
	for i := range parts {
		parts[i] = web.T(v, parts[i])
	}
	if last := len(parts) - 1; last > 0 {
		parts[last] = web.Isolate(v, parts[last])
	}
	return strings.Join(parts, ": ")
}

func (v *view) options(names ...string) (list []web.Option) {
	for _, name := range names {
		list = append(list, web.Option{Value: name, Label: v.word(name)})
	}
	return list
}

func (v *view) tag(name string) web.Cell {
	tone := map[string]web.Tone{"equal": web.OK, "rounding": web.OK, "explained": web.Info, "warning": web.Warn, "blocked": web.Warn,
		"unexplained": web.Bad, "differs": web.Bad, "critical": web.Bad, "error": web.Bad}[name]
	return web.Tag(cmp.Or(tone, web.Neutral), v.word(name))
}
