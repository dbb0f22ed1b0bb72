package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"meridian/central"
	"meridian/cmd/meridian/config"
)

// closeMonth times the closing checks and the close of the present month. Only a month that has ended can be closed, so
// it stops the installation, and runs a centre whose clock shows the next month. It must be the last step.
func (g *growth) closeMonth(ctx context.Context) ([]Result, error) {
	now := time.Now().UTC()
	period := "/v1/books/periods/" + now.Format("2006-01")
	server, err := g.startCentreAt(ctx, time.Date(now.Year(), now.Month()+1, 1, 12, 0, 0, 0, time.UTC))
	if err != nil {
		return nil, err
	}
	defer server.Close()
	steps := []struct {
		name, note string
		run        func() error
	}{
		{"checks", "the closing checks of the first month", func() error { return g.awaitChecks(ctx, period) }},
		{"close", "its close, after the checks", func() error {
			_, err := g.Centre.Send(ctx, period+"/close", rand.Text(), map[string]bool{"without_waiting": true})
			return err
		}},
	}
	var results []Result
	for _, step := range steps {
		g.cfg.say("%d customers: %s", g.size, step.name)
		began := time.Now()
		if err := step.run(); err != nil {
			return results, fmt.Errorf("%s: %w", step.name, err)
		}
		results = append(results, newResult("scale/"+step.name+"_ms", "ms", step.note, []float64{millisSince(began)}))
	}
	return results, nil
}

// startCentreAt replaces all processes by one centre server in this process.
func (g *growth) startCentreAt(ctx context.Context, at time.Time) (*central.Server, error) {
	if err := errors.Join(g.close(), g.KillNode(1), g.KillCentre()); err != nil {
		return nil, err
	}
	g.centres, g.nodes = nil, nil
	cfg, _, err := config.LoadCentral(g.CentreConfig(), nil)
	if err != nil {
		return nil, err
	}
	ahead := time.Until(at)
	cfg.CoreClock = func() time.Time { return time.Now().Add(ahead) }
	cfg.OfficeClock, cfg.Logger = cfg.CoreClock, g.cfg.Logger
	cfg.Retention.Answers += ahead // a kept installation repeats the requests that set it up
	server, err := central.New(cfg)
	if err != nil {
		return nil, err
	}
	return server, server.Start(ctx)
}

func (g *growth) awaitChecks(ctx context.Context, period string) error {
	return g.until(ctx, func() (bool, error) {
		text, err := g.Centre.Raw(ctx, period+"/checks?background=true")
		if err != nil {
			return false, err
		}
		var checks struct {
			Items []json.RawMessage
			Job   struct{ State string }
		}
		if err := json.Unmarshal([]byte(text), &checks); err != nil {
			return false, err
		}
		if checks.Job.State == "failed" {
			return false, fmt.Errorf("the job has failed: %s", text)
		}
		return len(checks.Items) > 0, nil
	})
}
