package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/central"
	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports/workload"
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
	return g.timeSteps([]timedStep{
		{"checks", "the closing checks of the running month", func() error { return g.awaitChecks(ctx, period) }},
		{"close", "its close, after the checks", func() error {
			_, err := g.Centre.Send(ctx, period+"/close", rand.Text(), map[string]bool{"without_waiting": true})
			return err
		}},
	})
}

// firstNight waits for the daily jobs that began with the centre. They see the copied regions for the first time.
func (g *growth) firstNight(ctx context.Context) (int, error) {
	_, err := g.runNight(ctx, time.Now().Add(-24*time.Hour), 0)
	return g.aged, err
}

// timeNight times the jobs of the night after the stages. It stops the installation, as closeMonth does.
func (g *growth) timeNight(ctx context.Context) (results []Result, _ error) {
	g.cfg.say("%d customers: the next night's jobs", g.size)
	const day = 24 * time.Hour
	tomorrow := time.Now().Add(day)
	server, err := g.startCentreAt(ctx, tomorrow)
	if err != nil {
		return nil, err
	}
	defer server.Close()
	kinds, err := g.runNight(ctx, tomorrow, day)
	for _, k := range kinds {
		note := "beside the night's other jobs"
		if k.Failed > 0 {
			note = fmt.Sprintf("%d have failed: no region runs", k.Failed)
		}
		results = append(results, newResult("scale/night/"+k.Kind, "ms", note, []float64{k.Millis}))
	}
	return results, err
}

// runNight returns when none of the jobs since an instant is due. The centre's clock may be ahead. It starts revenue
// assurance itself, because a server does not in its first half hour.
func (g *growth) runNight(ctx context.Context, since time.Time, ahead time.Duration) (kinds []workload.JobKind, err error) {
	if err := g.post(ctx, "/v1/assurance/runs", map[string]any{}); err != nil {
		return nil, err
	}
	err = withStore(ctx, g.Plant, func(database *cockroach.DB) error {
		return g.until(ctx, func() (_ bool, err error) {
			kinds, err = workload.Jobs(ctx, database, since, time.Now().Add(ahead))
			return len(kinds) > 1 && !slices.ContainsFunc(kinds, func(k workload.JobKind) bool { return k.Busy > 0 }), err
		})
	})
	return kinds, err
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
