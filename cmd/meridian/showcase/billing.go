package showcase

import (
	"context"
	"encoding/base64"
	"fmt"
	"strings"

	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/plant"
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

// addBilling issues the first invoices, and imports a bank statement that pays two of the companies'.
func (b *builder) addBilling() {
	for _, l := range lines() {
		if l.creditLimit != "" {
			b.awaitCharge(l)
		}
	}
	b.await(b.plant.Projected)
	run := b.create("finance", "/v1/billing/runs", "first", object{"until": "now"})
	var invoices [2]struct {
		Items []struct{ Number, Total, Date string }
	}
	b.await(func(ctx context.Context) error {
		var r struct{ State, Problem string }
		if err := b.plant.Read(ctx, "/v1/billing/runs/"+run, &r); err != nil {
			return err
		}
		if r.State != "done" {
			return fmt.Errorf("the billing run is %s. %s", r.State, r.Problem)
		}
		for i, c := range companies()[1:] {
			if err := b.plant.Read(ctx, "/v1/invoices?account="+c.account(), &invoices[i]); err != nil {
				return err
			}
			if len(invoices[i].Items) == 0 {
				return fmt.Errorf("%s has no invoice", c.name)
			}
		}
		return nil
	})
	if b.err != nil {
		return
	}
	paid, partly := invoices[0].Items[0], invoices[1].Items[0]
	statement := strings.ReplaceAll("date,amount,name,text\n"+
		"DAY,"+paid.Total+","+companies()[1].name+",Invoice "+paid.Number+"\n"+
		"DAY,100.00,"+companies()[2].name+",First part of "+partly.Number+"\n"+
		"DAY,24.90,J Bramley,internet\n", "DAY", paid.Date)
	b.post("finance", "/v1/bank/imports", "first", object{"name": "statement.csv", "content": base64.StdEncoding.EncodeToString([]byte(statement)), "start": true})
}

// await repeats check until it succeeds.
func (b *builder) await(check func(context.Context) error) {
	if b.err == nil {
		b.err = apiclient.Await(b.ctx, check)
	}
}
