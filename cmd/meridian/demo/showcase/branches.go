package showcase

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/cmd/meridian/client/branchclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/takeover/sample"
)

// addBranches leaves a branch waiting with findings, beside the one that is migrated.
func (b *builder) addBranches() {
	b.addLakeside(time.Now()) // a history has done it
	b.addBranch("hilltop", nextstep.Findings, sample.Options{Name: "Hilltop Online", Brand: "Hilltop", Subscribers: 200,
		Seed: 2, LoginPrefix: "hill", NAS: "127.0.9.2", At: time.Now()})
}

// addLakeside migrates a branch with a year of history.
func (b *builder) addLakeside(at time.Time) {
	b.addBranch("lakeside", nextstep.Finished, sample.Options{Name: "Lakeside Net", Plans: lakesidePlans(), Subscribers: 300,
		Months: 12, QuietMonths: 3, Seed: 1, Clean: true, LoginPrefix: lakesidePrefix, NAS: "127.0.9.1", At: at})
}

// addBranch follows the console's advice up to a step. So it continues where an interrupted run has stopped.
func (b *builder) addBranch(id string, last nextstep.Step, o sample.Options) {
	o.Currency = plant.Currency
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
		err = b.mapPlans(c)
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

// mapPlans publishes each old plan once. Those with a price or speed of their own get the plan's terms.
func (b *builder) mapPlans(c branchclient.Client) error {
	var plans struct{ Items []branches.Plan }
	path := "/v1/branches/" + c.Branch + "/plans"
	if err := b.plant.Read(b.ctx, path, &plans); err != nil {
		return err
	}
	var listed []string
	for i := range plans.Items {
		if p := &plans.Items[i]; !p.Variant {
			listed = append(listed, p.Key)
		}
	}
	if err := c.Post(b.ctx, "/plans/grandfather", object{"plans": listed}, nil); err != nil {
		return err
	}
	b.err = b.plant.Read(b.ctx, path, &plans)
	for i := range plans.Items {
		p := &plans.Items[i]
		base := slices.IndexFunc(plans.Items, func(x branches.Plan) bool { return x.ID == p.ID && !x.Variant })
		if p.Variant && base >= 0 {
			b.post("admin", path, p.Key, object{"plan": p.Key, "offering": plans.Items[base].Offering})
		}
	}
	return b.err
}
