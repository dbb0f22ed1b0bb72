package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// audit closes the witness's books and runs the checks.
func (d *demo) audit(ctx context.Context) error {
	if err := d.witness.Close(); err != nil {
		return err
	}
	w, err := audit.LoadWitness(d.cfg.Witness)
	if err != nil {
		return err
	}
	books, err := d.plant.Books(ctx)
	if err != nil {
		return err
	}
	defer books.Close()
	d.out.line("verify: comparing the general ledger, the region's ledger, the replicas and the clients' records")
	stop := d.out.watch(func() string { return "  reading …" })
	result, err := books.Run(ctx, d.reports, w, d.cfg.Logger)
	stop()
	if err != nil {
		return err
	}
	for _, line := range result.Lines() {
		d.out.line("  %s", line)
	}
	d.tellOverrun(result.Reports)
	r := &d.report
	r.Verify, r.Entries, r.AcctLost, r.ChargedTwice = result.Findings, result.Tally.Entries, result.Tally.Lost, result.Tally.ChargedTwice
	for _, p := range r.Phases {
		r.AcctAcknowledged += p.AcctAcked
	}
	r.Version, r.Subscribers, r.Nodes = d.cfg.Version, d.plant.Subscribers, d.plant.State.Nodes
	r.Seconds = round(time.Since(d.began).Seconds())
	d.brief.done("a billing run; books, ledger and replicas are compared with what the NAS sent")
	return nil
}

// reports audits the nodes until all of them have responded to the same audit. One that is merely slow is no finding.
func (d *demo) reports(ctx context.Context) (reports []verify.EdgeReport, missing []error, err error) {
	err = await(ctx, func(ctx context.Context) (err error) {
		if reports, missing, err = audit.Reports(ctx, d.plant.Nodes); err != nil {
			return err
		}
		for i := range reports {
			if a, b := &reports[0], &reports[i]; a.Index != b.Index {
				return fmt.Errorf("%s was audited at log index %d, and %s at %d", a.Node, a.Index, b.Node, b.Index)
			}
		}
		return errors.Join(missing...)
	})
	return reports, missing, err
}

// tellOverrun says how far NAS that ignore limits went beyond what could be paid.
func (d *demo) tellOverrun(reports []verify.EdgeReport) {
	if len(reports) == 0 {
		return
	}
	r := &reports[0]
	d.out.line("overrun by NAS that ignore limits: %s %s in total, at most %s in one session, bound %s",
		money.Amount(r.OverrunSum), plant.Currency, money.Amount(r.OverrunWorst), money.Amount(r.OverrunBound))
}

// verdict is the story's outcome: an error when something that must hold did not.
func (d *demo) verdict() error {
	r := &d.report
	d.out.line("%d accounting requests were acknowledged: %d sessions lost usage, %d were charged twice; %d ledger entries; %.0f s",
		r.AcctAcknowledged, r.AcctLost, r.ChargedTwice, r.Entries, r.Seconds)
	for _, f := range r.Verify {
		if !f.OK {
			return exitcode.Check("check %s failed: %s", f.ID, f.Detail)
		}
	}
	if r.AcctLost > 0 || r.ChargedTwice > 0 {
		return exitcode.Check("%d sessions lost acknowledged usage, %d were charged twice: compare %s with the ledger", r.AcctLost, r.ChargedTwice, d.cfg.Witness)
	}
	return nil
}

// tellVerdict ends the overview of the scenario. broken is what verdict has returned.
func (d *demo) tellVerdict(broken error) {
	if broken != nil {
		d.brief.line("Verdict: FAILED. %v", broken)
		return
	}
	d.brief.line("Verdict: the books agree. All %d checks passed; no usage was lost or charged twice.", len(d.report.Verify))
}
