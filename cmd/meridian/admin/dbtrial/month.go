package dbtrial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/database/cockroach"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

// The month is the last week of a fixed month, so that every trial does the same.
const (
	month    = "2027-01"
	imported = 30
	// The payer is imported. The buyer is not.
	payer, buyer = plant.Person(1), plant.Person(imported + 1)

	payments = "/v1/deposits"
)

func firstDay() time.Time { return time.Date(2027, time.January, 25, 9, 0, 0, 0, time.UTC) }

// afterMonth is late enough for the region's watermark to have passed the month's end.
func afterMonth() time.Time { return time.Date(2027, time.February, 1, 9, 0, 0, 0, time.UTC) }

func (t *trial) importSubscribers(ctx context.Context) (string, error) {
	var rows []imports.Row
	for n := plant.Person(1); n <= imported; n++ {
		rows = append(rows, imports.Row{Name: n.Login(), Login: n.Login(), Password: n.Password(), Offering: n.Offering(),
			Region: plant.Region, Balance: n.Deposit(), AccountID: n.Account(), SubscriptionID: n.Subscription(),
			PaidUntil: firstDay().AddDate(0, 0, -1).Format(time.DateOnly)}) // so that the month has fees to invoice
	}
	var result imports.Result
	if err := t.post(ctx, "/v1/imports/subscribers", object{"rows": rows}, &result); err != nil {
		return "", err
	}
	if len(result.Imported) != imported {
		return "", fmt.Errorf("%d of %d rows were imported: %v", len(result.Imported), imported, result.Errors)
	}
	return fmt.Sprintf("%d subscribers with their balances", imported), nil
}

func (t *trial) sell(ctx context.Context) (string, error) {
	for _, request := range []struct {
		path string
		body object
	}{
		{"/v1/customers", object{"id": buyer.Customer(), "kind": "individual", "name": buyer.Login()}},
		{"/v1/accounts", object{"id": buyer.Account(), "customer": buyer.Customer(), "currency": plant.Currency}},
		{"/v1/accounts/" + buyer.Account() + "/credit-limit", object{"amount": "200.00"}},
		{"/v1/service-changes", object{"process": "new_connection", "customer": buyer.Customer(), "account": buyer.Account(),
			"offering": plant.OfferingFlat, "region": plant.Region, "login": buyer.Login(), "password": buyer.Password()}},
	} {
		if err := t.post(ctx, request.path, request.body, nil); err != nil {
			return "", err
		}
	}
	var statement apiclient.Statement
	err := t.await(ctx, func() (err error) {
		statement, err = t.plant.Centre.Statement(ctx, buyer.Account())
		if err == nil && statement.Overrun == "0.00" { // a limit on usage leaves the fee owed
			return errors.New("the first fee has not reached the centre")
		}
		return t.explain(err)
	})
	return "a postpaid service, charged " + statement.Overrun + " " + plant.Currency, err
}

// use advances the sandbox past the month's end, with invented sessions.
func (t *trial) use(ctx context.Context) (string, error) {
	if err := t.post(ctx, "/v1/clock/simulation", object{"enabled": true, "sessions_per_month": 15}, nil); err != nil {
		return "", err
	}
	if err := t.post(ctx, "/v1/clock/advance", object{"to": afterMonth()}, nil); err != nil {
		return "", err
	}
	clock, err := t.awaitClock(ctx)
	if err != nil {
		// The other steps need the background work, which an advance pauses.
		return "", errors.Join(err, t.post(ctx, "/v1/clock/stop", object{}, nil))
	}
	counts := map[string]int64{}
	for _, line := range clock.Advance.Summary {
		counts[line.Kind] += line.Count
	}
	summary := fmt.Sprintf("a week with %d usage charges", counts["usage.charged"])
	if counts["job.failed"] > 0 || counts["usage.charged"] == 0 {
		return "", fmt.Errorf("%s and %d failed jobs", summary, counts["job.failed"])
	}
	return summary, nil
}

// awaitClock waits for the end of an advance, for as long as the clock moves.
func (t *trial) awaitClock(ctx context.Context) (clock apiclient.Clock, err error) {
	for moving := true; moving && err == nil; moving = clock.Advancing() {
		before := clock.Now
		err = t.await(ctx, func() error {
			if err := t.get(ctx, "/v1/clock", &clock); err != nil {
				return err
			}
			if clock.Advancing() && clock.Now.Sub(before) < time.Minute {
				return fmt.Errorf("the clock stays at %s. %s", clock.Now.Format(time.DateTime), clock.Advance.Waiting)
			}
			return nil
		})
	}
	return clock, err
}

// forceRetry fails the first commit of a payment with a serialization failure, as a busy cluster does.
func (t *trial) forceRetry(op string, attempt int) error {
	if op != "POST "+payments || attempt > 1 {
		return nil
	}
	t.retries.Add(1)
	return cockroach.FailFirstCommit(op, attempt)
}

func (t *trial) pay(ctx context.Context) (string, error) {
	const amount = "12.34"
	body := object{"account": payer.Account(), "amount": amount, "currency": plant.Currency, "method": "cash"}
	if err := t.post(ctx, payments, body, nil); err != nil {
		return "", err
	}
	statement, err := t.plant.Centre.Statement(ctx, payer.Account())
	if err != nil {
		return "", t.explain(err)
	}
	booked := 0
	for _, line := range statement.Lines {
		if line.Amount == amount {
			booked++
		}
	}
	if booked != 1 || t.retries.Load() == 0 {
		return "", fmt.Errorf("the payment was booked %d times, after %d forced retries", booked, t.retries.Load())
	}
	return amount + " " + plant.Currency + " booked once, after a forced retry", nil
}

// job is a billing run or a mass change.
type job struct {
	ID, State, Problem string
	Invoices, Failed   int64
	Rows               map[string]int64 // by state
}

// runJob posts a request, and waits until the job under list has a state.
func (t *trial) runJob(ctx context.Context, list, action string, body object, state string) (j job, _ error) {
	if err := t.post(ctx, list+action, body, &j); err != nil {
		return j, err
	}
	path := list + "/" + j.ID
	err := t.await(ctx, func() error {
		j = job{}
		if err := t.get(ctx, path, &j); err != nil {
			return err
		}
		if j.State != state {
			return fmt.Errorf("its state is %s, not %s. %s", j.State, state, j.Problem)
		}
		return nil
	})
	return j, err
}

func (t *trial) bill(ctx context.Context) (string, error) {
	run, err := t.runJob(ctx, "/v1/billing/runs", "", object{"until": "now"}, "done")
	if err != nil {
		return "", err
	}
	if run.Failed > 0 || run.Invoices == 0 {
		return "", fmt.Errorf("%d invoices were issued, and %d accounts could not be billed", run.Invoices, run.Failed)
	}
	return fmt.Sprintf("invoices issued: %d", run.Invoices), nil
}

func (t *trial) changePlans(ctx context.Context) (string, error) {
	const list = "/v1/mass-changes"
	var ids []string
	for n := plant.Person(1); n <= imported; n++ {
		if !n.Prepaid() {
			ids = append(ids, n.Subscription())
		}
	}
	request := object{"action": "change_plan", "list": "subscriptions", "ids": ids, "offering": plant.OfferingPrepaid,
		"when": "now", "force": true, "reason": "Trial"}
	change, err := t.runJob(ctx, list, "", request, "ready")
	if err != nil {
		return "", err
	}
	if change, err = t.runJob(ctx, list, "/"+change.ID+"/start", object{}, "done"); err != nil {
		return "", err
	}
	if change.Rows["done"] != int64(len(ids)) {
		return "", fmt.Errorf("not all %d services were changed: %v", len(ids), change.Rows)
	}
	return fmt.Sprintf("%d services moved to another plan", len(ids)), nil
}

func (t *trial) closeMonth(ctx context.Context) (string, error) {
	const path = "/v1/books/periods/" + month
	var period struct{ State string }
	if err := t.post(ctx, path+"/close", object{}, &period); err != nil {
		return "", err
	}
	var checks struct{ Items []struct{ Name string } }
	if err := t.get(ctx, path+"/checks", &checks); err != nil {
		return "", err
	}
	if period.State != "closed" {
		return "", fmt.Errorf("%s is %s", month, period.State)
	}
	return fmt.Sprintf("%s closed, with %d checks", month, len(checks.Items)), nil
}

func (t *trial) runReports(ctx context.Context) (string, error) {
	var list struct{ Items []struct{ Name string } }
	if err := t.get(ctx, "/v1/reports", &list); err != nil {
		return "", err
	}
	var failed []string
	var first error
	filled := 0
	for _, report := range list.Items {
		var result struct{ Items []any }
		if err := t.get(ctx, "/v1/reports/"+report.Name+"?period=last_month", &result); err != nil {
			failed, first = append(failed, report.Name), cmp.Or(first, err)
		}
		filled += min(len(result.Items), 1)
	}
	if first != nil {
		return "", fmt.Errorf("%s. The first: %w", strings.Join(failed, ", "), first)
	}
	return fmt.Sprintf("%d reports, %d of them with rows", len(list.Items), filled), nil
}

func (t *trial) verify(ctx context.Context) (string, error) {
	findings, err := t.Verify(ctx, t.dir)
	return fmt.Sprintf("%d checks passed", len(findings)), err
}
