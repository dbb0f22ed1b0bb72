package branches

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/check"
)

func (w *worker) check(ctx context.Context) error {
	report, err := check.Run(ctx, w.pack)
	if err != nil {
		return unreadable(err)
	}
	for _, f := range report.Findings {
		w.run.Result.count(f.Severity, 1)
		if err := w.emit(ctx, line{list: findingList, class: f.Severity, topic: f.Rule, key: f.Key, subjects: subject("account", f.Accounts...), value: Finding{
			Key: f.Key, Rule: f.Rule, Severity: f.Severity, Message: f.Message, Accounts: f.Accounts, Rows: f.Rows, Amount: f.Amount.String()}}); err != nil {
			return err
		}
	}
	result := &w.run.Result
	result.Passed, result.Notes = report.Count(check.Critical) == 0, report.Notes
	for _, t := range report.Rules {
		if result.Totals = append(result.Totals, Total{Name: t.Rule, Old: int64(t.Count), OldAmount: t.Amount.String()}); t.Skipped != "" {
			result.Notes = append(result.Notes, t.Rule+" was not checked: "+t.Skipped)
		}
	}
	return nil
}

func addWaivers(ctx context.Context, tx store.Tx, branch string, findings []Finding) error {
	waived, err := readDecisions(ctx, tx, branch, findingList)
	for i := range findings {
		if d, is := waived[findings[i].Key]; is {
			findings[i].Waiver = &Waiver{Reason: d.Value, By: d.DecidedBy, At: d.DecidedAt.UTC()}
		}
	}
	return err
}

// findings reads the findings of the latest check with their waivers. An empty severity is any.
func (s *service) findings(ctx context.Context, tx store.Tx, b *Branch, severity string) ([]Finding, error) {
	all, err := allLines[Finding](ctx, s, tx, b.latest(KindCheck).list(findingList), severity)
	if err != nil {
		return nil, err
	}
	return all, addWaivers(ctx, tx, b.ID, all)
}

type findingsRequest struct {
	Ref
	api.Page
	Severity string `enum:"critical,warning" json:"-" query:"severity"`
	Rule     string `json:"-" query:"rule"`
}

func (s *service) listFindings(ctx context.Context, c *call, in findingsRequest) (api.List[Finding], error) {
	out, err := readLines[Finding](ctx, s, c.tx, c.branch.latest(KindCheck).list(findingList), in.Severity, in.Rule, in.Page)
	if err != nil {
		return out, err
	}
	return out, addWaivers(ctx, c.tx, in.Branch, out.Items)
}

func (s *service) waive(ctx context.Context, c *call, in WaiveRequest) (Decided, error) {
	reason := strings.TrimSpace(in.Reason)
	if in.Withdraw {
		reason = ""
	} else if reason == "" {
		return Decided{}, fault.Bad("reason", "", "a waiver needs a reason", "say why the finding is accepted")
	}
	return s.decide(ctx, c, KindCheck, findingList, "keys", in.Keys, reason)
}

func (s *service) report(ctx context.Context, c *call, _ Ref) (*check.Report, error) {
	run, err := c.branch.current(KindCheck)
	if err != nil {
		return nil, err
	}
	if c.branch.Package.State == Deleted {
		return nil, conflict("the findings were deleted with the package", "upload the package, and check it again")
	}
	all, err := s.findings(ctx, c.tx, &c.branch, "")
	report := &check.Report{Branch: c.branch.Name, Currency: string(run.Result.Currency), Notes: run.Result.Notes}
	for _, f := range all {
		amount, err := money.Parse(f.Amount)
		if err != nil {
			return nil, err
		}
		row := check.Finding{Key: f.Key, Rule: f.Rule, Severity: f.Severity, Message: f.Message, Accounts: f.Accounts, Rows: f.Rows, Amount: amount}
		if v := f.Waiver; v != nil {
			row.Waiver = fmt.Sprintf("%s (%s, %s)", v.Reason, v.By, v.At.Format(time.DateOnly))
		}
		report.Findings = append(report.Findings, row)
	}
	return report, err
}

func (s *service) exportFindings(ctx context.Context, c *api.Call, in Ref) (api.File, error) {
	report, err := readtx.Wrap(s.DB, "branches.read", onBranch(s, s.report))(ctx, c, in)
	if err == nil {
		err = s.auditDownload(ctx, c, in.Branch, "/findings.xlsx")
	}
	return api.File{Name: in.Branch + "-findings.xlsx", Write: func(w io.Writer) error { return check.WriteXLSX(w, *report) }}, err
}

const unreadMessage = "a column is not read"

// refuseUnread stops a wave while a column that is not read has no waiver, because it concerns every account.
func (l *loader) refuseUnread(ctx context.Context) error {
	waived, err := store.Read(ctx, l.DB, "branches.waivers", func(ctx context.Context, tx store.Tx) (map[string]decision, error) {
		return readDecisions(ctx, tx, l.branch.ID, findingList)
	})
	if err != nil {
		return err
	}
	for _, u := range l.pack.Unread() {
		key := check.UnreadKey(u)
		if _, is := waived[key]; is {
			continue
		}
		p := problem(Error, u.Origin, unreadMessage+": "+oneLine(u.Header, maxText),
			"rename it, or waive the check's finding "+key)
		if l.run.Kind == KindWave {
			return conflict(p.Message, p.Remedy)
		}
		if err := l.report(ctx, "", p); err != nil {
			return err
		}
	}
	return nil
}
