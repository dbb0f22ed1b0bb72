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
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/office/insight/reports/workload"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

// growth makes an empty installation a large one.
type growth struct {
	*country
	relay *relay // nil without e-mail
	cfg   *Config
	size  int
	aged  int // the first customers, who have a history
	mass  massChange

	invoices int // of the billing run
}

// grow runs the stages. The nodes start after the import, so that all regions charge their fees at once, as at midnight.
func (g *growth) grow(ctx context.Context) (results []Result, err error) {
	if err := errors.Join(g.setUp(ctx), g.writeFile()); err != nil {
		return nil, err
	}
	behindIngest := []string{"books.post", "checkpoints.write", "feed.number", "rollup.sum"}
	var stages []stage
	if g.aged > 0 {
		stages = []stage{
			{"history_rollups", "a customer, until the monthly rows of the history are written", g.rollUpHistory, nil},
			{"history_night", "a customer, from then until the daily jobs have seen the copies", g.firstNight, nil},
		}
	}
	stages = append(stages, []stage{
		{"import", "a customer with contacts, by meridian ctl import subscribers", g.importFile, []string{"api"}},
		{"duplicates", "a customer, from then until duplicates have been looked for",
			func(ctx context.Context) (int, error) { return g.size - g.aged, g.await(ctx, workload.Compared, 0) },
			[]string{"merging.compare"}},
		{"credit", "a credit limit", g.giveCredit, nil},
		{"fees", "a customer, from the start of the nodes until all fees and statuses are projected", g.awaitFees,
			behindIngest},
		{"usage", "a metered session, from RADIUS until it is projected", g.use, behindIngest},
		{"online", "a line that comes online, by RADIUS", g.connect, nil},
		{"records", "a line's usage record, from all regions at once until it is projected", g.closeRecords, behindIngest},
		{"rollups", "an imported customer, from then until the reports' roll-ups are current",
			func(ctx context.Context) (int, error) { return g.size - g.aged, g.await(ctx, workload.RolledUp, 0) }, nil},
		{"payments", fmt.Sprintf("a payment, from %d clients", scaleClients), g.pay,
			[]string{"auditchain.save", "books.post", "feed.number"}},
		{"plan_change", "a single plan change, from one client", g.changePlans, nil},
		{"mass_preview", "a plan change in the preview of a mass change", g.previewMassChange, nil},
		{"mass_run", "a plan change, until its region has answered", g.runMassChange, nil},
		{"billing", "an account of the billing run", g.bill, []string{"billing.part"}},
		{"billing_rollups", "a customer, from then until the roll-ups are current again", g.rollUp, nil},
	}...)
	if g.cfg.Relay > 0 {
		if g.relay, err = startRelay(ctx, g.cfg.Relay); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, g.setMail(ctx, false), g.relay.Close()) }()
		stages = append(stages, stage{"mail", "an invoice e-mail, after the run", g.mail,
			[]string{"notify.due", "notify.exchange"}})
	}
	began := time.Now()
	for _, s := range stages {
		figures, err := g.measure(ctx, s)
		if err != nil {
			return results, err
		}
		results = append(results, figures...)
	}
	return results, g.checkSessions(ctx, began)
}

// waste reports the rows that aborted transactions have inserted. The rows of a history would hide them.
func (g *growth) waste(ctx context.Context) (results []Result, _ error) {
	if g.aged > 0 {
		return nil, nil
	}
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
	return errors.Join(g.EnsureOffering(ctx, dearerOffering, dearerPlan()),
		g.EnsureOffering(ctx, postpaidOffering, sandboxOfferings))
}

func (g *growth) file() string { return filepath.Join(g.Dir, "subscribers.csv") }

func (g *growth) writeFile() error {
	f, err := os.Create(g.file())
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	// Flush returns any write error. Nobody has paid days left, so each first fee is due at once.
	_, _ = fmt.Fprintln(w, "customer_id,account_id,subscription_id,name,login,password,phone,email,offering,balance,region,paid_until")
	for n := g.aged; n < g.size; n++ {
		r, offering, balance := g.customer(n), flatOffering, fmt.Sprintf("%d.%02d", 30+n%70, n%100)
		switch at := g.place(n); {
		case g.isMetered(n):
			offering = "prepaid-metered"
		case at%postpaidOneIn == postpaidAt:
			offering, balance = postpaidOffering, "0"
		case g.isDebtor(n):
			balance = "-" + balance
		case at%spentOneIn == spentAt:
			balance = "24.90"
		}
		_, _ = fmt.Fprintf(w, "%s,%s,%s,%s,%s,pw-%[5]s,%s,%s,%s,%s,%s,2020-01-31\n",
			r.id, r.account, r.subscription, r.name(), r.login, r.phone, r.email, offering, balance,
			g.regions[g.regionOf(n)].name)
	}
	return errors.Join(w.Flush(), f.Close())
}

func (g *growth) importFile(ctx context.Context) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	//nolint:gosec // this program
	cmd := exec.CommandContext(ctx, self, "ctl", "import", "subscribers", g.file(), "--url", g.Centre.Addr(),
		"--token-file", g.TokenFile())
	if out, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("%w: %s", err, out[max(len(out)-2000, 0):])
	}
	g.Subscribers = g.size
	return g.size - g.aged, errors.Join(g.Save(), os.Remove(g.file()))
}

func (g *growth) giveCredit(ctx context.Context) (int, error) {
	return g.each(ctx, 1, g.imported(g.oneIn(postpaidOneIn, postpaidAt)), func(n int) error {
		limit := map[string]string{"amount": "200.00", "kind": "fixed"}
		_, err := g.Centre.Send(ctx, "/v1/accounts/"+g.customer(n).account+"/credit-limit", rand.Text(), limit)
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

// chargeFees starts the nodes, and returns when the imported customers' first fees are projected.
func (g *growth) chargeFees(ctx context.Context) (int, error) {
	if err := g.startNodes(ctx); err != nil {
		return 0, err
	}
	fees := len(g.members(g.imported(g.paysFee)))
	return g.size - g.aged, g.await(ctx, workload.FeesProjected(g.customer(g.aged).account), fees)
}

func (g *growth) awaitFees(ctx context.Context) (int, error) {
	count, err := g.chargeFees(ctx)
	if err != nil {
		return 0, err
	}
	return count, g.await(ctx, workload.StatusesChecked, 0)
}

// awaitLedgers returns when all that the regions have written is projected.
func (g *growth) awaitLedgers(ctx context.Context) error {
	for _, r := range g.regions {
		if err := g.until(ctx, func() (bool, error) {
			status, err := r.node.Status(ctx)
			return status.Backlog == 0, err
		}); err != nil {
			return err
		}
	}
	return g.Projected(ctx)
}

// rollUp waits for the reports' roll-ups, so that the next stage does not pay for those of the stages before.
func (g *growth) rollUp(ctx context.Context) (int, error) {
	return g.size, g.await(ctx, workload.RolledUp, 0)
}

func (g *growth) pay(ctx context.Context) (int, error) {
	return g.each(ctx, scaleClients, g.oneIn(payerOneIn, payerAt), func(n int) error { return g.deposit(ctx, n, payment) })
}

func (g *growth) deposit(ctx context.Context, n int, amount string) error {
	return g.servers[n%len(g.servers)].Deposit(ctx, rand.Text(), apiclient.Deposit{Account: g.customer(n).account,
		Amount: amount, Currency: plant.Currency, Method: "card", Channel: "bench", ChannelID: rand.Text()})
}

// bill expects an invoice for each imported customer who was charged, and for most of the others.
func (g *growth) bill(ctx context.Context) (int, error) {
	err := g.setMail(ctx, true)
	if err != nil {
		return 0, err
	}
	charged := len(g.members(g.imported(func(n int) bool { return !g.isDebtor(n) })))
	g.invoices, err = runBilling(ctx, g.Plant, g.cfg, "now", charged+g.aged/2)
	return g.invoices, err
}

// settle waits until the centre has nothing left to do.
func (g *growth) settle(ctx context.Context) ([]Result, error) {
	g.cfg.say("waiting for the centre to finish its background work")
	if err := g.await(ctx, workload.StatusesKnown, g.size); err != nil {
		return nil, err
	}
	if err := g.Projected(ctx); err != nil {
		return nil, err
	}
	return nil, errors.Join(g.await(ctx, workload.RolledUp, 0), g.await(ctx, workload.Compared, 0))
}
