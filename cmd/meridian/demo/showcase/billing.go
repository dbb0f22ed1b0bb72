package showcase

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

// SetUpSeller gives the default legal entity an address, a bank account and a tax rate, unless it has a tax number.
func SetUpSeller(ctx context.Context, p *plant.Plant) error {
	var seller struct {
		TaxID string `json:"tax_id"`
	}
	if err := p.Read(ctx, "/v1/entities/default", &seller); err != nil || seller.TaxID != "" {
		return err
	}
	b := newBuilder(ctx, p)
	b.post("admin", "/v1/billing/tax/rates", "standard", object{"entity": "default", "percent": "19"})
	b.post("admin", "/v1/entities/default", "details", object{
		"name": "Meridian Demo Telecom GmbH", "tax_id": "DE000000000", "email": "billing@telecom.example",
		"address": object{"street": "Beispielweg 1", "postcode": "24103", "city": "Kiel", "country": "DE"},
		"bank":    object{"name": "Example Bank", "iban": "DE36000000000000000000"},
		"footer":  "This invoice is invented. Do not pay it.",
	})
	return b.err
}

func (c company) account() string { return "acc-" + c.id }

// billNow issues the first invoices.
func (b *builder) billNow() {
	for _, l := range lines() {
		if l.creditLimit != "" {
			b.awaitCharge(l)
		}
	}
	b.await(b.plant.Projected)
	run := b.create("finance", "/v1/billing/runs", "first", object{"until": "now"})
	b.await(func(ctx context.Context) error {
		var r struct{ State, Problem string }
		if err := b.plant.Read(ctx, "/v1/billing/runs/"+run, &r); err != nil {
			return err
		}
		if r.State != "done" {
			return fmt.Errorf("the billing run is %s. %s", r.State, r.Problem)
		}
		return nil
	})
}

type invoice struct{ ID, Number, Open string }

// oldestOpen returns a company's oldest invoice that is not paid. If an interrupted run has paid all, it is the last.
func (b *builder) oldestOpen(c company) (found invoice) {
	var list struct{ Items []invoice }
	b.read("/v1/invoices?sort=date&account="+c.account(), &list)
	if b.err == nil && len(list.Items) == 0 {
		b.err = fmt.Errorf("%s has no invoice", c.name)
	}
	for _, found = range list.Items {
		if found.Open != "0.00" {
			break
		}
	}
	return found
}

// addBankStatement imports a statement that pays one company's invoice, and a part of another's.
func (b *builder) addBankStatement() {
	paid, partly := b.oldestOpen(companies()[1]), b.oldestOpen(companies()[2])
	b.importStatement("first", time.Now(), []string{
		paid.transfer(companies()[1]),
		"100.00," + companies()[2].name + ",First part of " + partly.Number,
		"24.90,J Bramley,internet",
	})
}

// transfer is the row of a statement that pays the invoice.
func (i invoice) transfer(from company) string {
	return i.Open + "," + from.name + ",Invoice " + i.Number
}

// importStatement imports one day's transfers, each with its amount, payer and text.
func (b *builder) importStatement(name string, at time.Time, transfers []string) {
	day, statement := at.UTC().Format(time.DateOnly), "date,amount,name,text\n"
	statement += at.UTC().AddDate(0, 0, -35).Format(time.DateOnly) + ",-12.50,Bank,Account fee\n"
	for _, t := range transfers {
		statement += day + "," + t + "\n"
	}
	b.post("finance", "/v1/bank/imports", name, object{
		"name": "statement-" + day + ".csv", "content": base64.StdEncoding.EncodeToString([]byte(statement)), "start": true,
	})
}

// keepBooks imports the companies' payments for the month before, and closes it. For the month that stays open
// only the first company pays, so that today's statement has something to settle.
func (b *builder) keepBooks(s step) {
	if !keepsBooks(s.week) {
		return
	}
	var transfers []string
	for i, c := range companies() {
		if due := b.oldestOpen(c); due.Open != "0.00" && (i == 0 || s.closes != "") {
			transfers = append(transfers, due.transfer(c))
		}
	}
	if len(transfers) > 0 { // an interrupted run may have imported them
		b.importStatement(fmt.Sprint(s.week), s.at, transfers)
	}
	if s.closes != "" {
		b.closeMonth(s.closes)
	}
}

// closeMonth tries again while the books are behind.
func (b *builder) closeMonth(month string) {
	const behind = "journals still wait to be booked"
	for b.err == nil {
		b.post("finance", "/v1/books/periods/"+month+"/close", "close", object{})
		refusal, refused := errors.AsType[*apiclient.APIError](b.err)
		if !refused || refusal.Message != behind {
			return
		}
		b.err = nil // the centre has waited before it refused
	}
}

// await repeats check until it succeeds.
func (b *builder) await(check func(context.Context) error) {
	if b.err == nil {
		b.err = apiclient.Await(b.ctx, check)
	}
}
