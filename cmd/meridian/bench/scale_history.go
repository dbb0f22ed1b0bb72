package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/database/cockroach"
	"meridian/central/database/multiply"
	"meridian/central/office/insight/reports/workload"
	"meridian/central/office/platform/projection/rollup"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install/backup/detach"
	"meridian/cmd/meridian/local/plant"
)

const (
	maxMonths = 60
	newOneIn  = 5 // has no history, and is imported in the running month

	// Of each month.
	leaverOneIn  = 200 // leaves, and a new customer joins
	changerOneIn = 100 // changes the plan
	clerksDay    = 10  // on which they do, and the month before is closed
)

// leaverAt and changerAt are the remainders of a month's customers. They end in 7, 8 or 9, and in 5, so these customers
// are of no other kind.
func leaverAt(month int) int  { return month/3*10 + 7 + month%3 }
func changerAt(month int) int { return month%10*10 + 5 }

// hasLeft reports whether a customer has left during the history.
func (g *growth) hasLeft(n int) bool {
	at := g.place(n) % leaverOneIn
	return n < g.aged && at%10 >= 7 && at < leaverAt(g.cfg.Months)
}

// withoutNew is how many customers of each region are not new.
func withoutNew(size, regions int) int { return (size - size/newOneIn) / regions }

// historyStart is the morning on which a history begins. It is zero without one.
func historyStart(months int) time.Time {
	if months == 0 {
		return time.Time{}
	}
	now := time.Now().UTC()
	return time.Date(now.Year(), now.Month()-time.Month(months), 1, 9, 0, 0, 0, time.UTC)
}

// writeHistory has the first region's customers live through the months in a sandbox. It then copies that region to the
// others, and starts the centre on the real clock. No node has data afterwards.
func writeHistory(ctx context.Context, p *plant.Plant, cfg *Config, start time.Time, customers int) ([]Result, error) {
	c, err := openCountry(ctx, p, 1)
	if err != nil {
		return nil, err
	}
	g := &growth{country: c, cfg: cfg, size: customers}
	return g.timeSteps([]timedStep{
		{"history_live", fmt.Sprintf("%d months of %d customers in a sandbox", cfg.Months, customers),
			func() error { return g.live(ctx, start) }},
		{"history_copy", fmt.Sprintf("copying them to %d regions", cfg.Regions), func() error { return g.copyRegion(ctx) }},
		{"history_epochs", "a new epoch for each region", func() error { return g.leaveSandbox(ctx) }},
	})
}

func (g *growth) post(ctx context.Context, path string, body map[string]any) error {
	key := rand.Text()
	return plant.Resend(ctx, func(ctx context.Context) error {
		_, err := g.Centre.Send(ctx, path, key, body)
		return err
	})
}

func (g *growth) live(ctx context.Context, start time.Time) error {
	if err := g.beginHistory(ctx); err != nil {
		return err
	}
	for month := range g.cfg.Months {
		if err := g.liveMonth(ctx, start, month); err != nil {
			return fmt.Errorf("month %d: %w", month+1, err)
		}
	}
	if err := g.ReachPresent(ctx); err != nil {
		return err
	}
	return g.awaitLedgers(ctx)
}

// liveMonth ends when the month is closed.
func (g *growth) liveMonth(ctx context.Context, start time.Time, month int) error {
	name, last := start.AddDate(0, month, 0).Format("2006-01"), month == g.cfg.Months-1
	g.cfg.say("living through %s", name)
	// The run of the running month is left to the stage that times it.
	settings := map[string]any{"scheduled": !last, "outlier_factor": 0}
	if err := errors.Join(g.post(ctx, "/v1/billing/settings", settings), g.serveCustomers(ctx, month)); err != nil {
		return err
	}
	// Two rounds of the chores prune the feed, and ReachPresent makes the second.
	if err := g.advance(ctx, start.AddDate(0, month+1, clerksDay-1), last); err != nil {
		return err
	}
	if err := g.closeTerminations(ctx); err != nil {
		return err
	}
	return g.post(ctx, "/v1/books/periods/"+name+"/close", map[string]any{"without_waiting": true})
}

// closeTerminations leaves the leavers' money on their accounts.
func (g *growth) closeTerminations(ctx context.Context) error {
	for {
		var open struct{ Items []struct{ ID string } }
		if err := g.Read(ctx, "/v1/terminations?state=refund", &open); err != nil || len(open.Items) == 0 {
			return err
		}
		for _, t := range open.Items {
			if err := g.post(ctx, "/v1/terminations/"+t.ID+"/close", map[string]any{}); err != nil {
				return err
			}
		}
	}
}

func (g *growth) beginHistory(ctx context.Context) error {
	if err := errors.Join(g.setUp(ctx), g.writeFile()); err != nil {
		return err
	}
	for _, step := range []func(context.Context) (int, error){g.importFile, g.giveCredit, g.chargeFees} {
		if _, err := step(ctx); err != nil {
			return err
		}
	}
	// A sandbox would send each message by SMS too, unless a channel is set up.
	mail := map[string]any{"enabled": true, "server": "sandbox.invalid:587", "from": "billing@sandbox.invalid"}
	return errors.Join(g.post(ctx, "/v1/notification-channels/email", mail),
		g.post(ctx, "/v1/clock/simulation", map[string]any{"enabled": true, "never_percent": 2}))
}

// serveCustomers makes a month's terminations, new connections and plan changes.
func (g *growth) serveCustomers(ctx context.Context, month int) error {
	_, err := g.each(ctx, 1, g.oneIn(leaverOneIn, leaverAt(month)), func(n int) error {
		c := g.customer(n)
		leave := map[string]any{"process": "termination", "subscription": c.subscription, "reason": "moving"}
		const next = "-next"
		return errors.Join(g.post(ctx, changeRoute, leave), g.Subscribe(ctx, apiclient.Subscriber{
			CustomerID: c.id + next, AccountID: c.account + next, SubscriptionID: c.subscription + next,
			Login: c.login + next, Password: "pw-" + c.login, Name: c.name(),
			Currency: plant.Currency, Home: plant.Region, Offering: flatOffering, Deposit: "30.00",
		}))
	})
	if err != nil {
		return err
	}
	offering := []string{dearerOffering, flatOffering}[month/10%2]
	_, err = g.each(ctx, 1, g.oneIn(changerOneIn, changerAt(month)), func(n int) error {
		return errors.Join(g.deposit(ctx, n, "30.00"), g.changePlan(ctx, n, offering))
	})
	return err
}

// advance moves the clock by weeks, and not beyond the present.
func (g *growth) advance(ctx context.Context, to time.Time, chores bool) error {
	if now := time.Now(); to.After(now) {
		to = now
	}
	request := map[string]any{"to": to, "stride_days": 7, "postpone_chores": !chores}
	if err := g.post(ctx, "/v1/clock/advance", request); err != nil {
		return err
	}
	clock, err := g.Centre.AwaitClock(ctx, func(apiclient.Clock) {})
	if err == nil && clock.Advance.State != "done" {
		err = fmt.Errorf("the advance was stopped at %s", clock.Now.Format(time.RFC3339))
	}
	return err
}

func (g *growth) copyRegion(ctx context.Context) error {
	job := multiply.Job{Say: g.cfg.say}
	for n := range g.cfg.Regions {
		job.Regions = append(job.Regions, regionName(n))
	}
	var keyErr, urlErr error
	job.Key, keyErr = datakey.Load(g.DataKeyFile())
	job.URL, urlErr = plant.ReadStoreURL(g.State)
	if err := errors.Join(keyErr, urlErr, g.KillNode(1), g.KillCentre()); err != nil {
		return err
	}
	return job.Run(ctx)
}

// leaveSandbox recovers all regions as if their nodes were lost, so that empty nodes can continue their ledgers.
func (g *growth) leaveSandbox(ctx context.Context) error {
	err := withStore(ctx, g.Plant, func(database *cockroach.DB) error {
		if err := workload.LeaveSandbox(ctx, database); err != nil {
			return err
		}
		_, err := detach.New(database, time.Now).Regions(ctx)
		return err
	})
	centre, centreErr := config.PeekCentral(g.CentreConfig(), nil)
	node, nodeErr := config.PeekEdge(g.NodeConfig(1), nil)
	if err := errors.Join(err, centreErr, nodeErr); err != nil {
		return err
	}
	centre.SandboxClock, node.SandboxClock, g.Sandbox, g.State.Founded = "", "", false, false
	if err := errors.Join(config.Write(g.CentreConfig(), centre), config.Write(g.NodeConfig(1), node), g.Save(),
		os.RemoveAll(g.NodeDir(1)), os.Mkdir(g.NodeDir(1), 0o700)); err != nil {
		return err
	}
	return g.StartCentre(ctx)
}

// rollUpHistory has the monthly rows written, also in an installation that is too small to need them.
func (g *growth) rollUpHistory(ctx context.Context) (int, error) {
	err := withStore(ctx, g.Plant, func(database *cockroach.DB) error { return rollup.Request(ctx, database) })
	if err != nil {
		return 0, err
	}
	return g.aged, g.await(ctx, workload.RolledUp, 0)
}
