package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/money"
)

// billingRun is what the story reads of a run.
type billingRun struct {
	ID, State, Problem     string
	Invoices, Held, Failed int64
}

// issueInvoices bills every account up to now, and checks the postpaid customer's invoice.
func (d *demo) issueInvoices(ctx context.Context) error {
	if err := showcase.SetUpSeller(ctx, d.plant); err != nil {
		return err
	}
	if err := d.plant.Projected(ctx); err != nil {
		return err
	}
	var run billingRun
	err := plant.Resend(ctx, func(ctx context.Context) error {
		key := fmt.Sprintf("demo-%d-billing", d.began.UnixNano())
		answer, err := d.plant.Centre.Send(ctx, "/v1/billing/runs", key, map[string]string{"until": "now"})
		if err != nil {
			return err
		}
		return json.Unmarshal([]byte(answer), &run)
	})
	if err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	err = apiclient.Await(wait, func(ctx context.Context) error {
		err := d.plant.Read(ctx, "/v1/billing/runs/"+url.PathEscape(run.ID), &run)
		if err == nil && run.State != "done" && run.State != "stopped" {
			err = fmt.Errorf("run %s is %s. %s", run.ID, run.State, run.Problem)
		}
		return err
	})
	if err != nil {
		return err
	}
	if run.State != "done" || run.Failed > 0 {
		return fmt.Errorf("run %s is %s, and %d accounts could not be billed. %s", run.ID, run.State, run.Failed, run.Problem)
	}
	var list struct {
		Items []struct{ Number, Total, Open string }
	}
	if err := d.plant.Read(ctx, "/v1/invoices?account="+url.QueryEscape(d.postpaidID()), &list); err != nil {
		return err
	}
	if len(list.Items) != 1 {
		return fmt.Errorf("the postpaid account has %d invoices, expected one", len(list.Items))
	}
	invoice := list.Items[0]
	if open, err := money.Parse(invoice.Open); err != nil || open != creditLimit+offlineAllowance {
		return fmt.Errorf("invoice %s has %s open, but the postpaid customer has used %s", invoice.Number, invoice.Open, creditLimit+offlineAllowance)
	}
	d.out.line("  a billing run issued %d invoices and held %d for review; the postpaid customer's is %s for %s, of which %s is open",
		run.Invoices, run.Held, invoice.Number, invoice.Total, invoice.Open)
	return nil
}
