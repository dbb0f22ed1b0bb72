package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/office/billing/invoiceforms"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/billing/runs/workload"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
)

const (
	// manyAccounts is the size above which one run is enough: it takes minutes.
	manyAccounts = 100_000
)

// billingBench measures month ends at each size of the customer base.
func billingBench(ctx context.Context, cfg Config) ([]Result, error) {
	if s := cfg.Accounts; len(s) == 0 || !slices.IsSorted(s) || s[0] < 100 || s[len(s)-1] > maxImportRows {
		return nil, exitcode.Misuse("--accounts is %v: give rising sizes from 100 to %d, such as 100000,1000000", s, maxImportRows)
	}
	return inPlant(measureBilling)(ctx, cfg)
}

// monthEnds bills one past month after another.
type monthEnds struct {
	*plant.Plant
	cfg   *Config
	db    *cockroach.DB
	month time.Time // the next one to bill
	load  *workload.Workload
}

func measureBilling(ctx context.Context, p *plant.Plant, cfg Config) (results []Result, err error) {
	seeder, err := newOfficeSeeder(ctx, p)
	if err != nil {
		return nil, err
	}
	defer seeder.db.Close()
	year, month, _ := time.Now().UTC().Date()
	m := &monthEnds{Plant: p, cfg: &cfg, db: seeder.db, month: time.Date(year, month-time.Month(len(cfg.Accounts)*cfg.Runs), 1, 0, 0, 0, 0, time.UTC)}
	if _, err := p.Centre.Send(ctx, "/v1/taxes", rand.Text(), map[string]string{"code": workload.TaxCode, "percent": "20%"}); err != nil {
		return nil, err
	}
	if m.load, err = workload.New(ctx, m.db); err != nil {
		return nil, err
	}
	for _, size := range cfg.Accounts {
		if err := seeder.grow(ctx, &cfg, size); err != nil {
			return nil, err
		}
		figures, err := m.measure(ctx, size)
		if err != nil {
			return nil, err
		}
		results = append(results, figures...)
	}
	return results, nil
}

func (m *monthEnds) measure(ctx context.Context, size int) ([]Result, error) {
	var rates, ratios []float64
	for run := 0; run < m.cfg.Runs && (run == 0 || size <= manyAccounts); run++ {
		m.cfg.say("%d accounts: writing the charges of %s", size, m.month.Format("2006-01"))
		if err := m.load.Charge(ctx, m.month); err != nil {
			return nil, err
		}
		began := time.Now()
		m.month = m.month.AddDate(0, 1, 0)
		if _, err := runBilling(ctx, m.Plant, m.cfg, m.month.Format(time.RFC3339), size); err != nil {
			return nil, err
		}
		took := time.Since(began)
		bare, err := m.load.Bare(ctx, began, size)
		if err != nil {
			return nil, err
		}
		m.cfg.say("%d accounts: billed in %s, and the bare inserts took %s", size, took.Round(time.Millisecond), bare.Round(time.Millisecond))
		rates, ratios = append(rates, float64(size)/took.Seconds()), append(ratios, bare.Seconds()/took.Seconds())
	}
	peak, err := peakMiB(m.CentrePID())
	if err != nil {
		return nil, err
	}
	pdfs, err := m.render(ctx)
	note := fmt.Sprintf("%d accounts, each with a taxed fee and one in ten with usage on 28 days; %s, %s", size, m.StoreKind(), machine())
	results := []Result{
		newResult("billing/accounts_per_s", "1/s", "from the request to the end of the run; "+note, rates),
		newResult("billing/vs_bare", "ratio", "to a plain INSERT … SELECT of the same rows from staging tables, with the same indexes; "+note, ratios),
		newResult("billing/pdf_per_s", "1/s", "the run's invoices, rendered in memory on one core", pdfs),
		newResult("billing/peak_rss_mib", "MiB", "the centre since its start; "+note, []float64{peak}),
	}
	for i := range results {
		results[i].Customers = size
	}
	return results, err
}

// runBilling bills through the API, and returns the number of invoices. Fewer than least are an error.
func runBilling(ctx context.Context, p *plant.Plant, cfg *Config, until string, least int) (int, error) {
	text, err := p.Centre.Send(ctx, "/v1/billing/runs", rand.Text(), map[string]string{"until": until})
	for told := time.Now(); err == nil; {
		var run runs.Run
		if err := json.Unmarshal([]byte(text), &run); err != nil {
			return 0, err
		}
		if run.Finished() {
			if run.Invoices < int64(least) || run.Failed > 0 {
				return 0, fmt.Errorf("%d accounts were not all billed: %s", least, text)
			}
			return int(run.Invoices), nil
		}
		if time.Since(told) > 30*time.Second {
			told = time.Now()
			cfg.say("billing: %d accounts are done", run.Done)
		}
		time.Sleep(100 * time.Millisecond)
		text, err = p.Centre.Raw(ctx, "/v1/billing/runs/"+run.ID)
	}
	return 0, err
}

// render returns the PDFs a second of each run.
func (m *monthEnds) render(ctx context.Context) ([]float64, error) {
	rates := make([]float64, m.cfg.Runs)
	key, err := datakey.Load(m.DataKeyFile())
	if err != nil {
		return rates, err
	}
	docs, err := store.Read(ctx, m.db, "bench.billing", func(ctx context.Context, tx store.Tx) ([]*invoices.Invoice, error) {
		return invoices.NewReader(key).LoadMany(ctx, tx, m.load.Sample)
	})
	if err != nil {
		return rates, err
	}
	renderer := invoiceforms.NewRenderer()
	for run := range rates {
		n, began := 0, time.Now()
		for ; time.Since(began) < m.cfg.duration() && ctx.Err() == nil; n++ {
			if _, err := renderer.PDF(io.Discard, invoiceforms.Document{Invoice: docs[n%len(docs)]}); err != nil {
				return rates, err
			}
		}
		rates[run] = float64(n) / time.Since(began).Seconds()
	}
	return rates, ctx.Err()
}
