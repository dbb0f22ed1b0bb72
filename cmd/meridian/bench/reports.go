package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports"
	"meridian/central/office/insight/reports/workload"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

// reportsBench measures the reports and the dashboard on a year of summaries, and what a report costs ingestion.
func reportsBench(ctx context.Context, cfg Config) ([]Result, error) {
	if s := cfg.Customers; len(s) == 0 || s[len(s)-1] < 1000 || s[len(s)-1] > maxImportRows {
		return nil, exitcode.Misuse("--customers is %v: give a size from 1000 to %d", s, maxImportRows)
	}
	return inPlant(measureReports)(ctx, cfg)
}

func millisSince(began time.Time) float64 { return time.Since(began).Seconds() * 1000 }

func measureReports(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	size := cfg.Customers[len(cfg.Customers)-1]
	if err := seedYear(ctx, p, &cfg, size); err != nil {
		return nil, err
	}
	slowest, times, err := slowestReport(ctx, p, &cfg)
	if err != nil {
		return nil, err
	}
	first, pages, err := timeDashboard(ctx, p, &cfg)
	if err != nil {
		return nil, err
	}
	ratios, err := ingestBeside(ctx, p, cfg, slowest)
	if err != nil {
		return nil, err
	}
	note := fmt.Sprintf("%d customers, for a year each with a monthly fee, payment and session, and one in %d with daily usage and invoices; %s, %s",
		size, workload.MeteredOneIn, p.StoreKind(), machine())
	return []Result{
		newResult("reports/dashboard_ms", "ms", "the admin's home page, from the figures that the server keeps; "+note, pages),
		newResult("reports/dashboard_first_ms", "ms", "until a server that has kept nothing has all figures; "+note, []float64{first}),
		newResult("reports/slowest_ms", "ms", slowest+", the slowest of all reports for last month, without comparison; "+note, times),
		newResult("reports/ingest_ratio", "ratio", "entries a second while that report runs again and again, to the rate alone; "+note, ratios),
	}, nil
}

func seedYear(ctx context.Context, p *plant.Plant, cfg *Config, size int) error {
	for n := range 3 {
		if _, err := p.Centre.Publish(ctx, rand.Text(), fmt.Sprintf(`{id: plan-%d, name: Plan %[1]d, currency: %s, service: internet, overrun: owed,
recurring: [{name: fee, price: "2%[1]d.00", every: 30 days, shares: [{partner: carrier, percent: 10%%}]}],
profile: {session_limit: 1, interim: 60s, up: 20Mbit, down: 100Mbit}}`, n, plant.Currency)); err != nil {
			return err
		}
	}
	url, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return err
	}
	database, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer database.Close()
	return workload.Seed(ctx, database, size, cfg.say)
}

// runReport fails on an empty report, which would measure nothing.
func runReport(ctx context.Context, p *plant.Plant, name string) error {
	body, err := p.Centre.Download(ctx, "/v1/reports/"+name+"?period=last_month")
	if err != nil {
		return fmt.Errorf("report %s: %w", name, err)
	}
	var r reports.ReportResult
	if err = errors.Join(json.NewDecoder(body).Decode(&r), body.Close()); err == nil && len(r.Items) == 0 {
		err = fmt.Errorf("report %s is empty", name)
	}
	return err
}

func slowestReport(ctx context.Context, p *plant.Plant, cfg *Config) (name string, ms []float64, err error) {
	text, err := p.Centre.Raw(ctx, "/v1/reports")
	if err != nil {
		return "", nil, err
	}
	var list struct{ Items []reports.ReportInfo }
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return "", nil, err
	}
	for _, report := range list.Items {
		times := make([]float64, cfg.Runs)
		for run := range times {
			began := time.Now()
			if err := runReport(ctx, p, report.Name); err != nil {
				return "", nil, err
			}
			times[run] = millisSince(began)
		}
		cfg.say("%s: %.0f ms", report.Name, times)
		if slices.Sort(times); ms == nil || times[cfg.Runs/2] > ms[cfg.Runs/2] {
			name, ms = report.Name, times
		}
	}
	return name, ms, nil
}

// awaitDashboard returns the milliseconds until the dashboard has all its figures.
func awaitDashboard(ctx context.Context, p *plant.Plant) (float64, error) {
	began := time.Now()
	for missing := true; missing; {
		text, err := p.Centre.Raw(ctx, "/v1/dashboard") // it waits a little for missing figures
		if err != nil {
			return 0, err
		}
		var list struct{ Items []reports.DashboardPanel }
		if json.Unmarshal([]byte(text), &list) != nil || slices.ContainsFunc(list.Items, func(x reports.DashboardPanel) bool { return x.Failed }) {
			return 0, errors.New("a figure of the dashboard was not computed")
		}
		missing = slices.ContainsFunc(list.Items, func(x reports.DashboardPanel) bool { return x.Result == nil })
	}
	return millisSince(began), nil
}

func timeDashboard(ctx context.Context, p *plant.Plant, cfg *Config) (first float64, pages []float64, err error) {
	if first, err = awaitDashboard(ctx, p); err != nil {
		return 0, nil, err
	}
	c := &clerk{Plant: p}
	if err := c.signIn(ctx); err != nil {
		return 0, nil, err
	}
	defer c.browser.CloseIdleConnections()
	for range cfg.Runs {
		began := time.Now()
		page, err := c.open(ctx, http.MethodGet, "/console/", "")
		if pages = append(pages, millisSince(began)); err != nil || !strings.Contains(page, "<rect") {
			return 0, nil, errors.Join(errors.New("the home page shows no chart"), err)
		}
	}
	return first, pages, nil
}

func ingestBeside(ctx context.Context, p *plant.Plant, cfg Config, report string) (ratios []float64, err error) {
	in, err := openIntake(ctx, p, cfg)
	if err != nil {
		return nil, err
	}
	defer in.close()
	for range cfg.Runs {
		alone, _, err := in.run(ctx, cfg.duration())
		if err != nil {
			return nil, err
		}
		// The last report runs to its end, so that none of it falls into the next run.
		measuring, stop := context.WithCancel(ctx)
		ended := make(chan error)
		go func() {
			var err error
			for err == nil && measuring.Err() == nil {
				err = runReport(ctx, p, report)
			}
			ended <- err
		}()
		beside, _, err := in.run(ctx, cfg.duration())
		stop()
		if err := errors.Join(err, <-ended); err != nil {
			return nil, err
		}
		ratios = append(ratios, beside/alone)
	}
	return ratios, nil
}
