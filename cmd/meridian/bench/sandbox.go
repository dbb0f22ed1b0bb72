package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

// SandboxAccounts is the size at which the sandbox's goal is stated.
const SandboxAccounts = 1000

const (
	monthsPerYear    = 12
	postpaidOffering = "postpaid"
)

//go:embed sandbox.yaml
var sandboxOfferings string

// sandboxStart is fixed, so that every run has the same calendar.
func sandboxStart() time.Time { return time.Date(2027, time.January, 1, 9, 0, 0, 0, time.UTC) }

// sandboxBench times how long a sandbox takes for a year. Each run has a new sandbox with one node, as meridian up makes it.
func sandboxBench(ctx context.Context, cfg Config) (results []Result, _ error) {
	cfg.Months = cmp.Or(cfg.Months, monthsPerYear)
	if cfg.Months < 1 || cfg.Months > maxMonths || len(cfg.Accounts) == 0 || slices.Min(cfg.Accounts) < 10 || slices.Max(cfg.Accounts) > 100_000 {
		return nil, exitcode.Misuse("--months %d, --accounts %v: use 1 to 60 months, and 10 to 100000 accounts", cfg.Months, cfg.Accounts)
	}
	for _, accounts := range cfg.Accounts {
		var years []float64
		var happened string
		run := inPlantOf(1, sandboxStart(), func(ctx context.Context, p *plant.Plant, cfg Config) (_ []Result, err error) {
			if err := fillSandbox(ctx, p, cfg, accounts); err != nil {
				return nil, err
			}
			var took time.Duration
			if took, happened, err = advanceSandbox(ctx, p, cfg); err != nil {
				return nil, err
			}
			years = append(years, took.Seconds()*monthsPerYear/float64(cfg.Months))
			return nil, verifyBooks(ctx, p, cfg)
		})
		for range cfg.Runs {
			if _, err := run(ctx, cfg); err != nil {
				return nil, err
			}
		}
		r := newResult("sandbox/year_s", "s", fmt.Sprintf("%d accounts for %d months: %s; verified; %s",
			accounts, cfg.Months, happened, machine()), years)
		r.Customers = accounts
		results = append(results, r)
	}
	return results, nil
}

// fillSandbox sets billing up, and returns when every account has its service.
func fillSandbox(ctx context.Context, p *plant.Plant, cfg Config, accounts int) error {
	cfg.say("%d accounts are created", accounts)
	err := p.StartNodes()
	if err == nil {
		err = showcase.SetUpSeller(ctx, p)
	}
	if err == nil {
		err = p.EnsureOffering(ctx, postpaidOffering, sandboxOfferings)
	}
	type object = map[string]any
	post := func(path string, body object) {
		if key := rand.Text(); err == nil {
			err = plant.Resend(ctx, func(ctx context.Context) error { _, err := p.Centre.Send(ctx, path, key, body); return err })
		}
	}
	post("/v1/billing/settings", object{"scheduled": true})
	post("/v1/collections/policies", object{"class": "standard", "active": true, "steps": []object{
		{"days": 1, "action": "remind"}, {"days": 7, "action": "late_fee", "fee": "5.00"},
		{"days": 10, "action": "slow_down", "speed_kbps": 1000}, {"days": 20, "action": "suspend"},
	}})
	list := mixedSubscribers(accounts)
	for i := 0; i < len(list) && err == nil; i++ {
		err = p.Subscribe(ctx, list[i])
		if list[i].Offering == postpaidOffering {
			post("/v1/accounts/"+list[i].AccountID+"/credit-limit", object{"amount": "200.00", "kind": "fixed"})
		}
	}
	post("/v1/billing/tax/net-prices", object{"offering": postpaidOffering, "net": true})
	post("/v1/clock/simulation", object{"enabled": true})
	if p.Subscribers = accounts; err != nil {
		return err
	}
	return p.FeedApplied(ctx)
}

// mixedSubscribers are three tenths postpaid, three with a fee, two with an allowance and a promotion, and two metered.
func mixedSubscribers(accounts int) []apiclient.Subscriber {
	mix := []string{
		postpaidOffering, "prepaid-fee", "prepaid-promoted", "prepaid-metered", postpaidOffering,
		"prepaid-fee", "prepaid-promoted", "prepaid-metered", postpaidOffering, "prepaid-fee",
	}
	out := make([]apiclient.Subscriber, accounts)
	for i := range out {
		n := plant.Person(i + 1)
		out[i] = apiclient.Subscriber{
			CustomerID: n.Customer(), Name: n.Login(), AccountID: n.Account(), Currency: plant.Currency, SubscriptionID: n.Subscription(),
			Home: plant.Region, Login: n.Login(), Password: n.Password(), Offering: mix[i%len(mix)],
		}
		if out[i].Offering != postpaidOffering {
			out[i].Deposit = "30.00"
		}
	}
	return out
}

// advanceSandbox returns how long the advance took, and what happened in it. A failed job fails the run.
func advanceSandbox(ctx context.Context, p *plant.Plant, cfg Config) (took time.Duration, happened string, _ error) {
	began, to := time.Now(), sandboxStart().AddDate(0, cfg.Months, 0)
	if _, err := p.Centre.Send(ctx, "/v1/clock/advance", rand.Text(), map[string]time.Time{"to": to}); err != nil {
		return 0, "", err
	}
	told := began
	clock, err := p.Centre.AwaitClock(ctx, func(c apiclient.Clock) {
		if time.Since(told) >= sayEach {
			told = time.Now()
			cfg.say("%s", strings.TrimSpace("it is "+c.Now.Format(time.DateOnly)+" "+c.Advance.Waiting))
		}
	})
	if took = time.Since(began); err != nil {
		return 0, "", err
	}
	counts := map[string]int64{}
	for _, line := range clock.Advance.Summary {
		counts[line.Kind] += line.Count
		cfg.say("%s: %d %s", line.Kind, line.Count, line.Amount)
	}
	if clock.Advance.State != "done" || counts["job.failed"] > 0 || counts["usage.charged"] == 0 {
		return 0, "", fmt.Errorf("the advance is %s, with %d failed jobs and %d usage charges",
			clock.Advance.State, counts["job.failed"], counts["usage.charged"])
	}
	return took, fmt.Sprintf("%d fees, %d usage charges, %d invoices, %d payments, %d collection steps", counts["fee.charged"],
		counts["usage.charged"], counts["invoice.issued"], counts["payment.received"], counts["collection.step"]), nil
}

func verifyBooks(ctx context.Context, p *plant.Plant, cfg Config) error {
	cfg.say("the books are verified")
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, self, "verify", "--dir", p.Dir).CombinedOutput(); err != nil { //nolint:gosec // this program
		return fmt.Errorf("meridian verify: %w:\n%s", err, out)
	}
	return nil
}
