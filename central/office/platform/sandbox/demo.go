package sandbox

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
)

// DemoRoute has the stage of meridian demo.
const DemoRoute = "/v1/clock/demo"

// Demo is what meridian demo is doing in this sandbox.
type Demo struct {
	Stage string    `doc:"During history the console is read-only. Absent outside a demo." enum:"history,outage,recovery,ready" json:"stage,omitempty"`
	From  time.Time `doc:"The start of the history." json:"from,omitzero" required:"false"`
	To    time.Time `doc:"Its end." json:"to,omitzero" required:"false"`
}

func (s *service) demoRoutes() {
	readtx.Get(s.Env, api.Op{Path: DemoRoute, ID: "get-demo-stage", Summary: "Get the stage of the demo", Tag: "Sandbox",
		Permission: access.SignedIn, Scope: api.Filtered}, readtx.Plain(loadDemo))
	api.Post(s.API, api.Op{Path: DemoRoute, ID: "set-demo-stage", Summary: "Tell the console the stage of the demo",
		Tag: "Sandbox", Permission: access.JobsManage, Scope: api.National}, s.setDemo)
}

func loadDemo(ctx context.Context, tx store.Tx) (Demo, error) {
	return settings.Load(ctx, tx, StateRow("demo"), Demo{})
}

func (s *service) setDemo(ctx context.Context, tx store.Tx, c *api.Call, in Demo) (Demo, error) {
	c.Object = "clock/demo"
	if _, err := s.load(ctx, tx); err != nil {
		return in, err
	}
	return in, settings.Save(ctx, tx, StateRow("demo"), in)
}
