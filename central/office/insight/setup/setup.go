// Package setup leads a new installation to its first invoice. It owns the checklist, the settings of the whole
// installation that the console can change, and the page that imports subscribers. Every step of the checklist is
// another feature's page.
package setup

import (
	"context"
	"sync/atomic"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/settings"
	"meridian/internal/web"
)

const textContext = web.Context("setup")

const (
	checklistPath = "/console/setup"
	importPath    = "/console/import"
	publicURLPath = "/console/public-url"
	leadTimePath  = "/console/lead-time"
	retentionPath = "/console/retention"

	// reloadEvery is how long a change takes to reach the centre's other servers.
	reloadEvery = 5 * time.Second
)

type service struct {
	env        *feature.Env
	configured time.Duration // the lead time of the configuration
	chosen     atomic.Pointer[chosen]
	seeded     bool          // only reload uses it
	importing  chan struct{} // has an element while a file is read
}

func row(name string) settings.Row {
	return settings.Row{Table: "installation_settings", Column: "value", Key: settings.Key{"name": name}}
}

// Register applies the stored settings, and adds the routes and pages.
func Register(env *feature.Env) {
	s := &service{env: env, configured: env.Core.Catalog.LeadTime(), importing: make(chan struct{}, 1)}
	s.apply(chosen{})
	env.ChosenPublicURL = func() string { return s.chosen.Load().PublicURL }
	env.ChosenRetention = func() feature.Retention { return s.chosen.Load().periods() }
	if err := s.reload(context.Background()); err != nil {
		env.Log.Warn("the installation's settings cannot be loaded yet", "error", err)
	}
	loop.Start(env, loop.Loop{Name: "load the installation's settings", Every: reloadEvery, RealTime: true, Step: s.reload,
		When: feature.Probe{State: `SELECT value FROM installation_settings WHERE name = $1`, Args: func() []any { return []any{chosenRow} }}})
	s.routes()

	p := env.Console.Pages(textContext)
	p.Home(access.StaffManage, s.homeSection)
	p.Get(checklistPath, access.StaffManage, s.checklistPage)
	p.Post(checklistPath, access.StaffManage, hidePage)
	p.Get(checklistPath+"/step", access.StaffManage, startStep)
	p.Status(access.StaffManage, wayBack)
	console.Extend(p, console.Detour(s.afterStep))
	p.Form(importPath, access.CustomersImport, s.importPage)
	p.Form(publicURLPath, access.StaffManage, publicURLPage)
	p.Form(leadTimePath, access.StaffManage, leadTimePage)
	p.Form(retentionPath, access.StaffManage, retentionPage)
}

func (s *service) reload(ctx context.Context) error {
	if err := s.loadChosen(ctx); err != nil || s.seeded {
		return err
	}
	err := s.env.DB.Do(ctx, "setup.seed", s.seed)
	s.seeded = err == nil
	return err
}
