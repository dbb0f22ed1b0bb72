// Package pages is the console's page for a sandbox's clock, and the control in the banner that leads to it.
package pages

import (
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/sandbox"
	"meridian/internal/web"
)

const textContext = web.Context("sandbox/pages")

const (
	clockPath  = "/console/sandbox"
	stopPath   = clockPath + "/stop"
	outboxPath = clockPath + "/outbox"

	simulatePath  = clockPath + "/simulation"
	simulateRoute = "/v1/clock/simulation"
)

// Register adds the pages. Production has none.
func Register(env *feature.Env) {
	if env.Sandbox == nil {
		return
	}
	pages := env.Console.Pages(textContext)
	pages.Get(clockPath, access.SignedIn, clockPage)
	pages.Post(clockPath, access.JobsManage, clockPage)
	pages.Post(stopPath, access.JobsManage, stop)
	pages.Post(simulatePath, access.JobsManage, simulate)
	console.Extend(pages, console.Announcer(announceDemo))
	pages.Advance(func(r *console.Request) []web.Action {
		if !mayAdvance(r) {
			return nil
		}
		return append(steps(r), web.Action{Label: web.T(r, "To a date…"), Href: clockPath})
	})
}

func mayAdvance(r *console.Request) bool { return r.Can(access.JobsManage) && !r.User.Limited() }

func steps(r *console.Request) []web.Action {
	return []web.Action{
		{Label: web.T(r, "By a day"), Href: web.URL(clockPath, "by", "1day"), Post: true},
		{Label: web.T(r, "By a month"), Href: web.URL(clockPath, "by", "1month"), Post: true},
	}
}

func clockPage(r *console.Request) error {
	if r.Submitted() && advance(r) {
		return r.Redirect(clockPath, "")
	}
	var clock sandbox.Clock
	if err := r.Get("/v1/clock", &clock); err != nil {
		return err
	}
	return r.Render(web.T(r, "Sandbox"), clockView(r, clock))
}

// advance starts the advance that the address or the form names, and reports success.
func advance(r *console.Request) bool {
	in := map[string]string{"by": r.Query("by")}
	if in["by"] == "" {
		r.Form.Require(r, "to")
		in = map[string]string{"to": r.Form.Get("to")}
	}
	return r.Submit("/v1/clock/advance", in, nil)
}

func simulate(r *console.Request) error {
	if err := r.Post(simulateRoute, map[string]bool{"enabled": r.Query("on") == "true"}, nil); err != nil {
		return err
	}
	return r.Redirect(clockPath, "")
}

// simulationNotice says whether customers' behaviour is invented, with the button that changes it.
func simulationNotice(r *console.Request) templ.Component {
	var set struct{ Enabled bool }
	if err := r.Get(simulateRoute, &set); err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	if set.Enabled {
		return web.Notice(web.OK, "", web.T(r, "Payments and usage are invented while the clock advances."),
			web.Action{Label: web.T(r, "Invent nothing"), Href: web.URL(simulatePath, "on", "false"), Post: true})
	}
	return web.Notice(web.Info, "", web.T(r, "Nobody pays or goes online while the clock advances."),
		web.Action{Label: web.T(r, "Invent payments and usage"), Href: web.URL(simulatePath, "on", "true"), Post: true})
}

func stop(r *console.Request) error {
	if err := r.Post("/v1/clock/stop", nil, nil); err != nil {
		return err
	}
	return r.Redirect(clockPath, "")
}

func running(a *sandbox.ClockAdvance) bool {
	return a != nil && (a.State == sandbox.Advancing || a.State == sandbox.Stopping)
}

// minutes is the progress bar's unit.
func minutes(from, to time.Time) int64 { return int64(to.Sub(from) / time.Minute) }
