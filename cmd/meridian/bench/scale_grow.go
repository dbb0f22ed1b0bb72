package bench

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports/workload"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

// Who does what, as one customer in so many. The others pay a calendar fee and stay online.
const (
	meteredOneIn  = 40  // pays by the gigabyte, and has sessions; all others pay a monthly fee
	payerOneIn    = 20  // makes a payment
	postpaidOneIn = 200 // has a credit limit, and leaves the invoice open
	debtorOneIn   = 50  // is imported with a debt, and so cannot pay the fee
	spentOneIn    = 20  // is imported with just enough for the fee

	sessionsEach = 6 // of a metered line; all are of today, because usage from before the import is not charged
	scaleClients = 32
	scaleNAS     = 64 // accounting requests in flight
)

// The remainders of a customer's number that make them one of these. No customer is two.
const (
	meteredAt  = 0
	payerAt    = 1
	postpaidAt = 2
	debtorAt   = 3
	spentAt    = 4
)

func scaleAccount(n int) string      { return fmt.Sprintf("a%08d", n) }
func scaleSubscription(n int) string { return fmt.Sprintf("s%08d", n) }

// growth makes an empty installation a large one.
type growth struct {
	*country
	relay *relay // nil without e-mail
	cfg   *Config
	size  int
	mass  massChange
}

// regionOf deals the customers out in runs, so that each region has all kinds of them.
func (g *growth) regionOf(n int) int { return n / meteredOneIn % len(g.regions) }

// grow runs the stages. The nodes start after the import, so that all regions charge their fees at once, as at midnight.
func (g *growth) grow(ctx context.Context) (results []Result, err error) {
	file := filepath.Join(g.Dir, "subscribers.csv")
	if err := errors.Join(g.setUp(ctx), g.writeFile(file)); err != nil {
		return nil, err
	}
	behindIngest := []string{"books.post", "checkpoints.write", "feed.number", "rollup.sum"}
	stages := []stage{
		{"import", "a customer with contacts, by meridian ctl import subscribers",
			func(ctx context.Context) (int, error) { return g.importFile(ctx, file) }, []string{"api"}},
		{"duplicates", "a customer, from then until duplicates have been looked for",
			func(ctx context.Context) (int, error) { return g.size, g.await(ctx, workload.Compared, 0) }, []string{"merging.compare"}},
		{"credit", "a credit limit", g.giveCredit, nil},
		{"fees", "a customer, from the start of the nodes until all fees and statuses are projected", g.awaitFees,
			behindIngest},
		{"usage", "a metered session, from RADIUS until it is projected", g.use, behindIngest},
		{"online", "a line that comes online, by RADIUS", g.connect, nil},
		{"records", "a line's usage record, from all regions at once until it is projected", g.closeRecords, behindIngest},
		{"rollups", "a customer, from then until the reports' roll-ups are current", g.rollUp, nil},
		{"payments", fmt.Sprintf("a payment, from %d clients", scaleClients), g.pay,
			[]string{"auditchain.save", "books.post", "feed.number"}},
		{"mass_preview", "a plan change in the preview of a mass change", g.previewMassChange, nil},
		{"mass_run", "a plan change, until its region has answered", g.runMassChange, nil},
		{"billing", "an account of the billing run", g.bill, []string{"billing.part"}},
		{"billing_rollups", "a customer, from then until the roll-ups are current again", g.rollUp, nil},
	}
	if g.cfg.Relay > 0 {
		if g.relay, err = startRelay(ctx, g.cfg.Relay); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, g.setMail(ctx, false), g.relay.Close()) }()
		stages = append(stages, stage{"mail", "an invoice e-mail, after the run", g.mail,
			[]string{"notify.due", "notify.exchange"}})
	}
	for _, s := range stages {
		figures, err := g.measure(ctx, s)
		if err != nil {
			return results, err
		}
		results = append(results, figures...)
	}
	return results, nil
}

// waste reports the rows that aborted transactions have inserted.
func (g *growth) waste(ctx context.Context) (results []Result, _ error) {
	time.Sleep(statisticsDelay)
	err := withStore(ctx, g.Plant, func(database *cockroach.DB) error {
		for _, table := range []string{"ledger_entries", "payments", "invoices"} {
			r, err := insertedPerRow(ctx, database, "scale/inserted_"+table, table)
			if err != nil {
				return err
			}
			results = append(results, r)
		}
		return nil
	})
	return results, err
}

func (g *growth) setUp(ctx context.Context) error {
	if err := showcase.SetUpSeller(ctx, g.Plant); err != nil {
		return err
	}
	if err := g.EnsureOffering(ctx, flatOffering, flatPlan); err != nil {
		return err
	}
	return g.EnsureOffering(ctx, postpaidOffering, sandboxOfferings)
}

func (g *growth) writeFile(name string) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	w, all := bufio.NewWriter(f), scripts()
	// Flush returns any write error. Nobody has paid days left, so each first fee is due at once.
	_, _ = fmt.Fprintln(w, "customer_id,account_id,subscription_id,name,login,password,phone,email,offering,balance,region,paid_until")
	for n := range g.size {
		r, offering, balance := residentOf(all, n), flatOffering, fmt.Sprintf("%d.%02d", 30+n%70, n%100)
		switch {
		case n%meteredOneIn == meteredAt:
			offering = "prepaid-metered"
		case n%postpaidOneIn == postpaidAt:
			offering, balance = postpaidOffering, "0"
		case n%debtorOneIn == debtorAt:
			balance = "-" + balance
		case n%spentOneIn == spentAt:
			balance = "24.90"
		}
		_, _ = fmt.Fprintf(w, "%s,%s,%s,%s,%s,pw-%[5]s,%s,%s,%s,%s,%s,2020-01-31\n",
			r.id, scaleAccount(n), scaleSubscription(n), r.name(), r.login, r.phone, r.email, offering, balance,
			g.regions[g.regionOf(n)].name)
	}
	return errors.Join(w.Flush(), f.Close())
}

func (g *growth) importFile(ctx context.Context, file string) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	//nolint:gosec // this program
	cmd := exec.CommandContext(ctx, self, "ctl", "import", "subscribers", file, "--url", g.Centre.Addr(),
		"--token-file", g.TokenFile())
	if out, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("%w: %s", err, out[max(len(out)-2000, 0):])
	}
	g.Subscribers = g.size
	return g.size, errors.Join(g.Save(), os.Remove(file))
}

// each calls do, from some clients at once, for the customers whose number leaves a remainder. It returns their count.
func (g *growth) each(ctx context.Context, oneIn, remainder, clients int, do func(n int) error) (int, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	count := (g.size - remainder + oneIn - 1) / oneIn
	var next atomic.Int64
	var wg sync.WaitGroup
	for range clients {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < count && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := do(i*oneIn + remainder); err != nil {
					stop(err)
				}
			}
		})
	}
	wg.Wait()
	return count, context.Cause(ctx)
}

func (g *growth) giveCredit(ctx context.Context) (int, error) {
	return g.each(ctx, postpaidOneIn, postpaidAt, 1, func(n int) error {
		limit := map[string]string{"amount": "200.00", "kind": "fixed"}
		_, err := g.Centre.Send(ctx, "/v1/accounts/"+scaleAccount(n)+"/credit-limit", rand.Text(), limit)
		return err
	})
}

// await returns when a probe has reached a count.
func (g *growth) await(ctx context.Context, probe workload.Probe, count int) error {
	return withStore(ctx, g.Plant, func(database *cockroach.DB) error {
		return g.until(ctx, func() (bool, error) { return probe.Reached(ctx, database, count) })
	})
}

func withStore(ctx context.Context, p *plant.Plant, use func(*cockroach.DB) error) error {
	url, err := plant.ReadStoreURL(p.State)
	if err != nil {
		return err
	}
	database, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer database.Close()
	return use(database)
}

// withoutFee is how many customers pay no fee: the metered ones and the debtors.
func (g *growth) withoutFee() (metered, debtors int) {
	return (g.size - meteredAt + meteredOneIn - 1) / meteredOneIn, (g.size - debtorAt + debtorOneIn - 1) / debtorOneIn
}

func (g *growth) awaitFees(ctx context.Context) (int, error) {
	if err := g.startNodes(ctx); err != nil {
		return 0, err
	}
	metered, debtors := g.withoutFee()
	if err := g.await(ctx, workload.FeesProjected, g.size-metered-debtors); err != nil {
		return 0, err
	}
	return g.size, g.await(ctx, workload.StatusesChecked, 0)
}

// rollUp waits for the reports' roll-ups, so that the next stage does not pay for those of the stages before.
func (g *growth) rollUp(ctx context.Context) (int, error) {
	return g.size, g.await(ctx, workload.RolledUp, 0)
}

func (g *growth) pay(ctx context.Context) (int, error) {
	return g.each(ctx, payerOneIn, payerAt, scaleClients, func(n int) error {
		return g.servers[n/payerOneIn%len(g.servers)].Deposit(ctx, rand.Text(),
			apiclient.Deposit{Account: scaleAccount(n), Amount: "25.00", Currency: plant.Currency,
				Method: "card", Channel: "bench", ChannelID: scaleAccount(n)})
	})
}

func (g *growth) bill(ctx context.Context) (int, error) {
	if err := g.setMail(ctx, true); err != nil {
		return 0, err
	}
	_, debtors := g.withoutFee()
	return g.size, runBilling(ctx, g.Plant, g.cfg, "now", g.size-debtors)
}

// settle waits until the centre has nothing left to do.
func (g *growth) settle(ctx context.Context) error {
	g.cfg.say("waiting for the centre to finish its background work")
	if err := g.await(ctx, workload.StatusesKnown, g.size); err != nil {
		return err
	}
	if err := g.Projected(ctx); err != nil {
		return err
	}
	return errors.Join(g.await(ctx, workload.RolledUp, 0), g.await(ctx, workload.Compared, 0))
}
