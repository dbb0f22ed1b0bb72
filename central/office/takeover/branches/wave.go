package branches

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/check"
)

const (
	// batchRows is how many rows one transaction reads or writes.
	batchRows = 4000
	// waveRows ends a batch of accounts. It is lower, because their rows are estimated, and an account is never divided.
	waveRows = 3000
)

func (s *service) startWave(ctx context.Context, c *call, in WaveRequest) (Run, error) {
	b, filtered := &c.branch, len(in.Groups)+len(in.Plans)+len(in.Accounts)+in.Count > 0
	switch {
	case filtered == in.Rest:
		return Run{}, fault.Bad("rest", "", "a wave takes either some accounts or the rest", "give groups, plans, accounts or a count; or set rest alone")
	case in.Rest && !slices.ContainsFunc(b.Waves, func(w Run) bool { return w.Result.loaded() > 0 }):
		return Run{}, fault.Bad("rest", "", "the first wave is a pilot", "give groups, plans, accounts or a count")
	}
	if err := b.ready(KindWave); err != nil {
		return Run{}, err
	}
	if _, err := b.current(KindCheck); err != nil {
		return Run{}, err
	}
	if err := b.noRollBackOpen(); err != nil {
		return Run{}, err
	}
	if in.Letters {
		if err := s.letters.Check(ctx, c.tx); err != nil {
			return Run{}, err
		}
	}
	mapped, err := readDecisions(ctx, c.tx, b.ID, planList)
	if err != nil {
		return Run{}, err
	}
	last := b.latest(KindParallel)
	passed := last != nil && last.Result.Passed
	for _, d := range mapped {
		passed = passed && !d.DecidedAt.After(last.CreatedAt)
	}
	if in.Override = strings.TrimSpace(in.Override); !passed && in.Override == "" && !b.latest(KindMap).Result.NoMoney {
		return Run{}, fault.New(fault.Conflict, "override", "",
			"no parallel run has given a go since the plans were mapped", "run one, or give a reason to override")
	}
	// The wave books opening balances later, in a job, so a user who has a limit needs approval for all of it.
	_, c.NeedsSecond = c.User.Limits[access.PaymentsTake]
	return s.start(ctx, c, KindWave, Request{Wave: &in})
}

func (b *Branch) noRollBackOpen() error {
	for _, r := range b.all {
		if r.Kind == KindRollBack && r.State == Failed {
			return conflict(fmt.Sprintf("the roll-back of wave %d has not finished", r.Number), "start it again")
		}
	}
	return nil
}

type waveRef struct {
	Ref
	Number int64 `json:"-" path:"number"`
}

func (s *service) resumeWave(ctx context.Context, c *call, in waveRef) (Run, error) {
	r, err := c.branch.run(KindWave, in.Number)
	if err != nil {
		return r, err
	}
	if err := c.branch.ready(KindWave); err != nil {
		return r, err
	}
	if err := c.branch.noRollBackOpen(); err != nil {
		return r, err
	}
	if r.State != Failed || r.Number != c.branch.latest(KindWave).Number || r.Package != c.branch.Package.Number {
		return r, conflict("only the latest wave can continue, if it has failed and its package is the newest",
			"start a new wave, which skips the accounts that have moved")
	}
	return s.enqueue(ctx, c, r)
}

// past is what earlier waves have done, by the ids of the old system.
type past struct {
	moved      map[string]string     // accounts in Meridian
	owners     map[string]string     // customers in Meridian, also of waves that were rolled back
	handedBack map[string]handedBack // by their latest roll-back
}

// handedBack is what a roll-back has left for the old system to book.
type handedBack struct {
	at                 time.Time // of the roll-back, or of its latest addition
	amount, oldBalance money.Amount
	account            string
}

func (w *worker) readPast(ctx context.Context) (*past, error) {
	type row struct {
		Account, SourceID, SourceCustomer, Customer string
		RolledBack, Erased                          bool
		HandedBack, OldBalance                      money.Amount
		AsOf                                        time.Time
	}
	p := &past{moved: map[string]string{}, owners: map[string]string{}, handedBack: map[string]handedBack{}}
	for _, wave := range w.branch.Waves {
		for after, more := "", w.run.Kind != KindWave || w.run.Number != wave.Number; more; {
			rows, err := store.Read(ctx, w.DB, "branches.past", func(ctx context.Context, tx store.Tx) ([]row, error) {
				return db.Rows[row](ctx, tx, "read moved accounts", `SELECT b.account, b.source_id, b.source_customer, b.rolled_back, b.as_of,
						b.handed_back, b.old_balance, c.id AS customer, c.name = $5 AS erased
					FROM (SELECT account, source_id, source_customer, rolled_back, as_of, handed_back, old_balance FROM branch_accounts
						WHERE branch = $1 AND wave = $2 AND account > $3 ORDER BY account LIMIT $4) AS b,
					LATERAL (SELECT id, name FROM published.customers WHERE id = (SELECT customer FROM published.accounts WHERE id = b.account) OFFSET 0) AS c
					ORDER BY b.account`, w.branch.ID, wave.Number, after, batchRows, records.ErasedName)
			})
			if err != nil {
				return nil, err
			}
			for _, r := range rows {
				if after = r.Account; !r.Erased {
					p.owners[r.SourceCustomer] = r.Customer
				}
				if !r.RolledBack {
					p.moved[r.SourceID] = r.Account
				} else {
					p.handedBack[r.SourceID] = handedBack{r.AsOf, r.HandedBack, r.OldBalance, r.Account}
				}
			}
			more = len(rows) == batchRows
		}
	}
	return p, nil
}

// loader does a dry run or a wave.
type loader struct {
	source
	prefix     string                      // of new ids
	offeringOf map[string]*tariff.Offering // by plan key
	sameAs     map[string]string           // old customers that are an earlier one
	customerOf map[string]string           // the customer in Meridian of a root of sameAs
	undecided  map[string]bool
	apart      map[string][]*Duplicate // by old customer, the pairs that are different people
	closedRows map[[2]string]closedRow
	taxes      *taxes
	forecast   *billForecast
	compiled   timeline.Catalog
}

// mode is what a pass over the accounts does.
type mode int

const (
	dryRun    mode = iota // lists and reconciles all accounts
	rehearsal             // lists only the accounts that would stop a wave
	cutOver
)

// idPrefix begins the ids that a run makes.
func (b *Branch) idPrefix(kind string, number int64) string {
	return digest(b.ID, b.CreatedAt.UnixMicro(), kind, number)[:8]
}

func (w *worker) load(ctx context.Context) (err error) {
	l := &loader{source: source{worker: w}, prefix: w.branch.idPrefix(w.run.Kind, w.run.Number)}
	if l.file, err = newSpoolFile(w.DataKey); err != nil {
		return err
	}
	defer func() { _ = l.file.Close() }() // it has no name
	if l.past, err = w.readPast(ctx); err != nil {
		return err
	}
	if l.network, err = w.readNetwork(ctx); err != nil {
		return err
	}
	if err := w.readSpellings(ctx); err != nil {
		return err
	}
	if err := l.join(ctx, cmp.Or(w.run.Request.Wave, &WaveRequest{Rest: true})); err != nil {
		return err
	}
	for _, read := range []func(context.Context, store.Tx) error{l.readMapping, l.readBillingRules, l.readForecast} {
		if err := w.read(ctx, read); err != nil {
			return err
		}
	}
	if err := l.refuseUnread(ctx); err != nil {
		return err
	}
	if w.run.Kind == KindWave {
		err = l.wave(ctx)
	} else if err = l.loadNAS(ctx, dryRun); err == nil {
		err = l.pass(ctx, dryRun)
	}
	result := &w.run.Result
	result.Passed = result.Counts[Differs] == 0 && (w.run.Kind == KindWave || result.Counts[counter(Error)] == 0)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(result.Totals, func(t Total) bool { return t.Name == "changes" && (t.Old != t.New || t.OldAmount != t.NewAmount) }) {
		result.Notes = append(result.Notes, "Some changes in the old system to accounts that have moved are not booked. The warnings list them.")
	}
	result.Notes = append(result.Notes, w.pack.Warnings()...)
	return nil
}

func (l *loader) root(customer string) string {
	for range len(l.sameAs) { // repeated ids could make a circle
		if l.sameAs[customer] == "" {
			break
		}
		customer = l.sameAs[customer]
	}
	return customer
}

func (l *loader) readMapping(ctx context.Context, tx store.Tx) (err error) {
	if l.offeringOf, err = l.offerings(ctx, tx, l.branch.ID); err != nil {
		return err
	}
	duplicates, err := allLines[Duplicate](ctx, l.service, tx, l.branch.latest(KindMap).list(duplicateList), "")
	if err != nil {
		return err
	}
	decided, err := readDecisions(ctx, tx, l.branch.ID, duplicateList)
	if err == nil {
		err = l.followDecisions(ctx, tx, duplicates, decided)
	}
	l.sameAs, l.customerOf, l.undecided = map[string]string{}, map[string]string{}, map[string]bool{}
	var merged []string
	for _, d := range duplicates {
		switch v := decided[d.Key].Value; {
		case v == "":
			l.undecided[d.Customer] = true
		case v == Same && d.Existing:
			l.customerOf[d.Customer] = d.Other
		case v == Same:
			l.sameAs[d.Customer], merged = d.Other, append(merged, d.Other, d.Customer)
		}
	}
	for _, id := range merged {
		l.customerOf[l.root(id)] = cmp.Or(l.customerOf[l.root(id)], l.past.owners[id])
	}
	for _, id := range merged {
		if root := l.root(id); l.customerOf[root] == "" && len(l.owned[id]) > 0 {
			l.customerOf[root] = l.id("c", int(l.owned[id][0]))
		}
	}
	return err
}

func (l *loader) wave(ctx context.Context) error {
	if err := l.checkRegion(ctx); err != nil {
		return err
	}
	if err := l.blockFindings(ctx); err != nil {
		return err
	}
	if l.run.nextAccount > 0 {
		return l.pass(ctx, cutOver)
	}
	if !l.run.Request.Wave.HoldBack {
		if err := l.pass(ctx, rehearsal); err != nil {
			return err
		}
		if n := l.run.Result.Counts[counter(Error)]; n > 0 {
			return conflict(fmt.Sprintf("nothing was loaded, because of errors, access differences or unwaived critical findings (%d)", n),
				"resolve the wave's problems, or hold their accounts back")
		}
	}
	if err := l.loadNAS(ctx, cutOver); err != nil {
		return err
	}
	return l.pass(ctx, cutOver)
}

// blockFindings makes an error of each critical finding without a waiver, for the accounts that it names.
func (l *loader) blockFindings(ctx context.Context) error {
	if _, err := l.branch.current(KindCheck); err != nil {
		return err
	}
	findings, err := store.Read(ctx, l.DB, "branches.findings", func(ctx context.Context, tx store.Tx) ([]Finding, error) {
		return l.findings(ctx, tx, &l.branch, check.Critical)
	})
	for _, f := range findings {
		for _, account := range f.Accounts {
			if i, known := l.positions[account]; known && f.Waiver == nil && err == nil {
				err = l.problems.add(l.file, i, Problem{Severity: Error, Row: cmp.Or(f.Rows...), Amount: f.Amount,
					Message: "the check has a critical finding: " + f.Rule, Remedy: "correct it in the old system, or waive finding " + f.Key})
			}
		}
	}
	return err
}

// pass goes through the accounts in batches, from where the run stands.
func (l *loader) pass(ctx context.Context, m mode) error {
	if err := l.readClosed(ctx); err != nil {
		return err
	}
	for n := int(l.run.nextAccount) / partitionSize; n*partitionSize < len(l.chosen); n++ {
		units, err := l.units(n)
		if err != nil {
			return err
		}
		if err := l.markNumbers(ctx, units); err != nil {
			return err
		}
		var fresh, moved []unit
		rows := 0
		for i := range units {
			units[i].extracted = slices.Clone(units[i].subscriptions)
			switch u := &units[i]; {
			case int64(u.position) < l.run.nextAccount:
			case l.chosen[u.position]:
				u.numberEntries()
				l.convert(u)
				if err := l.compareAccess(u); err != nil {
					return err
				}
				fresh, rows = append(fresh, *u), rows+12+8*len(u.subscriptions)+len(u.closed)+len(u.entries)+len(u.sessions)
				rows += 10 * (len(u.tickets) + len(u.items))
			case l.moved[u.position] && m != rehearsal:
				u.numberEntries()
				u.target.ID = l.past.moved[u.ID]
				moved, rows = append(moved, *u), rows+12+len(u.entries)
			}
			if rows >= waveRows || rows > 0 && i == len(units)-1 {
				if err := l.batch(ctx, m, fresh, moved, units[i].position+1); err != nil {
					return err
				}
				fresh, moved, rows = fresh[:0], moved[:0], 0
			}
		}
	}
	if m == rehearsal {
		return nil
	}
	return l.compareVanished(ctx)
}
