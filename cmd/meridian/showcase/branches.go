package showcase

import (
	"bytes"
	"fmt"
	"time"

	"meridian/central/office/branches"
	"meridian/central/office/branches/nextstep"
	"meridian/cmd/meridian/branchclient"
	"meridian/cmd/meridian/plant"
	"meridian/internal/branch/sample"
)

// addBranches migrates one branch with a year of history, and leaves another waiting with findings.
func (b *builder) addBranches() {
	b.addBranch("lakeside", nextstep.Finished, sample.Options{Name: "Lakeside Net", Subscribers: 600, Months: 12, Seed: 1, Clean: true, LoginPrefix: "lake", NAS: "127.0.9.1"})
	b.addBranch("hilltop", nextstep.Findings, sample.Options{Name: "Hilltop Online", Subscribers: 200, Seed: 2, LoginPrefix: "hill", NAS: "127.0.9.2"})
}

// addBranch follows the console's advice up to a step. So it continues where an interrupted run has stopped.
func (b *builder) addBranch(id string, last nextstep.Step, o sample.Options) {
	o.Currency, o.At = plant.Currency, time.Now()
	b.post("admin", "/v1/branches", id, object{"id": id, "name": o.Name, "region": plant.South})
	c := branchclient.Client{API: b.as["admin"], Branch: id}
	for previous := nextstep.Finished; b.err == nil; {
		branch, step, err := c.Next(b.ctx)
		switch {
		case err != nil:
		case step == last:
			return
		case step == previous:
			err = fmt.Errorf("it makes no progress: see meridian ctl branch status %s", id)
		default:
			err = b.migrate(c, &branch, step, o)
		}
		if previous = step; err != nil {
			b.err = fmt.Errorf("migrate branch %s: %w", id, err)
		}
	}
}

func (b *builder) migrate(c branchclient.Client, branch *branches.Branch, step nextstep.Step, o sample.Options) (err error) {
	switch step {
	case nextstep.Wait:
		run, _ := nextstep.Running(branch)
		_, err = c.Await(b.ctx, run)
	case nextstep.Upload:
		var file bytes.Buffer
		if _, err = sample.Write(&file, "package", o); err == nil {
			_, err = c.Upload(b.ctx, branch.ID+".zip", &file)
		}
	case nextstep.Map:
		_, err = c.Run(b.ctx, "/maps", nil)
	case nextstep.Plans:
		err = c.Post(b.ctx, "/plans/grandfather", nil, nil)
	case nextstep.Check:
		_, err = c.Run(b.ctx, "/checks", nil)
	case nextstep.DryRun:
		_, err = c.Pass(b.ctx, "/dry-runs", nil)
	case nextstep.Parallel:
		_, err = c.Pass(b.ctx, "/parallel-runs", nil)
	case nextstep.Pilot:
		_, err = c.Pass(b.ctx, "/waves", branches.WaveRequest{Name: "Pilot", Groups: []string{"pilot"}})
	case nextstep.Wave:
		_, err = c.Pass(b.ctx, "/waves", branches.WaveRequest{Name: "Everyone else", Rest: true})
	}
	return err
}
