package outcome

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Limits of measuring.
const (
	largeInstallation = 5000 // subscriptions; a smaller one is measured for every request
	keptFor           = time.Hour
	maxKept           = 1000 // results; at the limit, all are forgotten
	maxQueued         = 16   // measurements; a further one is asked for again by the next request
	maxTime           = 5 * time.Minute
)

// Meter measures results. For a large installation it does so in the background, and answers from what it has kept.
type Meter struct {
	env   *feature.Env
	taxes func(context.Context, store.Tx) (IncludedTax, error)
	queue chan task

	mu     sync.Mutex
	kept   map[string]LaunchResults
	queued map[string]bool
}

type task struct {
	user    access.Principal
	version *tariff.Offering
}

func (t task) key() string {
	return fmt.Sprintf("%q %d %q", t.version.ID, t.version.Version, t.user.Regions)
}

// IncludedTax returns the rate of tax that an offering's price with a tax code includes on a day.
type IncludedTax func(offering, code string, day time.Time) tariff.Percent

// NewMeter returns a meter, and registers its loop. taxes reads the rules of billing.
func NewMeter(env *feature.Env, taxes func(context.Context, store.Tx) (IncludedTax, error)) *Meter {
	m := &Meter{env: env, taxes: taxes, queue: make(chan task, maxQueued), kept: map[string]LaunchResults{}, queued: map[string]bool{}}
	env.Run(func(ctx context.Context) {
		for {
			select {
			case t := <-m.queue:
				m.renew(ctx, t)
			case <-ctx.Done():
				return
			}
		}
	})
	return m
}

// Results returns the results of a published version in the user's regions.
func (m *Meter) Results(ctx context.Context, user access.Principal, version *tariff.Offering) (LaunchResults, error) {
	t := task{user, version}
	n, err := store.Read(ctx, m.env.DB, "outcome.size", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Value[int64](ctx, tx, "count some subscriptions", `SELECT count(*)
			FROM (SELECT id FROM published.subscriptions WHERE id > '' ORDER BY id LIMIT $1) AS s`, largeInstallation)
	})
	if err != nil {
		return LaunchResults{}, err
	}
	if n < largeInstallation {
		return m.measure(ctx, t)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	results, known := m.kept[t.key()]
	if !m.queued[t.key()] && m.env.Now().Sub(results.MeasuredAt) >= keptFor {
		select {
		case m.queue <- t:
			m.queued[t.key()] = true
		default:
		}
	}
	results.Pending = !known
	return results, nil
}

func (m *Meter) renew(ctx context.Context, t task) {
	limited, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	results, err := m.measure(limited, t)
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.queued, t.key())
	if len(m.kept) >= maxKept {
		clear(m.kept)
	}
	if err == nil {
		m.kept[t.key()] = results
	} else if ctx.Err() == nil {
		m.env.Log.Warn("could not measure the results of a launch", "offering", t.version.ID, "error", err)
	}
}

func (m *Meter) measure(ctx context.Context, t task) (LaunchResults, error) {
	var tax IncludedTax
	plans := catalogVersions{}
	totals, err := store.Read(ctx, m.env.DB, "outcome.totals", func(ctx context.Context, tx store.Tx) (LaunchResults, error) {
		all, err := offerings.Load(ctx, tx, m.env)
		if err != nil {
			return LaunchResults{}, err
		}
		for _, o := range all {
			plans[o.ID] = o.Versions
		}
		if tax, err = m.taxes(ctx, tx); err != nil {
			return LaunchResults{}, err
		}
		return begin(ctx, tx, m.env, t.user, t.version, plans)
	})
	if err != nil || totals.From.After(totals.MeasuredAt) {
		return totals, err
	}
	if totals.Revenue, err = m.revenue(ctx, t, totals); err != nil {
		return totals, err
	}
	return store.Read(ctx, m.env.Reports, "outcome.groups", func(ctx context.Context, tx store.Tx) (LaunchResults, error) {
		return compare(ctx, tx, totals, t.user, t.version, plans, tax)
	})
}

// revenue runs the revenue report as the user, for the days of the results. A report covers ten years at most.
func (m *Meter) revenue(ctx context.Context, t task, r LaunchResults) (string, error) {
	zone := tz.Of(m.env.Installation)
	from := slices.MaxFunc([]time.Time{r.From, r.MeasuredAt.AddDate(-10, 0, 7)}, time.Time.Compare)
	query := url.Values{"offering": {t.version.ID}, "currency": {r.Currency}, "by": {"none"},
		"from": {from.In(zone).Format(time.DateOnly)}, "through": {r.MeasuredAt.In(zone).Format(time.DateOnly)}}
	var report struct{ Totals []struct{ Revenue string } }
	if _, err := m.env.API.Do(ctx, t.user, api.Local{Method: http.MethodGet, Target: "/v1/reports/revenue?" + query.Encode()}, &report); err != nil {
		return "", fmt.Errorf("run the revenue report: %w", err)
	}
	var sum money.Amount
	for _, total := range report.Totals { // one for each source
		amount, _ := money.Parse(total.Revenue) // the report wrote it
		sum += amount
	}
	return sum.String(), nil
}
