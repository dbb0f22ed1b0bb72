package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/core"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/accounts/imports/importer"
	"meridian/central/core/feed"
	books "meridian/central/core/ledger"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/replication/seal"
)

// maxImportRows bounds Config.Rows.
const maxImportRows = 10_000_000

// importRuns holds one figure for each run.
type importRuns struct {
	rates, bareRates, commandMiB, centreMiB []float64
	storeKind                               string
}

// importBench times `meridian ctl import subscribers` from its start to its exit. It then times
// the insertion of the same database rows into a second, equally empty database.
func importBench(ctx context.Context, cfg Config) ([]Result, error) {
	if cfg.Rows < 1 || cfg.Rows > maxImportRows {
		return nil, exitcode.Misuse("--rows is %d: use 1 to %d", cfg.Rows, maxImportRows)
	}
	var r importRuns
	for _, part := range []func(context.Context, *plant.Plant, Config) error{r.command, r.bare} {
		_, err := inPlant(func(ctx context.Context, p *plant.Plant, cfg Config) ([]Result, error) { return nil, part(ctx, p, cfg) })(ctx, cfg)
		if err != nil {
			return nil, err
		}
	}
	ratios := make([]float64, cfg.Runs)
	for i := range ratios {
		ratios[i] = r.rates[i] / r.bareRates[i]
	}
	note := fmt.Sprintf("%d rows a run, %s, %s", cfg.Rows, r.storeKind, machine())
	return []Result{
		newResult("import/rows_per_s", "rows/s", "the whole command, from a CSV file through the API; "+note, r.rates),
		newResult("import/bare_rows_per_s", "rows/s", "the same 12 database rows a subscriber, prepared beforehand, by multi-row INSERT; "+note, r.bareRates),
		newResult("import/vs_bare", "ratio", "rows_per_s / bare_rows_per_s; "+note, ratios),
		newResult("import/peak_rss_mib", "MiB", "the command; "+note, r.commandMiB),
		newResult("import/centre_peak_rss_mib", "MiB", "the centre since its start; "+note, r.centreMiB),
	}, nil
}

// importRow is the n-th subscriber. Logins are in no order, and one subscriber in ten has a debt.
func importRow(n int) imports.Row {
	login := fmt.Sprintf("user%010d", uint32(n)*2654435761) // an odd factor keeps them distinct
	balance := fmt.Sprintf("%d.%02d", 1+n%50, n%100)
	if n%10 == 0 {
		balance = "-" + balance
	}
	return imports.Row{Name: "Subscriber " + strconv.Itoa(n), Login: login, Password: "pw-" + login,
		Offering: plant.Person(n).Offering(), Balance: balance, Region: plant.Region, PaidUntil: "2020-01-31"}
}

func writeImportFile(name string, first, count int) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	_, _ = fmt.Fprintln(w, "name,login,password,offering,balance,paid_until") // Flush returns any write error
	for n := first; n < first+count; n++ {
		r := importRow(n)
		_, _ = fmt.Fprintf(w, "%s,%s,%s,%s,%s,%s\n", r.Name, r.Login, r.Password, r.Offering, r.Balance, r.PaidUntil)
	}
	return errors.Join(w.Flush(), f.Close())
}

func (r *importRuns) command(ctx context.Context, p *plant.Plant, cfg Config) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	r.storeKind = p.StoreKind()
	file := filepath.Join(p.Dir, "subscribers.csv")
	for run := range cfg.Runs {
		if err := writeImportFile(file, run*cfg.Rows, cfg.Rows); err != nil {
			return err
		}
		cfg.say("run %d: importing %d rows", run+1, cfg.Rows)
		var stdout, stderr bytes.Buffer
		cmd := exec.CommandContext(ctx, self, "ctl", "import", "subscribers", file,
			"--url", p.Centre.Addr(), "--token-file", filepath.Join(p.Dir, "keys", "admin.token"))
		cmd.Stdout, cmd.Stderr = &stdout, &stderr
		began := time.Now()
		peak, err := runForPeak(cmd)
		took := time.Since(began)
		var summary importer.Summary
		if err != nil || json.Unmarshal(stdout.Bytes(), &summary) != nil || summary.Imported != cfg.Rows {
			return errors.Join(err, fmt.Errorf("%d of %d rows were imported: %.2000s", summary.Imported, cfg.Rows, &stderr))
		}
		centre, err := peakMiB(p.CentrePID())
		if err != nil {
			return err
		}
		r.rates = append(r.rates, float64(cfg.Rows)/took.Seconds())
		r.commandMiB, r.centreMiB = append(r.commandMiB, peak), append(r.centreMiB, centre)
	}
	return nil
}

// runForPeak runs a command and returns its peak memory. The child's rusage will not do, since it
// starts from the peak of this process.
func runForPeak(cmd *exec.Cmd) (peak float64, err error) {
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		if now, err := peakMiB(cmd.Process.Pid); err == nil { // it fails once the process has ended
			peak = max(peak, now)
		}
		select {
		case err := <-ended:
			return peak, err
		case <-poll.C:
		}
	}
}

// peakMiB reads the most resident memory that a running process has had.
func peakMiB(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kiB float64
	if _, err := fmt.Sscan(rest, &kiB); err != nil {
		return 0, fmt.Errorf("read VmHWM of process %d: %w", pid, err)
	}
	return kiB / 1024, nil
}

// bare times nothing but the INSERT statements and their commits, with no centre running.
func (r *importRuns) bare(ctx context.Context, p *plant.Plant, cfg Config) error {
	url, err := plant.ReadStoreURL(p.State)
	if err = errors.Join(err, p.KillCentre()); err != nil {
		return err
	}
	db, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer db.Close()
	ring, err := seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{1}}})
	if err != nil {
		return err
	}
	service := core.NewServices(db, core.Deps{
		Sealer: core.Rings{plant.Region: ring}, Now: time.Now, NewID: rand.Text, Feed: feed.DefaultConfig(),
	}).Imports
	for run := range cfg.Runs {
		cfg.say("run %d: inserting %d rows with plain SQL", run+1, cfg.Rows)
		var spent time.Duration
		for first, end := run*cfg.Rows, (run+1)*cfg.Rows; first < end; first += imports.MaxRows {
			rows := make([]imports.Row, min(imports.MaxRows, end-first))
			for i := range rows {
				rows[i] = importRow(first + i)
			}
			took, err := insertBare(ctx, db, service, rows)
			if err != nil {
				return err
			}
			spent += took
		}
		r.bareRates = append(r.bareRates, float64(cfg.Rows)/spent.Seconds())
	}
	return nil
}

// prepareRows builds the records of one batch, all of whose rows must be valid.
func prepareRows(ctx context.Context, db *cockroach.DB, service *imports.Service, rows []imports.Row) (*imports.Records, error) {
	return store.Read(ctx, db, "bench.prepare", func(ctx context.Context, tx store.Tx) (*imports.Records, error) {
		result, records, err := service.PrepareTx(ctx, tx, rows)
		if err == nil && len(result.Imported) != len(rows) {
			err = fmt.Errorf("only %d of %d rows are valid: %v", len(result.Imported), len(rows), result.Errors)
		}
		return records, err
	})
}

// insertBare prepares the records of one batch, and returns how long their insertion takes.
func insertBare(ctx context.Context, db *cockroach.DB, service *imports.Service, rows []imports.Row) (time.Duration, error) {
	r, err := prepareRows(ctx, db, service, rows)
	if err != nil {
		return 0, err
	}
	balances, err := books.Fold(rows[0].Login, r.Journals)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	err = db.Do(ctx, "bench.insert", func(ctx context.Context, tx store.Tx) error {
		return errors.Join(
			db.Accounts(tx).InsertCustomers(ctx, r.Customers), db.Accounts(tx).InsertAccounts(ctx, r.Accounts),
			db.Accounts(tx).InsertSubscriptions(ctx, r.Subscriptions),
			db.Buckets(tx).InsertBuckets(ctx, r.Buckets), db.Buckets(tx).SaveLeases(ctx, r.Leases),
			db.Payments(tx).Insert(ctx, r.Credits), db.Imports(tx).InsertClaims(ctx, r.Debts),
			db.Ledger(tx).InsertJournals(ctx, r.Journals), db.Ledger(tx).AddBalances(ctx, balances),
			db.Feed(tx).Append(ctx, r.Feed))
	})
	return time.Since(began), err
}
