package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/payments/intake/baresql"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

const (
	paymentAccounts = 2000
	paymentClients  = 32
	// ratioClients are few, because more plain transactions would mostly restart each other, and flatter the ratio.
	ratioClients = 4
)

// paymentsBench books payments through the API, and by turns writes the same rows with plain SQL.
func paymentsBench(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) {
	if err := p.Provision(ctx, paymentAccounts, func(int64) {}); err != nil {
		return nil, err
	}
	storeURL, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return nil, err
	}
	db, err := cockroach.Open(ctx, storeURL, cockroach.DefaultConfig())
	if err != nil {
		return nil, err
	}
	defer db.Close()
	if err := baresql.CreateTables(ctx, db); err != nil {
		return nil, err
	}
	var turn atomic.Int64
	next := func() int { return int(turn.Add(1))%paymentAccounts + 1 }
	viaAPI := func() error {
		return p.Centre.Deposit(ctx, rand.Text(), apiclient.Deposit{Account: plant.Person(next()).Account(), Amount: "1.00", Currency: plant.Currency,
			Method: "card", Channel: "bench", ChannelID: rand.Text()})
	}
	var rates, bareRates, ratios []float64
	for run := range cfg.Runs + 1 { // the first one warms the caches
		rate, err := perSecond(cfg.duration(), paymentClients, viaAPI)
		if err != nil {
			return nil, err
		}
		few, err := perSecond(cfg.duration(), ratioClients, viaAPI)
		if err != nil {
			return nil, err
		}
		bare, err := perSecond(cfg.duration(), ratioClients, func() error { return baresql.Write(ctx, db, plant.Region, plant.Person(next()).Account()) })
		if err != nil {
			return nil, err
		}
		if run > 0 {
			rates, bareRates, ratios = append(rates, rate), append(bareRates, bare), append(ratios, few/bare)
		}
	}
	time.Sleep(statisticsDelay)
	inserted, err := insertedPerRow(ctx, db, "payments/inserted", "payments")
	note := func(clients int) string {
		return fmt.Sprintf("%d clients, %d accounts, %s, %s", clients, paymentAccounts, p.StoreKind(), machine())
	}
	return []Result{
		newResult("payments/per_s", "payments/s", "POST /v1/deposits with a channel's id; "+note(paymentClients), rates),
		newResult("payments/bare_per_s", "payments/s",
			"a plain SQL transaction that writes the same rows, one statement a table; "+note(ratioClients), bareRates),
		newResult("payments/vs_bare", "ratio", "of the API to plain SQL, each with "+note(ratioClients), ratios),
		inserted,
	}, err
}

// perSecond repeats work in every client for a time.
func perSecond(d time.Duration, clients int, work func() error) (float64, error) {
	var wg sync.WaitGroup
	var done atomic.Int64
	errs, began := make([]error, clients), time.Now()
	for i := range errs {
		wg.Go(func() {
			for errs[i] == nil && time.Since(began) < d {
				errs[i] = work()
				done.Add(1)
			}
		})
	}
	wg.Wait()
	return float64(done.Load()) / time.Since(began).Seconds(), errors.Join(errs...)
}
