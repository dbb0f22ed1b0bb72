package api

import (
	"context"
	"encoding/json"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/core/rerating"
)

// RerateBody is a request to price usage records again. Without a run it is a dry
// run; with Propose it waits for another admin, whose approval makes it a run.
type RerateBody struct {
	Run     string `help:"apply the approved proposal with this {id}" json:"run,omitempty"`
	Propose bool   `help:"propose the correction for approval" json:"propose,omitempty"`
	After   string `json:"after,omitempty"` // page: accounts whose id comes after this one

	Offering    string          `help:"{id} of the offering that rated the usage" json:"offering,omitempty"`
	Version     uint32          `help:"the offering {version} that rated the usage" json:"version,omitempty"`
	Corrected   uint32          `help:"the offering {version} with the right prices" json:"corrected,omitempty"`
	Account     string          `help:"only the account with this {id}" json:"account,omitempty"`
	From        string          `json:"from,omitempty"`
	To          string          `json:"to,omitempty"`
	Undercharge rerating.Policy `help:"{policy} for an undercharge: receivable (the customer owes it) or waive" json:"undercharge,omitempty"`
	Late        bool            `help:"also charge usage that was quarantined because it arrived too late" json:"late,omitempty"`
	Reason      string          `help:"{text} that tells the approving admin why" json:"reason,omitempty"`
}

type rerateLine struct {
	Account  string `json:"account"`
	Refunded string `json:"refunded"`
	Owed     string `json:"owed"`
	Absorbed string `json:"absorbed"`
	Waived   string `json:"waived"`

	Units []rerating.Back `json:"units,omitempty"` // of allowances: given back, or lost and why
}

type rerateReport struct {
	Run      string        `json:"run,omitempty"`
	DryRun   bool          `json:"dry_run"`
	Proposal *proposalBody `json:"proposal,omitempty"`
	rerating.Report
	Refunded string       `json:"refunded"`
	Owed     string       `json:"owed"`
	Absorbed string       `json:"absorbed"`
	Waived   string       `json:"waived"`
	Changed  []rerateLine `json:"changed"`
}

func rerateReportOf(r rerating.Report) rerateReport {
	out := rerateReport{Report: r, Refunded: r.Refunded.String(), Owed: r.Owed.String(), Absorbed: r.Absorbed.String(), Waived: r.Waived.String(), Changed: []rerateLine{}}
	for _, l := range r.Lines {
		out.Changed = append(out.Changed, rerateLine{l.Account, l.Refunded.String(), l.Owed.String(), l.Absorbed.String(), l.Waived.String(), l.Units})
	}
	return out
}

func (in *RerateBody) request() (rerating.Request, error) {
	r := rerating.Request{Offering: in.Offering, Version: in.Version, Corrected: in.Corrected, Account: in.Account, Undercharge: in.Undercharge, Late: in.Late}
	var err error
	if r.From, err = parseInstant("from", in.From); err != nil {
		return r, err
	}
	r.To, err = parseInstant("to", in.To)
	return r, err
}

// rerate prices a page of accounts again: dry, or under an approved run.
func (a *API) rerate(ctx context.Context, tx store.Tx, c *Call, in RerateBody) (rerateReport, error) {
	if in.Run != "" {
		return a.rerateRun(ctx, tx, c, in)
	}
	req, err := in.request()
	if err != nil {
		return rerateReport{}, err
	}
	if !in.Propose {
		report, err := a.Rerating.PageTx(ctx, tx, req, "", in.After, true)
		if err != nil {
			return rerateReport{}, err
		}
		out := rerateReportOf(report)
		out.DryRun = true
		c.Object = "offering/" + req.Offering
		return out, nil
	}
	if err := a.Rerating.CheckTx(ctx, tx, req); err != nil {
		return rerateReport{}, err
	}
	body, err := json.Marshal(req)
	if err != nil {
		return rerateReport{}, err
	}
	who := "all accounts"
	if req.Account != "" {
		who = "account " + req.Account
	}
	says := []string{fmt.Sprintf("re-rate the usage that %s version %d rated for %s from %s to %s, using version %d", req.Offering, req.Version, who, in.From, in.To, req.Corrected),
		"overcharges are refunded; policy for undercharges: " + string(req.Undercharge)}
	if req.Late {
		says = append(says, "quarantined usage is charged")
	}
	p, _, err := a.propose(ctx, tx, c, approvals.Rerate, body, in.Reason, says)
	if err != nil {
		return rerateReport{}, err
	}
	out := rerateReportOf(rerating.Report{})
	out.DryRun, out.Proposal = true, proposalOf(p)
	c.Object = "proposal/" + p.ID
	return out, nil
}

// rerateRun corrects a page of accounts under a run that a second person approved.
func (a *API) rerateRun(ctx context.Context, tx store.Tx, c *Call, in RerateBody) (rerateReport, error) {
	if in.Offering != "" || in.Account != "" || in.From != "" || in.To != "" || in.Propose {
		return rerateReport{}, fault.Bad("run", in.Run, "the parameters of an approved run cannot be changed", "send only run and after")
	}
	p, err := a.Approvals.ApprovedTx(ctx, tx, in.Run, approvals.Rerate)
	if err != nil {
		return rerateReport{}, err
	}
	var req rerating.Request
	if err := json.Unmarshal(p.Body, &req); err != nil {
		return rerateReport{}, fmt.Errorf("read run %s: %w", p.ID, err)
	}
	report, err := a.Rerating.PageTx(ctx, tx, req, p.ID, in.After, false)
	if err != nil {
		return rerateReport{}, err
	}
	out := rerateReportOf(report)
	out.Run = p.ID
	c.Object = "run/" + p.ID
	return out, nil
}
